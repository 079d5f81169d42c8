package analytic_test

import (
	"errors"
	"fmt"
	"math"
	"testing"

	"nines/dsl"
	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
	"nines/model/modeltest/reference"
)

// exactness is the relative error that METHODS.md allows for an exact value.
const exactness = 1e-9

// TestBruteForce compares every measure of random models with the full Markov chain.
func TestBruteForce(t *testing.T) {
	maxStates := modeltest.Cases(70, 200)
	compared := map[model.Measure]int{}
	models := 0
	eachSeed(t, modeltest.Cases(4, 100), 3000, func(t *testing.T, seed uint64) {
		models++
		text := randomMission(seed)
		for !hasFewStatesUp(t, text, maxStates) {
			seed += 1 << 32
			text = randomMission(seed)
		}
		for m := range checkByBruteForce(t, text, maxStates) {
			compared[m]++
		}
	})
	t.Log("models with an exact value, by measure:", compared)
	for _, m := range []model.Measure{model.Availability, model.MTTF, model.Reliability, model.IntervalAvailability} {
		if compared[m] < models/4 {
			t.Errorf("%s: compared an exact value in only %d of %d models", m, compared[m], models)
		}
	}
}

// hasFewStatesUp reports whether the last system of a model has at most maxStates states before its first outage.
func hasFewStatesUp(t *testing.T, text string, maxStates int) bool {
	sys, mistakes := dsl.Load("x.nines", []byte(text), dsl.Options{})
	if sys == nil {
		t.Fatal(mistakes, text)
	}
	in, err := reference.New(sys)
	if err == nil {
		in.MaxStates = maxStates
		_, err = in.Measure(sys.Targets[len(sys.Targets)-1], model.MTTF, 0)
	}
	return !errors.Is(err, reference.ErrTooLarge)
}

// checkByBruteForce solves a model, both freely and with so few states that its chains are truncated. It checks each
// value for which the reference needs at most maxStates states, and returns the measures of the exact ones.
func checkByBruteForce(t *testing.T, text string, maxStates int) (exact map[model.Measure]bool) {
	t.Helper()
	sys := parse(t, text)
	in := newOracle(t, sys).Interpreter
	in.MaxStates = maxStates
	measures := model.Measures()
	if _, err := in.States(); errors.Is(err, reference.ErrTooLarge) {
		measures = []model.Measure{model.MTTF, model.Reliability}
	}
	exact = map[model.Measure]bool{}
	truncated, _, _ := analytic.Evaluate(t.Context(), sys, analytic.Options{Measures: measures, MaxStates: 8000})
	for i, r := range evaluateAll(t, sys, analytic.Options{Measures: measures}) {
		for _, got := range r.Values {
			want, err := bruteForce(in, r.Target, got.Measure, got.At)
			if errors.Is(err, reference.ErrTooLarge) || errors.Is(err, reference.ErrUnsupported) {
				continue
			}
			if err != nil {
				t.Fatal(err)
			}
			checkValue(t, r.Target.Name, got, want, exactness)
			if got.Method == model.Exact {
				exact[got.Measure] = true
			}
			if truncated == nil {
				continue
			}
			if bounded, known := truncated[i].Find(got.Measure); known {
				checkValue(t, "truncated "+r.Target.Name, bounded, want, exactness)
			}
		}
	}
	return exact
}

// bruteForce returns a measure in P, and the complement of a probability in Q. It derives the measures that the
// reference lacks from their definitions.
func bruteForce(in *reference.Interpreter, target model.Target, m model.Measure, at float64) (x model.Prob, err error) {
	get := func(m model.Measure) model.Prob {
		v, failure := in.Measure(target, m, at)
		err = errors.Join(err, failure)
		return model.Prob{P: v.Value, Q: v.Complement.Value}
	}
	switch m {
	case model.Downtime:
		x.P = year * get(model.Unavailability).P
	case model.Nines:
		share := get(model.Availability)
		x.P = math.Log1p(share.P/share.Q) / math.Ln10
	case model.MTBF:
		x.P = year / get(model.Outages).P
	case model.MeanOutage:
		x.P = year * get(model.TimeUp).Q / get(model.Outages).P
	case model.MeanUp:
		x.P = year * get(model.TimeUp).P / get(model.Outages).P
	case model.Durability:
		x = get(model.DataLoss).Not()
	default:
		x = get(m)
	}
	if m == model.Availability && errors.Is(err, reference.ErrUnsupported) { // some component is never repaired
		const forever = 1e7 * year
		return bruteForce(in, target, model.PointAvailability, forever)
	}
	return x, err
}

