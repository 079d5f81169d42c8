package reading

import (
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/written"
	"nines/dsl/syntax"
	"nines/model"
)

// This file finds things that exist once for each where one for all may be meant, and the reverse.

// copiedDependency finds the dependencies and failure domains that `cell x 2` copies along with cell.
func (f *finder) copiedDependency() {
	for _, s := range f.statements {
		syntax.Dependencies(s, func(ref *syntax.Ref, copies *syntax.Members) {
			original := f.declaration(ref)
			if _, isComponent := original.(*syntax.Component); copies == nil || original == nil || isComponent {
				return
			}
			for _, needed := range f.shareable(original, map[syntax.Statement]bool{}) {
				f.shareAmong(copies, needed)
			}
		})
	}
}

// shareable returns the direct and indirect dependencies and domains of s. It leaves out replicas and the members of
// groups, which belong to their owner.
func (f *finder) shareable(s syntax.Statement, seen map[syntax.Statement]bool) (refs []*syntax.Ref) {
	if s == nil || seen[s] {
		return nil
	}
	seen[s] = true
	isMember := map[syntax.Expr]bool{}
	markMembers := func(x syntax.Expr) {
		isMember[x] = true
		if m, ok := x.(*syntax.Members); ok {
			isMember[m.Part] = true
		}
	}
	if members, _ := syntax.Group(s); members != nil {
		syntax.Structures(members, markMembers)
	}
	for _, runs := range syntax.OfType[*syntax.Runs](clausesOf(s)) {
		syntax.Structures(runs, markMembers)
	}
	syntax.Dependencies(s, func(ref *syntax.Ref, replicas *syntax.Members) {
		if replicas == nil && !isMember[ref] {
			refs = append(refs, ref)
		}
		refs = append(refs, f.shareable(f.declaration(ref), seen)...)
	})
	return refs
}

// shareAmong adds the reading in which copies share what ref names, if each has its own.
func (f *finder) shareAmong(copies *syntax.Members, ref *syntax.Ref) {
	name := lastName(ref)
	s := f.declaration(ref)
	if !f.isCopied(s, name, lastName(copies.Part)) {
		return
	}
	// Copies in different regions have their own zones and servers. Only what is known by its SLA may be a vendor.
	isPlaced := copies.Place != nil || copies.Spread != nil
	if kind, _ := syntax.Declares(s); isPlaced && (kind == "domain" || !syntax.Has[*syntax.Availability](clausesOf(s))) {
		return
	}
	copied := &CopiedDependency{Name: name, owner: lastName(copies.Part)}
	var edit model.Edit
	switch s := s.(type) {
	case *syntax.Component:
		size := ""
		if s.Size != nil {
			size = "[" + syntax.Written(s.Size) + "]"
		}
		edit = f.redeclare(s, name, "external "+name)
		copied.action = fmt.Sprintf("declare it as `external %s%s { ... }`", name, size)
	case *syntax.Service:
		edit = after(s, "\nsystem shared-"+name+" = "+name+"\n")
		copied.action = fmt.Sprintf("also refer to it outside the copies, as in `system shared = %s`", name)
	default:
		return
	}
	r := f.add(copies, edit).
		means("Each copy of `%s` has its own `%s`.", copied.owner, name).
		otherwise("If the copies share it").
		help("To share it, %s.", copied.action)
	r.confirm("")
	r.Copied = copied
	r.MinorIfBetter = true
	r.MinorIfWorse = slices.ContainsFunc(f.statements, isExternal) // its author knows how to share a dependency
}

// A CopiedDependency is a dependency or failure domain of which each copy of a service has its own.
type CopiedDependency struct {
	Name   string
	owner  string // the service or group that is copied
	action string // how to share the dependency
}

