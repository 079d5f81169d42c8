// Package explained holds and writes the output of explain.
package explained
