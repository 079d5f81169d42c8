package answer

import (
	"math"
	"strings"
	"testing"

	"nines/dsl"
	"nines/model"
	"nines/model/modeltest"
)

// TestEveryTarget evaluates random models with almost no work allowed for the solver. Each target must still get an
// unavailability or a reliability. A simulated unavailability must be within five half-widths of its confidence
// interval of the result that the solver gives without that limit.
func TestEveryTarget(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const few = 2_000_000 // events
	simulated := 0
	for seed := range modeltest.Sample(12, 500) {
		text := modeltest.Random(uint64(seed), modeltest.Telling{})
		sys, list := dsl.Load("random.nines", []byte(text), dsl.Options{})
		if sys == nil {
			t.Fatal(list)
		}
		exact, err := Engines{Seed: DefaultSeed, ceiling: limit{events: few}}.Evaluate(t.Context(), sys, Question{LongRun: true})
		if err != nil {
			t.Fatal(err)
		}
		quick, err := Engines{Seed: 7, ceiling: limit{steps: 1, events: few}}.Evaluate(t.Context(), sys, Question{LongRun: true})
		if err != nil {
			t.Fatal(err)
		}
		for i := range quick.Results {
			r := &quick.Results[i]
			v, known := r.Find(model.Unavailability)
			if !known {
				if _, known = r.Find(model.Reliability); !known {
					t.Errorf("no answer for %s\n%s", r.Target.Name, text)
				}
				continue
			}
			w, _ := exact.Results[i].Find(model.Unavailability)
			if v.Method != model.Simulated || w.Method == model.Simulated {
				continue
			}
			simulated++
			low, high := modeltest.Ends(w)
			if half := (v.High - v.Low) / 2; v.Value-5*half > high || v.Value+5*half < low {
				t.Errorf("%s is down %s of the time, and %s simulated\n%s", r.Target.Name, modeltest.Text(w), modeltest.Text(v), text)
			}
		}
	}
	if simulated == 0 {
		t.Error("nothing was simulated")
	}
}

// TestCompleted evaluates two models for which the solver gives no value, or one that is off by several percent.
// Evaluate must simulate the measure, come within one interval width of the known value, and leave no note that the
// measure is absent.
func TestCompleted(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	for _, c := range []struct {
		text    string
		measure model.Measure
		want    float64
	}{
		// Each start of a repair is a renewal.
		{"component m[2] { fails every 100h repair fixed(20h) }\ncrew man x 1 { repairs m }\nsystem s = any of m", model.Unavailability, 0.0307381},
		// One failure in each day of 10 hours.
		{"mission 30d\ncomponent a { fails every 10h repair 1s }\nservice s { hours 08:00-18:00  needs a }\nrequire s.failures <= 40", model.Failures, 30},
	} {
		sys, list := dsl.Load("x.nines", []byte(c.text), dsl.Options{})
		if sys == nil {
			t.Fatal(list)
		}
		a, err := usual.Evaluate(t.Context(), sys, Question{})
		if err != nil {
			t.Fatal(err)
		}
		v, _ := a.Results[0].Find(c.measure)
		if v.Method != model.Simulated || math.Abs(v.Value-c.want) > v.High-v.Low || a.Simulation == nil {
			t.Errorf("got %s, want %g simulated\n%s", modeltest.Text(v), c.want, c.text)
		}
		for _, d := range a.Notes {
			if model.IsAbsenceCode(d.Code) && strings.Contains(strings.ToLower(d.Summary), c.measure.Called()) {
				t.Errorf("got the note %q", d.Summary)
			}
		}
	}
}
