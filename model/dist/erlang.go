package dist

import "fmt"

// Erlang is the law of a sum of Stages independent exponential durations of
// equal mean, the Gamma law of a whole shape:
//
//	P(T > t) = e^-x Σ_{j<n} x^j/j!    x = n t/mean
//
// Its methods, range and error are those of Gamma. So is its Family: a model
// writes it as the gamma law, since the mean would not give back every digit.
type Erlang struct {
	Stages int
	Gamma
}

var erlang = &Family{
	Name:  "erlang",
	About: "The total time of N exponential steps in a row. N is a whole number.",
	Forms: []Form{{[]Parameter{{"", Count}, mean}, func(v []float64) (Law, error) {
		if v[0] < 1 || v[0] > maxShape {
			return nil, fmt.Errorf("the number of stages must be between 1 and %d, but it is %.0f", int(maxShape), v[0])
		}
		return Erlang{int(v[0]), Gamma{v[0], v[1] / v[0]}}, nil
	}}},
}

// NewErlang returns the Erlang law of 1 to 100000 stages and the given mean
// of their sum in seconds, a finite number above 0.
func NewErlang(stages int, mean float64) (Law, error) { return erlang.New(0, float64(stages), mean) }
