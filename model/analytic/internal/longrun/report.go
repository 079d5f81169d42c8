package longrun

import (
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/internal/value"
	"nines/model/bdd"
)

// addToReport puts error bounds on x, the mean figures of t, and adds them to the report of t.
func (l *Solution) addToReport(t *structure.Target, x *scenarioMeans) {
	if x.Right.Q == 0 { // to tell a target that never fails from an underflow
		l.FindBlocks(t)
	}
	phases, ageing := l.Phases(t)
	t.Basis = value.Basis{Note: "too many scheduled events fall on the same date to follow each combination", Phases: phases}
	switch {
	case l.Division != nil:
		t.Basis.Note, t.Basis.Estimated = estimateNote, true
	case t.Truncation != nil:
		t.Basis.Note = structure.TruncationNote
	}
	if ageing != nil {
		l.boundByRepairShare(t, ageing)
		return
	}
	// within is a figure with an absolute error. One that is 0 is certain, unless it comes from cells.
	within := func(figure, err float64) value.Interval {
		if figure = max(0, figure); figure == 0 && (l.Division == nil || t.Right == bdd.True) { // rounding may leave a frequency below 0
			return value.Interval{}
		}
		return value.Interval{Low: max(0, figure-err), Best: figure, High: figure + err}
	}
	chance := func(p, followed bdd.Prob, err float64) value.Chance {
		up, down := value.Exactly(p.P), value.Exactly(p.Q)
		if p.P > 0 {
			down = within(p.Q, err)
			down.High = min(1, down.High)
			up = value.Interval{Low: max(0, p.P-(down.High-down.Best)), Best: p.P, High: max(p.P, min(1, p.P+down.Best-down.Low))}
		}
		return value.Chance{Up: t.Truncation.Bound(up, followed.P), Down: t.Truncation.Bound(down, followed.Q)}
	}
	// Other shares have the relative error of the unavailability, and takeovers that of the outages.
	share := func(p float64) value.Interval { return within(p, p*relativeError(x.error, x.Right.Q)) }
	frequency := func(rate, followed float64) value.Interval {
		return t.Truncation.BoundRate(within(rate, x.rateError+x.relativeRateError*rate), followed)
	}
	up, wrong := chance(x.Up, x.withinTruncation.Up, x.upError), share(x.Wrong)
	if t.Truncation != nil && t.Wrong != bdd.False && l.MayAnswerWrongly(t.Target) {
		wrong = t.Truncation.Bound(wrong, x.withinTruncation.Wrong)
	}
	t.AddShares(chance(x.Right, x.withinTruncation.Right, x.error), up, wrong)
	if l.Request.Wants(model.Degraded) {
		t.Add(model.Degraded, t.Truncation.Bound(share(x.Degraded), x.withinTruncation.Degraded), t.Basis)
	}
	if t.Vague {
		t.Remove(model.TimeUp)
		t.Omit(model.TooManyStates, slices.Concat(result.OfOutages, []model.Measure{model.TimeUp, model.CompleteOutages})...)
	} else if t.Counted && l.Division != nil && l.Division.CountVitalTurns(t.Target) > 1 {
		// Turns of maintenance that follow one another are one outage, but the images count each of them.
		t.Omit(model.DependsOnDates, append(slices.Clip(result.OfOutages), model.CompleteOutages)...)
	} else if t.Counted {
		t.AddOutages(frequency(x.Outages, x.withinTruncation.Outages), frequency(x.Complete, x.withinTruncation.Complete), up)
	}
	if node := l.standbyOf(t.Target); node != model.None && l.Request.Wants(model.Takeovers) {
		g, k := l.GroupOf(node)
		takeovers := g.Chain.Takeovers(g.Steady, k)
		err := takeovers * (x.relativeRateError + relativeError(x.rateError, x.Outages))
		if l.Division != nil {
			err += l.Division.TakeoverErrors[node]
		}
		rate := t.Truncation.BoundRate(within(takeovers, err), takeovers)
		if g.Truncated != model.None { // the members that had failed on the way there are still to be replaced
			p := g.Block.Pi[g.Truncated]
			rate.High += p / (1 - p) / g.Chain.TruncatedTime * float64(g.Chain.MaxFailed)
		}
		t.Add(model.Takeovers, rate.Times(value.Exactly(model.Year)), t.Basis)
	}
}

// relativeError returns err divided by figure, capped at 1.
func relativeError(err, figure float64) float64 {
	return err / max(figure, err, math.SmallestNonzeroFloat64)
}

// standbyOf returns the standby node whose takeovers are reported for t, or model.None if there is none.
func (l *Solution) standbyOf(t model.Target) int {
	if d := l.Division; d != nil && t.Node < len(d.Given.Nodes) {
		if node, replaced := d.Standbys[d.Given.StandbyOf(t)]; replaced {
			return node
		}
	}
	return l.Sys.StandbyOf(t)
}
