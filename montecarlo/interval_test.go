package montecarlo

import (
	"math"
	"testing"

	"gonum.org/v1/gonum/stat/distuv"
)

// TestStudent checks the quantiles of Student's t distribution against its survival function.
func TestStudent(t *testing.T) {
	for _, degrees := range []float64{1, 2, 30, 99, 100, 127, 1000, 1e6} {
		for _, p := range []float64{0.6, 0.975, 0.995, 0.9999, 1 - 1e-6} {
			tail := distuv.StudentsT{Sigma: 1, Nu: degrees}.Survival(studentQuantile(degrees, p))
			if math.Abs(tail/(1-p)-1) > 2e-6 {
				t.Errorf("%g degrees: P(t > quantile(%g)) = %g", degrees, p, tail)
			}
		}
	}
}

// TestAllButAlike checks that a few runs that differ only by rounding give a narrow interval.
func TestAllButAlike(t *testing.T) {
	s := sample{moments: &moments{}, confidence: 0.95, kind: steadyPlain}
	for i := range 8 {
		s.add(&vector{simulatedTime: 10, downTime: 1 + float64(i)*1e-12})
	}
	if e := s.odds(downTime); !(e.low <= e.value && e.value <= e.high && e.high < 1.001*e.low) {
		t.Errorf("got %+v", e)
	}
}

// TestOneRun checks that the estimates from a single run are not NaN.
func TestOneRun(t *testing.T) {
	for _, failed := range []float64{0, 1} {
		s := sample{moments: &moments{}, confidence: 0.95, kind: lifetime}
		s.add(&vector{simulatedTime: 10, timeToOutage: 10, downTime: 1, outageCount: 1, firstOutageCount: failed})
		for _, e := range []estimate{s.meanLife(), s.odds(downTime), s.rate(outageCount, simulatedTime)} {
			if math.IsNaN(e.value) || math.IsNaN(e.low) || math.IsNaN(e.high) {
				t.Errorf("%v failures: got %+v", failed, e)
			}
		}
	}
}
