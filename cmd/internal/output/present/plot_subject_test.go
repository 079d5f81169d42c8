package present

import (
	"math"
	"strings"
	"testing"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/output/chart"
	"nines/model/modeltest"
)

const shopOnDatabase = `component pg, lb { fails every 30d repair 2h }
	standby db { pg x 2  switch 5m  lag 10m }
	service shop { needs db, lb }
	`

func (p plotted) comparedWith(other plotted) *chart.Stacks {
	p.Helper()
	picture, err := Plot(p.Context(), []*compiled.Model{p.model, other.model}, []string{"old", "new"}, p.opts)
	if err != nil {
		p.Fatal(err)
	}
	return picture.(*chart.Stacks)
}

// A picture of the downtime shows a dependency only if that misses an SLO, and names the miss in any case.
func TestSubjectOfPictures(t *testing.T) {
	for requirement, want := range map[string]string{"db.rpo <= 1m": "shop", "db.availability >= 99.9999%": "db"} {
		text := shopOnDatabase + "require " + requirement
		p := newPlotted(t, text)
		for _, k := range []chart.Caption{
			p.draw("").(*chart.Table).Caption,
			p.draw(downtimeKind).(*chart.Distribution).Caption,
			p.comparedWith(newPlotted(t, strings.Replace(text, "5m", "1m", 1))).Caption,
		} {
			if !strings.HasPrefix(k.Head, want+": ") || !strings.Contains(k.Alert, requirement) {
				t.Errorf("%s: %+v", requirement, k)
			}
		}
		for _, view := range []string{DependsView, BlocksView, DomainsView} {
			a := &analyze.Analyzer{Model: p.model, Options: p.opts.Options}
			_, k, err := Graph(t.Context(), a, GraphOptions{View: view, NamesMisses: true})
			hasColors := view != DomainsView
			if err != nil || strings.Contains(k.Finding, "downtime of "+want) != hasColors || !strings.Contains(k.Alert, requirement) {
				t.Errorf("%s, %s: %+v, %v", requirement, view, k, err)
			}
		}
	}
}

func TestComparisonOfUnrelatedModels(t *testing.T) {
	text := shopOnDatabase + `require db.rpo <= 1d
		component a, b, c, d, e, f { availability 99.9% repair 1h }
		component idp "Login" { availability 99% repair 1h }
		service site { needs shop, idp, a, b, c, d, e, f }`
	other := strings.NewReplacer("site", "wiki", "5m", "1m", "Login", "Directory").Replace(text)
	g := newPlotted(t, text).comparedWith(newPlotted(t, other))
	if !strings.HasPrefix(g.Head, "site and wiki: ") {
		t.Errorf("the title is %q", g.Head)
	}
	for i, foreign := range []string{"Directory", "Login"} {
		sum := 0.0
		for k, segment := range g.Bars[i].Segments {
			if g.Series[k].Name != foreign {
				sum += segment.Amount
			}
		}
		if math.Abs(sum/g.Bars[i].Total-1) > 1e-6 {
			t.Errorf("the own causes of bar %d add up to %g, want %g", i, sum, g.Bars[i].Total)
		}
	}
}

// The service is down for 1 % of about 2,600 service hours. A distant limit has no line.
func TestLimitsInComparison(t *testing.T) {
	for limit, want := range map[string]string{
		"downtime <= 30h/y":     "SLO allows 30 h",
		"downtime <= 2h/mo":     "SLO of 2 h per month allows 24.0 h",
		"availability >= 99.5%": "99.5 % SLO allows 13.0 h",
		"downtime <= 30m/w":     "SLO of 30 min per week allows 26.1 h",
		"nines >= 2.5":          "99.684 % SLO allows 8.24 h",
		"downtime <= 80h/y":     "",
	} {
		if limit != "downtime <= 2h/mo" && want != "" && !modeltest.Long() {
			continue
		}
		p := newPlotted(t, "service s { availability 99% repair 1h  hours mon-fri 08:00-18:00 }\nrequire s."+limit)
		if got := p.comparedWith(p).Bars[0].Limit.Name; got != want {
			t.Errorf("%s: got %q, want %q", limit, got, want)
		}
	}
}
