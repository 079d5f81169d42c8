package reference

import (
	"cmp"
	"fmt"
	"slices"

	"nines/model"
)

// Measure calculates a measure of a target directly from its definition. at is the time in seconds, for measures that
// take one. A measure near 1 comes with its complement. A mean time is +Inf if the event may never happen.
//
// An error wraps one of these:
//
//   - ErrUnsupported if the interpreter cannot calculate the measure for this system
//   - ErrTooLarge if there are too many states
//   - model.ErrUnsettled if a dependency cycle has no stable state
func (in *Interpreter) Measure(t model.Target, m model.Measure, at float64) (model.Value, error) {
	q := query{Interpreter: in, target: t}
	var x model.Prob // the value in P and, for a measure near 1, its complement in Q
	switch m {
	case model.Availability:
		x = q.steadyMean(q.succeeding)
	case model.Unavailability:
		x = q.steadyMean(q.succeeding).Not()
	case model.WrongShare:
		x = q.steadyMean(func(s *State) model.Prob { return model.Prob{P: q.shares(s).Wrong} })
	case model.TimeUp:
		x = q.steadyMean(func(s *State) model.Prob { return certain(!q.down(s)) })
	case model.Degraded:
		x = q.steadyMean(func(s *State) model.Prob { return certain(!q.down(s) && !q.full(s)) })
	case model.Outages:
		x.P = q.perYear(func(from *State, step Transition) bool { return !q.down(from) && q.down(step.To) })
	case model.CompleteOutages:
		x.P = q.perYear(func(from *State, step Transition) bool {
			return q.succeeding(from).P > 0 && q.succeeding(step.To).P == 0
		})
	case model.Takeovers:
		for slot, node := range in.slotNodes { // a group has one slot for each active member
			if node == t.Node {
				x.P += q.perYear(func(_ *State, step Transition) bool { return step.takeovers[slot] })
			}
		}
	case model.PointAvailability:
		x, _ = q.overTime(at)
	case model.IntervalAvailability:
		_, x = q.overTime(at)
	case model.Failures:
		x.P = q.outagesUntil(at)
	case model.MTTF:
		x.P = q.meanTimeTo(q.down)
	case model.Reliability:
		x = q.survival(q.down, at)
	case model.MTTDL:
		x.P = q.meanTimeTo(q.dataLost)
	case model.DataLoss:
		x = q.survival(q.dataLost, model.Year).Not()
	default:
		q.err = fmt.Errorf("%w: the measure %s", ErrUnsupported, m)
	}
	return model.Value{Measure: m, Value: x.P, Complement: model.Estimate{Value: x.Q}}, q.err
}

// A query holds the state of calculating one measure of a target. Its methods do not return errors. They record the
// first one in err, and their results are then meaningless.
type query struct {
	*Interpreter
	target model.Target
	err    error
}

// record stores err in q.err, unless that already holds an error.
func (q *query) record(err error) { q.err = cmp.Or(q.err, err) }

// certain returns the probability 1 for true, and 0 for false.
func certain(is bool) model.Prob {
	if is {
		return model.Prob{P: 1}
	}
	return model.Prob{Q: 1}
}

// addWeighted adds weight times x to sum.
func addWeighted(sum *model.Prob, weight float64, x model.Prob) {
	sum.P += weight * x.P
	sum.Q += weight * x.Q
}

// shares returns the outcome distribution of the requests to the target in s. It records any error in q.err.
func (q *query) shares(s *State) model.Shares {
	shares, err := s.Shares(q.target.Node)
	q.record(err)
	return shares
}

// succeeding returns the share of the requests to the target that succeed in s.
func (q *query) succeeding(s *State) model.Prob {
	shares := q.shares(s)
	return model.Prob{P: shares.OK, Q: shares.Wrong + shares.None} // a request fails with a wrong answer or none
}

// down reports whether the target is down in s. It records any error in q.err, and is false once there is one.
func (q *query) down(s *State) bool {
	up, err := s.Up(q.target)
	q.record(err)
	return q.err == nil && !up
}

// full reports whether the target is neither down nor degraded in s. It records any error in q.err, and is false once
// there is one.
func (q *query) full(s *State) bool {
	full, err := s.Full(q.target.Node)
	q.record(err)
	return q.err == nil && full
}

