package quantity

import (
	"math"
	"testing"

	"nines/model"
)

// TestWideSimulatedIntervals checks that both bounds of a wide confidence interval keep their digits and are rounded
// outward.
func TestWideSimulatedIntervals(t *testing.T) {
	simulated := func(m model.Measure, x, low, high float64) model.Value {
		return model.Value{Measure: m, Value: x, Method: model.Simulated, Bounded: true, Low: low, High: high}
	}
	durability := func(loss, low, high float64) model.Value {
		v := simulated(model.Durability, 1-loss, 1-high, 1-low)
		v.Complement = model.Estimate{Value: loss, Low: low, High: high}
		return v
	}
	const y = model.Year
	for want, v := range map[string]model.Value{
		"1 - (1.0e-18 to 6.6e-13)":  durability(8e-16, 1.09e-18, 6.51e-13),
		"1 - (7.4e-14 to 1.38e-13)": durability(1e-13, 7.49e-14, 1.371e-13),
		"> 99.99999934 %":           durability(8e-12, 0, 6.51e-9),
		"99.87 – 99.9999979 %":      durability(1e-5, 2.19e-8, 1.21e-3),
		"> 99.87 %":                 durability(1e-7, 2e-13, 1.21e-3),
		"12 – 99.0 %":               durability(0.2, 0.01, 0.871),
		"150 million y – 9.8e13 y":  simulated(model.MTTDL, 1e11*y, 1.59e8*y, 9.71e13*y),
		"9.9 – 18.4 million y":      simulated(model.MTTF, 1.35e7*y, 9.95e6*y, 1.841e7*y),
		"> 3 y":                     simulated(model.MTTF, 10*y, 3*y, math.Inf(1)),
		"12 ms – 4.1 h":             simulated(model.Downtime, 10, 0.0129, 4.01*3600),
		"0.0031 – 16":               simulated(model.Outages, 0.2, 0.00319, 15.1),
		"0.00012 – 3.1 %":           simulated(model.DataLoss, 2e-4, 1.29e-6, 0.0301),
		"> 8.1":                     simulated(model.Nines, 11, 8.19, 14),
	} {
		if got := Full.Shown(v); got != want {
			t.Errorf("%s in %g to %g: got %q, want %q", v.Measure, v.Low, v.High, got, want)
		}
	}
}

func TestBoundsInProse(t *testing.T) {
	availability := model.Value{Measure: model.Availability, Low: 0.987654, High: 0.998761}
	availability.Complement = model.Estimate{Low: 0.001239, High: 0.012346}
	for want, v := range map[string]model.Value{
		"12 min and 1.9 d":     {Measure: model.Downtime, Low: 12.9 * 60, High: 1.81 * 86400},
		"98.76 % and 99.877 %": availability,
	} {
		if got := BoundsInProse(v); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
