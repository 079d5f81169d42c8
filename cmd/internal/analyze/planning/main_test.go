package planning

import (
	"runtime/debug"
	"strings"
	"testing"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/input/load"
	"nines/model/modeltest"
)

// TestMain collects garbage less often, which makes the tests quicker. Only the large samples need the memory.
func TestMain(m *testing.M) {
	if !modeltest.Deep() {
		debug.SetGCPercent(400)
	}
	m.Run()
}

const designs = "../../../../testdata/designs/"

func analyzerOf(t *testing.T, file, text string) *analyze.Analyzer {
	t.Helper()
	m, err := load.NewFiles(strings.NewReader(text)).Open(t.Context(), []string{file}, compiled.Variant{})
	if err != nil || m.System == nil {
		t.Fatal(err, text)
	}
	return &analyze.Analyzer{Model: m, Options: analyze.Options{Limits: analyze.NewLimits(), Seed: analyze.DefaultSeed}}
}

func resultOf(t *testing.T, a *analyze.Analyzer, opts Options) *Result {
	t.Helper()
	found, err := Improve(t.Context(), a, opts)
	if err != nil {
		t.Fatal(err)
	}
	return found
}
