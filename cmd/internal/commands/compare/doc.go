// Package compare has the commands diff and sweep.
package compare
