// Package longrun works out the steady-state measures: availability, time up, and the frequency of outages.
//
// Blocks that share domains or a calendar are not independent. So a method divides the long run into scenarios in which they
// are, and each figure is the mean over these. METHODS.md in this folder has the formulas.
package longrun

import (
	"fmt"
	"iter"
	"slices"
	"sync"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/internal/memo"
	"nines/model/analytic/internal/method"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/renewal"
	"nines/model/bdd"
)

// methods lists the solution methods in the order they are tried. Each solves the still unsolved (open) targets that it applies to.
var methods = []struct {
	name  string
	solve func(l *Solution, open []*structure.Target) ([]*Situation, error)
}{
	{"domains", (*Solution).overDomainEvents},
	{"calendar", (*Solution).overCalendar},
	{"stationary", (*Solution).stationary},
}

// Methods returns the names of the solution methods except the last, which is the fallback for all remaining targets.
func Methods() []string {
	return lists.Tabulate(len(methods)-1, func(i int) string { return methods[i].name })
}

// A Solution holds the steady-state results for the targets of a structure.
type Solution struct {
	*structure.Structure
	Request    result.Request
	Targets    []*structure.Target // in the order of Roots
	Situations []*Situation

	sharedDomains         *sharedDomains                   // nil if cells share none
	weightsWithoutOverlap func() *bdd.Weights              // see withoutOverlapOfWork
	untilRepaired         func(*structure.Block) []float64 // remembers probabilitiesUntilRepaired
}

// Solve computes the steady-state measures that q asks for, and adds them to the reports of the targets of s.
func Solve(s *structure.Structure, q result.Request) (*Solution, error) {
	l := &Solution{Structure: s, Request: q}
	l.untilRepaired = memo.Func(l.probabilitiesUntilRepaired)
	l.weightsWithoutOverlap = sync.OnceValue(func() *bdd.Weights { return l.Weigh(withoutOverlapOfWork) })
	if q.Wants(model.Degraded) {
		if err := s.FindFull(); err != nil {
			return nil, err
		}
	}
	for _, root := range s.Roots {
		t := s.NewTarget(root)
		if q.WantsOutages() || q.Wants(result.FromStart...) || q.Budget {
			s.FindBlocks(t)
		}
		if q.WantsOutages() && t.HasDynamics(result.OfOutages) {
			s.CountOutages(t)
		}
		l.Targets = append(l.Targets, t)
	}
	open := l.Targets
	for _, m := range methods {
		if len(open) == 0 || method.Off(s.Ctx)[m.name] {
			continue
		}
		solved, err := m.solve(l, open)
		if err != nil {
			return nil, err
		}
		l.Situations = append(l.Situations, solved...)
		open = slices.DeleteFunc(slices.Clone(open), func(t *structure.Target) bool { return l.SituationOf(t) != nil })
	}
	for _, of := range l.Situations {
		for i, t := range of.Targets {
			if s.Division != nil && !l.addImageErrors(t, &of.means[i]) {
				return nil, fmt.Errorf("%s: %w", t.Target.Name, structure.ErrLarge)
			}
			l.addToReport(t, &of.means[i])
		}
	}
	return l, nil
}

// A Scenario is a condition given which the blocks are independent: a recent history of the shared domains, or a time in the period of the
// calendar. Weight is its long-run probability. The zero value gives every block its long-run average behaviour.
type Scenario struct {
	Weight    float64
	Processes map[*structure.Block]renewal.Process // behaviour of each block that depends on the scenario
	States    map[*structure.Group][]float64       // state distribution of the Markov chain of each such block
	Leaving   map[*structure.Group][]float64       // with a calendar: see structure.Group.InspectedAt
	Domains   []int                                // the states of the shared domains
}

// Process returns the behaviour of a block in the scenario.
func (s *Scenario) Process(b *structure.Block) renewal.Process {
	if p, depends := s.Processes[b]; depends {
		return p
	}
	return b.Process
}

// Pi returns the probabilities of the values of a block in the scenario.
func (s *Scenario) Pi(b *structure.Block) []float64 { return s.Process(b).Pi }

// StatesOf returns the distribution of the chain of a group in the scenario.
func (s *Scenario) StatesOf(g *structure.Group) []float64 {
	if p := s.States[g]; p != nil {
		return p
	}
	return g.Steady
}

// VarsIn returns the probabilities of all variables in a scenario.
func (l *Solution) VarsIn(s *Scenario) []bdd.Prob {
	vars := slices.Clone(l.Average)
	for b, p := range s.Processes {
		copy(vars[b.First:], structure.Encode(p.Pi))
	}
	return vars
}

// A Situation is a set of targets that have the same scenarios.
type Situation struct {
	Targets   []*structure.Target
	Blocks    []*structure.Block // that depend on the scenario; nil: there is only one scenario
	Scenarios []Scenario
	Dates     [][]Jump // for each date of the calendar, the jumps at that date

	means []scenarioMeans // by target
}

