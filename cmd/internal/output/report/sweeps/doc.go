// Package sweeps holds and writes the output of sweep.
package sweeps
