package renewal

import (
	"cmp"
	"math"
	"slices"

	"nines/model/analytic/internal/lists"
	"nines/model/analytic/internal/memo"

	"nines/model/dist"
)

// Spares is a standby whose members take over instantly, in order, and are never repaired. Their lives X may follow any
// laws. A waiting member ages at the speed v: 0 if it is cold, 1 if it is hot. So the first i members have failed at
//
//	T(i) = T(i-1) + max(0, X(i) - v T(i-1)),  T(1) = X(1)
//
// and with g the density of T(i-1) and f and F those of X(i)
//
//	P(T(i) <= t) = ∫ g(u) F(vt + (1-v)(t-u)) du,  u from 0 to t,
//
// For cold spares this is a convolution (Barlow, Proschan, Mathematical Theory of Reliability, 1965, ch. 6). The
// relative error is 1e-10.
type Spares struct {
	Kinks []float64 // s; the survival function is smooth between these times

	delay         float64                 // s; the sum of the fixed lives and failure-free times of cold members
	totalLifetime *lifetime               // T of all members, without the delay; nil if all lives are fixed
	median        float64                 // s, roughly; the CDF is computed before it, the survival function after it
	table         func(t float64) float64 // interpolates smallerTail up to totalLifetime.end(); nil for a single member
}

// A lifetime is the law of the life of one member, or of the time until several members have failed.
type lifetime struct {
	density, cdf, survival func(t float64) float64
	timeScales             []float64 // rough quantiles, from the left tail to the right one
	kinks                  []float64 // positive times at which the density is not smooth
}

// newLifetime returns the lifetime of a member that fails at the earliest of the competing failure times in race.
func newLifetime(race []dist.Law) *lifetime {
	l := &lifetime{survival: func(t float64) float64 { return dist.RaceSurvival(race, t) }}
	l.density = func(t float64) (sum float64) {
		for i := range race {
			sum += dist.RaceDensity(race, i, t)
		}
		return sum
	}
	l.cdf = func(t float64) (sum float64) {
		rest := 1.0
		for _, law := range race {
			sum += rest * law.CDF(t)
			rest *= law.Survival(t)
		}
		return sum
	}
	for _, p := range [...]float64{1e-300, 1e-100, 1e-30, 1e-10, 1e-3, 0.05, 0.25, 0.5} {
		first, last := math.Inf(1), math.Inf(1)
		for _, law := range race {
			first, last = min(first, law.Quantile(p)), min(last, law.SurvivalQuantile(p))
		}
		l.timeScales = append(l.timeScales, first, last)
	}
	slices.Sort(l.timeScales)
	l.kinks = lists.Filter(lists.FlatMap(race, dist.Kinks), func(t float64) bool { return t > 0 })
	return l
}

// The mesh on which a lifetime is tabulated.
const (
	tablePanelRatio   = 16    // the largest ratio of the end of a panel to its begin
	tableFirstTime    = 1e-12 // relative to the end; before it the function is extrapolated as a power of time
	tableTolerance    = 1e-12 // the interpolation error allowed: in the logarithm or, with kinks, relative to the highest value
	minLogProbability = -600  // a panel whose logarithm is below this counts as 0 and is not refined
	maxHalvings       = 6     // the most rounds of halving panels
)

// tabulate returns an interpolation of the positive function f on [0, s.end()]. It halves panels until their last Chebyshev
// coefficients are negligible. If s has no kinks it interpolates the logarithm of f, which is smooth however small f is.
func (s *lifetime) tabulate(f func(t float64) float64) func(t float64) float64 {
	end, rough := s.end(), len(s.kinks) > 0
	value := memo.Func(f)
	if !rough { // else it may be 0 at a kink
		value = memo.Func(func(t float64) float64 { return math.Log(max(f(t), math.SmallestNonzeroFloat64)) })
	}
	breaks := slices.Concat(s.timeScales, s.kinks, []float64{tableFirstTime * end})
	var tab *table
	for range maxHalvings {
		m := newMesh(panels(end, tablePanelRatio, math.Inf(1), breaks))
		tab = m.tabulate(value)
		n, most := len(breaks), tableTolerance
		if rough {
			most *= slices.MaxFunc(tab.panels, func(a, b [meshNodes]float64) int { return cmp.Compare(a[0], b[0]) })[0]
		}
		for p, c := range tab.panels {
			if p > 0 && max(math.Abs(c[meshNodes-1]), math.Abs(c[meshNodes-2])) > most && (rough || c[0] > minLogProbability) {
				breaks = append(breaks, m.time(p, 0.5))
			}
		}
		if len(breaks) == n {
			break
		}
	}
	if rough {
		return tab.at
	}
	first, second := math.Nextafter(tab.panelEnds[1], end), tab.panelEnds[2] // the first panel is useless: the logarithm diverges at 0
	power := (tab.at(second) - tab.at(first)) / math.Log(second/first)
	return func(t float64) float64 {
		if t < first {
			return math.Exp(tab.at(first) + power*math.Log(t/first))
		}
		return math.Exp(tab.at(t))
	}
}

func (s *lifetime) end() float64 { return s.timeScales[len(s.timeScales)-1] }

