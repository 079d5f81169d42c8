package renewal

import (
	"gonum.org/v1/gonum/floats"

	"nines/model"
	"nines/model/analytic/internal/lists"
	"nines/model/dist"
)

// A Process describes the steady state of a stochastic process: the probability Pi of each state and the frequency of each
// transition.
type Process struct {
	Pi    []float64
	Moves []Move
}

// A Move is a transition between two states, with its frequency per second.
type Move struct {
	From, To int
	Rate     float64
}

// Leaving returns how often per second the process leaves a state.
func (p Process) Leaving(state int) float64 {
	return p.rateOf(func(m Move) bool { return m.From == state })
}

// Entering returns how often per second the process enters a state.
func (p Process) Entering(state int) float64 {
	return p.rateOf(func(m Move) bool { return m.To == state })
}

func (p Process) rateOf(is func(Move) bool) float64 {
	return lists.Sum(lists.Filter(p.Moves, is), func(m Move) float64 { return m.Rate })
}

// LongRun solves the automaton as a semi-Markov process that is renewed
// whenever it comes back to state 0: the probability of a state is its visits
// per cycle times its mean stay, over the mean cycle (Ross, Stochastic
// Processes, 1996, sec. 4.8). Where a state that is never left can be reached,
// all the probability ends in such states.
//
// Everything is a sum of positive terms: small probabilities keep the relative
// accuracy of dist.Race.
func LongRun(a *model.Automaton) Process {
	n := len(a.States)
	visits, stays, ends := make([]float64, n), make([]float64, n), make([]float64, n) // per cycle
	visits[0] = 1
	cycle, ended := 0.0, 0.0 // sums of stays and ends
	var moves []Move
	for i := range a.States {
		clocks := a.States[i].Clocks
		if len(clocks) == 0 {
			ends[i] = visits[i]
			ended += ends[i]
			continue
		}
		race := dist.Race(a.States[i].Laws())
		stays[i] = visits[i] * race.Mean
		cycle += stays[i]
		_, lasting := sojournChances(a, i)
		for j, c := range clocks {
			if c.To > i {
				visits[c.To] += visits[i] * race.Win[j]
			}
			to, rate := c.To, visits[i]*lasting*race.Win[j]
			for {
				fleeting, lasting := sojournChances(a, to)
				if ends := rate * lasting; ends > 0 && i != to {
					moves = append(moves, Move{i, to, ends})
				}
				if rate *= fleeting; !(rate > 0) {
					break
				}
				to = a.States[to].Clocks[0].To // pass through a state of zero duration
			}
		}
	}
	if ended > 0 {
		return Process{Pi: scaled(ends, 1/ended)}
	}
	for i := range moves {
		moves[i].Rate /= cycle
	}
	return Process{scaled(stays, 1/cycle), moves}
}

// sojournChances returns the probabilities that a visit to state takes zero time (fleeting) and positive time (lasting). A
// visit to state 0, in which the part is fully operational, always takes positive time.
func sojournChances(a *model.Automaton, state int) (fleeting, lasting float64) {
	clocks := a.States[state].Clocks
	if state == 0 || len(clocks) == 0 {
		return 0, 1
	}
	return clocks[0].Law.CDF(0), clocks[0].Law.Survival(0)
}

// scaled multiplies xs by a factor, in place, and returns it.
func scaled(xs []float64, by float64) []float64 { return floats.ScaleTo(xs, by, xs) }
