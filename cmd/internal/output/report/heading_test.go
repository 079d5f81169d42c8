package report

import "testing"

func TestLegendNamesPrintedForm(t *testing.T) {
	for value, want := range map[string]string{
		"59 ± 8 d":  "± is a 95 % confidence interval",
		"51 – 67 d": "low – high is a 95 % confidence interval",
	} {
		block := table{head: []string{"SERVICE", "MTTF"}, rows: [][]string{{"api", value}}}
		if got := withLegend(intervalLegend(0.95), block)[0].footnotes[0]; got != want {
			t.Errorf("the legend for %s is %q, want %q", value, got, want)
		}
	}
}
