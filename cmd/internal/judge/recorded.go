package judge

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
		return NamesOf(systems)
	}
	return NamesOf(sys.Targets)
}

// Watched returns the main services among the Recorded ones. A gate watches them even if the headline is a service above
// them.
func Watched(sys *model.System, selected []string) []string {
	all := HeadlineCandidates(sys)
	headline := TargetsNamed(sys, chooseAmong(sys, all, selected))
	if len(selected) > 0 || len(headline) == 0 || headline[0].Entry {
		return NamesOf(headline)
	}
	systems := lists.Filter(all, isSystem)
	required := TopLevel(sys, WithRequirements(sys, systems))
	if required == nil {
		required = TopLevel(sys, WithRequirements(sys, all))
	}
	switch {
	case len(required) == 1:
		return NamesOf(required)
	case systems != nil:
		return NamesOf(TopLevel(sys, systems))
	case required != nil:
		return NamesOf(TopLevel(sys, Foreground(sys, all)))
	}
	return NamesOf(headline)
}
