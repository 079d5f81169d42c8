package montecarlo

import (
	"fmt"
	"strings"
	"testing"

	"nines/model"
	"nines/montecarlo/internal/simtest"
)

// TestUnseenOverlapInLargeSystem checks that plain runs allow for the overlap of a pair, however many other components
// share the trials.
func TestUnseenOverlapInLargeSystem(t *testing.T) {
	want := inSeries(downShare(day, 0.001), downShare(1000*model.Year, 30*day)*downShare(1000*model.Year, 30*day))
	for _, pools := range []int{0, 30, 700} {
		var text, needs strings.Builder
		for i := range pools {
			fmt.Fprintf(&text, "component pod%d { fails every %dd repair 1s }\n", i, 1000+i)
			fmt.Fprintf(&needs, ", any of pod%d x 3", i)
		}
		sys := simtest.Load(t, text.String()+`component link { fails every 1d repair 1ms }
			component site[2] { fails every 1000y repair 30d }
			service s { needs link, (any of site)`+needs.String()+" }")
		opts := Options{Runs: 40, Method: Plain, Confidence: 0.999, Measures: []model.Measure{model.Unavailability}}
		if got, _ := simulate(t, sys, opts).Results[0].Find(model.Unavailability); !contains(got.Bounds(), want) || got.High > 2*want {
			t.Errorf("%d pools: got %+v, want %g", pools, got.Bounds(), want)
		}
	}
}

func TestBetterSteadyState(t *testing.T) {
	found := func(low, value, high float64) *finding {
		v := model.Value{Measure: model.Unavailability, Method: model.Simulated, Bounded: true, Low: low, Value: value, High: high}
		return &finding{Result: model.Result{Values: []model.Value{v}}}
	}
	forced := func(f *finding) *finding {
		f.isForced = true
		return f
	}
	narrow := found(0.099, 0.1, 0.101)
	for _, c := range []struct {
		name     string
		other    *finding
		isBetter bool
	}{
		{"clearly higher", found(0.12, 0.13, 0.14), true},
		{"higher by chance", found(0.102, 0.11, 0.118), false},
		{"far higher, by a lucky plain run", found(0.01, 0.3, 1), false},
		{"far higher, by forced failures", forced(found(0.01, 0.3, 1)), true},
		{"a little higher, by forced failures", forced(found(0.01, 0.15, 1)), false},
		{"lower", found(0.07, 0.08, 0.09), false},
		{"narrower but clearly lower", found(0.0899, 0.09, 0.0901), false},
		{"narrower", found(0.0999, 0.1, 0.1001), true},
		{"only a bound", found(0, 0.5, 0.5), false},
		{"nothing", &finding{}, false},
	} {
		if c.other.isBetterThan(narrow) != c.isBetter || narrow.isBetterThan(c.other) == c.isBetter {
			t.Errorf("%s: want %v", c.name, c.isBetter)
		}
	}
}
