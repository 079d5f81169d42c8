package summary

import (
	"slices"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// FewServices is the number of services up to which a summary lists them all. The copies of a service count once.
const FewServices = 10

// DetailedChanges is the number of services whose change a brief comparison shows in detail.
const DetailedChanges = 2

// Swept chooses among the evaluated services of a sweep. It shows the Services that the params affect, and returns the
// other Services as unaffected. If the params affect none of them, it shows the services that they do affect, or else
// the Services after all.
func (s Subjects) Swept(evaluated []string, isAffected func(name string) bool) (shown, unaffected []string) {
	main := lists.Filter(s.Services, func(name string) bool { return slices.Contains(evaluated, name) })
	if len(main) == 0 {
		main = evaluated
	}
	for _, candidates := range [][]string{main, evaluated} {
		if shown = lists.Filter(candidates, isAffected); len(shown) > 0 {
			return shown, lists.Filter(main, func(name string) bool { return !slices.Contains(shown, name) })
		}
	}
	return main, nil
}

// Displayed returns the names of the targets whose results a summary needs, in the order of the file. A selection is
// returned as it is, and nil means all targets. In a model with many services, a summary needs only the
// headline, the top-level ones and those with a requirement.
func Displayed(sys *model.System, selected []string) []string {
	whole := lists.Filter(sys.Targets, func(t model.Target) bool { return judge.ViewOf(sys, t) == "" })
	if len(selected) > 0 || len(lists.UniqueBy(judge.NamesOf(whole), model.Unindexed)) <= FewServices {
		return selected
	}
	top := judge.TopLevel(judge.AsWritten(sys), judge.Foreground(sys, whole))
	names := slices.Concat(judge.Choose(sys, nil), judge.NamesOf(top))
	for _, q := range sys.Requirements {
		names = append(names, sys.Targets[q.Target].Name, judge.ViewOf(sys, sys.Targets[q.Target]))
	}
	return judge.NamesOf(judge.TargetsNamed(sys, names))
}
