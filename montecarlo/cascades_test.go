package montecarlo_test

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/markov"
	"nines/model/modeltest"
	"nines/model/modeltest/reference"
	"nines/montecarlo"
	"nines/montecarlo/internal/simtest"
)

// cascadeMeasures are the measures that TestAgreementOnCascades compares.
var cascadeMeasures = []model.Measure{model.Unavailability, model.Outages, model.MTTF}

// tailClause matches the recovery tail of a model from modeltest.Cascades.
var tailClause = regexp.MustCompile(` recovers in \S+`)

// A cascadeCounts counts what TestAgreementOnCascades has compared.
type cascadeCounts struct {
	answered    int // models that the solver answered, exactly or with bounds
	interpreted int // models that the reference interpreter solved
	solved      int // values of the solver that were compared with the interpreter
	simulated   int // confidence intervals that were compared with the solver or the interpreter
	tails       int // those of the intervals that belong to a service with a recovery tail
	missed      int // those of the intervals that do not contain the value
}

// TestAgreementOnCascades solves random models that combine start dependencies, cold starts, recovery tails, priorities
// and reduced service. The solver, the simulator and the reference interpreter must agree wherever two of them answer.
func TestAgreementOnCascades(t *testing.T) {
	seeds := modeltest.Sample(modeltest.Cases(2, 4), 500)
	var counts cascadeCounts
	for seed := range uint64(seeds) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { compareCascade(t, seed, &counts) })
	}
	t.Logf("%d models: %+v", seeds, counts)
	if counts.answered < seeds*3/4 || counts.interpreted < max(1, seeds/4) || counts.tails < seeds/5 {
		t.Error("too few models were compared")
	}
	if counts.missed > counts.simulated/1000 {
		t.Error("too many intervals miss")
	}
}

// compareCascade compares the results of one random model, and adds to counts. Only the simulator supports the recovery
// tail, so the others get the model without it. That changes no service but launcher.
func compareCascade(t *testing.T, seed uint64, counts *cascadeCounts) {
	text := modeltest.Cascades(seed)
	t.Cleanup(func() {
		if t.Failed() {
			t.Log("\n" + text)
		}
	})
	whole := simtest.Load(t, text)
	plain := simtest.Load(t, tailClause.ReplaceAllString(text, ""))
	opts := montecarlo.Options{Runs: 40, Confidence: 0.9999, Seed: seed, Measures: cascadeMeasures}
	simulated, err := montecarlo.Simulate(t.Context(), whole, opts)
	if err != nil {
		t.Fatal(err)
	}
	limited := analytic.Options{Measures: cascadeMeasures, MaxStates: 2000} // larger chains would take most of the time
	solved, _, err := analytic.Evaluate(t.Context(), plain, limited)
	if errors.Is(err, markov.ErrSize) {
		return // it is also too large for the interpreter
	}
	if err != nil {
		t.Fatal(err)
	}
	counts.answered++
	in := interpreterFor(t, plain)
	if in != nil {
		counts.interpreted++
		counts.solved += compareSolved(t, solved, in)
	}
	for i, r := range simulated.Results {
		if r.Target.Name != "launcher" {
			for _, m := range cascadeMeasures {
				if want, known := solved[i].Find(m); known {
					counts.compareInterval(t, r, m, want)
				}
			}
		} else if in != nil {
			lasts := whole.Nodes[whole.Nodes[r.Target.Node].Children[0]].Recovers
			want := unavailabilityWithTail(t, in, plain.Targets[i].Node, lasts)
			counts.compareInterval(t, r, model.Unavailability, model.Value{Value: want})
			counts.tails++
		}
	}
}

// interpreterFor returns a reference interpreter that has solved sys. It returns nil if sys has maintenance, which the
// interpreter does not support, or if it has too many states for a quick test.
func interpreterFor(t *testing.T, sys *model.System) *reference.Interpreter {
	t.Helper()
	if sys.Maintenances != nil {
		return nil
	}
	in, err := reference.New(sys)
	if err == nil {
		in.MaxStates = 1000
		_, err = in.States()
	}
	if errors.Is(err, reference.ErrTooLarge) {
		return nil
	}
	if err != nil {
		t.Fatal(err)
	}
	return in
}

