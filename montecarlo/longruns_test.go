package montecarlo

import (
	"context"
	"math"
	"reflect"
	"slices"
	"testing"

	"nines/model"
	"nines/model/modeltest"
	"nines/montecarlo/internal/simtest"
)

// flickering is a model in which a year has 3e16 events.
const flickering = "component a { fails every 1ns repair 1ns }\nsystem s = a\n"

// TestRunTooLong checks that the limit on events ends a mission, that the steady state is still reported, and that the
// report depends neither on the number of workers nor on resuming.
func TestRunTooLong(t *testing.T) {
	sys := simtest.Load(t, flickering)
	var saved []byte
	r := simulate(t, sys, Options{Events: 1e5, Workers: 1, Save: func(state []byte) { saved = state }})
	result := &r.Results[0]
	if v, found := result.Find(model.Availability); !found || math.Abs(v.Value-0.5) > 0.01 {
		t.Errorf("got the availability %+v, want 0.5", v)
	}
	absence := result.AbsenceOf(model.Reliability)
	if _, found := result.Find(model.Reliability); found || absence == nil || absence.Reason != model.RunTooLong {
		t.Errorf("got the absence %+v, want that the reliability is absent because its runs are too long", absence)
	}
	if !modeltest.Long() {
		return
	}
	for _, opts := range []Options{{Events: 1e5, Workers: 2}, {Events: 1e5, Resume: saved}} {
		if again := simulate(t, sys, opts); !reflect.DeepEqual(again, r) {
			t.Errorf("got %+v, want %+v", again, r)
		}
	}
}

// TestWindowTooLong checks that the limit on events ends a window, and that a note says so.
func TestWindowTooLong(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	r := simulate(t, simtest.Load(t, flickering), Options{Events: 1e5, At: 1e-8, Windows: []float64{day}, Workers: 1})
	if !slices.ContainsFunc(r.Diagnostics, func(d model.Diagnostic) bool { return d.Code == model.RunTooLong.Code() }) {
		t.Errorf("got the notes %v, want one about the windows", r.Diagnostics)
	}
}

// TestDecideRunTooLong checks that a requirement stays undecided if its missions exceed the limit on events.
func TestDecideRunTooLong(t *testing.T) {
	sys := simtest.Load(t, flickering+"require s.reliability(1y) >= 50%\n")
	list := []*model.Requirement{&sys.Requirements[0]}
	verdicts, _, err := Decide(context.Background(), sys, list, Options{Events: 1e5, Workers: 1})
	if err != nil || verdicts[0].Status != model.Undecided || verdicts[0].Reason != model.RunTooLong.Because() {
		t.Errorf("got %+v and %v, want an undecided verdict because the runs are too long", verdicts, err)
	}
}
