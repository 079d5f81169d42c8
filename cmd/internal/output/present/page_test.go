package present

import (
	"context"
	"strings"
	"testing"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/input/load"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/output/report/explained"
	"nines/cmd/internal/output/report/webpage"
	"nines/model"
	"nines/model/modeltest"
)

// TestPageOnAnyCores checks that the plan, the scenarios and the charts are the same if other cores calculate them.
func TestPageOnAnyCores(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const text = `param fix = 1h (30m to 2h)
		scenario slow { fix = 2h }
		component db { fails every 10d repair fix }
		component vm { fails every 20d repair 1h }
		crew ops x 1 { repairs vm }
		service shop { runs vm x 2  needs db }
		slo shop 99.7%`
	pageOn := func(ctx context.Context, workers int) string {
		page := pageOf(t, ctx, text, workers)
		if page.Improved.Whole == nil || len(page.TimeCharts) != 2 {
			t.Fatalf("got %+v", page)
		}
		var html strings.Builder
		if err := page.HTML(&html); err != nil {
			t.Fatal(err)
		}
		return html.String()
	}
	engines := []context.Context{t.Context(), answer.WithoutSolver(t.Context())}
	for i, ctx := range engines {
		if pageOn(ctx, 1) != pageOn(ctx, 5) {
			t.Errorf("case %d: the page on five cores differs from that on one", i)
		}
	}
}

// TestPageNotesOpenScenario checks that the page says which scenario has an SLO that is too close for a side result.
func TestPageNotesOpenScenario(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const text = `param fix = 30m
		scenario close { fix = 1h }
		scenario clear { fix = 3h }
		component db { fails every 99h repair fix }
		service shop { needs db }
		require shop.availability >= 99%`
	notes := strings.Join(pageOf(t, answer.WithoutSolver(t.Context()), text, 0).Omitted, "\n")
	if !strings.Contains(notes, `"close", the SLO of shop needs a longer simulation`) || strings.Contains(notes, `"clear"`) {
		t.Errorf("got the notes %q", notes)
	}
}

func pageOf(t *testing.T, ctx context.Context, text string, workers int) *webpage.Page {
	t.Helper()
	m, err := load.NewFiles(strings.NewReader(text)).Open(ctx, []string{load.Stdin}, compiled.Variant{})
	if err != nil {
		t.Fatal(err)
	}
	a := &analyze.Analyzer{Model: m, Options: analyze.Options{Limits: analyze.NewLimits(), Workers: workers}}
	page, err := Page(ctx, a, PageOptions{})
	if err != nil {
		t.Fatal(err)
	}
	return page
}

func TestPageForTarget(t *testing.T) {
	page, err := Page(t.Context(), analyzerOf(t, repairedShop), PageOptions{Allowed: 0.0009})
	if err != nil {
		t.Fatal(err)
	}
	if page.Target[0].Status != model.Fail || !page.Improved.HasTarget || page.Improved.Whole.Changes == nil {
		t.Errorf("got %+v and %+v, want a miss and a plan", page.Target, page.Improved)
	}
}

func TestDeclaredAvailabilities(t *testing.T) {
	b := &pageBuilder{page: &webpage.Page{Answer: &report.Report{}}, Analyzer: analyzerOf(t, repairedShop+
		"component pump { fails every weibull(shape 2, mean 999h) repair 1h  maintenance every 1w for 1m renews }\nservice plant { needs pump }")}
	b.addDeclarations()
	for _, d := range b.page.Declared {
		if want := map[string]string{"db": "99.900 %"}[d.Name]; d.Alone != want {
			t.Errorf("%s alone: got %q, want %q", d.Name, d.Alone, want)
		}
	}
}

func TestInterestRanks(t *testing.T) {
	b := &pageBuilder{page: &webpage.Page{}, Analyzer: analyzerOf(t, repairedShop+
		"store logs { db x 3 read 1 write 2 }\nservice site { needs shop, logs }")}
	got := b.interestRanks()
	for name, want := range map[string]int{"site": otherService, "shop": dependencyService, "logs": otherService, "logs.read": dependencyService} {
		if got[name] != want {
			t.Errorf("%s has the rank %d, want %d", name, got[name], want)
		}
	}
}

func TestPageEndsDown(t *testing.T) {
	for _, c := range []struct {
		at              float64
		faultTree, want bool
	}{{0, false, false}, {model.Year, false, true}, {0, true, true}} {
		b := &pageBuilder{Analyzer: analyzerOf(t, repairedShop)}
		b.FaultTree = c.faultTree
		b.page = &webpage.Page{Explained: &explained.Explained{Explanations: []model.Explanation{{At: c.at}}}}
		if b.endsDown() != c.want {
			t.Errorf("want %+v", c)
		}
	}
}

func TestOverviewNeedsLongRun(t *testing.T) {
	for text, want := range map[string]int{repairedShop: 1, doomedShop: 0} {
		b := &pageBuilder{Analyzer: analyzerOf(t, text+"service mail { needs db }"), page: &webpage.Page{}}
		x := model.Explanation{}
		if text == doomedShop {
			x.At = model.Year
		}
		b.page.Explained = &explained.Explained{Explanations: []model.Explanation{x}}
		b.page.Answer = &report.Report{Results: make([]report.Result, 2)}
		if err := b.addOverview(t.Context()); err != nil || len(b.page.Overview) != want {
			t.Errorf("got %d charts and %v, want %d", len(b.page.Overview), err, want)
		}
	}
}
