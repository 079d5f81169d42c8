package dsl

import (
	"fmt"

	"nines/dsl/internal/units"
	"nines/model"
)

// Duration parses a nonnegative duration such as "1h30m", and returns it in seconds.
func Duration(text string) (float64, error) { return units.ParseDuration(text) }

// Probability parses a probability such as "99.95%", "0.9995" or "3.5 nines".
func Probability(text string) (model.Prob, error) {
	q, err := units.ParseNumber(text)
	if err != nil {
		return model.Prob{}, err
	}
	if q.Dim != units.NumberDim {
		return model.Prob{}, fmt.Errorf("expected a probability such as 99.95%% or 0.9995, got %s", q.Describe())
	}
	return q.Probability()
}
