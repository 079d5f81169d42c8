package analytic

import (
	"context"
	"fmt"
	"math"
	"math/bits"
	"slices"

	"nines/model/analytic/internal/environment"
	"nines/model/analytic/renewal"
	"nines/model/markov"
)

const (
	toldApart   = 2     // last events of the domains around cells
	hitTogether = 0.02  // share of its unavailability that a target owes to cells which a domain hits together, from which on pasts are told apart finely
	mostMerged  = 1e-10 // what merging two scenarios may add to a probability
	leastMerged = 1e-15
	mergedShare = 1e-5 // the same beside the least unavailability of a target
	budgetError = 3e-2 // the same beside the largest one, for the shares of its causes

	mostCellWork   = 200 // of environment.Cell.Work, for each state that a chain may have
	littleCellWork = 7   // the same, below which no states are left out
)

// sharedDomains are the domains that several cells stand in. The situation has their scenarios.
type sharedDomains struct {
	situation
	domains []environment.Domain
	kinds   []environment.Cell
	counts  []int     // of the cells of each kind
	leftOut []float64 // by kind: the probability of the states that are left out
	key     string    // of all that the scenarios follow from
	detail  environment.Detail
	found   *environment.Environment
}

// findEnvironment describes the shared domains, and the cells in them by their kinds.
func (e *evaluation) findEnvironment() error {
	if e.domains == nil {
		return nil
	}
	s := &sharedDomains{detail: environment.Coarse}
	for _, part := range e.domains {
		a := &e.sys.Parts[part].Automaton
		d := environment.Domain{Pi: renewal.LongRun(a).Pi}
		for from, state := range a.States {
			s.key += fmt.Sprint(state.Condition, " ")
			for _, clock := range state.Clocks {
				d.Moves = append(d.Moves, environment.Move{From: from, To: clock.To, Rate: 1 / clock.Law.Mean()})
			}
		}
		s.domains = append(s.domains, d)
	}
	var keys []string
	for _, b := range e.blocks {
		m := b.dependence
		if !b.inDomains() && !slices.Contains(e.domains, b.part) {
			continue
		}
		if s.blocks, s.last = append(s.blocks, b), b.first; m == nil {
			continue
		}
		key := fmt.Sprint(m.chain.Digest(), m.around, m.values)
		if m.kind = slices.Index(keys, key); m.kind < 0 {
			m.kind, keys, s.counts = len(keys), append(keys, key), append(s.counts, 0)
			s.kinds, s.leftOut = append(s.kinds, m.cell()), append(s.leftOut, m.chain.Beyond(m.steady))
		}
		s.counts[m.kind]++
	}
	for k := range s.kinds { // powers of 2, so that a system with one cell more has the same scenarios
		s.counts[k] = 1 << bits.Len(uint(s.counts[k]-1))
		s.key += fmt.Sprint(keys[k], s.counts[k])
	}
	s.key += fmt.Sprint(s.domains, e.maxCoupled)
	e.environment = s
	return e.reduce()
}

// inDomains says whether a block is a cell in domains that it shares with others.
func (b *block) inDomains() bool { return b.dependence != nil && b.dependence.around != nil }

func (m *dependenceGroup) cell() environment.Cell {
	return environment.Cell{Chain: m.chain.Chain, Steady: m.steady, Around: m.around, States: m.domainStates, Value: m.values, Values: len(m.visible)}
}

// reduce leaves out states of cells that are hardly ever met, where there are many.
func (e *evaluation) reduce() error {
	s, work := e.environment, 0
	for k := range s.kinds {
		kind := &s.kinds[k]
		stands := kind.Reduce(littleCellWork * e.maxCoupled / len(s.kinds))
		for i, by := range stands {
			if by != i {
				s.leftOut[k] += kind.Steady[i]
			}
		}
		for _, b := range s.blocks {
			if m := b.dependence; m != nil && m.kind == k && stands != nil {
				if err := m.without(stands); err != nil {
					return err
				}
				*kind = m.cell()
			}
		}
		work += kind.Work()
	}
	if work > mostCellWork*e.maxCoupled {
		return markov.ErrSize
	}
	return nil
}

// without leaves out the states for which others stand.
func (m *dependenceGroup) without(stands []int) error {
	chain, err := m.chain.Without(stands)
	if err != nil {
		return err
	}
	index, n := make([]int, len(stands)), 0
	for i, by := range stands {
		if i == by {
			index[i] = n
			m.values[n], m.domainStates[n] = m.values[i], m.domainStates[i]
			n++
		}
	}
	steady := make([]float64, n)
	for i, by := range stands {
		steady[index[by]] += m.steady[i]
	}
	m.chain, m.steady, m.values, m.domainStates = chain, steady, m.values[:n], m.domainStates[:n]
	return nil
}

