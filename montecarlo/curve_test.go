package montecarlo

import (
	"slices"
	"testing"

	"nines/model"
)

// TestCurve checks that the curve of a distribution never falls (both ends of a gap have the same P),
// and agrees with the reported quantiles.
func TestCurve(t *testing.T) {
	d := spreadOf(t, lonely(100*hour, 20*hour, false), Options{Runs: 1000, Windows: []float64{150 * hour}})
	for name, s := range map[string]*model.Spread{"windows": &d.Windows[0].Downtime, "outages": d.Outage, "lives": d.FirstFailure} {
		for i, q := range s.Curve {
			if i > 0 && (q.P < s.Curve[i-1].P-1e-12 || q.Value < s.Curve[i-1].Value) {
				t.Errorf("%s: %+v after %+v", name, q, s.Curve[i-1])
			}
		}
		for _, q := range s.Quantiles {
			if q.P != 0.95 && !slices.Contains(s.Curve, q) {
				t.Errorf("%s: %+v is not drawn", name, q)
			}
		}
	}
}
