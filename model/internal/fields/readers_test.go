package fields_test

import (
	"bytes"
	"fmt"
	"go/token"
	"io"
	"math"
	"os"
	"reflect"
	"strings"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/encoding/openpsa"
	"nines/model/internal/fields"
	"nines/model/modeltest"
	"nines/montecarlo"
)

// TestReaders requires a row in readers.txt for every exported field that is reachable from model.System, and no other
// rows.
func TestReaders(t *testing.T) {
	text, err := os.ReadFile("readers.txt")
	if err != nil {
		t.Fatal(err)
	}
	tab := &table{where: map[string]string{}, verdicts: map[string]string{}, rows: map[string]map[string]string{}}
	for line := range strings.Lines(string(text)) {
		if words := strings.Fields(line); len(words) > 0 && !strings.HasPrefix(line, "#") {
			if err := tab.add(words); err != nil {
				t.Errorf("readers.txt: %v", err)
			}
		}
	}
	eachField(reflect.TypeFor[model.System](), map[reflect.Type]bool{}, func(owner reflect.Type, field string) {
		name := owner.Name() + "." + field
		if tab.rows[name] == nil && token.IsExported(owner.Name()) && token.IsExported(field) {
			t.Errorf("%s has no row in model/internal/fields/readers.txt, so the simulator and the Open-PSA export "+
				"refuse every model that sets it. Handle it there, or give it the reason \"guard\".", name)
		}
		delete(tab.rows, name)
	})
	for name := range tab.rows {
		t.Errorf("readers.txt has a row for %s, but there is no such field.", name)
	}
}

// TestNewFieldIsRefused pretends that Node.Covers is new. The simulator and the export must refuse a model that sets
// it, and accept other models.
func TestNewFieldIsRefused(t *testing.T) {
	t.Cleanup(fields.RemoveRow("Node.Covers"))
	const parts = "component a { fails every 30d repair 1h }\ncomponent b { fails every 30d repair 1h }\n"
	for name, read := range map[string]func(*model.System) error{
		"simulator": func(sys *model.System) error {
			_, err := montecarlo.Simulate(t.Context(), sys, montecarlo.Options{Runs: 1})
			return err
		},
		"openpsa": func(sys *model.System) error { return openpsa.Encode(io.Discard, sys, analytic.Down) },
	} {
		if err := read(load(t, []byte(parts+"system s = series(a, b)"))); err != nil {
			t.Errorf("%s, without the field: %v", name, err)
		}
		err := read(load(t, []byte(parts+"system s = a else b covers 50%")))
		if err == nil || !strings.Contains(err.Error(), "Node.Covers") {
			t.Errorf("%s, with the field: %v", name, err)
		}
	}
}

// TestExportKeepsUnavailability exports models as fault trees and reads them back. Unless the export refuses a model,
// each top event must have the unavailability of its target.
func TestExportKeepsUnavailability(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	const pair = "component a[2] { fails every 30d repair 10h }\nsystem s = any of a\n"
	samples := []string{
		pair,
		pair + "maintenance m { takes a every 1w for fixed(5h) }",
		pair + "maintenance m { takes a every 1w for fixed(5h) all at a time announced }",
		"component a[2] { fails silent every 100d detect every 10d repair 1h }\nsystem s = any of a",
	}
	for seed := range modeltest.Sample(modeltest.Constructs, 300) {
		samples = append(samples, modeltest.Random(uint64(seed), modeltest.Telling{}))
	}
	unavailabilities := func(sys *model.System) []model.Result {
		opts := analytic.Options{Measures: []model.Measure{model.Unavailability}}
		results, _, err := analytic.Evaluate(t.Context(), sys, opts)
		if err != nil {
			t.Fatal(err)
		}
		return results
	}
	exported := 0
	for _, text := range samples {
		sys := load(t, fmt.Appendln(nil, text))
		for _, target := range sys.Targets {
			one := *sys
			one.Targets = []model.Target{target}
			one.Requirements = nil
			var xml bytes.Buffer
			if openpsa.Encode(&xml, &one, analytic.Down) != nil {
				continue
			}
			exported++
			tree, diagnostics := openpsa.Decode(openpsa.Options{}, openpsa.File{Name: "tree.xml", Data: xml.Bytes()})
			if tree == nil {
				t.Fatalf("%v\n%s", diagnostics, text)
			}
			want, _ := unavailabilities(&one)[0].Find(model.Unavailability)
			got, _ := unavailabilities(tree)[0].Find(model.Unavailability)
			if want.Method == model.Exact && math.Abs(got.Value-want.Value) > 1e-9*want.Value {
				t.Errorf("%s: the tree gives %g, want %g\n%s", target.Name, got.Value, want.Value, text)
			}
		}
	}
	if exported < 5 {
		t.Errorf("only %d targets were exported", exported)
	}
}
