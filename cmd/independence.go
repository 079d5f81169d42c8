package cmd

import (
	"slices"
	"strings"

	"nines/cmd/internal/lists"
	"nines/model"
)

// independenceNote warns that more than nine nines rest on the assumption that redundant parts fail independently, and
// names those parts.
func independenceNote(sys *model.System, results []model.Result) []model.Diagnostic {
	const (
		believed = 1e-9 // unavailability: 32 ms a year
		matters  = 0.05 // share of the downtime
		named    = 5
	)
	fallible := func(name string) bool { // a part with nine nines of its own needs no redundancy for them
		p := lists.Find(sys.Parts, func(p model.Part) bool { return p.Name == name })
		return p != nil && (p.Static != nil && p.Static.Q > believed || slices.ContainsFunc(p.Modes, func(m model.Mode) bool {
			return m.Repair == nil || m.Repair.Mean() > believed*m.Every.Mean()
		}))
	}
	var parts []string
	for i := range results {
		u, _ := results[i].Find(model.Unavailability)
		if !(u.Value > 0 && u.Value < believed) {
			continue
		}
		for _, c := range results[i].Budget {
			if name, _, _ := strings.Cut(c.Name, "["); c.Share >= matters && !slices.Contains(parts, name) && fallible(c.Name) {
				parts = append(parts, name)
			}
		}
	}
	if parts == nil {
		return nil
	}
	return []model.Diagnostic{{
		Severity: model.Note, Code: "N217",
		Summary: "more than 9 nines rest on independent failures of " + lists.Join(parts, named) + ": nothing here takes all of them down together",
		Help:    "if something can, add a `common cause` or a domain that they share",
	}}
}
