package answer

import (
	"slices"
	"testing"

	"nines/model"
	"nines/montecarlo"
)

// decideOne returns the verdict on the first requirement of sys.
func decideOne(t *testing.T, sys *model.System, opts DecideOptions) model.Verdict {
	t.Helper()
	decision, err := Engines{}.Decide(t.Context(), sys, Requirements(sys, nil), opts)
	if err != nil {
		t.Fatal(err)
	}
	return decision.Verdicts[0]
}

// TestEffort decides three requirements at each level of Effort. Every level must decide a steady-state availability
// and a `survives` requirement. Only Full and Limited decide an SLO over 30-day windows, which needs a simulation.
func TestEffort(t *testing.T) {
	const service = "component c { fails every 20d repair 20m }\nservice s { runs c }\n"
	const met, missed, undecided = model.Pass, model.Fail, model.Undecided
	for _, test := range []struct {
		requirement string
		want        [4]model.Status // by Effort
	}{
		{requirement: "s.availability >= 99.9%", want: [4]model.Status{met, met, met, met}},
		{requirement: "s survives any 1 of c", want: [4]model.Status{missed, missed, missed, missed}},
		{requirement: "s.availability >= 99.6% in 30d with 90%", want: [4]model.Status{met, met, undecided, undecided}},
	} {
		sys := load(t, service+"require "+test.requirement)
		for effort, want := range test.want {
			if v := decideOne(t, sys, DecideOptions{Effort: Effort(effort)}); v.Status != want {
				t.Errorf("%s with effort %d: got %s (%s), want %s", test.requirement, effort, v.Status, v.Reason, want)
			}
		}
	}
}

// TestKnownValues passes made-up values in DecideOptions.Known for a component with 87.6 outages per year and a limit of 80.
// At each level of Effort, the requirement must be missed or undecided, and never met because of a wrong value. Decide
// must not change the known value.
func TestKnownValues(t *testing.T) {
	sys := load(t, "component c { fails every 99h repair 1h }\nsystem s = c\nrequire s.outages <= 80/y")
	const missed, undecided = model.Fail, model.Undecided
	for _, test := range []struct {
		name                  string
		outages               float64
		estimated, simplified bool
		want                  [4]model.Status // by Effort
	}{
		{name: "right estimate", outages: 87.6, estimated: true, want: [4]model.Status{missed, missed, missed, undecided}},
		{name: "wrong estimate", outages: 70, estimated: true, want: [4]model.Status{missed, missed, undecided, undecided}},
		{name: "simplified model", outages: 70, simplified: true, want: [4]model.Status{missed, missed, undecided, undecided}},
	} {
		planted := model.Value{
			Measure:    model.Outages,
			Method:     model.Approximate,
			Value:      test.outages,
			Bounded:    true,
			Low:        0.99 * test.outages,
			High:       1.01 * test.outages,
			Estimated:  test.estimated,
			Simplified: test.simplified,
		}
		known := []model.Result{{Target: sys.Targets[0], Values: []model.Value{planted}}}
		for effort, want := range test.want {
			if got := decideOne(t, sys, DecideOptions{Effort: Effort(effort), Known: known}).Status; got != want {
				t.Errorf("%s with effort %d: got %s, want %s", test.name, effort, got, want)
			}
		}
		if known[0].Values[0] != planted {
			t.Errorf("%s: the known value was changed to %+v", test.name, known[0].Values[0])
		}
	}
}

func TestViewsBelongToTheirService(t *testing.T) {
	sys := load(t, `service db { fails every 9d repair 1h }
		service shop { needs db }
		slo shop 99%
		require shop.downtime <= 1h/y counting outages over 5m`)
	for name, want := range map[string]int{"shop": 2, "db": 0} {
		if got := Requirements(sys, []string{name}); len(got) != want {
			t.Errorf("%s has %d requirements, want %d", name, len(got), want)
		}
	}
	view := sys.Targets[sys.Requirements[1].Target].Name
	for thorough, want := range map[bool][]string{false: {"shop", view}, true: nil} {
		if got := usual.For(Results).comparable(sys, montecarlo.Options{}, thorough).Headline; !slices.Equal(got, want) {
			t.Errorf("thorough %t: the headline is %q, want %q", thorough, got, want)
		}
	}
}