// SharingNote returns one note for several readings of a statement, all of which have Copied. effects says what sharing
// changes for each of the first few readings. The other dependencies are only named.
func SharingNote(readings []Reading, effects []string) model.Diagnostic {
	var names, results, actions []string
	for i, r := range readings {
		name := "`" + r.Copied.Name + "`"
		names = append(names, name)
		if i < len(effects) {
			results = append(results, fmt.Sprintf("If the copies share %s, %s.", name, effects[i]))
			actions = append(actions, fmt.Sprintf("To share %s, %s.", name, r.Copied.action))
		}
	}
	all := readings[0]
	all.Note.Minor = !slices.ContainsFunc(readings, func(r Reading) bool { return !r.Note.Minor })
	all.means("Each copy of `%s` has its own %s. %s", all.Copied.owner, lists.And(names), strings.Join(results, " ")).
		help("%s", strings.Join(actions, " ")).
		confirm("")
	return all.Note
}

// isCopied reports whether several copies of original have their own instance of a name that s declares.
func (f *finder) isCopied(s syntax.Statement, name, original string) bool {
	owners := map[string]bool{}
	count := func(fullName string, at model.Pos) {
		owner := fullName[:max(0, strings.LastIndexByte(fullName, '.'))]
		if strings.Contains(owner, "."+original) && shortName(fullName) == name && f.declaredAt[at] == s {
			owners[owner] = true
		}
	}
	for _, p := range f.parts[name] {
		count(p.Name, p.Pos)
	}
	for _, t := range f.sys.Targets {
		count(t.Name, t.Pos)
	}
	return len(owners) > 1
}

// spreadCopies finds `web x 2 in region`, where web has replicas `in region.zone`. Each copy then spans all regions.
func (f *finder) spreadCopies() {
	for _, s := range f.statements {
		syntax.Dependencies(s, func(ref *syntax.Ref, copies *syntax.Members) {
			if copies == nil || copies.Place == nil {
				return
			}
			name, outer := lastName(ref), syntax.Written(copies.Place)
			original, domain := f.declaration(ref), f.declaration(copies.Place)
			if original == nil || domain == nil {
				return
			}
			moved := f.movedInto(copies.Place, original)
			if moved == f.typed(original) {
				return
			}
			nested := outer + "." + name
			written := syntax.Span{Pos: ref.Pos, EndPos: copies.EndPos}
			f.add(copies, replace(original, ""), f.extend(domain, "\n"+moved), replace(written, nested)).
				means("Each copy of `%s` is spread over every `%s`, not only its own.", name, outer).
				otherwise("If each stays in its own").
				help("For one in each `%s`, move `%s` into `%[1]s`, remove `%[1]s.` from it, and write `%[3]s` here.", outer, name, nested).
				confirm("")
		})
	}
}

// movedInto returns the text that s would have inside a domain, where its references to that domain's contents are shorter.
func (f *finder) movedInto(domain *syntax.Ref, s syntax.Statement) string {
	refs := written.All[*syntax.Ref](s)
	slices.SortFunc(refs, func(a, b *syntax.Ref) int { return a.Pos.Offset - b.Pos.Offset })
	depth := len(domain.Path)
	text := ""
	rest := s.Extent()
	for _, ref := range refs {
		if len(ref.Path) > depth && syntax.Written(&syntax.Ref{Path: ref.Path[:depth]}) == syntax.Written(domain) {
			text += f.typed(keywordOf(rest, ref))
			rest.Pos = ref.Path[depth].Pos
		}
	}
	return text + f.typed(rest)
}

// separateCommonCauses finds a `common cause` in a component whose replicas belong to several services that back each
// other up.
func (f *finder) separateCommonCauses() {
	for s, cause := range clauses[*syntax.CommonCause](f) {
		name := nameOf(s)
		var sets []string
		for _, p := range f.parts[name] {
			if p.Group != "" {
				sets = append(sets, p.Group+"."+name)
			}
		}
		if sets = lists.Unique(sets); len(sets) < 2 || !f.spansAlternatives(name) {
			continue
		}
		statement := fmt.Sprintf("common cause %s among %s", syntax.Written(cause.Share), strings.Join(sets, ", "))
		f.add(cause, replace(cause, ""), after(s, "\n"+statement+"\n")).
			means("This `common cause` hits the replicas of `%s` in one service or group at a time.", name).
			otherwise("If it hits all of them").
			help("For all of them, replace it with the statement `%s`.", statement).
			confirm("move it into each service")
	}
}

