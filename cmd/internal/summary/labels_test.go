package summary

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"nines/cmd/internal/judge"
	"nines/model"
)

func titledNames() *Names {
	return NamesIn(&model.System{
		Parts: []model.Part{
			{Name: "orders", Title: "RDS"}, {Name: "users", Title: "RDS"}, {Name: "clerk", Title: "Clerk"},
			{Name: "az[1]", Title: "Zone"}, {Name: "az[2]", Title: "Zone"}, {Name: "shop.pod", Title: "Storefront"},
		},
		Targets: []model.Target{{Name: "shop", Title: "Storefront"}, {Name: "api"}},
	})
}

func TestLabels(t *testing.T) {
	for name, want := range map[string]string{
		"shop": "Storefront", "api": "api", "orders": "RDS (orders)", "shop over 5m": "Storefront over 5m",
		"az": "Zone", "az[2]": "Zone (az[2])", "az[1..2]": "Zone (az[1..2])",
	} {
		if got := titledNames().Label(name); got != want {
			t.Errorf("%s is labeled %q, want %q", name, got, want)
		}
	}
}

// A failure has the same label as an event, as a row of a table and as a row of a comparison.
func TestOneLabelForEachCause(t *testing.T) {
	names := titledNames()
	power := &[]model.ModeShare{{Name: "loss of power", Share: 1}}
	for want, c := range map[string]model.Cost{
		"Clerk":                            {Name: "clerk", Cause: "component"},
		"Storefront (timeouts)":            {Name: "shop", Cause: "timeout"},
		"RDS (orders, detection time)":     {Name: "orders: not noticed", Title: "RDS", Cause: "component"},
		"RDS (users, restore from backup)": {Name: "restore of users", Title: "RDS", Cause: "restore"},
		"recovery after Clerk":             {Name: "clerk", Cause: model.RecoveryCause},
		"api[1]: config (bad deploys)":     {Name: "api[1]", Title: "api[1]: config", Cause: "deploys"},
		"Storefront: config (bad deploys)": {Name: "shop", Title: "Storefront: config", Cause: "deploys"},
		"Storefront (loss of power)": {
			Name: "shop: loss of power", Title: "Storefront: loss of power", Cause: "itself", Modes: power,
		},
	} {
		c.Share = 1
		x := explanationOf(1, c)
		for _, got := range []string{
			names.Event(model.Event{Name: c.Name, Title: c.Title, Cause: c.Cause}),
			names.Cause(judge.Subtotal(x.Budget)),
			names.CompareCauses([]*model.Explanation{x, x}, judge.MaxCauses)[0].Label,
		} {
			if got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		}
	}
}

func explanationOf(down float64, causes ...model.Cost) *model.Explanation {
	return &model.Explanation{Result: model.Result{Budget: causes}, Down: down}
}

func TestComparedReplicas(t *testing.T) {
	design := func(zones int) *model.Explanation {
		x := explanationOf(0.01)
		for i := range zones {
			x.Budget = append(x.Budget, model.Cost{Name: fmt.Sprintf("az[%d]", i+1), Share: 1 / float64(zones)})
		}
		return x
	}
	for zones, want := range map[int]string{2: "Zone × 2", 3: "Zone"} {
		rows := titledNames().CompareCauses([]*model.Explanation{design(2), design(zones)}, judge.MaxCauses)
		if len(rows) != 1 || rows[0].Label != want {
			t.Errorf("2 and %d zones give %+v, want the one row %q", zones, rows, want)
		}
	}
}

