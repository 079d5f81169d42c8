package quantity

import (
	"fmt"
	"math"
	"math/big"
	"math/rand/v2"
	"strings"
	"testing"

	"nines/model"
	"nines/model/modeltest"
)

// A claim is what a formatted value tells a reader: that the true value lies between two numbers. These are rationals,
// because a probability near 1 needs more digits than a float64 has.
type claim struct {
	low, high *big.Rat // nil if the text gives no such bound
	isRange   bool     // the text gives two bounds
	unmarked  bool     // the text is a single number without "≈"
	step      *big.Rat // the value of one unit in the last digit
}

// read parses a formatted value. It takes a single number to be correct to half a unit of its last digit.
func read(t *testing.T, text string) (c claim) {
	sign, rest, _ := strings.Cut(text, " ")
	if !strings.Contains("≈<>", sign) {
		sign = ""
		rest = text
	}
	low, high, isRange := strings.Cut(rest, " – ")
	switch {
	case sign == "<":
		c.high, _ = number(t, rest)
	case sign == ">":
		c.low, _ = number(t, rest)
	case isRange:
		_, unit, highHasUnit := strings.Cut(strings.TrimPrefix(high, "1 - "), " ")
		lowHasUnit := strings.Contains(strings.TrimPrefix(low, "1 - "), " ")
		if highHasUnit && !lowHasUnit {
			low += " " + unit
		}
		c.low, _ = number(t, low)
		c.high, c.step = number(t, high)
		c.isRange = true
	default:
		x, step := number(t, rest)
		half := new(big.Rat).Mul(step, big.NewRat(1, 2))
		c.low = new(big.Rat).Sub(x, half)
		c.high = new(big.Rat).Add(x, half)
		c.step = step
		c.unmarked = sign == ""
	}
	return c
}

// number parses a text such as "5.03 h" or "1 - 3e-12". It returns the value in base units, and the value of one unit
// in the last digit.
func number(t *testing.T, text string) (x, step *big.Rat) {
	if q, missing := strings.CutPrefix(text, "1 - "); missing {
		x, step = number(t, q)
		return x.Sub(big.NewRat(1, 1), x), step
	}
	sizes := map[string]*big.Rat{"%": big.NewRat(1, 100), "m": big.NewRat(60, 1)}
	for _, u := range units {
		sizes[u.name] = new(big.Rat).SetFloat64(u.seconds)
	}
	for _, u := range longUnits {
		word := strings.TrimSuffix(u.name, " y")
		sizes[word] = new(big.Rat).SetFloat64(u.years * model.Year)
		text = strings.ReplaceAll(text, u.name, word)
	}
	x = new(big.Rat)
	words := strings.Fields(text)
	for i := 0; i < len(words); i += 2 {
		digits, ok := new(big.Rat).SetString(words[i])
		if !ok {
			t.Fatalf("%q is no number, in %q", words[i], text)
		}
		mantissa, power, _ := strings.Cut(words[i], "e")
		_, decimals, _ := strings.Cut(mantissa, ".")
		step, _ = new(big.Rat).SetString(fmt.Sprintf("1e-%d", len(decimals)))
		if power != "" {
			scale, _ := new(big.Rat).SetString("1e" + power)
			step.Mul(step, scale)
		}
		if i+1 < len(words) {
			size := sizes[words[i+1]]
			if size == nil {
				t.Fatalf("%q has the unit %q", text, words[i+1])
			}
			digits.Mul(digits, size)
			step.Mul(step, size)
		}
		x.Add(x, digits)
	}
	return x, step
}

// randomBounds returns an approximate value of measure m. Its bounds have any magnitude, and lie anywhere from very
// close together to very far apart.
func randomBounds(random *rand.Rand, m model.Measure) model.Value {
	v := model.Value{Measure: m, Method: model.Approximate, Bounded: true}
	maxExponent := map[string]float64{"1": 0, "s": 12, "s/y": 7.4, "1/y": 9}[m.Unit()]
	low := math.Pow(10, maxExponent-random.Float64()*14)
	high := low * (1 + math.Pow(10, 2-random.Float64()*12))
	if m == model.Nines {
		low = random.Float64() * 12
		high = low + math.Pow(10, 1-random.Float64()*8)
	} else if m.Unit() == "1" {
		high = min(high, 1)
	}
	switch random.IntN(12) {
	case 0:
		low = 0
	case 1:
		low = math.Round(low*1000) / 1000 // a bound that is a round number
	}
	if low >= high {
		low = high / 2
	}
	v.Low, v.High = low, high
	v.Value = low + (high-low)*random.Float64()
	if m.NearOne() {
		if random.IntN(8) > 0 { // near 1 rather than near 0
			v.Complement = model.Estimate{Value: v.Value, Low: v.Low, High: v.High}
			v.Value = 1 - v.Complement.Value
			v.Low, v.High = 1-v.Complement.High, 1-v.Complement.Low
		} else {
			v.Complement = model.Estimate{Value: 1 - v.Value, Low: 1 - v.High, High: 1 - v.Low}
		}
	}
	return v
}

