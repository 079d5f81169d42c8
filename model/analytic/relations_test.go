package analytic_test

import (
	"fmt"
	"strings"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
)

// renamed returns name with the prefix "x", which is how it appears in a renamed model.
func renamed(name string) string { return "x" + name }

// relations lists ways to rewrite a model that have a known effect on its results, usually none.
var relations = []struct {
	name string
	how  modeltest.Telling
}{
	{"other names in another order", modeltest.Telling{Name: renamed, Backwards: true}},
	{"series of one", modeltest.Telling{Around: "series(%s)"}},
	{"a perfect part in series", modeltest.Telling{Around: "series(%s, perfect)"}},
	{"each failure as two that are half as frequent", modeltest.Telling{Halves: true}},
	{"what stops is silent and noticed at once", modeltest.Telling{Noticed: true}},
	{"nothing repaired", modeltest.Telling{Unrepaired: true}},
	{"all seven times as slow", modeltest.Telling{Times: 7}},
}

// TestRandomModels checks that the results of random models are consistent with each other, and with the results of the
// same model rewritten. Each model is rewritten by one of relations, or by all with LONG=all.
func TestRandomModels(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	var compared, absent int
	for seed := range modeltest.Sample(1, 10) * modeltest.Constructs {
		text := modeltest.Random(uint64(seed), modeltest.Telling{})
		at := []float64{3600, 86400, 30 * 86400, model.Year, 100 * model.Year}[seed%5]
		sys := parse(t, text)
		results := evaluateSmall(t, sys, analytic.Options{At: at})
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			modeltest.Sound(t, sys, at, results)
			lifetimes(t, sys, results)
		})
		for i, relation := range relations {
			if !modeltest.Deep() && seed%len(relations) != i {
				continue
			}
			if relation.how.Around != "" && strings.Contains(text, " up at ") {
				continue // a system inherits the `up at` of a single service, but a series does not
			}
			t.Run(fmt.Sprint(seed, "/", relation.name), func(t *testing.T) {
				c := comparison{T: t, slower: max(relation.how.Times, 1), first: relation.how.Unrepaired}
				opts := analytic.Options{At: at * c.slower}
				if relation.how.Unrepaired {
					opts.Targets = []string{modeltest.Line}
					opts.Measures = []model.Measure{model.MTTF, model.Reliability}
				}
				other := modeltest.Random(uint64(seed), relation.how)
				told := evaluateSmall(t, parse(t, other), opts)
				for i := range results {
					name := results[i].Target.Name
					if relation.how.Name != nil {
						name = relation.how.Name(name)
					}
					if opts.Targets == nil || name == modeltest.Line {
						c.alike(&results[i], find(told, name))
					}
				}
				compared += c.compared
				absent += c.absent
				if t.Failed() {
					t.Logf("\n%s\nand told otherwise\n%s", text, other)
				}
			})
		}
	}
	t.Logf("%d values are alike, %d absent", compared, absent)
	if absent*10 > compared {
		t.Errorf("only %d values were compared, %d were absent", compared, absent)
	}
}

// TestTwins puts two independent copies of a random model into one file. Each copy must get the same results as the
// model alone, and the probabilities of the two in series must multiply.
func TestTwins(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	c := comparison{T: t, slower: 1}
	for seed := range uint64(modeltest.Sample(3, 10) * modeltest.Constructs) {
		text := modeltest.Random(seed, modeltest.Telling{})
		twin := modeltest.Random(seed, modeltest.Telling{Name: renamed})
		both := text + twin + "system both = series(line, xline)\n"
		alone := evaluateSmall(t, parse(t, text), analytic.Options{})
		twins := evaluateSmall(t, parse(t, both), analytic.Options{})
		for i := range alone {
			c.alike(&alone[i], find(twins, alone[i].Target.Name))
			c.alike(&alone[i], find(twins, renamed(alone[i].Target.Name)))
		}
		line := find(alone, modeltest.Line)
		squares := model.Result{Target: line.Target}
		for _, v := range line.Values {
			if v.Measure.NearOne() && v.Measure != model.IntervalAvailability {
				q := v.Complement
				v.Complement = model.Estimate{
					Value: q.Value * (2 - q.Value),
					Low:   q.Low * (2 - q.Low),
					High:  q.High * (2 - q.High),
				}
				v.Value, v.Low, v.High = v.Value*v.Value, v.Low*v.Low, v.High*v.High
				squares.Values = append(squares.Values, v)
			}
		}
		c.alike(&squares, find(twins, "both"))
		if t.Failed() {
			t.Fatalf("seed %d\n%s", seed, text)
		}
	}
}

// find returns the result of the named target, or an empty result if there is none.
func find(results []model.Result, name string) *model.Result {
	for i := range results {
		if results[i].Target.Name == name {
			return &results[i]
		}
	}
	return new(model.Result)
}

// A comparison compares the results of two models that are equivalent, except that the second may run slower.
type comparison struct {
	*testing.T
	slower float64 // the factor by which all times of the second model are longer
	first  bool    // compare only the MTTF and the reliability

	compared, absent int // the numbers of values that were compared, and that the second model lacked
}

// alike checks that each value in want agrees with the same measure in got, within the errors of both.
func (c *comparison) alike(want, got *model.Result) {
	c.Helper()
	for _, w := range want.Values {
		m := w.Measure
		if c.first && m != model.Reliability && m != model.MTTF {
			continue
		}
		if c.slower != 1 && (m == model.Durability || m == model.DataLoss) { // these always refer to one year
			continue
		}
		g, known := got.Find(w.Measure)
		if !known {
			c.absent++
			continue
		}
		c.compared++
		times := 1.0
		switch w.Measure.Unit() {
		case "s":
			times = 1 / c.slower
		case "1/y":
			times = c.slower
		}
		g.Value, g.Low, g.High = g.Value*times, g.Low*times, g.High*times
		if !modeltest.AtMost(w, g) || !modeltest.AtMost(g, w) {
			c.Errorf("%s.%s: got %s, want %s", want.Target.Name, w.Measure, modeltest.Text(g), modeltest.Text(w))
		}
	}
}
