package analytic_test

import (
	"os"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/analytic/internal/firstoutage"
	"nines/model/modeltest"
)

// TestMethods has a model for each method. One without which no figure of its model is lost, other,
// or less exact is to be deleted.
func TestMethods(t *testing.T) {
	for _, name := range firstoutage.Methods() {
		t.Run(name, func(t *testing.T) {
			text, err := os.ReadFile("testdata/methods/" + name + ".nines")
			if err != nil {
				t.Fatal("a method needs a model that needs it: ", err)
			}
			sys := parse(t, string(text))
			results := func(opts analytic.Options) []model.Result {
				all := evaluateAll(t, sys, opts)
				return all
			}
			with, without := results(analytic.Options{}), results(analytic.Options{}.Without(name))
			lost, other, vaguer := 0, 0, 0
			for i := range with {
				for _, v := range with[i].Values {
					switch w, known := without[i].Find(v.Measure); {
					case !known:
						lost++
					case !modeltest.AtMost(v, w) || !modeltest.AtMost(w, v):
						other++
					case v.Method == model.Exact && w.Method != v.Method || v.Bounded && w.High-w.Low > 1.1*(v.High-v.Low):
						vaguer++
					}
				}
			}
			if t.Logf("%d lost, %d other, %d vaguer", lost, other, vaguer); lost+other+vaguer == 0 {
				t.Error("nothing needs it")
			}
		})
	}
}
