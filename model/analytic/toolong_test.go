package analytic_test

import (
	"os"
	"testing"

	"nines/model"
	"nines/model/analytic"
)

// A low limit on the states may leave the time to failure unknown. It must not make it infinite, since that would meet
// every requirement. The long-run outage rate of this system is 2.56 per year.
func TestTruncatedIsNotInfinite(t *testing.T) {
	text, err := os.ReadFile("../../examples/peer-to-peer.nines")
	if err != nil {
		t.Fatal(err)
	}
	r := byName(t, string(text), analytic.Options{Targets: []string{"trackerless"}, MaxStates: 5000})["trackerless"]
	q := model.Requirement{Measure: model.MTTF, AtLeast: true, Bound: model.Prob{P: 10 * model.Year}}
	if v := q.Judge(&r); v.Status == model.Pass {
		t.Errorf("an MTTF of 10 years is granted: %+v", r.Absent)
	}
}
