package report

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"nines/cmd/internal/quantity"
	"nines/cmd/internal/summary"
)

// heading returns the header for an output that shows the given values.
//
// It returns the header as a list of phrases, about. They name the input, and then say how exact the values are. They
// mention a mark, such as "≈" or "±", only if it appears in the output. The legend explains the mark of simulated
// values, and is "" if there are none. Set approximate if the output has an approximate number that is not in shown.
func (r *Report) heading(shown []summary.Shown, approximate bool) (about []string, legend string) {
	var exact, bounded bool
	var simulated []summary.Shown
	for _, v := range shown {
		switch form := quantity.FormOf(v.Value); {
		case form == quantity.Simulated:
			simulated = append(simulated, v)
		case form.IsApproximate():
			approximate = true
		case form.IsBound(): // written with "<" or ">"
			bounded = true
		case form == quantity.Plain: // written without a mark
			exact = true
		}
	}
	s := r.resultSimulation() // nil if all results come from the solver
	onlySimulated := len(simulated) > 0 && !exact && !approximate && !bounded
	if s != nil && (r.Command == "simulate" || onlySimulated) {
		words := fmt.Sprintf("simulated, %s, seed %d", plural(s.Runs, "1 run", "%d runs"), s.Seed)
		return append(r.words(), words), intervalLegend(s.Confidence) // r.words() names the input
	}
	var marks []string
	if approximate {
		marks = append(marks, quantity.ApproxSign)
	}
	if len(simulated) > 0 {
		marks = append(marks, quantity.SimulatedSign)
		legend = r.simulationLegend(simulated)
	}
	if bounded {
		marks = append(marks, "<", ">")
	}
	// If some values are exact, the phrase lists the marks of the others. If none is exact, it names the first kind of
	// value that occurs, in the order of the cases.
	how := "exact for these inputs"
	switch {
	case exact && len(marks) > 0:
		how += ", except where marked " + joinOr(marks)
	case approximate:
		how = "approximate"
	case bounded:
		how = "bounds only"
	case len(simulated) > 0:
		how = "simulated"
	case !exact && len(r.Results) > 0: // there are services, but none has a value to show
		how = "no results"
	}
	return append(r.words(), how), legend
}

// intervalLegend returns a sentence such as "± is a 95 % confidence interval" for a confidence level from 0 to 1.
func intervalLegend(level float64) string {
	return quantity.SimulatedSign + " is a " + confidence(level) + " confidence interval"
}

// simulationLegend explains the mark of simulated values among calculated ones, as in "± is a 95 % confidence interval
// (simulated, 100 runs, seed 1)". simulated must not be empty.
func (r *Report) simulationLegend(simulated []summary.Shown) string {
	first := simulated[0]
	runs := first.Runs
	var seed uint64
	if s := r.resultSimulation(); s != nil {
		runs = s.Runs
		seed = s.Seed
	} else if res := r.ResultOf(first.Service); res != nil && res.SimulatedMTTF != nil {
		// Only the time to failure was simulated, and it has its own seed.
		seed = res.SimulatedMTTF.Seed
	}
	legend := intervalLegend(first.Confidence)
	return fmt.Sprintf("%s (simulated, %s, seed %d)", legend, plural(runs, "1 run", "%d runs"), seed)
}

// joinOr joins one or more words as in "a, b or c".
func joinOr(words []string) string {
	last := len(words) - 1
	if last == 0 {
		return words[0]
	}
	return strings.Join(words[:last], ", ") + " or " + words[last]
}

// confidence formats a confidence level from 0 to 1 as a percentage.
func confidence(p float64) string { return strconv.FormatFloat(100*p, 'g', 6, 64) + " %" }

// headline returns the header for the complete tables of r, as phrases to join with " · ". They name the input, say
// how exact the values are, and explain the mark of any simulated values.
func (r *Report) headline() []string {
	about, legend := r.heading(r.tabulated(), false) // the tables have no approximations besides their values
	if legend != "" {
		about = append(about, legend)
	}
	return about
}

// tabulated returns the values in the complete tables of r.
func (r *Report) tabulated() []summary.Shown {
	// Join the columns of all tables, drop those that tell nothing about any result, and collect the values.
	return r.valuesIn(r.informativeColumns(slices.Concat(r.columnGroups()...)))
}

// caveat returns a warning if the simulation ended before it reached its goal, and otherwise "".
func (r *Report) caveat() string {
	switch s := r.resultSimulation(); {
	case s == nil:
		return ""
	case s.Partial:
		return "PARTIAL: interrupted"
	case s.Unfinished != "":
		return "UNFINISHED: " + s.Unfinished
	}
	return ""
}
