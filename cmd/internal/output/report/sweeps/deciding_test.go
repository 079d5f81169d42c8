package sweeps

import (
	"encoding/csv"
	"fmt"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/output/report"
	"nines/cmd/internal/output/report/reporttest"
	"nines/cmd/internal/summary"
	"nines/dsl"
	"nines/model"
)

// decided is a requirement of the shop with the value behind its verdict.
type decided struct {
	text  string
	value model.Value
}

func exactValue(m model.Measure, x float64) model.Value {
	return model.Value{Measure: m, Method: model.Exact, Value: x}
}

func simulatedOutages(x, low, high float64) model.Value {
	return model.Value{Measure: model.Outages, Method: model.Simulated, Value: x, Low: low, High: high, Bounded: true, Confidence: 0.95}
}

// onePoint returns a sweep of the downtime, which is two hours, with some requirements that are all met.
func onePoint(t *testing.T, requirements ...decided) *Sweep {
	t.Helper()
	text := "component db { fails every 30d repair 1h }\nservice shop { needs db }\n"
	for _, q := range requirements {
		text += "require shop." + q.text + "\n"
	}
	sys, mistakes := dsl.Load("x.nines", []byte(text), dsl.Options{})
	if sys == nil {
		t.Fatal(mistakes)
	}
	story := summary.Story{System: sys}
	for i, q := range requirements {
		story.Verdicts = append(story.Verdicts, model.Verdict{Requirement: &sys.Requirements[i], Status: model.Pass, Value: &q.value})
	}
	return &Sweep{
		Measures:    []model.Measure{model.Downtime},
		HasDefaults: true,
		Varied:      []Varied{{Name: "pods", Values: []float64{3}, Written: []string{"3"}}},
		Points:      []Point{{Results: []report.Result{report.NewResult(shopResult)}, Requirements: newPointRequirements(story)}},
	}
}

var shopResult = reporttest.Result("shop", 2*3600/model.Year, 1e6)

// TestEachQuantityAppearsOnce checks that the table and the CSV have each value behind a verdict once, in any order of
// the requirements. Limits on one quantity share its tightest value.
func TestEachQuantityAppearsOnce(t *testing.T) {
	downtime, _ := shopResult.Find(model.Downtime)
	reliability := func(days, x float64) model.Value {
		v := exactValue(model.Reliability, x)
		v.Complement.Value = 1 - x
		v.At = days * 24 * 3600
		return v
	}
	for _, c := range []struct {
		requirements []decided
		columns      []string // sorted, without the downtime
		rows         []string // likewise: the measure, the value and the time
	}{
		{requirements: []decided{{text: "downtime <= 9h/y", value: downtime}}},
		{
			requirements: []decided{{text: "outages <= 9/y", value: exactValue(model.Outages, 3)}, {text: "mttf >= 1d", value: exactValue(model.MTTF, 864000)}},
			columns:      []string{"MTTF 10 d", "OUTAGES/YEAR 3.00"},
			rows:         []string{"mttf 864000 ", "outages 3 "},
		},
		{
			requirements: []decided{
				{text: "outages <= 90/y", value: simulatedOutages(4, 1, 8)},
				{text: "outages <= 9/y", value: simulatedOutages(3, 2.99, 3.01)},
			},
			columns: []string{"OUTAGES/YEAR 3.00"},
			rows:    []string{"outages 3 "},
		},
		{
			requirements: []decided{
				{text: "reliability(1d) >= 9%", value: reliability(1, 0.75)},
				{text: "reliability(2d) >= 9%", value: reliability(2, 0.5)},
			},
			columns: []string{"RELIABILITY 1 d 75.0 %", "RELIABILITY 2 d 50.0 %"},
			rows:    []string{"reliability 0.5 172800", "reliability 0.75 86400"},
		},
	} {
		for range 2 {
			slices.Reverse(c.requirements)
			s := onePoint(t, c.requirements...)
			var columns []string
			for _, column := range s.tableColumns()[1:] {
				columns = append(columns, column.head+" "+column.cells[0])
			}
			slices.Sort(columns)
			if rows := furtherRowsOf(t, s); !slices.Equal(columns, c.columns) || !slices.Equal(rows, c.rows) {
				t.Errorf("got the columns %q and the rows %q, want %q and %q", columns, rows, c.columns, c.rows)
			}
			s.HasDefaults = false
			if rows := furtherRowsOf(t, s); rows != nil {
				t.Errorf("got the rows %q beside a measure that the user has named", rows)
			}
		}
	}
}

// furtherRowsOf returns the measure, the value and the time of the rows of the CSV after the first, sorted.
func furtherRowsOf(t *testing.T, s *Sweep) (further []string) {
	t.Helper()
	rows, err := csv.NewReader(strings.NewReader(s.CSV())).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range rows[2:] {
		cell := func(head string) string { return row[slices.Index(rows[0], head)] }
		further = append(further, fmt.Sprint(cell("measure"), " ", cell("value"), " ", cell("at")))
	}
	slices.Sort(further)
	return further
}

// TestValuesThatDisagreeKeepTheirColumns checks that a verdict is never shown beside a value outside its own bounds.
func TestValuesThatDisagreeKeepTheirColumns(t *testing.T) {
	s := onePoint(t,
		decided{text: "outages <= 90/y", value: simulatedOutages(4, 3.5, 4.5)},
		decided{text: "outages <= 9/y", value: simulatedOutages(3, 2.99, 3.01)},
	)
	var got []string
	for _, column := range s.tableColumns()[1:] {
		got = append(got, column.head+": "+column.cells[0][:1])
	}
	if want := []string{"shop.outages <= 90/y: 4", "shop.outages <= 9/y: 3"}; !slices.Equal(got, want) {
		t.Errorf("got the columns %q, want %q", got, want)
	}
}

// TestChangesValuesOf checks that a service counts as affected if only the value behind its verdict changes.
func TestChangesValuesOf(t *testing.T) {
	withOutages := func(x float64) *Sweep {
		return onePoint(t, decided{text: "outages <= 9/y", value: exactValue(model.Outages, x)}, decided{text: "mttf >= 1s", value: exactValue(model.MTTF, 9)})
	}
	for other, want := range map[float64]bool{3: false, 4: true} {
		s := withOutages(3)
		s.Points = append(s.Points, withOutages(other).Points...)
		if s.changesValuesOf("shop") != want || s.changesValuesOf("db") {
			t.Errorf("from 3 to %g outages: shop changes: %v, and db: %v", other, s.changesValuesOf("shop"), s.changesValuesOf("db"))
		}
	}
}
