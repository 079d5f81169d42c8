package reference

import (
	"cmp"
	"fmt"
	"slices"

	"nines/model"
)

// Measure works out a measure of a target by its definition; at is the time of one that takes any, s. Measures near 1 come
// with their complement, and a mean time to what may never come is infinite.
func (in *Interpreter) Measure(t model.Target, m model.Measure, at float64) (model.Value, error) {
	q := query{Interpreter: in, target: t}
	var x model.Prob
	switch m {
	case model.Availability:
		x = q.longRun(q.right)
	case model.Unavailability:
		x = q.longRun(q.right).Not()
	case model.WrongShare:
		x = q.longRun(func(s *State) model.Prob { return model.Prob{P: q.shares(s).Wrong} })
	case model.TimeUp:
		x = q.longRun(func(s *State) model.Prob { return certain(!q.down(s)) })
	case model.Degraded:
		x = q.longRun(func(s *State) model.Prob { return certain(!q.down(s) && !q.full(s)) })
	case model.Outages:
		x.P = q.perYear(func(from *State, t Transition) bool { return !q.down(from) && q.down(t.To) })
	case model.Takeovers:
		for k, node := range in.slots {
			if node == t.Node {
				x.P += q.perYear(func(_ *State, t Transition) bool { return t.takeovers[k] })
			}
		}
	case model.PointAvailability:
		x, _ = q.overTime(at)
	case model.IntervalAvailability:
		_, x = q.overTime(at)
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

// A query is the work on one measure of a target. It keeps the first error.
type query struct {
	*Interpreter
	target model.Target
	err    error
}

func (q *query) ok(err error) bool {
	q.err = cmp.Or(q.err, err)
	return q.err == nil
}

func certain(is bool) model.Prob {
	if is {
		return model.Prob{P: 1}
	}
	return model.Prob{Q: 1}
}

func add(sum *model.Prob, weight float64, x model.Prob) {
	sum.P, sum.Q = sum.P+weight*x.P, sum.Q+weight*x.Q
}

func (q *query) shares(s *State) model.Shares {
	shares, err := s.Shares(q.target.Node)
	q.ok(err)
	return shares
}

// right is the share of the requests that get a right answer.
func (q *query) right(s *State) model.Prob {
	shares := q.shares(s)
	return model.Prob{P: shares.OK, Q: shares.Wrong + shares.None}
}

func (q *query) down(s *State) bool {
	up, err := s.Up(q.target)
	return q.ok(err) && !up
}

func (q *query) full(s *State) bool {
	full, err := s.Full(q.target.Node)
	return q.ok(err) && full
}

func (q *query) dataLost(s *State) bool {
	store := q.sys.StoreOf(q.target)
	return store != nil && q.Interpreter.dataLost(&s.state, store)
}

// longRun is the long-run mean of a share.
func (q *query) longRun(share func(*State) model.Prob) (mean model.Prob) {
	states, err := q.States()
	q.ok(err)
	for _, s := range states {
		add(&mean, s.Probability, share(s))
	}
	return mean
}

// perYear is how often some transitions happen in the long run.
func (q *query) perYear(counts func(*State, Transition) bool) (n float64) {
	states, err := q.States()
	q.ok(err)
	for _, s := range states {
		for _, t := range s.Next {
			if counts(s, t) {
				n += s.Probability * t.Rate * model.Year
			}
		}
	}
	return n
}

// fromStart is explore for measures that depend on the laws of deploys, and not on their means alone.
func (q *query) fromStart(from start, ends func(*State) bool) ([]*State, chain) {
	if slices.ContainsFunc(q.sys.Deploys, func(d model.Deploys) bool { return !exponential(d.Detect) || d.Rollback.Mean() > 0 }) {
		q.ok(fmt.Errorf("%w: bad deploys that last no exponential time", ErrUnsupported))
	} else if states, c, err := q.explore(from, ends); q.ok(err) {
		return states, c
	}
	return nil, chain{nil}
}

// A moment is how likely a state is at a time, and up to it.
type moment struct {
	*State
	point, interval float64
}

// overTime is the share of right answers at a time, and up to it.
func (q *query) overTime(at float64) (point, interval model.Prob) {
	moments := q.moments[at]
	if moments == nil {
		for _, from := range q.starts {
			states, c := q.fromStart(from, never)
			now, mean := c.transient(at)
			for i, s := range states {
				moments = append(moments, moment{s, from.probability * now[i], from.probability * mean[i]})
			}
		}
		if q.err == nil {
			q.moments[at] = moments
		}
	}
	for _, m := range moments {
		add(&point, m.point, q.right(m.State))
		add(&interval, m.interval, q.right(m.State))
	}
	return point, interval
}

// survival is the probability of no bad state up to a time.
func (q *query) survival(bad func(*State) bool, at float64) (x model.Prob) {
	for _, from := range q.starts {
		states, c := q.fromStart(from, bad)
		p, _ := c.transient(at)
		add(&x, from.probability, model.Prob{P: sum(p[:len(states)]), Q: p[len(states)]})
	}
	return x
}

// meanTimeTo is the mean time to the first bad state.
func (q *query) meanTimeTo(bad func(*State) bool) float64 {
	if len(q.starts) > 1 {
		q.ok(fmt.Errorf("%w: a mean time with parts that are known by a probability alone", ErrUnsupported))
	}
	_, c := q.fromStart(q.starts[0], bad)
	mean, err := c.meanTimeToLast()
	q.ok(err)
	return mean
}
