package cmd

import (
	"io"
	"strings"
	"testing"
	"unicode/utf8"
)

// TestHelp checks that every command is listed in the top-level help and in the man page, and that all help fits in 80
// columns.
func TestHelp(t *testing.T) {
	output := func(args ...string) string {
		var out strings.Builder
		if code := Run(args, nil, &out, io.Discard); code != 0 {
			t.Errorf("nines %v: exit code %d", args, code)
		}
		return out.String()
	}
	overview := output("--help")
	manual := output("manual")
	pages := map[string]string{"--help": overview}
	for _, c := range newProgram(nil, io.Discard, io.Discard).root().Commands() {
		if c.Hidden {
			continue
		}
		if !strings.Contains(overview, "\n  "+c.Name()+"  ") {
			t.Errorf("nines --help does not list %s", c.Name())
		}
		if !strings.Contains(manual, "\n.SH NINES "+strings.ToUpper(c.Name())+"\n") {
			t.Errorf("the man page has no section for %s", c.Name())
		}
		pages[c.Name()] = output(c.Name(), "--help")
	}
	for name, page := range pages {
		for line := range strings.SplitSeq(page, "\n") {
			if utf8.RuneCountInString(line) > 80 {
				t.Errorf("nines %s: wider than 80 columns: %s", name, line)
			}
		}
	}
}
