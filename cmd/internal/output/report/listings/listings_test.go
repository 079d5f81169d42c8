package listings

import (
	"strings"
	"testing"
	"time"

	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/report/reporttest"
	"nines/model"
)

func TestEquivalents(t *testing.T) {
	text := NewEquivalents(model.ProbOf(0.001).Not()).Text()
	reporttest.Contains(t, text, "99.9 % available", "43.2 min of downtime per 30 days", "8.76 h of downtime per year")
	if nines := NewEquivalents(model.ProbOf(1)).Nines; nines != nil {
		t.Errorf("100 %% has %g nines, want none", *nines)
	}
}

// TestMeasuredRows checks the order of the rows, and that each downtime refers to the time that its data covers.
func TestMeasuredRows(t *testing.T) {
	const hour = 3600
	m := &Measured{To: time.Time{}.Add(100 * time.Hour), Rows: []MeasuredRow{
		{Name: "cache"},
		{Name: "db", Downtime: 2 * hour, Observed: new(0.02), Model: &model.Value{Value: 0.03}},
		{Name: "shop", Decisive: true, Watched: 50 * hour, Observed: new(0.02), Model: &model.Value{Value: 0.04}},
	}}
	text := m.Text(layout.NewStyle(80, false))
	reporttest.Contains(t, text, "3 components", "shop 1 h 2 h", "db 2 h 3 h", "cache unknown –")
}

// TestLinesToPasteStayWhole checks that the answer to a question is not wrapped, even if it is wider than the terminal.
func TestLinesToPasteStayWhole(t *testing.T) {
	line := "needs " + strings.Repeat("db, ", 30) + "cache"
	q := Question{Text: "Is it needed?", Lines: []int{3, 8}, Steps: []AnswerStep{{Action: "Add", Lines: []string{line}}}}
	var b strings.Builder
	Questions(&b, []Question{q}, 2, layout.NewStyle(80, false))
	reporttest.Contains(t, b.String(), "1. Lines 3, 8: Is it needed?", "Add:", "2 more questions")
	if !strings.Contains(b.String(), line) {
		t.Errorf("the line is broken:\n%s", &b)
	}
}
