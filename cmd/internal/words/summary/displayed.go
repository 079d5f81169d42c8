package summary

import (
	"slices"

	"nines/cmd/internal/words/lists"
	"nines/model"
)

// FewServices is the number of services up to which a summary lists them all. The copies of a service count once.
const FewServices = 10

// DetailedChanges is the number of services whose change a brief comparison shows in detail.
const DetailedChanges = 2

// Displayed returns the names of the targets whose results a summary needs, in the order of the file. A selection is
// returned as it is, and nil means all targets. In a model with many services, a summary needs only the headline
// services, the top-level ones and those with a requirement.
func Displayed(sys *model.System, selected []string) []string {
	whole := lists.Filter(sys.Targets, func(t model.Target) bool { return ViewOf(sys, t) == "" })
	if len(selected) > 0 || len(lists.UniqueBy(namesOf(whole), model.Unindexed)) <= FewServices {
		return selected
	}
	names := slices.Concat(Choose(sys, nil), namesOf(topLevel(sys, foreground(sys, whole))))
	for _, q := range sys.Requirements {
		t := sys.Targets[q.Target]
		names = append(names, t.Name, ViewOf(sys, t))
	}
	return namesOf(targetsNamed(sys, names))
}
