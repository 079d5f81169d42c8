package integration_test

import (
	"strings"
	"testing"
)

// TestCoreLanguagePage checks that the page of the core language starts with the text of `nines help language`. With
// UPDATE=1 it rewrites that part of the page.
func TestCoreLanguagePage(t *testing.T) {
	const (
		file   = repo + "/docs/language/README.md"
		notice = "<!-- The text above is generated from cmd/internal/commands/help/language.md. Edit that file, " +
			"then run: UPDATE=1 go test ./cmd/internal/integration -run CoreLanguage -->\n"
	)
	page := read(t, file)
	_, topics, found := strings.Cut(page, notice)
	if !found {
		t.Fatalf("%s lacks the line %s", file, notice)
	}
	source := read(t, "../commands/help/language.md")
	compare(t, file, page, source+"\n"+notice+topics)

	_, help, _ := run("help", "language")
	plain := strings.NewReplacer("#", "", "**", "")
	for line := range strings.Lines(source) {
		want := strings.ToLower(strings.TrimSpace(plain.Replace(line)))
		if !strings.HasPrefix(line, "```") && !strings.Contains(strings.ToLower(plain.Replace(help)), want) {
			t.Errorf("nines help language lacks the line %s", line)
		}
	}
}
