package longrun

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/renewal"
	"nines/model/bdd"
	"nines/model/markov"
)

// overCalendar is the method for targets with several blocks that follow a calendar of inspections or planned work. These blocks are
// independent at any given time, but all depend on the time since their last dates. So each figure is an integral over the common period,
// and the scenarios are the nodes of a quadrature. It is exact to about nine digits, and costs a pass over the diagram for each node.
func (l *Solution) overCalendar(open []*structure.Target) (all []*Situation, err error) {
	if !slices.ContainsFunc(l.Blocks, (*structure.Block).IsDated) {
		return nil, nil
	}
	byDates := map[string]*Situation{}
	for _, t := range open {
		blocks, dates := l.datedBlocks(t.Functions()...), map[string]bool{}
		if len(blocks) < 2 {
			continue
		}
		for _, m := range l.maintenancesOf(blocks) {
			dates[fmt.Sprint(m.Every, m.First)] = true
		}
		of := byDates[fmt.Sprint(dates)]
		if of == nil {
			of = new(Situation)
			byDates[fmt.Sprint(dates)], all = of, append(all, of)
		}
		of.Targets = append(of.Targets, t)
		of.Blocks = append(of.Blocks, slices.DeleteFunc(blocks, func(b *structure.Block) bool { return slices.Contains(of.Blocks, b) })...)
	}
	for _, of := range all {
		if err := l.buildPeriodQuadrature(of); err != nil {
			return nil, err
		}
		l.averageOverScenarios(of, nil)
		l.addOutagesAtDates(of)
	}
	return all, nil
}

func (l *Solution) datedBlocks(functions ...bdd.Ref) []*structure.Block {
	return slices.DeleteFunc(l.Support(functions...), func(b *structure.Block) bool { return !b.IsDated() })
}

func (l *Solution) maintenancesOf(blocks []*structure.Block) []model.Maintenance {
	return lists.Pick(l.Sys.Maintenances, lists.FlatMap(blocks, func(b *structure.Block) []int { return b.Group.Maintenances }))
}

// buildPeriodQuadrature sets of.Scenarios to the nodes of a quadrature over the calendar's period, and fills of.Dates. It refines the
// quadrature until the curves of all targets are smooth on each panel.
func (l *Solution) buildPeriodQuadrature(of *Situation) error {
	const mostProbabilities = 1 << 24 // of states at all times: 128 MB
	calendar, _ := model.NewCalendar(l.maintenancesOf(of.Blocks))
	var dates []float64
	fastest, states, ratio, kinds := 0.0, 0, renewal.SmoothRatio, map[string]bool{}
	for _, b := range of.Blocks {
		chain := b.Group.Chain
		dates, fastest = append(dates, chain.Dates(calendar.Period)...), fastest+process.Fastest(chain.Chain)
		if kind := periodicBehaviourKey(b.Group); !kinds[kind] {
			kinds[kind], states = true, states+chain.Len()
		}
		if chain.HasPhases() {
			ratio = renewal.OscillatingRatio
		}
	}
	functions := lists.FlatMap(of.Targets, func(t *structure.Target) []bdd.Ref { return []bdd.Ref{t.Right, t.Up} })
	dates = process.Distinct(dates)
	breaks := process.WithRecoveries(dates, calendar.Period, fastest, ratio)
	schedule, err := renewal.Refined(calendar.Period, fastest, ratio, breaks, func(s renewal.Schedule) (_ [][]model.Prob, err error) {
		if len(s.Times)*states > mostProbabilities {
			return nil, fmt.Errorf("%w (%d scheduled dates for %d groups of components)", markov.ErrWork, len(dates), len(of.Blocks))
		}
		if of.Scenarios, err = l.scenariosAt(of.Blocks, s.Times); err != nil {
			return nil, err
		}
		under := lists.Tabulate(len(s.Times), func(k int) []bdd.Prob { return l.VarsIn(&of.Scenarios[k]) })
		return structure.Curves(l.M.Probs(functions, under), len(under)), nil
	})
	if err != nil {
		return err
	}
	of.Scenarios = of.Scenarios[:len(schedule.Times)-1] // the end of the period has no weight
	for k := range of.Scenarios {
		of.Scenarios[k].Weight = schedule.Weights[k]
	}
	of.Dates, err = l.jumpsAt(of.Blocks, dates, calendar.Period)
	return err
}

// periodicBehaviourKey returns a key that groups share only if they behave the same over the period. A large group gets a key of its own.
func periodicBehaviourKey(g *structure.Group) string {
	if g.Chain.Len() > process.MostStates {
		return fmt.Sprintf("%p", g)
	}
	return fmt.Sprintf("%v %v %v %v %p", g.Chain.Digest(), g.Values, g.Chain.Period, g.Chain.Shifts, g.Inspected)
}

