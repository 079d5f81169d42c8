package renewal

import (
	"cmp"
	"math"
	"slices"
	"sync"

	"gonum.org/v1/gonum/mat"

	"nines/model/analytic/internal/lists"
	"nines/model/analytic/internal/value"
	"nines/model/dist"
)

// An Inspected is a part with any laws whose failures are only found by periodic inspections. Every repair begins at an
// inspection, so the starts of repairs are renewal points. With R the repair time, X the life after it and T the
// inspection interval, the next repair begins at the first inspection after R + X. At the time s after an inspection,
// the failure density, the probability of a hidden failure and the probability of being in repair are
//
//	1/C Σ h(nT + s)        1/C ∫ Σ h(nT + v) dv, v from 0 to s        1/C Σ P(R > nT + s)        n = 0, 1, ...
//
// where h is the density of R + X and C the mean number of intervals from one repair to the next (renewal-reward; Ross,
// Stochastic Processes, 1996, ch. 3).
type Inspected struct {
	Mean [3]float64 // probability that the part is up, has failed unnoticed, and is in repair

	life, repair                 dist.Law
	interval, repairsPerInterval float64                 // T in s, and 1/C
	cycleMesh                    *mesh                   // covers the range of R + X
	cycleDensity                 func(t float64) float64 // h
	cycleCDF                     func(t float64) float64 // P(R + X <= t)
	failureDensity               *table                  // Σ h(nT + s), for s within one interval
	failedSince                  func(s float64) float64 // the integral of failureDensity
	sumRules                     sync.Map                // *discreteGaussRule, by the number of terms
}

const (
	minAvailability  = 1e-4 // below this availability an Inspected loses too many digits
	densityTolerance = 1e-7 // how far the integral of h may be from 1
)

// NewInspected solves a part with the given laws of life and repair time. every is the inspection interval in seconds. It
// returns nil if life is discrete, the mesh would need too many panels, or the solution misses densityTolerance or
// minAvailability.
func NewInspected(life, repair dist.Law, every float64) *Inspected {
	if isDiscrete(life) {
		return nil
	}
	const tail = 1e-18
	r := &Inspected{life: life, repair: repair, interval: every, cycleDensity: life.Density}
	smooth := [2][]float64{} // the densities of life and repair are smooth between these times
	for i, l := range [...]dist.Law{life, repair} {
		smooth[i] = dist.Breaks(l)
		if begin := l.Quantile(0); math.IsInf(l.Density(begin), 1) {
			end := l.SurvivalQuantile(tail)
			for x := end; x > shortestPanel*end; x /= maxPanelRatio {
				smooth[i] = append(smooth[i], begin+x)
			}
		}
	}
	breaks := slices.Concat(smooth[:]...)
	for i, l := range [...]dist.Law{repair, life} {
		for _, kink := range dist.Kinks(l) {
			for _, x := range smooth[i] {
				breaks = append(breaks, kink+x)
			}
		}
	}
	r.cycleMesh = newMesh(panels(life.SurvivalQuantile(tail)+repair.SurvivalQuantile(tail), maxPanelRatio, math.Inf(1), breaks))
	for i := range breaks {
		breaks[i] = math.Mod(breaks[i], every)
	}
	period := newMesh(panels(every, maxPanelRatio, every/4, breaks))
	if len(r.cycleMesh.panelEnds) > maxPanels || len(period.panelEnds) > maxPanels {
		return nil
	}
	if isDiscrete(repair) {
		r.cycleDensity, r.cycleCDF = delayed(life.Density, repair), delayed(life.CDF, repair)
	} else {
		r.cycleDensity = r.cycleMesh.convolution(life.Density, repair.Density).at
		r.cycleCDF = r.cycleMesh.tabulate(r.cycleMesh.integral(r.cycleDensity)).at
	}
	r.failureDensity = period.tabulate(func(s float64) float64 { return r.sumOverDates(r.cycleDensity, s) })
	r.failedSince = period.integral(r.failureDensity.at)
	r.Mean = [3]float64{life.Mean(), period.integral(r.failedSince)(every), repair.Mean()}
	cycle := r.Mean[0] + r.Mean[1] + r.Mean[2]
	r.repairsPerInterval = every / cycle
	if scaled(r.Mean[:], 1/cycle); !(math.Abs(r.failedSince(every)-1) <= densityTolerance) || r.Mean[0] < minAvailability {
		return nil
	}
	return r
}

