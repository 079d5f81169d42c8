package summary

import (
	"strings"

	"nines/cmd/internal/judge"
)

// This file says what to aim for next: a higher target.

// NoHigherTarget is said in place of a target of six nines or more.
const NoHigherTarget = "What the model leaves out now matters more than another nine. Look for shared dependencies, " +
	"bad deploys and operator errors that it lacks."

// NextNine returns the availability with the next whole number of nines, such as "99.99%" if down is 0.0005. It returns ""
// if there is NoHigherTarget.
func NextNine(down float64) string {
	nines, isUseful := judge.NextNine(down)
	switch {
	case !isUseful:
		return ""
	case nines == 1:
		return "90%"
	case nines == 2:
		return "99%"
	}
	return "99." + strings.Repeat("9", nines-2) + "%"
}
