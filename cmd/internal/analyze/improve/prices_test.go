package improve

import (
	"context"
	"math"
	"slices"
	"testing"

	"nines/cmd/internal/analyze/answer"
	"nines/dsl"
	"nines/dsl/edit"
	"nines/model"
)

// pricedShop returns a rater for a small model with prices, and its scenarios as changes, by title. Each component is down
// with a probability of 0.01.
func pricedShop(t *testing.T) (*answer.Rater, map[string]model.Improvement) {
	t.Helper()
	source := []byte(`param pods = 1
param price = 40/mo
param fix = 1h
component pod { fails every 99h repair 1h  costs price }
component db { fails every 99h repair fix }
component dbproxy { fails every 99h repair 1h  costs 5/mo }
service web { runs pod x pods }
service shop { needs web, db  optional dbproxy }
scenario "more" { pods = 2 }
scenario "cheaper" { price = 30/mo }
scenario "faster" { fix = 30m }
`)
	sys, problems := dsl.Load(name, source, dsl.Options{})
	if sys == nil {
		t.Fatal(problems)
	}
	text := edit.New(name, source, dsl.Options{})
	changes := map[string]model.Improvement{}
	for _, s := range text.Scenarios() {
		changes[s.Subject.Name] = s
	}
	return engines.NewRater(sys, text), changes
}

func planOf(rater *answer.Rater, changes map[string]model.Improvement, titles ...string) *model.Plan {
	targets := rater.System.Targets
	plan := &model.Plan{Target: targets[slices.IndexFunc(targets, func(t model.Target) bool { return t.Name == "shop" })]}
	for _, title := range titles {
		plan.Steps = append(plan.Steps, model.Step{Improvement: changes[title]})
	}
	return plan
}

// TestSetCosts checks that each step is priced on top of those before it.
func TestSetCosts(t *testing.T) {
	rater, changes := pricedShop(t)
	unknown := math.NaN()
	for _, c := range []struct {
		steps []string
		costs []float64
		total float64
	}{
		{[]string{"more", "cheaper"}, []float64{40, 2 * -10}, 2*30 - 40},
		{[]string{"cheaper", "more"}, []float64{-10, 30}, 2*30 - 40},
		{[]string{"more", "faster"}, []float64{40, unknown}, 40},
	} {
		plan := planOf(rater, changes, c.steps...)
		plan.Cost = 40 // from an earlier call
		if err := SetCosts(t.Context(), rater, plan); err != nil || !plan.Priced || plan.Cost != c.total {
			t.Errorf("%v: got %g (priced: %v) and %v, want %g", c.steps, plan.Cost, plan.Priced, err, c.total)
		}
		for i, want := range c.costs {
			if got := plan.Steps[i].Cost; got != want && !(math.IsNaN(got) && math.IsNaN(want)) {
				t.Errorf("%v: step %d costs %g, want %g", c.steps, i+1, got, want)
			}
		}
	}

	ended, cancel := context.WithCancel(t.Context())
	cancel()
	plan := planOf(rater, changes, "more")
	if err := SetCosts(ended, rater, plan); err == nil || plan.Priced || !math.IsNaN(plan.Steps[0].Cost) {
		t.Errorf("got %+v and %v after the context has ended, want no prices", plan, err)
	}
}

// TestHasPrice checks when a change that leaves the cost the same counts as free.
func TestHasPrice(t *testing.T) {
	rater, changes := pricedShop(t)
	for _, c := range []struct {
		subject string
		change  model.Change
		move    *model.Move
		want    bool
	}{
		{"dbproxy", model.OneMore, nil, true},
		{"dbproxy", model.OneMore, &model.Move{}, false},
		{"dbproxy", model.Adopt, nil, false},
		{"db", model.OneMore, nil, false},
	} {
		fix := model.Improvement{Subject: model.Event{Name: c.subject}, Change: c.change, Move: c.move, Edits: changes["faster"].Edits}
		if got := HasPrice(rater, fix); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

// TestItemize checks that each step saves what it adds to those before it, and which causes are then left.
func TestItemize(t *testing.T) {
	rater, changes := pricedShop(t)
	plan := planOf(rater, changes, "more", "faster")
	if err := Itemize(t.Context(), plan, nil, rater); err != nil {
		t.Fatal(err)
	}
	series := func(web, db float64) float64 { return web + db - web*db }
	before, between, after := series(0.01, 0.01), series(1e-4, 0.01), series(1e-4, 0.5/99.5)
	got := []float64{plan.Before.Value, plan.After.Value, plan.Steps[0].Saved, plan.Steps[1].Saved}
	want := []float64{before, after, (before - between) * model.Year, (between - after) * model.Year}
	if !slices.EqualFunc(got, want, func(x, y float64) bool { return math.Abs(x/y-1) < 1e-9 }) {
		t.Errorf("got %g as before, after and the savings, want %g", got, want)
	}
	left := RemainingCauses(t.Context(), plan, nil, rater)
	if share := 0.5 / 99.5 / after; len(left) == 0 || left[0].Name != "db" || math.Abs(left[0].Share/share-1) > 1e-3 {
		t.Errorf("got the causes %+v, want db first with a share of %g", left, share)
	}
}
