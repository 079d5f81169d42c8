package write_test

import (
	"bytes"
	"context"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/dsl"
	"nines/dsl/write"
	"nines/model"
	"nines/model/analytic"
	"nines/model/encoding/openpsa"
	"nines/model/modeltest"
	"nines/montecarlo"
)

// roundTrip writes a system and loads it again. It returns the new system and the text, and checks that the text is
// formatted.
func roundTrip(t *testing.T, sys *model.System) (*model.System, string) {
	t.Helper()
	var text bytes.Buffer
	if err := write.System(&text, sys); err != nil {
		t.Fatal(err)
	}
	again, list := dsl.Load("written.nines", text.Bytes(), dsl.Options{})
	if again == nil {
		t.Fatalf("%v\n%s", list, text.String())
	}
	canonical, _ := dsl.Format("written.nines", text.Bytes())
	if !bytes.Equal(canonical, text.Bytes()) {
		t.Errorf("not in canonical form:\n%s", text.String())
	}
	return again, text.String()
}

// sameResults checks that the solver gives the same results for each target of want as for the target of got with the
// same index. Got may have further targets, and other names.
func sameResults(t *testing.T, got, want *model.System) {
	t.Helper()
	var targets []string
	for i := range want.Targets {
		targets = append(targets, got.Targets[i].Name)
	}
	opts := analytic.Options{
		At:       3600,
		Measures: []model.Measure{model.Outages, model.Degraded, model.PointAvailability, model.DataLoss},
	}
	wantResults, _, wantErr := analytic.Evaluate(context.Background(), want, opts)
	opts.Targets = targets
	gotResults, _, err := analytic.Evaluate(context.Background(), got, opts)
	if wantErr != nil {
		sameSimulation(t, got, want)
		return
	}
	if err != nil {
		t.Fatal(err)
	}
	for i, a := range wantResults {
		b := gotResults[i]
		if len(a.Values) != len(b.Values) {
			t.Fatalf("%s: %d values, want %d of %s", b.Target.Name, len(b.Values), len(a.Values), a.Target.Name)
		}
		for k, v := range a.Values {
			if x := b.Values[k]; x.Measure != v.Measure || math.Abs(x.Value-v.Value) > 1e-11*math.Abs(v.Value) {
				t.Errorf("%s: %s = %v, want %s = %v", a.Target.Name, x.Measure, x.Value, v.Measure, v.Value)
			}
		}
	}
}

// sameSimulation is like sameResults, for a model that the solver refuses. The confidence intervals of the
// unavailability must overlap.
func sameSimulation(t *testing.T, got, want *model.System) {
	t.Helper()
	simulate := func(sys *model.System, target int) model.Value {
		report, err := montecarlo.Simulate(context.Background(), sys, montecarlo.Options{
			Targets:    []string{sys.Targets[target].Name},
			Measures:   []model.Measure{model.Unavailability},
			Events:     200_000,
			Confidence: 0.999,
		})
		if err != nil {
			t.Fatal(err)
		}
		v, _ := report.Results[0].Find(model.Unavailability)
		return v
	}
	for i, target := range want.Targets {
		a, b := simulate(want, i), simulate(got, i)
		if !a.Bounded || a.Low > b.High || b.Low > a.High {
			t.Errorf("%s: the unavailability is %s, want %s", target.Name, modeltest.Text(b), modeltest.Text(a))
		}
	}
}

// TestWriteModels writes and reloads every model in the repository, and checks that it gives the same results as
// before. It passes over models with a feature that cannot be written yet.
func TestWriteModels(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	for _, file := range modeltest.Models("../..") {
		t.Run(filepath.Base(file), func(t *testing.T) {
			src, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			sys, _ := dsl.Load(file, src, dsl.Options{})
			err = write.System(&bytes.Buffer{}, sys)
			if err != nil && strings.Contains(err.Error(), "cannot be written yet") {
				return
			}
			again, _ := roundTrip(t, sys)
			sameResults(t, again, sys)
		})
	}
}

// TestWriteAralia imports six published Aralia fault trees from Open-PSA files, writes and reloads each, and checks
// that the results stay the same. The environment variable ARALIA names the folder of the trees.
func TestWriteAralia(t *testing.T) {
	folder := os.Getenv("ARALIA")
	if folder == "" {
		t.Skip("ARALIA is not set")
	}
	for _, name := range []string{"chinese", "baobab1", "das9601", "ftr10", "isp9607", "edfpa15r"} {
		t.Run(name, func(t *testing.T) {
			file := filepath.Join(folder, name+".xml")
			data, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			sys, _ := openpsa.Decode(openpsa.Options{}, openpsa.File{Name: file, Data: data})
			again, _ := roundTrip(t, sys)
			sameResults(t, again, sys)
		})
	}
}
