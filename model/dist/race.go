package dist

import "math"

// An Outcome is the result of a race between clocks. A clock is a random duration, and fires when it ends.
type Outcome struct {
	Win  []float64 // for each clock, the probability that it fires first
	Mean float64   // the mean time until the first clock fires, in seconds
}

// Race returns the outcome of a race between independent clocks that all start at 0 and have the given distributions.
// On a tie, the clock with the lowest index wins. A race without clocks lasts forever.
//
// Let T_i be the duration of clock i. To win, clock i must fire while all other clocks are still running. If T_i has
// the density f_i, the probability of that is
//
//	∫ f_i(t) Π_{j≠i} P(T_j > t) dt
//
// If T_i is discrete, ties are possible, and the probability is a sum over the values t of T_i:
//
//	Σ P(T_i = t) Π_{j<i} P(T_j > t) Π_{j>i} P(T_j >= t)
//
// The integral has a closed form if there is only one clock, or if all are exponential. Otherwise Integrate calculates
// it separately for each clock.
//
// The relative error is 1e-12 for probabilities down to 1e-300, plus the error of the distributions. That holds at any
// scale, if the coefficients of variation are above 1e-3 and the Weibull and gamma shapes are above 0.1.
//
// With n smooth distributions, a race takes about n² times 50 µs. An empirical distribution takes 2 µs for each sample.
func Race(laws []Law) Outcome {
	_, win := RaceAt(laws, math.Inf(1))
	return Outcome{Win: win, Mean: meanOfFirst(laws)}
}

// RaceAt returns the state of a Race at time t. survive is the probability that no clock has fired yet, and win[i] is
// the probability that clock i has fired first.
func RaceAt(laws []Law, t float64) (survive float64, win []float64) {
	survive = RaceSurvival(laws, t)
	if rate, ok := totalRate(laws); ok {
		fired := Exponential{MeanTime: 1 / rate}.CDF(t) // the probability that some clock has fired
		for _, l := range laws {
			win = append(win, fired/l.Mean()/rate) // each clock wins in proportion to its rate
		}
		return survive, win
	}
	var breaks []float64
	if len(laws) > 1 { // A single clock needs no integral.
		breaks = allBreaks(laws)
	}
	for i := range laws {
		win = append(win, winBy(laws, i, t, breaks))
	}
	return survive, win
}

// winBy returns the probability that clock i fires first, and does so by time t. The clocks are independent timers
// that start at 0 and have the distributions in laws. breaks holds the Breaks of all clocks, for Integrate.
func winBy(laws []Law, i int, t float64, breaks []float64) float64 {
	if len(laws) == 1 {
		return laws[0].CDF(t)
	}
	if isDiscrete(laws[i]) {
		return discreteWinBy(laws, i, t)
	}
	one := func(float64) float64 { return 1 }
	return IntegrateFirst(laws, i, min(t, horizon(laws)), one, breaks) // with f = 1, this is the probability of winning
}

// discreteWinBy returns the probability that the duration laws[i] is the shortest of the independent durations in
// laws, and is at most t. laws[i] must take one of several equally likely values. On a tie, the lowest index wins.
func discreteWinBy(laws []Law, i int, t float64) float64 {
	before, after := laws[:i], laws[i+1:]
	times := Breaks(laws[i]) // for a discrete distribution, these are its values
	win := zeroOrNaN(t)      // 0, unless t is NaN
	for _, at := range times {
		if at <= t {
			// On a tie, clock i loses to the clocks before it, and beats those after it.
			win += RaceSurvival(before, at) * probAllAtLeast(after, at) / float64(len(times))
		}
	}
	return win
}

// IntegrateFirst returns the integral of f(x) * RaceDensity(laws, i, x) for x from 0 to t. The distribution laws[i]
// must be continuous. breaks holds the break points for Integrate.
func IntegrateFirst(laws []Law, i int, t float64, f func(t float64) float64, breaks []float64) float64 {
	// A Shifted duration cannot end before the time After, and its density may be infinite right at that time.
	// Integrate handles such a singularity only at 0. So integrate over the time since After.
	law := laws[i]
	start := 0.0
	if l, shifted := law.(Shifted); shifted {
		law = l.Law
		start = l.After
	}
	breaksFromStart := make([]float64, len(breaks))
	for j, b := range breaks {
		breaksFromStart[j] = b - start
	}
	integrand := func(sinceStart float64) float64 {
		x := start + sinceStart
		// Clock i fires at x, and the other clocks are still running.
		return law.Density(sinceStart) * RaceSurvival(laws[:i], x) * RaceSurvival(laws[i+1:], x) * f(x)
	}
	integral, _ := Integrate(integrand, 0, max(t-start, 0), breaksFromStart)
	return integral
}

// meanOfFirst returns the mean of the minimum of independent durations, or +Inf if there are none.
func meanOfFirst(laws []Law) float64 {
	if len(laws) == 0 {
		return math.Inf(1)
	}
	if len(laws) == 1 {
		return laws[0].Mean()
	}
	if rate, ok := totalRate(laws); ok {
		return 1 / rate
	}
	// The mean of a duration is the integral of its survival function.
	survival := func(t float64) float64 { return RaceSurvival(laws, t) }
	mean, _ := Integrate(survival, 0, horizon(laws), allBreaks(laws))
	return mean
}

// totalRate returns the sum of the hazard rates. ok is false unless all distributions are exponential.
func totalRate(laws []Law) (rate float64, ok bool) {
	for _, l := range laws {
		e, exponential := l.(Exponential)
		if !exponential {
			return 0, false
		}
		rate += 1 / e.MeanTime
	}
	return rate, true
}

// horizon returns a time by which at least one of the independent durations in laws has ended, except with a
// probability of at most 1e-300.
func horizon(laws []Law) float64 {
	end := math.Inf(1)
	for _, l := range laws {
		end = min(end, l.SurvivalQuantile(1e-300))
	}
	return end
}

// RaceSurvival returns the probability that all the independent durations in laws are longer than t.
func RaceSurvival(laws []Law, t float64) float64 {
	s := 1.0
	for _, l := range laws {
		s *= l.Survival(t)
	}
	return s
}

// RaceDensity returns the probability density that the duration laws[i] ends at time t, and is the first of the
// independent durations in laws to end.
func RaceDensity(laws []Law, i int, t float64) float64 {
	return laws[i].Density(t) * RaceSurvival(laws[:i], t) * RaceSurvival(laws[i+1:], t)
}

// probAllAtLeast returns the probability that all the independent durations in laws are at least t. Unlike
// RaceSurvival, it allows a duration to be exactly t.
func probAllAtLeast(laws []Law, t float64) float64 {
	s := 1.0
	for _, l := range laws {
		at := t
		if isDiscrete(l) {
			at = math.Nextafter(t, math.Inf(-1)) // just before t, so that an atom at t counts as surviving
		}
		s *= l.Survival(at)
	}
	return s
}

// isDiscrete reports whether l is a discrete distribution: all its probability is on single times, and it has no
// density.
func isDiscrete(l Law) bool { return l.Family().Continuity == Discrete }
