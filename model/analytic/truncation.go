package analytic

import (
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/firstoutage"
	"nines/model/analytic/internal/value"
	"nines/model/bdd"
)

const (
	maxTruncated = 0.01 // of the unavailability: what may be left out where phases stand for laws
	fewFailures  = "states with many failures at once are left out"
)

// An omission is what is not known of a target because more failures at once than are followed are
// left out of dependence groups that make a difference to it, see coupled.Truncate. Whatever happens
// then is between never and always.
type omission struct {
	followed bdd.Ref // the states in which no group has more failures
	share    float64 // of the time that some group has, at most
	begins   float64 // how often per second anything begins in such states, or with them, that may take the target down
	ends     float64 // rate at which more fails than is followed while nothing is known to be failed, at most
}

// omissionFor is nil where all states are followed that a target can tell apart. A target may depend on a
// group though no state that is followed makes a difference to it: the structure tells.
func (e *evaluation) omissionFor(t model.Target) *omission {
	var o *omission
	var relevant []int
	matters := func(parts ...int) bool {
		if relevant == nil {
			relevant = e.sys.Relevant([]model.Target{t})
		}
		return slices.ContainsFunc(parts, func(p int) bool { _, is := slices.BinarySearch(relevant, p); return is })
	}
	all := 1.0
	for _, b := range e.blocks {
		m := b.dependence
		if m == nil || m.unfollowed == model.None || !matters(m.coupled.Parts...) {
			continue
		}
		if o == nil {
			o = &omission{followed: bdd.True}
		}
		share := b.Pi[m.unfollowed]
		o.followed = e.m.And(o.followed, e.when(b, func(v int) bool { return v != m.unfollowed }))
		o.ends += share / m.chain.TruncatedTime / m.steady[0]
		o.begins += share/(1-share)/m.chain.TruncatedTime + share*m.chain.OutageRate()
		all *= 1 - share
		o.share += share * (1 - o.share)
	}
	if o == nil {
		return nil
	}
	for _, b := range e.blocks { // what goes on beside them
		parts := []int{b.part}
		switch {
		case b.dependence != nil:
			parts = b.dependence.coupled.Parts
		case b.population != nil:
			parts = b.population.parts
		}
		if b.deploys != model.None || matters(parts...) {
			for _, m := range b.Moves {
				o.begins += o.share / all * m.Rate
			}
		}
	}
	return o
}

// bound holds a share of the time or of requests, of which least belongs to states that are followed.
func (o *omission) bound(x value.Interval, least float64) value.Interval {
	if o == nil {
		return x
	}
	return value.Bracket(least, x.Best, min(1, least+o.share))
}

// boundRate is bound for how often per second something happens. What is followed has less than its share of the
// time, by the one that is left out at most.
func (o *omission) boundRate(x value.Interval, least float64) value.Interval {
	if o == nil {
		return x
	}
	return value.Bracket(least, x.Best, x.High/(1-o.share)+o.begins)
}

// boundAt is bound for a time since the start, at which more has failed than is followed no more often than in the long run.
func (o *omission) boundAt(x bdd.Prob) value.Chance {
	if o == nil {
		return value.Certainly(x.P, x.Q)
	}
	off := o.share / (1 - o.share)
	return value.Chance{Up: value.Bracket(max(0, x.P-off), x.P, min(1, x.P+off)), Down: value.Bracket(max(0, x.Q-off), x.Q, min(1, x.Q+off))}
}

// boundFirst bounds the first outage where b is that of a target which is up while more has failed than is followed,
// and as good as new afterwards. It takes so much to fail no earlier than after a time that is exponential at the rate ends: each time
// that all is operational lasts as long as nothing fails, and what follows on it gets there with the same probability. Until then nothing is left
// out; and failures do not make others less likely, so that the probabilities of both have at least their product.
func (o *omission) boundFirst(b firstoutage.Outage, end float64) firstoutage.Outage {
	if b.Never {
		b.Never, b.Why, b.Mean = false, tooLarge, value.Interval{Low: 1 / o.ends, Best: math.Inf(1), High: math.Inf(1)}
	}
	b.Mean.Low /= 1 + o.ends*b.Mean.Low
	stays := value.Exponential(o.ends, end)
	b.End.Up.Low, b.End.Down.High = b.End.Up.Low*stays.Up.Low, min(1, b.End.Down.High+b.End.Up.Low*stays.Down.High)
	b.Basis.Note = fewFailures
	return b
}
