package explain

import (
	"slices"

	"nines/model"
	"nines/model/analytic/internal/lists"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/internal/value"
	"nines/model/analytic/renewal"
	"nines/model/bdd"
	"nines/model/markov"
)

// An outageFrequency holds how often per second a block takes the target down, by cause (Barlow and Proschan, 1975). The key anyCause holds the
// total.
type outageFrequency map[cause]float64

// add adds rate to the total and to the cause c. If c is a failure mode of a part in a group, it also adds rate to the part as a whole.
func (f outageFrequency) add(c cause, rate float64) {
	if f[anyCause] += rate; c != anyCause {
		f[c] += rate
	}
	if c.part != model.None && c.mode != model.None {
		c.mode = model.None
		f[c] += rate
	}
}

// A causedMove is a transition between two values of a block, with its cause.
type causedMove struct {
	from, to int
	cause    cause
}

type ratesByCause = value.Sums[causedMove]

// frequencies returns the outage frequency due to each block, and the target's total per second. Populations count only in the total. It returns
// nil and 0 if frequencies are not known.
func (f *failureAnalysis) frequencies() (byBlock map[*structure.Block]outageFrequency, total float64) {
	if f.unrepaired || f.target.IsStatic() || f.HasCells {
		return nil, 0
	}
	byBlock = map[*structure.Block]outageFrequency{}
	count := func(w *bdd.Weights, weight float64, moves map[*structure.Block]ratesByCause) {
		if len(moves) == 0 {
			return
		}
		w.Entries(f.target.Up, func(x bdd.Entry) {
			b := f.BlockOf[x.Group]
			given := f.Cases(x.Func, b, nil)
			for i, m := range moves[b].Keys {
				byBlock[b].add(m.cause, weight*x.Reach*moves[b].Totals[i]*w.Diff(given[m.from], given[m.to]))
			}
		})
	}
	moves, flows := map[*structure.Block]ratesByCause{}, map[*structure.Block]*structure.Flows[causedMove]{}
	for _, b := range f.blocks {
		if byBlock[b] = (outageFrequency{}); b.Group != nil {
			flows[b] = flowsOf(b.Group)
		} else if b.Population == nil {
			moves[b] = f.movesOf(b)
		}
	}
	for _, s := range f.scenarios {
		jumps := map[*structure.Block]ratesByCause{} // of groups whose dates are not those of the scenarios
		for b, of := range flows {
			if leaving := s.Leaving[b.Group]; leaving != nil {
				moves[b] = of.Under(leaving)
			} else {
				moves[b], jumps[b] = of.Under(b.Group.Steady), jumpsOf(b.Group, b.Group.Shifted)
			}
		}
		count(s.Weights, s.Weight, moves)
		count(s.Weights, s.Weight, jumps)
	}
	for _, jumps := range f.SituationOf(f.target).Dates {
		for _, j := range jumps {
			if byBlock[j.Block] != nil {
				count(f.M.Weigh(f.VarsIn(&j.Scenario)), 1, map[*structure.Block]ratesByCause{j.Block: jumpsOf(j.Block.Group, j.Passed)})
			}
		}
	}
	for _, b := range f.blocks {
		if total += byBlock[b][anyCause]; b.Group != nil {
			byBlock[b].averageLumped(b.Group)
		} else if b.Population != nil {
			for _, s := range b.Population.Sections {
				total += f.frequencyOfMember(b, s)[anyCause] * float64(len(s.Parts))
			}
		}
	}
	return byBlock, total
}

func (f outageFrequency) averageLumped(g *structure.Group) {
	modes := lists.Max(g.Parts, func(part int) int { return len(g.System.Parts[part].Modes) })
	for mode := model.None; mode < modes; mode++ {
		rates := lists.Tabulate(len(g.Parts), func(part int) float64 { return f[cause{part, mode, model.None}] })
		g.AverageLumped(func(part int) *float64 { return &rates[part] })
		for part, rate := range rates {
			f[cause{part, mode, model.None}] = rate
		}
	}
}

// frequencyOfMember returns the outage frequency due to one member of section s of the population b.
func (f *failureAnalysis) frequencyOfMember(b *structure.Block, s structure.Section) outageFrequency {
	loses, gains := f.Swings(f.weights, f.M.And(f.target.Up, s.Spared), b, f.average.Pi(b.Member()))
	member, moves := outageFrequency{}, f.movesOf(b.Member())
	for i, m := range moves.Keys {
		switch {
		case m.from == 0:
			member.add(m.cause, moves.Totals[i]*loses)
		case m.to == 0:
			member.add(m.cause, moves.Totals[i]*gains)
		}
	}
	return member
}

// movesOf returns the transition frequencies of b, the block of a part or of deploys, by cause. A recovery counts for the failure mode that it
// ends.
func (f *failureAnalysis) movesOf(b *structure.Block) (moves ratesByCause) {
	if b.Part == model.None || len(f.Sys.Parts[b.Part].Modes) < 2 {
		for _, m := range b.Moves {
			moves.Add(causedMove{m.From, m.To, anyCause}, m.Rate)
		}
		return moves
	}
	a := &f.Sys.Parts[b.Part].Automaton
	for _, m := range renewal.LongRun(a).Moves {
		mode := a.States[m.To].Mode
		if m.To == 0 {
			mode = a.States[m.From].Mode
		}
		moves.Add(causedMove{b.ValueOf[m.From], b.ValueOf[m.To], cause{model.None, mode, model.None}}, m.Rate)
	}
	return moves
}

// flowsOf groups the transitions of g by cause. The chain does not store causes, so the transitions are generated again.
func flowsOf(g *structure.Group) *structure.Flows[causedMove] {
	flows := new(structure.Flows[causedMove])
	for i, from := range g.Values {
		state := g.Chain.State(i)
		g.Chain.Follow(state, func(clock int, next model.Joint, rate float64) {
			g.Chain.Sort(next)
			if to, _ := g.ValueIn(next); to != from {
				var c cause
				if c.part, c.mode, c.event = g.Cause(state, clock); workBegun(g, state, next) != model.None { // maintenance takes out a part as another returns
					c = cause{workBegun(g, state, next), 0, model.None}
				}
				flows.Add(causedMove{from, to, c}, i, rate)
			}
		})
	}
	return flows
}

// jumpsOf returns the frequencies, by cause, of passed: the transitions that g makes on calendar dates. The cause of a transition is the planned
// work that begins, or else the work that ends.
func jumpsOf(g *structure.Group, passed []markov.Passed) (moves ratesByCause) {
	for _, jump := range passed {
		if from, to := g.Values[jump.From], g.Values[jump.To]; from != to {
			before, after := g.Chain.State(int(jump.From)), g.Chain.State(int(jump.To))
			work := workBegun(g, before, after)
			if work == model.None {
				work = workBegun(g, after, before)
			}
			moves.Add(causedMove{from, to, cause{work, 0, model.None}}, jump.Rate)
		}
	}
	return moves
}

// workBegun returns the index in g.Parts of the planned work that begins between the states from and to, or model.None.
func workBegun(g *structure.Group, from, to model.Joint) int {
	return slices.IndexFunc(lists.Range(len(g.Parts)), func(i int) bool { return g.System.Parts[g.Parts[i]].Kind == model.PlannedWork && from[i] < to[i] })
}
