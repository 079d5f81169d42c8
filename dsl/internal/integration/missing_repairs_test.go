package integration

import (
	"slices"
	"strings"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/montecarlo"
)

// TestAssumedRepairs checks which parts get a repair time, and that the model then has a best and a worst case.
func TestAssumedRepairs(t *testing.T) {
	const members = `
		component eu, us { fails every 90d repair 1h }
		component dns, other { availability 99% }
		service s { needs any of (a, b) detect 1m }
	`
	for text, want := range map[string][]string{
		members + "service a { needs eu, dns }  service b { needs us, dns }":                                 {"dns"},
		members + "service a { needs eu  optional dns }  service b { needs us }":                             nil,
		members + "service a { needs eu, dns }  service b { needs us }  common cause 10% among dns, other":   {"dns", "other"},
		members + "service a { needs eu, gone }  service b { needs us }  component gone { availability 0% }": nil,
		members + "service a { needs g }  service b { needs us }  standby g { eu, dns  switch 1m }":          nil,
		`domain hall { availability 99% }  component grid { fails every 60d repair 3h }
		component diesel in hall { fails to start 2% repair 8h }  service s { needs grid else diesel }`: {"hall"},
	} {
		sys, err := compile(text)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, p := range sys.Parts {
			if p.AssumedRepair {
				got = append(got, p.Name)
			}
		}
		isUnknown := func(c model.Case) bool { return c.System == nil }
		if !slices.Equal(got, want) || (sys.Cases != nil) != (want != nil) || slices.ContainsFunc(sys.Cases, isUnknown) {
			t.Errorf("got %q with the cases %v, want %q in\n%s", got, sys.Cases, want, text)
		}
	}
}

// TestEnginesRefuseUndrawnParts builds a failover over a part without a repair time, as the compiler never does.
func TestEnginesRefuseUndrawnParts(t *testing.T) {
	for _, members := range []string{"a, us", "eu, us"} {
		sys, err := compile("component eu, us { fails every 90d repair 1h }  service a { needs eu }\n" +
			"standby s { " + members + "  switch 1m }")
		if err != nil {
			t.Fatal(err)
		}
		eu := slices.IndexFunc(sys.Parts, func(p model.Part) bool { return p.Name == "eu" })
		sys.Parts[eu] = model.NewStaticPart("eu", model.ProbOf(0.99))
		_, _, solverErr := analytic.Evaluate(t.Context(), sys, analytic.Options{})
		_, simulatorErr := montecarlo.Simulate(t.Context(), sys, montecarlo.Options{Runs: 10})
		for _, err := range []error{solverErr, simulatorErr} {
			if err == nil || !strings.Contains(err.Error(), `"eu": it needs a repair time`) {
				t.Errorf("%s: got %v, want an error that names eu", members, err)
			}
		}
	}
}
