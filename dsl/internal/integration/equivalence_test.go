package integration

import (
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"reflect"
	"testing"

	"nines/model"
	"nines/model/modeltest"
)

// A rewriting returns two random texts that the manual calls equivalent. Both declare the service or system s.
type rewriting func(g *generator) (first, second string)

// TestEquivalentTexts checks that equivalent texts give equal results. The solver and the simulator read the same
// compiled system, so their agreement cannot show that the compiler has dropped or misread a part of the text.
func TestEquivalentTexts(t *testing.T) {
	for _, r := range rewritings {
		t.Run(r.name, func(t *testing.T) {
			if r.name == "a count in the pool, or before its name" {
				modeltest.SkipUnlessLong(t)
			}
			for seed := range modeltest.Sample(modeltest.Cases(1, 4), 60) {
				first, second := r.texts(newGenerator(r.name, seed))
				if problem := difference(t, first, second); problem != "" {
					t.Errorf("seed %d: %s\n%s\nand rewritten\n%s", seed, problem, first, second)
				}
			}
		})
	}
}

// newGenerator returns a generator whose choices depend only on the name and the seed.
func newGenerator(name string, seed int) *generator {
	hash := fnv.New64a()
	hash.Write([]byte(name))
	return &generator{Rand: rand.New(rand.NewPCG(hash.Sum64(), uint64(seed)))}
}

// difference describes the first difference between the results of two texts, or returns "" if there is none.
func difference(t *testing.T, first, second string) string {
	var systems [2]*model.System
	for i, text := range []string{first, second} {
		sys, err := compile(text)
		if err != nil {
			return fmt.Sprintf("text %d: %v", i+1, err)
		}
		clearPositions(reflect.ValueOf(sys))
		systems[i] = sys
	}
	if reflect.DeepEqual(systems[0], systems[1]) {
		return ""
	}
	results := [2]model.Result{solve(t, systems[0]), solve(t, systems[1])}
	for _, measure := range []model.Measure{model.Unavailability, model.Outages} {
		want, hasFirst := results[0].Find(measure)
		got, hasSecond := results[1].Find(measure)
		switch {
		case !hasFirst || !hasSecond:
			if measure == model.Unavailability {
				return "the unavailability is missing"
			}
		case !modeltest.AtMost(want, got) || !modeltest.AtMost(got, want):
			return fmt.Sprintf("%s is %s, but %s after rewriting", measure, modeltest.Text(want), modeltest.Text(got))
		}
	}
	return ""
}

// clearPositions sets all source positions in v to zero.
func clearPositions(v reflect.Value) {
	switch {
	case v.Type() == reflect.TypeFor[model.Pos]() && v.CanSet():
		v.SetZero()
	case v.Kind() == reflect.Pointer && !v.IsNil():
		clearPositions(v.Elem())
	case v.Kind() == reflect.Slice:
		for i := range v.Len() {
			clearPositions(v.Index(i))
		}
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			clearPositions(v.Field(i))
		}
	}
}
