package montecarlo

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"nines/montecarlo/internal/engine"
	"nines/montecarlo/internal/random"
	"nines/montecarlo/internal/stats"
)

// TestQueue checks that the event queue returns its times in sorted order.
func TestQueue(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		var q engine.WearHeap
		var times []float64
		for i := range 1 + r.IntN(40) {
			times = append(times, float64(r.IntN(20)))
			q.Push(engine.WearEntry{Time: times[i], Module: int32(i)})
		}
		for range r.IntN(20) {
			slices.Sort(times)
			times[0] += float64(r.IntN(20))
			q.Pop()
			q.Push(engine.WearEntry{Time: times[0]})
		}
		slices.Sort(times)
		for _, want := range times {
			if got := q.Next(); got != want {
				t.Fatalf("got %g, want %g", got, want)
			}
			q.Pop()
		}
		if !math.IsInf(q.Next(), 1) {
			t.Fatal("the queue is not empty")
		}
	}
}

// TestDraws checks the frequencies from an alias table by a chi-squared test with 4 degrees of freedom at the 0.1%
// level.
func TestDraws(t *testing.T) {
	weights := []float64{3, 0, 0.5, 1e-9, 1, 0, 2.5, 0.01}
	var s random.Stream
	s.Start(0, 0, 0)
	s.Start(1, 2, 3)
	table := random.NewAlias(weights)
	const n = 1000000
	count := make([]float64, len(weights))
	for range n {
		count[table.Draw(&s)]++
	}
	chi, total := 0.0, random.Sum(weights)
	for i, w := range weights {
		want := n * w / total
		if want < 1 {
			if count[i] > 1 {
				t.Errorf("drew %d with the weight %g %g times", i, w, count[i])
			}
			continue
		}
		chi += (count[i] - want) * (count[i] - want) / want
	}
	if chi > 18.47 {
		t.Errorf("chi-squared %g, want below 18.47; counts %v", chi, count)
	}
}

// TestFine checks that fineUniform is uniform near 0 and never returns 0.
func TestFine(t *testing.T) {
	var s random.Stream
	s.Start(0, 0, 0)
	s.Start(1, 2, 3)
	const n = 2000000
	below := map[float64]float64{0.5: 0, 1e-3: 0, 1e-5: 0}
	least := 1.0
	for range n {
		x := s.FineUniform()
		least = min(least, x)
		for bound := range below {
			if x < bound {
				below[bound]++
			}
		}
	}
	for bound, got := range below {
		if sd := math.Sqrt(n * bound); math.Abs(got-n*bound) > 4*sd {
			t.Errorf("below %g: got %g, want %g", bound, got, n*bound)
		}
	}
	if least == 0 {
		t.Error("got a 0")
	}
}

// TestStreams checks that the streams of neighboring seeds, studies and runs all start with different numbers.
func TestStreams(t *testing.T) {
	var s random.Stream
	s.Start(0, 0, 0)
	seen := map[uint64]bool{}
	for seed := range uint64(20) {
		for study := range uint64(20) {
			for run := range uint64(20) {
				s.Start(seed, study, run)
				seen[s.Uint64()] = true
			}
		}
	}
	if len(seen) != 8000 {
		t.Errorf("got %d different numbers, want 8000", len(seen))
	}
}

// TestProportion compares binomialEstimate with known Clopper-Pearson intervals.
func TestProportion(t *testing.T) {
	for _, c := range []struct{ k, n, confidence, low, high float64 }{
		{0, 10, 0.95, 0, 0.258865548930886},       // 1 - 0.05^(1/10)
		{10, 10, 0.95, 0.741134451069114, 1},      // 0.05^(1/10)
		{1, 10, 0.95, 0.00252857854446, 0.445016}, // 1 - 0.975^(1/10); Clopper and Pearson's chart
		{9, 10, 0.95, 0.554984, 0.99747142145554},
		{0, 1e9, 0.99, 0, 4.60517018e-9},
	} {
		e := stats.BinomialEstimate(c.k, c.n, c.confidence)
		low, high := e.Low, e.High
		if math.Abs(low-c.low) > 1e-6*c.low || math.Abs(high-c.high) > 1e-6*c.high {
			t.Errorf("%g of %g: got %.15g to %.15g, want %.15g to %.15g", c.k, c.n, low, high, c.low, c.high)
		}
	}
}

// TestFewOutages reproduces the interval of Trivedi and Bobbio for one outage
// of an hour in a thousand: availability 0.9624 to 1.
func TestFewOutages(t *testing.T) {
	var m stats.Moments
	const runs = 1000000
	var quiet, loud stats.Vector
	quiet[stats.SimulatedTime] = 1000 * hour / runs
	loud[stats.SimulatedTime] = 1000 * hour / runs
	loud[stats.DownTime] = hour
	loud[stats.OutageCount] = 1
	m.Add(&loud)
	for range runs - 1 {
		m.Add(&quiet)
	}
	s := stats.Sample{Moments: &m, Kind: stats.SteadyPlain, Confidence: 0.95}
	a := s.Odds(stats.DownTime).MapDecreasing(complementOfOdds)
	if math.Abs(a.Low-0.9624) > 5e-5 || math.Abs(a.High-0.999974) > 1e-6 {
		t.Errorf("got %g to %g, want 0.9624 to 0.999974", a.Low, a.High)
	}
}

// TestMerge compares moments gathered in pieces with those gathered at once.
func TestMerge(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	var all, merged, piece stats.Moments
	for i := range 1000 {
		var x stats.Vector
		for j := range x {
			x[j] = 1e6 + r.Float64()
		}
		all.Add(&x)
		piece.Add(&x)
		if i%7 == 0 {
			merged.Merge(&piece)
			piece = stats.Moments{}
		}
	}
	merged.Merge(&piece)
	c := stats.LengthMinus(stats.DownTime)
	if got, want := merged.Variance(&c), all.Variance(&c); math.Abs(got-want) > 1e-9*want || merged.Runs != all.Runs {
		t.Errorf("got %g of %g runs, want %g of %g", got, merged.Runs, want, all.Runs)
	}
}