// compareSolved checks the solver's results against the reference interpreter, and returns how many values it compared.
func compareSolved(t *testing.T, solved []model.Result, in *reference.Interpreter) (compared int) {
	t.Helper()
	for _, r := range solved {
		for _, m := range cascadeMeasures {
			got, known := r.Find(m)
			if !known {
				continue
			}
			want, err := in.Measure(r.Target, m, 0)
			if err != nil {
				t.Fatal(err)
			}
			compared++
			if low, high := modeltest.Ends(got); want.Value < low*(1-1e-7) || want.Value > high*(1+1e-7) {
				t.Errorf("solver: %s.%s is %s, want %v", r.Target.Name, m, modeltest.Text(got), want.Value)
			}
		}
	}
	return compared
}

// compareInterval counts whether the simulated measure m of r has a confidence interval that contains want. It fails the
// test if even an interval of twice the width would miss.
func (c *cascadeCounts) compareInterval(t *testing.T, r model.Result, m model.Measure, want model.Value) {
	t.Helper()
	got, known := r.Find(m)
	if !known || !got.Bounded {
		return
	}
	c.simulated++
	const rounding = 1e-12
	low, high := modeltest.Ends(want)
	if high >= got.Low*(1-rounding) && low <= got.High*(1+rounding) {
		return
	}
	c.missed++
	report := t.Logf
	if high < 2*got.Low-got.Value || low > 2*got.High-got.Value {
		report = t.Errorf
	}
	report("simulator: %s.%s is in [%v, %v], want %v", r.Target.Name, m, got.Low, got.High, want.Value)
}

// unavailabilityWithTail returns the mean of the largest share of requests that node fails in a period of the given
// length. It adds up, for each share that can occur, the probability that the period reaches that share.
func unavailabilityWithTail(t *testing.T, in *reference.Interpreter, node int, seconds float64) float64 {
	t.Helper()
	states, _ := in.States() // interpreterFor has checked the error
	failed := make([]float64, len(states))
	for i, s := range states {
		shares, err := s.Shares(node)
		if err != nil {
			t.Fatal(err)
		}
		failed[i] = shares.None
	}
	mean := 0.0
	previous := 0.0
	for _, level := range slices.Compact(slices.Sorted(slices.Values(failed))) {
		if level > 0 {
			mean += (level - previous) * chanceToReach(states, func(i int) bool { return failed[i] >= level }, seconds)
		}
		previous = level
	}
	return mean
}

// chanceToReach returns the probability that a chain in its steady state is in a bad state at some moment of a period.
// It uses uniformization: the chain takes a Poisson number of steps at the highest rate of any state.
func chanceToReach(states []*reference.State, isBad func(i int) bool, seconds float64) float64 {
	index := map[*reference.State]int{}
	p := make([]float64, len(states))
	fastest := 0.0
	for i, s := range states {
		index[s] = i
		p[i] = s.Probability
		rate := 0.0
		for _, move := range s.Next {
			rate += move.Rate
		}
		fastest = max(fastest, rate)
	}
	steps := fastest * seconds
	chance := 0.0
	reached := 0.0 // the probability of having been in a bad state within the first k steps
	for k := 0.0; k < steps+10*math.Sqrt(steps)+20; k++ {
		next := make([]float64, len(p))
		for i, s := range states {
			if isBad(i) {
				reached += p[i]
				continue
			}
			next[i] += p[i]
			for _, move := range s.Next {
				next[index[move.To]] += p[i] * move.Rate / fastest
				next[i] -= p[i] * move.Rate / fastest
			}
		}
		logFactorial, _ := math.Lgamma(k + 1)
		chance += reached * math.Exp(k*math.Log(steps)-steps-logFactorial)
		p = next
	}
	return chance
}
