// Package exit has the exit codes, and the errors that carry them.
package exit
