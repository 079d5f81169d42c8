package integration_test

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestExamplesSuitEveryShell checks that no example in the manual, which includes the help, puts an argument of nines in
// single quotes, because cmd.exe does not know them.
func TestExamplesSuitEveryShell(t *testing.T) {
	singleQuoted := regexp.MustCompile(`(?m)(^ *(\$ )?nines [^|\n]* |` + "`" + `--[a-z-]+ )'.*`)
	for _, page := range markdownFiles(t) {
		if strings.Contains(page, "testdata/") {
			continue
		}
		for _, example := range singleQuoted.FindAllString(read(t, filepath.Join(repo, page)), -1) {
			t.Errorf("%s: write double quotes in %s", page, example)
		}
	}
}

// TestFirstPagesNeedNoUnixShell checks that the pages that a new user reads first run only nines and git, one command
// at a time.
func TestFirstPagesNeedNoUnixShell(t *testing.T) {
	pages := []string{
		"tutorial.md", "your-system.md", "language/README.md",
		"how-to/failure-rates.md", "how-to/slos.md", "how-to/charts.md", "how-to/pull-requests.md",
	}
	portable := regexp.MustCompile(`^(nines|git) [^'$;&|<>]*$`)
	for _, page := range pages {
		for line := range strings.Lines(read(t, filepath.Join(repo, "docs", page))) {
			command, isCommand := strings.CutPrefix(line, "$ ")
			command, _, _ = strings.Cut(command, "  #")
			if isCommand && !portable.MatchString(command) {
				t.Errorf("%s: cmd.exe or PowerShell cannot run %s", page, command)
			}
		}
	}
}
