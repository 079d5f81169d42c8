package analytic_test

import (
	"fmt"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
)

// TestFewStates evaluates random models with limits of 20, 100 and 1,000 states. Each value must agree, within the
// stated errors, with the value under a limit of 5,000 states. Evaluations that give an error are passed over.
func TestFewStates(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	compared, bounded := 0, 0
	for seed := range uint64(modeltest.Sample(60, 2000)) {
		text := modeltest.Random(seed/2, modeltest.Telling{})
		if seed%2 > 0 {
			text = fleet(seed, 2)
		}
		each(t, seed, text, func(t *testing.T, sys *model.System) {
			opts := analytic.Options{LongRun: seed%4 > 0, MaxStates: 5000, Cache: new(analytic.Cache)}
			all, _, err := analytic.Evaluate(t.Context(), sys, opts)
			if err != nil {
				return // there is no result even under the high limit
			}
			for _, maxStates := range []int{20, 100, 1000} {
				opts.MaxStates = maxStates
				few, _, err := analytic.Evaluate(t.Context(), sys, opts)
				if err != nil {
					continue
				}
				for i := range all {
					compared += agree(t, fmt.Sprint("in ", opts.MaxStates, " states"), few[i], "in all", all[i])
					for _, v := range few[i].Values {
						if w, _ := all[i].Find(v.Measure); v.Bounded && !w.Bounded {
							bounded++
						}
					}
				}
			}
		})
	}
	t.Log(compared, "values compared,", bounded, "of them bounds where all states give none")
	if compared == 0 {
		t.Error("no values were compared")
	}
}