// In random designs, a cause is in the same row for all designs, labels are distinct, and the rows add up to the total.
func TestComparedCauses(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	kinds := []string{"component", "deploys", "itself"}
	for trial := range 100 {
		var designs []*model.Explanation
		for range 1 + trial%3 {
			x := explanationOf(0)
			for _, i := range random.Perm(30)[:1+random.IntN(30)] {
				c := model.Cost{Name: fmt.Sprint("s", i), Cause: kinds[i%3], Down: math.Exp(-9 * random.Float64())}
				x.Budget = append(x.Budget, c)
				x.Down += c.Down
			}
			for i := range x.Budget {
				x.Budget[i].Share = x.Budget[i].Down / x.Down
			}
			designs = append(designs, x)
		}
		limit := 3 + random.IntN(6)
		rowOf := map[string]int{}
		shares := make([]float64, len(designs))
		var labels []string
		for i, row := range NamesIn().CompareCauses(designs, limit) {
			if i > limit || slices.Contains(labels, row.Label) {
				t.Errorf("trial %d: %q follows %q, with a limit of %d", trial, row.Label, labels, limit)
			}
			labels = append(labels, row.Label)
			for design, c := range row.Causes {
				shares[design] += c.Share
				for _, entry := range c.Entries {
					if first, seen := rowOf[entry.Name]; seen && first != i {
						t.Errorf("trial %d: %s is in the rows %d and %d", trial, entry.Name, first, i)
					}
					rowOf[entry.Name] = i
				}
			}
		}
		if slices.Min(shares) < 1-1e-12 || slices.Max(shares) > 1+1e-12 {
			t.Errorf("trial %d: the shares add up to %v", trial, shares)
		}
	}
}

func TestPoolName(t *testing.T) {
	for name, want := range map[string]string{
		"(api.pod[1], api.pod[2], api.pod[3])":  "api.pod",
		"(a.p[1], a.p[2], a.p[3], a.p[4], ...)": "a.p",
		"(r[2].api.pod[1], r[2].api.pod[2])":    "r[2].api.pod",
		"(zone[1].pod, zone[2].pod)":            "zone.pod",
		"(api.pod[1], api.vm[1])":               "(api.pod[1], api.vm[1])",
		"api.pod[1]":                            "api.pod[1]",
	} {
		if got := poolName(name); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func TestLabelsOfEvents(t *testing.T) {
	for want, e := range map[string]model.Event{
		"Clerk (scheduled maintenance)":    {Name: model.Name{Declared: "clerk", Role: judge.UnnamedMaintenance}.String(), Cause: model.MaintenanceCause},
		"scheduled maintenance":            {Name: judge.UnnamedMaintenance, Cause: model.MaintenanceCause},
		"patching (scheduled maintenance)": {Name: "patching", Cause: model.MaintenanceCause},
		"Storefront (bad deploys)":         {Name: "shop", Title: "Storefront", Cause: model.DeploysCause},
	} {
		if got := titledNames().Event(e); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	module := model.Event{Name: "clerk", Cause: model.ModuleCause}
	if got := titledNames().Event(module); got != module.Label() {
		t.Errorf("a module is labeled %q, want %q", got, module.Label())
	}
}

func TestLabelsOfRows(t *testing.T) {
	crash := &[]model.ModeShare{{Name: "crash", Share: 1}}
	work := model.Name{Declared: "clerk", Role: judge.UnnamedMaintenance}.String()
	for want, entries := range map[string][]model.Cost{
		"Bad deploys of 2 services": {{Name: "shop", Cause: model.DeploysCause}, {Name: "api", Cause: model.DeploysCause}},
		"2 services (crash)":        {{Name: "shop", Cause: model.ItselfCause, Modes: crash}, {Name: "api", Cause: model.ItselfCause, Modes: crash}},
		"2 components (waiting for dns)": {
			{Name: "shop waiting for dns", Cause: model.StartCause}, {Name: "api waiting for dns", Cause: model.StartCause},
		},
		"api (bad deploys)": {
			{Name: "api", Title: "api: config", Cause: model.DeploysCause}, {Name: "api", Title: "api: code", Cause: model.DeploysCause},
		},
		"Clerk (scheduled maintenance)":    {{Name: work, Cause: model.MaintenanceCause}},
		"scheduled maintenance":            {{Name: work, Cause: model.MaintenanceCause, Own: true}},
		"patching (scheduled maintenance)": {{Name: "patching of clerk", Cause: model.MaintenanceCause}},
	} {
		if got := titledNames().Cause(judge.CauseOf(entries)); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
