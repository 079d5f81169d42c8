package report

import (
	"fmt"
	"slices"
	"strconv"

	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/summary"
)

// valueForms says which forms of values appear in an output.
type valueForms struct {
	exact       bool            // written without a mark
	approximate bool            // written with "≈" or as a range
	bounded     bool            // written with "<" or ">"
	simulated   []summary.Shown // the values that have a confidence interval
}

// formsOf returns the forms that occur among the given values.
func formsOf(shown []summary.Shown) valueForms {
	var forms valueForms
	for _, v := range shown {
		switch form := quantity.FormOf(v.Value); {
		case form == quantity.Simulated:
			forms.simulated = append(forms.simulated, v)
		case form.IsApproximate():
			forms.approximate = true
		case form.IsBound():
			forms.bounded = true
		case form == quantity.Plain:
			forms.exact = true
		}
	}
	return forms
}

// marks returns the signs that appear beside the values that are not exact.
func (f valueForms) marks() []string {
	var marks []string
	if f.approximate {
		marks = append(marks, quantity.ApproxSign)
	}
	if len(f.simulated) > 0 {
		marks = append(marks, quantity.SimulatedSign)
	}
	if f.bounded {
		marks = append(marks, "<", ">")
	}
	return marks
}

// exactness returns the phrase of the header that says how exact the values are, such as "approximate" or "exact for
// these inputs, except where marked ≈". If the report has services but no values, the phrase is "no results".
func (f valueForms) exactness(hasServices bool) string {
	const exact = "exact for these inputs"
	switch marks := f.marks(); {
	case f.exact && len(marks) > 0:
		return exact + ", except where marked " + lists.Or(marks)
	case f.approximate:
		return "approximate"
	case f.bounded:
		return "bounds only"
	case len(f.simulated) > 0:
		return "simulated"
	case !f.exact && hasServices:
		return "no results"
	}
	return exact
}

// heading returns the phrases of the header for an output that shows the given values. Set approximate if the output
// also has an approximate number that is not in shown.
//
// The phrases name the input, and then say how exact the values are. They mention a mark, such as "≈" or "±", only if
// it appears in the output. The legend is a sentence that explains "±". It is "" if nothing was simulated.
func (r *Report) heading(shown []summary.Shown, approximate bool) (phrases []string, legend string) {
	forms := formsOf(shown)
	forms.approximate = forms.approximate || approximate
	anySimulated := len(forms.simulated) > 0
	anyCalculated := forms.exact || forms.approximate || forms.bounded
	onlySimulated := anySimulated && !anyCalculated

	s := r.resultSimulation() // nil if all results come from the solver
	if s != nil && (r.Command == "simulate" || onlySimulated) {
		how := fmt.Sprintf("simulated, %s, seed %d", plural(s.Runs, "1 run", "%d runs"), s.Seed)
		return append(r.inputPhrases(), how), intervalLegend(s.Confidence)
	}
	if anySimulated {
		legend = r.simulationLegend(forms.simulated)
	}
	hasServices := len(r.Results) > 0
	return append(r.inputPhrases(), forms.exactness(hasServices)), legend
}

// intervalLegend returns a sentence such as "± is a 95 % confidence interval" for a confidence level from 0 to 1.
func intervalLegend(level float64) string {
	return quantity.SimulatedSign + " is a " + confidenceText(level) + " confidence interval"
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

// confidenceText formats a confidence level from 0 to 1 as a percentage.
func confidenceText(p float64) string { return strconv.FormatFloat(100*p, 'g', 6, 64) + " %" }

// headerPhrases returns the header for the complete tables of r, as phrases to join with " · ". They name the input,
// say how exact the values are, and explain the mark of any simulated values.
func (r *Report) headerPhrases() []string {
	header, legend := r.heading(r.tabulatedValues(), false /* nothing else is approximate */)
	if legend != "" {
		header = append(header, legend)
	}
	return header
}

// tabulatedValues returns the values in the complete tables of r.
func (r *Report) tabulatedValues() []summary.Shown {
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
