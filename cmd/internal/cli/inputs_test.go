package cli

import (
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/input/compiled"
)

// writeModels writes the files into a new working directory.
func writeModels(t *testing.T, files map[string]string) {
	t.Chdir(t.TempDir())
	for name, text := range files {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

func TestLoadDesigns(t *testing.T) {
	writeModels(t, map[string]string{
		"a.nines":     "service web { needs db }\nservice db { never fails }",
		"b.nines":     "service web { never fails }",
		"bad.nines":   "service web { needs first }",
		"worse.nines": "service web { needs second }",
		"skips.nines": "service web { never fails }\nrequire third.availability >= 99%",
	})
	for _, c := range []struct {
		files string
		flags ModelFlags
		code  int
		want  string // the selected services of all designs and of each, or a part of the errors
	}{
		{files: "a.nines b.nines", flags: ModelFlags{Systems: []string{"web"}}, want: "[web][web][web]"},
		{files: "b.nines a.nines", flags: ModelFlags{Systems: []string{"db"}}, want: "[db][][db]"},
		{files: "a.nines b.nines", flags: ModelFlags{Scenario: EveryScenario}, code: exit.CodeInvalid, want: "needs a single file"},
		{files: "bad.nines worse.nines a.nines", code: exit.CodeInvalid, want: "second"},
		{files: "a.nines skips.nines", want: "[][][]"},
	} {
		var stderr strings.Builder
		p := NewProgram(nil, io.Discard, &stderr)
		designs, services, err := p.LoadDesigns(strings.Fields(c.files), c.flags)
		code, got := exit.CodeOK, fmt.Sprint(services)
		for _, d := range designs {
			got += fmt.Sprint(d.Targets)
		}
		if err != nil {
			code = p.PrintError(err)
			got = stderr.String()
		}
		isSkipped := strings.Contains(strings.Join(strings.Fields(stderr.String()), " "), "this requirement is skipped")
		if code != c.code || !strings.Contains(got, c.want) || isSkipped != strings.Contains(c.files, "skips") {
			t.Errorf("%+v: got exit %d, %s and %s", c, code, got, &stderr)
		}
	}
}

// In a model without services, each component gets one result. Beyond 100, only the first member of an array does.
func TestResultsOfComponents(t *testing.T) {
	writeModels(t, map[string]string{"m.nines": `component pump { never fails }
require pump.availability >= 99%
domain hall { never fails }
component disk[101] { never fails }
component fan[2] { never fails }`})
	a, err := NewProgram(nil, io.Discard, io.Discard).Load([]string{"m.nines"}, &ModelFlags{Components: true})
	if err != nil {
		t.Fatal(err)
	}
	got := strings.Join(compiled.TargetNames(a.System.Targets), " ")
	for name, want := range map[string]int{"pump": 1, "hall": 0, "disk": 100, "fan": 1, "only-component": 0} {
		if strings.Count(got, name) != want {
			t.Errorf("got %s, want %d of %s", got, want, name)
		}
	}
}
