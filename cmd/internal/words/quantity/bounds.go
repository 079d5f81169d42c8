package quantity

import (
	"math"
	"math/big"
	"strconv"
	"strings"

	"nines/model"
)

// A value that is known only between two bounds is written with the digits on which the bounds agree. For a
// probability near 1, the digits of its complement count.
//
//   - If all the usual digits agree, the value is written like an exact one.
//   - If fewer digits agree, it gets ApproxSign.
//   - If fewer than minDigits agree, both bounds are written, rounded away from each other.
//   - A trivial bound, such as a probability being at least 0, is left out.

// minDigits is the fewest significant digits that are written. Rounding to them changes a value by at most 5 %.
const minDigits = 2

// exponentThreshold is the size up to which numbers are written without an exponent.
const exponentThreshold = 1e5

// A direction says which way a bound is rounded. Negating it gives the other way.
type direction float64

const (
	roundUp   direction = 1
	roundDown direction = -1
)

// A scale is a way to format non-negative numbers.
type scale struct {
	maxDigits  int  // the usual number of significant digits
	decreasing bool // the text shows 1 - x, so it gets smaller as x grows
	write      func(x float64, digits int) string
}

var (
	plainScale          = scale{maxDigits: 3, write: Significant}                       // any number
	unavailabilityScale = scale{maxDigits: unavailabilityDigits, write: Significant}    // an unavailability
	shareScale          = scale{maxDigits: 3, write: writeShare}                        // a probability
	complementScale     = scale{maxDigits: 3, decreasing: true, write: writeComplement} // the probability 1 - x
)

// writeShare formats probability p with the given significant digits, as a percentage unless it is very small.
func writeShare(p float64, digits int) string {
	if p < Small {
		return Significant(p, digits)
	}
	return strconv.FormatFloat(100*p, 'f', Decimals(100*p, digits), 64) + " %"
}

// writeComplement formats the probability 1 - q with the given significant digits of q, as a percentage or, if q is
// tiny, like "1 - 5.25e-19".
func writeComplement(q float64, digits int) string {
	if q < Tiny || math.IsNaN(q) {
		return "1 - " + Significant(q, digits)
	}
	// Subtract with extra precision, so that no digits of q are lost.
	const precision = 200 // bits
	places := Decimals(100*q, digits)
	percent := roundShort(100*q, places, roundDown, 100*q*tie)
	p := new(big.Float).SetPrec(precision).Sub(big.NewFloat(100), big.NewFloat(percent))
	return p.Text('f', places) + " %"
}

// Between formats a value that is known to lie between v.Low and v.High, using the digits on which the bounds agree.
// It may show up to extraDigits more digits than usual. If too few digits agree, it writes a range or a single bound.
func Between(v model.Value, extraDigits int) string { return between(v, extraDigits).text }

// FormBetween returns the form of the text that Between(v, extraDigits) writes, such as a plain number, a rounded
// number, a range or a single bound.
func FormBetween(v model.Value, extraDigits int) Form { return between(v, extraDigits).form }

// between implements Between. It picks the format that suits the measure of v.
func between(v model.Value, extraDigits int) formatted {
	switch m := v.Measure; {
	case m.NearOne():
		// A probability such as an availability. Its lower bound goes with the upper bound of its complement.
		low := model.Prob{P: v.Low, Q: v.Complement.High}
		high := model.Prob{P: v.High, Q: v.Complement.Low}
		if v.SpansCases() && high.Q < 1e-6*low.Q { // Such a best case tells no more than 100 % would.
			high = model.ProbOf(1)
		}
		shares := betweenShares(low, high, extraDigits)
		if shares.form == Plain && low.Q > 0.5 && extraDigits == 0 {
			shares.text = writeChance(high.P, shareScale.maxDigits)
		}
		return shares
	case m == model.Unavailability:
		return unavailabilityScale.formatBetween(v.Low, v.High, extraDigits)
	case m == model.Nines:
		return betweenNines(v.Low, v.High, 2+extraDigits) // nines usually have two decimal places
	case m.Unit() == moneyUnit:
		return approximateRange(Money(v.Low), Money(v.High))
	case m.Unit() == probabilityUnit: // a probability that is usually close to 0
		return betweenShares(model.ProbOf(v.Low), model.ProbOf(v.High), extraDigits)
	case isTime(m):
		return betweenTimes(v.Low, v.High, extraDigits)
	}
	return plainScale.formatBetween(v.Low, v.High, extraDigits)
}

