package renewal

import (
	"cmp"
	"errors"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/dist"
)

// Recovering returns the state probabilities and transition frequencies of the part a at each of times, which must increase.
// The part is in its steady state at time 0, and then recovers without failing again. a must have no absorbing state.
//
// Suppose an outage occurs ν times a second and leaves its j-th state at the time T(j). The probability of being in
// that state with an outage older than t is ν (E(T(j) - t)+ - E(T(j-1) - t)+), and such outages leave it ν P(T(j) > t)
// times a second (Cox, Renewal Theory, 1962, sec. 5.2).
func Recovering(a *model.Automaton, times []float64) ([]Process, error) {
	all := lists.Map(times, func(float64) Process { return Process{Pi: append([]float64{1}, make([]float64, len(a.States)-1)...)} })
	race := dist.Race(a.States[0].Laws())
	cycle := race.Mean / LongRun(a).Pi[0]
	for i, c := range a.States[0].Clocks {
		rate := race.Win[i] / cycle
		var laws []dist.Law
		before := make([]Tail, len(times))
		for at := c.To; at != 0; at = a.States[at].Clocks[0].To {
			laws = append(laws, a.States[at].Clocks[0].Law)
			tails, err := Tails(laws, times)
			if err != nil {
				return nil, err
			}
			for k, tail := range tails {
				p := &all[k]
				p.Pi[at] = rate * max(0, tail.Excess-before[k].Excess)
				p.Pi[0] = max(0, p.Pi[0]-p.Pi[at])
				// Net flow: a move on to the next state counts as a return to state 0 here, and is subtracted there.
				p.Moves = append(p.Moves, Move{From: at, Rate: rate * (tail.Survival - before[k].Survival)})
			}
			before = tails
		}
	}
	return all, nil
}

// A Tail describes a duration T beyond a time t.
type Tail struct {
	Survival float64 // P(T > t)
	Excess   float64 // E(T - t)+, s
}

// Tails returns the Tail of the sum of one or two independent durations with the given laws, at each of times, which must
// increase.
func Tails(laws []dist.Law, times []float64) (tails []Tail, err error) {
	survival := func(t float64) float64 {
		if len(laws) == 1 {
			return laws[0].Survival(t)
		}
		_, p, failed := dist.SumAt(laws, t)
		err = cmp.Or(err, failed)
		return p
	}
	breaks, end := []float64{0}, 0.0
	for _, l := range laws {
		var sums []float64
		for _, x := range append(dist.Breaks(l), l.Mean()) {
			for _, y := range breaks {
				sums = append(sums, x+y)
			}
		}
		breaks, end = append(breaks, sums...), end+l.SurvivalQuantile(1e-30)
		if len(laws) > 1 && len(breaks) > maxBreakpoints {
			return nil, errors.New("the recovery times have too many distinct values to be added up")
		}
	}
	tails = make([]Tail, len(times))
	excess := 0.0
	for k := len(times) - 1; k >= 0 && err == nil; k-- {
		t := times[k]
		if len(laws) == 1 && dist.Memoryless(laws[0]) {
			excess = laws[0].Mean() * survival(t)
		} else if t < end {
			more, _ := dist.Integrate(survival, t, end, breaks)
			excess, end = excess+more, t
		}
		tails[k] = Tail{survival(t), excess}
	}
	return tails, err
}

const maxBreakpoints = 100