// FromStart returns the transient solution for a part that is new at time 0 and first inspected at the time first. The returned
// function gives the probabilities p of up, hidden failure and repair just before t and, if rate is set, the failure intensity
// fails.
//
// Let u(k) be the probability that a repair begins at the k-th inspection d(k). The part fails within (a, b], between
// two inspections, with probability P(a < X <= b) + Σ u(k) P(a < d(k) + R + X <= b), and it is in repair with
// probability Σ u(k) P(d(k) + R > t).
func (r *Inspected) FromStart(first float64) func(t float64, rate bool) (p [3]float64, fails float64) {
	end := r.cycleMesh.panelEnds[len(r.cycleMesh.panelEnds)-1]
	var begun, before []float64 // by inspection j: u(j), and Σ u(k) P(d(k) + R + X <= d(j)) over k < j
	sum := func(t float64, dates int) float64 {
		total := 0.0
		for k, u := range begun[:dates] {
			total += u * r.cycleCDF(min(end, t-first-float64(k)*r.interval))
		}
		return total
	}
	failed := func(t float64, dates int) float64 { // probability of a failure between the last of so many inspections and t
		if dates == 0 {
			return r.life.CDF(t)
		}
		last := first + float64(dates-1)*r.interval
		p := r.life.CDF(t) - r.life.CDF(last)
		if r.life.Survival(last) < 0.5 {
			p = r.life.Survival(last) - r.life.Survival(t)
		}
		return max(0, p+sum(t, dates)-before[dates-1])
	}
	return func(t float64, rate bool) (p [3]float64, fails float64) {
		dates := max(0, int(math.Ceil((t-first)/r.interval-1e-12)))
		for k := len(begun); k < dates; k++ {
			date := first + float64(k)*r.interval
			u := failed(date, k)
			before = append(before, sum(date, k))
			begun = append(begun, u)
		}
		p[1] = failed(t, dates)
		for k := dates - 1; k >= 0; k-- {
			left := r.repair.Survival((t - first - float64(k)*r.interval) * (1 - 1e-12))
			if p[2] += begun[k] * left; left < 1e-20 {
				break
			}
		}
		p[0] = max(0, 1-p[1]-p[2])
		if rate {
			fails = r.life.Density(t)
			for k, u := range begun[:dates] {
				if since := t - first - float64(k)*r.interval; since < end {
					fails += u * r.cycleDensity(since)
				}
			}
		}
		return p, fails
	}
}

// At returns the long-run probabilities of up, hidden failure and repair just before the time s after an inspection,
// and the intensities of failure and recovery. Recoveries at fixed times are listed by Ends instead.
func (r *Inspected) At(s float64) (p [3]float64, fails, recovers float64) {
	s -= 1e-12 * s
	p[1], p[2] = r.repairsPerInterval*r.failedSince(s), r.repairsPerInterval*r.sumOverDates(r.repair.Survival, s)
	p[0] = max(0, 1-p[1]-p[2])
	return p, r.repairsPerInterval * r.failureDensity.at(s), r.repairsPerInterval * r.sumOverDates(r.repair.Density, s)
}

// An End is a time at which repairs with a discrete law finish.
type End struct {
	After float64 // s after an inspection, at most one interval
	Share float64 // the fraction of the repairs in progress that finish at this time
}

// Ends lists the ends of repairs within one interval; it is nil unless the repair law is discrete.
func (r *Inspected) Ends() []End {
	if !isDiscrete(r.repair) {
		return nil
	}
	var shares value.Sums[float64] // by the time after an inspection
	times := dist.Breaks(r.repair)
	for _, d := range times {
		if d > 0 {
			shares.Add(cmp.Or(math.Mod(d, r.interval), r.interval), r.repairsPerInterval/float64(len(times)))
		}
	}
	ends := lists.Tabulate(len(shares.Keys), func(i int) End { return End{shares.Keys[i], shares.Totals[i]} })
	for i := range ends {
		p, _, _ := r.At(ends[i].After)
		if ends[i].Share /= p[2]; ends[i].Share > 1-1e-9 { // all repairs, up to rounding
			ends[i].Share = 1
		}
	}
	return ends
}

// sumOverDates returns the sum of f(first + nT) for n = 0, 1, ..., where T is the inspection interval, up to the end of
// r.cycleMesh. f must be smooth on the panels of that mesh.
func (r *Inspected) sumOverDates(f func(float64) float64, first float64) float64 {
	sum, n := 0.0, 0 // n terms lie before the current panel
	for _, end := range r.cycleMesh.panelEnds[1:] {
		next := max(n, int(math.Floor((end-first)/r.interval))+1)
		if next-n <= meshPoints {
			for ; n < next; n++ {
				sum += f(first + float64(n)*r.interval)
			}
			continue
		}
		rule, known := r.sumRules.Load(next - n)
		if !known {
			rule = newSumRule(next - n)
			r.sumRules.Store(next-n, rule)
		}
		for _, x := range rule.(*discreteGaussRule) {
			sum += x.weight * f(first+(float64(n)+x.at)*r.interval)
		}
		n = next
	}
	return sum
}

// A discreteGaussRule is the Gaussian quadrature for sums over 0, 1, ..., n-1. Its orthogonal polynomials are the discrete
// Chebyshev polynomials (Gautschi, Orthogonal Polynomials, 2004, sec. 1.5.2).
type discreteGaussRule [meshPoints]struct{ at, weight float64 }

func newSumRule(count int) *discreteGaussRule {
	n, jacobi := float64(count), mat.NewSymDense(meshPoints, nil)
	for i := range meshPoints {
		if jacobi.SetSym(i, i, (n-1)/2); i > 0 {
			k := float64(i)
			jacobi.SetSym(i-1, i, k/2*math.Sqrt((n-k)*(n+k)/(4*k*k-1)))
		}
	}
	var eigen mat.EigenSym
	var vectors mat.Dense
	eigen.Factorize(jacobi, true)
	eigen.VectorsTo(&vectors)
	rule := new(discreteGaussRule)
	for i, x := range eigen.Values(nil) {
		rule[i].at, rule[i].weight = x, n*vectors.At(0, i)*vectors.At(0, i)
	}
	return rule
}
