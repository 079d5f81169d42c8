package reading

import (
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/words/lists"
	"nines/dsl/syntax"
	"nines/model"
)

// separateReleases finds services that back each other up, and get their deploys from one clause. Each has its own bad
// deploys, which the others hide. The edit moves the clause to the top-level service.
func (f *finder) separateReleases() {
	needed := f.sys.Needed()
	for _, t := range f.sys.Targets {
		caller := f.declaredAt[t.Pos]
		if needed[t.Node] || caller == nil || f.sys.Nodes[t.Node].Deploys != model.None {
			continue
		}
		var names []string
		var edits []model.Edit
		var moved []string
		for _, twins := range f.twinDeploys(t) {
			release := f.deploysAt(twins[0].Pos)
			if release == nil || release.Bad == nil {
				continue
			}
			moved = append(moved, badDeploys(release))
			for _, d := range twins {
				if s := f.serviceOf(d); s != nil {
					names = append(names, "`"+s.Name.Text+"`")
					edits = append(edits, f.withoutBadDeploys(s, release))
				}
			}
		}
		if edits == nil {
			continue
		}
		name := namesOf(caller)[0]
		releases := strings.Join(moved, " ")
		place := "`" + name.Text + "`"
		if _, isService := caller.(*syntax.Service); isService {
			edits = append(edits, f.extend(caller, releases))
		} else {
			place = "a service that needs " + place + ", and use that service in its place"
			wrapper := fmt.Sprintf("\nservice %s { needs %[1]s-itself %s }\n", name.Text, releases)
			edits = append(edits, after(name, "-itself"), after(caller, wrapper))
		}
		each := "Each of"
		if len(lists.Unique(names)) < len(names) {
			each = "Each copy of"
		}
		f.add(name, lists.Unique(edits)...).
			means("%s %s has its own bad deploys, which the others hide.", each, model.JoinNames(lists.Unique(names))).
			otherwise("If one release reaches all at once").
			help("For one release, move `deploys` to %s.", place).
			confirm("")
	}
}

// twinDeploys returns the sets of deploys below t that come from one clause, and belong to the copies of a service or
// to the members of a redundant group.
func (f *finder) twinDeploys(t model.Target) [][]model.Deploys {
	if len(f.sys.Deploys) < 2 {
		return nil
	}
	firstTwin := map[string]string{}
	for _, members := range f.alternatives() {
		for _, member := range members {
			firstTwin[model.Unindexed(f.sys.Nodes[member].Name)] = model.Unindexed(f.sys.Nodes[members[0]].Name)
		}
	}
	below := f.sys.Below(t.Node)
	bad := lists.Filter(f.sys.Deploys, func(d model.Deploys) bool {
		name := f.sys.Nodes[d.Service].Name
		return below[d.Service] && name != "" && !model.ParseName(name).Drops
	})
	sets := lists.Group(bad, func(d model.Deploys) string {
		name := model.Unindexed(f.serviceName(d))
		if first, isTwin := firstTwin[name]; isTwin {
			name = first
		}
		return fmt.Sprint(name, d.Pos)
	})
	return slices.DeleteFunc(sets, func(set []model.Deploys) bool { return len(set) < 2 })
}

// serviceName returns the full name of the service that d belongs to, without the label of the deploys.
func (f *finder) serviceName(d model.Deploys) string {
	return model.ParseName(f.sys.Nodes[d.Service].Name).Owner()
}

// serviceOf returns the declaration of the service that d belongs to, or nil.
func (f *finder) serviceOf(d model.Deploys) *syntax.Service {
	s, _ := f.declared[nameIn{file: d.Pos.File, name: shortName(f.serviceName(d))}].(*syntax.Service)
	return s
}

// deploysAt returns the clause or statement at a position, or nil.
func (f *finder) deploysAt(at model.Pos) *syntax.Deploys {
	for _, d := range everywhere[*syntax.Deploys](f) {
		if posOf(d) == at {
			return d
		}
	}
	return nil
}

// badDeploys returns a clause with only the bad deploys of d.
func badDeploys(d *syntax.Deploys) string {
	return syntax.Written(&syntax.Deploys{Rate: d.Rate, Bad: d.Bad, Detect: d.Detect, Rollback: d.Rollback, Hits: d.Hits})
}

// withoutBadDeploys returns an edit that takes the bad deploys of d from s, which has d as a clause or inherits it.
func (f *finder) withoutBadDeploys(s *syntax.Service, d *syntax.Deploys) model.Edit {
	if contains(s, posOf(d)) {
		return replace(d.Bad, "0%")
	}
	return f.extend(s, "no deploys")
}

// inheritedDeploys finds a service that has `deploys` with the same label as its template. It then has both.
func (f *finder) inheritedDeploys() {
	for owner, own := range clauses[*syntax.Deploys](f) {
		s, ok := owner.(*syntax.Service)
		if !ok || s.Like == nil {
			continue
		}
		template, ok := f.declaration(s.Like).(*syntax.Service)
		if !ok || template.Like != nil {
			continue
		}
		var kept []string
		for _, c := range template.Clauses {
			if d, ok := c.(*syntax.Deploys); !ok || d.Label.String() != own.Label.String() {
				kept = append(kept, f.typed(c))
			}
		}
		if len(kept) == len(template.Clauses) {
			continue
		}
		other := s.Name.Text + "-template"
		f.add(own, replace(s.Like, other), after(s, "\ntemplate "+other+" {\n"+strings.Join(kept, "\n")+"\n}\n")).
			means("`%s` has these deploys in addition to those of `%s`.", s.Name.Text, template.Name.Text).
			otherwise("If they replace them").
			help("To replace them, use a template without `deploys`.").
			confirm("give them a label, as in `deploys config`")
	}
}

// replacedDeploys finds a service whose only deploys have a label, in a file with default deploys that have none.
func (f *finder) replacedDeploys() {
	for _, standard := range syntax.OfType[*syntax.Deploys](f.statements) {
		for s, own := range clauses[*syntax.Deploys](f) {
			isOnly := len(syntax.OfType[*syntax.Deploys](clausesOf(s))) == 1
			if !isOnly || own.Label == nil || standard.Label != nil || own.Pos.Filename != standard.Pos.Filename {
				continue
			}
			f.add(own, before(own, f.typed(standard)+" ")).
				means("`deploys %s` replaces the default deploys in `%s`.", own.Label, nameOf(s)).
				otherwise("If it has both").
				help("For both, repeat the default `deploys` in `%s`.", nameOf(s)).
				confirm("remove the label")
		}
	}
}