// inEnvironment gives scenarios of the shared domains, which are kept under a name.
func (e *evaluation) inEnvironment(name string, find func(*environment.Environment) []environment.Scenario) (all []scenario, merged float64) {
	s := e.environment
	found, _ := e.cache.scenarios.Get(e.ctx, fmt.Sprint(s.key, s.detail, name), func(context.Context) ([]environment.Scenario, error) {
		if s.found == nil {
			var kinds []*environment.Kind
			for _, c := range s.kinds {
				kind, _ := e.cache.cells.Get(e.ctx, fmt.Sprint(c.Chain.Digest(), c.Around, c.States, c.Value), func(context.Context) (*environment.Kind, error) {
					return environment.NewKind(c, s.domains), nil
				})
				kinds = append(kinds, kind)
			}
			s.found = environment.New(e.ctx, s.domains, kinds, s.counts, s.detail)
		}
		all := find(s.found)
		return all, e.ctx.Err()
	})
	processes := make([]func([]float64) renewal.Process, len(s.kinds))
	for _, of := range found {
		now := scenario{weight: of.Weight, processes: map[*block]renewal.Process{}, steady: map[*dependenceGroup][]float64{}, domains: of.Domains}
		ofKind := make([]renewal.Process, len(s.kinds))
		for _, b := range s.blocks {
			m := b.dependence
			if m == nil {
				pi := make([]float64, len(b.Pi))
				pi[b.states[of.Domains[slices.Index(e.domains, b.part)]]] = 1
				now.processes[b] = renewal.Process{Pi: pi}
				continue
			}
			if processes[m.kind] == nil {
				processes[m.kind] = m.processes(func(i, j int) bool { return slices.Equal(m.domainStates[i], m.domainStates[j]) })
			}
			if ofKind[m.kind].Pi == nil {
				ofKind[m.kind] = processes[m.kind](of.Cells[m.kind])
			}
			now.steady[m], now.processes[b] = of.Cells[m.kind], ofKind[m.kind]
		}
		all, merged = append(all, now), merged+of.Error
	}
	return all, merged
}

// byEvents gives the scenarios of the long run in which so many events are told apart, and what merging them has added to a probability.
func (e *evaluation) byEvents(events int, tolerance float64) (all []scenario, merged float64) {
	tolerance = math.Pow(10, math.Floor(math.Log10(tolerance))) // so that other evaluations find the same
	return e.inEnvironment(fmt.Sprint(events, tolerance), func(of *environment.Environment) []environment.Scenario {
		return of.Scenarios(events, tolerance)
	})
}

// inDomains works out the long run of targets whose cells share domains. Its error is estimated by what the last event that is told apart has changed.
func (e *evaluation) inDomains(all []longRun, reports []*report, rates []bool, degraded bool) error {
	tolerance := mostMerged
	for _, r := range reports {
		dated := slices.DeleteFunc(e.support(r.up, r.right), func(b *block) bool { return !b.isDated() })
		if len(dated) > 1 { // they would need scenarios of their own
			return fmt.Errorf("%w: dates beside groups in the same domains", markov.ErrWork)
		}
		if down := e.weights.Prob(r.right).Q; down > 0 {
			tolerance = max(leastMerged, min(tolerance, mergedShare*down))
		}
	}
	rough := newLongRuns(len(reports))
	if e.environment.scenarios = e.addEvents(rough, reports, rates, degraded, toldApart-1, tolerance); e.oneEvent {
		copy(all, rough)
		return nil
	}
	if e.environment.detail != environment.Fine {
		apart := newLongRuns(len(reports))
		e.addEvents(apart, reports, make([]bool, len(reports)), false, 0, tolerance)
		if !slices.EqualFunc(rough, apart, func(l, apart longRun) bool { return l.right.Q <= (1+hitTogether)*apart.right.Q }) {
			e.environment.detail, e.environment.found = environment.Fine, nil
			return e.inDomains(all, reports, rates, degraded)
		}
	}
	e.environment.scenarios = e.addEvents(all, reports, rates, degraded, toldApart, tolerance)
	for i, r := range reports {
		l := &all[i]
		changed := math.Abs(l.right.Q - rough[i].right.Q)
		l.error, r.olderEvents = l.error+changed, changed
		l.rateError += 2 * math.Abs(l.outages-rough[i].outages)
		if changed > 0 { // changes of the rate may cancel by chance
			l.rateError += l.outages * changed / max(l.right.Q, changed) / 4
		}
		for _, b := range e.support(r.up, r.right) {
			if b.inDomains() {
				l.error += e.environment.leftOut[b.dependence.kind]
			}
		}
	}
	return nil
}

