package analyze

import (
	"math"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/input/load"
	"nines/model"
	"nines/model/modeltest"
)

const designs = "../../../testdata/designs/"

// TestFixesOfEachKind checks the wording and the edits of fixes, and that the edits give the promised saving.
func TestFixesOfEachKind(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const zones = "domain zone[3] { fails every 1y repair 4h }\n"
	const pod = "component pod { fails every 2d repair 30m }\n"
	const silentPod = "component pod { fails silent every 30d detect 20m repair 5m }\n"
	const deploys = "deploys 1/w bad 5% detect 10m rollback 10m"
	cases := []struct{ model, fix, edited string }{
		{
			"service a { " + deploys + " }\nservice s { needs a " + deploys + " hits 50% }",
			"release s to 10 % of traffic first (canary)", "rollback 10m hits 10% }",
		},
		{
			"service a { " + deploys + " }\nservice s { needs a " + deploys + " }",
			"release a and s to 10 % of traffic first (canary)", "hits 10% }\nservice s",
		},
		{
			pod + "param page = 20m\nstandby s { pod x 2 detect page switch 2m }\nsystem all = s",
			"automate the failover of s", "detect 1m switch 2m",
		},
		{
			pod + "standby a { pod x 2 switch 1m }\nstandby b { pod x 2 switch 1m }\nservice s { needs a, b }",
			"halve the failover time of a and b", "b { pod x 2 switch 30s }",
		},
		{
			zones + pod + "service s { runs pod x 1 in zone[2] }",
			"add a second s.pod, in zone[1]", "pod x 2 in zone }",
		},
		{
			"domain a, b { fails every 1y repair 4h }\ncomponent db in a { fails every 1y repair 1h }\nservice s { needs db }",
			"add a second db, in b", "db x 2 in (a, b)",
		},
		{
			zones + "component db in zone[1] { availability 99.5% repair 1h }\nservice s { needs db }",
			"add a second db, in zone[2]", "db x 2 in zone",
		},
		{
			zones + pod + "template t { runs 2 of pod x 2 in zone }\nservice a like t\nservice s like t { needs a }",
			"add one more pod (3 instead of 2), in zone[3] for each of a and s, so that 2 of 3 are enough", "pod x 3",
		},
		{
			pod + "service a { runs 2 of pod x 2 }\nservice s { runs 2 of pod x 2 needs a }",
			"add one more pod (3 instead of 2), in each of a and s, so that 2 of 3 are enough", "x 3 }\nservice s { runs 2 of pod x 3",
		},
		{
			silentPod + "service s { runs pod x 3 }",
			"add a health check to s", "pod x 3 health check every 10s timeout 1s fall 3 }",
		},
		{
			silentPod + "service a { runs pod x 3 }\nservice s { runs pod x 3 needs a }",
			"add one retry on another replica of a and s", "retry 1 }\nservice s { runs pod x 3 retry 1",
		},
		{
			silentPod + "template t { runs pod x 3 health check every 10s fall 3 }\nservice a like t\nservice s like t { needs a }",
			"halve the health check interval of a and s", "every 5s",
		},
	}
	for _, c := range cases {
		a := analyzerOf(t, load.Stdin, c.model)
		x := adviceOf(t, a, false)
		listed := listedFixes(x)
		i := slices.IndexFunc(listed, func(fix model.Improvement) bool { return fix.String() == c.fix })
		if i < 0 {
			t.Errorf("%s\nwant %q, got:\n%s", c.model, c.fix, describeFixes(x))
			continue
		}
		for _, text := range a.Editable(t.Context()).Apply(listed[i].Edits) {
			if !strings.Contains(string(text), c.edited) {
				t.Errorf("%q gives\n%s\nwant %q in it", c.fix, text, c.edited)
			}
		}
		for _, fix := range listed {
			checkPromise(t, a, x, fix)
		}
	}
}

// TestCanaryFormula compares the saving of a canary with a formula. A bad deploy is live with the probability
// 1 - exp(-m), where m is the mean number of live ones. With a canary, a request fails with 1 - exp(-m / 10).
func TestCanaryFormula(t *testing.T) {
	a := analyzerOf(t, load.Stdin, "service s { deploys 1/d bad 10% detect 1h rollback 2h }")
	fix := listedFixes(adviceOf(t, a, false))[0]
	const live = 0.1 * 3 / 24
	if want := -math.Expm1(-live / 10); fix.Change != model.Canary || math.Abs(fix.Unavailability/want-1) > 1e-9 {
		t.Errorf("got %q with %g, want a canary with %g", fix, fix.Unavailability, want)
	}
}

func TestStoreAdvice(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	if first := listedFixes(adviceOf(t, analyzerOf(t, designs+"store.nines", ""), false))[0]; first.Change != model.Canary {
		t.Errorf("the first fix is %q, want a canary", first)
	}
}
