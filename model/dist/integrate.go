package dist

import (
	"math"
	"slices"
)

// Integrate returns the integral of f over [a, b], and an estimate of its absolute error. b may be +Inf. It aims for an
// error of 1e-13 * max(S, 1e-299), where S is the integral of |f|. Floats below that floor would lose precision.
//
// f should be smooth, with about ten derivatives, between neighboring breaks. So pass its kinks, its jumps and the ends
// of its support. Also pass quantiles of the distributions in f, as hints of its scale. Breaks returns all of these for
// a distribution. Breaks outside (a, b) are ignored.
//
// f may have a singularity t^(k-1) with k >= 0.1 at a = 0. Toward +Inf it must decay faster than 1/t. It is not
// evaluated exactly at a, b or the breaks, except through rounding.
//
// The method has these limits:
//
//   - Anything within 1e-250 of a is ignored.
//   - A feature that is narrower than 1/500 of the distance between its neighboring breaks can be missed without
//     warning. A kink that is not among the breaks only costs time.
//   - If the relative change of f is κ times the relative change of t, the rounding of t adds a relative error of
//     κ 2^-53. For example, κ is 1e5 for a density with a coefficient of variation of 1e-5.
//   - If f is too rough or does not decay, Integrate gives up after 4096 bisections, and errEstimate shows that. Accept
//     the result if the relative error is below 1e-12.
//   - The result is NaN if f returns NaN, or if the bounds are NaN, -Inf or in the wrong order.
//
// The method is adaptive Gauss-Kronrod quadrature with 10 and 21 points (Piessens et al., QUADPACK, 1983). It divides
// the range into subintervals, called panels. Each round bisects every panel that has more than its share of the error.
// A wide panel, such as [a+1, a+100], is integrated and bisected on a logarithmic scale, so the scale of f does not
// matter.
func Integrate(f func(float64) float64, a, b float64, breaks []float64) (value, errEstimate float64) {
	if !(a <= b) || math.IsInf(a, 0) { // the negation also catches NaN
		return math.NaN(), math.NaN()
	}
	fromA := func(s float64) float64 { return f(a + s) }
	var panels []panel
	ends := initialPanelEnds(a, b, breaks)
	for i := 1; i < len(ends); i++ {
		panels = append(panels, integratePanel(fromA, ends[i-1], ends[i]))
	}
	limit := len(panels) + maxBisections
	for {
		total := sumPanels(panels)
		goal := relativeGoal * max(total.absIntegral, smallestAccurateSize)
		needsWork := total.err > goal && len(panels) < limit
		if !needsWork {
			return total.value, total.err
		}
		before := len(panels)
		panels = bisect(fromA, panels, goal/float64(before))
		if len(panels) == before { // no panel could be split
			return total.value, total.err
		}
	}
}

const (
	relativeGoal         = 1e-13  // the error that Integrate aims for, relative to the integral of |f|
	smallestAccurateSize = 1e-299 // smaller integrals lose precision, so the goal shrinks no further
	maxBisections        = 4096   // the number of bisections after which Integrate gives up
)

// A panel is one subinterval of the range of integration.
type panel struct {
	lo, hi      float64 // its ends, as distances from the start of the range
	value       float64 // the integral of f
	absIntegral float64 // the integral of |f|
	err         float64 // the estimated absolute error of value
}

// sumPanels returns a panel whose integrals and error are the sums over panels. Its ends are not set.
func sumPanels(panels []panel) panel {
	var total panel
	for _, p := range panels {
		total.value += p.value
		total.absIntegral += p.absIntegral
		total.err += p.err
	}
	return total
}

// bisect splits each panel whose error is above tolerance into two, integrates f over both, and returns the updated
// list. It leaves a panel alone if its ends are neighboring floats.
func bisect(f func(float64) float64, panels []panel, tolerance float64) []panel {
	for i, p := range panels {
		mid := p.lo + (p.hi-p.lo)/2
		if p.logarithmic() { // split at the geometric mean
			mid = math.Sqrt(p.lo) * math.Sqrt(p.hi)
		}
		if p.err > tolerance && p.lo < mid && mid < p.hi {
			panels[i] = integratePanel(f, p.lo, mid)
			panels = append(panels, integratePanel(f, mid, p.hi))
		}
	}
	return panels
}

// logarithmic reports whether the panel spans more than a factor of 2, so that it should use a logarithmic scale.
func (p panel) logarithmic() bool { return p.hi > 2*p.lo && p.lo > 0 }

