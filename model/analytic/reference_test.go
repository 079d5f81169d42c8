package analytic_test

import (
	"errors"
	"fmt"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
	"nines/model/modeltest/reference"
)

var longRunMeasures = []model.Measure{model.Availability, model.Unavailability, model.TimeUp, model.WrongShare, model.Degraded, model.Outages}

// An oracle is the reference interpreter in a test, which ends at its errors.
type oracle struct {
	*reference.Interpreter
	t *testing.T
}

func newOracle(t *testing.T, sys *model.System) oracle {
	t.Helper()
	in, err := reference.New(sys)
	if err != nil {
		t.Fatal(err)
	}
	return oracle{in, t}
}

func (o oracle) value(target model.Target, m model.Measure, at float64) model.Value {
	o.t.Helper()
	v, err := o.Measure(target, m, at)
	if err != nil {
		o.t.Fatal(err)
	}
	return v
}

func (o oracle) states() []*reference.State {
	o.t.Helper()
	all, err := o.States()
	if err != nil {
		o.t.Fatal(err)
	}
	return all
}

// check wants measures of a result to be what the interpreter finds, and so the complements of those near 1.
func (o oracle) check(r model.Result, tolerance float64, measures ...model.Measure) {
	o.t.Helper()
	for _, m := range measures {
		got, known := r.Find(m)
		want := o.value(r.Target, m, got.At)
		if !known || !near(got.Value, want.Value, tolerance) || m.NearOne() && !near(got.Complement.Value, want.Complement.Value, tolerance) {
			o.t.Errorf("%s.%s: got %s, want %v, which lacks %v", r.Target.Name, m, modeltest.Text(got), want.Value, want.Complement.Value)
		}
	}
}

// checkKnown is check of the measures that a result has, but those with bounds need only enclose what the interpreter finds. It counts both kinds.
func (o oracle) checkKnown(r model.Result, tolerance float64, measures ...model.Measure) (exact, bounded int) {
	o.t.Helper()
	for _, m := range measures {
		got, known := r.Find(m)
		if !known {
			continue
		}
		if !got.Bounded {
			o.check(r, tolerance, m)
			exact++
			continue
		}
		bounded++
		want := o.value(r.Target, m, got.At)
		if !between(got.Low, want.Value, got.High, tolerance) || m.NearOne() && !between(got.Complement.Low, want.Complement.Value, got.Complement.High, tolerance) {
			o.t.Errorf("%s.%s: got %s, want %v, which lacks %v", r.Target.Name, m, modeltest.Text(got), want.Value, want.Complement.Value)
		}
	}
	return exact, bounded
}

func between(low, x, high, tolerance float64) bool {
	return low <= x*(1+tolerance) && x <= high*(1+tolerance)
}

// checkLongRun holds the long run of all targets against the interpreter. Where a cycle does not settle both must say so.
func checkLongRun(t *testing.T, sys *model.System) {
	t.Helper()
	o := newOracle(t, sys)
	results, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{LongRun: true})
	if errors.Is(err, model.ErrUnsettled) {
		for _, target := range sys.Targets {
			for _, m := range longRunMeasures {
				if _, err := o.Measure(target, m, 0); errors.Is(err, model.ErrUnsettled) {
					return
				}
			}
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range results {
		o.check(r, 1e-10, longRunMeasures...)
	}
}

// eachSeed runs a subtest for each of a few seeds, or of all if LONG is set, and returns how many they are.
func eachSeed(t *testing.T, few, all int, test func(t *testing.T, seed uint64)) int {
	n := modeltest.Cases(few, all)
	for seed := range uint64(n) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { test(t, seed) })
	}
	return n
}