// dataLost reports whether a store of the target has lost its data in s.
func (q *query) dataLost(s *State) bool {
	isLost := func(store *model.Store) bool { return q.Interpreter.dataLost(&s.state, store) }
	return slices.ContainsFunc(q.sys.StoresOf(q.target), isLost)
}

// steadyMean returns the steady-state mean of a probability that depends on the state.
func (q *query) steadyMean(share func(*State) model.Prob) (mean model.Prob) {
	states, err := q.States()
	q.record(err)
	for _, s := range states {
		addWeighted(&mean, s.Probability, share(s))
	}
	return mean
}

// perYear returns the steady-state number per year of the transitions for which counts is true.
func (q *query) perYear(counts func(*State, Transition) bool) (n float64) {
	states, err := q.States()
	q.record(err)
	for _, s := range states {
		for _, t := range s.Next {
			if counts(s, t) {
				n += s.Probability * t.Rate * model.Year
			}
		}
	}
	return n
}

// fromStart returns the states that can be reached from the initial state from, and their Markov chain. The chain has
// one extra state at its end, which replaces all states for which absorbing is true. After an error, the chain has a
// single state.
//
// It records an error unless every bad deploy lasts an exponential time. The steady state depends only on the mean of
// that time, but transient and first-passage measures depend on its distribution.
func (q *query) fromStart(from start, absorbing func(*State) bool) ([]*State, chain) {
	oneState := make(chain, 1)
	// A bad deploy lasts for Detect plus Rollback, which is exponential only if the rollback takes no time.
	notExponential := func(d model.Deploys) bool { return !isExponential(d.Detect) || d.Rollback.Mean() > 0 }
	if slices.ContainsFunc(q.sys.Deploys, notExponential) {
		q.record(fmt.Errorf("%w: bad deploys that last no exponential time", ErrUnsupported))
		return nil, oneState
	}
	states, c, err := q.explore(from, absorbing)
	q.record(err)
	if q.err != nil {
		return nil, oneState
	}
	return states, c
}

// A transientState holds the transient probabilities of one state.
type transientState struct {
	*State
	point    float64 // the probability of the state at a time t
	interval float64 // the mean of that probability from time 0 to t
}

// overTime returns the target's point availability at the time at, and its interval availability up to that time.
// It averages over the possible start states.
func (q *query) overTime(at float64) (point, interval model.Prob) {
	transients := q.transientsAt(at)
	for _, m := range transients {
		addWeighted(&point, m.point, q.succeeding(m.State))
		addWeighted(&interval, m.interval, q.succeeding(m.State))
	}
	return point, interval
}

// outagesUntil returns the expected number of outages that begin between the times 0 and at.
func (q *query) outagesUntil(at float64) (n float64) {
	for _, from := range q.transientsAt(at) {
		for _, t := range from.Next {
			if !q.down(from.State) && q.down(t.To) {
				n += from.interval * at * t.Rate
			}
		}
	}
	return n
}

// transientsAt returns the transient probabilities of all states for the time at. It caches them in q.transients.
func (q *query) transientsAt(at float64) []transientState {
	if cached := q.transients[at]; cached != nil {
		return cached
	}
	var transients []transientState
	for _, from := range q.starts {
		states, c := q.fromStart(from, never) // no state is absorbing
		point, interval := c.transient(at)
		for i, s := range states {
			transients = append(transients, transientState{
				State:    s,
				point:    from.probability * point[i],
				interval: from.probability * interval[i],
			})
		}
	}
	if q.err == nil {
		q.transients[at] = transients
	}
	return transients
}

// survival returns the probability that the system enters no bad state from time 0 to at.
func (q *query) survival(bad func(*State) bool, at float64) (x model.Prob) {
	for _, from := range q.starts {
		states, c := q.fromStart(from, bad)
		p, _ := c.transient(at)
		// The chain's extra, last state represents all bad states.
		addWeighted(&x, from.probability, model.Prob{P: sum(p[:len(states)]), Q: p[len(states)]})
	}
	return x
}

// meanTimeTo returns the mean time until the system first enters a bad state. It records an error if the system has
// several possible starts. That is the case if some parts have only a probability of being up.
func (q *query) meanTimeTo(bad func(*State) bool) float64 {
	if len(q.starts) > 1 {
		q.record(fmt.Errorf("%w: a mean time with parts that are known by a probability alone", ErrUnsupported))
	}
	_, c := q.fromStart(q.starts[0], bad)
	mean, err := c.meanTimeToLast()
	q.record(err)
	return mean
}