// checkValue checks that got is want, or has bounds around it. A complement must meet the same relative tolerance.
func checkValue(t *testing.T, name string, got model.Value, want model.Prob, tolerance float64) {
	t.Helper()
	contains := func(v model.Value, x float64) bool {
		const underflow = 1e-280
		if !v.Bounded {
			v.Low, v.High = v.Value, v.Value
		}
		return between(v.Low-underflow, x, v.High+underflow, tolerance)
	}
	if !contains(got, want.P) || got.Measure.NearOne() && !contains(got.Not(), want.Q) {
		t.Errorf("%s.%s: got %s, want %v with the complement %v", name, got.Measure, modeltest.Text(got), want.P, want.Q)
	}
}

// TestRecoveryTailsByBruteForce checks `recovers in` on random dependencies. The solver may refuse one with redundancy.
func TestRecoveryTailsByBruteForce(t *testing.T) {
	solved := 0
	n := eachSeed(t, 10, 300, func(t *testing.T, seed uint64) {
		m := newMixedModel(seed)
		dependency := fmt.Sprintf("series(%s, %s, %s)", m.component(""), m.component(""), m.operand())
		tail := math.Ceil(math.Pow(day, m.Float64()))
		caller := parse(t, fmt.Sprintf("%sservice s { needs %s recovers in %.0fs }", &m.text, dependency, tail))
		results, _, err := analytic.Evaluate(t.Context(), caller, analytic.Options{Targets: []string{"s"}, LongRun: true})
		if err != nil {
			t.Skip(err)
		}
		solved++
		plain := parse(t, fmt.Sprintf("%ssystem s = %s", &m.text, dependency))
		want, err := newOracle(t, plain).UnavailabilityWithTail(plain.Targets[len(plain.Targets)-1], tail)
		if err != nil {
			t.Fatal(err)
		}
		exactly(t, results[0], exactness, map[model.Measure]float64{model.Unavailability: want})
	})
	if solved < n/3 {
		t.Errorf("solved only %d of %d models", solved, n)
	}
}

// TestToleranceByBruteForce checks the exact results of `tolerates`. The caller is up if its dependency has been up
// within the tolerated time, which is a recovery tail of the negated dependency.
func TestToleranceByBruteForce(t *testing.T) {
	compared := 0
	n := eachSeed(t, modeltest.Cases(10, 40), 300, func(t *testing.T, seed uint64) {
		m := newMixedModel(seed)
		dependency := m.expression(m.operands(oneOf(m.Rand, 1, 1, 2, 3)))
		tolerated := math.Ceil(math.Pow(hour, m.Float64()))
		caller := parse(t, fmt.Sprintf("%sservice s { needs (%s) tolerates %.0fs }", &m.text, dependency, tolerated))
		opts := analytic.Options{Targets: []string{"s"}, LongRun: true, InexactWork: 2e7}
		results, _, err := analytic.Evaluate(t.Context(), caller, opts)
		if err != nil {
			t.Skip(err)
		}
		got, _ := results[0].Find(model.Unavailability)
		if got.Method != model.Exact {
			return
		}
		compared++
		negated := parse(t, fmt.Sprintf("%ssystem s = not (%s)", &m.text, dependency))
		up, err := newOracle(t, negated).UnavailabilityWithTail(negated.Targets[len(negated.Targets)-1], tolerated)
		const subtraction = 1e-13
		if err != nil || math.Abs(got.Value-(1-up)) > exactness*got.Value+subtraction {
			t.Errorf("got %s, want %v, with the error %v", modeltest.Text(got), 1-up, err)
		}
	})
	if compared < n/10 {
		t.Errorf("only %d of %d results are exact", compared, n)
	}
}

// TestLargeChainsByBruteForce has too many states for a transient solution over a long mission. The solver must then
// rely on the slowest decay and its error, or on a truncated chain.
func TestLargeChainsByBruteForce(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	eachSeed(t, 1, 30, func(t *testing.T, seed uint64) {
		const fewest, most = 420, 600
		text := randomMission(seed)
		for hasFewStatesUp(t, text, fewest) || !hasFewStatesUp(t, text, most) {
			seed += 1 << 32
			text = randomMission(seed)
		}
		checkByBruteForce(t, text, most)
	})
}
