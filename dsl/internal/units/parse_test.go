package units

import (
	"math"
	"math/big"
	"testing"

	"nines/model"
)

// TestParseNumber checks the exact value of each kind of number, and how messages describe it.
func TestParseNumber(t *testing.T) {
	for text, want := range map[string]struct{ value, description string }{
		"1e-6":    {value: "1/1000000", description: "a number"},
		"99.95%":  {value: "1999/2000", description: "a probability"},
		"3 nines": {value: "999/1000", description: "a probability"},
		"1h30m":   {value: "5400", description: "a duration"},
		"36 FIT":  {value: "1e-11", description: "a rate"},
		"200 rps": {value: "200", description: "a request rate"},
	} {
		q, err := ParseNumber(text)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		if q.Value.Cmp(rat(want.value)) != 0 || q.Describe() != want.description {
			t.Errorf("%s is %v, %s, want %v", text, q.Value, q.Describe(), want)
		}
	}
}

// TestNines checks fractional nines, using the identity (10^-x)^2 = 10^-2x.
func TestNines(t *testing.T) {
	for text, want := range map[string]*big.Rat{"3.5": rat("1e-7"), "0.5": rat("0.1"), "100.5": rat("1e-201")} {
		x, _ := new(big.Rat).SetString(text)
		q := tenToMinus(x)
		off := new(big.Rat).Quo(q.Mul(q, q), want)
		off.Sub(off, big.NewRat(1, 1))
		if f, _ := off.Float64(); math.Abs(f) > 1e-80 {
			t.Errorf("10^-%s is off by %g", text, f)
		}
	}
	q, err := ParseNumber("3.5 nines")
	if err != nil {
		t.Fatal(err)
	}
	p, err := q.Probability()
	if want := (model.Prob{P: 0.9996837722339832, Q: 0.00031622776601683795}); err != nil || p != want {
		t.Errorf("3.5 nines = %v, %v, want %v", p, err, want)
	}
}

// rat parses an exact rational number, and panics if text is not one.
func rat(text string) *big.Rat {
	r, ok := new(big.Rat).SetString(text)
	if !ok {
		panic(text)
	}
	return r
}
