package summary

import (
	"strconv"

	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// This file writes the 90 % interval of a result, given the uncertainty of the params.

// likelyDigits are the significant digits of such a range, which comes from samples.
const likelyDigits = 2

// addLikelyRange adds a line with the range of the downtime, or of the reliability and the MTTF if the headline is about
// them. It reports whether there is such a range.
func (b *builder) addLikelyRange() bool {
	if b.Measure == model.Reliability {
		phrases := LikelySurvival(b.service.Result)
		if phrases == nil {
			return false
		}
		phrases[0] = "about " + phrases[0]
		phrases[len(phrases)-1] += ","
		b.addLine("Likely range", append(phrases, "given your ranges")...)
		return true
	}
	down, known := b.service.finiteValue(model.Downtime)
	if !known || down.Range == nil || down.Range.Low == down.Range.High {
		return false
	}
	times := quantity.DecimalDuration(down.Range.Low, likelyDigits) + " to " +
		quantity.DecimalDuration(down.Range.High, likelyDigits)
	b.addLine("Likely range", "about "+times+" of downtime,", "given your ranges")
	return true
}

// LikelySurvival returns a phrase for the range of the reliability in r, and one for that of the MTTF, as far as they have
// any.
func LikelySurvival(r model.Result) (phrases []string) {
	if chance := LikelyChance(r); chance != "" {
		phrases = append(phrases, chance+" chance of surviving")
	}
	mttf, _ := r.Find(model.MTTF)
	if mttf.Range == nil || mttf.Range.Low == mttf.Range.High {
		return phrases
	}
	times := writeEnds(mttf.Range.Low, mttf.Range.High, roundedDuration)
	if phrases == nil {
		return []string{times + " until failure (MTTF)"}
	}
	return []string{phrases[0] + ",", "and an MTTF of " + times}
}

// roundedDuration is like quantity.DecimalDuration, but also rounds the digits before the point.
func roundedDuration(seconds float64, digits int) string {
	_, unit := quantity.TimeUnit(seconds)
	x, _ := strconv.ParseFloat(strconv.FormatFloat(seconds/unit, 'g', digits, 64), 64)
	return quantity.DecimalDuration(x*unit, digits)
}

// LikelyChance returns the range of the reliability in r, as in "84 % to 96.1 %", or "" if it has none.
func LikelyChance(r model.Result) string {
	v, _ := r.Find(model.Reliability)
	if v.Range == nil || v.ComplementRange == nil {
		return ""
	}
	low := model.Prob{P: v.Range.Low, Q: v.ComplementRange.High}
	high := model.Prob{P: v.Range.High, Q: v.ComplementRange.Low}
	if low == high {
		return ""
	}
	return writeEnds(low, high, quantity.ShareWithDigits)
}

// writeEnds writes a range, with a few more digits if its ends would look the same.
func writeEnds[T any](low, high T, write func(x T, digits int) string) string {
	digits := likelyDigits
	for digits < 2*likelyDigits && write(low, digits) == write(high, digits) {
		digits++
	}
	return write(low, digits) + " to " + write(high, digits)
}
