package openpsa_test

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/encoding/openpsa"
	"nines/model/modeltest"
)

// A forest holds the parameters for generating random fault trees.
type forest struct {
	events       int     // the number of basic events
	gates        int     // the number of gates that can have shared arguments
	sharing      float64 // the probability that an argument is shared with another gate
	window       int     // how far apart the arguments of a gate can be
	not          float64 // the probability that an argument is negated
	xor, atLeast float64 // the probabilities of these kinds of gate
}

// grow returns the definitions of a random fault tree. Each gate combines unused events and gates, and
// recently used ones. The last gate is the top event.
func (f forest) grow(rng *rand.Rand) []string {
	open := make([]string, f.events)
	var probabilities []string
	for i := range open {
		open[i] = fmt.Sprintf(`<basic-event name="e%d"/>`, i)
		q := math.Pow(10, -1-2*rng.Float64())
		probabilities = append(probabilities,
			fmt.Sprintf(`<define-basic-event name="e%d"><float value="%.6g"/></define-basic-event>`, i, q))
	}
	var gates, used []string
	for g := 0; len(open) > 1; g++ {
		var args []string
		for n := 2 + rng.IntN(3); len(args) < n && len(open) > 0; {
			if len(args) > 0 && len(used) > 0 && g < f.gates && rng.Float64() < f.sharing {
				args = append(args, used[max(0, len(used)-1-rng.IntN(4*f.window))])
				continue
			}
			i := rng.IntN(min(f.window, len(open)))
			args = append(args, open[i])
			open = slices.Delete(open, i, i+1)
		}
		slices.Sort(args)
		args = slices.Compact(args)
		gates = append(gates, f.gate(rng, g, args))
		used = append(used, args...)
		name := fmt.Sprintf(`<gate name="g%d"/>`, g)
		open = slices.Insert(open, min(len(open), 2*f.window), name)
	}
	return append(gates, probabilities...)
}

// gate returns the definition of a gate with the given number, a random connective, and randomly negated
// arguments.
func (f forest) gate(rng *rand.Rand, number int, args []string) string {
	open, end := "<or>", "</or>"
	switch kind := rng.Float64(); {
	case kind < f.xor && len(args) == 2:
		open, end = "<xor>", "</xor>"
	case kind < f.xor+f.atLeast && len(args) > 2:
		open, end = `<atleast min="2">`, "</atleast>"
	case rng.IntN(3) == 0 && len(args) > 1:
		open, end = "<and>", "</and>"
	case len(args) == 1:
		open, end = "", ""
	}
	signed := slices.Clone(args)
	for i, a := range signed {
		if rng.Float64() < f.not {
			signed[i] = "<not>" + a + "</not>"
		}
	}
	return fmt.Sprintf(`<define-gate name="g%d">%s%s%s</define-gate>`, number, open, strings.Join(signed, ""), end)
}

// document returns an Open-PSA file with one fault tree that contains the definitions.
func document(definitions []string) []byte {
	const start, end = `<opsa-mef><define-fault-tree name="t">`, `</define-fault-tree></opsa-mef>`
	return []byte(start + strings.Join(definitions, "\n") + end)
}

// top returns the probability of the first top event in an Open-PSA file, as calculated by the analytic engine.
func top(t *testing.T, data []byte) float64 {
	t.Helper()
	s, list := openpsa.Decode(openpsa.Options{}, openpsa.File{Name: "t.xml", Data: data})
	if len(list) > 0 {
		t.Fatal(list)
	}
	results, _, err := analytic.Evaluate(context.Background(), s, analytic.Options{})
	if err != nil {
		t.Fatal(err)
	}
	v, _ := results[0].Find(model.Unavailability)
	return v.Value
}

var forests = []forest{
	{events: 60, gates: 80, sharing: 0.5, window: 6},
	{events: 150, gates: 200, sharing: 0.3, window: 4, atLeast: 0.2},
	{events: 100, gates: 150, sharing: 0.35, window: 4, not: 0.2, xor: 0.2},
	{events: 270, gates: 2000, sharing: 0.4, window: 3, not: 0.2, xor: 0.05},
	{events: 1600, gates: 1200, sharing: 0.15, window: 3, atLeast: 0.1},
}

// sum matches the probability of a top event in SCRAM's report.
var sum = regexp.MustCompile(`<sum-of-products [^>]* probability="([^"]*)"`)

// TestHard checks that large random trees have the same probability when their definitions and arguments
// are reversed, which leads to different BDDs. If SCRAM is installed, it also compares with its six
// digits.
func TestHard(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	scram, _ := exec.LookPath("scram")
	for i, f := range forests {
		for seed := range uint64(modeltest.Sample(1, 4)) {
			definitions := f.grow(rand.New(rand.NewPCG(uint64(i), seed)))
			data := document(definitions)
			got := top(t, data)
			if again := top(t, document(reversed(definitions))); math.Abs(again-got) > 1e-12*got {
				t.Errorf("forest %d, seed %d: %v, reversed %v", i, seed, got, again)
			}
			if scram == "" || testing.Short() {
				continue
			}
			file := filepath.Join(t.TempDir(), "t.xml")
			if err := os.WriteFile(file, data, 0o600); err != nil {
				t.Fatal(err)
			}
			command := exec.Command("timeout", "5", scram, "--bdd", "--probability", "1", "--limit-order", "1", file)
			out, err := command.Output()
			if err != nil {
				continue // SCRAM ran out of time
			}
			if m := sum.FindSubmatch(out); m != nil {
				if want, _ := strconv.ParseFloat(string(m[1]), 64); math.Abs(got-want) > 6e-6*want {
					t.Errorf("forest %d, seed %d: %v, SCRAM gives %v", i, seed, got, want)
				}
			}
		}
	}
}

// argument matches one argument of a generated gate.
var argument = regexp.MustCompile(`(?:<not>)?<(?:gate|basic-event) name="[^"]*"/>(?:</not>)?`)

// reversed returns the definitions in reverse order, with the arguments of each gate reversed too.
func reversed(definitions []string) []string {
	back := slices.Clone(definitions)
	slices.Reverse(back)
	for i, d := range back {
		args := argument.FindAllString(d, -1)
		slices.Reverse(args)
		k := 0
		back[i] = argument.ReplaceAllStringFunc(d, func(string) string {
			k++
			return args[k-1]
		})
	}
	return back
}
