package summary

import (
	"fmt"
	"math"
	"strings"

	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// An Accuracy says how exact the values of an output are. Every output states it once.
type Accuracy struct {
	Exact         bool // some value is correct to the digits printed
	Within        int  // the largest error of an unmarked value, in percent; 0 if there is no quiet value
	OutagesWithin int  // a larger such error that applies only to the measures of outages, or 0
	Approximate   bool // some value is written with "≈"
	Bounded       bool // some value is written with "<" or ">"
	Unknown       bool // some value is written as "unknown", because its range is too wide

	Calculated bool    // some value comes from the solver
	Simulated  []Shown // the values that come from a simulation
	Intervals  []Shown // the simulated values that are written with their confidence interval
}

// AccuracyOf returns the accuracy of an output that shows the given values.
func AccuracyOf(shown []Shown) Accuracy {
	var a Accuracy
	simulated := map[string]bool{} // the services that have a quiet simulated value
	for _, v := range shown {
		if v.isSimulated() && !v.Derived && v.Form() == quantity.Quiet {
			simulated[v.Service] = true
		}
	}
	percent := func(v Shown) int {
		limit := quantity.Accuracy(v.Value)
		if v.isSimulated() {
			limit = quantity.JointAccuracy(v.Value, len(simulated))
		}
		return int(math.Ceil(100*limit - 1e-9))
	}
	rounding := 0 // the largest error of an exact value, in percent
	for _, v := range shown {
		switch form := v.Form(); {
		case form == quantity.Missing:
			continue
		case form == quantity.Unknown:
			a.Unknown = true
			continue
		case form == quantity.Plain:
			a.Exact = a.Exact || v.Measure != model.RunningCost || len(shown) == 1 // a sum of prices is always exact
			rounding = max(rounding, percent(v))
		case form == quantity.Quiet && quantity.IsAboutOutages(v.Measure):
			a.OutagesWithin = max(a.OutagesWithin, percent(v))
		case form == quantity.Quiet:
			a.Within = max(a.Within, percent(v))
		case form == quantity.Simulated:
			a.Intervals = append(a.Intervals, v)
		case form.IsApproximate():
			a.Approximate = true
		case form.IsBound():
			a.Bounded = true
		}
		switch {
		case v.Derived: // its source says where it comes from
		case v.isSimulated():
			a.Simulated = append(a.Simulated, v)
		default:
			a.Calculated = true
		}
	}
	if a.Within > 0 || a.OutagesWithin > 0 {
		a.Within = max(a.Within, rounding)
	}
	const usual = 7 // the error of a simulation to 5 %, after rounding
	if a.Within == 0 || a.OutagesWithin <= max(a.Within, usual) {
		a.Within = max(a.Within, a.OutagesWithin)
		a.OutagesWithin = 0
	}
	return a
}

// marks returns the signs that appear beside the values with a larger or unknown error.
func (a Accuracy) marks() []string {
	var marks []string
	if a.Approximate {
		marks = append(marks, quantity.ApproxSign)
	}
	if len(a.Intervals) > 0 {
		marks = append(marks, quantity.SimulatedSign)
	}
	if a.Bounded {
		marks = append(marks, "<", ">")
	}
	return marks
}

// HasMarks reports whether some value is written with a mark.
func (a Accuracy) HasMarks() bool { return len(a.marks()) > 0 }

// Phrase returns the accuracy in a few words, such as "exact for these inputs", "calculated to within 5 %" or
// "simulated to within 3 %, except where marked ±". It is "" if no value is shown.
func (a Accuracy) Phrase() string {
	var unmarked string
	switch {
	case a.Within > 0 && a.Calculated:
		unmarked = fmt.Sprintf("calculated to within %d %%", a.Within)
	case a.Within > 0:
		unmarked = fmt.Sprintf("simulated to within %d %%", a.Within)
	case a.Exact:
		unmarked = "exact for these inputs"
	case a.Approximate && (a.Calculated || len(a.Intervals) == 0):
		return "approximate"
	case a.Bounded:
		return "bounds only"
	case len(a.Simulated) > 0:
		return "simulated"
	case a.Unknown:
		return "too imprecise"
	default:
		return ""
	}
	if a.OutagesWithin > 0 {
		unmarked += fmt.Sprintf(" (outages and MTTF: %d %%)", a.OutagesWithin)
	}
	if marks := a.marks(); len(marks) > 0 {
		return unmarked + ", except where marked " + lists.Or(marks)
	}
	return unmarked
}

// Sentences returns the accuracy for a page, followed by the meaning of each mark that appears.
func (a Accuracy) Sentences() string {
	var sentences []string
	if a.Within > 0 || a.Exact {
		phrase := Accuracy{Exact: a.Exact, Within: a.Within, OutagesWithin: a.OutagesWithin, Calculated: a.Calculated}.Phrase()
		if a.HasMarks() { // the next sentences name them
			phrase += ", except where marked"
		}
		sentences = append(sentences, strings.ToUpper(phrase[:1])+phrase[1:]+".")
	}
	if a.Approximate {
		sentences = append(sentences, quantity.ApproxSign+" marks an approximate value.")
	}
	if len(a.Intervals) > 0 {
		sentences = append(sentences, quantity.SimulatedSign+" is "+intervalName(a.Intervals)+" (simulated).")
	}
	if a.Bounded {
		sentences = append(sentences, "< and > mark a value of which only one bound is known.")
	}
	return strings.Join(sentences, " ")
}

// intervalName names the confidence intervals of some simulated values, as in "a 95 % confidence interval".
func intervalName(simulated []Shown) string {
	lowest, highest := math.Inf(1), 0.0
	for _, v := range simulated {
		percent := math.Floor(100*v.Confidence + 1e-9)
		lowest = min(lowest, percent)
		highest = max(highest, percent)
	}
	if lowest < highest {
		return fmt.Sprintf("an interval with at least %.0f %% confidence", lowest)
	}
	return fmt.Sprintf("a %.0f %% confidence interval", lowest)
}
