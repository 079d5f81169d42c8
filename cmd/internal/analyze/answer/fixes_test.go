package answer

import (
	"testing"

	"nines/model"
)

// TestIsPromising checks that a fix has to beat the third real fix, and not a component that never fails.
func TestIsPromising(t *testing.T) {
	x := &model.Explanation{Down: 1e-3}
	x.Budget = []model.Cost{{Share: 1}}
	add := func(change model.Change, shares ...float64) {
		for _, share := range shares {
			x.Improvements = append(x.Improvements, model.Improvement{Change: change, Saved: share * x.Down * model.Year})
		}
	}
	add(model.Perfect, 0.6, 0.3, 0.2)
	add(model.HalfRepair, 0.15, 0.05, 0.03)
	for likely, want := range map[float64]bool{0.1: true, 0.025: false} {
		if got := isPromising(x, model.Improvement{Change: model.OneMore}, likely); got != want {
			t.Errorf("a likely saving of %g: got %t, want %t", likely, got, want)
		}
	}
}

// Even while no fix helps, a replica must be likely to save a third of the least saving that is listed.
func TestReplicaOfHarmlessGroupIsUnpromising(t *testing.T) {
	x := &model.Explanation{Down: 1e-3}
	x.Budget = []model.Cost{{Share: 1}}
	for _, test := range []struct {
		change model.Change
		likely float64
		want   bool
	}{{model.OneMore, 0.003, false}, {model.OneMore, 0.004, true}, {model.HalfRepair, 0.003, true}} {
		if got := isPromising(x, model.Improvement{Change: test.change}, test.likely); got != test.want {
			t.Errorf("%+v: got %t", test, got)
		}
	}
}

// A move is listed if it is aimed at a cause without a fix, saves 1 % of the downtime, and is new.
func TestAddMoves(t *testing.T) {
	q := askForFixes(t, usual, `param down = 1%
		component db { unavailability down repair 1h }
		service s { needs db }
		scenario tiny { down = 0.999% }
		scenario half { down = 0.5% }`)
	for scenario, want := range []int{0, 1} {
		l, err := q.Rater.Fixes(t.Context(), FixQuestion{Target: "s"})
		if err != nil {
			t.Fatal(err)
		}
		l.Improvements = nil
		l.Budget = []model.Cost{{Name: "db", Cause: model.ComponentCause, Share: 1}}
		db := model.Event{Name: "db", Cause: model.ComponentCause}
		move := model.Improvement{Change: model.HalfRepair, Subject: db, Affects: []model.Event{db}}
		move.Edits = q.Rater.Text.Scenarios()[scenario].Edits
		l.addMoves(t.Context(), func([]model.Cost) []model.Improvement { return []model.Improvement{move, move} })
		if len(l.Improvements) != want {
			t.Errorf("scenario %d: got %v, want %d fixes", scenario, l.Improvements, want)
		}
	}
}
