package ingest

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/cmd/internal/cli"
)

// The help for several arguments depends on whether they are files of a module, root modules or plans.
func TestSeveralTerraformArguments(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.Mkdir("infra", 0o700); err != nil {
		t.Fatal(err)
	}
	module := filepath.Join("infra", "main.tf")
	if err := os.WriteFile(module, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for second, want := range map[string]string{
		module:      "root module, as in `nines import terraform infra`",
		"infra":     "`nines import terraform infra -o first.nines`",
		"plan.json": "`nines import terraform plan.json -o first.nines`",
		"other.txt": "Name one folder with .tf files",
	} {
		p := cli.NewProgram(nil, io.Discard, io.Discard)
		if help := p.AsExitError(importTerraform(p, []string{"notes.txt", second}, &importFlags{})).Hint; !strings.Contains(help, want) {
			t.Errorf("%s: got %q, want %q", second, help, want)
		}
	}
}
