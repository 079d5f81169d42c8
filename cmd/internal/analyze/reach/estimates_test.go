package reach

import (
	"testing"

	"nines/cmd/internal/analyze/answer"
	"nines/model"
)

// withEstimates makes every verdict of the search rest on an estimate. Without its cross-check, that is too good by a factor.
// It returns the number of cross-checks so far.
func withEstimates(opts *Options, r rule, factor float64) (checks *int) {
	checks = new(int)
	tooGood := rule{text: r.text, excess: func(d design) float64 { return r.excess(d) / factor }}
	opts.invented = func(sys *model.System, q *model.Requirement, unchecked bool) model.Verdict {
		used := tooGood
		if !unchecked {
			used = r
			*checks++
		}
		v := decideBy([]rule{used})(sys, q)
		v.Value.Estimated = true
		return v
	}
	return checks
}

func TestSoundEstimatesAreCheckedOnce(t *testing.T) {
	r := repairWithin(4)
	opts := optionsFor(t, r)
	checks := withEstimates(&opts, r, 1)
	want := unchanged
	want.repairA = 4
	if expectDesign(t, opts, want); *checks != 1 {
		t.Errorf("got %d cross-checks, want one for the first plan that passes", *checks)
	}
}

// With the factor 2, the first plan passes its cross-check, and only the one with its dial turned back fails. With 6, both fail.
func TestMisleadingEstimates(t *testing.T) {
	for _, factor := range []float64{2, 6} {
		r := repairWithin(1)
		opts := optionsFor(t, r)
		withEstimates(&opts, r, factor)
		want := unchanged
		want.repairA = 1
		steps, found, err := Alone(t.Context(), opts, opts.Wanted[0], Thorough)
		if got := designOf(opts.Rater.Load((&model.Plan{Steps: steps}).Edits())); !found || err != nil || got != want {
			t.Errorf("factor %g: got %+v and %v, want %+v", factor, got, err, want)
		}
		expectDesign(t, opts, want)
	}
}

func TestWhichEstimatesAreTrusted(t *testing.T) {
	opts := optionsForModel(t, plain, always(2))
	for name, c := range map[string]struct {
		task   answer.Task
		isWary bool
		checks int
	}{
		"a trial":                {task: answer.Trial},
		"a confirmation":         {task: answer.Confirmation},
		"a comparison":           {task: answer.Comparison, checks: 1},
		"a cross-check":          {task: checked, checks: 1},
		"a trial, once deceived": {task: answer.Trial, isWary: true, checks: 1},
	} {
		checks := withEstimates(&opts, always(2), 1)
		s := start(t, opts)
		s.isWary = c.isWary
		if s.decideOnTrust(c.task, s.Rater.System, s.Wanted[0]); *checks != c.checks || s.isWary != c.isWary {
			t.Errorf("%s: got %d cross-checks, want %d; wary: %v", name, *checks, c.checks, s.isWary)
		}
	}
}
