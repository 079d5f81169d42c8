package quantity

import (
	"math"
	"math/big"
	"strconv"
	"strings"

	"nines/model"
)

// A figure of which only bounds are known is written with the digits in which these agree; of a
// share near 1 the digits of what is missing to it count. With all the usual ones it is as good as
// exact, with fewer it has a "≈". Where they agree in fewer than minDigits, both are told, rounded
// away from each other. A bound that says nothing is left out:
// that a share is not below 0, or not above 1.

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
func Between(v model.Value, more int) string {
	shares := func(low, high model.Prob) string { return betweenShares(low, high, more) }
	switch m := v.Measure; {
	case m.NearOne():
		return shares(model.Prob{P: v.Low, Q: v.Complement.High}, model.Prob{P: v.High, Q: v.Complement.Low})
	case m == model.Unavailability:
		return failure.between(v.Low, v.High, more)
	case m == model.Nines:
		return betweenNines(v.Low, v.High, 2+more)
	case m.Unit() == "money/mo":
		return Money(v.Low) + " – " + Money(v.High)
	case m.Unit() == "1":
		return shares(model.ProbOf(v.Low), model.ProbOf(v.High))
	case m.Unit() == "s" || m.Unit() == "s/y":
		return betweenTimes(v.Low, v.High, more)
	}
	return plain.between(v.Low, v.High, more)
}

func (s scale) between(low, high float64, more int) string {
	below, above := "< ", "> "
	if s.decreasing {
		below, above = above, below
	}
	switch {
	case low <= 0:
		return below + s.bound(high, minDigits, 1)
	case math.IsInf(high, 1):
		return above + s.bound(low, minDigits, -1)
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
			return approxSign(at == finest) + s.write(x, digits(x, at))
		}
	}
	at := min(decimals(high-low, minDigits), finest) // which shows how far they are apart
	from, to := s.bound(low, digits(low, at), -1), s.bound(high, digits(high, at), 1)
	if s.decreasing {
		from, to = to, from
	}
	return span(from, to)
}

// approxSign marks a figure that has fewer digits than usual.
func approxSign(all bool) string {
	if all {
		return ""
	}
	return "≈ "
}

// bound writes a bound with so many digits or a few more, rounded up or, with a sign below 0, down.
func (s scale) bound(x float64, most int, sign float64) string {
	at := decimals(x, max(most, minDigits))
	if sign < 0 && digits(x, at) < max(most, minDigits) { // just below a power of ten
		at++
	}
	x = roundOutward(x, at, sign)
	return s.write(x, digits(x, at))
}

// span joins two ends, which have their unit once if it is the same.
func span(low, high string) string {
	if i := strings.LastIndexByte(low, ' '); i > 0 && strings.HasSuffix(high, low[i:]) {
		low = low[:i]
	}
	return "≈ " + low + " – " + high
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

func betweenShares(low, high model.Prob, more int) string {
	switch {
	case low.P <= 0 && high.Q <= 0:
		return "≈ 0 – 100 %" // nothing is known
	case low.Q <= 0.5:
		return complement.between(high.Q, low.Q, more)
	case high.Q > 0.1:
		return share.between(low.P, high.P, more)
	case low.P <= 0:
		return "< " + complement.bound(high.Q, minDigits, -1)
	case high.Q <= 0:
		return "> " + share.bound(low.P, minDigits, -1)
	}
	return span(share.bound(low.P, minDigits, -1), complement.bound(high.Q, minDigits, -1))
}

// betweenNines has decimals in place of digits: each nine is worth as much as the one before.
func betweenNines(low, high float64, most int) string {
	write := func(x float64, sign float64) string {
		return strconv.FormatFloat(roundOutward(x, most, sign), 'f', most, 64)
	}
	switch {
	case low <= 0:
		return "< " + write(high, 1)
	case math.IsInf(high, 1):
		return "> " + write(low, -1)
	}
	for decimals := most; decimals > 0; decimals-- {
		if x := rounded(high, decimals); x == rounded(low, decimals) {
			return approxSign(decimals == most) + strconv.FormatFloat(x, 'f', decimals, 64)
		}
	}
	return span(write(low, -1), write(high, 1))
}

// betweenTimes has the digits of a Duration, or those of a number in one unit.
func betweenTimes(low, high float64, more int) string {
	if text := Duration(high); more == 0 && low > 0 && text == Duration(low) {
		return text
	}
	in := func(name string) scale {
		return scale{3, false, func(x float64, digits int) string { return Significant(x, digits) + " " + name }}
	}
	name, unit := TimeUnit(high)
	if below, part := TimeUnit(low); low > 0 && below != name && high > 2*low && !math.IsInf(high, 1) {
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
