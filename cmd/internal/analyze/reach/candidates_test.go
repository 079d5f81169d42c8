package reach

import (
	"math"
	"slices"
	"testing"

	"nines/cmd/internal/analyze/dials"
	"nines/dsl/edit"
	"nines/model"
)

func TestTiers(t *testing.T) {
	free, priced := optionsForModel(t, plain), optionsForModel(t, withPrices)
	fewest, used := priced, priced
	fewest.Fewest = true
	used.File = "main.nines"
	for i, c := range []struct {
		opts Options
		step string
		want tier
	}{
		{opts: priced, step: "a x 3", want: purchase},
		{opts: priced, step: "one more: a x 3", want: purchase},
		{opts: priced, step: "a repair 4h", want: ownChange},
		{opts: free, step: "a x 3", want: ownChange},
		{opts: fewest, step: "a x 3", want: ownChange},
		{opts: priced, step: "one more: a x 3 + b x 3", want: jointChange},
		{opts: priced, step: "fallback: a x 3", want: secondProvider},
		{opts: fewest, step: "fallback: a x 3", want: ownChange},
		{opts: used, step: "a x 3", want: usedFile},
		{opts: used, step: "a every 1y", want: failureRate},
	} {
		s := start(t, c.opts)
		if got := s.tierOf(s.steps(t, c.step)[0]); got != c.want {
			t.Errorf("row %d, %s: got the tier %d, want %d", i, c.step, got, c.want)
		}
	}
	s := start(t, free)
	slow := s.steps(t, "setting: a repair 4h")[0]
	slow.fix.Edits[0].Text = "900d"
	if got := s.tierOf(slow); got != warnedChange {
		t.Errorf("a repair that outlasts the time between failures has the tier %d", got)
	}
}

func TestIsJoint(t *testing.T) {
	for count, want := range map[int]bool{0: false, 1: false, 2: true, fewCandidates: true, fewCandidates + 1: false} {
		if got := isJoint(make(plan, count)); got != want {
			t.Errorf("%d dials: got %v", count, got)
		}
	}
}

func TestStepsOfFixes(t *testing.T) {
	s := start(t, optionsForModel(t, plain))
	for _, c := range []struct {
		fix, cause string
		isImported bool
		want       string
	}{
		{fix: "one more: a x 3", want: "a x 3"},
		{fix: "two more: a x 4", want: "a x 4"},
		{fix: "one more: a x 3 + b x 3", want: "a x 3, b x 3, one more"},
		{fix: "one more: a x 3", isImported: true, want: "one more"},
		{fix: "setting: a repair 4h", want: "setting"},
		{fix: "setting: "},

		// A wish is left to the dials, unless it is for many services, or has no dial.
		{fix: "wish: a repair 4h"},
		{fix: "wish: a repair 4h + b repair 4h"},
		{fix: "wish: a repair 4h + b repair 4h + c repair 4h", want: "wish"},
		{fix: "wish: a repair 4h", cause: model.ShockCause, want: "wish"},
		{fix: "wish: a repair 4h", cause: model.SharedCause, want: "wish"},
		{fix: "rarer: a every 180d", want: "rarer"},
	} {
		fix := *s.steps(t, c.fix)[0].fix
		fix.Subject.Cause = c.cause
		if c.isImported {
			fix.Edits[0].Setting.Text = "replicas: 3"
		}
		expectSteps(t, c.fix, s.stepsOfFixes([]model.Improvement{fix}), c.want)
	}
	invalid := *s.steps(t, "setting: a repair 4h")[0].fix
	invalid.Edits[0].Text = "}"
	expectSteps(t, "an invalid fix", s.stepsOfFixes([]model.Improvement{invalid}), "")
}

func TestLargest(t *testing.T) {
	shares := append(make([]float64, 20), 0.125, 0.5, 0.25)
	descending := append([]float64{0.5, 0.25, 0.125}, make([]float64, 20)...)
	itself := func(share float64) float64 { return share }
	for sum, count := range map[float64]int{0: 0, 0.5: 1, 0.6: 2, 0.8: 3, math.Inf(1): 3} {
		if got, want := largest(shares, sum, itself), descending[:count+fewCandidates]; !slices.Equal(got, want) {
			t.Errorf("for the sum %g: got %v, want %v", sum, got, want)
		}
	}
	if got := largest(shares[20:], 1, itself); !slices.Equal(got, descending[:3]) {
		t.Errorf("of three: got %v", got)
	}
}

