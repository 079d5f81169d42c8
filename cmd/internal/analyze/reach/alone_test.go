package reach

import (
	"math"
	"testing"

	"nines/cmd/internal/analyze/dials"
)

// TestOneSetting lets the repair time of a count as a setting.
func TestOneSetting(t *testing.T) {
	base := optionsForModel(t, plain, repairWithin(3), atMost(2))
	if steps, found, err := Alone(t.Context(), base, base.Wanted[0], OneSetting); steps != nil || found || err != nil {
		t.Errorf("got %v, %v and %v, although the model has no setting", steps, found, err)
	}
	usedFile := base
	usedFile.File = "main.nines"
	noFaster := rule{excess: func(d design) float64 { return 8 / d.repairA }}
	for name, c := range map[string]struct {
		opts Options
		want string
	}{
		"just far enough":   {opts: base, want: "a repair 3h"},
		"not enough":        {opts: withRules(base, repairWithin(0.5), atMost(2))},
		"it breaks a guard": {opts: withRules(base, repairWithin(3), noFaster)},
		"in a used file":    {opts: usedFile},
	} {
		s := start(t, c.opts)
		s.guards = s.Wanted[1:]
		s.dialNamed(t, "a repair 3h").dial.Rank = dials.Setting
		got, found := s.meetBySetting(s.Wanted[0])
		if namesOf(got) != c.want || found != (c.want != "") {
			t.Errorf("%s: got %q and %v, want %q", name, namesOf(got), found, c.want)
		}
	}
}

// TestGuardBroken has a step that gives both requirements the same change of their verdict. Only the other becomes a guard,
// and only once.
func TestGuardBroken(t *testing.T) {
	pass, open, fail := 0.5, math.NaN(), 2.0
	opts := optionsForModel(t, plain, always(1), atMost(2))
	for _, c := range []struct {
		before, after float64
		want          bool
	}{
		{before: pass, after: pass},
		{before: pass, after: open, want: true},
		{before: pass, after: fail, want: true},
		{before: open, after: open},
		{before: open, after: fail, want: true},
		{before: fail, after: fail},
	} {
		r := rule{excess: func(d design) float64 { return map[float64]float64{2: c.before, 3: c.after}[d.a] }}
		s := newSearch(t.Context(), withRules(opts, r, r))
		p := s.steps(t, "a x 3")
		got := s.guardBroken(p, s.Wanted[0])
		isGuard := len(s.guards) == 1 && s.guards[0] == s.Wanted[1]
		if again := s.guardBroken(p, s.Wanted[0]); got != c.want || isGuard != c.want || again {
			t.Errorf("from %v to %v: got %v and then %v, with %d guards", c.before, c.after, got, again, len(s.guards))
		}
	}
}
