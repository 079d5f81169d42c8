package analyze

import (
	"testing"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/input/compiled"
	"nines/model"
)

// TestNoiseCanMislead gives each point of a sweep one value. The sweep shows the downtime, and the model limits the outages.
func TestNoiseCanMislead(t *testing.T) {
	type point struct {
		service   string
		measure   model.Measure
		method    model.Method
		low, high float64
	}
	noisy := func(low, high float64) point { return point{"s", model.Downtime, model.Simulated, low, high} }
	bounded := func(low, high float64) point { return point{"s", model.Downtime, model.Approximate, low, high} }
	of := func(m model.Measure, p point) point {
		p.measure = m
		return p
	}
	a := &Analyzer{Model: &compiled.Model{System: &model.System{Requirements: []model.Requirement{{Measure: model.Outages}}}}}
	for name, c := range map[string]struct {
		points []point
		want   bool
	}{
		"apart":                    {[]point{noisy(1, 2), noisy(3, 4)}, false},
		"apart, falling":           {[]point{noisy(3, 4), noisy(1, 2)}, false},
		"overlapping":              {[]point{noisy(1, 3), noisy(2, 4)}, true},
		"touching":                 {[]point{noisy(1, 2), noisy(2, 3)}, true},
		"first and last overlap":   {[]point{noisy(1, 3), noisy(8, 9), noisy(2, 4)}, true},
		"identical":                {[]point{noisy(1, 3), noisy(1, 3)}, false},
		"nothing is simulated":     {[]point{bounded(1, 3), bounded(2, 4)}, false},
		"the first is simulated":   {[]point{noisy(1, 3), bounded(2, 4)}, true},
		"two services":             {[]point{noisy(1, 3), {"other", model.Downtime, model.Simulated, 2, 4}}, false},
		"two measures":             {[]point{noisy(1, 3), of(model.Outages, noisy(2, 4))}, false},
		"a limited measure":        {[]point{of(model.Outages, noisy(1, 3)), of(model.Outages, noisy(2, 4))}, true},
		"a measure that is unused": {[]point{of(model.MTTF, noisy(1, 3)), of(model.MTTF, noisy(2, 4))}, false},
	} {
		var points []*Analyzer
		for _, p := range c.points {
			v := model.Value{Measure: p.measure, Method: p.method, Value: (p.low + p.high) / 2, Bounded: true, Low: p.low, High: p.high}
			r := model.Result{Target: model.Target{Name: p.service}, Values: []model.Value{v}}
			known := rememberedResults{answer: &answer.Answer{Results: []model.Result{r}}}
			points = append(points, &Analyzer{memory: memory{results: []rememberedResults{known}}})
		}
		if got := a.NoiseCanMislead(points, []model.Measure{model.Downtime}); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
