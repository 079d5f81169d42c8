package present

import (
	"fmt"
	"strings"
	"testing"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/output/report/webpage"
	"nines/cmd/internal/words/failure"
)

const (
	repairedShop = "component db { fails every 999h repair 1h }\nservice shop { needs db }\n" // available 99.9 % of the time
	doomedShop   = "component db { fails every 5y }\nservice shop { needs db }\n"
)

func analyzerOf(t *testing.T, text string) *analyze.Analyzer {
	t.Helper()
	return &analyze.Analyzer{Model: newPlotted(t, text).model, Options: analyze.Options{Limits: analyze.NewLimits(), Workers: 1}}
}

func reviewOf(t *testing.T, opts PageOptions, texts ...string) (*webpage.Review, error) {
	t.Helper()
	var designs []analyze.Design
	for _, text := range texts {
		designs = append(designs, analyze.Design{Analyzer: analyzerOf(t, text)})
	}
	return Review(t.Context(), designs, nil, opts)
}

func TestReviewOfTarget(t *testing.T) {
	renamed := "component db { fails every 99h repair 1h }\nservice store { needs db }\n" // 99 %
	r, err := reviewOf(t, PageOptions{Allowed: 0.005}, repairedShop, renamed)
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []string{"shop pass", "store fail"} {
		d := r.Designs[i]
		if len(d.Target) != 1 || fmt.Sprint(d.Services[0], " ", d.Target[0].Status) != want || d.Improved == nil {
			t.Errorf("got %+v on %q, want %s and a plan", d.Target, d.Services, want)
		}
	}
	if len(r.Charts) != 1 {
		t.Errorf("got %d charts, want 1", len(r.Charts))
	}
}

func TestReviewStatesAssumedRepairs(t *testing.T) {
	const design = "component east, west { availability 99.75%% }\nstandby shop { east, west  switch %s }\n"
	r, err := reviewOf(t, PageOptions{Allowed: 0.001}, fmt.Sprintf(design, "10m"), fmt.Sprintf(design, "30s"))
	if err != nil {
		t.Fatal(err)
	}
	var page strings.Builder
	if err := r.HTML(&page); err != nil {
		t.Fatal(err)
	}
	_, fromTable, _ := strings.Cut(page.String(), "DOWN/YEAR TODAY")
	opening, _, _ := strings.Cut(fromTable, "All designs today")
	if !strings.Contains(opening, "may already be met") || !strings.Contains(opening, "each missing repair time") {
		t.Errorf("got the opening %s", opening)
	}
}

func TestReviewWithoutLongRun(t *testing.T) {
	r, err := reviewOf(t, PageOptions{}, repairedShop, doomedShop)
	if err != nil {
		t.Fatal(err)
	}
	if d := r.Designs[0]; r.Charts != nil || d.Target != nil || d.Improved != nil || d.Omitted != nil {
		t.Errorf("got %d charts and %+v, want no chart, target or plan", len(r.Charts), d.Page)
	}
	if _, err := reviewOf(t, PageOptions{Allowed: 0.005}, repairedShop, doomedShop); !failure.IsNoResult(err) {
		t.Errorf("with a target: got %v", err)
	}
}
