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
// T(j) seconds after the failure. An outage that began s seconds before time 0 has not finished stage j at time t if
// T(j) > s + t. Integrating over s gives these values at time t (Cox, Renewal Theory, 1962, sec. 5.2):
//
//	probability of stage j or an earlier one    ν E[max(0, T(j) - t)]
//	frequency of leaving stage j                ν P(T(j) > t)
//
// The returned Moves all lead straight to state 0. The rate of a move is the net flow out of its stage, which is the
// frequency of leaving the stage minus the frequency of entering it. These rates add up to the frequency of completed
// recoveries.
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
		rate := race.Win[i] / cycle          // ν
		var laws []dist.Law                  // the durations of the stages so far
		previous := make([]Tail, len(times)) // the tails for the end of the previous stage
		for stage := c.To; stage != operational; stage = nextStage(a, stage).To {
			laws = append(laws, nextStage(a, stage).Law)
			tails, err := Tails(laws, times) // the tails of T(j), the end of this stage
			if err != nil {
				return nil, err
			}
			for k, tail := range tails {
				p := &all[k]
				p.Pi[stage] = rate * max(0, tail.Excess-previous[k].Excess)
				p.Pi[operational] = max(0, p.Pi[operational]-p.Pi[stage])
				netFlow := rate * (tail.Survival - previous[k].Survival)
				p.Moves = append(p.Moves, Move{From: stage, To: operational, Rate: netFlow})
			}
			previous = tails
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

	// The excess at t is the integral of the survival function from t to end. Go through the times backward, so that
	// each time only adds one more piece to the integral.
	tails = make([]Tail, len(times))
	excess := 0.0
	integratedFrom := end // excess is the integral from this time to end
	for k := len(times) - 1; k >= 0 && err == nil; k-- {
		t := times[k]
		if len(laws) == 1 && dist.Memoryless(laws[0]) { // an exponential time has a closed form
			excess = laws[0].Mean() * survival(t)
		} else if t < integratedFrom {
			piece, _ := dist.Integrate(survival, t, integratedFrom, breaks)
			excess += piece
			integratedFrom = t
		}
		tails[k] = Tail{Survival: survival(t), Excess: excess}
	}
	return tails, err
}

// breaksAndEndOfSum prepares to integrate the survival function of a sum of independent durations, which have the
// distributions in laws. breaks lists the times at which that function may not be smooth. Beyond the time end, the
// function is negligible. It returns an error if several distributions give more than maxBreakpoints breaks.
func breaksAndEndOfSum(laws []dist.Law) (breaks []float64, end float64, err error) {
	const negligibleProbability = 1e-30
	breaks = []float64{0}
	for _, l := range laws {
		// Add each break point of l, and its mean, to each break point so far.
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
