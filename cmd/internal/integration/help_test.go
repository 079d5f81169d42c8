package integration_test

import (
	"io"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"nines/cmd"
	"nines/cmd/internal/cli"
	"nines/cmd/internal/commands"
)

// TestHelp checks that every command is listed in the top-level help and in the man page, and that its help fits in 80
// columns.
func TestHelp(t *testing.T) {
	overview := helpOutput(t, "--help")
	manual := helpOutput(t, "manual")
	pages := map[string]string{"--help": overview}
	for _, c := range commands.Root(cli.NewProgram(nil, io.Discard, io.Discard)).Commands() {
		if c.Hidden {
			continue
		}
		if !regexp.MustCompile(`(  |, )` + c.Name() + `(  |,|\n)`).MatchString(overview) {
			t.Errorf("nines --help does not list %s", c.Name())
		}
		if !strings.Contains(manual, "\n.SH NINES "+strings.ToUpper(c.Name())+"\n") {
			t.Errorf("the man page has no section for %s", c.Name())
		}
		pages[c.Name()] = helpOutput(t, c.Name(), "--help")
	}
	pages["help language"] = helpOutput(t, "help", "language")
	for name, page := range pages {
		for line := range strings.SplitSeq(page, "\n") {
			if utf8.RuneCountInString(line) > 80 {
				t.Errorf("nines %s: wider than 80 columns: %s", name, line)
			}
		}
	}
}

// helpOutput runs nines, expects it to succeed, and returns its standard output.
func helpOutput(t *testing.T, args ...string) string {
	t.Helper()
	var out strings.Builder
	if code := cmd.Run(args, nil, &out, io.Discard); code != 0 {
		t.Errorf("nines %v: exit code %d", args, code)
	}
	return out.String()
}