// integratePanel integrates f over [lo, hi] with one Gauss-Kronrod rule, on a logarithmic scale if the interval is
// wide.
func integratePanel(f func(float64) float64, lo, hi float64) panel {
	p := panel{lo: lo, hi: hi}
	if !p.logarithmic() {
		p.value, p.absIntegral, p.err = kronrod(func(u float64) float64 { return f(lo + u) }, hi-lo)
		return p
	}
	// Substitute s = lo e^u, so that ds = s du.
	overLog := func(u float64) float64 {
		s := lo * math.Exp(u)
		return s * f(s)
	}
	p.value, p.absIntegral, p.err = kronrod(overLog, math.Log(hi)-math.Log(lo))
	return p
}

// initialPanelEnds returns the sorted ends of the initial panels for integrating over [a, b], as distances from a.
// They include the breaks.
func initialPanelEnds(a, b float64, breaks []float64) []float64 {
	width := min(b-a, math.MaxFloat64)
	var all []float64
	for _, x := range breaks {
		if x > a && x < b {
			all = append(all, x-a)
		}
	}
	if len(all) == 0 { // there is no hint of the scale
		if math.IsInf(b, 1) {
			all = append(all, 1)
		} else {
			all = append(all, width)
		}
	}
	// The scale of f is unknown before the first break and after the last, so cover those ranges with panels that grow
	// quickly. Divide the first break by e, e^4, e^16 and so on, and multiply the last break by the same factors.
	first, last := slices.Min(all), slices.Max(all)
	for step := 1.0; step < 700; step *= 4 { // Exp overflows a little above 700
		all = append(all, first*math.Exp(-step), last*math.Exp(step))
	}
	all = append(all, minDistance, width)
	inRange := func(x float64) bool { return minDistance <= x && x <= width }
	all = slices.DeleteFunc(all, func(x float64) bool { return !inRange(x) })
	slices.Sort(all)
	return slices.Compact(all)
}

// minDistance is the smallest distance from the start of the range that Integrate looks at. A smaller distance could
// underflow when it is divided by a scale of up to 1e50.
const minDistance = 1e-250

// kronrod returns the integrals of g and |g| over [0, width] by the 21-point Kronrod rule, and an estimate of the
// absolute error.
//
// The estimate is the difference from the embedded 10-point Gauss rule. QUADPACK's empirical formula scales it down,
// because the Kronrod rule is far more accurate. It is never below the rounding error of the sum.
func kronrod(g func(float64) float64, width float64) (value, absIntegral, err float64) {
	half := width / 2
	var low, high [11]float64 // the values of g at the nodes left and right of the center
	for i, x := range kronrodNodes {
		low[i] = g(half * (1 - x))
		high[i] = g(half * (1 + x))
	}
	gauss := 0.0
	for i, w := range kronrodWeights {
		if kronrodNodes[i] == 0 { // the center is in both low and high
			w /= 2
		}
		value += w * (low[i] + high[i])
		absIntegral += w * (math.Abs(low[i]) + math.Abs(high[i]))
		if i%2 == 1 { // a node of the Gauss rule
			gauss += gaussWeights[i/2] * (low[i] + high[i])
		}
	}
	mean := value / 2 // of g, because the weights add up to 2
	spread := 0.0     // the integral of |g - mean|, as QUADPACK's formula needs it
	for i, w := range kronrodWeights {
		spread += w * (math.Abs(low[i]-mean) + math.Abs(high[i]-mean))
	}
	err = math.Abs(value - gauss)
	if spread > 0 && err > 0 {
		err = spread * min(1, math.Pow(200*err/spread, 1.5)) // QUADPACK's formula
	}
	const roundoff = 0x1p-53 // the relative error of one operation
	err = max(err, 100*roundoff*absIntegral)
	return half * value, half * absIntegral, half * err // scale from the rule's interval [-1, 1] to the width
}

// The nodes and weights of the rules on [-1, 1], to 20 digits. The rules are symmetric, so the negative nodes are left
// out. Every second Kronrod node is a Gauss node. See A. S. Kronrod, Nodes and Weights of Quadrature Formulas, 1965.
var (
	kronrodNodes = [11]float64{
		0.99565716302580808074, 0.97390652851717172008, 0.93015749135570822600,
		0.86506336668898451073, 0.78081772658641689706, 0.67940956829902440623,
		0.56275713466860468334, 0.43339539412924719080, 0.29439286270146019813,
		0.14887433898163121088, 0,
	}
	kronrodWeights = [11]float64{
		0.011694638867371874278, 0.032558162307964727479, 0.054755896574351996031,
		0.075039674810919952767, 0.093125454583697605535, 0.10938715880229764190,
		0.12349197626206585108, 0.13470921731147332593, 0.14277593857706008080,
		0.14773910490133849137, 0.14944555400291690566,
	}
	gaussWeights = [5]float64{
		0.066671344308688137594, 0.14945134915058059315, 0.21908636251598204400,
		0.26926671930999635509, 0.29552422471475287017,
	}
)
