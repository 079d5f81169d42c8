package parts_test

import (
	"testing"

	"nines/dsl"
	"nines/dsl/internal/dsltest"
	"nines/model"
)

// TestParts checks the names, places, failure modes and owners of declared parts and replicas.
func TestParts(t *testing.T) {
	sys := dsltest.Load(t, `
domain region { fails every 9y repair 1h }
domain zone[3] in region { fails silent every 2y detect 1m repair 2h }
component web "Web" [5] in zone { fails every 30d repair 1h }
component pod in zone[2] { fails restart every 20d repair 30s resync 2m  fails silent every 1y detect 5m repair 1m }
component lb in region { availability 99% repair 10m }
component dns { unavailability 0.001 }
component solid { never fails }
service shop "Shop" {
  runs 2 of pod x 4 in zone retry 1
  fails every 60d repair 12m
  needs 1 of pod x 2, lb, all of web, dns, solid
}
system more = series(any of pod x 2, 1 of pod x 1)`, dsl.Options{})
	dsltest.CheckEqual(t, "parts", dsltest.DescribeParts(sys), []string{
		"region: stop",
		"zone[1] in region: silent", "zone[2] in region: silent", "zone[3] in region: silent",
		"web[1] in zone[1]: stop", "web[2] in zone[2]: stop", "web[3] in zone[3]: stop",
		"web[4] in zone[1]: stop", "web[5] in zone[2]: stop",
		"lb in region: stop", "dns: ", "solid: ",
		"shop.pod[1] in zone[1]: restart silent", "shop.pod[2] in zone[2]: restart silent",
		"shop.pod[3] in zone[3]: restart silent", "shop.pod[4] in zone[1]: restart silent",
		"shop.pod[5] in zone[2]: restart silent", "shop.pod[6] in zone[2]: restart silent",
		"more.pod[1] in zone[2]: restart silent", "more.pod[2] in zone[2]: restart silent",
		"more.pod[3] in zone[2]: restart silent",
		"shop: stop",
	})
	shop := sys.Targets[0].Node
	for name, want := range map[string]model.Part{
		"web[3]":      {Template: "web", Title: "Web", Kind: model.Component, Owner: model.None},
		"shop.pod[1]": {Template: "pod", Group: "shop", Kind: model.Component, Owner: shop},
		"more.pod[3]": {Template: "pod", Group: "more", Kind: model.Component, Owner: model.None},
		"shop":        {Template: "shop", Title: "Shop", Kind: model.ServiceItself, Owner: shop},
		"zone[2]":     {Template: "zone", Kind: model.Domain, Owner: model.None},
	} {
		p := sys.Parts[dsltest.PartOf(t, sys, name)]
		if p.Template != want.Template || p.Title != want.Title || p.Group != want.Group ||
			p.Kind != want.Kind || p.Owner != want.Owner {
			t.Errorf("%s: %+v", name, p)
		}
	}
}

// TestFigure checks that an availability A with a repair time gives a time to failure of MTTR * A / (1 - A).
func TestFigure(t *testing.T) {
	sys := dsltest.Load(t, `
component a { availability 99.9% repair 10m }
component b { unavailability 1e-15 repair uniform(0s, 2h) }
system s = series(a, b)`, dsl.Options{})
	for i, want := range []float64{599400, 3600 / 1e-15} {
		if got := sys.Parts[i].Modes[0].Every.Mean(); !dsltest.Near(got, want) {
			t.Errorf("%s: mean %v, want %v", sys.Parts[i].Name, got, want)
		}
	}
}
