package dsl

import (
	"slices"
	"testing"

	"nines/model"
)

// TestFormatRefusesSyntaxErrors checks that every syntax error stops Format, even one that Load only warns about.
func TestFormatRefusesSyntaxErrors(t *testing.T) {
	const service = "service s { fails every 30d repair 1h }\n"
	for text, wantLines := range map[string][]int{
		service: nil,
		service + "require unknown.availability >= 99%\n":                    nil, // formatting looks up no names
		service + "require s.availability >=\n":                              {2},
		service + "component c { fails every }\n":                            {2},
		service + "component c { fails every }\nrequire s.availability >=\n": {2, 3},
	} {
		formatted, diagnostics := Format("m.nines", []byte(text))
		var lines []int
		for _, d := range diagnostics {
			lines = append(lines, d.Pos.Line)
			if d.Severity != model.Error {
				t.Errorf("%s%s is not an error", text, d.Code)
			}
		}
		if !slices.Equal(lines, wantLines) || (formatted == nil) != (wantLines != nil) {
			t.Errorf("%sgives %q and errors on the lines %v, want %v", text, formatted, lines, wantLines)
		}
	}
}
