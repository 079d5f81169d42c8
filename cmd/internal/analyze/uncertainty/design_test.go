package uncertainty

import (
	"math"
	"strconv"
	"testing"

	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/stat/distuv"

	"nines/model"
)

// causes gives the downtime of each cause for the values of the params, each of which is uncertain by a factor of 3.
type causes func(x []float64) []float64

func (f causes) evaluate(params []string, choices []Choice) (results []model.Result) {
	for _, choice := range choices {
		var x []float64
		for _, name := range params {
			x = append(x, math.Pow(3, distuv.UnitNormal.Quantile(choice[name])/distuv.UnitNormal.Quantile(High)))
		}
		total := floats.Sum(f(x))
		r := model.Result{Values: []model.Value{model.Share(model.Unavailability, model.ProbOf(1e-20*total))}}
		for i, down := range f(x) {
			r.Budget = append(r.Budget, model.Cost{Name: strconv.Itoa(i), Share: down / total})
		}
		results = append(results, r)
	}
	return results
}

func rangeIn(samples []model.Result) *model.Range {
	Spread(&samples[0], samples)
	return unavailability(&samples[0]).Range
}

func missOf(got, want *model.Range) float64 {
	return max(math.Abs(got.Low/want.Low-1), math.Abs(got.High/want.High-1))
}

// TestInterpolatedRange checks the ends of interpolated ranges against those from all choices.
func TestInterpolatedRange(t *testing.T) {
	type list = []float64
	const rejected = 0
	step := func(x float64) float64 { return min(1, math.Floor(x/2)) }
	cases := []struct {
		name    string
		params  int
		down    causes
		maxMiss float64
	}{
		{name: "one cause of two", params: 1, maxMiss: 0.001, down: func(x list) list { return list{1, x[0]} }},
		{name: "an optimum", params: 1, maxMiss: 0.001, down: func(x list) list { return list{x[0], 2 / x[0]} }},
		{name: "a step", params: 1, maxMiss: 0.01, down: func(x list) list { return list{2, step(x[0])} }},
		{name: "sum", params: 3, maxMiss: 0.001, down: func(x list) list { return list{x[0], 2 * x[1], x[2]} }},
		{name: "product", params: 2, maxMiss: 0.002, down: func(x list) list { return list{x[0] * x[0] / x[1]} }},
		{name: "products", params: 4, maxMiss: 0.001, down: func(x list) list { return list{x[0] * x[1], x[2] * x[3]} }},
		{name: "sum in a cause", params: 3, maxMiss: 0.05, down: func(x list) list { return list{1, x[0] * (x[1] + x[2])} }},
		{name: "step of two params", params: 2, maxMiss: rejected,
			down: func(x list) list { return list{1, 50 * step(x[0]/x[1]/2)} }},
		{name: "step beside a param", params: 2, maxMiss: rejected,
			down: func(x list) list { return list{x[0], 50 * step(1.5*x[1])} }},
	}
	for _, c := range cases {
		params := []string{"a", "b", "c", "d"}[:c.params]
		design := NewDesign(params)
		in := design.Interpolate(c.down.evaluate(params, design.Choices))
		if (in == nil) != (c.maxMiss == rejected) {
			t.Errorf("%s: rejected is %t", c.name, in == nil)
		}
		if in == nil {
			continue
		}
		got, want := rangeIn(in.Samples(make([]model.Target, Points))), rangeIn(c.down.evaluate(params, Choices(params)))
		if miss := missOf(got, want); miss > c.maxMiss || miss > in.Error {
			t.Errorf("%s: got %v with the error %g, want %v", c.name, got, in.Error, want)
		}
	}
}

// TestSmallChange doubles a small cause beside a large one that is hard to interpolate.
func TestSmallChange(t *testing.T) {
	params := []string{"a", "b", "c"}
	design := NewDesign(params)
	version := func(small float64) *Interpolation {
		down := causes(func(x []float64) []float64 { return []float64{x[0] + x[1], small * x[2]} })
		return design.Interpolate(down.evaluate(params, design.Choices))
	}
	const median = 0.01 * 1e-20 * model.Year
	got, want := Change(version(0.01), version(0.02)), &model.Range{Low: median / 3, High: median * 3}
	if got == nil || missOf(got, want) > 0.01 {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestCornersCoverAllPairs(t *testing.T) {
	const params = 35
	all := corners(params)
	for i := range params {
		for k := range i {
			seen := map[[2]float64]bool{}
			for _, p := range all {
				seen[[2]float64{p[i], p[k]}] = true
			}
			if len(seen) != 4 {
				t.Errorf("params %d and %d have only %v", i, k, seen)
			}
		}
	}
}

// TestChanceBounds checks that the bounds from a few choices contain the true chance.
func TestChanceBounds(t *testing.T) {
	for _, params := range [][]string{{"a"}, {"a", "b", "c"}} {
		choices := Choices(params)
		for n := 8; n <= 64; n *= 2 {
			for want := 0.005; want < 1; want += 0.01 {
				statuses := make([]model.Status, n)
				for i := range statuses {
					statuses[i] = model.Fail
					if choices[i][params[len(params)-1]] < want {
						statuses[i] = model.Pass
					}
				}
				if got := Chance(statuses, len(params)); got.Low > want || got.High < want {
					t.Errorf("%d choices of %v give %v, want %g", n, params, got, want)
				}
			}
		}
	}
}

func TestAlike(t *testing.T) {
	d := NewDesign([]string{"a", "b"})
	onlyA := func(i, k int) bool { return d.Choices[i]["a"] == d.Choices[k]["a"] }
	if got := d.Alike(onlyA); len(got) != 5 {
		t.Errorf("got %v, want a group for the median, each end and each inner check of a", got)
	}
	symmetric := func(i, k int) bool { return d.points[i][0]+d.points[i][1] == d.points[k][0]+d.points[k][1] }
	if got := d.Alike(symmetric); len(got) != len(d.Choices) {
		t.Errorf("got %v, want each choice by itself", got)
	}
}
