package quantity

import (
	"math"
	"math/big"
	"math/rand/v2"
	"strings"
	"testing"

	"nines/model"
)

// withError returns a value of the measure m whose bounds are below and above x by the given shares of x. For a measure
// near 1, x is the complement.
func withError(m model.Measure, method model.Method, x, below, above float64) model.Value {
	v := model.Value{Measure: m, Method: method, Bounded: true, Value: x, Low: x * (1 - below), High: x * (1 + above)}
	if m.NearOne() {
		v.Complement = model.Estimate{Value: 1 - v.Value, Low: 1 - v.High, High: 1 - v.Low}
		return v.Not()
	}
	return v
}

// worstError parses the text of a quiet value, and returns its largest error relative to a true value within the bounds.
func worstError(t *testing.T, text string, v model.Value) float64 {
	if strings.ContainsAny(text, "≈±–<>") {
		t.Fatalf("%q has a mark", text)
	}
	x, _ := number(t, text)
	if v.Measure.NearOne() {
		x.Sub(big.NewRat(1, 1), x)
		v = v.Not()
	}
	printed, _ := x.Float64()
	return max(math.Abs(printed-v.Low)/v.Low, math.Abs(printed-v.High)/v.High)
}

// TestQuietValuesKeepTheirAccuracy checks on random values with an error of up to 5 % that the text is one number, and
// that it is as close to both bounds as Accuracy and WrittenError say. It checks the same for derived amounts.
func TestQuietValuesKeepTheirAccuracy(t *testing.T) {
	random := rand.New(rand.NewPCG(2, 2))
	largest := map[model.Measure]float64{
		model.Availability:   0.4,
		model.Unavailability: 0.4,
		model.Degraded:       0.4,
		model.Downtime:       1e7,
		model.MTTF:           1e12,
		model.Outages:        1e6,
	}
	for _, m := range model.Measures() {
		if largest[m] == 0 {
			continue
		}
		for range 400 {
			method := []model.Method{model.Approximate, model.Simulated}[random.IntN(2)]
			x := largest[m] * math.Pow(10, -11*random.Float64())
			halfWidth := 0.05 * min(1, 1.2*random.Float64())
			v := withError(m, method, x, halfWidth*(0.9+0.1*random.Float64()), halfWidth)
			if FormOf(v) == Plain {
				continue
			}
			if e := worstError(t, Shown(v), v); e > min(Accuracy(v), WrittenError(v))+1e-9 || Accuracy(v) > 0.07 {
				t.Errorf("%+v is written as %q, with an error of %.4f", v, Shown(v), e)
			}
			part := withError(m, method, x/3, 1-intervalOf(v).low/x, intervalOf(v).high/x-1)
			derived := Derived(v, m, x/3)
			if e := worstError(t, Shown(derived), part); e > Accuracy(derived)+1e-9 {
				t.Errorf("a third of %+v is written as %q, with an error of %.4f", v, Shown(derived), e)
			}
		}
	}
}

func TestBriefAndFull(t *testing.T) {
	const hour = 3600
	simplified := withError(model.Downtime, model.Approximate, 13*hour, 0.02, 0.02)
	simplified.Simplified = true
	sampled := withError(model.MTTF, model.Simulated, 9.66*24*hour, 0.05, 0.05)
	sampled.Simplified = true
	for _, c := range []struct {
		value       model.Value
		brief, full string
	}{
		{withError(model.Outages, model.Approximate, 38.64, 0.012, 0.012), "38.6", "≈ 38.1 – 39.2"},
		{withError(model.Outages, model.Approximate, 10.44, 0.03, 0.03), "10.4", "≈ 10.1 – 10.8"}, // 10 is out of bounds
		{withError(model.MTTF, model.Simulated, 9.66*24*hour, 0.05, 0.05), "9.7 d", "9.66 ± 0.48 d"},
		{withError(model.MTTF, model.Simulated, 9.66*24*hour, 0.1, 0.1), "≈ 9.7 d", "9.66 ± 0.97 d"},
		{withError(model.Downtime, model.Simulated, 9.66*24*hour, 0.1, 0.1), "9.66 ± 0.97 d", "9.66 ± 0.97 d"},
		{withError(model.MTTF, model.Simulated, 9.66*24*hour, 0.3, 0.3), "9.7 ± 2.9 d", "9.7 ± 2.9 d"},
		{withError(model.Availability, model.Simulated, 0.00148, 0.03, 0.03), "99.85 %", "99.8520 ± 0.0044 %"},
		{withError(model.Availability, model.Simulated, 0.00148, 0.3, 0.3), "99.852 ± 0.044 %", "99.852 ± 0.044 %"},
		{withError(model.MeanOutage, model.Approximate, 1210, 0.02, 0.02), "20 min", "≈ 19.7 – 20.6 min"},
		{withError(model.Downtime, model.Approximate, 100*hour, 0.79, 87), "unknown", "≈ 21 h – 1.1 y"},
		{withError(model.Downtime, model.Approximate, 1, 0.9, 9), "≈ 100 ms – 10 s", "≈ 100 ms – 10 s"},
		{sampled, "≈ 9.7 d", "≈ 9.66 ± 0.48 d"},
		{simplified, "≈ 13 h", "≈ 13 h"},
		{model.Value{Measure: model.Downtime, Method: model.Approximate, Value: 4690}, "≈ 1.3 h", "≈ 1.30 h"},
		{model.Value{Measure: model.Downtime, Method: model.Exact, Value: 4690}, "1.30 h", "1.30 h"},
	} {
		if brief, full := Shown(c.value), Full.Shown(c.value); brief != c.brief || full != c.full {
			t.Errorf("got %q and %q, want %q and %q", brief, full, c.brief, c.full)
		}
	}
}

// TestJointFactor compares with the quantiles of the normal distribution: 1.960 for 2.5 % and 2.807 for 0.25 %.
func TestJointFactor(t *testing.T) {
	if one, ten := JointFactor(1), JointFactor(10); one != 1 || math.Abs(ten-2.807/1.960) > 1e-3 {
		t.Errorf("got %g and %g", one, ten)
	}
}

// TestPartsKeepTheirAccuracy checks that an unmarked part is as accurate as the header says.
func TestPartsKeepTheirAccuracy(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 3))
	unmarked := 0
	for range 400 {
		total := withError(model.Downtime, model.Simulated, math.Pow(10, 7*random.Float64()), 0.02, 0.02)
		v := withError(model.Downtime, model.Simulated, total.Value*random.Float64(), random.Float64()/8, random.Float64()/8)
		part, ok := AsPartOf(v, total)
		if !ok || FormOf(part) != Quiet {
			continue
		}
		unmarked++
		if worstError(t, Shown(part), v) > Accuracy(part)+1e-9 {
			t.Errorf("%+v of %g is written as %q", v, total.Value, Shown(part))
		}
	}
	if unmarked < 40 {
		t.Errorf("only %d parts are unmarked", unmarked)
	}
}