// addEvents adds what targets meet in each scenario of so many events, and gives these scenarios.
//
// Outages begin by a move of one block, or by the failure of a domain, which all cells in it notice at once. Those are as frequent as
// it is that the target is down right after such a failure, less how frequent it is that it was down before; see reversals for the exceptions.
func (e *evaluation) addEvents(all []longRun, reports []*report, rates []bool, degraded bool, events int, tolerance float64) []scenario {
	scenarios, merged := e.byEvents(events, tolerance)
	w, unlikely, withRates := e.m.Weigh(e.average), 1.0, slices.Contains(rates, true)
	var moves, failures, others [][]renewal.Move
	exits, down, up := e.exitRates(w, &moves), e.exitRates(w, &others), e.exitRates(w, &failures)
	reversals := e.reversals()
	for _, s := range scenarios {
		if e.ctx.Err() != nil {
			return nil
		}
		w.Change(e.varsIn(&s), e.environment.last)
		if unlikely -= s.weight; withRates {
			moves = e.movesIn(&s)
			failures, others = reversals(&s)
		}
		failing := s.weight * e.failureRate(s.domains)
		for i, r := range reports {
			l := &all[i]
			if e.addScenario(l, r, &s, w, exits, rates[i], degraded); !rates[i] {
				continue
			}
			l.outages += s.weight*down(r.up) - failing*w.Prob(r.up).Q
			l.completeOutages += s.weight*down(r.possible) - failing*w.Prob(r.possible).Q
			l.rateError += s.weight * max(down(r.up)+up(r.up), down(r.possible)+up(r.possible))
		}
	}
	for i := range all {
		all[i].error += merged + max(0, unlikely)
	}
	if withRates {
		after, _ := e.inEnvironment(fmt.Sprint("after failures ", events), func(of *environment.Environment) []environment.Scenario {
			return of.AfterMoves(events, e.fails)
		})
		for _, s := range after {
			w.Change(e.varsIn(&s), e.environment.last)
			for i, r := range reports {
				if rates[i] {
					all[i].outages += s.weight * w.Prob(r.up).Q
					all[i].completeOutages += s.weight * w.Prob(r.possible).Q
				}
			}
		}
	}
	return scenarios
}

// reversals gives for a scenario the moves that the failures of domains cause, backwards, and all other moves that domains cause.
// A reversal is that a target comes up when a domain fails, or goes down when one is back: a member of a pool that hangs
// harms nobody while its zone is known to be down, and does again afterwards. They are counted as if one block changed at a
// time, and all of them are part of the error.
func (e *evaluation) reversals() func(s *scenario) (failures, others [][]renewal.Move) {
	type byDomains struct {
		failures, others func([]float64) renewal.Process
	}
	kinds := make([]byDomains, len(e.environment.kinds))
	for _, b := range e.environment.blocks {
		m := b.dependence
		if m == nil || kinds[m.kind].others != nil {
			continue
		}
		moves := func(failure bool) func([]float64) renewal.Process {
			return m.processes(func(i, j int) bool {
				for k, from := range m.domainStates[i] {
					if to := m.domainStates[j][k]; to != from {
						return e.fails(m.around[k], environment.Move{From: from, To: to}) == failure
					}
				}
				return false
			})
		}
		kinds[m.kind] = byDomains{moves(true), moves(false)}
	}
	return func(s *scenario) (failures, others [][]renewal.Move) {
		failures, others = make([][]renewal.Move, e.m.Vars()), make([][]renewal.Move, e.m.Vars())
		known := make([]*block, len(kinds))
		for _, b := range e.environment.blocks {
			switch m := b.dependence; {
			case m == nil:
				k := slices.Index(e.domains, b.part)
				for _, m := range e.environment.domains[k].Moves {
					move := renewal.Move{From: b.states[m.From], To: b.states[m.To], Rate: m.Rate}
					switch {
					case m.From != s.domains[k] || move.From == move.To:
					case e.fails(k, m):
						failures[b.first] = append(failures[b.first], backwards([]renewal.Move{move})...)
					default:
						others[b.first] = append(others[b.first], move)
					}
				}
			case known[m.kind] == nil:
				known[m.kind] = b
				failures[b.first], others[b.first] = backwards(kinds[m.kind].failures(s.states(m)).Moves), kinds[m.kind].others(s.states(m)).Moves
			default:
				failures[b.first], others[b.first] = failures[known[m.kind].first], others[known[m.kind].first]
			}
		}
		return failures, others
	}
}

// backwards gives moves in the other direction.
func backwards(moves []renewal.Move) (back []renewal.Move) {
	for _, m := range moves {
		back = append(back, renewal.Move{From: m.To, To: m.From, Rate: m.Rate})
	}
	return back
}

// failureRate is how often per second any of the domains fails that are in such states.
func (e *evaluation) failureRate(states []int) float64 {
	total := 0.0
	for k, domain := range e.environment.domains {
		for _, m := range domain.Moves {
			if m.From == states[k] && e.fails(k, m) {
				total += m.Rate
			}
		}
	}
	return total
}

// fails says whether a domain ceases to answer by a move.
func (e *evaluation) fails(domain int, m environment.Move) bool {
	states := e.sys.Parts[e.domains[domain]].Automaton.States
	return states[m.From].Condition.Answers() && !states[m.To].Condition.Answers()
}
