package montecarlo

import (
	"context"
	"fmt"
	"testing"

	"nines/model"
	"nines/model/dist"
)

// inPools is n parts in pools of five, behind one another.
func inPools(n int, modes ...model.Mode) *model.System {
	b := newBuilder()
	var pools []int
	for range n / 5 {
		pools = append(pools, b.group(model.Pool, 2, 1, b.fresh(5, modes...)))
	}
	return b.target("all", b.series(pools...))
}

// inPairs is n parts, two side by side, in series.
func inPairs(n int, mode model.Mode) *model.System {
	b := newBuilder()
	var pairs []int
	for range n / 2 {
		pairs = append(pairs, b.atLeast(1, b.fresh(2, mode)...))
	}
	return b.target("all", b.series(pairs...))
}

// withCrews is n parts, 3 needed of five that share a crew of one, in series.
func withCrews(n int, mode model.Mode) *model.System {
	b := newBuilder()
	var shops []int
	for range n / 5 {
		first := len(b.sys.Parts)
		shops = append(shops, b.atLeast(3, b.fresh(5, mode)...))
		b.crew(1, first, first+1, first+2, first+3, first+4)
	}
	return b.target("all", b.series(shops...))
}

// withStandbys is n parts, one of two a spare, in series.
func withStandbys(n int, mode model.Mode) *model.System {
	b := newBuilder()
	var stores []int
	for range n / 2 {
		stores = append(stores, b.standby(&model.Waiting{
			Rate: 1, Detect: exponential(10), Switch: exponential(20), Succeeds: model.ProbOf(0.98), Else: exponential(30 * minute),
		}, b.fresh(2, mode)))
	}
	return b.target("all", b.series(stores...))
}

// wearing parts fail by a Weibull law and are repaired by a lognormal one.
func wearing() model.Mode {
	weibull, err1 := dist.NewWeibullMean(2, 30*day)
	repair, err2 := dist.NewLognormalMean(hour, 1)
	if err1 != nil || err2 != nil {
		panic("no such laws")
	}
	return byLaw(weibull, repair)
}

// BenchmarkEvents takes one change of state after the other, on models of many
// sizes and kinds: in plain runs of the long run, and in missions, whose times are all drawn.
func BenchmarkEvents(b *testing.B) {
	for _, n := range []int{10, 100, 1000, 10000} {
		for _, c := range []struct {
			name string
			sys  func(n int) *model.System
		}{
			{"pairs", func(n int) *model.System { return inPairs(n, stop(30*day, hour)) }},
			{"pools", func(n int) *model.System { return inPools(n, stop(30*day, hour)) }},
			{"silent", func(n int) *model.System { return inPools(n, silent(30*day, hour, hour)) }},
			{"weibull-lognormal", func(n int) *model.System { return inPools(n, wearing()) }},
			{"crews", func(n int) *model.System { return withCrews(n, stop(30*day, hour)) }},
			{"standbys", func(n int) *model.System { return withStandbys(n, stop(30*day, hour)) }},
		} {
			b.Run(fmt.Sprintf("%s/%d", c.name, n), func(b *testing.B) { benchmarkEvents(b, c.sys(n), longRun) })
			b.Run(fmt.Sprintf("%s/%d/mission", c.name, n), func(b *testing.B) { benchmarkEvents(b, c.sys(n), mission) })
		}
	}
}

func benchmarkEvents(b *testing.B, sys *model.System, k kind) {
	p, err := newProgram(context.Background(), sys)
	if err != nil {
		b.Fatal(err)
	}
	x := newProcess(p)
	x.meanStays = (&study{kind: k, program: p, anyLength: true}).meanStays()
	x.stream.start(1, 2, 3)
	x.beginRun(true)
	b.ReportAllocs()
	first, started := x.events, cpuTime()
	for span := 1000 / p.eventRate(); b.Loop(); {
		x.runFor(span)
	}
	b.ReportMetric((cpuTime()-started)*1e9/float64(x.events-first), "cpu-ns/event")
}

func BenchmarkBranches(b *testing.B) {
	p, err := newProgram(context.Background(), threePods())
	if err != nil {
		b.Fatal(err)
	}
	x := newProcess(p)
	b.ReportAllocs()
	started := cpuTime()
	for b.Loop() {
		x.runBranches()
	}
	b.ReportMetric((cpuTime()-started)*1e9/float64(x.events), "cpu-ns/event")
}
