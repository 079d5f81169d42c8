// Package diffs holds and writes the output of diff.
package diffs
