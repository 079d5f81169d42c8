package longrun

import (
	"context"
	"fmt"
	"math"
	"math/bits"
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model/analytic/internal/environment"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/renewal"
	"nines/model/markov"
)

// sharedDomains describes the shared domains and their cells to the package environment.
type sharedDomains struct {
	domains      []environment.Domain // those of Domains, then the strikes of the shocks that cells share
	strikes      []strike
	kinds        []cellKind
	blocks       []*structure.Block       // of all cells and domains
	domainBlocks map[*structure.Block]int // the block of each domain, mapped to its index in domains
	cacheKey     string                   // identifies all inputs that determine the scenarios
	detail       environment.Detail
	environment  *environment.Environment // nil: not needed yet
}

// A strike is one way in which a shared shock comes about.
type strike struct {
	parts []int // of the shock
	modes []int // in which it takes each of them down
}

// A cellKind is a set of cells with identical Markov chains in the same domains and shocks.
type cellKind struct {
	environment.Cell
	cells              []*structure.Group
	droppedProbability float64 // the probability of the states that are left out of the chain
	droppedRate        float64 // how often per second outages may begin in them
}

// asCell describes g to the package environment.
func (s *sharedDomains) asCell(g *structure.Group) environment.Cell {
	c := environment.Cell{Chain: g.Chain.Chain, Steady: g.Steady, Around: g.Around, States: g.DomainStates, Value: g.Values, Values: len(g.Visible)}
	for i := 0; i < len(g.Steady) && s.strikes != nil; i++ {
		state, struck := g.Chain.State(i), make([]int, len(s.domains))
		for k, strike := range s.strikes {
			for local, part := range g.Parts {
				if n := slices.Index(strike.parts, part); n >= 0 && g.System.Parts[part].Automaton.States[state[local]].Mode == strike.modes[n] {
					struck[len(s.domains)-len(s.strikes)+k]++
				}
			}
		}
		c.Struck = append(c.Struck, struck)
	}
	return c
}

// roundedCount returns the number of cells rounded up to a power of 2, so that a system with one more cell can usually reuse the scenarios.
func (k *cellKind) roundedCount() int { return 1 << bits.Len(uint(len(k.cells)-1)) }

func (l *Solution) findSharedDomains() error {
	s := &sharedDomains{detail: environment.Coarse, domainBlocks: map[*structure.Block]int{}}
	for _, part := range l.Domains {
		a := &l.Sys.Parts[part].Automaton
		d := environment.Domain{Pi: renewal.LongRun(a).Pi}
		for from, state := range a.States {
			s.cacheKey += fmt.Sprint(state.Condition, " ")
			for _, clock := range state.Clocks {
				d.Moves = append(d.Moves, environment.Move{From: from, To: clock.To, Rate: 1 / clock.Law.Mean()})
			}
		}
		s.domains = append(s.domains, d)
	}
	for k, shock := range l.Sys.Shocks {
		if slices.ContainsFunc(l.Blocks, func(b *structure.Block) bool { return b.IsCell() && slices.Contains(b.Group.SharedShocks, k) }) {
			for _, way := range shock.Strikes {
				s.domains = append(s.domains, environment.Domain{Pi: []float64{1}, Moves: []environment.Move{{Rate: 1 / way.Every.Mean()}}})
				s.strikes = append(s.strikes, strike{shock.Parts, way.Modes})
			}
		}
	}
	var keys []string // by kind
	for _, b := range l.Blocks {
		if k := slices.Index(l.Domains, b.Part); k >= 0 {
			s.blocks, s.domainBlocks[b] = append(s.blocks, b), k
		} else if g := b.Group; b.IsCell() {
			c := s.asCell(g)
			key := fmt.Sprint(g.Chain.Digest(), g.Around, g.Values, c.Struck)
			if g.Kind = slices.Index(keys, key); g.Kind < 0 {
				g.Kind, keys, s.kinds = len(keys), append(keys, key), append(s.kinds, cellKind{Cell: c, droppedProbability: g.Chain.Beyond(g.Steady)})
			}
			s.blocks, s.kinds[g.Kind].cells = append(s.blocks, b), append(s.kinds[g.Kind].cells, g)
		}
	}
	for k := range s.kinds {
		s.cacheKey += fmt.Sprint(keys[k], s.kinds[k].roundedCount())
	}
	s.cacheKey += fmt.Sprint(s.domains, l.GroupStates)
	l.sharedDomains = s
	return l.dropRareStates()
}

