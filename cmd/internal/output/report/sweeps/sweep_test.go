package sweeps

import (
	"strings"
	"testing"

	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/output/report/reporttest"
	"nines/model"
)

// grid returns a sweep over two params. The downtime is one hour at the first point, two at the second, and so on.
func grid() *Sweep {
	s := &Sweep{
		Measures: []model.Measure{model.Downtime},
		Varied: []Varied{
			{Name: "pods", Values: []float64{3, 2}, Written: []string{"3", "2"}},
			{Name: "repair", Values: []float64{60, 120}, Written: []string{"1m", "2m"}},
		},
	}
	for i := range s.Size() {
		result := reporttest.Result("shop", float64(i+1)*3600/model.Year, 1e6)
		s.Points = append(s.Points, Point{Results: []report.Result{report.NewResult(result)}})
	}
	return s
}

// TestSweepRows checks that the last param changes fastest. The text has the values as written, and CSV in base units.
func TestSweepRows(t *testing.T) {
	text := grid().Document(79).Text(layout.NewStyle(80, false))
	reporttest.Contains(t, text, "pods repair DOWN/YEAR", "3 1m 1", "3 2m 2", "2 1m 3", "2 2m 4")
	reporttest.Contains(t, grid().CSV(), "pods,repair,name", "3,60,shop,service,downtime,3600,", "3,120,", "2,60,", "2,120,")
}

func TestJSONHasOnlyRequestedMeasures(t *testing.T) {
	text := report.ToJSON(grid().JSONForm())
	if strings.Count(text, `"downtime": {`) != 4 || strings.Contains(text, "mttf") {
		t.Errorf("want only the downtime at four points, got %s", text)
	}
}

func TestMissingPointIsInvalid(t *testing.T) {
	s := grid()
	if err := s.Validate(); err != nil {
		t.Fatal(err)
	}
	s.Points = s.Points[1:]
	if s.Validate() == nil {
		t.Error("three points are accepted for four combinations")
	}
}
