package pitfall

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/model"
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

// TestNotesOnSharingByDefault checks that no default note advises undoing another, and that a note is not hidden if
// its other reading may change a verdict.
func TestNotesOnSharingByDefault(t *testing.T) {
	const (
		parts = "component pod { fails every 20d repair 2m }\ncomponent db { fails every 100d repair 1h }\n"
		dns   = "external dns { availability 99.9999% repair 5m }\n"
		site  = "service s { runs cell x 2 }\n"
		login = parts + "service login { needs db }\nservice cell { runs pod x 2  needs login }\n" + site
		cells = parts + dns + "service cell { runs pod x 2  needs db, dns }\n" + site
	)
	many := dns + site + "service cell { runs pod x 2  needs dns }\n" + parts
	for i := range maxReadings + 1 {
		many += fmt.Sprintf("component c%d { fails every 100d repair 1h }\n", i)
		many = strings.Replace(many, "needs ", fmt.Sprintf("needs c%d, ", i), 1)
	}
	for _, c := range []struct {
		code, text string
		shown      bool
	}{
		{code: "N302", text: login, shown: true},
		{code: "N304", text: login + "system shared = login"},
		{code: "N304", text: login + "service admin { needs db }\nsystem other = admin", shown: true},
		{code: "N302", text: cells + "slo s 99%"},
		{code: "N302", text: cells + "require s.availability >= 99.9% in 30d with 95%", shown: true},
		{code: "N302", text: cells + "require s recovers within 30m", shown: true},
		{code: "N302", text: many, shown: true},
	} {
		_, list := messagesOf(t, c.text, false)
		if slices.ContainsFunc(list, func(d model.Diagnostic) bool { return d.Code == c.code }) != c.shown {
			t.Errorf("%s\ngot %v, want %s shown: %v", c.text, list, c.code, c.shown)
		}
	}
}

// TestHelpOnSharingSettles checks that the edit that N304 advises removes the note, and leaves an `external` alone.
func TestHelpOnSharingSettles(t *testing.T) {
	const (
		parts = "component pod { fails every 20d repair 2m }\nexternal dns { availability 99.9999% repair 5m }\n"
		db    = "component db { fails every 100d repair 1h }\n"
		cell  = "service cell { runs pod x 2  needs dns, db }\n"
		world = "}\nsystem s = any of region.cell"
		cells = cell + "service s { runs cell x 2 }\n"
	)
	for _, c := range []struct{ text, help, edited string }{
		{
			text: db + "domain region[2] {\n" + cell + world,
			help: "`db`, declare it beside `region.cell`", edited: "domain region[2] {\n" + db + cell + world,
		},
		{
			text: db + cells + "service admin { needs db }",
			help: "`db`, declare it as a `component` that only", edited: db + cells,
		},
	} {
		advises := func(d model.Diagnostic) bool { return d.Code == "N304" && strings.Contains(d.Help, c.help) }
		if _, list := messagesOf(t, parts+c.text, false); !slices.ContainsFunc(list, advises) {
			t.Errorf("%s\ngot %v, want the help %q", c.text, list, c.help)
		}
		if sys, list := messagesOf(t, parts+c.edited, false); sys == nil || slices.ContainsFunc(list, advises) {
			t.Errorf("%s\ngot %v", c.edited, list)
		}
	}
}
