package dist

import "fmt"

// Erlang is the distribution of the sum of n = Stages independent exponential durations with equal means. It is a gamma
// distribution whose shape is a whole number:
//
//	P(T > t) = e^-x Σ_{j<n} x^j/j!    x = n t/mean
//
// Its methods, valid range and accuracy come from the embedded Gamma. So an Erlang distribution is written to a model
// file as `gamma`, with a shape and a scale. Writing the mean instead would add a rounding error.
type Erlang struct {
	Stages int
	Gamma
}

var erlang = &Family{
	Name:  "erlang",
	About: "The total time of N exponential steps in a row. N is a whole number.",
	Forms: []Form{{Parameters: []Parameter{{Kind: Count}, meanParam}, build: buildErlang}},
}

// buildErlang creates an Erlang distribution from two values: the number of stages and the mean. It returns an error if
// the number of stages is not between 1 and maxShape.
func buildErlang(v []float64) (Law, error) {
	stages, mean := v[0], v[1]
	if stages < 1 || stages > maxShape {
		return nil, fmt.Errorf("the number of stages must be between 1 and %d, but it is %.0f", int(maxShape), stages)
	}
	return Erlang{Stages: int(stages), Gamma: Gamma{Shape: stages, Scale: mean / stages}}, nil
}

// NewErlang returns the Erlang distribution with 1 to 100,000 stages. mean is the mean of their sum in seconds, and
// must be finite and above 0.
func NewErlang(stages int, mean float64) (Law, error) {
	return erlang.New(onlyForm, float64(stages), mean)
}
