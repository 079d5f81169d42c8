package report

import (
	"cmp"
	"slices"

	"nines/model"
)

// Asked returns the targets that a reader most likely wants: first those with requirements, then those that no other
// needs, systems before services. Helpers are the remaining services.
func Asked(sys *model.System) (names, helpers []string) {
	needed, ranks := sys.Needed(), map[string]int{}
	for i, t := range sys.Targets {
		required := slices.ContainsFunc(sys.Requirements, func(q model.Requirement) bool { return q.Target == i })
		if t.Kind == "service" && needed[t.Node] && !required {
			helpers = append(helpers, t.Name)
			continue
		}
		names = append(names, t.Name)
		if !required {
			ranks[t.Name] += 2
		}
		if t.Kind == "service" {
			ranks[t.Name]++
		}
	}
	slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(ranks[a], ranks[b]) })
	return names, helpers
}

// SortAsked sorts a list by target name: in the order of Asked, then the helpers, then unknown names.
func SortAsked[T any](sys *model.System, list []T, name func(*T) string) {
	names, helpers := Asked(sys)
	names = append(names, helpers...)
	order := map[string]int{}
	for i, name := range names {
		order[name] = i - len(names)
	}
	slices.SortStableFunc(list, func(a, b T) int { return cmp.Compare(order[name(&a)], order[name(&b)]) })
}
