package answer

import (
	"math"

	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// estimateFromLongRun fills in the values of r for which the simulation found only a bound. For example, if no run
// fails within 30 days, the simulation shows only that the 30-day reliability is above some bound. The value is then
// estimated from the long-run averages, and the simulated interval stays as its range.
func estimateFromLongRun(r *model.Result) {
	for i := range r.Values {
		v := &r.Values[i]
		if v.Method != model.Simulated || !isOneSided(*v) {
			continue
		}
		guess, known := longRunGuess(r, v.Measure, v.At)
		if !known || guess.P < v.Low || guess.P > v.High {
			continue
		}
		v.Value = guess.P
		v.Complement.Value = guess.Q
		v.Method = model.Approximate
		v.Estimated = true // its range is likely, but not proven
		// These two fields apply only to simulated values.
		v.Confidence = 0
		v.Runs = 0
		v.Note = "all simulated periods ended alike, so they give only the range, " +
			"and the value is derived from long-run averages"
	}
}

// isOneSided reports whether only one bound of v is known.
func isOneSided(v model.Value) bool { return quantity.SideOf(v) != quantity.NoSide }

// longRunGuess estimates the measure m for a period of at seconds, assuming that the system starts in its steady
// state. It returns the value in guess.P and its complement in guess.Q.
//
// Reliability is derived from the MTTF in r. Point and interval availability equal the steady-state availability in r.
// known is false if that input is missing or has only one bound, and for all other measures.
func longRunGuess(r *model.Result, m model.Measure, at float64) (guess model.Prob, known bool) {
	switch m {
	case model.PointAvailability, model.IntervalAvailability:
		up, known := r.Find(model.Availability)
		return model.Prob{P: up.Value, Q: up.Complement.Value}, known && !isOneSided(up)
	case model.Reliability:
		mttf, known := r.Find(model.MTTF)
		failures := at / mttf.Value // the expected number, if failures occur at a constant rate
		return model.Prob{P: math.Exp(-failures), Q: -math.Expm1(-failures)}, known && !isOneSided(mttf)
	}
	return model.Prob{}, false
}
