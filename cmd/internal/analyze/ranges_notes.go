package analyze

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// This file has the notes that say why a likely range is missing or rough.

const (
	waitForRanges = "Run `nines eval --ranges` to calculate it."
	tryRangeEnds  = "Try the ends of a param's range one at a time, with `--set NAME=VALUE`."
)

func rangesNote(summary, help string) []model.Diagnostic {
	return []model.Diagnostic{{Severity: model.Note, Code: "N224", Summary: summary, Help: help}}
}

// rangesUnknown returns a note that sampling has failed with err.
func rangesUnknown(err error) []model.Diagnostic {
	if errors.Is(err, errSlow) {
		return rangesNote("The likely range of the result is not shown: "+err.Error()+".", waitForRanges)
	}
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) {
		return rangesNote("The likely range of the result is unknown: time ran out, or the command was interrupted.",
			"Give the command more time.")
	}
	return rangesNote("The likely range of the result is unknown: "+strings.TrimSuffix(err.Error(), ".")+".",
		"Narrow or remove some of the ranges in the model.")
}

// chancesUnknown is like rangesUnknown, for the chances that requirements are met.
func chancesUnknown(err error) []model.Diagnostic {
	if errors.Is(err, errSlow) {
		return rangesNote("The chance of meeting some requirements is not shown: "+err.Error()+".",
			"Add `--sure 90%` to take the ranges into account.")
	}
	return rangesUnknown(err)
}

// accurateTo describes a relative error, rounded up.
func accurateTo(relativeError float64) string {
	return fmt.Sprintf("accurate to about %g %%", math.Ceil(100*relativeError))
}

func rangeTooLoose(name string) []model.Diagnostic {
	return rangesNote("The likely range of "+name+" is unknown: "+
		"for some values of the params, its downtime has only wide bounds.", tryRangeEnds)
}

// tooSteep returns a note that the downtime of the named target cannot be interpolated. The note gives the worst choice
// of the design instead.
func (v *survey) tooSteep(name string) []model.Diagnostic {
	known := v.known.of(name)
	worst := 0
	for i := range known {
		if yearlyDowntime(&known[i]) > yearlyDowntime(&known[worst]) {
			worst = i
		}
	}
	var settings []string
	for _, param := range lists.Unique(slices.Concat(v.rankedParams(name), v.params)) {
		switch quantile := v.design.Choices[worst][param]; {
		case quantile < 0.5:
			settings = append(settings, "`"+param+"` low")
		case quantile > 0.5:
			settings = append(settings, "`"+param+"` high")
		}
	}
	if settings == nil {
		settings = []string{"all params in the middle of their ranges"}
	}
	const listed = 4
	return rangesNote(fmt.Sprintf("The likely range of %s is not shown, because its downtime changes abruptly "+
		"within the ranges of the params. It reaches about %s per year with %s.",
		name, quantity.Duration(yearlyDowntime(&known[worst])), lists.Join(settings, listed)), waitForRanges)
}
