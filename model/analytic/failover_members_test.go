package analytic_test

import (
	"fmt"
	"math"
	"testing"

	"nines/model"
	"nines/model/modeltest"
)

// TestFailureModesOfAMemberAddUp checks a component in a standby beside a reliable service. To first order, each of its
// failure modes costs the time until its own detection and one switch, whichever other modes it has.
func TestFailureModesOfAMemberAddUp(t *testing.T) {
	modes := []struct {
		clause     string
		life, down float64
	}{
		{clause: "fails crash every 300d repair fixed(4h)", life: 300 * day, down: 2*minute + 10},
		{clause: "fails hang silent every 500d detect 5m repair fixed(4h)", life: 500 * day, down: 5*minute + 10},
		{clause: "fails leak silent every 700d detect 9m repair fixed(4h)", life: 700 * day, down: 9*minute + 10},
	}
	for chosen := 1; chosen < 1<<len(modes); chosen++ {
		clauses := ""
		want := map[model.Measure]float64{}
		for i, m := range modes {
			if chosen>>i&1 == 1 {
				clauses += m.clause + "\n"
				want[model.Unavailability] += m.down / m.life
				want[model.Takeovers] += model.Year / m.life
			}
		}
		text := fmt.Sprintf(`component box { %s }
			component vm { fails every 90000d repair 1h }
			service dr { needs vm }
			standby s { box, dr  detect 2m  switch 10s  returns }`, clauses)
		for measure, want := range want {
			if got := valueOfS(t, text, measure); !near(got.Value, want, 0.02) {
				t.Errorf("%s: got %s, want %g, for\n%s", measure, modeltest.Text(got), want, clauses)
			}
		}
	}
}

// TestFewRepairsOutlastDetection has a regular repair that usually ends before it is detected. Only its tail causes failovers.
func TestFewRepairsOutlastDetection(t *testing.T) {
	for repair, outlasts := range map[string]float64{
		"weibull(shape 2, scale 6m)": math.Exp(-14.0 * 14 / 36),
		"fixed(6m)":                  0,
	} {
		text := fmt.Sprintf(`component box { fails every 71h repair %s }
			component vm { fails every 90000d repair 1h }
			service dr { needs vm }
			standby s { box, dr  detect 14m  switch 10s  returns }`, repair)
		want := outlasts * model.Year / (71 * 60 * minute)
		if got := valueOfS(t, text, model.Takeovers); math.Abs(got.Value-want) > 0.02*want {
			t.Errorf("%s: got %s, want %g", repair, modeltest.Text(got), want)
		}
	}
}
