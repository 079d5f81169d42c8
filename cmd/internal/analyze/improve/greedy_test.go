package improve

import (
	"context"
	"slices"
	"testing"

	"nines/cmd/internal/analyze/answer"
	"nines/dsl"
	"nines/dsl/edit"
	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
)

// crewedQuorum loses its majority with one of its two zones, and waits for its only repairer.
const crewedQuorum = `domain zone[2] { fails every 100d repair 4h }
component node { fails every 20d repair 8h }
quorum db { node x 3 in zone }
crew ops x 1 { repairs db }
service shop { needs db }`

// crewedQuorumText returns crewedQuorum as an editable source.
func crewedQuorumText() *edit.Text {
	return edit.New("x.nines", []byte(crewedQuorum), dsl.Options{})
}

// simulatedSearch returns the plan of a quick greedy search by simulation for the service shop in text, although
// the solver could evaluate it. It fails the test on an error.
func simulatedSearch(ctx context.Context, t *testing.T, text answer.Text, allowed float64) *model.Plan {
	t.Helper()
	p := newPlanner(ctx, "shop", Options{Rater: engines.NewRater(text.Load(nil), text), Allowed: allowed, Quick: true})
	defer p.stop(nil)
	p.unsolved = true
	plan, err := p.greedyPlan()
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

// A simulated plan reaches its goal by the solver's exact result too, and its confidence interval is about right.
func TestSimulatedPlan(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const allowed = 0.001
	plan := simulatedSearch(t.Context(), t, crewedQuorumText(), allowed)
	if !plan.Reached || plan.Proven || len(plan.Steps) < 2 || plan.Method() != model.Simulated {
		t.Fatalf("got %+v", plan)
	}
	changed := crewedQuorumText().Load(plan.Edits())
	results, _, err := analytic.Evaluate(t.Context(), changed, analytic.Options{Targets: []string{"shop"}, LongRun: true})
	if err != nil {
		t.Fatal(err)
	}
	exact, _ := results[0].Find(model.Unavailability)
	margin := (plan.After.High - plan.After.Low) / 2
	if exact.Value > allowed || exact.Value < plan.After.Low-margin || exact.Value > plan.After.High+margin {
		t.Errorf("the plan promises %v to %v, but the changed model has %v", plan.After.Low, plan.After.High, exact.Value)
	}
}

// Both searches name a second vendor that would shorten the plan, and take it if the fewest changes are wanted.
func TestFewestAllowsVendor(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	// psp is down for 0.1 % of the time, and a and b for 0.05 % each.
	text := edit.New("x.nines", []byte(`component psp { availability 99.9% repair 1h }
component a { fails every 2000h repair 1h }
component b { fails every 2000h repair 1h }
service shop { needs psp, a, b }`), dsl.Options{})
	for _, test := range []struct {
		allowed float64
		fewest  bool
		steps   int
		skipped []string
	}{
		{allowed: 0.0012, steps: 2, skipped: []string{"psp"}},
		{allowed: 0.0012, fewest: true, steps: 1},
		{allowed: 0.0017, steps: 1},
		{allowed: 0.0007, steps: 2},
	} {
		for _, simulated := range []bool{false, true} {
			opts := Options{Rater: engines.NewRater(text.Load(nil), text), Allowed: test.allowed, Fewest: test.fewest}
			p := newPlanner(t.Context(), "shop", opts)
			p.unsolved = simulated
			search := p.plan
			if simulated {
				search = p.greedyPlan
			}
			plan, err := search()
			p.stop(nil)
			if err != nil {
				t.Fatal(err)
			}
			if !plan.Reached || len(plan.Steps) != test.steps || !slices.Equal(plan.SkippedVendors, test.skipped) {
				t.Errorf("%+v, simulated %t: got %d steps and skipped %v", test, simulated, len(plan.Steps), plan.SkippedVendors)
			}
		}
	}
}

// Both searches keep a second vendor for last although it has a price, and find a way around a requirement.
func TestSearchesAgreeWithPrices(t *testing.T) {
	// Each component is down for 0.1 % of the time.
	const shop = `component psp { availability 99.9% repair 1h costs 10/mo }
component db { fails every 999h repair 1h costs 100/mo }
service shop { needs psp, db }
`
	const scenarios = `param life = 999h
param outage = 1h
component db { fails every life repair outage costs 100/mo }
service shop { needs db }
scenario "restart early" { life = 100h, outage = 1s }
scenario "better disks" { life = 3000h }
`
	for _, test := range []struct {
		name, text string
		allowed    float64
		cost       float64
		breaks     bool
		quick      bool // it is simulated without LONG too
	}{
		{name: "own change", text: shop, allowed: 0.0012, cost: 100},
		{name: "vendor needed", text: shop, allowed: 0.0002, cost: 110},
		{name: "effort before vendor", text: shop + "require shop.cost <= 150/mo", allowed: 0.0017, quick: true},
		{name: "only the vendor is affordable", text: shop + "require shop.cost <= 150/mo", allowed: 0.0011, cost: 10},
		{name: "nothing is affordable", text: shop + "require shop.cost <= 150/mo", allowed: 0.0001, cost: 110, breaks: true},
		{name: "outages", text: scenarios + "require shop.outages <= 20/y\nrequire shop.cost <= 150/mo", allowed: 0.0004},
	} {
		for method, ctx := range map[string]context.Context{"solved": t.Context(), "simulated": answer.WithoutSolver(t.Context())} {
			if method == "simulated" && !test.quick && !modeltest.Long() {
				continue
			}
			text := edit.New("x.nines", []byte(test.text), dsl.Options{})
			opts := optionsFor(text)
			opts.Allowed = test.allowed
			plan, err := Find(ctx, "shop", opts)
			if err != nil {
				t.Fatal(err)
			}
			if plan.Reached == test.breaks || (plan.Breaks != nil) != test.breaks || plan.Cost != test.cost {
				t.Errorf("%s, %s: reached %t for %g, and broke %v", test.name, method, plan.Reached, plan.Cost, plan.Breaks)
			}
		}
	}
}

// cancelingText ends a context when a second change is tried on top of the first. Each change is one edit.
type cancelingText struct {
	*edit.Text
	cancel context.CancelFunc
}

// LoadFix loads the edited model. It first cancels the context if there is more than one edit.
func (c cancelingText) LoadFix(edits []model.Edit) (*model.System, []model.Diagnostic) {
	if len(edits) > 1 {
		c.cancel()
	}
	return c.Text.LoadFix(edits)
}

// An interrupted search keeps the steps that it has confirmed.
func TestInterruptedSimulatedPlan(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	plan := simulatedSearch(ctx, t, cancelingText{Text: crewedQuorumText(), cancel: cancel}, 1e-9)
	if !plan.Partial || plan.Reached || len(plan.Steps) == 0 || plan.After.High >= plan.Before.Value {
		t.Errorf("got %+v", plan)
	}
}
