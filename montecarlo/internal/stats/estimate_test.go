package stats

import (
	"math"
	"math/rand/v2"
	"testing"

	"gonum.org/v1/gonum/stat/distuv"

	"nines/montecarlo/internal/simtest"
)

// TestStudent checks the quantiles of Student's t distribution against its survival function.
func TestStudent(t *testing.T) {
	for _, degrees := range []float64{1, 2, 30, 99, 100, 127, 1000, 1e6} {
		for _, p := range []float64{0.6, 0.975, 0.995, 0.9999, 1 - 1e-6} {
			tail := distuv.StudentsT{Sigma: 1, Nu: degrees}.Survival(StudentQuantile(degrees, p))
			if math.Abs(tail/(1-p)-1) > 2e-6 {
				t.Errorf("%g degrees: P(t > quantile(%g)) = %g", degrees, p, tail)
			}
		}
	}
}

// TestAllButAlike checks that a few runs that differ only by rounding give a narrow interval.
func TestAllButAlike(t *testing.T) {
	s := Sample{Moments: &Moments{}, Confidence: 0.95, Kind: SteadyPlain}
	for i := range 8 {
		s.Add(&Vector{SimulatedTime: 10, DownTime: 1 + float64(i)*1e-12})
	}
	if e := s.Odds(DownTime); !(e.Low <= e.Value && e.Value <= e.High && e.High < 1.001*e.Low) {
		t.Errorf("got %+v", e)
	}
}

// TestOneRun checks that the estimates from a single run are not NaN.
func TestOneRun(t *testing.T) {
	for _, failed := range []float64{0, 1} {
		s := Sample{Moments: &Moments{}, Confidence: 0.95, Kind: Lifetime}
		s.Add(&Vector{SimulatedTime: 10, TimeToOutage: 10, DownTime: 1, OutageCount: 1, FirstOutageCount: failed})
		for _, e := range []Estimate{s.MeanLife(), s.Odds(DownTime), s.Rate(OutageCount, SimulatedTime)} {
			if math.IsNaN(e.Value) || math.IsNaN(e.Low) || math.IsNaN(e.High) {
				t.Errorf("%v failures: got %+v", failed, e)
			}
		}
	}
}

// TestProportion compares BinomialEstimate with known Clopper-Pearson intervals.
func TestProportion(t *testing.T) {
	for _, c := range []struct{ k, n, confidence, low, high float64 }{
		{0, 10, 0.95, 0, 0.258865548930886},       // 1 - 0.05^(1/10)
		{10, 10, 0.95, 0.741134451069114, 1},      // 0.05^(1/10)
		{1, 10, 0.95, 0.00252857854446, 0.445016}, // 1 - 0.975^(1/10); Clopper and Pearson's chart
		{9, 10, 0.95, 0.554984, 0.99747142145554},
		{0, 1e9, 0.99, 0, 4.60517018e-9},
	} {
		e := BinomialEstimate(c.k, c.n, c.confidence)
		low, high := e.Low, e.High
		if math.Abs(low-c.low) > 1e-6*c.low || math.Abs(high-c.high) > 1e-6*c.high {
			t.Errorf("%g of %g: got %.15g to %.15g, want %.15g to %.15g", c.k, c.n, low, high, c.low, c.high)
		}
	}
}

// TestFewOutages reproduces the interval of Trivedi and Bobbio for one outage
// of an hour in a thousand: availability 0.9624 to 1.
func TestFewOutages(t *testing.T) {
	var m Moments
	const runs = 1000000
	var quiet, loud Vector
	quiet[SimulatedTime] = 1000 * simtest.Hour / runs
	loud[SimulatedTime] = 1000 * simtest.Hour / runs
	loud[DownTime] = simtest.Hour
	loud[OutageCount] = 1
	m.Add(&loud)
	for range runs - 1 {
		m.Add(&quiet)
	}
	s := Sample{Moments: &m, Kind: SteadyPlain, Confidence: 0.95}
	a := s.Odds(DownTime).MapDecreasing(func(odds float64) float64 { return 1 / (1 + odds) })
	if math.Abs(a.Low-0.9624) > 5e-5 || math.Abs(a.High-0.999974) > 1e-6 {
		t.Errorf("got %g to %g, want 0.9624 to 0.999974", a.Low, a.High)
	}
}

// TestMerge compares moments gathered in pieces with those gathered at once.
func TestMerge(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	var all, merged, piece Moments
	for i := range 1000 {
		var x Vector
		for j := range x {
			x[j] = 1e6 + r.Float64()
		}
		all.Add(&x)
		piece.Add(&x)
		if i%7 == 0 {
			merged.Merge(&piece)
			piece = Moments{}
		}
	}
	merged.Merge(&piece)
	c := LengthMinus(DownTime)
	if got, want := merged.Variance(&c), all.Variance(&c); math.Abs(got-want) > 1e-9*want || merged.Runs != all.Runs {
		t.Errorf("got %g of %g runs, want %g of %g", got, merged.Runs, want, all.Runs)
	}
}
