package load

import (
	"path/filepath"
	"strings"
	"testing"

	"nines/cmd/internal/words/shell"
)

// `import terraform` refuses one file of a module, so the hints name its folder.
func TestTerraformHints(t *testing.T) {
	const module = `resource "aws_instance" "web" {}`
	plan := filepath.Join("infra", "plan.json")
	for _, c := range []struct{ file, text, want string }{
		{filepath.Join("infra", "main.tf"), module, "infra"},
		{"main.tofu", module, "."},
		{plan, `{"planned_values": {}}`, plan},
	} {
		files := &Files{Texts: map[string][]byte{c.file: []byte(c.text)}}
		for _, wanted := range []*Format{Native, Foreign[0]} {
			help := files.ExplainWrongFormat(wanted, []string{c.file}, nil)[0].Help
			if !strings.Contains(strings.ReplaceAll(help, "`", " "), "import terraform "+shell.File(c.want)+" ") {
				t.Errorf("%s as %s: got %s", c.file, wanted.Name, help)
			}
		}
	}
}
