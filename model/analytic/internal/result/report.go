// Package result collects the figures of a target, each with its bounds, and the reasons why others are absent.
package result

import (
	"math"
	"slices"
	"strings"

	"nines/model"
	"nines/model/analytic/internal/value"
)

// Measures that are worked out together.
var (
	OfOutages = []model.Measure{model.Outages, model.MTBF, model.MeanOutage, model.MeanUp}
	FromStart = []model.Measure{model.MTTF, model.Reliability, model.PointAvailability, model.IntervalAvailability}
)

// Budget stands in notes for the division of the down time, which is no measure.
const Budget model.Measure = "down time budget"

// A Request says which figures are wanted.
type Request struct {
	At       float64         // end of the mission, s
	Measures []model.Measure // wanted beside the unavailability; nil: all
	LongRun  bool            // of repairable systems only the long-run measures
	Budget   bool            // also the causes of the down time
	Rough    bool            // of shared domains only the last event is distinguished, and its error is not estimated
}

// Wants reports whether any of the measures is wanted.
func (q Request) Wants(measures ...model.Measure) bool {
	return q.Measures == nil || slices.ContainsFunc(q.Measures, func(m model.Measure) bool { return slices.Contains(measures, m.Basis()) })
}

// WantsOutages reports whether the frequency of outages is needed.
func (q Request) WantsOutages() bool { return q.Wants(OfOutages...) || q.Wants(model.CompleteOutages) }

// A Report is the result of one target while it is being worked out.
type Report struct {
	model.Result
	Down    float64     // the unavailability; 0 where it is not known
	Basis   value.Basis // of the long-run figures
	CanFail bool        // the target depends on something that can fail
	Drawn   bool        // it depends on parts known by a probability alone, which are up or down from the start
	Vague   bool        // its availability is estimated well enough, but its time up is not

	absent []absentMeasures
}

// New returns an empty report on a target.
func New(t model.Target) *Report { return &Report{Result: model.Result{Target: t}} }

// Add adds a figure, with its bounds unless it is exact.
func (r *Report) Add(m model.Measure, x value.Interval, basis value.Basis) {
	v := model.Value{Measure: m, Value: x.Best, Method: model.Exact}
	if m.Unit() == "1" && m != model.Nines {
		v.Value = min(x.Best, 1) // a sum may be rounded up
	}
	if !x.IsExact() {
		setBounds(&v, x, basis)
	}
	r.Values = append(r.Values, markApproximate(v, basis))
}

// AddChance adds a probability that is usually near 1, together with its complement.
func (r *Report) AddChance(m model.Measure, at float64, x value.Chance, basis value.Basis) {
	v := model.Share(m, model.Prob{P: min(x.Up.Best, 1), Q: min(x.Down.Best, 1)})
	if v.At = at; !x.Up.IsExact() || !x.Down.IsExact() {
		setBounds(&v, x.Up, basis)
		v.Complement.Low, v.Complement.High = x.Down.Low, x.Down.High
	}
	r.Values = append(r.Values, markApproximate(v, basis))
}

func setBounds(v *model.Value, x value.Interval, basis value.Basis) {
	v.Method, v.Note, v.Bounded, v.Estimated, v.Low, v.High = model.Approximate, basis.Note, true, basis.Estimated, x.Low, x.High
}

// wideRelativeGap is a relative distance of bounds that is larger than the error of phase-type laws.
const wideRelativeGap = 0.1

// markApproximate marks a value that was computed for a simplified model. Its bounds hold for that model only, so they are dropped
// unless they are too wide for the simplification to matter.
func markApproximate(v model.Value, basis value.Basis) model.Value {
	note := basis.Leaves
	if len(basis.Phases) > 0 {
		var laws value.Sums[string]
		for _, name := range basis.Phases {
			laws.Add(name, 0)
		}
		note = "exponential phases stand for " + Names(laws.Keys, "and")
	}
	switch c := v.Complement; {
	case note == "":
	case v.Bounded && (v.High-v.Low > wideRelativeGap*v.High || c.High-c.Low > wideRelativeGap*c.High):
		v.Note += "; " + note
	default:
		v.Method, v.Bounded, v.Low, v.High, v.Note = model.Approximate, false, 0, 0, note
	}
	return v
}

// AddShares adds the measures that follow from the shares of right and of wrong answers, and from the share of the time up.
func (r *Report) AddShares(right, up value.Chance, wrong value.Interval) {
	r.Down = right.Down.Best
	r.AddChance(model.Availability, 0, right, r.Basis)
	r.Add(model.Unavailability, right.Down, r.Basis)
	if right.Down.Low > 0 {
		r.Add(model.Nines, value.Bracket(nines(right.Down.High, right.Up.Low), nines(r.Down, right.Up.Best), nines(right.Down.Low, right.Up.High)), r.Basis)
	} else {
		r.Omit(r.whyInfinite(right.Down, value.NeverDown), model.Nines)
	}
	r.AddChance(model.TimeUp, 0, up, r.Basis)
	if wrong.High > 0 {
		r.Add(model.WrongShare, wrong, r.Basis)
	} else { // exact whatever the laws
		r.Add(model.WrongShare, value.Interval{}, value.Basis{})
	}
}

