package quantity

import (
	"math"
	"math/big"
	"strconv"
	"strings"

	"nines/model"
)

// A value that is known only between two bounds is written with the digits on which the bounds agree. For a
// probability near 1, the digits of its complement count. If all the usual digits agree, the value is written like an
// exact one. If fewer agree, it gets ApproxSign. If fewer than minDigits agree, both bounds are written, rounded away
// from each other. A trivial bound, such as a probability being at least 0, is left out.

// minDigits are those of a figure that is off by 5 % at most.
const minDigits = 2

// wholeBelow is the size up to which numbers are written without an exponent.
const wholeBelow = 1e5

// A scale says how numbers that are not negative are written.
type scale struct {
	maxDigits  int  // digits
	decreasing bool // what is written is the less the more the number is
	write      func(x float64, digits int) string
}

var (
	plain   = scale{3, false, Significant}
	failure = scale{failureDigits, false, Significant}
	share   = scale{3, false, func(p float64, digits int) string {
		if p < Small {
			return Significant(p, digits)
		}
		return strconv.FormatFloat(100*p, 'f', Decimals(100*p, digits), 64) + " %"
	}}
	// of 1 - q
	complement = scale{3, true, func(q float64, digits int) string {
		if q < Tiny {
			return "1 - " + Significant(q, digits)
		}
		p := new(big.Float).SetPrec(200).Sub(big.NewFloat(100), big.NewFloat(100*q))
		return p.Text('f', Decimals(100*q, digits)) + " %"
	}}
)

// Between writes a figure of which only bounds are known, with up to more digits beyond the usual ones.
func Between(v model.Value, more int) string { return between(v, more, inTables).text }

func between(v model.Value, more int, n notation) written {
	shares := func(low, high model.Prob) written { return betweenShares(low, high, more) }
	switch m := v.Measure; {
	case m.NearOne():
		return shares(model.Prob{P: v.Low, Q: v.Complement.High}, model.Prob{P: v.High, Q: v.Complement.Low})
	case m == model.Unavailability:
		return failure.between(v.Low, v.High, more)
	case m == model.Nines:
		return betweenNines(v.Low, v.High, 2+more)
	case m.Unit() == "money/mo":
		return span(Money(v.Low), Money(v.High))
	case m.Unit() == "1":
		return shares(model.ProbOf(v.Low), model.ProbOf(v.High))
	case m.Unit() == "s" || m.Unit() == "s/y":
		return n.betweenTimes(v.Low, v.High, more)
	}
	return plain.between(v.Low, v.High, more)
}

func (s scale) between(low, high float64, more int) written {
	below, above := upperBound, lowerBound
	if s.decreasing {
		below, above = above, below
	}
	switch {
	case low <= 0:
		return below(s.bound(high, minDigits, 1))
	case math.IsInf(high, 1):
		return above(s.bound(low, minDigits, -1))
	}
	finest := decimals(high, s.maxDigits+more)
	if high < wholeBelow {
		finest = max(finest, 0)
	}
	coarsest := minDigits - 1 - int(math.Floor(math.Log10(low)))
	if high < wholeBelow {
		coarsest = max(coarsest, 0)
	}
	for at := finest; at >= coarsest; at-- {
		if x := rounded(high, at); x == rounded(low, at) {
			return agreed(s.write(x, digits(x, at)), at == finest)
		}
	}
	at := min(decimals(high-low, minDigits), finest) // which shows how far they are apart
	from, to := s.bound(low, digits(low, at), -1), s.bound(high, digits(high, at), 1)
	if s.decreasing {
		from, to = to, from
	}
	return span(from, to)
}

// agreed writes the digits on which two bounds agree. It marks them as approximate unless they are all the usual digits.
func agreed(text string, allDigits bool) written {
	if allDigits {
		return written{text, Plain}
	}
	return written{Approx(text), Rounded}
}

func upperBound(text string) written { return written{"< " + text, UpperBound} }
func lowerBound(text string) written { return written{"> " + text, LowerBound} }

// bound writes a bound with so many digits or a few more, rounded up or, with a sign below 0, down.
func (s scale) bound(x float64, most int, sign float64) string {
	at := decimals(x, max(most, minDigits))
	if sign < 0 && digits(x, at) < max(most, minDigits) { // just below a power of ten
		at++
	}
	x = roundOutward(x, at, sign)
	return s.write(x, digits(x, at))
}

