package integration

import (
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/dsl/internal/dsltest"
	"nines/model"
	"nines/model/modeltest"
)

// models lists the model files that must load.
func models(t testing.TB) []string {
	files, err := filepath.Glob("testdata/models/*.nines")
	if err != nil || len(files) == 0 {
		t.Fatalf("no models: %v", err)
	}
	return files
}

// TestModels checks that each model in testdata/models loads without diagnostics, and to the same system each time.
func TestModels(t *testing.T) {
	for _, file := range models(t) {
		t.Run(filepath.Base(file), func(t *testing.T) {
			src, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			sys, diagnostics := dsl.Load(file, src, dsl.Options{})
			for _, d := range diagnostics {
				if d.Code == "W104" && filepath.Base(file) == "12-cycle.nines" {
					continue
				}
				t.Errorf("%v: %s: %s", d.Pos, d.Code, d.Summary)
			}
			if sys == nil {
				t.Fatal("no system")
			}
			checkIndexes(t, sys)
			if again, _ := dsl.Load(file, src, dsl.Options{}); !reflect.DeepEqual(sys, again) {
				t.Error("another system the second time")
			}
		})
	}
}

// TestOneMistake replaces each value in each model with an undeclared name, and checks that this causes only that one
// error and no follow-up diagnostics.
func TestOneMistake(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	// A value matches together with the space or bracket before it. Comments, strings, `partial` clauses and times of
	// day match only so that the loop can skip them.
	value := regexp.MustCompile(`#.*|"[^"\n]*"|partial \S+|[a-z] \d+:\d\d|[ (\[]\d(e-|[\w.%])*( nines| FIT| rps)?`)
	examples, _ := filepath.Glob("../../../examples/*.nines")
	tried := 0
	for _, file := range append(models(t), examples...) {
		src, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		original := map[string]bool{} // the diagnostics of the unchanged model
		_, diagnostics := dsl.Load(file, src, dsl.Options{})
		for _, d := range diagnostics {
			original[d.Summary] = true
		}
		for _, at := range value.FindAllIndex(src, -1) {
			if strings.IndexByte(" ([", src[at[0]]) < 0 {
				continue
			}
			tried++
			broken := slices.Concat(src[:at[0]+1], []byte("nothing"), src[at[1]:])
			_, diagnostics := dsl.Load(file, broken, dsl.Options{})
			for _, d := range diagnostics {
				if !original[d.Summary] && d.Summary != "`nothing` is not declared." {
					t.Errorf("%s without%s: %v: %s %s", filepath.Base(file), src[at[0]:at[1]], d.Pos, d.Code, d.Summary)
				}
			}
		}
	}
	if tried < 500 {
		t.Errorf("%d values", tried)
	}
}

// TestScenario checks that scenarios and Options.Set override params, and that Options.Set takes precedence.
func TestScenario(t *testing.T) {
	const text = `
param pods = 4
param wait = pods * 1m
component pod { fails every 30d repair wait }
system s = 2 of pod x pods
scenario "two" { pods = 2  wait = 5m }
scenario "half" { pods = 6 / 2 }`
	for _, c := range []struct {
		opts       dsl.Options
		pods, wait float64
	}{
		{dsl.Options{}, 4, 240},
		{dsl.Options{Scenario: "two"}, 2, 300},
		{dsl.Options{Scenario: "half"}, 3, 180},
		{dsl.Options{Set: map[string]string{"pods": "8"}}, 8, 480},
		{dsl.Options{Set: map[string]string{"pods": "8"}, Scenario: "two"}, 8, 300},
		{dsl.Options{Set: map[string]string{"wait": "2 * 3h", "pods": "floor(3.5)"}}, 3, 21600},
	} {
		sys := dsltest.Load(t, text, c.opts)
		if sys.Params[0].Value != c.pods || sys.Params[1].Value != c.wait || len(sys.Parts) != int(c.pods) {
			t.Errorf("%+v: %+v, %d parts", c.opts, sys.Params, len(sys.Parts))
		}
	}
	if got := dsl.Scenarios("test.nines", []byte(text)); !slices.Equal(got, []string{"two", "half"}) {
		t.Errorf("scenarios %q", got)
	}
}

// TestHead checks the title and the mission time of a model, and the default mission time.
func TestHead(t *testing.T) {
	sys := dsltest.Load(t, `model "A \"title\"" mission 30d component a { never fails } system s "S" = series(a)`,
		dsl.Options{})
	if sys.Title != `A "title"` || sys.Mission != 30*86400 || sys.Targets[0].Title != "S" {
		t.Errorf("%q %v %+v", sys.Title, sys.Mission, sys.Targets)
	}
	sys = dsltest.Load(t, `component a { never fails } system s = series(a)`, dsl.Options{})
	if sys.Mission != model.Year {
		t.Errorf("mission %v", sys.Mission)
	}
}