// exactly returns the bounds of v as rationals. It calculates a bound near 1 from its complement, to keep all digits.
func exactly(v model.Value) (low, high *big.Rat) {
	end := func(x, q float64) *big.Rat {
		if v.Measure.NearOne() && q < 0.5 {
			return new(big.Rat).Sub(big.NewRat(1, 1), new(big.Rat).SetFloat64(q))
		}
		return new(big.Rat).SetFloat64(x)
	}
	return end(v.Low, v.Complement.High), end(v.High, v.Complement.Low)
}

// TestDigitsThatBoundsShare formats values with random bounds and parses the text. The text must claim no digit in
// which the bounds differ, and omit none that they share, up to the usual number of digits.
func TestDigitsThatBoundsShare(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	measures := []model.Measure{
		model.Availability,
		model.Reliability,
		model.Degraded,
		model.Unavailability,
		model.Nines,
		model.Downtime,
		model.MTTF,
		model.Outages,
	}
	single, ranges := 0, 0
	values := modeltest.Cases(1500, 10_000)
	for range values {
		v := randomBounds(random, measures[random.IntN(len(measures))])
		text := Full.Shown(v)
		c := read(t, text)
		low, high := exactly(v)
		if (v.Measure.NearOne() || v.Measure == model.Nines) && c.unmarked && strings.HasSuffix(strings.TrimSuffix(text, " %"), "9") {
			// These measures are not rounded up to a final zero, so a final nine covers all values up to that zero.
			c.high.Add(c.high, new(big.Rat).Mul(c.step, big.NewRat(1, 2)))
		}
		width := new(big.Rat).Sub(high, low)
		// Allow for floating-point errors in the last digit and in unit conversions.
		slack := new(big.Rat).Mul(high, big.NewRat(1, 1e12))
		if v.Measure.NearOne() {
			slack.Mul(new(big.Rat).SetFloat64(min(v.High, v.Complement.High)), big.NewRat(1, 1e12))
		}
		wrong := func(why string) {
			t.Errorf("%s in [%g, %g], 1 - it in [%g, %g], is written as %q: %s",
				v.Measure, v.Low, v.High, v.Complement.Low, v.Complement.High, text, why)
		}
		lowTooHigh := c.low != nil && c.low.Cmp(new(big.Rat).Add(low, slack)) > 0
		highTooLow := c.high != nil && c.high.Cmp(new(big.Rat).Sub(high, slack)) < 0
		if lowTooHigh || highTooLow {
			wrong("it may be outside")
		}
		// size is the number whose significant digits count: the value or its complement.
		size := new(big.Rat).SetFloat64(v.High)
		if v.Measure.NearOne() {
			size.SetFloat64(min(v.High, v.Complement.High))
		} else if v.Measure == model.Degraded {
			size.SetFloat64(min(v.High, 1-v.Low))
		}
		switch {
		case c.isRange:
			ranges++
			whole := !strings.ContainsAny(text, ".e")
			switch {
			case nearest(low, c.step).Cmp(nearest(high, c.step)) == 0:
				wrong("the bounds agree in all of it")
			case v.Measure == model.Nines:
				if ratio(width, big.NewRat(1, 1)) < 0.004 {
					wrong("the bounds agree in a decimal")
				}
			case ratio(width, size) < 0.0004 && !whole:
				wrong("the bounds agree in two digits")
			}
		case c.step != nil:
			single++
			usual := 0.01 // the last digit, relative to size, when all the usual digits are shown
			switch {
			case v.Measure == model.Unavailability:
				usual = 1e-5
			case v.Measure == model.Nines:
				size = big.NewRat(1, 1)
			case text == Duration(v.High):
				continue
			}
			// 9.996 is shown with the digits of 10.0, and a whole number such as 12345 with all its digits.
			longInteger := !strings.Contains(text, ".") && len(strings.Trim(text, "≈ %µinmshdy")) > 2
			all := ratio(c.step, size) <= usual/(1-usual/20) || longInteger
			if all != c.unmarked {
				wrong("a figure is marked where digits are missing, and only there")
			} else if all {
				continue
			}
			finer := new(big.Rat).Quo(c.step, big.NewRat(10, 1))
			if nearest(low, finer).Cmp(nearest(high, finer)) == 0 {
				wrong("the bounds share one more digit")
			}
		}
	}
	if single < values/5 || ranges < values/5 {
		t.Errorf("only %d single figures and %d ranges", single, ranges)
	}
}

// ratio returns x / y as a float64.
func ratio(x, y *big.Rat) float64 {
	f, _ := new(big.Rat).Quo(x, y).Float64()
	return f
}

// nearest returns x / unit, rounded to the nearest integer.
func nearest(x, unit *big.Rat) *big.Int {
	y := new(big.Rat).Add(new(big.Rat).Quo(x, unit), big.NewRat(1, 2))
	return new(big.Int).Div(y.Num(), y.Denom())
}

func TestTimeWithoutUpperBound(t *testing.T) {
	v := model.Value{Measure: model.MeanOutage, Value: 3000, Bounded: true, Low: 120, High: math.Inf(1)}
	if got, want := Between(v, 0), "> 2.0 min"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
