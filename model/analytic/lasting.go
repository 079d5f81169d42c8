package analytic

import (
	"context"
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/renewal"
	"nines/model/bdd"
	"nines/model/dist"
	"nines/model/markov"
)

// How long outages last. Let everything recover from the long run for a time t, while nothing fails anew: what is still down then has been
// down all the time, and the requests that fail then are the least that did. So one pass over the diagram, with other probabilities
// of its blocks, gives the share L(t) of the time in which an outage is older than t, and -L'(t) is how often one becomes so old. That
// is exact for one part with any laws. Of several it leaves out that a new failure prolongs an outage. With Q(t) the expected number of
// blocks that have not recovered, that adds at most about
//
//	∫ -L'(s) (Q(t-s) - Q(t)) ds to L(t), and ∫ L'(s) Q'(t-s) ds to how often, for s from 0 to t.

const steps = 16 // of these integrals

// A lasting is how much of the time something is so, and how often per second that begins.
type lasting struct{ share, rate float64 }

// A remainder is what outages leave after some time.
type remainder struct {
	down     lasting // some requests get no answer
	complete lasting // none does
	lost     lasting // weighed by the share of the requests
	off      lasting // what any of these may be too small by
}

// A recovery gives the process of a block at times that increase from 0 on.
type recovery func(times []float64) ([]renewal.Process, error)

// A subsystem is a node by itself in the long run, each of whose blocks is independent of all others.
type subsystem struct {
	*evaluation
	name                string
	up, possible, right bdd.Ref
	known               map[int]recovery // of the parts that stand in for others
	anyway              map[int]bool     // parts without which its user is down at once, so that they count as perfect here
}

// newSubsystem refuses what is only approximated.
func newSubsystem(ctx context.Context, sys *model.System, t model.Target, opts Options) (*subsystem, error) {
	opts = opts.afresh()
	opts.figures, opts.everyMember = false, true
	e, err := build(ctx, sys, []model.Target{t}, opts)
	if err != nil {
		return nil, err
	}
	s := &subsystem{evaluation: e, name: t.Name, up: e.serves(t.Node, t.UpAt), possible: e.chance.Possible(e.delivered(t.Node)), right: e.ok(t.Node)}
	for _, b := range e.blocks {
		m := b.dependence
		if m == nil {
			continue
		}
		if names, _ := m.chain.Approximated(); names != nil {
			return nil, refusef("%s depends on the %s", t.Name, names[0])
		}
		if len(m.coupled.Maintenances) > 0 {
			return nil, refusef("%s depends on the dates of planned work or inspections", t.Name)
		}
		if m.unfollowed != model.None || m.around != nil {
			return nil, markov.ErrSize
		}
	}
	return s, e.m.Err()
}

// recovers says whether all failures are recovered from, nothing gets worse by that, and what has failed gives no answer.
func (s *subsystem) recovers() bool {
	for node, reached := range s.reached {
		if reached && s.sys.Nodes[node].Kind == model.Not {
			return false
		}
	}
	return !s.lies(s.targets[0]) && !slices.ContainsFunc(s.sys.Relevant(s.targets), func(part int) bool { return !s.sys.Parts[part].Automaton.Repairable() })
}

// recovering is how a block recovers.
func (s *subsystem) recovering(b *block, times []float64) (all []renewal.Process, err error) {
	switch {
	case b.dependence != nil:
		return b.dependence.recovering(s.ctx, times)
	case b.deploys != model.None:
		return rollingBack(&s.sys.Deploys[b.deploys], len(b.Pi), times)
	case s.known[b.part] != nil:
		return s.known[b.part](times)
	}
	all, err = renewal.Recovering(&s.sys.Parts[b.part].Automaton, times)
	for k := range all {
		all[k] = b.seen(all[k])
	}
	return all, err
}

// seen is a process of the states of a part as one of the values of its block.
func (b *block) seen(p renewal.Process) renewal.Process {
	seen := renewal.Process{Pi: b.merge(p.Pi)}
	for _, m := range p.Moves {
		if m.From, m.To = b.states[m.From], b.states[m.To]; m.From != m.To {
			seen.Moves = append(seen.Moves, m)
		}
	}
	return seen
}

