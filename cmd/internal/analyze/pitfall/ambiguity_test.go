package pitfall

import (
	"testing"

	"nines/dsl"
)

// TestSharedComponentsExaminesOnlyWrittenGroups has routes that lead to each cell on several paths.
func TestSharedComponentsExaminesOnlyWrittenGroups(t *testing.T) {
	const silent = "component db { fails silent every 1y detect 30m repair 1h }\ncomponent pod { fails every 1y repair 1h }\n"
	for text, want := range map[string]int{
		silent + "service cell { needs db }\nservice s { runs cell x 3 }":                             0,
		silent + "service a { runs pod  needs db }\nservice b like a\nservice s { runs 1 of (a, b) }": 1,
	} {
		sys, problems := dsl.Load("m.nines", []byte(text), dsl.Options{})
		if sys == nil {
			t.Fatal(problems)
		}
		if notes := SharedComponents(t.Context(), Subject{System: sys}); len(notes) != want {
			t.Errorf("%s\ngot %+v, want %d notes", text, notes, want)
		}
	}
}
