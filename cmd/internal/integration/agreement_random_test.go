package integration_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/cmd/internal/langtest"
	"nines/model"
	"nines/model/modeltest"
)

// TestCommandsAgreeOnRandomModels runs random models of the whole language through eval, check, explain and sweep. Each
// measure that two of them report must agree within the stated errors.
func TestCommandsAgreeOnRandomModels(t *testing.T) {
	const additions = `param unused = 1
require s.unavailability <= 50%
require s.outages <= 100000/y
`
	langtest.ForSeeds(t, modeltest.Sample(modeltest.Cases(1, 3), 40), func(t *testing.T, m langtest.Model) {
		additions := additions
		if strings.Contains(m.Text, "excluding maintenance") { // Then all requirements must exclude it.
			additions = strings.NewReplacer("%\n", "% excluding maintenance\n", "/y\n", "/y excluding maintenance\n").Replace(additions)
		}
		folder := t.TempDir()
		file := filepath.Join(folder, "random.nines")
		for name, text := range map[string]string{"random.nines": m.Text + additions, langtest.SampleFile: langtest.Samples} {
			if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		output := func(args ...string) string {
			code, stdout, stderr := run(append(args, file, "--system", langtest.Top, "--format", "json")...)
			if stdout == "" {
				t.Fatalf("%s exits with %d: %s", args[0], code, stderr)
			}
			return stdout
		}
		var swept struct{ Points []view }
		sweep := output("sweep", "--vary", "unused=1", "--measure", "unavailability,outages")
		if err := json.Unmarshal([]byte(sweep), &swept); err != nil {
			t.Fatal(err)
		}
		eval := viewOf(t, output("eval"))
		compareMeasures(t, "sweep", swept.Points[0], eval)
		compareMeasures(t, "check", viewOf(t, output("check")), eval)
		compareMeasures(t, "explain", viewOf(t, output("explain")), eval)
	})
}

// compareMeasures checks each value of a command's results that eval has too.
func compareMeasures(t *testing.T, command string, got, eval view) {
	t.Helper()
	for _, r := range got.Results {
		for _, other := range eval.Results {
			for _, m := range model.Measures() {
				low, high := r.Measures[m].plausible()
				wantLow, wantHigh := other.Measures[m].plausible()
				if r.Name == other.Name && (low > wantHigh || high < wantLow) {
					t.Errorf("%s: the %s of %s is %g to %g, but eval has %g to %g", command, m, r.Name, low, high, wantLow, wantHigh)
				}
			}
		}
	}
}
