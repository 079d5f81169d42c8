// Package renewal solves a single part with any laws of failure and repair: in the long run, over a mission without
// repair, and over time with repair by the renewal equation. It also solves inspected parts and standbys of ageing
// spares, and has the quadrature (Schedule) for means over time. METHODS.md has the formulas.
package renewal

import (
	"math"
	"slices"

	"nines/model/analytic/internal/lists"

	"gonum.org/v1/gonum/mat"

	"nines/model"
	"nines/model/dist"
)

const (
	maxKinks     = 24
	maxCycles    = 40   // the renewal equation is solved over at most this many mean cycle lengths
	sumTolerance = 1e-9 // a solution is rejected if the sum of its probabilities differs from 1 by more than this
)

// A Solution gives the state probabilities of a repaired part over time, for any laws. The part is new at time 0 and is
// renewed with the density h(t), which solves the renewal equation
//
//	h(t) = f(t) + ∫ h(u) f(t-u) du, u from 0 to t,
//
// where f is the density of the time between two renewals. The probability of state i is c_i(t) + ∫ h(u) c_i(t-u) du,
// where c_i(x) is the probability of being in state i at the age x without having been renewed (Cox, Renewal Theory,
// 1962, ch. 4 and 7). The equation is solved panel by panel by collocation.
type Solution struct {
	*mesh
	part           *model.Automaton
	failures       []dist.Law                  // the competing laws of the first state
	Kinks          []float64                   // times at which the probabilities are not smooth
	stateAtAge     []func(age float64) float64 // by state i: c_i in the equation above
	cycleDensity   *table                      // f, the density of the time between two renewals
	renewalDensity *table                      // h, the solution of the renewal equation
}

// Solve solves the renewal equation of the part a up to the time end, or over maxCycles mean cycles if that is shorter. It
// returns nil if a time to failure is discrete or the mesh would need too many panels.
func Solve(a *model.Automaton, end float64) *Solution {
	race := a.States[0].Laws()
	if slices.ContainsFunc(race, isDiscrete) {
		return nil
	}
	mean, breaks, kinks := dist.Race(race).Mean, lists.FlatMap(race, dist.Breaks), append([]float64{0}, lists.FlatMap(race, dist.Kinks)...)
	for _, s := range a.States[1:] {
		for _, clock := range s.Clocks {
			mean += clock.Law.Mean()
			breaks = append(breaks, dist.Breaks(clock.Law)...)
			kinks = withPairSums(kinks, dist.Kinks(clock.Law), end)
		}
	}
	end = min(end, maxCycles*mean)
	for range 3 { // kinks recur after each further recovery
		kinks = withPairSums(kinks, kinks, end)
	}
	m := newMesh(panels(end, maxPanelRatio, mean/2, append(breaks, kinks...)))
	if len(m.panelEnds) > maxPanels {
		return nil
	}
	r := &Solution{mesh: m, part: a, failures: race, Kinks: kinks}
	r.tabulateCycle()
	r.solveRenewalEquation()
	return r
}

// withPairSums returns the values in some together with every sum x+y < end, for x in some and y in others. The result is
// sorted, has no duplicates and is cut to the maxKinks smallest values.
func withPairSums(some, others []float64, end float64) []float64 {
	all := slices.Clone(some)
	for _, x := range some {
		for _, y := range others {
			if x+y < end {
				all = append(all, x+y)
			}
		}
	}
	slices.Sort(all)
	all = slices.Compact(all)
	return all[:min(len(all), maxKinks)]
}