// scenariosAt returns one scenario for each of times, with the state of blocks at that time of the period. It leaves Weight unset.
func (l *Solution) scenariosAt(blocks []*structure.Block, times []float64) (all []Scenario, err error) {
	all = lists.Map(times, func(float64) Scenario {
		return Scenario{Processes: map[*structure.Block]renewal.Process{}, States: map[*structure.Group][]float64{}, Leaving: map[*structure.Group][]float64{}}
	})
	first := map[string]*structure.Block{} // of each kind
	for _, b := range blocks {
		g, kind := b.Group, periodicBehaviourKey(b.Group)
		if like := first[kind]; like != nil {
			for _, s := range all {
				s.Processes[b], s.States[g], s.Leaving[g] = s.Processes[like], s.States[like.Group], s.Leaving[like.Group]
			}
			continue
		}
		first[kind] = b
		var states [][]float64
		if g.Inspected == nil {
			if states, err = l.Cache.InPeriod(l.Ctx, g.Chain, g.PeriodStart, times); err != nil {
				return nil, err
			}
		}
		processOf := g.Processes(nil)
		for k, s := range all {
			if g.Inspected == nil {
				s.States[g], s.Leaving[g], s.Processes[b] = states[k], states[k], processOf(states[k])
			} else {
				s.States[g], s.Leaving[g] = g.InspectedAt(times[k])
				s.Processes[b] = renewal.Process{Pi: g.ByValue(s.States[g]), Moves: processOf(s.Leaving[g]).Moves}
			}
		}
	}
	return all, nil
}

// A Jump is the instant change of one block at a date of the calendar. Blocks that change at the same date jump one after the other.
type Jump struct {
	Scenario // the state right before the jump
	Block    *structure.Block
	Passed   []markov.Passed // between states, per second of the period

	jointProbs [][]float64 // probabilities of the block's values right before and after
}

// jumpsAt lists for each date the jumps that change the value of a block.
func (l *Solution) jumpsAt(blocks []*structure.Block, dates []float64, period float64) ([][]Jump, error) {
	before, err := l.scenariosAt(blocks, dates)
	all := make([][]Jump, len(before))
	for k, now := range before {
		for _, b := range blocks {
			g := b.Group
			shifts := slices.DeleteFunc(slices.Clone(g.Chain.Shifts), func(s markov.Shift) bool {
				return math.Abs(math.Remainder(dates[k]-s.At, g.Chain.Period)) >= process.SameDate
			})
			after, passed := slices.Clone(now.States[g]), []markov.Passed(nil)
			for _, shift := range shifts {
				passed = shift.Apply(after, 1/period, passed)
			}
			if len(g.Jumps(passed)) > 0 {
				all[k] = append(all[k], Jump{Scenario{Weight: 1 / period, Processes: maps.Clone(now.Processes)}, b, passed, jointValues(g, now.States[g], shifts)})
				now.Processes[b] = renewal.Process{Pi: g.ByValue(after)}
			}
		}
	}
	return all, err
}

// jointValues returns the joint distribution of the value of g before shifts (row) and after them (column). before is the state
// distribution of g before the shifts.
func jointValues(g *structure.Group, before []float64, shifts []markov.Shift) [][]float64 {
	return lists.Tabulate(len(g.Visible), func(v int) []float64 {
		p := g.Restricted(before, v)
		for _, shift := range shifts {
			shift.Apply(p, 0, nil)
		}
		return g.ByValue(p)
	})
}

// addOutagesAtDates adds to of.means the outages that begin at calendar dates. If a date has both jumps that take a target down and jumps
// that bring it up, its jumps are evaluated jointly. If that takes too much work, the smaller of the down and up frequencies is added to
// the error.
func (l *Solution) addOutagesAtDates(of *Situation) {
	var forth, back structure.Moves
	w, set := l.scenarioWeights(of)
	exits, entries, pairs := l.ExitRates(w, &forth), l.ExitRates(w, &back), structure.MostPairs
	for _, jumps := range of.Dates {
		down, up, joint := make([][2]float64, len(of.Targets)), make([][2]float64, len(of.Targets)), map[*structure.Block][][]float64{}
		for _, j := range jumps {
			set(&j.Scenario)
			forth, back, joint[j.Block] = make(structure.Moves, l.M.Vars()), make(structure.Moves, l.M.Vars()), j.jointProbs
			forth[j.Block.First] = j.Block.Group.Jumps(j.Passed)
			back[j.Block.First] = structure.Reversed(forth[j.Block.First])
			for i, t := range of.Targets {
				for n, f := range [...]bdd.Ref{t.Up, t.Serving} {
					down[i][n], up[i][n] = down[i][n]+exits(f), up[i][n]+entries(f)
				}
			}
		}
		for i, t := range of.Targets {
			for n, f := range [...]bdd.Ref{t.Up, t.Serving} {
				if min(down[i][n], up[i][n]) > 0 && pairs > 0 {
					if p := l.ThenNot(f, f, joint, jumps[0].Pi, &pairs); pairs > 0 {
						down[i][n], up[i][n] = p*jumps[0].Weight, 0
					}
				}
			}
			x := &of.means[i]
			x.Outages, x.Complete = x.Outages+down[i][0], x.Complete+down[i][1]
			x.rateError += max(min(down[i][0], up[i][0]), min(down[i][1], up[i][1]))
		}
	}
}