func nines(down, up float64) float64 {
	if up < 0.5 {
		return -math.Log1p(-up) / math.Ln10
	}
	return math.Abs(math.Log10(down))
}

// AddOutages adds the measures that follow from the frequencies of all outages and of complete ones, per second.
func (r *Report) AddOutages(rate, complete value.Interval, up value.Chance) {
	r.Add(model.Outages, rate.Times(value.Exactly(model.Year)), r.Basis)
	r.Add(model.CompleteOutages, complete.Times(value.Exactly(model.Year)), r.Basis)
	switch meanTimes := OfOutages[1:]; {
	case r.Drawn:
		r.Omit(value.OverDraws, meanTimes...)
	case rate.Low > 0:
		r.Add(model.MTBF, value.Exactly(1).Over(rate), r.Basis)
		r.Add(model.MeanOutage, up.Down.Over(rate), r.Basis)
		r.Add(model.MeanUp, up.Up.Over(rate), r.Basis)
	default:
		r.Omit(r.whyInfinite(rate, value.NoOutages), meanTimes...)
	}
}

// whyInfinite returns the reason why a measure is absent that is infinite at x = 0, the lower bound of x.
func (r *Report) whyInfinite(x value.Interval, never value.Reason) value.Reason {
	switch {
	case x.High > 0:
		return value.TooLarge
	case r.Down == 0 && r.CanFail: // underflow
		return value.TooRare
	}
	return never
}

// Remark adds a sentence to the notes of some measures, be they known or absent.
func (r *Report) Remark(text string, of ...model.Measure) {
	for i := range r.Values {
		if v := &r.Values[i]; slices.Contains(of, v.Measure) {
			v.Note = strings.TrimPrefix(v.Note+"; "+text, "; ")
		}
	}
	for i := range r.absent {
		if g := &r.absent[i]; slices.ContainsFunc(g.measures, isOneOf(of)) {
			g.remark = text
		}
	}
}

func isOneOf(measures []model.Measure) func(model.Measure) bool {
	return func(m model.Measure) bool { return slices.Contains(measures, m) }
}

// Remove takes measures out of the report, be they known or absent.
func (r *Report) Remove(measures ...model.Measure) {
	r.Values = slices.DeleteFunc(r.Values, func(v model.Value) bool { return slices.Contains(measures, v.Measure) })
	for i := range r.absent {
		r.absent[i].measures = slices.DeleteFunc(slices.Clone(r.absent[i].measures), isOneOf(measures))
	}
	r.absent = slices.DeleteFunc(r.absent, func(g absentMeasures) bool { return len(g.measures) == 0 })
}

// Adopt replaces some measures by those of another report on the same target, or by its reasons for their absence.
func (r *Report) Adopt(from *Report, measures ...model.Measure) {
	r.Remove(measures...)
	for _, m := range measures {
		if v, known := from.Find(m); known {
			r.Values = append(r.Values, v)
		}
		for _, g := range from.absent {
			if slices.Contains(g.measures, m) {
				own := r.omit(g.why, m)
				own.subject, own.remark = g.subject, g.remark
			}
		}
	}
	r.Conclude()
}

// Renamed returns the same report on a copy of the target, whose parts have other names.
func (r *Report) Renamed(name func(string) string) *Report {
	c := *r
	c.Values, c.Budget, c.absent = slices.Clone(r.Values), slices.Clone(r.Budget), slices.Clone(r.absent)
	for i := range c.Budget {
		c.Budget[i].Name = name(c.Budget[i].Name)
	}
	for i := range c.absent {
		c.absent[i].subject = name(c.absent[i].subject)
	}
	return &c
}

// AsEstimate marks a value as an estimate whose bounds can be widened; an exact one gets bounds of no width.
func AsEstimate(v *model.Value, note string) {
	if c := &v.Complement; !v.Bounded {
		v.Low, v.High, c.Low, c.High, v.Note = v.Value, v.Value, c.Value, c.Value, note
	}
	v.Method, v.Bounded, v.Estimated = model.Approximate, true, true
}

// Widened returns a value with an estimated absolute error added to its bounds. An approximation without bounds stays as it is.
func Widened(v model.Value, by float64, note string) model.Value {
	if by == 0 || v.Method != model.Exact && !v.Bounded {
		return v
	}
	AsEstimate(&v, note)
	if v.Low, v.High = max(0, v.Low-by), v.High+by; v.Measure.Unit() == "1" && v.Measure != model.Nines {
		v.High = min(1, v.High)
	}
	if c := &v.Complement; v.Measure.NearOne() {
		c.Low, c.High = max(0, c.Low-by), min(1, c.High+by)
	} else {
		*c = model.Estimate{}
	}
	return v
}
