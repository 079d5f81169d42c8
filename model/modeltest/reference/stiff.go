package reference

import (
	"math"

	"gonum.org/v1/gonum/mat"
)

// isStiff reports whether doubling is quicker than uniformization with the given mean number of steps.
func (c chain) isStiff(meanSteps float64) bool {
	edges := len(c)
	for _, row := range c {
		edges += len(row)
	}
	const fewSteps = 1000
	return meanSteps > fewSteps && meanSteps*float64(edges) > math.Log2(meanSteps)*math.Pow(float64(len(c)), 3)/4
}

// transientByDoubling is like transientFrom. It finds the transition matrix for a time of less than one step, and
// doubles that time until it is t.
func (c chain) transientByDoubling(start []float64, t, meanSteps float64) (point, interval []float64) {
	n := len(c)
	_, doublings := math.Frexp(meanSteps)
	short := math.Ldexp(t, -doublings)
	p := mat.NewDense(n, n, nil)
	for i := range n {
		from := make([]float64, i+1)
		from[i] = 1
		row, _ := c.transientFrom(from, short)
		p.SetRow(i, row)
	}
	point, interval = c.transientFrom(start, short)
	atEnd, mean := mat.NewDense(1, n, point), mat.NewDense(1, n, interval) // they share their memory with the results
	var secondHalf mat.Dense
	for range doublings {
		atEnd.Mul(atEnd, p)
		secondHalf.Mul(mean, p)
		mean.Add(mean, &secondHalf)
		mean.Scale(0.5, mean)
		p.Mul(p, p)
		for i := range n {
			normalize(p.RawRowView(i)) // otherwise the rounding error of each row's sum doubles too
		}
	}
	return point, interval
}
