package model

import (
	"math"
	"strings"
	"testing"
)

// hasRange reports whether the bounds of v are low and high, apart from rounding.
func hasRange(v Value, low, high float64) bool {
	isNear := func(got, want float64) bool { return got == want || math.Abs(got/want-1) < 1e-9 }
	return isNear(v.Bounds().Low, low) && isNear(v.Bounds().High, high)
}

func TestWhatCasesChange(t *testing.T) {
	var (
		repairs   = Assumption{Why: AssumedRepair, Repairs: true}
		tolerates = Assumption{Why: AssumedRepair, Repairs: true, Tolerates: true}
		loads     = Assumption{Why: ExcessLoad, Loads: true}
		degrades  = Assumption{Why: ExcessLoad, Loads: true, Degrades: true}
		routes    = Assumption{Why: UnevenRoutes} // It leaves the mean share of failed requests as it is.
	)
	for _, c := range []struct {
		assumes                           Assumption
		approximation                     Approximation
		measure                           Measure
		changes, peaksInTime, peaksInLoad bool
	}{
		{Assumption{}, SharedWait, Outages, false, false, false},
		{repairs, AssumedRepair, RunningCost, false, false, false},
		{repairs, AssumedRepair, Outages, true, false, false},
		{repairs, AssumedRepair, Met, true, true, false},
		{repairs, AssumedRepair, Recovered, true, true, false},
		{tolerates, AssumedRepair, Outages, true, true, false},
		{tolerates, AssumedRepair, Downtime, true, false, false},
		{loads, ExcessLoad, Met, true, false, false},
		{loads, ExcessLoad, MTBF, true, false, true},
		{loads, ExcessLoad, MTTF, true, false, false},
		{loads, ExcessLoad, Degraded, true, false, false},
		{degrades, ExcessLoad, Degraded, true, false, true},
		{degrades, ExcessLoad, Reliability, true, false, false},
		{routes, UnevenRoutes, Downtime, false, false, false},
		{routes, UnevenRoutes, Outages, true, false, false},
		{repairs, UnevenRoutes, Downtime, true, false, false},
	} {
		target := Target{Approximated: true, Approximation: c.approximation, Assumes: c.assumes}
		got := [...]bool{target.CasesChange(c.measure), target.PeaksBetweenCases(c.measure), target.PeaksBetweenLoads(c.measure)}
		if got != [...]bool{c.changes, c.peaksInTime, c.peaksInLoad} {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

func TestHasOnlyCases(t *testing.T) {
	assumes := Assumption{Why: AmbiguousList}
	for _, c := range []struct {
		target Target
		want   bool
	}{
		{Target{Assumes: assumes, Error: ApproximationError{Known: true}}, true},
		{Target{Assumes: assumes, Error: ApproximationError{Known: true, Added: Harm{Time: 1e-9}}}, false},
		{Target{Assumes: assumes}, false},
		{Target{Error: ApproximationError{Known: true}}, false},
	} {
		if got := c.target.HasOnlyCases(); got != c.want {
			t.Errorf("%+v with the error %+v: got %v", c.target.Assumes, c.target.Error, got)
		}
	}
}

// TestSpan checks that a value stays as it is if all cases are within 0.02 %, and that up to 1 % has little effect.
func TestSpan(t *testing.T) {
	target := Target{Assumes: Assumption{Why: AmbiguousList}}
	outages := func(x float64) Value { return exactly(Outages, x) }
	upExcept := func(down float64) Value { return Share(Availability, ProbOf(down).Not()) }
	for _, c := range []struct {
		name           string
		v, best, worst Value
		low, high      float64 // of the complement, for an availability
		method         Method
		spans          bool
	}{
		{"unprinted", outages(100), outages(99.99), outages(100.01), 100, 100, Exact, false},
		{"a little lower", outages(100), outages(99.97), outages(100), 99.97, 100, Approximate, false},
		{"a little higher", outages(100), outages(100), outages(100.9), 100, 100.9, Approximate, false},
		{"higher", outages(100), outages(100), outages(101.1), 100, 101.1, Approximate, true},
		{"in any order", outages(100), outages(120), outages(70), 70, 120, Approximate, true},
		{"from zero", outages(0), outages(0), outages(1e-9), 0, 1e-9, Approximate, true},
		{"near one", upExcept(2e-20), upExcept(1e-20), upExcept(3e-20), 1e-20, 3e-20, Approximate, true},
		{"within the interval", about(Outages, 90, 110), outages(95), outages(105), 90, 110, Simulated, false},
		{"just beyond the interval", about(Outages, 90, 110), outages(95), outages(110.5), 90, 110.5, Simulated, false},
		{"no longer an interval", about(Outages, 90, 110), about(Outages, 40, 60), outages(105), 40, 110, Approximate, true},
	} {
		got := target.Span(c.v, []Value{c.best, c.worst})
		if got.Value != c.v.Value || !hasRange(got.smallSide(), c.low, c.high) || got.Method != c.method || got.SpansCases() != c.spans {
			t.Errorf("%s: got %+v", c.name, got)
		}
		if again := target.Span(got, nil); again != got {
			t.Errorf("%s: spanning again gives %+v", c.name, again)
		}
	}
}

func TestSpanWithUnknownError(t *testing.T) {
	target := Target{Assumes: Assumption{Why: AmbiguousList}}
	known := exactly(MTTF, 5)
	unbounded := Value{Measure: MTTF, Method: Approximate, Value: 5}
	simplified := about(MTTF, 4, 6)
	simplified.Simplified = true
	for name, got := range map[string]Value{
		"no cases":               target.Span(known, nil),
		"a case without bounds":  target.Span(known, []Value{known, unbounded}),
		"a simplified case":      target.Span(known, []Value{known, simplified}),
		"a value without bounds": target.Span(unbounded, []Value{known}),
		"an infinite value":      target.Span(exactly(MTTF, math.Inf(1)), []Value{known}),
		"a simplified value":     target.Span(simplified, []Value{known}),
	} {
		if !got.Simplified || got.Method == Exact || got.SpansCases() || got.Note != AmbiguousList.Note() {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

// TestAsPrinted checks that a value is printed without its range only if missing repair times alone make that notable.
func TestAsPrinted(t *testing.T) {
	only := Assumption{Why: AssumedRepair, OnlyRepairs: true}
	for _, c := range []struct {
		name           string
		assumes        Assumption
		cases          []Value
		assumed, rests bool
	}{
		{"a notable effect", only, []Value{exactly(Outages, 150)}, true, true},
		{"an unknown effect", only, nil, true, true},
		{"little effect", only, []Value{exactly(Outages, 100.5)}, false, true},
		{"no effect", only, []Value{exactly(Outages, 100)}, false, false},
		{"further assumptions", Assumption{Why: AssumedRepair}, []Value{exactly(Outages, 150)}, false, true},
		{"another assumption", Assumption{Why: AmbiguousList}, []Value{exactly(Outages, 150)}, false, false},
	} {
		target := Target{Assumes: c.assumes}
		v := target.Span(exactly(Outages, 100), c.cases)
		r := Result{Values: []Value{v}}
		got := r.AsPrinted().Values[0]
		if got.Assumed != c.assumed || c.assumed && !hasRange(got, 100, 100) || !c.assumed && got != v || r.Values[0] != v {
			t.Errorf("%s: got %+v", c.name, got)
		}
		if v.RestsOnAssumedRepairs() != c.rests {
			t.Errorf("%s: the note is %q", c.name, v.Note)
		}
		renamed, scaled := v, v
		renamed.Measure = Pages
		scaled.Value *= 2
		if renamed.AsPrinted() != renamed || scaled.AsPrinted() != scaled {
			t.Errorf("%s: a converted value is printed as the original", c.name)
		}
	}
	simplified := about(Outages, 90, 110)
	simplified.Simplified = true
	if got := (&Target{Assumes: only}).Span(simplified, nil); got.Usual != nil {
		t.Errorf("a simplified value is printed as %+v", got.AsPrinted())
	}
}

func TestSpanOfEqualInfinities(t *testing.T) {
	target := Target{Assumes: Assumption{Why: AmbiguousList}}
	never := exactly(MTTF, math.Inf(1))
	if got := target.Span(never, []Value{never}); got.Simplified || got.Method != Exact {
		t.Errorf("got %+v", got)
	}
}

func TestWordsForAssumedRepairs(t *testing.T) {
	for names, want := range map[string]string{"abcde": "a, b, c, d and e", "abcdefg": "a, b, c, d, e and 2 more"} {
		if got := JoinAssumed(strings.Split(names, "")); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	for n, want := range map[int]string{1: "How often does it fail?", 2: "How often do they fail?"} {
		if got := RepairHelp(n); !strings.HasPrefix(got, want) {
			t.Errorf("%d components: got %q", n, got)
		}
	}
	if ShortestRepair != 300 || LongestRepair != Week/7 {
		t.Errorf("%d s to %d s is not %s", ShortestRepair, LongestRepair, RepairRange)
	}
}

func TestIsAboutOutageLength(t *testing.T) {
	for measure, want := range map[Measure]bool{MeanOutage: true, Recovered: true, Downtime: false} {
		q := Requirement{Measure: measure}
		if got := q.IsAboutOutageLength(); got != want {
			t.Errorf("%s: got %t", measure, got)
		}
		q.Survives = &Survival{}
		if q.IsAboutOutageLength() {
			t.Errorf("%s: a drill is about all outages", measure)
		}
	}
}
