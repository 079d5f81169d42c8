package quantity

import (
	"math"
	"math/big"
	"math/rand/v2"
	"strings"
	"testing"

	"nines/model"
)

// A claim is what a reader takes from a text: the figure lies between two numbers. They are exact,
// as what is missing to 100 % has more digits than a float64 leaves it.
type claim struct {
	low, high *big.Rat // nil where nothing is said
	both      bool     // the text tells two ends
	sure      bool     // a single figure without a mark
	step      *big.Rat // of the last digit
}

// read reads a text as a person does: a figure is right to half a unit of its last digit.
func read(t *testing.T, text string) (c claim) {
	sign, rest, _ := strings.Cut(text, " ")
	if !strings.Contains("≈<>", sign) {
		sign, rest = "", text
	}
	switch low, high, both := strings.Cut(rest, " – "); {
	case sign == "<":
		c.high, _ = number(t, rest)
	case sign == ">":
		c.low, _ = number(t, rest)
	case both:
		if _, unit, has := strings.Cut(strings.TrimPrefix(high, "1 - "), " "); has && !strings.Contains(strings.TrimPrefix(low, "1 - "), " ") {
			low += " " + unit
		}
		c.low, _ = number(t, low)
		c.high, c.step = number(t, high)
		c.both = true
	default:
		x, step := number(t, rest)
		half := new(big.Rat).Mul(step, big.NewRat(1, 2))
		c.low, c.high, c.step, c.sure = new(big.Rat).Sub(x, half), new(big.Rat).Add(x, half), step, sign == ""
	}
	return c
}

// number reads a figure, with its unit, and gives the unit of its last digit.
func number(t *testing.T, text string) (x, step *big.Rat) {
	if q, missing := strings.CutPrefix(text, "1 - "); missing {
		x, step = number(t, q)
		return x.Sub(big.NewRat(1, 1), x), step
	}
	sizes := map[string]*big.Rat{"%": big.NewRat(1, 100)}
	for _, u := range units {
		sizes[u.name] = new(big.Rat).SetFloat64(u.seconds)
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
		step, _ = new(big.Rat).SetString("1e-" + string(rune('0'+len(decimals)/10)) + string(rune('0'+len(decimals)%10)))
		if power != "" {
			scale, _ := new(big.Rat).SetString("1e" + power)
			step.Mul(step, scale)
		}
		if i+1 < len(words) {
			size := sizes[words[i+1]]
			if size == nil {
				t.Fatalf("%q has the unit %q", text, words[i+1])
			}
			digits, step = digits.Mul(digits, size), step.Mul(step, size)
		}
		x.Add(x, digits)
	}
	return x, step
}

// randomBounds gives bounds of any size, from very close together to very far apart.
func randomBounds(random *rand.Rand, m model.Measure) model.Value {
	v := model.Value{Measure: m, Method: model.Approximate, Bounded: true}
	most := map[string]float64{"1": 0, "s": 12, "s/y": 7.4, "1/y": 9}[m.Unit()]
	low := math.Pow(10, most-random.Float64()*14)
	high := low * (1 + math.Pow(10, 2-random.Float64()*12))
	if m == model.Nines {
		low, high = random.Float64()*12, 0
		high = low + math.Pow(10, 1-random.Float64()*8)
	} else if m.Unit() == "1" {
		high = min(high, 1)
	}
	switch random.IntN(12) {
	case 0:
		low = 0
	case 1:
		low = math.Round(low*1000) / 1000 // and bounds that are round numbers
	}
	if low >= high {
		low = high / 2
	}
	v.Low, v.High, v.Value = low, high, low+(high-low)*random.Float64()
	if m.NearOne() {
		if random.IntN(8) > 0 { // near 1 rather than near 0
			v.Complement = model.Estimate{Value: v.Value, Low: v.Low, High: v.High}
			v.Value, v.Low, v.High = 1-v.Complement.Value, 1-v.Complement.High, 1-v.Complement.Low
		} else {
			v.Complement = model.Estimate{Value: 1 - v.Value, Low: 1 - v.High, High: 1 - v.Low}
		}
	}
	return v
}

