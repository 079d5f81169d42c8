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

// addToReport puts error bounds on x, the mean measures of t, and adds them to the report of t. It always adds the
// shares of requests and of time. It adds degraded time, outages and failovers if they are wanted.
//
// The bounds allow for the division of the system into submodels (l.Division), and for the states with many failures
// that a truncated Markov chain omits (t.Truncation). The report also names any distributions that were approximated
// by exponential phases.
//
// If the error of the downtime is too large, addToReport omits the time up and the outages. If t depends on
// interacting components that age, it reports only the coarse bounds from boundByRepairShare.
func (l *Solution) addToReport(t *structure.Target, x *scenarioMeans) {
	// If no requests seem to fail, either t cannot fail or the share has underflowed. FindBlocks sets t.CanFail, which
	// distinguishes the two.
	failedShare := x.Right.Q // the share of requests that fail
	if failedShare == 0 {
		l.FindBlocks(t)
	}
	// phases names the approximated distributions. agingGroups lists the groups in which one of them is a lifetime.
	phases, agingGroups := l.Phases(t)
	t.Basis = l.basisOf(t, phases)
	if agingGroups != nil {
		l.boundByRepairShare(t, agingGroups)
		return
	}

	// Each measure gets its bounds in two steps. First, withError adds the error of the calculation. Then t.Truncation
	// widens the interval for the states that truncated chains omit, or does nothing if it is nil. That second step
	// needs to know how much of the measure comes from the states that the chains keep.
	kept := &x.withinTruncation
	// The shares of wrong answers and of degraded time are given the same relative error as failedShare.
	withShareError := func(p float64) value.Interval {
		return l.withError(t, p, p*relativeError(x.failedShareError, failedShare))
	}
	boundFrequency := func(rate, keptRate float64) value.Interval {
		return t.Truncation.BoundRate(l.withError(t, rate, x.rateError+x.relativeRateError*rate), keptRate)
	}

	up := l.boundChance(t, x.Up, kept.Up, x.downtimeError)
	wrong := withShareError(x.Wrong)
	omittedStatesMayBeWrong := t.Truncation != nil && t.Wrong != bdd.False && l.MayAnswerWrongly(t.Target)
	if omittedStatesMayBeWrong {
		wrong = t.Truncation.Bound(wrong, kept.Wrong)
	}
	successful := l.boundChance(t, x.Right, kept.Right, x.failedShareError)
	t.AddShares(successful, up, wrong)
	if l.Request.Wants(model.Degraded) {
		t.Add(model.Degraded, t.Truncation.Bound(withShareError(x.Degraded), kept.Degraded), t.Basis)
	}
	switch {
	case t.Vague: // the error of the downtime is too large
		t.Remove(model.TimeUp)
		t.Omit(model.TooManyStates, outageMeasuresAnd(model.TimeUp, model.CompleteOutages)...)
	case !t.Counted:
		// The outages are not wanted.
	case l.Division != nil && l.Division.CountVitalTurns(t.Target) > 1:
		// Maintenance works on several components that t cannot do without. If it takes them out one right after the
		// other, that is a single outage. The submodels do not know the dates, and would count one for each component.
		t.Omit(model.DependsOnDates, outageMeasuresAnd(model.CompleteOutages)...)
	default:
		t.AddOutages(boundFrequency(x.Outages, kept.Outages), boundFrequency(x.Complete, kept.Complete), up)
	}
	if node := l.standbyOf(t.Target); node != model.None && l.Request.Wants(model.Takeovers) {
		l.addFailovers(t, node, x)
	}
}

// outageMeasuresAnd returns the measures that follow from the outage frequency, and then the given ones.
func outageMeasuresAnd(more ...model.Measure) []model.Measure {
	return slices.Concat(result.OfOutages, more)
}

