// Package result collects the figures of a target, each with its bounds, and the reasons why others are absent.
package result

import (
	"math"
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/internal/value"
)

// Measures that are worked out together.
var (
	OfOutages = []model.Measure{model.Outages, model.MTBF, model.MeanOutage, model.MeanUp}
	FromStart = []model.Measure{model.MTTF, model.Reliability, model.PointAvailability, model.IntervalAvailability}
)

// Budget is a pseudo-measure. It names the division of down time among causes in notes on what is absent.
const Budget = model.CausesOfDowntime

// A Request says which figures are wanted.
type Request struct {
	At       float64         // end of the mission, s
	Measures []model.Measure // wanted beside the unavailability; nil: all
	LongRun  bool            // for repairable systems, compute only the long-run measures
	Budget   bool            // also divide the down time among its causes
	ByCells  bool            // take cells wherever they make chains smaller, without trying a joint chain first
	Rough    bool            // distinguish only the last event of shared domains, and do not estimate the resulting error

	Deciding []*model.Requirement // see analytic.Options
}

// IsDecidedBy reports whether r is enough for each requirement in q.Deciding that is about one of measures. It holds r against the
// requirements of all targets, since the copies of a target get its result.
func (q Request) IsDecidedBy(r *model.Result, measures ...model.Measure) bool {
	return q.Deciding != nil && !slices.ContainsFunc(q.Deciding, func(x *model.Requirement) bool {
		return slices.Contains(measures, x.Measure.Basis()) && x.Judge(r).Status == model.Undecided
	})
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
	Basis   value.Basis // the approximations that the long-run figures rest on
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

// AddChance adds the measure m, a probability that is usually near 1, together with its complement. at is the time that it refers to, or 0 for
// the long run.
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

// wideRelativeGap is the relative width above which bounds are wider than the error of a phase-type approximation.
const wideRelativeGap = 0.1

// markApproximate returns v marked as approximate if basis says that it was computed for a simplified model. Its bounds hold for that model only,
// so they are dropped, unless they are so wide that the simplification does not matter.
func markApproximate(v model.Value, basis value.Basis) model.Value {
	note := basis.Leaves
	if len(basis.Phases) > 0 {
		note = "the solver had to simplify the probability distribution of " + model.JoinNames(lists.Unique(basis.Phases))
	}
	switch c := v.Complement; {
	case note == "":
	case v.Bounded && (v.High-v.Low > wideRelativeGap*v.High || c.High-c.Low > wideRelativeGap*c.High):
		v.Note += ", and " + note
		v.Simplified = true
	default:
		v.Method, v.Bounded, v.Low, v.High, v.Note = model.Approximate, false, 0, 0, note
	}
	return v
}

// AddShares adds availability, unavailability, nines, time up and the share of wrong answers. right and wrong are the shares of requests that get
// a right and a wrong answer, and up is the share of time that the target is up.
func (r *Report) AddShares(right, up value.Chance, wrong value.Interval) {
	r.Down = right.Down.Best
	r.AddChance(model.Availability, 0, right, r.Basis)
	r.Add(model.Unavailability, right.Down, r.Basis)
	if right.Down.Low > 0 {
		r.Add(model.Nines, value.Bracket(nines(right.Down.High, right.Up.Low), nines(r.Down, right.Up.Best), nines(right.Down.Low, right.Up.High)), r.Basis)
	} else {
		r.Omit(r.whyInfinite(right.Down, model.CannotFail), model.Nines)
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

// AddOutages adds the outage frequencies, MTBF, mean outage and mean up time. rate counts all outages and complete counts complete outages, both
// per second. up is the share of time that the target is up.
func (r *Report) AddOutages(rate, complete value.Interval, up value.Chance) {
	r.Add(model.Outages, rate.Times(value.Exactly(model.Year)), r.Basis)
	r.Add(model.CompleteOutages, complete.Times(value.Exactly(model.Year)), r.Basis)
	switch meanTimes := OfOutages[1:]; {
	case r.Drawn:
		r.Omit(model.SomeNoRepairTime, meanTimes...)
	case rate.Low > 0:
		r.Add(model.MTBF, value.Exactly(1).Over(rate), r.Basis)
		r.Add(model.MeanOutage, up.Down.Over(rate), r.Basis)
		r.Add(model.MeanUp, up.Up.Over(rate), r.Basis)
	default:
		r.Omit(r.whyInfinite(rate, model.NoRecurrence), meanTimes...)
	}
}

// whyInfinite returns the reason for omitting a measure that is infinite at x = 0, when the lower bound of x is 0. It returns never if x is truly
// 0, and not just loosely bounded or lost to underflow.
func (r *Report) whyInfinite(x value.Interval, never value.Reason) value.Reason {
	switch {
	case x.High > 0:
		return model.TooManyStates
	case r.Down == 0 && r.CanFail: // underflow
		return model.TooRare
	}
	return never
}

// Remark adds a clause to the note of each measure in of, whether the measure is known or absent.
func (r *Report) Remark(clause string, of ...model.Measure) {
	for i := range r.Values {
		switch v := &r.Values[i]; {
		case !slices.Contains(of, v.Measure):
		case v.Note == "":
			v.Note = clause
		default:
			v.Note += ", and " + clause
		}
	}
	for i := range r.absent {
		if g := &r.absent[i]; slices.ContainsFunc(g.measures, isOneOf(of)) {
			g.remark = clause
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

// Adopt replaces the given measures in r by their values in from, another report on the same target, or by from's reasons for their absence.
func (r *Report) Adopt(from *Report, measures ...model.Measure) {
	r.Remove(measures...)
	for _, m := range measures {
		if v, known := from.Find(m); known {
			r.Values = append(r.Values, v)
		}
		for _, g := range from.absent {
			if slices.Contains(g.measures, m) {
				own := r.omit(g.why, m)
				own.subject = g.subject
				own.remark = g.remark
			}
		}
	}
	r.Conclude()
}

// Renamed returns a copy of r in which the function name has renamed the budget's causes and the subjects of absent measures. It serves for a
// copy of the target whose parts have other names.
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

// AsEstimate marks v as an estimate whose bounds can be widened. If v has no bounds, it gets bounds of zero width and the given note.
func AsEstimate(v *model.Value, note string) {
	if c := &v.Complement; !v.Bounded {
		v.Low, v.High, c.Low, c.High, v.Note = v.Value, v.Value, c.Value, c.Value, note
	}
	v.Method, v.Bounded, v.Estimated = model.Approximate, true, true
}

// Widened returns v with its bounds widened on each side by the estimated absolute error by. An exact v also gets note. An approximation without
// bounds is returned unchanged.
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