// SituationOf returns the situation of a target.
func (l *Solution) SituationOf(t *structure.Target) *Situation {
	for _, of := range l.Situations {
		if len(of.Targets) == len(l.Targets) || slices.Contains(of.Targets, t) {
			return of
		}
	}
	return nil
}

// scenarioWeights returns decision diagram weights w, and a function set that updates w to the probabilities in one scenario of the
// situation.
func (l *Solution) scenarioWeights(of *Situation) (w *bdd.Weights, set func(*Scenario)) {
	if of.Blocks == nil {
		return l.Weights, func(*Scenario) {}
	}
	w, last := l.M.Weigh(l.Average), slices.MaxFunc(of.Blocks, func(a, b *structure.Block) int { return a.First - b.First })
	return w, func(s *Scenario) { w.Change(l.VarsIn(s), last.First) }
}

// Walk returns decision diagram weights and an iterator over the scenarios of the situation. The iterator updates the weights to each
// scenario before yielding it. It stops early if the context ends.
func (l *Solution) Walk(of *Situation) (*bdd.Weights, iter.Seq[*Scenario]) {
	w, set := l.scenarioWeights(of)
	return w, func(yield func(*Scenario) bool) {
		for i := range of.Scenarios {
			if set(&of.Scenarios[i]); !yield(&of.Scenarios[i]) || l.Ctx.Err() != nil {
				return
			}
		}
	}
}

// Unless returns, for each of functions, the probability that it is false, summed over the scenarios of the situation by their weights.
func (l *Solution) Unless(of *Situation, functions ...bdd.Ref) []float64 {
	means := make([]float64, len(functions))
	w, scenarios := l.Walk(of)
	for s := range scenarios {
		for i, f := range functions {
			means[i] += s.Weight * w.Prob(f).Q
		}
	}
	return means
}

// Sums are weighted sums of the basic figures of a target.
type Sums struct {
	Right, Up         bdd.Prob
	Wrong, Degraded   float64
	Outages, Complete float64 // per second: all outages, and those that lose all requests
}

// Add adds to x the figures of t, computed from the probabilities w and from exits, the frequency with which a function turns false. Shares
// of requests are multiplied by requests; shares of time and frequencies by time. Only the states in which within holds are counted.
func (x *Sums) Add(m *bdd.Manager, t *structure.Target, within bdd.Ref, w *bdd.Weights, exits func(bdd.Ref) float64, requests, time float64) {
	in := func(f bdd.Ref) bdd.Ref {
		if within == bdd.True {
			return f
		}
		return m.And(f, within)
	}
	x.Right.P, x.Right.Q = x.Right.P+requests*w.Prob(in(t.Right)).P, x.Right.Q+requests*w.Prob(in(t.Right.Not())).P
	x.Up.P, x.Up.Q = x.Up.P+time*w.Prob(in(t.Up)).P, x.Up.Q+time*w.Prob(in(t.Up.Not())).P
	x.Wrong += requests * w.Prob(in(t.Wrong)).P
	if t.Full != t.Up {
		x.Degraded += time * w.Diff(in(t.Up), t.Full)
	}
	if t.Counted {
		x.Outages, x.Complete = x.Outages+time*exits(in(t.Up)), x.Complete+time*exits(in(t.Serving))
	}
}

// scenarioMeans are the means of a target over its scenarios, with their errors.
type scenarioMeans struct {
	Sums
	withinTruncation             Sums    // the part of them in the states that a truncation follows
	error, upError               float64 // absolute, of the shares of requests and of time
	rateError, relativeRateError float64 // of frequencies: absolute, and relative
	olderEventsError             float64 // the part of error that is due to events of domains before the last one
}

// averageOverScenarios computes the mean figures of the situation's targets and stores them in of.means. If also is not nil, it is called
// once with the weights, and the function it returns is called in each scenario.
func (l *Solution) averageOverScenarios(of *Situation, also func(*bdd.Weights) func(*Scenario)) {
	of.means = make([]scenarioMeans, len(of.Targets))
	counted := slices.ContainsFunc(of.Targets, func(t *structure.Target) bool { return t.Counted })
	var moves structure.Moves
	w, scenarios := l.Walk(of)
	exits, visit := l.ExitRates(w, &moves), func(*Scenario) {}
	if also != nil {
		visit = also(w)
	}
	for s := range scenarios {
		if counted {
			moves = l.MovesOf(func(b *structure.Block) []renewal.Move { return s.Process(b).Moves })
		}
		for i, t := range of.Targets {
			if of.means[i].Add(l.M, t, bdd.True, w, exits, s.Weight, s.Weight); t.Truncation != nil {
				of.means[i].withinTruncation.Add(l.M, t, t.Truncation.Followed, w, exits, s.Weight, s.Weight)
			}
		}
		visit(s)
	}
}