// basisOf returns the approximations behind the steady-state measures of t. phases names the distributions that are
// approximated. The note explains why a value has bounds, and is shown only for such values.
func (l *Solution) basisOf(t *structure.Target, phases []string) value.Basis {
	switch {
	case l.Division != nil:
		return value.Basis{Note: estimateNote, Phases: phases, Estimated: true}
	case t.Truncation != nil:
		return value.Basis{Note: structure.TruncationNote, Phases: phases}
	}
	// Without submodels or truncation, most values have no bounds and do not show this note.
	const note = "too many scheduled events fall on the same date to follow each combination"
	return value.Basis{Note: note, Phases: phases}
}

// withError returns the interval from x-err to x+err for a measure of t, cut off at 0. An x of 0 normally gives exactly
// 0. But an estimate from submodels keeps its error even at 0, provided that t can fail.
func (l *Solution) withError(t *structure.Target, x, err float64) value.Interval {
	x = max(0, x)                  // rounding may leave a frequency below 0
	canFail := t.Right != bdd.True // Right is the condition under which a request succeeds
	keepsErrorAtZero := l.Division != nil && canFail
	if x == 0 && !keepsErrorAtZero {
		return value.Interval{}
	}
	return value.Interval{Low: max(0, x-err), Best: x, High: x + err}
}

// boundChance returns bounds on the probabilities that t is up (p.P) and down (p.Q). The bounds allow for the absolute
// error err, and for the states that a truncated chain omits. kept is like p, but counts only the states that the chain
// keeps. If t is never up, err is ignored.
func (l *Solution) boundChance(t *structure.Target, p, kept bdd.Prob, err float64) value.Chance {
	up := value.Exactly(p.P)
	down := value.Exactly(p.Q)
	if p.P > 0 {
		down = l.withError(t, p.Q, err)
		down.High = min(1, down.High)
		// up may be lower by as much as down may be higher, and the other way around.
		up.Low = max(0, p.P-(down.High-down.Best))
		up.High = max(p.P, min(1, p.P+down.Best-down.Low))
	}
	return value.Chance{Up: t.Truncation.Bound(up, kept.P), Down: t.Truncation.Bound(down, kept.Q)}
}

// addFailovers adds the yearly number of failovers of the standby node to the report of t. That number gets the same
// relative error as the outages in x.
func (l *Solution) addFailovers(t *structure.Target, node int, x *scenarioMeans) {
	g, standby := l.GroupOf(node) // g holds the standby and all components that interact with it
	failovers := g.Chain.Takeovers(g.Steady, standby) + g.Chain.TakeoversOnDates(g.Shifted, standby)
	err := failovers * (x.relativeRateError + relativeError(x.rateError, x.Outages))
	if l.Division != nil {
		err += l.Division.TakeoverErrors[node]
	}
	rate := t.Truncation.BoundRate(l.withError(t, failovers, err), failovers)
	if g.Truncated != model.None {
		// The chain merges all states with more than MaxFailed failures into one truncated state. Each time that it
		// enters this state, the members that failed on the way may still cause up to MaxFailed failovers.
		timeShare := g.Block.Pi[g.Truncated]
		meanStay := g.Chain.TruncatedTime
		// The state is entered timeShare/meanStay times per second. entryRate counts only the seconds outside it.
		entryRate := timeShare / (1 - timeShare) / meanStay
		rate.High += entryRate * float64(g.Chain.MaxFailed)
	}
	t.Add(model.Takeovers, rate.Times(value.Exactly(model.Year)), t.Basis)
}

// relativeError returns err divided by x, capped at 1.
func relativeError(err, x float64) float64 {
	return err / max(x, err, math.SmallestNonzeroFloat64)
}

// standbyOf returns the standby node that t consists of (see model.System.StandbyOf), or model.None if there is none.
// If that standby was replaced by a smaller one, it returns the replacement.
func (l *Solution) standbyOf(t model.Target) int {
	if d := l.Division; d != nil && t.Node < len(d.Given.Nodes) { // t is a node of the user's own system, d.Given
		original := d.Given.StandbyOf(t)
		if node, replaced := d.Standbys[original]; replaced {
			return node
		}
	}
	return l.Sys.StandbyOf(t)
}