// NewSpares solves a standby. lives holds the competing failure laws of each member, and speed is how fast a waiting member
// ages (0 cold, 1 hot). It returns nil if a member has no law or a discrete law, unless the member is cold and its only law is
// a fixed time. It also returns nil if speed > 0, there are more than two members and a density has kinks, or if the solution
// misses sumTolerance.
func NewSpares(lives [][]dist.Law, speed float64) *Spares {
	r := &Spares{}
	var members []*lifetime
	for _, l := range lives {
		if speed == 0 && len(l) == 1 {
			if shifted, is := l[0].(dist.Shifted); is {
				r.delay, l = r.delay+shifted.After, []dist.Law{shifted.Law}
			}
			if fixed, is := l[0].(dist.Fixed); is {
				r.delay += fixed.Time
				continue
			}
		}
		if len(l) == 0 || slices.ContainsFunc(l, isDiscrete) {
			return nil
		}
		members = append(members, newLifetime(l))
	}
	if speed > 0 && len(members) > 2 && slices.ContainsFunc(members, func(l *lifetime) bool { return len(l.kinks) > 0 }) {
		return nil
	}
	if r.Kinks = []float64{r.delay}; len(members) == 0 {
		return r
	}
	r.totalLifetime = members[0]
	for i, spare := range members[1:] {
		if i > 0 {
			r.totalLifetime.precompute()
		}
		r.totalLifetime = r.totalLifetime.withSpare(spare, speed)
	}
	for _, t := range slices.Concat(r.totalLifetime.timeScales, r.totalLifetime.kinks) {
		r.Kinks = append(r.Kinks, r.delay+t)
	}
	if r.median = r.totalLifetime.timeScales[len(r.totalLifetime.timeScales)/2]; len(members) == 1 {
		return r
	}
	if off := r.totalLifetime.cdf(r.median) + r.totalLifetime.survival(r.median) - 1; !(math.Abs(off) <= sumTolerance) {
		return nil
	}
	r.table = r.totalLifetime.tabulate(r.smallerTail)
	return r
}

// withSpare returns the law of the time until both s and spare have failed. The spare takes over when s fails, and ages at
// speed while it waits.
func (s *lifetime) withSpare(spare *lifetime, speed float64) *lifetime {
	next := &lifetime{
		density: func(t float64) float64 {
			return s.density(t)*spare.cdf(speed*t) + s.convolve(spare, speed, t, spare.density)
		},
		cdf:      func(t float64) float64 { return s.convolve(spare, speed, t, spare.cdf) },
		survival: func(t float64) float64 { return s.survival(t) + s.convolve(spare, speed, t, spare.survival) },
		kinks:    s.kinks,
	}
	for i, x := range spare.timeScales {
		next.timeScales = append(next.timeScales, s.timeScales[i]+max(0, x-speed*s.timeScales[i]))
	}
	for _, x := range spare.kinks {
		next.kinks = append(next.kinks, x)
		for _, t := range s.kinks {
			next.kinks = append(next.kinks, x+t)
		}
	}
	return next
}

// precompute replaces the density by a table, and the survival function by its integral, so that further spares do not nest integrals.
func (s *lifetime) precompute() {
	end, table := s.end(), s.tabulate(s.density)
	s.density = func(t float64) float64 {
		if t > end {
			return 0
		}
		return table(t)
	}
	s.survival = func(t float64) float64 {
		if t >= end {
			return 0
		}
		p, _ := dist.Integrate(s.density, t, end, slices.Concat(s.timeScales, s.kinks))
		return p
	}
}

// convolve integrates s.density(u) f(age) over u from 0 to t, where age is the age at t of a spare that took over at u.
// Each half of the range is measured from its outer end, as both densities may be singular at 0.
func (s *lifetime) convolve(spare *lifetime, speed, t float64, f func(age float64) float64) float64 {
	var early, late []float64 // the breaks, as u and as t-u
	for _, u := range slices.Concat(s.timeScales, s.kinks) {
		early, late = append(early, u), append(late, t-u)
	}
	if speed < 1 {
		for _, age := range slices.Concat(spare.timeScales, spare.kinks) {
			rest := (age - speed*t) / (1 - speed)
			early, late = append(early, t-rest), append(late, rest)
		}
	}
	integrand := func(u, rest float64) float64 { return s.density(u) * f(speed*t+(1-speed)*rest) }
	before, _ := dist.Integrate(func(u float64) float64 { return integrand(u, t-u) }, 0, t/2, early)
	after, _ := dist.Integrate(func(rest float64) float64 { return integrand(t-rest, rest) }, 0, t/2, late)
	return before + after
}

// smallerTail is the CDF of the total life before its median, and the survival function from there on.
func (r *Spares) smallerTail(t float64) float64 {
	if t < r.median {
		return r.totalLifetime.cdf(t)
	}
	return r.totalLifetime.survival(t)
}

// At returns the probability up that at least one member works at time t, and its complement down.
func (r *Spares) At(t float64) (up, down float64) {
	t -= r.delay
	switch {
	case t < 0 || t == 0 && r.totalLifetime != nil:
		return 1, 0
	case r.totalLifetime == nil:
		return 0, 1
	}
	tail := r.smallerTail
	if r.table != nil && t <= r.totalLifetime.end() {
		tail = r.table
	}
	p := tail(t)
	if t < r.median {
		return 1 - p, p
	}
	return p, 1 - p
}
