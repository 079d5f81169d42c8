package answer

import (
	"math"

	"nines/cmd/internal/quantity"
	"nines/model"
)

// estimateFromLongRun improves the results for a mission, which is a period that starts with a new system. If all
// simulated missions ended alike, for example without a failure, the simulation gives only a bound. Such a value is
// replaced by a guess from the long-run averages. The simulated interval stays as its range.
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

// longRunGuess returns what the measure m would be after at seconds, if the service of r were in its steady state from
// the start. guess.P is that value, and guess.Q is 1 - guess.P.
//
// m must be reliability, which is derived from the MTTF, or a point or interval availability, which is derived from the
// steady-state availability. known is false for other measures, and if r lacks that input or has only one bound for it.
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
