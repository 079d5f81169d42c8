package reference

import (
	"fmt"
	"math"
)

// A chain is a Markov chain that starts in state 0: the edges that leave each state. Its methods subtract no
// probabilities, so that small ones keep their digits.
type chain [][]edge

type edge struct {
	to   int
	rate float64
}

var errNoReturn = fmt.Errorf("%w: the system may never be as new again", ErrUnsupported)

// stationary returns the long-run probabilities, or errNoReturn.
func (c chain) stationary() ([]float64, error) {
	into := make(chain, len(c))
	for i, edges := range c {
		for _, e := range edges {
			into[e.to] = append(into[e.to], edge{i, e.rate})
		}
	}
	switch {
	case into.reachable(0, make([]bool, len(c))) < len(c):
		return nil, errNoReturn
	case len(c) <= 400:
		return c.eliminate(), nil
	}
	return c.iterate(into)
}

// reachable counts the states that can be reached from one and have not been seen.
func (c chain) reachable(from int, seen []bool) int {
	seen[from] = true
	n := 1
	for _, e := range c[from] {
		if !seen[e.to] {
			n += c.reachable(e.to, seen)
		}
	}
	return n
}

// eliminate solves the balance equations after Grassmann, Taksar and Heyman (1985).
func (c chain) eliminate() []float64 {
	q := make([][]float64, len(c))
	for i, edges := range c {
		q[i] = make([]float64, len(c))
		for _, e := range edges {
			q[i][e.to] += e.rate
		}
	}
	for k := len(c) - 1; k > 0; k-- {
		out := sum(q[k][:k])
		for _, row := range q[:k] {
			if row[k] /= out; row[k] > 0 {
				for j, rate := range q[k][:k] {
					row[j] += row[k] * rate
				}
			}
		}
	}
	p := make([]float64, len(c))
	p[0] = 1
	for k := 1; k < len(c); k++ {
		for i := range k {
			p[k] += p[i] * q[i][k]
		}
	}
	return normalise(p)
}

// iterate solves them by the method of Gauss and Seidel, until no probability changes in its 14th digit. into has the edges reversed.
func (c chain) iterate(into chain) ([]float64, error) {
	p, out := make([]float64, len(c)), c.exitRates()
	p[0] = 1
	for range 3000 {
		settled := true
		for k := range c {
			j, inflow := (k+1)%len(c), 0.0
			for _, e := range into[j] {
				inflow += p[e.to] * e.rate
			}
			settled = settled && math.Abs(inflow/out[j]-p[j]) <= 1e-14*p[j]
			p[j] = inflow / out[j]
		}
		if settled {
			return normalise(p), nil
		}
	}
	return nil, fmt.Errorf("%w: %d states do not converge", ErrTooLarge, len(c))
}

// meanTimeToLast is the mean time until the last state is entered. If the chain begins anew a second later each time, that is the ratio of
// the time outside of that state to the time in it.
func (c chain) meanTimeToLast() (float64, error) {
	last := len(c) - 1
	if last == 0 {
		return 0, nil
	}
	p, err := append(c[:last:last], []edge{{0, 1}}).stationary()
	if err == errNoReturn {
		return math.Inf(1), nil
	} else if err != nil {
		return 0, err
	}
	return sum(p[:last]) / p[last], nil
}

// transient returns the probabilities at time t, and their means from 0 to t, by uniformisation (Jensen 1953).
func (c chain) transient(t float64) (point, interval []float64) {
	out, fastest := c.exitRates(), 1/t
	for _, rate := range out {
		fastest = max(fastest, rate)
	}
	steps := fastest * t
	poisson := make([]float64, int(steps+10*math.Sqrt(steps))+30)
	for k := range poisson {
		logFactorial, _ := math.Lgamma(float64(k + 1))
		poisson[k] = math.Exp(float64(k)*math.Log(steps) - steps - logFactorial)
	}
	more := make([]float64, len(poisson)) // the probability of more than k steps
	for k := len(normalise(poisson)) - 2; k >= 0; k-- {
		more[k] = more[k+1] + poisson[k+1]
	}
	point, interval = make([]float64, len(c)), make([]float64, len(c))
	now, next := make([]float64, len(c)), make([]float64, len(c))
	now[0] = 1
	for k := range poisson {
		for i, p := range now {
			point[i] += p * poisson[k]
			interval[i] += p * more[k] / steps
			p /= fastest
			next[i] += p * (fastest - out[i])
			for _, e := range c[i] {
				next[e.to] += p * e.rate
			}
		}
		now, next = next, now
		clear(next)
	}
	return point, interval
}

func (c chain) exitRates() []float64 {
	out := make([]float64, len(c))
	for i, edges := range c {
		for _, e := range edges {
			out[i] += e.rate
		}
	}
	return out
}

func sum(xs []float64) (total float64) {
	for _, x := range xs {
		total += x
	}
	return total
}

func normalise(p []float64) []float64 {
	total := sum(p)
	for i := range p {
		p[i] /= total
	}
	return p
}
