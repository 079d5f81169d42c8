package analytic_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest/sketch"
)

// layered is a graph of services: each needs its own failures to be absent, a
// database and a login that all share, and two to four services of lower
// layers. All are reported.
func layered(services int) *sketch.Builder {
	s := &sketch.Builder{}
	rng := rand.New(rand.NewPCG(11, 12))
	db, auth := s.Leaf(s.Part("db", sketch.Stop(90*day, hour))), s.Leaf(s.Part("auth", sketch.Stop(40*day, 20*minute)))
	var all []int
	for i := range services {
		needs := []int{db, auth}
		for range min(2+rng.IntN(3), len(all)) {
			needs = append(needs, all[rng.IntN(len(all))])
		}
		service := s.Service(fmt.Sprint("s", i), 0, needs...)
		s.OwnFailures(service, sketch.Stop(30*day*(1+rng.Float64()), 10*minute))
		all = append(all, service)
		s.Report(service)
	}
	return s
}

func benchmark(b *testing.B, s *sketch.Builder, opts analytic.Options) {
	for b.Loop() {
		if _, _, err := analytic.Evaluate(b.Context(), &s.System, opts); err != nil {
			b.Fatal(err)
		}
	}
}

func BenchmarkServices(b *testing.B) {
	for _, n := range []int{500, 2000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) { benchmark(b, layered(n), analytic.Options{}) })
	}
	b.Run("budget of 2000", func(b *testing.B) { benchmark(b, layered(2000), analytic.Options{Budget: true}) })
}

func BenchmarkShop(b *testing.B) {
	for _, n := range []int{10, 20, 30} {
		b.Run(fmt.Sprint(n), func(b *testing.B) { benchmark(b, sketch.Shop(n), analytic.Options{}) })
	}
	b.Run("budget of 30", func(b *testing.B) { benchmark(b, sketch.Shop(30), analytic.Options{Budget: true}) })
}

func BenchmarkAtLeast(b *testing.B) {
	for _, n := range []int{100, 1000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			s := &sketch.Builder{}
			s.Target("most", s.AtLeast(n*9/10, s.Copies(n, "disk", sketch.Stop(model.Year, day))...))
			benchmark(b, s, analytic.Options{})
		})
	}
}

func BenchmarkPool(b *testing.B) {
	modes := map[string]model.Mode{"stop": sketch.Stop(model.Year, day), "silent": sketch.Silent(model.Year, hour, day)}
	for _, name := range []string{"stop", "silent"} {
		b.Run(name, func(b *testing.B) {
			s := &sketch.Builder{}
			pool := s.Group(model.Pool, 80, s.Copies(100, "pod", modes[name])...)
			s.Nodes[pool].Retry = 1
			s.Target("pool", pool)
			benchmark(b, s, analytic.Options{})
		})
	}
}
