package reach

import (
	"math"
	"testing"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/analyze/improve"
	"nines/model"
)

// verdictAt returns a verdict with a simulated value, as a multiple of the limit.
func verdictAt(q *model.Requirement, status model.Status, value float64) model.Verdict {
	return model.Verdict{Requirement: q, Status: status, Value: &model.Value{Measure: q.Measure, Method: model.Simulated, Value: value}}
}

// know gives the search a verdict on a plan.
func (s *search) know(task answer.Task, p plan, v model.Verdict) {
	s.verdicts[verdictKey{requirement: v.Requirement, edits: answer.EditsKey(p.edits()), task: task}] = v
}

func TestVerdictTakesMoreEffort(t *testing.T) {
	opts := optionsForModel(t, plain, always(1))
	q := opts.Wanted[0]
	unknown, pass := model.Verdict{Requirement: q, Status: model.Undecided}, verdictAt(q, model.Pass, 0.8)
	open := func(value float64) model.Verdict { return verdictAt(q, model.Undecided, value) }
	for name, c := range map[string]struct {
		trial, closer model.Verdict
		wantsCloser   bool
	}{
		"decided":          {trial: verdictAt(q, model.Pass, 0.5), closer: pass},
		"beyond the limit": {trial: open(1.01), closer: pass},
		"within the limit": {trial: open(0.99), closer: pass, wantsCloser: true},
		"still undecided":  {trial: open(0.99), closer: open(0.98), wantsCloser: true},
		"no closer value":  {trial: open(0.99), closer: unknown},
		"no first value":   {trial: unknown, closer: pass, wantsCloser: true},
	} {
		s := start(t, opts)
		s.know(answer.Trial, nil, c.trial)
		s.know(answer.Confirmation, nil, c.closer)
		if got := s.verdict(nil, q); (got.Value == c.closer.Value) != c.wantsCloser {
			t.Errorf("%s: got %s at %+v", name, got.Status, got.Value)
		}
	}
}

