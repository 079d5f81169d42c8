package renewal

import (
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/dist"
)

// Unrepaired returns the state probabilities at time t of the part a if it is never repaired. The part stays in the failure
// mode that occurs first, and the failure may be detected later. seen labels each state with how it looks to the caller. If the
// undetected and detected states of a failure have the same label, the undetected state gets the probability of both.
func Unrepaired(a *model.Automaton, t float64, seen []int) []float64 {
	p := make([]float64, len(a.States))
	race := a.States[0].Laws()
	none, first := dist.RaceAt(race, t)
	p[0] = none
	for j, c := range a.States[0].Clocks {
		next := a.States[c.To].Clocks
		if len(next) == 0 || seen[next[0].To] == seen[c.To] {
			p[c.To] = first[j]
			continue
		}
		detect := next[0].Law
		p[c.To] = meanSinceFailure(race, j, t, detect, detect.Survival)
		p[next[0].To] = meanSinceFailure(race, j, t, detect, detect.CDF)
	}
	return p
}

// meanSinceFailure returns the mean of f(t - T), where T is the time at which race[j] fires first among the competing laws in
// race. Outcomes in which it has not fired first by t count as 0. f must be smooth between the breaks of law. The two halves of
// the range are measured from their outer ends, so that a delay much smaller than t is resolved.
func meanSinceFailure(race []dist.Law, j int, t float64, law dist.Law, f func(float64) float64) float64 {
	if isDiscrete(race[j]) {
		times := dist.Breaks(race[j])
		slices.Sort(times)
		total, before := 0.0, 0.0
		for _, at := range slices.Compact(times) {
			if at > t {
				break
			}
			_, by := dist.RaceAt(race, at)
			total += (by[j] - before) * f(t-at)
			before = by[j]
		}
		return total
	}
	early, late := lists.FlatMap(race, dist.Breaks), dist.Breaks(law)
	mirrored := func(breaks, backwards []float64) []float64 { // breaks, plus those measured backwards from t
		return slices.Concat(breaks, lists.Map(backwards, func(u float64) float64 { return t - u }))
	}
	half := max(0, t-race[j].Quantile(0)) / 2
	begin := dist.IntegrateFirst(race, j, t-half, func(s float64) float64 { return f(t - s) }, mirrored(early, late))
	end, _ := dist.Integrate(func(u float64) float64 { return dist.RaceDensity(race, j, t-u) * f(u) }, 0, half, mirrored(late, early))
	return begin + end
}
