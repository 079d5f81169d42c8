package outside

import (
	"math"
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/renewal"
	"nines/model/bdd"
	"nines/model/dist"
	"nines/model/markov"
)

// Let everything recover from the long run for a time t while nothing fails anew. What is still down then has been down all the time. So one
// pass over the diagram gives the share L(t) of the time in which an outage is older than t, and -L'(t) is how often one reaches that age.
//
// Unlike the two-time function this is exact for one part with any laws, and holds for outages of some of the requests. For several parts it
// leaves out that a new failure can prolong an outage. With Q(t) the expected number of blocks that have not recovered, that adds at most about
//
//	∫ -L'(s) (Q(t-s) - Q(t)) ds to L(t), and ∫ L'(s) Q'(t-s) ds to the frequency, for s from 0 to t.

// Prolonged is the note on figures whose error comes from new failures that prolong an outage.
const Prolonged = "a second failure can prolong an outage, and that effect is not calculated exactly"

// A Remainder describes the outages that last longer than a given time, counting only their part after that time.
type Remainder struct {
	Any      Spell // some requests fail
	Complete Spell // all requests fail
	Lost     Spell // weighted by the share of the requests
	Error    Spell // by how much each of these may be too small
}

// A Recovery returns the process of a block at each of times, which must increase. The block starts in its steady state, recovers, and does
// not fail again.
type Recovery func(times []float64) ([]renewal.Process, error)

// A Subsystem is one target whose blocks are independent and exact, see structure.BuildExact.
type Subsystem struct {
	*structure.Structure
	Top      *structure.Target
	StandIns map[int]Recovery // of the parts that stand in for inner subsystems
	Ignored  map[int]bool     // parts that count as perfect, since the user of the subsystem is down without them anyway
}

// Recovers reports whether every failure is recovered from, no recovery does harm, and nothing answers wrongly.
func (s *Subsystem) Recovers() bool {
	return !s.HasNot() && !s.MayAnswerWrongly(s.Top.Target) &&
		!slices.ContainsFunc(s.Sys.Relevant(s.Roots), func(part int) bool { return !s.Sys.Parts[part].Automaton.Repairable() })
}

// Recovering returns the process of b after it has recovered for each of times; see Recovery.
func (s *Subsystem) Recovering(b *structure.Block, times []float64) ([]renewal.Process, error) {
	switch {
	case b.Group != nil:
		return s.groupRecovering(b, times)
	case b.Deploys != model.None:
		return deploysRecovering(&s.Sys.Deploys[b.Deploys], len(b.Pi), times)
	case s.StandIns[b.Part] != nil:
		return s.StandIns[b.Part](times)
	}
	all, err := renewal.Recovering(&s.Sys.Parts[b.Part].Automaton, times)
	for k := range all {
		all[k] = b.Lump(all[k])
	}
	return all, err
}

// An effect is the probability that some requests fail, the probability that all fail, and the share that fails.
type effect [3]float64

// equals reports whether two effects are the same but for rounding.
func (e effect) equals(other effect) bool {
	const rounding = 1e-12
	for i := range e {
		if math.Abs(e[i]-other[i]) > rounding*max(e[i], other[i]) {
			return false
		}
	}
	return true
}

// effects returns the effect on the subsystem of each value of block, while all other blocks are in their steady state.
func (s *Subsystem) effects(block *structure.Block) []effect {
	all := make([]effect, len(block.Pi))
	for value := range all {
		certain := make([]float64, len(all))
		certain[value] = 1
		w := s.Weigh(func(b *structure.Block) []float64 {
			if b == block {
				return certain
			}
			return b.Pi
		})
		all[value] = effect{w.Prob(s.Top.Up).Q, w.Prob(s.Top.Serving).Q, w.Prob(s.Top.Right).Q}
	}
	return all
}

// groupRecovering is the Recovery of a block that is a group. No new outage may begin while it recovers, so the group counts as recovered
// as soon as it does no harm, even if some members are still down. A further failure is followed only if it leaves the effect as it is.
func (s *Subsystem) groupRecovering(b *structure.Block, times []float64) ([]renewal.Process, error) {
	g := b.Group
	effects := s.effects(b)
	harmful := func(state int) bool { return !effects[g.Values[state]].equals(effects[0]) }
	failures := func(state int) int { return g.Chain.Failed(g.Chain.State(state)) }
	worsens := func(from, to int) bool {
		return !effects[g.Values[from]].equals(effects[g.Values[to]]) && failures(to) > failures(from)
	}
	states := lists.Where(len(g.Steady), harmful)
	failed := process.Sum(lists.Pick(g.Steady, states))
	opts := markov.Options{Context: s.Ctx}
	if failed == 0 {
		return slices.Repeat([]renewal.Process{{Pi: structure.Perfect(b)}}, len(times)), nil
	}
	space, err := g.Chain.Redirect(append(states, 0), func(from, to int) int {
		switch {
		case !harmful(from) || !harmful(to):
			return 0
		case worsens(from, to):
			return from
		}
		return to
	}, opts)
	if err != nil {
		return nil, err
	}
	var all []renewal.Process
	processOf := g.Processes(func(from, to int) bool { return harmful(from) && !(harmful(to) && worsens(from, to)) })
	p := make([]float64, len(g.Steady))
	err = process.Transient(space.Chain, append(process.Scaled(lists.Pick(g.Steady, states), 1/failed), 0), times, opts, func(now markov.Moment) {
		for n, i := range states {
			p[i] = failed * now.Prob[n]
		}
		x := processOf(p)
		for k, move := range x.Moves {
			if effects[move.To].equals(effects[0]) {
				x.Moves[k].To = 0
			}
		}
		x.Pi[0], all = max(0, 1-structure.Failed(x.Pi)), append(all, x)
	})
	return all, err
}

