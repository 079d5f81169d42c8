package montecarlo

import (
	"math"
	"reflect"
	"testing"

	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
	"nines/montecarlo/internal/stats"
)

const curvePoints = 20

// curveOf returns the simulated curve of the target s.
func curveOf(t *testing.T, text string, m model.Measure, opts Options) []model.Value {
	t.Helper()
	opts.Targets = []string{"s"}
	opts.Runs = 2000
	opts.Events = 300_000
	results, err := Curves(t.Context(), simtest.Load(t, text), m, curvePoints, opts)
	if err != nil || len(results[0].Values) != curvePoints {
		t.Fatalf("got %v, %v", results, err)
	}
	return results[0].Values
}

// TestCurvesAgainstFormulas checks the bias of each point, and the coverage and the width of the intervals.
// All times are in hours.
func TestCurvesAgainstFormulas(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const (
		single = "service s { fails every 100h repair 10h }"
		pair   = "component a[2] { fails every 10000000h repair 1h }\nsystem s = any of a"
	)
	singleDown := func(t float64) float64 { return -math.Expm1(-0.11*t) / 11 }
	pairFails := func(t float64) float64 { return 2e-14 * (t + math.Expm1(-t)) }
	for name, c := range map[string]struct {
		text    string
		measure model.Measure
		at, end float64 // the requested end, and the expected one if none is requested
		failure func(t float64) float64
	}{
		"exponential": {
			text: single, measure: model.Reliability, end: 8760.0 / 16,
			failure: func(t float64) float64 { return -math.Expm1(-t / 100) },
		},
		"aging": {
			text: "service s { fails every weibull(shape 2, scale 100h) repair 1h }", measure: model.Reliability, at: 150,
			failure: func(t float64) float64 { return -math.Expm1(-t * t / 1e4) },
		},
		"repaired": {text: single, measure: model.PointAvailability, end: 40, failure: singleDown},
		"partial": {
			text:    "component a { fails every 100h repair 10h }\nservice s { needs a hits 30% }",
			measure: model.PointAvailability, at: 60,
			failure: func(t float64) float64 { return 0.3 * singleDown(t) },
		},
		"long settled": {text: single, measure: model.PointAvailability, at: 2000, failure: singleDown},
		"varying traffic": {
			text:    "service s { fails every 100h repair 10h demand 9 rps 08:00-18:00 else 1 rps }",
			measure: model.PointAvailability, at: 60, failure: singleDown,
		},
		"rare":           {text: pair, measure: model.Reliability, end: 8760, failure: pairFails},
		"rare and short": {text: pair, measure: model.Reliability, at: 10, failure: pairFails},
		"rarely down": {
			text: pair, measure: model.PointAvailability, end: 8760,
			failure: func(float64) float64 { return 1e-14 },
		},
	} {
		seeds := modeltest.Sample(4, 40)
		missed := 0
		var errors, widths [curvePoints]float64 // sums over the seeds
		for seed := range seeds {
			values := curveOf(t, c.text, c.measure, Options{At: c.at * hour, Seed: uint64(seed)})
			for i, v := range values {
				got := v.Complement
				want := c.failure(v.At / hour)
				if c.measure == model.PointAvailability { // the mean over the step, by Simpson's rule
					half := values[0].At / 2
					want = (c.failure((v.At-half)/hour) + 4*want + c.failure((v.At+half)/hour)) / 6
				}
				if want < got.Low || want > got.High {
					missed++
				}
				errors[i] += got.Value - want
				widths[i] += got.High - got.Low
				if i > 4 && got.High-got.Low > 0.3*want {
					t.Errorf("%s at %g h: got %+v, want %g", name, v.At/hour, got, want)
				}
				if c.measure == model.Reliability && i > 0 && got.Value < values[i-1].Complement.Value {
					t.Errorf("%s: the reliability rises at %g h", name, v.At/hour)
				}
			}
			if end := values[curvePoints-1].At / hour; math.Abs(end/(c.at+c.end)-1) > 1e-9 {
				t.Errorf("%s ends at %g h, want %g h", name, end, c.at+c.end)
			}
		}
		for i := range errors {
			if math.Abs(errors[i]) > widths[i]/math.Sqrt(float64(seeds)) { // about four standard errors of the sum
				t.Errorf("%s: point %d is biased by %g", name, i, errors[i]/float64(seeds))
			}
		}
		t.Logf("%s: %d of %d intervals miss", name, missed, seeds*curvePoints)
		if modeltest.Deep() && missed > seeds*curvePoints/8 { // the points of one curve tend to miss together
			t.Errorf("%s: too many intervals miss", name)
		}
	}
}

// The last point averages over 13 steps and the first over one, so its interval is about √13 times narrower.
func TestSettledCurveHasLessNoise(t *testing.T) {
	values := curveOf(t, "service s { fails every 100h repair 1h }", model.PointAvailability, Options{At: 2000 * hour})
	first, last := values[0], values[curvePoints-1]
	if ratio := (first.High - first.Low) / (last.High - last.Low); ratio < 3 || ratio > 4.5 {
		t.Errorf("the curve runs from %+v to %+v", first, last)
	}
}

// TestCurvesShowNoBoundAsValue uses a component that is certainly up at first, and then certainly down.
func TestCurvesShowNoBoundAsValue(t *testing.T) {
	const text = "service s { fails every uniform(9h, 11h) repair fixed(100h) }"
	for _, m := range []model.Measure{model.Reliability, model.PointAvailability} {
		values := curveOf(t, text, m, Options{At: 20 * hour})
		first, last := values[0], values[curvePoints-1]
		if first.Value != 1 || first.Low >= 1 || last.Value != 0 || last.High <= 0 {
			t.Errorf("%s runs from %+v to %+v", m, first, last)
		}
	}
}

// TestCurvesIgnoreWorkers uses rare outages, for which several workers simulate.
func TestCurvesIgnoreWorkers(t *testing.T) {
	const text = "component a[3] { fails every 10y repair 1h }\nsystem s = any of a"
	one := curveOf(t, text, model.Reliability, Options{At: 100 * hour, Workers: 1})
	if three := curveOf(t, text, model.Reliability, Options{At: 100 * hour, Workers: 3}); !reflect.DeepEqual(one, three) {
		t.Errorf("got %v and %v", one, three)
	}
}

// TestMakeMonotone checks that a point without a failure gets its value and its upper bound from its neighbors.
func TestMakeMonotone(t *testing.T) {
	points := []stats.Estimate{{Value: 2e-9, High: 3e-9}, {High: 1e-3}, {Value: 4e-9, High: 5e-9}}
	makeMonotone(points)
	if want := (stats.Estimate{Value: 2e-9, High: 5e-9}); points[1] != want {
		t.Errorf("got %+v, want %+v", points[1], want)
	}
}
