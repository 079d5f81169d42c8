package pitfall

import (
	"strings"
	"testing"

	"nines/model"
)

// A range must move the downtime by a tenth, and a cause must have a hundredth of it.
func TestMeasureFirst(t *testing.T) {
	e := &Evidence{params: map[string]basis{"guessed": guess}}
	for _, test := range []struct {
		param     string
		low, high float64 // hours per year
		share     float64
		want      string
	}{
		{param: "guessed", low: 8, high: 9, want: "`guessed` first: its range moves the yearly downtime from 8"},
		{param: "guessed", low: 9, high: 8, want: "from 8"},
		{param: "guessed", low: 9.05, high: 10, share: 0.011, want: "the failures of `db` first, on which 1 %"},
		{param: "measured", low: 1, high: 9, share: 0.5, want: "the failures of `db` first, on which 50 %"},
		{param: "measured", low: 1, high: 9, share: 0.009},
	} {
		s := model.Sensitivity{Param: model.Param{Declared: test.param}, Low: test.low * 3600 / model.Year, High: test.high * 3600 / model.Year}
		got := e.measureFirst(&model.Result{Sensitivity: []model.Sensitivity{s}}, []inputGroup{{name: "db", share: test.share}})
		if !strings.Contains(got, test.want) || (got == "") != (test.want == "") {
			t.Errorf("%+v: got %q", test, got)
		}
	}
}
