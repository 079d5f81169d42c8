package analytic_test

import (
	"slices"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
	"nines/model/modeltest/reference"
	"nines/model/modeltest/sketch"
)

// TestRandomSystems holds random structures of independent parts against the interpreter.
func TestRandomSystems(t *testing.T) {
	eachSeed(t, 20, 300, func(t *testing.T, seed uint64) { checkLongRun(t, &sketch.NewRandom(seed).System) })
}

// TestRandomTexts does so with the random models of the language that the interpreter can do, whose rates lie far apart.
func TestRandomTexts(t *testing.T) {
	compared := 0
	seeds := eachSeed(t, 2*modeltest.Constructs, 600, func(t *testing.T, seed uint64) {
		sys := parse(t, modeltest.Random(seed, modeltest.Telling{}))
		in, err := reference.New(sys)
		if err == nil {
			in.MaxStates = modeltest.Cases(500, 2000)
			_, err = in.States()
		}
		if err != nil {
			t.Skip(err)
		}
		compared++
		measures := slices.Clone(longRunMeasures)
		if sys.Deploys == nil && !slices.ContainsFunc(sys.Parts, func(p model.Part) bool { return p.Static != nil }) {
			measures = append(measures, model.MTTF, model.MTTDL)
		}
		for _, r := range evaluateAll(t, sys, analytic.Options{Measures: measures}) {
			oracle{in, t}.checkKnown(r, 1e-9, measures...)
		}
	})
	if compared < seeds/12 {
		t.Errorf("only %d of %d models were compared", compared, seeds)
	}
}
