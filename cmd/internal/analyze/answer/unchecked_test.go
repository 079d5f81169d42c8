package answer

import (
	"testing"

	"nines/model"
)

// TestTrialsSkipThresholds checks that only a trial leaves out the time up. Each of the cells is down 1 % of the time.
func TestTrialsSkipThresholds(t *testing.T) {
	sys := load(t, `component vm { fails every 99h repair 1h }
		domain cell[4] { service tenant { needs vm x 1 } }
		system platform = mix(cell.tenant) up at 75%
		require platform.availability >= 98.9%`)
	for _, isTrial := range []bool{false, true} {
		d, err := usual.Decide(t.Context(), sys, Requirements(sys, nil), DecideOptions{Unchecked: isTrial})
		if err != nil {
			t.Fatal(err)
		}
		if _, hasTimeUp := d.Results[0].Find(model.TimeUp); hasTimeUp == isTrial || d.Verdicts[0].Status != model.Pass {
			t.Errorf("trial: %v: got %+v", isTrial, d)
		}
	}
}

// TestTrialStopsAtValue sets the limit to the true availability, which no simulation can decide.
func TestTrialStopsAtValue(t *testing.T) {
	sys := load(t, `component vm { fails every 99h repair 1h }
		service app { needs vm }
		require app.availability >= 99%`)
	events := map[bool]int64{}
	for _, valueOnly := range []bool{false, true} {
		opts := DecideOptions{Effort: Limited, RoughValues: true, ValueOnly: valueOnly}
		d, err := usual.For(Trial).Decide(WithoutSolver(t.Context()), sys, Requirements(sys, nil), opts)
		if err != nil {
			t.Fatal(err)
		}
		if v := d.Verdicts[0]; v.Status != model.Undecided || v.Value == nil || v.Value.Low > 0.99 || v.Value.High < 0.99 {
			t.Errorf("value only: %v: got %+v", valueOnly, v)
		}
		events[valueOnly] = d.Simulation.Events
	}
	if events[true] >= events[false] {
		t.Errorf("got %d events for a value, and %d for a verdict", events[true], events[false])
	}
}

// TestSearchesSkipRoughChains checks that the tasks of a search spend no work on a result that a simulation must replace.
func TestSearchesSkipRoughChains(t *testing.T) {
	sys := load(t, `component vm { fails every 30d repair fixed(4h) }
		standby db { vm x 3 switch fixed(5m) maintenance every 1w for fixed(1h) }
		crew ops x 1 { repairs db }
		service app { needs db }`)
	for task, wantsValue := range map[Task]bool{Unlimited: true, Trial: false, Confirmation: false} {
		results, _, _ := usual.For(task).Solve(t.Context(), sys, Question{Targets: []string{"app"}, LongRun: true})
		if hasValue := len(results) > 0 && Unanswered(results) == nil; hasValue != wantsValue {
			t.Errorf("task %d: got %+v", task, results)
		}
	}
}

// TestWhatNeedsSimulation checks that only an effort with simulations does so for a share of windows, and that ValueOnly
// does not hold it back.
func TestWhatNeedsSimulation(t *testing.T) {
	sys := load(t, `component vm { fails every 99h repair 1h }
		service app { needs vm }
		require app.availability >= 99% in 30d with 50%`)
	q := &sys.Requirements[0]
	bounded := &model.Value{Measure: model.Met, Method: model.Approximate, Value: 0.5, Low: 0.499, High: 0.501, Bounded: true}
	bounded.Complement = bounded.Bounds()
	for _, value := range []*model.Value{nil, bounded} {
		for effort, want := range map[Effort]bool{Quick: false, Limited: true} {
			d := usual.newDecider(sys, nil, DecideOptions{Effort: effort, ValueOnly: true})
			if got := d.needsSimulation(&model.Verdict{Requirement: q, Open: true, Value: value}); got != want {
				t.Errorf("effort %d, value %+v: got %v", effort, value, got)
			}
		}
	}
}