// deploysRecovering is the Recovery of a block that counts the live bad deploys of d. The count stays Poisson distributed. values is the
// number of values of the block; the last also stands for all larger counts.
func deploysRecovering(d *model.Deploys, values int, times []float64) ([]renewal.Process, error) {
	tails, err := renewal.Tails([]dist.Law{d.Detect, d.Rollback}, times)
	return lists.Map(tails, func(tail renewal.Tail) renewal.Process {
		pi := process.Poisson(d.Rate*tail.Excess, values)
		return renewal.Process{Pi: pi, Moves: lists.Tabulate(values-1, func(n int) renewal.Move {
			return renewal.Move{From: n + 1, To: n, Rate: pi[n] * d.Rate * tail.Survival}
		})}
	}), err
}

// Given returns the probability that the subsystem is down (Share) and the rate at which that probability falls (Rate), if each block b
// follows the process of(b).
func (s *Subsystem) Given(of func(*structure.Block) renewal.Process) Remainder {
	w, exits := s.Under(of)
	not := func(f bdd.Ref) Spell { return Spell{w.Prob(f).Q, max(0, exits(f.Not())-exits(f))} }
	return Remainder{Any: not(s.Top.Up), Complete: not(s.Top.Serving), Lost: not(s.Top.Right)}
}

// After returns the remainder of the outages after each of times, which must increase. Error is set only in the last remainder, and is
// valid only if times has equal steps from 0.
func (s *Subsystem) After(times []float64) ([]Remainder, error) {
	courses, failed, err := s.recoveryCurves(times)
	if err != nil {
		return nil, err
	}
	all, down := make([]Remainder, len(times)), make([]Spell, len(times)) // down: with the ignored parts
	for k := range all {
		without := func(perfect map[int]bool) Remainder {
			return s.Given(func(b *structure.Block) renewal.Process {
				if courses[b] == nil || perfect[b.Part] {
					return renewal.Process{Pi: structure.Perfect(b)}
				}
				return courses[b][k]
			})
		}
		all[k] = without(nil)
		if down[k] = all[k].Any; len(s.Ignored) > 0 {
			all[k] = without(s.Ignored)
		}
	}
	if blocks := s.Top.Affecting; len(blocks) == 1 && blocks[0].Part != model.None {
		return all, s.M.Err()
	}
	last := len(times) - 1
	off := &all[last].Error
	for k := range last {
		ended := max(0, down[k].Share-down[k+1].Share)
		*off = off.Plus(ended, Spell{max(0, failed[last-k-1].Share-failed[last].Share), failed[last-k-1].Rate})
	}
	// The outages that are left can go on beside new ones.
	*off = off.Plus(min(failed[0].Rate*times[last], failed[0].Share), down[last])
	off.Rate += down[last].Share * failed[last].Rate
	return all, s.M.Err()
}

// recoveryCurves returns the process of each block at each of times. It also returns, for each time, the expected number of blocks that
// have not recovered (Share) and the rate at which they recover (Rate).
func (s *Subsystem) recoveryCurves(times []float64) (map[*structure.Block][]renewal.Process, []Spell, error) {
	courses, failed := map[*structure.Block][]renewal.Process{}, make([]Spell, len(times))
	ofCopies := map[*model.State][]renewal.Process{}
	for _, b := range s.Top.Affecting {
		var kind *model.State // copies of a part share their automaton
		if b.Part != model.None && len(b.Pi) == len(b.ValueOf) {
			kind = &s.Sys.Parts[b.Part].Automaton.States[0]
		}
		if kind == nil || ofCopies[kind] == nil {
			var err error
			if ofCopies[kind], err = s.Recovering(b, times); structure.IsLimitOrEnd(err) {
				return nil, nil, err
			} else if err != nil {
				return nil, nil, structure.Refusef("%v", err)
			}
		}
		courses[b] = ofCopies[kind]
		for k, p := range courses[b] {
			failed[k] = failed[k].Plus(1, Spell{structure.Failed(p.Pi), p.Entering(0)})
		}
	}
	return courses, failed, nil
}
