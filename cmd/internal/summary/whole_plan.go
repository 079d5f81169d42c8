package summary

import (
	"math"

	"nines/cmd/internal/judge"
)

// A DecidingParam is a param whose value decides whether a service meets its requirements.
type DecidingParam struct {
	Service     string
	Name        string
	Missed, Met string // its value now, and one that is good enough, as a model writes them
}

// ActionOf returns the change as an instruction. It has titles in place of names, unless names is nil.
func ActionOf(c judge.PlannedChange, names *Names) string {
	if names == nil {
		return c.String()
	}
	return names.ShownFix(c.Improvement).String()
}

// SavesNothing reports whether a step changes a downtime or an unavailability by too little to show in its three digits.
func SavesNothing(before, after float64) bool {
	const leastShare = 1e-4
	return math.Abs(before-after) <= leastShare*after
}
