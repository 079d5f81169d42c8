package dsl

import (
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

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
			sys, diagnostics := Load(file, src, Options{})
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
			if again, _ := Load(file, src, Options{}); !reflect.DeepEqual(sys, again) {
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
	examples, _ := filepath.Glob("../examples/*.nines")
	tried := 0
	for _, file := range append(models(t), examples...) {
		src, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		original := map[string]bool{} // the diagnostics of the unchanged model
		_, diagnostics := Load(file, src, Options{})
		for _, d := range diagnostics {
			original[d.Summary] = true
		}
		for _, at := range value.FindAllIndex(src, -1) {
			if strings.IndexByte(" ([", src[at[0]]) < 0 {
				continue
			}
			tried++
			broken := slices.Concat(src[:at[0]+1], []byte("nothing"), src[at[1]:])
			_, diagnostics := Load(file, broken, Options{})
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

// TestFormatRefusesSyntaxErrors checks that every syntax error stops Format, even one that Load only warns about.
func TestFormatRefusesSyntaxErrors(t *testing.T) {
	const service = "service s { fails every 30d repair 1h }\n"
	for text, wantLines := range map[string][]int{
		service: nil,
		service + "require unknown.availability >= 99%\n":                    nil, // formatting looks up no names
		service + "require s.availability >=\n":                              {2},
		service + "component c { fails every }\n":                            {2},
		service + "component c { fails every }\nrequire s.availability >=\n": {2, 3},
	} {
		formatted, diagnostics := Format("m.nines", []byte(text))
		var lines []int
		for _, d := range diagnostics {
			lines = append(lines, d.Pos.Line)
			if d.Severity != model.Error {
				t.Errorf("%s%s is not an error", text, d.Code)
			}
		}
		if !slices.Equal(lines, wantLines) || (formatted == nil) != (wantLines != nil) {
			t.Errorf("%sgives %q and errors on the lines %v, want %v", text, formatted, lines, wantLines)
		}
	}
}
