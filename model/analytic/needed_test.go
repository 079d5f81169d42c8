package analytic_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/analytic/internal/firstoutage"
	"nines/model/analytic/internal/longrun"
	"nines/model/analytic/internal/method"
	"nines/model/analytic/internal/structure"
	"nines/model/modeltest"
)

// TestMethods checks that every method of the solver is needed. Each has a model in testdata/methods, in which a line
// "# nodes N" or "# states N" sets a limit. Without the method, some value must be lost, different, or less precise.
// A method for which no such model exists should be deleted.
func TestMethods(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	ofDiagrams := []string{"counting", "conditional", "sums"}
	for _, name := range slices.Concat(ofDiagrams, analytic.Methods(), longrun.Methods(), firstoutage.Methods()) {
		t.Run(name, func(t *testing.T) {
			text, err := os.ReadFile("testdata/methods/" + name + ".nines")
			if err != nil {
				t.Fatal("a method needs a model that needs it: ", err)
			}
			opts := analytic.Options{LongRun: !slices.Contains(firstoutage.Methods(), name)}
			for line := range strings.Lines(string(text)) {
				fmt.Sscanf(line, "# nodes %d", &opts.MaxNodes)
				fmt.Sscanf(line, "# states %d", &opts.MaxStates)
			}
			sys := parse(t, string(text))
			if top := sys.Targets[len(sys.Targets)-1].Name; top == "top" { // the others are its gates
				opts.Targets = []string{top}
			}
			with := evaluateAll(t, sys, opts)
			without, _, err := analytic.Evaluate(method.Without(t.Context(), name), sys, opts)
			if structure.IsLimit(err) {
				without = make([]model.Result, len(with))
			} else if err != nil {
				t.Fatal(err)
			}
			var lost, other, vaguer int
			for i := range with {
				for _, v := range with[i].Values {
					w, known := without[i].Find(v.Measure)
					wider := v.Bounded && w.High-w.Low > 1.1*(v.High-v.Low)
					switch {
					case !known:
						lost++
					case !modeltest.AtMost(v, w) || !modeltest.AtMost(w, v):
						other++
					case v.Method == model.Exact && w.Method != v.Method, wider:
						vaguer++
					}
				}
			}
			t.Logf("%d lost, %d other, %d vaguer", lost, other, vaguer)
			if lost+other+vaguer == 0 {
				t.Error("nothing needs it")
			}
		})
	}
}
