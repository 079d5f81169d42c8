package summary

import (
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// This file lists the services that programs rely on. These lists may grow with the headline, but never follow the lead.

// Recorded returns the targets that have an entry in the JSON of sweep, explain and diff, whichever service leads: the
// selected ones, or else the systems, or else all. Any further service comes after them.
func Recorded(sys *model.System, selected []string) []string {
	if selected != nil {
		return selected
	}
	if systems := lists.Filter(sys.Targets, isSystem); systems != nil {
		return namesOf(systems)
	}
	return namesOf(sys.Targets)
}

// Watched returns the main services among the Recorded ones. A gate watches them even if the headline is a service above
// them.
func Watched(sys *model.System, selected []string) []string {
	all := candidates(sys)
	headline := targetsNamed(sys, chooseAmong(sys, all, selected))
	if len(selected) > 0 || len(headline) == 0 || headline[0].Entry {
		return namesOf(headline)
	}
	systems := lists.Filter(all, isSystem)
	required := topLevel(sys, withRequirements(sys, systems))
	if required == nil {
		required = topLevel(sys, withRequirements(sys, all))
	}
	switch {
	case len(required) == 1:
		return namesOf(required)
	case systems != nil:
		return namesOf(topLevel(sys, systems))
	case required != nil:
		return namesOf(topLevel(sys, foreground(sys, all)))
	}
	return namesOf(headline)
}
