package montecarlo

import (
	"math"
	"testing"

	"gonum.org/v1/gonum/stat/distuv"

	"nines/montecarlo/internal/stats"
)

// TestStudent checks the quantiles of Student's t distribution against its survival function.
func TestStudent(t *testing.T) {
	for _, degrees := range []float64{1, 2, 30, 99, 100, 127, 1000, 1e6} {
		for _, p := range []float64{0.6, 0.975, 0.995, 0.9999, 1 - 1e-6} {
			tail := distuv.StudentsT{Sigma: 1, Nu: degrees}.Survival(stats.StudentQuantile(degrees, p))
			if math.Abs(tail/(1-p)-1) > 2e-6 {
				t.Errorf("%g degrees: P(t > quantile(%g)) = %g", degrees, p, tail)
			}
		}
	}
}

// TestAllButAlike checks that a few runs that differ only by rounding give a narrow interval.
func TestAllButAlike(t *testing.T) {
	s := stats.Sample{Moments: &stats.Moments{}, Confidence: 0.95, Kind: stats.SteadyPlain}
	for i := range 8 {
		s.Add(&stats.Vector{stats.SimulatedTime: 10, stats.DownTime: 1 + float64(i)*1e-12})
	}
	if e := s.Odds(stats.DownTime); !(e.Low <= e.Value && e.Value <= e.High && e.High < 1.001*e.Low) {
		t.Errorf("got %+v", e)
	}
}

// TestOneRun checks that the estimates from a single run are not NaN.
func TestOneRun(t *testing.T) {
	for _, failed := range []float64{0, 1} {
		s := stats.Sample{Moments: &stats.Moments{}, Confidence: 0.95, Kind: stats.Lifetime}
		s.Add(&stats.Vector{stats.SimulatedTime: 10, stats.TimeToOutage: 10, stats.DownTime: 1, stats.OutageCount: 1, stats.FirstOutageCount: failed})
		for _, e := range []stats.Estimate{s.MeanLife(), s.Odds(stats.DownTime), s.Rate(stats.OutageCount, stats.SimulatedTime)} {
			if math.IsNaN(e.Value) || math.IsNaN(e.Low) || math.IsNaN(e.High) {
				t.Errorf("%v failures: got %+v", failed, e)
			}
		}
	}
}
