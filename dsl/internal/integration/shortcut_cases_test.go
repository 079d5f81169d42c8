package integration

import (
	"fmt"
	"os"
	"slices"
	"testing"

	"nines/dsl"
	"nines/dsl/internal/dsltest"
	"nines/model"
	"nines/model/logic"
)

// failed holds the conditions of the parts that are not up, by name.
type failed map[string]model.Condition

// targetS returns the target s of sys.
func targetS(sys *model.System) *model.Target {
	return &sys.Targets[slices.IndexFunc(sys.Targets, func(t model.Target) bool { return t.Name == "s" })]
}

// served returns the share of the requests to s that succeed in one state.
func served(t *testing.T, sys *model.System, parts failed) float64 {
	t.Helper()
	state := logic.Snapshot{
		Conditions: make([]model.Condition, len(sys.Parts)),
		Live:       make([]int, len(sys.Deploys)),
		Groups:     slices.Repeat([]model.Outcome{model.OK}, len(sys.Nodes)),
		Active:     slices.Repeat([][]int{{0}}, len(sys.Nodes)), // the first member of each standby
	}
	for name, condition := range parts {
		state.Conditions[dsltest.PartOf(t, sys, name)] = condition
	}
	shares, err := logic.Evaluate(model.NewStructure(sys), state).Shares(targetS(sys).Node)
	if err != nil {
		t.Fatal(err)
	}
	return shares.OK
}

// TestCasesEncloseRightShare takes a state in which a shortcut is wrong. The right share is the term for that state in
// the formula at the top of the model.
func TestCasesEncloseRightShare(t *testing.T) {
	for _, test := range []struct {
		shortcut string
		parts    failed
		right    float64
	}{
		{shortcut: "idle-owner", right: 1},
		{shortcut: "idle-senders", parts: failed{"west-cache.redis[1]": model.Down}, right: 1},
		{shortcut: "rejected-by-members", right: 0.9},
		{shortcut: "rejected-by-services", right: 0.88},
		{shortcut: "rejected-by-callers", parts: failed{"s.pod[1]": model.Down, "api.pod[1]": model.Down}, right: 0.8},
		{shortcut: "rejected-by-percentage", parts: failed{"s.cell[1]": model.Down}, right: 0.6},
		{shortcut: "retries-between-services", right: 0.88},
		{shortcut: "retries-of-caller", parts: failed{"api.pod[1]": model.Lost}, right: 0.8},
		{shortcut: "retries-of-members", parts: failed{"api.pod[1]": model.Lost}, right: 200.0 / 280},
		{shortcut: "wrongly-answered", parts: failed{"shop.web[1]": model.Wrong}, right: 100.0 / 130},
		{shortcut: "wrongly-answered-tries", parts: failed{"api.pod[2]": model.Wrong}, right: 100.0 / 240},
	} {
		t.Run(test.shortcut, func(t *testing.T) {
			text, err := os.ReadFile("../../../testdata/shortcuts/" + test.shortcut + ".nines")
			if err != nil {
				t.Fatal(err)
			}
			sys := dsltest.Load(t, string(text), dsl.Options{})
			shares := []float64{served(t, sys, test.parts)}
			if dsltest.Near(shares[0], test.right) {
				t.Fatal("the shortcut is right in this state, so the row tests nothing")
			}
			for _, c := range sys.Cases {
				shares = append(shares, served(t, c.System, test.parts))
			}
			if slices.Min(shares) > test.right*(1+1e-12) || slices.Max(shares) < test.right*(1-1e-12) {
				t.Errorf("the model and its cases serve %v, want a range that holds %g", shares, test.right)
			}
		})
	}
}

// A failover needs a worst case if it is too large to follow, unless only the mean share matters and failures are rare.
func TestWhichFailoversHaveCases(t *testing.T) {
	for _, test := range []struct {
		size, needed            int
		availability, threshold string
		want                    bool
	}{
		{size: 11, needed: 1, availability: "80%", want: true},
		{size: 11, needed: 1, availability: "99.9%"},
		{size: 11, needed: 1, availability: "99.9%", threshold: "up at 88%", want: true},
		{size: 11, needed: 11, availability: "80%"},
		{size: 4, needed: 1, availability: "80%"},
	} {
		text := fmt.Sprintf("component pod { availability %s repair 10h }\nservice s { needs %d of pod x %d detect 1h  %s }",
			test.availability, test.needed, test.size, test.threshold)
		if got := dsltest.Load(t, text, dsl.Options{}).Cases != nil; got != test.want {
			t.Errorf("%+v: got %t", test, got)
		}
	}
}

// Among too many copies, the requests of a failed one all go to the next. Through a threshold, that changes the outages.
// It changes the availability only if the threshold starts failovers, which random errors never do.
func TestThresholdsAboveManyCopies(t *testing.T) {
	const (
		silent  = "service cell { fails silent every 89h detect 1h repair 10h }\n"
		lossy   = "service cell { fails every 89h repair 10h  errors 1% }\n"
		standby = "service b { fails every 1y repair 1h }\nstandby s { a, b  switch 1m }\n"
	)
	for text, isSimplified := range map[string]bool{
		silent + "service s { runs cell x 11  up at 85% }":           false,
		silent + standby + "service a { runs cell x 11  up at 85% }": true,
		silent + standby + "service a { runs cell x 11 }":            false,
		lossy + standby + "service a { runs cell x 11  up at 85% }":  false,
	} {
		if s := targetS(dsltest.Load(t, text, dsl.Options{})); s.Approximates(model.Availability) != isSimplified {
			t.Errorf("got %+v in\n%s", s, text)
		}
	}
}
