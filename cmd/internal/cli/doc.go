// Package cli holds what all commands share: the state of one run, its limits, common flags, progress and guarded
// writes.
package cli