// exactly returns the bounds of a value without a loss of digits.
func exactly(v model.Value) (low, high *big.Rat) {
	end := func(x, q float64) *big.Rat {
		if v.Measure.NearOne() && q < 0.5 {
			return new(big.Rat).Sub(big.NewRat(1, 1), new(big.Rat).SetFloat64(q))
		}
		return new(big.Rat).SetFloat64(x)
	}
	return end(v.Low, v.Complement.High), end(v.High, v.Complement.Low)
}

// TestDigitsThatBoundsShare reads what is written for random bounds: no digit is claimed in which they
// differ, and none is left out that they share, up to the usual number of digits.
func TestDigitsThatBoundsShare(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	measures := []model.Measure{model.Availability, model.Reliability, model.Degraded, model.Unavailability, model.Nines, model.Downtime, model.MTTF, model.Outages}
	single, ranges := 0, 0
	for range 10_000 {
		v := randomBounds(random, measures[random.IntN(len(measures))])
		text := Of(&model.Result{Values: []model.Value{v}}, v.Measure)
		c := read(t, text)
		low, high := exactly(v)
		width := new(big.Rat).Sub(high, low)
		// rounding errors of the last digit, and of units
		slack := new(big.Rat).Mul(high, big.NewRat(1, 1e12))
		if v.Measure.NearOne() {
			slack.Mul(new(big.Rat).SetFloat64(min(v.High, v.Complement.High)), big.NewRat(1, 1e12))
		}
		wrong := func(why string) {
			t.Errorf("%s in [%g, %g], 1 - it in [%g, %g], is written as %q: %s", v.Measure, v.Low, v.High, v.Complement.Low, v.Complement.High, text, why)
		}
		if c.low != nil && c.low.Cmp(new(big.Rat).Add(low, slack)) > 0 || c.high != nil && c.high.Cmp(new(big.Rat).Sub(high, slack)) < 0 {
			wrong("it may be outside")
		}
		// the number whose digits count
		size := new(big.Rat).SetFloat64(v.High)
		if v.Measure.NearOne() {
			size.SetFloat64(min(v.High, v.Complement.High))
		} else if v.Measure == model.Degraded {
			size.SetFloat64(min(v.High, 1-v.Low))
		}
		part := func(x *big.Rat, of *big.Rat) float64 { f, _ := new(big.Rat).Quo(x, of).Float64(); return f }
		switch {
		case c.both:
			ranges++
			whole := !strings.ContainsAny(text, ".e")
			switch least := 0.0004; {
			case nearest(low, c.step).Cmp(nearest(high, c.step)) == 0:
				wrong("the bounds agree in all of it")
			case v.Measure == model.Nines:
				if part(width, big.NewRat(1, 1)) < 0.004 {
					wrong("the bounds agree in a decimal")
				}
			case part(width, size) < least && !whole:
				wrong("the bounds agree in two digits")
			}
		case c.step != nil:
			single++
			usual := 0.01
			switch {
			case v.Measure == model.Unavailability:
				usual = 1e-5
			case v.Measure == model.Nines:
				size, usual = big.NewRat(1, 1), 0.01
			case text == Duration(v.High):
				continue
			}
			// 9.996 has the digits of 10.0, and 12345 all of its own
			all := part(c.step, size) <= usual/(1-usual/20) || !strings.Contains(text, ".") && len(strings.Trim(text, "≈ %µnmshdy")) > 2
			if all != c.sure {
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
	if single < 2000 || ranges < 2000 {
		t.Errorf("only %d single figures and %d ranges", single, ranges)
	}
}

// nearest gives x in units, rounded.
func nearest(x, unit *big.Rat) *big.Int {
	y := new(big.Rat).Add(new(big.Rat).Quo(x, unit), big.NewRat(1, 2))
	return new(big.Int).Div(y.Num(), y.Denom())
}