func TestShareNear(t *testing.T) {
	causes := []model.Cost{{Name: "db.disk", Share: 0.5}, {Name: "web", Share: 0.375}, {Name: "db.host", Share: 0.125}}
	if got := shareNear(&dials.Dial{Owners: []string{"db"}}, causes); got != 0.625 {
		t.Errorf("got %v", got)
	}
}

// TestNarrow narrows the search only for a limit on the downtime of a large model, and only before it has listed candidates.
func TestNarrow(t *testing.T) {
	opts := optionsForModel(t, plain, rule{text: downtimeLimit, excess: always(2).excess}, always(2))
	downtime, other := opts.Wanted[0], opts.Wanted[1]
	for name, c := range map[string]struct {
		q       *model.Requirement
		dials   int
		offered string
		want    bool
	}{
		"large":           {q: downtime, dials: manyDials + 1, want: true},
		"small":           {q: downtime, dials: manyDials},
		"another measure": {q: other, dials: manyDials + 1},
		"already listed":  {q: downtime, dials: manyDials + 1, offered: "a x 3"},
	} {
		s := start(t, opts)
		s.offer(t, c.offered)
		s.dials = make([]*dials.Dial, c.dials)
		s.narrow(c.q)
		if got := s.causes[c.q] != nil; got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

// TestNarrowSearchGoesOn begins with a replica of a as the only candidate. Unless that is enough, the search adds the
// candidates for the causes that it leaves, and then all.
func TestNarrowSearchGoesOn(t *testing.T) {
	opts := optionsForModel(t, plain, always(2))
	for name, c := range map[string]struct {
		excess                       func(design) float64
		isFound, isNarrow, listsMore bool
	}{
		"it is enough":  {excess: func(d design) float64 { return 3 / d.a }, isFound: true, isNarrow: true},
		"it helps":      {excess: func(d design) float64 { return 9 / min(d.a, 3) / d.b }, isFound: true, isNarrow: true, listsMore: true},
		"another does":  {excess: func(d design) float64 { return 3 / d.b }, isFound: true, isNarrow: true, listsMore: true},
		"nothing helps": {excess: always(2).excess, listsMore: true},
	} {
		s := start(t, withRules(opts, rule{excess: c.excess}))
		q := s.Wanted[0]
		s.offer(t, "a x 3")
		s.causes[q] = []model.Cost{{Name: "a", Share: 1}}
		p, found := s.growWithAll(nil, q, nil)
		if found != c.isFound || (s.causes[q] != nil) != c.isNarrow || (len(s.listed[q]) > 1) != c.listsMore {
			t.Errorf("%s: got %q and %v, with %d causes and %d candidates", name, namesOf(p), found, len(s.causes[q]), len(s.listed[q]))
		}
	}
}

// TestFailoverOfAddedSpare checks that a spare takes over at once only if each failover would count as an outage.
func TestFailoverOfAddedSpare(t *testing.T) {
	for text, want := range map[string]string{downtimeLimit: edit.Takeover, "require top.outages <= 1/y": "", limit: ""} {
		s := newSearch(t.Context(), optionsForModel(t, plain, rule{text: text, excess: always(2).excess}))
		if s.fixesFor(s.Wanted[0]); s.Text.Takeover != want {
			t.Errorf("%s: got %q, want %q", text, s.Text.Takeover, want)
		}
	}
}

func TestRetryIsACandidate(t *testing.T) {
	const flaky = "service api { errors 1% }\nservice top { needs api }"
	s := newSearch(t.Context(), optionsForModel(t, flaky, rule{text: downtimeLimit, excess: always(2).excess}))
	fixes := s.fixesFor(s.Wanted[0])
	if !slices.ContainsFunc(fixes, func(fix model.Improvement) bool { return fix.Change == model.Retry }) {
		t.Errorf("got %v", fixes)
	}
}
