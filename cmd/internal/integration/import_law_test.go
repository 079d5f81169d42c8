package integration_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"testing"

	"nines/dsl"
	"nines/dsl/syntax"
	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
)

// forRandomImports runs a test for each importer and seed, in a folder of its own.
func forRandomImports(t *testing.T, test func(*testing.T, randomImport, *rand.Rand)) {
	for t, im := range modeltest.Rows(t, 1, randomImports) {
		for seed := range modeltest.Cases(1, 15) {
			t.Run(fmt.Sprint(im.format, seed), func(t *testing.T) {
				t.Chdir(t.TempDir())
				test(t, im, rand.New(rand.NewPCG(uint64(seed), 152)))
			})
		}
	}
}

// loadDraft compiles a model that must have no diagnostic.
func loadDraft(t *testing.T, file string) *model.System {
	t.Helper()
	sys, diagnostics := dsl.Load(file, []byte(contentOf(t, file)), dsl.Options{})
	if len(diagnostics) > 0 {
		t.Fatalf("%v\n%s", diagnostics, contentOf(t, file))
	}
	return sys
}

// wantSameResults compares the unavailability of the services that two models have in common. A set of replicas can
// have the name of another member.
func wantSameResults(t *testing.T, first, second string) {
	t.Helper()
	solve := func(file string) map[string]float64 {
		results, _, err := analytic.Evaluate(t.Context(), loadDraft(t, file), analytic.Options{LongRun: true})
		down := map[string]float64{}
		for _, r := range results {
			v, _ := r.Find(model.Unavailability)
			down[r.Target.Name] = v.Value
		}
		if err != nil || down["shop"] == 0 {
			t.Fatalf("no result for shop: %v\n%s", err, contentOf(t, file))
		}
		return down
	}
	want := solve(first)
	for name, got := range solve(second) {
		if want[name] > 0 && math.Abs(got/want[name]-1) > 1e-9 {
			t.Fatalf("%s: got %g in\n%s\nbut %g in\n%s", name, got, contentOf(t, second), want[name], contentOf(t, first))
		}
	}
}

// TestImportIgnoresOrder shuffles the services, documents, spans or resources, for a new model and for an update.
func TestImportIgnoresOrder(t *testing.T) {
	forRandomImports(t, func(t *testing.T, im randomImport, r *rand.Rand) {
		items := im.items(r)
		im.run(t, r, items, "-o", "first.nines")
		im.run(t, r, items, "-o", "second.nines")
		wantSameResults(t, "first.nines", "second.nines")
		im.run(t, r, items, "--update", "second.nines")
		wantSameResults(t, "first.nines", "second.nines")
	})
}

// TestUpdateKeepsNames gives a draft a requirement for each service and scenarios for some params. They must resolve
// after an update from the same files, and from other ones. So must a --set for each param.
func TestUpdateKeepsNames(t *testing.T) {
	forRandomImports(t, func(t *testing.T, im randomImport, r *rand.Rand) {
		items := im.items(r)
		im.run(t, r, items, "-o", "shop.nines")
		text := contentOf(t, "shop.nines")
		file, _ := syntax.Parse("", []byte(text))
		check := []string{"check", "shop.nines", "--strict"}
		for _, p := range syntax.OfType[*syntax.Param](file.Statements) {
			at := p.Value.Extent()
			setting := p.Name.Text + "=" + text[at.Pos.Offset:at.EndPos.Offset]
			check = append(check, "--set", setting)
			if r.IntN(2) == 0 {
				text += fmt.Sprintf("scenario %q { %s }\n", p.Name.Text, setting)
			}
		}
		for _, target := range loadDraft(t, "shop.nines").Targets {
			text += "slo " + target.Name + " 90%\n"
		}
		if err := os.WriteFile("shop.nines", []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
		im.run(t, r, items, "--update", "shop.nines")
		runOn(t, nil, 0, check...)
		im.run(t, r, im.items(r), "--update", "shop.nines")
		check[2] = "--strict=false" // A service that has left the files stays in the model, and may be unused.
		wantPhrases(t, runOn(t, nil, 0, check...), "!The param")
	})
}
