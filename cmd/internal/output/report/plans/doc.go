// Package plans holds and writes the output of improve.
package plans
