package report

import (
	"testing"

	"nines/cmd/internal/output/layout"
)

func TestLegendNamesPrintedForm(t *testing.T) {
	for value, want := range map[string]string{
		"59 ± 8 d":  "± is a 95 % confidence interval",
		"51 – 67 d": "low – high is a 95 % confidence interval",
	} {
		block := layout.Block{Head: []string{"SERVICE", "MTTF"}, Rows: [][]string{{"api", value}}}
		if got := WithLegend(IntervalLegend(0.95), block)[0].Footnotes[0]; got != want {
			t.Errorf("the legend for %s is %q, want %q", value, got, want)
		}
	}
}