// formatBetween formats a number that lies between low and high. It writes the digits on which the bounds agree, up to
// extraDigits beyond the usual number. If too few agree, it writes a range. If one bound is 0 or infinite, it writes
// only the other.
func (s scale) formatBetween(low, high float64, extraDigits int) formatted {
	switch {
	case low <= 0 && math.IsInf(high, 1):
		return formatted{text: "unknown", form: Unknown}
	case low <= 0:
		return s.formatBelow(high)
	case math.IsInf(high, 1):
		return s.formatAbove(low)
	case !Finite(low): // It has no exponent at which the search below could end.
		return s.formatBelow(high)
	}

	// Look for the most decimal places at which both bounds round to the same number. For 12.31 and 12.34, that is one
	// place. The search goes from finest down to coarsest.
	finest := placesFor(high, s.maxDigits+extraDigits) // shows all allowed digits of high
	lowExponent := int(math.Floor(math.Log10(low)))    // -2 for 0.012
	coarsest := minDigits - 1 - lowExponent            // shows minDigits of low: 3 places for 0.012
	if high < exponentThreshold {
		// Without an exponent all digits before the point appear, so never round to tens.
		finest = max(finest, 0)
		coarsest = max(coarsest, 0)
	}
	for places := finest; places >= coarsest; places-- {
		if x := roundTo(high, places); x == roundTo(low, places) {
			digits := digitsAt(x, places)
			if s.decreasing && places == finest && low > x { // Both bounds lie beyond x, which may be a limit.
				x = low
			}
			return agreedDigits(s.write(x, digits), places == finest)
		}
	}

	// Write a range, with enough places to show how far apart the bounds are.
	places := min(placesFor(high-low, minDigits), finest)
	from := s.formatBound(low, digitsAt(low, places), roundDown)
	to := s.formatBound(high, digitsAt(high, places), roundUp)
	if s.decreasing {
		from, to = to, from
	}
	return approximateRange(from, to)
}

// formatBelow formats a number that is known only to be less than high. The text starts with "<", or with ">" on a
// scale that shows 1 - x.
func (s scale) formatBelow(high float64) formatted {
	text := s.formatBound(high, minDigits, roundUp)
	if s.decreasing {
		return lowerBound(text)
	}
	return upperBound(text)
}

// formatAbove formats a number that is known only to be greater than low. The text starts with ">", or with "<" on a
// scale that shows 1 - x.
func (s scale) formatAbove(low float64) formatted {
	text := s.formatBound(low, minDigits, roundDown)
	if s.decreasing {
		return upperBound(text)
	}
	return lowerBound(text)
}

// agreedDigits returns text, which holds the digits on which two bounds agree. It is marked as approximate unless
// allDigits says that those are all the digits that are usually shown.
func agreedDigits(text string, allDigits bool) formatted {
	if allDigits {
		return formatted{text: text, form: Plain}
	}
	return formatted{text: Approx(text), form: Rounded}
}

// upperBound returns "< text".
func upperBound(text string) formatted { return formatted{text: "< " + text, form: UpperBound} }

// lowerBound returns "> text".
func lowerBound(text string) formatted { return formatted{text: "> " + text, form: LowerBound} }

// formatBound formats x with the given significant digits, but at least minDigits. It rounds in direction dir, so that
// the text is still a valid bound.
func (s scale) formatBound(x float64, digits int, dir direction) string {
	digits = max(digits, minDigits)
	places := placesFor(x, digits)
	// placesFor assumes rounding to nearest. With 2 digits, 0.0999 becomes 0.10, which has 2 places. Rounded down it
	// becomes 0.099, which has 3.
	if dir == roundDown && digitsAt(x, places) < digits {
		places++
	}
	x = roundOutward(x, places, dir)
	return s.write(x, digitsAt(x, places))
}

// approximateRange returns the range between two formatted bounds, marked as approximate: "≈ 35.1 – 35.6 min".
func approximateRange(low, high string) formatted {
	return formatted{text: Approx(joinBounds(low, high)), form: Range}
}

// joinBounds joins two formatted bounds with a dash. If they have the same unit, it is written once.
func joinBounds(low, high string) string {
	if unit := afterDigits(low); unit == afterDigits(high) {
		low = strings.TrimSuffix(low, unit)
	}
	return low + " – " + high
}

// afterDigits returns the text after the last digit, such as " h" for "3.5 h".
func afterDigits(text string) string { return text[strings.LastIndexAny(text, "0123456789")+1:] }

// placesFor returns the number of decimal places that show x with the given significant digits. A negative result
// means rounding to tens, hundreds and so on. The result is at most 308, the largest power of ten in a float64.
func placesFor(x float64, digits int) int { return min(digits-1-exponent(x, digits), 308) }

// digitsAt returns the number of significant digits that x has when it is written with the given decimal places.
func digitsAt(x float64, places int) int {
	const floatDigits = 15 // rounding to this many digits removes only floating-point error
	return places + 1 + exponent(x, floatDigits)
}

// roundTo rounds x to the nearest number with the given decimal places, which may be negative.
func roundTo(x float64, places int) float64 {
	if places < 0 {
		return math.RoundToEven(x/math.Pow10(-places)) * math.Pow10(-places)
	}
	x, _ = strconv.ParseFloat(strconv.FormatFloat(x, 'f', places, 64), 64)
	return x
}

