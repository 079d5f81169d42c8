// Package render writes any output in any of its formats, and reads saved outputs.
package render
