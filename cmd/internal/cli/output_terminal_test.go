package cli

import (
	"strings"
	"testing"
)

// TestColor checks whether useColor turns color on, with and without a terminal, for combinations of NO_COLOR,
// CLICOLOR, CLICOLOR_FORCE and TERM.
func TestColor(t *testing.T) {
	tests := []struct {
		env      string
		terminal bool
		want     bool
	}{
		{"", true, true},
		{"", false, false},
		{"NO_COLOR=1", true, false},
		{"NO_COLOR=1 CLICOLOR_FORCE=1", true, false},
		{"CLICOLOR_FORCE=1", false, true},
		{"CLICOLOR_FORCE=0", false, false},
		{"CLICOLOR=0", true, false},
		{"TERM=dumb COLORTERM=truecolor", true, false},
		{"TERM=dumb CLICOLOR_FORCE=1", true, true},
		{"TERM=xterm-256color COLORTERM=truecolor", true, true},
	}
	for _, test := range tests {
		env := func(name string) string {
			for _, pair := range strings.Fields(test.env) {
				if value, ok := strings.CutPrefix(pair, name+"="); ok {
					return value
				}
			}
			return ""
		}
		if got := useColor(test.terminal, env); got != test.want {
			t.Errorf("%s, terminal %v: got %v", test.env, test.terminal, got)
		}
	}
}
