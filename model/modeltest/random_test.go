package modeltest_test

import (
	"testing"

	"nines/dsl"
	"nines/model/modeltest"
)

// TestRandom checks that the random models are valid, for every language feature and every option of Telling.
func TestRandom(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	for _, how := range []modeltest.Telling{
		{},
		{Times: 7},
		{Name: func(s string) string { return "x" + s }, Backwards: true},
		{Halves: true},
		{Around: "series(%s, perfect)"},
		{Noticed: true},
		{Unrepaired: true},
	} {
		for seed := range uint64(modeltest.Sample(4, 40) * modeltest.Constructs) {
			text := modeltest.Random(seed, how)
			if sys, mistakes := dsl.Load("random.nines", []byte(text), dsl.Options{}); sys == nil {
				t.Fatalf("%v\n%s", mistakes, text)
			}
		}
	}
}