// tabulateCycle computes r.stateAtAge and r.cycleDensity. Each failure mode is a sequence of states, and each state adds one
// convolution.
func (r *Solution) tabulateCycle() {
	states := r.part.States
	r.stateAtAge = make([]func(float64) float64, len(states))
	r.stateAtAge[0] = func(x float64) float64 { return dist.RaceSurvival(r.failures, x) }
	var renewals []func(float64) float64 // by failure mode: the density of the renewal that ends it
	for j, clock := range states[0].Clocks {
		at, entering := clock.To, func(x float64) float64 { return dist.RaceDensity(r.failures, j, x) }
		for ; at != 0 && len(states[at].Clocks) > 0; at = states[at].Clocks[0].To {
			law := states[at].Clocks[0].Law
			if r.stateAtAge[at] = r.convolution(entering, law.Survival).at; isDiscrete(law) {
				entering = r.tabulate(delayed(entering, law)).at
			} else {
				entering = r.convolution(entering, law.Density).at
			}
		}
		if at == 0 {
			renewals = append(renewals, entering)
		} else { // an absorbing state
			r.stateAtAge[at] = r.convolution(entering, func(float64) float64 { return 1 }).at
		}
	}
	r.cycleDensity = r.tabulate(func(x float64) float64 {
		return lists.Sum(renewals, func(density func(float64) float64) float64 { return density(x) })
	})
}

// solveRenewalEquation computes r.renewalDensity panel by panel. Once the earlier panels are known, the equation at the nodes
// of a panel is a linear system for the Chebyshev coefficients of that panel.
func (r *Solution) solveRenewalEquation() {
	r.renewalDensity = r.newTable()
	for p := range r.renewalDensity.panels {
		equations, known := mat.NewDense(meshNodes, meshNodes, nil), make([]float64, meshNodes)
		for k := range known {
			t, row := r.time(p, chebyshevNode(k)), equations.RawRowView(k)
			known[k] = r.cycleDensity.at(t)
			addChebyshev(row, chebyshevNode(k), 1)
			r.convolve(t, func(u, rest, weight float64) {
				if kernel := weight * r.cycleDensity.at(rest); u <= r.panelEnds[p] {
					known[k] += kernel * r.renewalDensity.at(u)
				} else {
					_, place := r.locate(u)
					addChebyshev(row, place, -kernel)
				}
			})
		}
		// If the system is singular the probabilities do not add up to 1, which At checks.
		_ = mat.NewVecDense(meshNodes, r.renewalDensity.panels[p][:]).SolveVec(equations, mat.NewVecDense(meshNodes, known))
	}
}

// addChebyshev adds to each row[j] the j-th Chebyshev polynomial at a place of a panel, times weight.
func addChebyshev(row []float64, place, weight float64) {
	x := 2*place - 1
	current, previous := weight, weight*x
	for j := range row {
		row[j] += current
		current, previous = 2*x*current-previous, current
	}
}

// At returns the state probabilities p at time t. If rates is set, ringing holds the failure intensity of each failure mode.
// Both are nil if the probabilities do not add up to 1, or if t lies beyond the solved range and the probabilities had not
// reached the steady state by its end.
func (r *Solution) At(t float64, rates bool) (p, ringing []float64) {
	if end := r.panelEnds[len(r.panelEnds)-1]; t > end {
		rest := LongRun(r.part).Pi
		p, ringing = r.At(end, rates)
		for i := range p {
			if math.Abs(p[i]-rest[i]) > sumTolerance {
				return nil, nil
			}
		}
		if p != nil {
			p = rest
		}
		return p, ringing
	}
	var ages, shares []float64 // quadrature over the time since the last renewal
	r.convolve(t, func(u, age, share float64) {
		ages, shares = append(ages, age), append(shares, share*r.renewalDensity.at(u))
	})
	mean := func(f func(age float64) float64) float64 {
		sum := 0.0
		for i, age := range ages {
			sum += shares[i] * f(age)
		}
		return f(t) + sum
	}
	p = make([]float64, len(r.stateAtAge))
	all := 0.0
	for i, c := range r.stateAtAge {
		if c != nil {
			p[i] = max(0, mean(c))
			all += p[i]
		}
	}
	if !(math.Abs(all-1) <= sumTolerance) {
		return nil, nil
	}
	if rates {
		ringing = lists.Tabulate(len(r.failures), func(i int) float64 {
			return mean(func(age float64) float64 { return dist.RaceDensity(r.failures, i, age) })
		})
	}
	return scaled(p, 1/all), ringing
}

// isDiscrete reports whether a law has no density.
func isDiscrete(l dist.Law) bool { return l.Family().Continuity == dist.Discrete }