// dropRareStates removes the least likely states from large cells. It returns markov.ErrSize if the cells still take too much work.
func (l *Solution) dropRareStates() error {
	const little, most = 7, 200 // of environment.Cell.Work, for each state that a chain may have
	work := 0
	for k := range l.sharedDomains.kinds {
		kind := &l.sharedDomains.kinds[k]
		if standIns := kind.Reduce(little * l.GroupStates / len(l.sharedDomains.kinds)); standIns != nil {
			for i, by := range standIns {
				if by != i {
					kind.droppedProbability += kind.Steady[i]
					if kind.Value[i] != kind.Value[by] {
						kind.droppedRate += kind.Visits(i)
					}
				}
			}
			for _, g := range kind.cells {
				if err := mergeIntoStandIns(g, standIns); err != nil {
					return err
				}
			}
			kind.Cell = l.sharedDomains.asCell(kind.cells[0])
		}
		work += kind.Work()
	}
	if work > most*l.GroupStates {
		return markov.ErrSize
	}
	return nil
}

// mergeIntoStandIns shrinks the chain of the cell g by merging each state i into the state standIns[i].
func mergeIntoStandIns(g *structure.Group, standIns []int) error {
	kept := lists.Where(len(standIns), func(i int) bool { return standIns[i] == i })
	space, err := g.Chain.Redirect(kept, func(_, to int) int { return standIns[to] }, markov.Options{})
	if err != nil {
		return err
	}
	steady := make([]float64, len(standIns))
	for i, by := range standIns {
		steady[by] += g.Steady[i]
	}
	g.Chain, g.Steady, g.Values, g.DomainStates = g.Chain.On(space), lists.Pick(steady, kept), lists.Pick(g.Values, kept), lists.Pick(g.DomainStates, kept)
	return nil
}

// SharedDomain returns the domain Domains[k], which cells share.
func (l *Solution) SharedDomain(k int) environment.Domain { return l.sharedDomains.domains[k] }

// ByEvents returns a situation of all targets whose scenarios distinguish the given number of latest events of the shared domains. Two
// scenarios are merged if that changes no probability by more than tolerance; merged is the total error from merging.
func (l *Solution) ByEvents(events int, tolerance float64) (of *Situation, merged float64) {
	tolerance = math.Pow(10, math.Floor(math.Log10(tolerance))) // so that other evaluations find them in the cache
	return l.situationFromHistories(fmt.Sprint(events, tolerance), func(e *environment.Environment) []environment.Scenario { return e.Scenarios(events, tolerance) })
}

// situationFromHistories converts the environment scenarios that find returns into a situation of all targets. The result of find is cached
// under name. merged is the total error from merging scenarios.
func (l *Solution) situationFromHistories(name string, find func(*environment.Environment) []environment.Scenario) (of *Situation, merged float64) {
	s := l.sharedDomains
	found, _ := l.Cache.Scenarios.Get(l.Ctx, fmt.Sprint(s.cacheKey, s.detail, name), func(context.Context) ([]environment.Scenario, error) {
		return find(l.environment()), l.Ctx.Err()
	})
	processOf := lists.Map(s.kinds, func(k cellKind) func([]float64) renewal.Process { return k.cells[0].Processes(k.IsOwn) }) // without the moves that domains cause
	of = &Situation{Targets: l.Targets, Blocks: s.blocks}
	for _, history := range found {
		now := Scenario{Weight: history.Weight, Processes: map[*structure.Block]renewal.Process{}, States: map[*structure.Group][]float64{}, Domains: history.Domains}
		for b, k := range s.domainBlocks {
			now.Processes[b] = renewal.Process{Pi: b.Always(b.ValueOf[history.Domains[k]])}
		}
		for k, kind := range s.kinds {
			p := processOf[k](history.Cells[k])
			for _, g := range kind.cells {
				now.States[g], now.Processes[g.Block] = history.Cells[k], p
			}
		}
		of.Scenarios, merged = append(of.Scenarios, now), merged+history.Error
	}
	return of, merged
}

func (l *Solution) environment() *environment.Environment {
	s := l.sharedDomains
	if s.environment == nil {
		var kinds []*environment.Kind
		var counts []int
		for _, k := range s.kinds {
			kind, _ := l.Cache.Cells.Get(l.Ctx, fmt.Sprint(k.Chain.Digest(), k.Around, k.States, k.Value, k.Struck), func(context.Context) (*environment.Kind, error) {
				return environment.NewKind(k.Cell, s.domains), nil
			})
			kinds, counts = append(kinds, kind), append(counts, k.roundedCount())
		}
		s.environment = environment.New(l.Ctx, s.domains, kinds, counts, s.detail)
	}
	return s.environment
}
