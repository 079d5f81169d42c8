package reach

import (
	"context"
	"testing"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// withEstimates makes every verdict of the search rest on an estimate. Without its cross-check, that is too good by a factor.
// It returns the number of cross-checks so far.
func withEstimates(opts *Options, r rule, factor float64) (checks *int) {
	checks = new(int)
	tooGood := rule{text: r.text, excess: func(d design) float64 { return r.excess(d) / factor }}
	opts.invented = func(sys *model.System, q *model.Requirement, how answer.DecideOptions) model.Verdict {
		used := tooGood
		if !how.Unchecked {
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

// withHistories makes every verdict of the search simulated. One that short histories may decide is too good by a factor. It
// returns the versions that Check has been asked about.
func withHistories(opts *Options, r rule, factor float64) (asked *[]design) {
	asked = new([]design)
	tooGood := rule{excess: func(d design) float64 { return r.excess(d) / factor }, simulated: true}
	opts.invented = func(sys *model.System, q *model.Requirement, how answer.DecideOptions) model.Verdict {
		if how.RoughValues {
			return decideBy([]rule{tooGood})(sys, q)
		}
		return decideBy([]rule{simulated(r)})(sys, q)
	}
	check := checkBy(opts.Rater, simulated(r))
	opts.Check = func(ctx context.Context, edits []model.Edit) (*model.System, []model.Verdict, error) {
		*asked = append(*asked, designOf(opts.Rater.Load(edits)))
		return check(ctx, edits)
	}
	return asked
}

// TestShortHistoriesWeakenNoPromise has short histories that are off by a factor. Every search must still find the right plan.
func TestShortHistoriesWeakenNoPromise(t *testing.T) {
	for name, c := range map[string]struct {
		excess            func(design) float64
		factor            float64
		replicas, repairA float64
		skipsAlone        bool
	}{
		"they are right":           {excess: repairWithin(2.3).excess, factor: 1, replicas: 2, repairA: 2},
		"a dial goes back too far": {excess: repairWithin(2.3).excess, factor: 2, replicas: 2, repairA: 2},
		"a step is left out": {
			excess: func(d design) float64 { return d.repairA / 2.3 * max(1, 10-3*d.a) },
			factor: 5, replicas: 3, repairA: 2,
		},
		"no step seems needed": {excess: repairWithin(4.6).excess, factor: 2, replicas: 2, repairA: 4},
		"no plan seems to be enough": {
			excess: func(d design) float64 { return max(0.99, d.repairA/2.3) },
			factor: 0.95, replicas: 2, repairA: 2, skipsAlone: true,
		},
	} {
		r := rule{text: downtimeLimit, excess: c.excess}
		opts := optionsForModel(t, plain, r)
		asked := withHistories(&opts, r, c.factor)
		want := unchanged
		want.a = c.replicas
		want.repairA = c.repairA
		found := find(t, opts)
		if got := designOf(found.System); found.Status != model.Pass || c.excess(got) > 1 || got != want && !c.skipsAlone {
			t.Errorf("%s: got %+v with the status %s, want %+v", name, got, found.Status, want)
		}
		if len(lists.Unique(*asked)) < len(*asked) {
			t.Errorf("%s: a version was checked twice: %+v", name, *asked)
		}
		steps, isFound, err := Alone(t.Context(), opts, opts.Wanted[0], Thorough)
		got := designOf(opts.Rater.Load((&model.Plan{Steps: steps}).Edits()))
		if !c.skipsAlone && (!isFound || err != nil || got != want) {
			t.Errorf("%s, alone: got %+v, %v and %v, want %+v", name, got, isFound, err, want)
		}
	}
}

// guessAt is verdictAt with an interval.
func guessAt(q *model.Requirement, status model.Status, value, halfWidth float64) model.Verdict {
	v := verdictAt(q, status, value)
	v.Value.Low, v.Value.High = value-halfWidth, value+halfWidth
	v.Value.Bounded = true
	return v
}

// TestGuessIsJudgedByItsValue has a confirmation that would always be a miss.
func TestGuessIsJudgedByItsValue(t *testing.T) {
	const pass, open, fail = model.Pass, model.Undecided, model.Fail
	opts := optionsForModel(t, plain, simulated(rule{text: downtimeLimit, excess: always(2).excess}))
	for name, c := range map[string]struct {
		unchanged, value, halfWidth  float64
		status, want                 model.Status
		isCareful, isMet, isWithheld bool
	}{
		"with the margin":           {unchanged: 2, value: 0.9, halfWidth: 0.2, status: open, want: pass},
		"without the margin":        {unchanged: 2, value: 0.95, halfWidth: 0.1, status: open, want: fail},
		"too imprecise":             {unchanged: 2, value: 0.9, halfWidth: 0.4, status: open, want: fail},
		"by a hair":                 {unchanged: 2, value: 0.98, halfWidth: 0.03, status: open, want: open},
		"clearly by a hair":         {unchanged: 2, value: 0.98, halfWidth: 0.01, status: pass, want: pass},
		"a miss":                    {unchanged: 0.8, value: 1.5, halfWidth: 0.1, status: fail, want: fail},
		"no better than today":      {unchanged: 0.8, value: 0.8, halfWidth: 0.1, status: pass, want: open},
		"better than today":         {unchanged: 0.8, value: 0.7, halfWidth: 0.1, status: pass, want: pass},
		"today is only in doubt":    {unchanged: 0.8, value: 0.8, halfWidth: 0.1, status: pass, want: pass, isWithheld: true},
		"in a careful search":       {unchanged: 2, value: 0.9, halfWidth: 0.2, status: open, want: fail, isCareful: true},
		"a requirement that is met": {unchanged: 2, value: 0.9, halfWidth: 0.2, status: open, want: fail, isMet: true},
	} {
		s := start(t, opts)
		p, q := s.steps(t, "a x 3"), s.Wanted[0]
		s.isHasty = !c.isCareful
		if c.isMet {
			s.met = s.Wanted
		}
		if c.isWithheld {
			s.Before[0].Withheld = new(model.Verdict)
		}
		s.know(answer.Trial, nil, verdictAt(q, open, c.unchanged))
		s.know(answer.Trial, p, guessAt(q, c.status, c.value, c.halfWidth))
		if got := s.verdict(p, q).Status; got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

// TestSearchGoesOnAfterCheck has short histories that ask too little, for a goal beside a hopeless requirement.
func TestSearchGoesOnAfterCheck(t *testing.T) {
	r := rule{text: downtimeLimit, excess: repairWithin(2.2).excess}
	hopeless := rule{text: otherLimit, excess: always(9).excess}
	opts := optionsForModel(t, plain, r, hopeless)
	opts.invented = func(sys *model.System, q *model.Requirement, how answer.DecideOptions) model.Verdict {
		if how.RoughValues {
			return decideBy([]rule{simulated(repairWithin(6)), hopeless})(sys, q)
		}
		return decideBy([]rule{simulated(r), hopeless})(sys, q)
	}
	if found := find(t, opts); found.After[0].Status != model.Pass || found.IsFound() {
		t.Errorf("got %+v with the status %s", designOf(found.System), found.Status)
	}
}

// TestSecondSearchLosesNothing has short histories that pass the first requirement too soon. The search without them
// is interrupted, or finds no step for the second.
func TestSecondSearchLosesNothing(t *testing.T) {
	r := simulated(rule{text: downtimeLimit, excess: repairWithin(0.1).excess})
	other := rule{text: otherLimit, excess: func(d design) float64 { return 3 / d.b }}
	for _, isInterrupted := range []bool{false, true} {
		ctx, interrupt := context.WithCancel(t.Context())
		opts := withVerdicts(t, optionsForModel(t, plain, r, other))
		isSecond := false
		opts.invented = func(sys *model.System, q *model.Requirement, how answer.DecideOptions) model.Verdict {
			isSecond = isSecond || how.ValueOnly && !how.RoughValues
			if !isSecond {
				return decideBy([]rule{simulated(repairWithin(4)), other})(sys, q)
			}
			if isInterrupted {
				interrupt()
			}
			return decideBy([]rule{r, always(9)})(sys, q)
		}
		found, err := Find(ctx, opts)
		interrupt()
		if err != nil || !isSecond || found.IsUnconfirmed || found.After[1].Status != model.Pass || found.IsStopped != isInterrupted {
			t.Errorf("interrupted: %v: got %+v and %v", isInterrupted, found, err)
		}
	}
}

// TestCheckRefutesEverySearch has simulations that are all too good, so the plan must not count as found.
func TestCheckRefutesEverySearch(t *testing.T) {
	opts := optionsForModel(t, plain, simulated(rule{text: downtimeLimit, excess: repairWithin(4).excess}))
	opts.Check = checkBy(opts.Rater, simulated(repairWithin(0.1)))
	if found := find(t, opts); found.IsFound() || found.After[0].Status != model.Fail {
		t.Errorf("got %+v with the status %s", designOf(found.System), found.Status)
	}
}

// TestObstacleIsConfirmed has a faster repair that --keep rules out, and that may be enough only in short histories.
func TestObstacleIsConfirmed(t *testing.T) {
	for least, want := range map[float64]int{0.5: 1, 1.5: 0} {
		r := rule{text: downtimeLimit, excess: func(d design) float64 { return max(least, d.repairA) }}
		opts := optionsForModel(t, plain, r)
		opts.Keep = []string{"a"}
		withHistories(&opts, r, 2)
		if got := find(t, opts).Obstacles; len(got) != want {
			t.Errorf("at best %g times the limit: got %+v", least, got)
		}
	}
}

func TestInterruptShowsNoHastyPass(t *testing.T) {
	opts := optionsForModel(t, plain, simulated(rule{text: downtimeLimit, excess: repairWithin(4).excess}))
	for isHasty, want := range map[bool]model.Status{true: model.Undecided, false: model.Pass} {
		s := start(t, opts)
		s.isHasty = isHasty
		p := s.steps(t, "a repair 2h")
		s.verdict(p, s.Wanted[0])
		s.stop(nil)
		if found, err := s.check(p); err != nil || found.After[0].Status != want {
			t.Errorf("hasty: %v: got %+v and %v", isHasty, found, err)
		}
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

func TestWhichHistoriesAreShort(t *testing.T) {
	opts := optionsForModel(t, plain, always(2))
	for _, c := range []struct {
		task                            answer.Task
		isHasty, isRough, isProvisional bool
	}{
		{task: answer.Trial, isHasty: true, isRough: true, isProvisional: true},
		{task: answer.Comparison, isHasty: true, isRough: true},
		{task: answer.Confirmation, isHasty: true},
		{task: checked, isHasty: true},
		{task: answer.Trial},
	} {
		var got answer.DecideOptions
		s := start(t, opts)
		s.isHasty = c.isHasty
		s.invented = func(_ *model.System, _ *model.Requirement, how answer.DecideOptions) model.Verdict {
			got = how
			return model.Verdict{}
		}
		s.decide(c.task, s.Rater.System, s.Wanted[0], false /* unchecked */)
		if got.RoughValues != c.isRough || got.Provisional != c.isProvisional {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}

// TestEachKindOfTrustEndsAlone has a missed requirement that passes on trust. Estimates are checked as soon as a requirement
// seems met, and short histories only later.
func TestEachKindOfTrustEndsAlone(t *testing.T) {
	r := rule{text: downtimeLimit, excess: always(2).excess}
	opts := optionsForModel(t, plain, r)
	for _, isSimulated := range []bool{false, true} {
		if withEstimates(&opts, r, 4); isSimulated {
			withHistories(&opts, r, 4)
		}
		s := start(t, opts)
		s.offer(t, "a x 3")
		q := s.Wanted[0]
		s.Before = nil // as in Alone
		if _, found := s.meet(nil, q, nil); found != isSimulated || s.hurried[q] != isSimulated {
			t.Errorf("simulated: %v: met: %v, hurried: %v", isSimulated, found, s.hurried[q])
		}
		if s.isMisled(nil, q) != isSimulated || s.isHasty == isSimulated || s.isWary == isSimulated {
			t.Errorf("simulated: %v: hasty: %v, wary: %v", isSimulated, s.isHasty, s.isWary)
		}
	}
}

func TestWasTooHasty(t *testing.T) {
	const pass, open, fail = model.Pass, model.Undecided, model.Fail
	opts := optionsForModel(t, plain, always(2))
	q := opts.Wanted[0]
	for name, c := range map[string]struct {
		before, after                                    model.Status
		value                                            float64
		isGoal, isUnhurried, isUnconfirmed, isLate, want bool
	}{
		"a confirmed goal":    {before: fail, after: pass, value: 0.9, isGoal: true},
		"a refuted goal":      {before: fail, after: fail, value: 2, isGoal: true, want: true},
		"not by haste":        {before: fail, after: fail, value: 2, isGoal: true, isUnhurried: true},
		"after an interrupt":  {before: fail, after: fail, value: 2, isGoal: true, isUnconfirmed: true},
		"without time":        {before: fail, after: fail, value: 2, isGoal: true, isLate: true},
		"a broken guard":      {before: pass, after: fail, value: 2, want: true},
		"a narrow miss":       {before: fail, after: fail, value: 1.1, want: true},
		"a wide miss":         {before: fail, after: fail, value: 1.11},
		"undecided as before": {before: open, after: open, value: 1},
	} {
		s := start(t, opts)
		s.hurried[q], s.isLate = !c.isUnhurried, c.isLate
		if c.isGoal {
			s.goals = s.Wanted
		}
		found := &judge.WholePlan{
			Before:        []model.Verdict{{Requirement: q, Status: c.before}},
			After:         []model.Verdict{verdictAt(q, c.after, c.value)},
			IsUnconfirmed: c.isUnconfirmed,
		}
		if got := s.wasTooHasty(found); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
