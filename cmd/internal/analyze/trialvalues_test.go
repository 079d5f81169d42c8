package analyze

import (
	"strings"
	"testing"

	"nines/model"
)

// TestTrialValues checks that each kind of param gets a higher and a lower value that a model can hold.
func TestTrialValues(t *testing.T) {
	for _, c := range []struct {
		param     model.Param
		near, far string // the written value, the higher one and the lower one
	}{
		{param: model.Param{Worth: "3", Value: 3}, near: "3 6 2", far: "3 12 1"},
		{param: model.Param{Worth: "2.5", Value: 2.5}, near: "2.5 25 0.25", far: "2.5 2500 0.0025"},
		{param: model.Param{Worth: "99.9%", Value: 0.999}, near: "99.9% 99.99% 9.99%", far: "99.9% 99.9999% 0.0999%"},
		{param: model.Param{Worth: "0.002", Value: 0.002}, near: "0.002 0.02 0.0002", far: "0.002 0.999002 2e-06"},
		{param: model.Param{Worth: "50 rps", Value: 50}, near: "50rps 500rps 5rps", far: "50rps 50000rps 0.05rps"},
		{param: model.Param{Worth: "18s", Value: 18}, near: "18s 3m 1.8s", far: "18s 5h 18ms"},
		{param: model.Param{Worth: "0"}},
	} {
		for isFar, want := range map[bool]string{false: c.near, true: c.far} {
			written, others := trialValues(c.param, isFar)
			if got := strings.Join(append([]string{written}, others...), " "); got != want {
				t.Errorf("%s: got %q, want %q", c.param.Worth, got, want)
			}
		}
	}
}
