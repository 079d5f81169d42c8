package quantity

import (
	"testing"

	"nines/model"
)

// TestSharesInCases writes shares that range from a worst to a best case.
func TestSharesInCases(t *testing.T) {
	target := model.Target{Assumes: model.Assumption{Why: model.AssumedRepair}}
	missing := func(q float64) model.Value { return model.Share(model.Reliability, model.ProbOf(q).Not()) }
	for _, c := range []struct {
		most, least float64
		want        string
	}{
		{1, 0, "unknown"},
		{0.97, 0.03, "unknown"},
		{0.56, 4e-42, "> 44 %"},
		{0.56, 0.01, "≈ 44 – 99.0 %"},
	} {
		v := target.Span(missing(0.1), []model.Value{missing(c.most), missing(c.least)})
		if got := Shown(v); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