// roundOutward rounds x to the given decimal places in direction dir. If x differs from a round number only by
// floating-point error, it returns that number.
func roundOutward(x float64, places int, dir direction) float64 {
	sign := float64(dir)
	y := roundTo(x, places)
	// If rounding to nearest went against dir by more than floating-point error, move by one unit in the last place.
	// For example, 1.24 rounds to 1.2, so rounding it up must add 0.1.
	movedInDir := (y - x) * sign
	if movedInDir < -1e-12*x {
		y = roundTo(y+sign*math.Pow10(-places), places)
	}
	return y
}

// betweenShares formats a probability that lies between low and high, with up to extraDigits beyond the usual number.
// For a bound near 1, it counts the digits of the complement Q = 1 - P.
func betweenShares(low, high model.Prob, extraDigits int) formatted {
	lowIsZero := low.P <= 0
	highIsOne := high.Q <= 0
	switch {
	case lowIsZero && highIsOne:
		return approximateRange("0 %", "100 %") // nothing is known
	case low.Q <= 0.5: // low is at least 50 %, and so is high
		return complementScale.formatBetween(high.Q, low.Q, extraDigits)
	case high.Q > 0.1: // high is below 90 %, and so is low
		return shareScale.formatBetween(low.P, high.P, extraDigits)
	case lowIsZero:
		return upperBound(complementScale.formatBound(high.Q, minDigits, roundDown)) // rounding Q down rounds P up
	case highIsOne:
		return lowerBound(shareScale.formatBound(low.P, minDigits, roundDown))
	}
	// The bounds are far apart, and only the upper bound is near 1.
	from := shareScale.formatBound(low.P, minDigits, roundDown)
	to := complementScale.formatBound(high.Q, minDigits, roundDown) // rounding 1 - p down rounds p up
	return approximateRange(from, to)
}

// betweenNines formats a number of nines that lies between low and high, with at most maxPlaces decimal places. It
// counts places rather than significant digits, because nines are already a logarithm.
func betweenNines(low, high float64, maxPlaces int) formatted {
	write := func(x float64, dir direction) string {
		return strconv.FormatFloat(roundOutward(x, maxPlaces, dir), 'f', maxPlaces, 64)
	}
	switch {
	case low <= 0:
		return upperBound(write(high, roundUp))
	case math.IsInf(high, 1):
		return lowerBound(write(low, roundDown))
	}
	for places := maxPlaces; places > 0; places-- {
		if x := roundTo(high, places); x == roundTo(low, places) {
			if places == maxPlaces {
				x = roundShort(high, places, roundUp, tie)
			}
			return agreedDigits(strconv.FormatFloat(x, 'f', places, 64), places == maxPlaces)
		}
	}
	return approximateRange(write(low, roundDown), write(high, roundUp))
}

// betweenTimes formats a time that lies between low and high seconds, with up to extraDigits beyond the usual number.
// If extraDigits is 0 and both bounds give the same text, such as "5.03 h", it returns that. Otherwise it writes
// plain numbers with a unit.
func betweenTimes(low, high float64, extraDigits int) formatted {
	if text := Duration(high); extraDigits == 0 && low > 0 && text == Duration(low) {
		return formatted{text: text, form: Plain}
	}
	lowName, lowSeconds := TimeUnit(low)
	highName, highSeconds := TimeUnit(high)
	if math.IsInf(high, 1) {
		highName, highSeconds = lowName, lowSeconds
	}
	// Bounds that are far apart each get their own unit. Otherwise both use the unit of the upper bound.
	farApart := low > 0 && high > 2*low
	if farApart && lowName != highName {
		from := scaleWithUnit(lowName).formatBound(low/lowSeconds, minDigits, roundDown)
		to := scaleWithUnit(highName).formatBound(high/highSeconds, minDigits, roundUp)
		return approximateRange(from, to)
	}
	return scaleWithUnit(highName).formatBetween(low/highSeconds, high/highSeconds, extraDigits)
}

// scaleWithUnit returns a scale for plain numbers that are followed by a unit, as in "35.1 h".
func scaleWithUnit(name string) scale {
	write := func(x float64, digits int) string { return Significant(x, digits) + " " + name }
	return scale{maxDigits: 3, write: write}
}

// AtLeast formats a lower bound on a probability. It rounds down, so that the text is still a lower bound.
func AtLeast(p model.Prob) string { return shareBound(p, roundDown) }

// AtMost formats an upper bound on a probability. It rounds up, so that the text is still an upper bound.
func AtMost(p model.Prob) string { return shareBound(p, roundUp) }

// shareBound formats the probability p as Share does, usually as a percentage. It rounds up or down as dir says, so
// that the text is still a valid bound.
func shareBound(p model.Prob, dir direction) string {
	switch {
	case p.P == 0 || p.Q == 0:
		return Share(p)
	case p.Q < 0.5:
		return complementScale.formatBound(p.Q, complementScale.maxDigits, -dir) // the complement rounds the other way
	}
	return shareScale.formatBound(p.P, shareScale.maxDigits, dir)
}