// spansAlternatives reports whether two services that back each other up have replicas of a component.
func (f *finder) spansAlternatives(component string) bool {
	isReplica := func(part int) bool { return shortName(f.sys.Parts[part].Template) == component }
	for _, members := range f.alternatives() {
		users := lists.Filter(members, func(node int) bool { return slices.ContainsFunc(f.sys.Inside(node), isReplica) })
		if len(users) > 1 {
			return true
		}
	}
	return false
}

// alternatives returns the members of each redundant group of services or groups.
func (f *finder) alternatives() (groups [][]int) {
	isNamed := func(node int) bool { return f.sys.Nodes[node].Kind != model.Leaf && f.sys.Nodes[node].Name != "" }
	for i := range f.sys.Nodes {
		n := &f.sys.Nodes[i]
		switch n.Kind {
		case model.AtLeast, model.Pool, model.Standby:
			if members := lists.Filter(n.Children, isNamed); len(members) > 1 && n.K < len(n.Children) {
				groups = append(groups, members)
			}
		}
	}
	return groups
}

// nestedArray finds `domain zone[2] in region`, where region is an array too. That declares two zones in all. If the
// zones divide evenly into several for each region, their number is probably meant as a total.
func (f *finder) nestedArray() {
	for _, c := range syntax.OfType[*syntax.Component](f.statements) {
		if c.Kind != "domain" || c.Size == nil || c.Place == nil {
			continue
		}
		name, around := c.Name.Text, lastName(c.Place)
		zones := f.parts[name]
		inner, outer := len(zones), len(f.parts[around])
		if inner < 2 || outer < 2 || zones[0].Place == zones[1].Place || (inner > outer && inner%outer == 0) {
			continue
		}
		f.add(c.Name, replace(c.Size, fmt.Sprint(inner*outer))).
			means("There are %d of `%s` in all, spread over `%s`.", inner, name, around).
			otherwise("If each `%s` has %d", around, inner).
			help("For %d in each `%s`, give their total: `%s[%d]`.", inner, around, name, inner*outer)
	}
}

// sharedNeed finds `domain rack[3] { needs tor }`, where tor is a single component that nothing else refers to.
func (f *finder) sharedNeed() {
	for s, needs := range clauses[*syntax.Needs](f) {
		array, ok := s.(*syntax.Component)
		if !ok || array.Size == nil {
			continue
		}
		size := len(f.parts[array.Name.Text])
		for _, need := range needs.Items {
			ref, ok := need.X.(*syntax.Ref)
			if !ok {
				continue
			}
			name := lastName(ref)
			c, ok := f.declaration(ref).(*syntax.Component)
			if !ok || syntax.Typed(c) != "component" || len(f.parts[name]) != 1 || size < 2 || references(f.statements, name) > 1 {
				continue
			}
			f.add(array.Name, f.redeclare(c, name, fmt.Sprintf("component %s[%d]", name, size))).
				means("All %d of `%s` share one `%s`.", size, array.Name.Text, name).
				otherwise("If each has its own").
				help("For one each, declare `%s[%d]`.", name, size).
				confirm("declare it as `external " + name + " { ... }`")
		}
	}
}

// references counts the dependencies on a name in statements.
func references(statements []syntax.Statement, name string) (count int) {
	for _, s := range statements {
		syntax.Dependencies(s, func(ref *syntax.Ref, _ *syntax.Members) {
			if lastName(ref) == name {
				count++
			}
		})
	}
	return count
}
