package process

import (
	"context"
	"fmt"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/coupled"
	"nines/model/analytic/renewal"
	"nines/model/dist"
	"nines/model/markov"
)

// A Part is a single part that interacts with no other, and fails and is repaired by any laws.
type Part struct{ *sharedProcess }

// A sharedProcess is shared by all parts that behave alike, so that they are solved once.
type sharedProcess struct {
	markovian
	onePart     // any one of the parts that share the process
	solution    *renewal.Solution
	solvedUntil float64 // s; 0: renewal.Solve has not been called
	kinds       *Kinds
}

// Kinds lets the parts and standbys of a system that behave alike share one solution.
type Kinds struct {
	behaviours     map[string]*sharedProcess
	spareSolvers   map[string]func() *renewal.Spares
	renewalsSolved int // calls of renewal.Solve so far
}

// NewKinds returns a Kinds that knows no process yet.
func NewKinds() *Kinds {
	return &Kinds{behaviours: map[string]*sharedProcess{}, spareSolvers: map[string]func() *renewal.Spares{}}
}

// maxRenewalKinds limits how many renewal equations are solved. Beyond it, parts that do not age use a phase-type approximation.
const maxRenewalKinds = 8

// NewPart returns the process of sys.Parts[index]. seen maps each state of the part's automaton to a value of the process. long is the
// steady-state solution.
func (k *Kinds) NewPart(sys *model.System, index int, seen []int, long renewal.Process) *Part {
	p := &sys.Parts[index]
	key := fmt.Sprintf("%v %v %#v", p.Static, seen, p.Automaton)
	if k.behaviours[key] == nil {
		build := func(ctx context.Context) (*Chain, error) {
			chain, err := coupled.New(model.Alone(sys, index), nil, markov.Options{Context: ctx})
			if err != nil {
				return nil, err
			}
			c := newChain(chain, func(state int) int { return seen[chain.State(state)[0]] })
			c.Single = true
			return c, nil
		}
		k.behaviours[key] = &sharedProcess{markovian: markovian{longRun: long, build: build}, onePart: onePart{p, &p.Automaton, seen}, kinds: k}
	}
	return &Part{k.behaviours[key]}
}

// Course implements Process.Course. It solves the Markov chain if no law is approximated by phases. Otherwise it uses the closed form for a
// part that is never repaired, or the renewal equation for one that is. If that fails, it falls back on the approximate chain.
func (p *Part) Course(ctx context.Context, times []float64, rates bool) (*Course, error) {
	c, err := p.Chain(ctx)
	if err != nil {
		return nil, err
	}
	if len(c.Phases) > 0 {
		if h := p.exactCourse(times, rates); h != nil {
			return h, nil
		}
	}
	return p.markovian.Course(ctx, times, rates)
}

// exactCourse computes the transient solution at times from the part's laws, without a phase-type approximation. It returns nil if it
// cannot.
func (p *Part) exactCourse(times []float64, rates bool) *Course {
	a := &p.part.Automaton
	race := a.States[0].Laws()
	at := func(t float64, rates bool) (states, intensities []float64) {
		for i := 0; rates && i < len(race); i++ {
			intensities = append(intensities, dist.RaceDensity(race, i, t))
		}
		return renewal.Unrepaired(a, t, p.valueOfState), intensities
	}
	if p.part.Automaton.Renews() {
		solution := p.solve(times[len(times)-1])
		if solution == nil {
			return nil
		}
		at = solution.At
	}
	h := &Course{Exact: true}
	for _, t := range times {
		states, intensities := at(t, rates)
		if states == nil {
			return nil
		}
		p.extend(h, len(p.longRun.Pi), states, intensities)
	}
	return h
}

// solve returns the solution of the renewal equation up to end, or nil if there is none.
func (p *Part) solve(end float64) *renewal.Solution {
	if end > p.solvedUntil && (p.chain.Ageing || p.kinds.renewalsSolved < maxRenewalKinds) {
		p.solution, p.solvedUntil = renewal.Solve(&p.part.Automaton, end), end
		p.kinds.renewalsSolved++
	}
	return p.solution
}

func (p *Part) Kinks(end float64) ([]float64, bool) {
	if !p.part.Automaton.Renews() {
		laws := lists.FlatMap(p.part.Automaton.States, func(s model.State) []dist.Law { return s.Laws() })
		return lists.FlatMap(laws, dist.Breaks), true
	}
	if p.chain == nil || len(p.chain.Phases) == 0 {
		return nil, true
	}
	solution := p.solve(end)
	if solution == nil {
		return nil, false
	}
	return solution.Kinks, true
}