// TestGainOfImpreciseValues has two values with an error of 50 %. Those of a downtime come from the same incidents.
func TestGainOfImpreciseValues(t *testing.T) {
	for _, c := range []struct {
		measure     model.Measure
		after, want float64
	}{
		{measure: model.Unavailability, after: 0.38},
		{measure: model.Unavailability, after: 0.36, want: math.Log(0.4 / 0.36)},
		{measure: model.MeanOutage, after: 0.36},
	} {
		q := &model.Requirement{Measure: c.measure, Bound: model.ProbOf(0.1)}
		if got := gainBetween(guessAt(q, model.Fail, 0.4, 0.2), guessAt(q, model.Fail, c.after, 0.2)); !isClose(got, c.want) {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

func TestTrialOfObjectiveIsComparison(t *testing.T) {
	s := start(t, optionsForModel(t, plain, always(1)))
	for objective, want := range map[string]model.Status{"": model.Fail, "rto": model.Pass} {
		q := &model.Requirement{Objective: objective}
		s.know(answer.Trial, nil, verdictAt(q, model.Fail, 2))
		s.know(answer.Comparison, nil, verdictAt(q, model.Pass, 0.5))
		if got := s.trial(nil, q).Status; got != want {
			t.Errorf("objective %q: got %s, want %s", objective, got, want)
		}
	}
}

// TestKeepsUndecided has a requirement that is undecided with and without the plan.
func TestKeepsUndecided(t *testing.T) {
	opts := optionsForModel(t, plain, always(math.NaN()))
	for name, c := range map[string]struct {
		prepare func(*search)
		want    bool
	}{
		"a guard":   {prepare: func(*search) {}, want: true},
		"the aim":   {prepare: func(s *search) { s.aim = s.Wanted[0] }},
		"a goal":    {prepare: func(s *search) { s.goals = s.Wanted }},
		"a miss":    {prepare: func(s *search) { s.open = nil }},
		"not tried": {prepare: func(s *search) { s.workLimit = 0 }},
	} {
		s := start(t, opts)
		c.prepare(s)
		if got := s.keeps(s.steps(t, "a x 3"), s.Wanted); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

// TestGainNearTheLimit has a step whose trial is at 0.99 of the limit, and that a longer simulation passes at 0.5.
func TestGainNearTheLimit(t *testing.T) {
	opts := optionsForModel(t, plain, always(1))
	q := opts.Wanted[0]
	for _, c := range []struct {
		before float64
		method model.Method
		want   float64
	}{
		{before: 1.01, method: model.Simulated}, // It has passed by chance.
		{before: 1.03, method: model.Simulated, want: enoughGain + math.Ln2},
		{before: 1.01, method: model.Exact, want: enoughGain + math.Ln2},
	} {
		s := start(t, opts)
		p := s.steps(t, "a x 3")
		before := verdictAt(q, model.Fail, c.before)
		before.Value.Method = c.method
		s.know(answer.Trial, nil, before)
		s.know(answer.Trial, p, verdictAt(q, model.Undecided, 0.99))
		s.know(answer.Confirmation, p, verdictAt(q, model.Pass, 0.5))
		if got := s.gain(nil, p[0], q); !isClose(got, c.want) {
			t.Errorf("%+v: got %v", c, got)
		}
	}
	unknown := model.Verdict{Requirement: q, Status: model.Undecided}
	if got, want := gainBetween(unknown, verdictAt(q, model.Fail, 2)), unknownDistance-math.Ln2; !isClose(got, want) {
		t.Errorf("a first value gains %v, want %v", got, want)
	}
}

func TestIsSpent(t *testing.T) {
	opts := optionsForModel(t, plain, always(0.5))
	past := make(chan struct{})
	close(past)
	for name, c := range map[string]struct {
		work          int64
		limits        []int64
		halfTime      chan struct{}
		hasEssentials bool
		want          bool
	}{
		"within the stage":           {work: stageWork - 1},
		"at its end":                 {work: stageWork, want: true},
		"within a limit":             {work: 9, limits: []int64{10}},
		"at a limit":                 {work: 10, limits: []int64{10}, want: true},
		"a later limit is no excuse": {work: 10, limits: []int64{10, 20}, want: true},
		"late":                       {halfTime: past},
		"with the essentials":        {hasEssentials: true},
		"late, with the essentials":  {halfTime: past, hasEssentials: true, want: true},
	} {
		s := start(t, opts)
		s.halfTime = c.halfTime
		s.hasEssentials = c.hasEssentials
		for _, limit := range c.limits {
			s.limitWork(limit)
		}
		s.simulatorWork = c.work
		if got := s.isSpent(); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
		if isOpen := s.trial(nil, s.Wanted[0]).Status == model.Undecided; isOpen != c.want {
			t.Errorf("%s: a trial is undecided: %v", name, isOpen)
		}
		if got := s.verdictBy(checked, nil, s.Wanted[0]).Status; got != model.Pass {
			t.Errorf("%s: a cross-check gives %s", name, got)
		}
	}
}

// TestProgress reports the used share of the whole search or of its budget, whichever is larger. The budget also pays for
// six parts in each of two decisions and one load.
func TestProgress(t *testing.T) {
	opts := optionsForModel(t, plain, always(2))
	for budget, want := range map[int64]float64{
		0:    (3e9 + 2*verdictWork) / (maxStages * stageWork),
		1e12: (3e9 + 2*verdictWork) / (maxStages * stageWork),
		6e9:  (3e9 + 6*3*improve.StepsPerPart) / 6e9,
	} {
		got := 0.0
		opts.Tried = func(_ int, used float64) { got = used }
		s := start(t, opts)
		s.budget = budget
		s.simulatorWork = 3e9
		s.decisions = 2
		if s.trial(nil, s.Wanted[0]); !isClose(got, want) {
			t.Errorf("budget %d: got %v, want %v", budget, got, want)
		}
	}
}

func TestTraits(t *testing.T) {
	s := start(t, optionsForModel(t, plain))
	p := s.steps(t, "a x 4, b x 3")
	if got, want := s.traitsOf(p), (traits{isValid: true, addedParts: 3}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if s.stop(nil); s.isSafe(p) {
		t.Error("a known plan is still safe after the search has ended")
	}
}
