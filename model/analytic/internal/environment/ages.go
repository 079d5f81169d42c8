package environment

import (
	"math"

	"gonum.org/v1/gonum/integrate/quad"
)

// latest is the number of mean stays after which an exponential time is taken to be over.
const latest = 45

// A grid is a Gauss-Legendre quadrature over time, in panels of which each ends ratio times later than the one before.
type grid struct {
	first float64 // end of the first panel, s
	ratio int
	x, w  []float64 // of a panel from 0 to 1
}

func newGrid(first float64, ratio, points int) *grid {
	g := &grid{first, ratio, make([]float64, points), make([]float64, points)}
	quad.Legendre{}.FixedLocations(g.x, g.w, 0, 1)
	return g
}

// An age is a point of a grid.
type age struct {
	*grid
	panel, index int
}

// span is where a panel begins and ends.
func (g *grid) span(panel int) (from, to float64) {
	if panel == 0 {
		return 0, g.first
	}
	from = g.first * math.Pow(float64(g.ratio), float64(panel-1))
	return from, from * float64(g.ratio)
}

func (a age) seconds() float64 {
	from, to := a.span(a.panel)
	return from + a.x[a.index]*(to-from)
}

// exponential gives the ages that stand for an exponential time with some rate, and their probabilities.
func (g *grid) exponential(rate float64) (ages []age, weights []float64) {
	for panel := 0; ; panel++ {
		from, to := g.span(panel)
		if from*rate > latest {
			normalise(weights)
			return ages, weights
		}
		for i, w := range g.w {
			a := age{g, panel, i}
			ages, weights = append(ages, a), append(weights, w*(to-from)*math.Exp(-rate*a.seconds()))
		}
	}
}
