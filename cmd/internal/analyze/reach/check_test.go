package reach

import (
	"cmp"
	"testing"

	"nines/cmd/internal/analyze/dials"
	"nines/cmd/internal/judge"
	"nines/model"
)

// TestCompare has one requirement, with each pair of verdicts that matters.
func TestCompare(t *testing.T) {
	const pass, open, fail = model.Pass, model.Undecided, model.Fail
	type outcome struct {
		status                              model.Status
		isListed, stillMissed, mayStillMiss bool
	}
	base := optionsForModel(t, plain, always(1))
	q := base.Wanted[0]
	for i, c := range []struct {
		isWanted, isUnconfirmed bool
		before, after           model.Status // after is "" if the edited model lacks the requirement
		others                  model.Status // the status that other requirements have given the plan
		want                    outcome
	}{
		{isWanted: true, before: fail, after: pass, want: outcome{status: pass, isListed: true}},
		{isWanted: true, before: fail, after: open, want: outcome{status: open, isListed: true}},
		{isWanted: true, before: fail, after: open, others: fail, want: outcome{status: fail, isListed: true}},
		{isWanted: true, before: fail, after: fail, want: outcome{status: fail, isListed: true}},
		{isWanted: true, before: fail, after: fail, others: fail, want: outcome{status: fail, isListed: true}},
		{isWanted: true, before: open, after: open, want: outcome{status: open, isListed: true}},
		{isWanted: true, before: pass, after: open, want: outcome{status: fail, isListed: true}},
		{isWanted: true, before: fail, want: outcome{status: pass}},

		// Any other requirement must only not get worse.
		{before: pass, after: pass, want: outcome{status: pass}},
		{before: pass, after: open, want: outcome{status: fail, isListed: true}},
		{before: pass, after: fail, want: outcome{status: fail, isListed: true}},
		{before: open, after: pass, want: outcome{status: pass}},
		{before: open, after: open, want: outcome{status: pass}},
		{before: open, after: fail, want: outcome{status: fail, isListed: true}},
		{before: fail, after: pass, want: outcome{status: pass}},
		{before: fail, after: open, want: outcome{status: pass, mayStillMiss: true}},
		{before: fail, after: fail, want: outcome{status: pass, stillMissed: true}},

		// After an interrupt, a verdict may be undecided for lack of a try.
		{isUnconfirmed: true, before: pass, after: open, want: outcome{status: fail}},
	} {
		opts := base
		opts.Before = []model.Verdict{{Requirement: q, Status: c.before}}
		if !c.isWanted {
			opts.Wanted = nil
		}
		var after []model.Verdict
		if c.after != "" {
			after = []model.Verdict{{Requirement: q, Status: c.after}}
		}
		found := &judge.WholePlan{System: opts.Rater.System, Status: cmp.Or(c.others, pass), IsUnconfirmed: c.isUnconfirmed}
		newSearch(t.Context(), opts).compare(found, after)
		got := outcome{
			status:       found.Status,
			isListed:     found.After != nil,
			stillMissed:  found.StillMissed != nil,
			mayStillMiss: found.MayStillMiss != nil,
		}
		if got != c.want {
			t.Errorf("row %d, from %s to %s: got %+v, want %+v", i, c.before, c.after, got, c.want)
		}
	}
}

// TestCheck has a rule that takes both steps.
func TestCheck(t *testing.T) {
	opts := optionsForModel(t, plain, rule{text: limit, excess: func(d design) float64 { return max(3/d.a, d.repairB/4) }})
	for name, c := range map[string]struct {
		findsNeeded, lowersRate, isInterrupted bool
		status, feasible                       model.Status
	}{
		"plain":          {status: model.Pass, feasible: model.Pass},
		"with needs":     {findsNeeded: true, status: model.Pass, feasible: model.Pass},
		"a failure rate": {lowersRate: true, status: model.Fail, feasible: model.Fail},
		"an interrupt":   {isInterrupted: true, status: model.Fail, feasible: model.Pass},
	} {
		opts.FindsNeeded = c.findsNeeded
		s := start(t, opts)
		s.goals = s.Wanted
		s.offer(t, "a x 3, b repair 4h")
		p := s.steps(t, "a x 3, b repair 4h")
		if c.lowersRate {
			p[1].dial.Rank = dials.FailureRate
		}
		if c.isInterrupted {
			s.verdict(p, s.Wanted[0])
			s.Check = nil // The search must make do with that verdict.
			s.stop(nil)
		}
		found, err := s.check(p)
		if err != nil {
			t.Fatal(err)
		}
		after, feasible := found.After[0].Status, found.Feasible[0].Status
		if found.Status != c.status || after != model.Pass || feasible != c.feasible {
			t.Errorf("%s: got %s, with the verdict %s, and %s if feasible", name, found.Status, after, feasible)
		}
		if needed := found.Changes[0].NeededFor; found.IsUnconfirmed != c.isInterrupted || (needed != nil) != c.findsNeeded {
			t.Errorf("%s: unconfirmed: %v, needed for %d requirements", name, found.IsUnconfirmed, len(needed))
		}
	}
}

func TestAsFixes(t *testing.T) {
	opts := optionsForModel(t, plain, always(1))
	for offered, want := range map[string]string{
		"one more: a x 3":                  "b x 3, one more",
		"one more: a x 3, scenario: a x 3": "b x 3, one more",
		"two more: a x 4":                  "a x 3, b x 3",
		"one more: a x 3 + b x 3":          "a x 3, b x 3",
	} {
		s := start(t, opts)
		s.goals = s.Wanted
		s.offer(t, offered)
		expectSteps(t, offered, s.asFixes(s.steps(t, "a x 3, b x 3")), want)
	}
}

// TestNeeds asks whether a third replica of a is needed.
func TestNeeds(t *testing.T) {
	onlyA := rule{text: limit, excess: func(d design) float64 { return 3 / d.a }}
	orBWithoutC := rule{excess: func(d design) float64 { return min(3/d.a, max(3/d.b, d.c/2)) }}
	orRepair := rule{excess: func(d design) float64 { return min(3/d.a, d.repairA/4) }}
	opts := optionsForModel(t, plain, onlyA)
	for name, c := range map[string]struct {
		rule                 rule
		rest, offered, tried string
		lowersRate           bool // the first offered step counts as a lower failure rate
		want                 bool
	}{
		"nothing else helps":       {rule: onlyA, offered: "a x 4, b x 3", want: true},
		"no candidate was listed":  {rule: onlyA},
		"a simulation is too slow": {rule: simulated(onlyA), offered: "b x 3"},
		"the plan fails":           {rule: always(2), offered: "b x 3"},
		"another step is enough":   {rule: orRepair, offered: "a repair 4h"},
		"only a failure rate is":   {rule: orRepair, offered: "a repair 4h", lowersRate: true, want: true},
		"all others together fail": {rule: orBWithoutC, offered: "b x 3, c x 3", want: true},
		"but one has passed":       {rule: orBWithoutC, offered: "b x 3, c x 3", tried: "b x 3"},
		"but the rest passes":      {rule: orBWithoutC, offered: "b x 3, c x 3", rest: "b x 3"},
	} {
		s := start(t, withRules(opts, c.rule))
		q := s.Wanted[0]
		s.offer(t, c.offered)
		if c.lowersRate {
			s.listed[q][0].dial.Rank = dials.FailureRate
		}
		s.verdict(s.steps(t, c.tried), q)
		replica := s.dialNamed(t, "a x 3")
		if got := s.needs(s.steps(t, c.rest).with(replica), replica, q); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