// recovering follows a group until all that is seen of it is well.
func (m *dependenceGroup) recovering(ctx context.Context, times []float64) ([]renewal.Process, error) {
	const well = -1
	states, start := []int{well}, []float64{0}
	for i, p := range m.steady {
		if m.values[i] != 0 {
			states, start = append(states, i), append(start, p)
		}
	}
	failed, opts := process.Sum(start), markov.Options{Context: ctx}
	if failed == 0 {
		return slices.Repeat([]renewal.Process{{Pi: m.block.Pi}}, len(times)), nil
	}
	space, err := markov.ExploreFrom(states, func(i int, emit func(int, float64)) {
		if i == well {
			return
		}
		to, rate := m.chain.Row(i)
		for k, j := range to {
			if m.values[j] == 0 {
				j = well
			}
			emit(int(j), rate[k])
		}
	}, opts)
	if err != nil {
		return nil, err
	}
	if space.Len() > process.MostFollowed && process.Steps(space.Chain, times[len(times)-1]) > process.MostSteps {
		return nil, markov.ErrWork
	}
	var all []renewal.Process
	_, err = space.Transient(process.Scaled(start, 1/failed), times, opts, func(now markov.Moment) {
		p, flow := renewal.Process{Pi: make([]float64, len(m.block.Pi))}, map[[2]int]int{}
		for n, i := range states[1:] {
			x, from := failed*now.Prob[n+1], m.values[i]
			p.Pi[from] += x
			to, rate := m.chain.Row(i)
			for k, j := range to {
				if key := [2]int{from, m.values[j]}; key[1] != from {
					if _, known := flow[key]; !known {
						flow[key], p.Moves = len(p.Moves), append(p.Moves, renewal.Move{From: from, To: key[1]})
					}
					p.Moves[flow[key]].Rate += x * rate[k]
				}
			}
		}
		p.Pi[0] = max(0, 1-process.Sum(p.Pi))
		all = append(all, p)
	})
	return all, err
}

// rollingBack follows bad deploys, of which so many numbers are told apart. Those that are left are a Poisson number.
func rollingBack(d *model.Deploys, values int, times []float64) ([]renewal.Process, error) {
	tails, err := renewal.Tails([]dist.Law{d.Detect, d.Rollback}, times)
	all := make([]renewal.Process, len(tails))
	for k, tail := range tails {
		mean, p := d.Rate*tail.Excess, &all[k]
		weight, rest := math.Exp(-mean), -math.Expm1(-mean)
		for n := 1; n < values; n++ {
			p.Pi, p.Moves = append(p.Pi, weight), append(p.Moves, renewal.Move{From: n, To: n - 1, Rate: weight * d.Rate * tail.Survival})
			if weight *= mean / float64(n); n < values-1 {
				rest = max(0, rest-weight)
			}
		}
		p.Pi = append(p.Pi, rest)
	}
	return all, err
}

// under gives what the functions of the subsystem come to where the blocks are some processes, and how fast that falls.
func (s *subsystem) under(of func(*block) renewal.Process) remainder {
	w, moves := s.weigh(func(b *block) []float64 { return of(b).Pi }), make([][]renewal.Move, s.m.Vars())
	for _, b := range s.blocks {
		moves[b.first] = of(b).Moves
	}
	exits := s.exitRates(w, &moves)
	not := func(f bdd.Ref) lasting { return lasting{w.Prob(f).Q, max(0, exits(f.Not())-exits(f))} }
	return remainder{down: not(s.up), complete: not(s.possible), lost: not(s.right)}
}

// after gives what is left of the outages after each of some times that increase; what that is off by is known of the last, and
// is right where they are equal steps from 0 on.
func (s *subsystem) after(times []float64) ([]remainder, error) {
	courses, failed := map[*block][]renewal.Process{}, make([]lasting, len(times))
	alike := map[*model.State][]renewal.Process{}
	blocks := s.support(s.right)
	for _, b := range blocks {
		var first *model.State // of parts that are copies
		if b.part != model.None && len(b.Pi) == len(s.sys.Parts[b.part].Automaton.States) {
			first = &s.sys.Parts[b.part].Automaton.States[0]
		}
		course := alike[first]
		if first == nil || course == nil {
			var err error
			if course, err = s.recovering(b, times); err != nil {
				return nil, refuse(err)
			}
		}
		courses[b], alike[first] = course, course
		for k, p := range course {
			failed[k].share += process.Sum(p.Pi[1:])
			for _, m := range p.Moves {
				if m.To == 0 {
					failed[k].rate += m.Rate
				}
			}
		}
	}
	all, last := make([]remainder, len(times)), len(times)-1
	whole := make([]lasting, len(times))
	for k := range all {
		at := func(perfect map[int]bool) remainder {
			return s.under(func(b *block) renewal.Process {
				if courses[b] == nil || perfect[b.part] {
					return renewal.Process{Pi: b.perfect()}
				}
				return courses[b][k]
			})
		}
		if all[k] = at(nil); len(s.anyway) > 0 {
			whole[k], all[k] = all[k].down, at(s.anyway)
		} else {
			whole[k] = all[k].down
		}
	}
	if len(blocks) == 1 && blocks[0].part != model.None {
		return all, s.m.Err()
	}
	off := &all[last].off
	for k := range last {
		ended := max(0, whole[k].share-whole[k+1].share)
		off.share += ended * max(0, failed[last-k-1].share-failed[last].share)
		off.rate += ended * failed[last-k-1].rate
	}
	// Outages that are left go on beside others.
	off.share += whole[last].share * min(failed[0].rate*times[last], failed[0].share)
	off.rate += whole[last].share*failed[last].rate + whole[last].rate*min(failed[0].rate*times[last], failed[0].share)
	return all, s.m.Err()
}

// evenly are the steps from 0 to a time.
func evenly(end float64) []float64 {
	times := make([]float64, steps+1)
	for k := range times {
		times[k] = end * float64(k) / steps
	}
	return times
}
