package summary

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// An Accuracy says how exact the values of an output are. Every output states it once.
type Accuracy struct {
	Exact       bool // some value is correct to the digits printed
	Within      int  // the largest error of an unmarked value, in percent; 0 if there is no quiet value
	Approximate bool // some value is written with "≈"
	Bounded     bool // some value is written with "<" or ">"
	Unknown     bool // some value is written as "unknown", because its range is too wide

	Assumed    bool   // some value holds only for an assumed repair time
	Assumption string // see AssumptionOf

	Calculated bool    // some value comes from the solver
	Simulated  []Shown // the values that come from a simulation
	Intervals  []Shown // the simulated values that are written with their confidence interval

	hasWindowShare bool              // see WindowShare
	downtime       *downtimeAccuracy // nil if the output does not start with an availability
}

// A downtimeAccuracy says how exact the answer of an output is: the availability and downtime of its first service.
type downtimeAccuracy struct {
	service   string  // "" if the other services are as accurate
	within    float64 // in whole percent; 0 if it is exact, and infinite if the error is large or unknown
	simulated bool
	unknown   bool
	alone     bool // the output has no other unmarked values, except exact ones
}

// isDowntime reports whether v is the availability or the total downtime of a service.
func (v Shown) isDowntime() bool {
	return v.Service != "" && !v.Derived && (v.Measure == model.Availability || v.Measure == model.Downtime)
}

// ceilPercent rounds a relative error up to a whole percentage.
func ceilPercent(x float64) float64 { return math.Ceil(100*x - 1e-9) }

// downtimeAccuracyOf returns the accuracy of the downtime that shown starts with, or nil. jointFactor widens the
// confidence intervals of the other services.
func downtimeAccuracyOf(shown []Shown, jointFactor float64) *downtimeAccuracy {
	if len(shown) == 0 || !shown[0].isDowntime() || shown[0].Detail == quantity.Full {
		return nil
	}
	lead := shown[0].Service
	d := &downtimeAccuracy{alone: true}
	var others []float64
	for _, v := range shown {
		switch form := v.Form(); {
		case !v.Assumed && v.Note == model.AssumedRepair.Note() && shown[0].Assumed: // the range of an undecided row
		case !v.isDowntime():
			d.alone = d.alone && form != quantity.Quiet
		case v.Service == lead:
			d.within = max(d.within, ceilPercent(quantity.WrittenError(v.Value)))
			d.simulated = d.simulated || v.isSimulated()
			d.unknown = d.unknown || form == quantity.Missing || form == quantity.Unknown
		case v.isSimulated():
			others = append(others, ceilPercent(jointFactor*quantity.WrittenError(v.Value)))
		default:
			others = append(others, ceilPercent(quantity.WrittenError(v.Value)))
		}
	}
	if len(others) > 0 && (slices.Max(others) > d.within || math.IsInf(d.within, 1)) {
		d.service = lead
		d.alone = false
	}
	return d
}

// phrase returns a text such as "downtime of shop simulated to within 1 %".
func (d *downtimeAccuracy) phrase() string {
	subject := "downtime "
	if d.service != "" {
		subject += "of " + d.service + " "
	}
	switch {
	case d.unknown:
		return subject + "unknown"
	case d.within == 0:
		return subject + "exact"
	case math.IsInf(d.within, 1):
		return subject + "approximate"
	}
	return subject + toWithin(d.simulated, int(d.within))
}

// toWithin returns a text such as "calculated to within 5 %".
func toWithin(simulated bool, percent int) string {
	if simulated {
		return fmt.Sprintf("simulated to within %d %%", percent)
	}
	return fmt.Sprintf("calculated to within %d %%", percent)
}

// asPrinted returns a copy of shown in which each value has the bounds that are printed.
func asPrinted(shown []Shown) []Shown {
	shown = slices.Clone(shown)
	for i := range shown {
		shown[i].Value = shown[i].AsPrinted()
	}
	return shown
}

// AccuracyOf returns the accuracy of an output that shows the given values, the answer first.
func AccuracyOf(shown []Shown) Accuracy {
	a := Accuracy{hasWindowShare: slices.Contains(shown, WindowShare()), Assumption: AssumptionOf(shown)}
	shown = lists.Filter(asPrinted(shown), func(v Shown) bool { return !v.isWindowShare })
	a.Assumed = slices.ContainsFunc(shown, func(v Shown) bool { return v.Assumed })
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
		return int(ceilPercent(limit))
	}
	for _, v := range shown {
		switch form := v.Form(); {
		case form == quantity.Missing:
			continue
		case form == quantity.Unknown:
			a.Unknown = true
			continue
		case form == quantity.Plain:
			a.Exact = a.Exact || v.Measure != model.RunningCost || len(shown) == 1 // a sum of prices is always exact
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
	a.downtime = downtimeAccuracyOf(shown, quantity.JointFactor(len(simulated)))
	return a
}

// HasMarks reports whether some value is written with a mark.
func (a Accuracy) HasMarks() bool { return a.Approximate || a.Bounded || len(a.Intervals) > 0 }

// unmarked returns the accuracy of the values without a mark, or "" if there are none. It starts with the downtime if
// that differs from the rest.
func (a Accuracy) unmarked() string {
	d := a.downtime
	switch {
	case a.Within == 0 && !a.Exact:
		return ""
	case a.Within == 0 && (d == nil || d.within == 0):
		if a.Assumed {
			return "exact for the assumed outages"
		}
		return "exact for these inputs"
	case a.Within == 0:
		return d.phrase() + ", other values exact"
	case d == nil:
		return toWithin(!a.Calculated, a.Within)
	case d.within == float64(a.Within) || d.alone && d.within < float64(a.Within):
		return toWithin(d.simulated, int(d.within))
	case d.within == 0 || math.IsInf(d.within, 1):
		return fmt.Sprintf("%s, other values within %d %%", d.phrase(), a.Within)
	}
	return fmt.Sprintf("%s, other values %d %%", d.phrase(), a.Within)
}

// Phrase returns the accuracy in a few words, such as "exact for these inputs", "calculated to within 5 %" or
// "downtime simulated to within 1 %, other values 6 % unless marked". It is "" if no value is shown.
func (a Accuracy) Phrase() string {
	switch unmarked := a.unmarked(); {
	case unmarked != "" && a.HasMarks():
		return unmarked + " unless marked"
	case unmarked != "":
		return unmarked
	case a.Approximate && (a.Calculated || len(a.Intervals) == 0):
		return "approximate"
	case a.Bounded:
		return "bounds only"
	case len(a.Simulated) > 0:
		return "simulated"
	case a.Unknown:
		return "too imprecise"
	}
	return ""
}

// Sentences returns the accuracy for a page, followed by the meaning of each mark that appears.
func (a Accuracy) Sentences() string {
	var sentences []string
	if a.Within > 0 || a.Exact {
		sentences = append(sentences, UpperFirst(a.Phrase())+".")
	}
	if a.Assumption != "" {
		sentences = append(sentences, a.Assumption)
	}
	if a.hasWindowShare {
		sentences = append(sentences, "The share of missed windows is simulated.")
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