// span writes the range between two calculated bounds.
func span(low, high string) written { return written{Approx(joinBounds(low, high)), Range} }

// joinBounds joins two bounds. If they have the same unit, it is written once.
func joinBounds(low, high string) string {
	unit := func(text string) string { return text[strings.LastIndexAny(text, "0123456789")+1:] }
	if unit(low) == unit(high) {
		low = strings.TrimSuffix(low, unit(low))
	}
	return low + " – " + high
}

// decimals returns how many of them show so many significant digits of x; below 0 it ends with zeros.
func decimals(x float64, digits int) int { return min(digits-1-exponent(x, digits), 308) }

// digits returns how many significant ones x has with so many decimals.
func digits(x float64, decimals int) int { return decimals + 1 + exponent(x, 15) }

// rounded is x with so many decimals.
func rounded(x float64, decimals int) float64 {
	if decimals < 0 {
		return math.RoundToEven(x/math.Pow10(-decimals)) * math.Pow10(-decimals)
	}
	x, _ = strconv.ParseFloat(strconv.FormatFloat(x, 'f', decimals, 64), 64)
	return x
}

// roundOutward rounds x up, or down. What rounding errors have moved off a round number stays on it.
func roundOutward(x float64, decimals int, sign float64) float64 {
	y := rounded(x, decimals)
	if (y-x)*sign < -1e-12*x {
		y = rounded(y+sign*math.Pow10(-decimals), decimals)
	}
	return y
}

func betweenShares(low, high model.Prob, more int) written {
	switch {
	case low.P <= 0 && high.Q <= 0:
		return span("0 %", "100 %") // nothing is known
	case low.Q <= 0.5:
		return complement.between(high.Q, low.Q, more)
	case high.Q > 0.1:
		return share.between(low.P, high.P, more)
	case low.P <= 0:
		return upperBound(complement.bound(high.Q, minDigits, -1))
	case high.Q <= 0:
		return lowerBound(share.bound(low.P, minDigits, -1))
	}
	return span(share.bound(low.P, minDigits, -1), complement.bound(high.Q, minDigits, -1))
}

// betweenNines has decimals in place of digits: each nine is worth as much as the one before.
func betweenNines(low, high float64, most int) written {
	write := func(x float64, sign float64) string {
		return strconv.FormatFloat(roundOutward(x, most, sign), 'f', most, 64)
	}
	switch {
	case low <= 0:
		return upperBound(write(high, 1))
	case math.IsInf(high, 1):
		return lowerBound(write(low, -1))
	}
	for decimals := most; decimals > 0; decimals-- {
		if x := rounded(high, decimals); x == rounded(low, decimals) {
			return agreed(strconv.FormatFloat(x, 'f', decimals, 64), decimals == most)
		}
	}
	return span(write(low, -1), write(high, 1))
}

// betweenTimes has the digits of a Duration, or those of a number in one unit.
func (n notation) betweenTimes(low, high float64, more int) written {
	if text := n.duration(high); more == 0 && low > 0 && text == n.duration(low) {
		return written{text, Plain}
	}
	in := func(name string) scale {
		return scale{3, false, func(x float64, digits int) string { return Significant(x, digits) + " " + name }}
	}
	name, unit := n.timeUnit(high)
	if below, part := n.timeUnit(low); low > 0 && below != name && high > 2*low && !math.IsInf(high, 1) {
		return span(in(below).bound(low/part, minDigits, -1), in(name).bound(high/unit, minDigits, 1))
	}
	return in(name).between(low/unit, high/unit, more)
}

// AtLeast and AtMost write the end of an interval, so that it still holds as it is written.
func AtLeast(p model.Prob) string { return bound(p, -1) }
func AtMost(p model.Prob) string  { return bound(p, 1) }

func bound(p model.Prob, sign float64) string {
	switch {
	case p.P == 0 || p.Q == 0:
		return Share(p)
	case p.Q < 0.5:
		return complement.bound(p.Q, complement.maxDigits, -sign)
	}
	return share.bound(p.P, share.maxDigits, sign)
}
