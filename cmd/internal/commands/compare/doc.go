// Package compare has the commands that compare designs: diff for two versions of a model, and sweep for the values of
// its params.
package compare
