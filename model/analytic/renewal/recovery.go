package renewal

import (
	"cmp"
	"errors"

	"nines/model"
	"nines/model/dist"
)

// Recovering returns the state probabilities and transition frequencies of a component at each of times, which must
// increase. The component is in its steady state at time 0, and then recovers without failing again. a is the state
// machine of the component. Its state 0 is up, and no state may be absorbing. The error comes from Tails.
//
// An outage passes through stages, such as detection and repair. Suppose it occurs ν times a second, and stage j ends
// T(j) seconds after the failure. At time t (Cox, Renewal Theory, 1962, sec. 5.2):
//
//	probability of stage j       ν (E[max(0, T(j) - t)] - E[max(0, T(j-1) - t)])
//	frequency of leaving it      ν P(T(j) > t)
func Recovering(a *model.Automaton, times []float64) ([]Process, error) {
	all := make([]Process, len(times))
	for k := range all {
		all[k].Pi = make([]float64, len(a.States))
		all[k].Pi[operational] = 1
	}
	race := dist.Race(a.States[operational].Laws())
	// The mean cycle is the mean time to failure divided by the probability of being up.
	cycle := race.Mean / LongRun(a).Pi[operational]
	// A clock is a transition out of a state. Each clock of state 0 is one failure mode, and race.Win[i] is the
	// probability that mode i occurs first. Every other state has one clock, which leads to the next stage.
	for i, c := range a.States[operational].Clocks {
		rate := race.Win[i] / cycle        // ν
		var laws []dist.Law                // the stays of this outage so far
		before := make([]Tail, len(times)) // the tails of T(j-1)
		for at := c.To; at != operational; at = nextStage(a, at).To {
			laws = append(laws, nextStage(a, at).Law)
			tails, err := Tails(laws, times)
			if err != nil {
				return nil, err
			}
			for k, tail := range tails {
				p := &all[k]
				p.Pi[at] = rate * max(0, tail.Excess-before[k].Excess)
				p.Pi[operational] = max(0, p.Pi[operational]-p.Pi[at])
				// Record only the net flow out of this stage, as if it led straight to state 0. The net flows of all
				// stages add up to the frequency of completed recoveries.
				net := rate * (tail.Survival - before[k].Survival)
				p.Moves = append(p.Moves, Move{From: at, To: operational, Rate: net})
			}
			before = tails
		}
	}
	return all, nil
}

// A Tail describes a duration T beyond a time t.
type Tail struct {
	Survival float64 // P(T > t)
	Excess   float64 // the mean of max(0, T - t), in seconds
}

// maxBreakpoints limits the breakpoints of the quadrature for a sum of durations.
const maxBreakpoints = 100

// Tails returns P(T > t) and the mean of max(0, T - t) for each t in times, which must increase. T is the sum of one
// or two independent durations with the distributions in laws. It returns an error if two distributions have too many
// breakpoints, or if the distribution of their sum cannot be calculated.
func Tails(laws []dist.Law, times []float64) (tails []Tail, err error) {
	breaks, end, err := breaksAndEndOfSum(laws)
	if err != nil {
		return nil, err
	}
	// survival returns P(T > t). The quadrature cannot pass on an error, so survival stores the first one in err.
	survival := func(t float64) float64 {
		if len(laws) == 1 {
			return laws[0].Survival(t)
		}
		_, p, failed := dist.SumAt(laws, t)
		err = cmp.Or(err, failed)
		return p
	}

	// Integrate the survival function from the last time backward.
	tails = make([]Tail, len(times))
	excess := 0.0
	for k := len(times) - 1; k >= 0 && err == nil; k-- {
		t := times[k]
		if len(laws) == 1 && dist.Memoryless(laws[0]) {
			excess = laws[0].Mean() * survival(t)
		} else if t < end {
			more, _ := dist.Integrate(survival, t, end, breaks)
			excess += more
			// The next, earlier time needs only the integral up to this one.
			end = t
		}
		tails[k] = Tail{Survival: survival(t), Excess: excess}
	}
	return tails, err
}

// breaksAndEndOfSum describes the sum of independent durations with the distributions in laws. breaks lists the times
// at which its survival function may not be smooth, which are all sums of the breaks and means of the distributions.
// By the time end, the sum has almost surely ended. It returns an error if several distributions give more than
// maxBreakpoints breaks.
func breaksAndEndOfSum(laws []dist.Law) (breaks []float64, end float64, err error) {
	const negligibleProbability = 1e-30
	breaks = []float64{0}
	for _, l := range laws {
		var sums []float64
		for _, x := range append(dist.Breaks(l), l.Mean()) {
			for _, y := range breaks {
				sums = append(sums, x+y)
			}
		}
		breaks = append(breaks, sums...)
		end += l.SurvivalQuantile(negligibleProbability)
		if len(laws) > 1 && len(breaks) > maxBreakpoints {
			return nil, 0, errors.New("the recovery times have too many distinct values to be added up")
		}
	}
	return breaks, end, nil
}
