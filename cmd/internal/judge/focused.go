package judge

import (
	"cmp"
	"math"
	"slices"

	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// A Focused is an explanation of the loss that its Focus names, in the form that the tables and searches for the
// downtime read. Down is the [Focus.Loss]. The amounts of the causes and the savings of the fixes are that loss times
// the year of the target. Each fix has the measure after it in Value.
//
// These fields thus differ from their public meaning, so a Focused must be converted before it leaves the program.
type Focused struct {
	model.Explanation
	Focus Focus

	// Error bounds the error of each calculated share. A simulated share has its confidence interval instead.
	Error float64

	// The causes split each outage among the failures that it needs. Triggers has the failures that start the outages,
	// or is nil if these are the causes.
	Triggers *Focused

	// Unsplit is the share of the outages that count only for their trigger, although they may need several failures.
	Unsplit float64
}

// CountsLastFailure reports whether more than a trace of the outages of x count only for their last failure.
func (x *Focused) CountsLastFailure() bool { return x.Unsplit >= SmallShare }

// MayBeUnsplit reports whether a share of x may belong to a trace of unsplit outages. It is then only known to be small.
func (x *Focused) MayBeUnsplit(share model.Estimate) bool {
	return x.Unsplit > quarterOfLastDigit && !x.CountsLastFailure() && float32(share.Value) <= float32(x.Unsplit)
}

// quarterOfLastDigit is the largest error of a share that is written with a tenth of a percentage point.
const quarterOfLastDigit = 2.5e-4

// ByTrigger returns x with the failures that start the outages as its causes.
func (x *Focused) ByTrigger() *Focused { return cmp.Or(x.Triggers, x) }

// OnDowntime returns the Focused for the causes of downtime in r.
func OnDowntime(r model.Result) *Focused {
	return &Focused{Explanation: model.Explanation{Result: r}}
}

// NewFocused returns an explanation without causes of the loss f in r. The loss is NaN unless r has its measure.
func NewFocused(r model.Result, f Focus) *Focused {
	r.Budget = nil
	r.Waits = nil
	x := &Focused{Explanation: model.Explanation{Result: r, Down: math.NaN()}, Focus: f}
	x.Focus.Over = r.Target.Over
	if v, known := x.Measured(); known {
		x.Focus.At = v.At
		x.Down = x.Focus.Loss(v).Value
	}
	return x
}

// Measured returns the value of the measure that x explains, and whether it is known.
func (x *Focused) Measured() (model.Value, bool) {
	if !x.Focus.IsSet() {
		return x.Find(model.Downtime)
	}
	return x.Find(x.Focus.Measure)
}

// Beside returns a copy of x with the single points of failure and the failure domains of an explanation of the downtime.
func (x *Focused) Beside(downtime *model.Explanation) *Focused {
	joined := *x
	joined.Singles = downtime.Singles
	if isDownForGood := downtime.At == 0 && quantity.Same(downtime.Down, 1); isDownForGood {
		joined.Singles = WithoutSteadyState(downtime, nil).Singles
	}
	joined.Cuts = downtime.Cuts
	joined.Losses = downtime.Losses
	return &joined
}

// yearly returns the amount that the causes of x add up to.
func (x *Focused) yearly() float64 { return x.Down * x.Target.Year() }

// CauseOf returns an entry for x.Budget. mode names the failure mode, or is "". The share has bounds if it was
// simulated, and otherwise these are 0.
func (x *Focused) CauseOf(e model.Event, mode string, share model.Estimate) model.Cost {
	c := model.Cost{
		Name:    e.Name,
		Cause:   e.Cause,
		Title:   e.Title,
		Pos:     e.Pos,
		StandIn: e.StandIn,
		Share:   share.Value,
		Down:    share.Value * x.yearly(),
		Low:     share.Low * x.yearly(),
		High:    share.High * x.yearly(),
	}
	if mode != "" {
		c.Modes = &[]model.ModeShare{{Name: mode, Share: 1, Low: 1, High: 1}}
	}
	return c
}

// ShareOf returns the share of some causes of x together, with its error. The errors of simulated causes are nearly
// independent, so their squares add up. But all shares make up the whole, so the other causes limit the error too.
func (x *Focused) ShareOf(causes ...model.Cost) model.Estimate {
	share, below, above := x.sumOf(causes)
	if x.IsSimulated() && len(causes) > 1 {
		listed := map[[3]string]bool{}
		for _, c := range causes {
			listed[[3]string{c.Name, c.Cause, c.Mode()}] = true
		}
		isListed := func(c model.Cost) bool { return listed[[3]string{c.Name, c.Cause, c.Mode()}] }
		_, othersBelow, othersAbove := x.sumOf(slices.DeleteFunc(slices.Clone(x.Budget), isListed))
		below = min(below, othersAbove)
		above = min(above, othersBelow)
	}
	return model.Estimate{Value: share, Low: max(0, share-below-x.Error), High: min(1, share+above+x.Error)}
}

// sumOf returns the share of some causes, and how far their confidence intervals reach below and above it.
func (x *Focused) sumOf(causes []model.Cost) (share, below, above float64) {
	for _, c := range causes {
		share += c.Share
		if c.Simulated() {
			below = math.Hypot(below, c.Share-c.Low/x.yearly())
			above = math.Hypot(above, c.High/x.yearly()-c.Share)
		}
	}
	return share, below, above
}

// IsSimulated reports whether the causes of x come from a simulation.
func (x *Focused) IsSimulated() bool { return len(x.Budget) > 0 && x.Budget[0].Simulated() }

// IsRough reports whether the shares of x are estimates, and not right to a tenth of a percentage point.
func (x *Focused) IsRough() bool { return x.IsSimulated() || x.Error > quarterOfLastDigit }

// Amount returns the number that the causes of x divide: a chance of failure, or else a yearly rate. For a mean
// time, that rate is only its reciprocal, and must not be shown as a count of outages.
func (x *Focused) Amount() float64 { return x.Focus.AmountAt(x.Down) }

// Shares returns the triggers of x as importance measures, of which only the share of the outages is known.
func (x *Focused) Shares() (list []model.Importance) {
	x = x.ByTrigger()
	only := func(outages float64) *model.Importance {
		nan := math.NaN()
		return &model.Importance{Birnbaum: nan, Criticality: nan, FussellVesely: nan, RAW: nan, RRW: nan, DIF: nan, Outages: outages}
	}
	for _, c := range x.Budget {
		share := x.ShareOf(c)
		i := only(share.Value)
		i.Event = model.Event{Name: c.Name, Title: c.Title, Cause: c.Cause, Pos: c.Pos}
		if x.IsSimulated() {
			i.Low, i.High = only(share.Low), only(share.High)
		}
		list = append(list, *i)
	}
	return list
}

// WithoutSteadyState returns a copy of x that has only what follows from the structure of the model. Its importance
// measures are the Shares of focused, which may be nil.
func WithoutSteadyState(x *model.Explanation, focused *Focused) *model.Explanation {
	nan := math.NaN()
	bare := &model.Explanation{
		Result:    x.Result,
		Down:      nan,
		Singles:   slices.Clone(x.Singles),
		Cuts:      x.Cuts,
		Losses:    x.Losses,
		Overloads: slices.Clone(x.Overloads),
	}
	bare.Budget = nil
	bare.Waits = nil
	bare.Sensitivity = nil
	bare.Cuts.Sum = nan
	bare.Cuts.Bound = nan
	bare.Cuts.Joint = slices.Clone(x.Cuts.Joint)
	bare.Cuts.Works = slices.Clone(x.Cuts.Works)
	for i := range bare.Singles {
		bare.Singles[i].Probability = nan
	}
	for i := range bare.Cuts.Joint {
		bare.Cuts.Joint[i].Probability = nan
	}
	for i := range bare.Cuts.Works {
		bare.Cuts.Works[i].Probability = model.ProbOf(nan)
	}
	for i := range bare.Overloads {
		bare.Overloads[i].Probability = nan
	}
	if focused != nil {
		bare.Importance = focused.Shares()
	}
	return bare
}

// InImportanceOf returns a copy of atEnd, an explanation of the end of a mission, with the Shares of x as the shares of
// its outages.
func (x *Focused) InImportanceOf(atEnd *model.Explanation) *model.Explanation {
	joined := *atEnd
	joined.Importance = slices.Clone(atEnd.Importance)
	for _, share := range x.Shares() {
		for i, m := range joined.Importance {
			if !m.Mode && !x.ByTrigger().IsRough() && m.Name == share.Name && m.Cause == share.Cause {
				joined.Importance[i].Outages = share.Outages
			}
		}
	}
	return &joined
}
