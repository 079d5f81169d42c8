package reading

import (
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/words/quantity"
	"nines/dsl/syntax"
	"nines/model"
)

// unwrittenFailback finds a standby of services that fails back only because its spare has a component with `fails to start`.
//
// Without that clause it stays on its spare, and the chance to start becomes that of the failover. `succeeds` would also
// count it when the spare fails and the running primary takes over again. So the edit makes each start a component that a
// failover needs only while the primary is down.
func (f *finder) unwrittenFailback() {
	for s, n := range f.standbys {
		active := max(n.K, 1)
		if s.Returns != nil || !n.Waiting.Returns || len(s.Members.List) < active {
			continue
		}
		var edits []model.Edit
		var starts []string
		for _, c := range f.componentsBelow(n.Children[active:]) {
			failures := syntax.OfType[*syntax.Fails](c.Clauses)
			i := slices.IndexFunc(failures, func(failure *syntax.Fails) bool { return failure.Start != nil })
			if i < 0 {
				continue
			}
			rest := ""
			if len(failures) == 1 {
				rest = "availability 100%"
			}
			repair := quantity.Literal(model.LongestRepair)
			if failures[i].Repair != nil {
				repair = syntax.Written(failures[i].Repair)
			}
			name := fmt.Sprintf("%s-start-%d", s.Name.Text, len(starts)+1)
			start := fmt.Sprintf("component %s { unavailability %s repair %s } ", name, syntax.Written(failures[i].Start), repair)
			edits = append(edits, before(s, start), replace(failures[i], rest))
			starts = append(starts, name)
		}
		if starts == nil {
			continue
		}
		var primaries []string
		for _, x := range s.Members.List[:active] {
			primaries = append(primaries, f.typed(x))
		}
		need := fmt.Sprintf("((%s) or (%s))", strings.Join(primaries, " and "), strings.Join(starts, " and "))
		needs := f.extend(s, "needs "+need)
		if s.Needs != nil {
			needs = before(s.Needs[0], need+", ")
		}
		f.add(s.Name, slices.Insert(edits, 0, needs)...).
			means("`%s` fails back to `%s` as soon as it can, because its spare has a component with `fails to start`.",
				s.Name.Text, shortName(f.sys.NameOf(n.Children[0]))).
			otherwise("Without failback").
			help("%s", staysOnSpare.Help)
	}
}

// componentsBelow returns the declarations of the components that some nodes depend on, each once.
func (f *finder) componentsBelow(nodes []int) (all []*syntax.Component) {
	for _, part := range f.sys.PartsBelow(nodes) {
		if c := f.componentOf(&f.sys.Parts[part]); c != nil && !slices.Contains(all, c) {
			all = append(all, c)
		}
	}
	return all
}
