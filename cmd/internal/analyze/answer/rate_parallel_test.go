package answer

import (
	"fmt"
	"reflect"
	"sync"
	"testing"

	"nines/model"
	"nines/model/modeltest"
)

// addedComments returns n different changes of busyCrew, which take no time to rate.
func addedComments(n int) (changes []Change) {
	start := model.Pos{File: "x.nines", Line: 1, Column: 1, EndLine: 1, EndColumn: 1}
	for i := range n {
		changes = append(changes, Change{Edits: []model.Edit{{At: start, Text: fmt.Sprintln("#", i)}}, Target: "s", Task: Trial})
	}
	return changes
}

// TestCoresSimulateWholeBatches checks that eight new changes take two batches.
func TestCoresSimulateWholeBatches(t *testing.T) {
	r := askForFixes(t, Engines{Workers: 8}, busyCrew).Rater
	if _, err := r.Unchanged(t.Context(), "s"); err != nil {
		t.Fatal(err)
	}
	changes := addedComments(8)
	for i := range changes {
		r.SimulateAhead(t.Context(), changes[i:])
		for k, c := range changes {
			if want := k/4 > i/4; r.isNew(c) != want {
				t.Errorf("before trial %d: change %d is new: got %v", i, k, !want)
			}
		}
	}
}

// TestCoresShareSimulations checks that two raters rate a change once, but only if they start from the same result.
func TestCoresShareSimulations(t *testing.T) {
	first := askForFixes(t, usual.WhileTyping(), busyCrew).Rater
	rate := func(solved bool) *Effect {
		r := first.Engines.NewRater(first.System, first.Text)
		r.ShareSimulations(first)
		ctx := t.Context()
		if !solved {
			ctx = WithoutSolver(ctx)
		}
		rating, err := r.Simulate(ctx, addedComments(1)[0])
		if err != nil {
			t.Error(err)
		}
		return rating.effect
	}
	var effects [3]*Effect
	var running sync.WaitGroup
	for i := range effects {
		running.Go(func() { effects[i] = rate(i < 2) })
	}
	running.Wait()
	if effects[0] != effects[1] || effects[0] == effects[2] {
		t.Errorf("got the effects %v, want only the first two to be the same", effects)
	}
}

// TestNewCachesOnAnyCores checks that the journal behind new caches changes neither a result nor the counted work, also
// where the steps run out.
func TestNewCachesOnAnyCores(t *testing.T) {
	shared := NewLimits()
	for seed := range uint64(modeltest.Sample(10, 100)) { // With seed 9, they run out deep inside the histories of the domains.
		if seed != 9 && !modeltest.Long() {
			continue
		}
		sys := load(t, modeltest.DesignWithTies(seed))
		solve := func(l Limits, steps int64) []any {
			ctx, spent := Metered(t.Context())
			results, _, err := Engines{Limits: l, ceiling: limit{steps: steps}}.Solve(ctx, sys, Question{})
			return []any{results, fmt.Sprint(err), spent()}
		}
		var running sync.WaitGroup
		for _, steps := range []int64{1e7, 1e6, 1e5} {
			want := solve(Limits{}, steps)
			for range 2 {
				running.Go(func() {
					if got := solve(shared.WithNewCache(), steps); !reflect.DeepEqual(got, want) {
						t.Errorf("seed %d, %d steps: got %v, want %v", seed, steps, got, want)
					}
				})
			}
		}
		running.Wait()
	}
}
