// Package phrase has small helpers for sentences.
package phrase
