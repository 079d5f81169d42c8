package edit

import (
	"testing"

	"nines/dsl"
	"nines/model"
)

// A fix must not make a requirement invalid. One that was invalid before does not count.
func TestLoadFixKeepsRequirementsValid(t *testing.T) {
	const text = "component db[3] { fails every 30d repair 1h }\nsystem s = any of db\nrequire s survives any 2 of db\n"
	for _, more := range []string{"", "require nothing.availability >= 99%\n"} {
		for size, isValid := range map[string]bool{"1": false, "4": true} {
			resize := model.Edit{At: model.Pos{File: "m.nines", Line: 1, Column: 14, EndLine: 1, EndColumn: 15}, Text: size}
			sys, diagnostics := New("m.nines", []byte(text+more), dsl.Options{}).LoadFix([]model.Edit{resize})
			if (sys != nil) != isValid {
				t.Errorf("db[%s] with %q: got a system: %t, with %v", size, more, sys != nil, diagnostics)
			}
		}
	}
}
