package uncertainty

import (
	"slices"

	"gonum.org/v1/gonum/stat/combin"
	"gonum.org/v1/gonum/stat/distuv"
)

// A Design is a few choices from which the downtime can be interpolated for all of Choices.
type Design struct {
	// Choices has the medians, the low and the high end of each param, and then the checks. These are two points
	// halfway to the ends, which reveal a step, and up to eight corners, which reveal params that act together.
	Choices []Choice

	params  []string
	points  []point // of d.Choices
	samples []point // of the package's Choices
}

// A point has the normal score of each param, scaled so that -1 and 1 are the ends of its range.
type point []float64

const innerChecks = 2

// NewDesign returns the design for the named params. It has no choices if there are too many params.
func NewDesign(params []string) *Design {
	d := &Design{params: params}
	if len(params) > maxParams {
		return d
	}
	n := len(params)
	d.points = []point{make(point, n)}
	inner, opposite := make(point, n), make(point, n)
	for k := range params {
		low, high := make(point, n), make(point, n)
		low[k], high[k] = -1, 1
		d.points = append(d.points, low, high)
		inner[k] = float64(k%2) - 0.5
		opposite[k] = -inner[k]
	}
	d.points = append(d.points, inner, opposite)
	if n > 1 {
		d.points = append(d.points, corners(n)...)
	}

	scoreOfEnd := distuv.UnitNormal.Quantile(High)
	for _, p := range d.points {
		choice := Choice{}
		for k, name := range params {
			choice[name] = distuv.UnitNormal.CDF(p[k] * scoreOfEnd)
		}
		d.Choices = append(d.Choices, choice)
	}
	for _, choice := range Choices(params) {
		p := make(point, n)
		for k, name := range params {
			p[k] = distuv.UnitNormal.Quantile(choice[name]) / scoreOfEnd
		}
		d.samples = append(d.samples, p)
	}
	return d
}

// Ends returns the indexes of the choices that set param k to the ends of its range, and the others to their medians.
func (d *Design) Ends(k int) (low, high int) { return 1 + 2*k, 2 + 2*k }

// Alike groups the indexes of the choices that behave the same and differ only in params whose ends have no effect.
// Behaving the same is not enough, because two params with an effect may just have swapped their roles.
func (d *Design) Alike(behaveTheSame func(i, k int) bool) (groups [][]int) {
	areAlike := func(i, k int) bool {
		for param := range d.params {
			low, high := d.Ends(param)
			if d.points[i][param] != d.points[k][param] && !(behaveTheSame(0, low) && behaveTheSame(0, high)) {
				return false
			}
		}
		return behaveTheSame(i, k)
	}
	for i := range d.Choices {
		if g := slices.IndexFunc(groups, func(group []int) bool { return areAlike(group[0], i) }); g >= 0 {
			groups[g] = append(groups[g], i)
		} else {
			groups = append(groups, []int{i})
		}
	}
	return groups
}

func (d *Design) firstCheck() int { return 1 + 2*len(d.params) }

// corners returns at most eight points in which each pair of up to 35 params has all four combinations of ends. All
// params are low in one point, and each is high in its own four of the other seven. Any two such sets overlap, and
// neither contains the other.
func corners(params int) []point {
	const count = 8
	const stride = 11 // shares no factor with 35, and gives neighboring params dissimilar sets
	sets := combin.Combinations(count-1, count/2)
	var all []point
	for range count {
		all = append(all, slices.Repeat(point{-1}, params))
	}
	for k := range params {
		for _, i := range sets[k*stride%len(sets)] {
			all[i][k] = 1
		}
	}
	slices.SortFunc(all, slices.Compare)
	return slices.CompactFunc(all, slices.Equal)
}
