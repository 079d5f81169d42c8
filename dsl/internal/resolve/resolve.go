package resolve

import (
	"maps"
	"slices"

	"nines/dsl/internal/inspect"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// A Referent is the result of resolving a reference. It has either parts (things that can fail) or nodes (vertices of
// the dependency graph), never both.
type Referent struct {
	Symbol     *symbols.Symbol     // the first symbol in All
	All        []*symbols.Symbol   // the named symbols; `region.db` has one for each region
	PartRanges []symbols.PartRange // the parts, for components and domains
	Nodes      []int               // the nodes, for groups, services, systems and stores
	IsMultiple bool                // the reference names a whole array or set of replicas
}

// NamesParts reports whether r names components or domains, as opposed to groups, services, systems or stores.
func (r *Referent) NamesParts() bool { return r.Nodes == nil }

// FirstPart returns the first part that r names. r must name parts.
func (r *Referent) FirstPart() int { return r.PartRanges[0].First }

// Count returns the number of parts (such as components) or nodes that the resolved reference r names.
func (r *Referent) Count() int {
	n := len(r.Nodes)
	for _, s := range r.PartRanges {
		n += s.Count
	}
	return n
}

// Resolve returns the parts or nodes that a reference names, or nil after an error. A reference can be:
//
//   - a name, or a member of an array, such as `disk[2]`
//   - an operation of a store, such as `orders.read`
//   - replicas that a group, system or service created, such as `web.pod[2]`
//   - any of these inside a domain or used file, such as `region[1].shop`
//
// If the path passes through an array of domains without an index, the result covers all these domains in order.
func (r *Resolver) Resolve(ref *syntax.Ref) *Referent {
	w := r.WalkPath(ref)
	if w == nil {
		return nil
	}
	last := w.Rest[len(w.Rest)-1]
	if w.isMultiple && last.Index != nil { // as in `region.zone[2]`, where region is an array too
		beforeLast := w.example
		if namesReplica := len(w.Rest) > 1; namesReplica { // as in `region.web.pod[2]`; the walk stopped at web
			beforeLast += w.Found[0].Name.Text + "."
		}
		r.reportAmbiguousIndex(last, beforeLast)
		return nil
	}
	if template := w.Found[0]; template.IsTemplate() && len(w.Rest) < len(ref.Path) && !r.HasErrors() {
		// `zone[2].vm x 3` leaves the other zones without a vm, and `zone.vm x 3` gives no zone its own.
		isTooNarrow := len(w.Found) < template.StandsFor
		w.Found = slices.DeleteFunc(w.Found, func(sym *symbols.Symbol) bool { return sym.Replicas == nil })
		if len(w.Found) == 0 || isTooNarrow {
			r.Report("E021", ref.Span,
				"`%s` is only a template, and nothing creates replicas of it.", inspect.RefText(ref)).
				Related(r.DeclaredAt(template)).
				Help("Use the same path as the service or group that creates the replicas.")
			return nil
		}
	}
	found := &Referent{Symbol: w.Found[0], All: w.Found, IsMultiple: w.isMultiple}
	for _, sym := range w.Found {
		member := r.resolveMember(sym, w.Rest, ref)
		if member == nil {
			return nil
		}
		found.PartRanges = append(found.PartRanges, member.PartRanges...)
		found.Nodes = append(found.Nodes, member.Nodes...)
		found.IsMultiple = found.IsMultiple || member.IsMultiple
	}
	return found
}

// A PathWalk records how far WalkPath has followed a path through domains and used files. The examples show the path
// `region.shop.pod` after one step, where region is an array of domains.
type PathWalk struct {
	Rest       []syntax.Segment  // the remaining path: `shop.pod`
	Found      []*symbols.Symbol // the symbols that Rest[0] names: the shop of each region
	isMultiple bool              // the path has passed through an array without an index
	example    string            // for messages, the path so far with an index on each array: "region[1]."
}

// WalkPath follows ref through all its domains and used files. It returns nil after an error.
func (r *Resolver) WalkPath(ref *syntax.Ref) *PathWalk {
	head := r.Find(ref.Path[0].Text, ref.Path[0].Span, symbols.ComponentKind) // ComponentKind only selects the help text
	if head == nil {
		return nil
	}
	w := &PathWalk{Rest: ref.Path, Found: []*symbols.Symbol{head}}
	for w.canDescend() {
		if !r.descend(w) {
			return nil
		}
	}
	return w
}

// canDescend reports whether w is at a domain with contents or at a used file, and the path continues after it.
func (w *PathWalk) canDescend() bool {
	sym := w.Found[0]
	return len(w.Rest) > 1 && (sym.Contents != nil || sym.Kind == symbols.UseKind)
}

// descend advances w by one name, into the domain or used file that it is at. It returns false after an error.
func (r *Resolver) descend(w *PathWalk) bool {
	outer := w.Found[0]
	segment, next := w.Rest[0], w.Rest[1]
	if !outer.Valid {
		r.FailWithoutMessage()
		return false
	}
	var spaces []*symbols.Namespace // one for each copy of outer
	for _, sym := range w.Found {
		spaces = append(spaces, sym.Contents...)
	}
	switch {
	case segment.Index == nil:
		w.isMultiple = w.isMultiple || outer.IsArray
	case w.isMultiple:
		r.reportAmbiguousIndex(segment, w.example)
		return false
	case !outer.IsArray:
		r.ReportIndexOnSingle(outer, segment)
		return false
	default:
		i, ok := r.EvalIndex(outer, segment, len(spaces))
		if !ok {
			return false
		}
		spaces = spaces[i : i+1]
	}
	if outer.IsArray {
		w.example += outer.Name.Text + "[1]."
	} else {
		w.example += outer.Name.Text + "."
	}
	w.Found = r.findInside(outer, spaces, next)
	w.Rest = w.Rest[1:]
	return w.Found != nil
}

// findInside returns the symbol with the given name from each of spaces, which are copies of the domain or used file
// outer. It reports an error and returns nil if outer does not declare the name.
func (r *Resolver) findInside(outer *symbols.Symbol, spaces []*symbols.Namespace, name syntax.Segment) []*symbols.Symbol {
	// All copies declare the same names at the same positions, so one lookup is enough.
	i, ok := spaces[0].Names[name.Text]
	if !ok {
		if r.MaybeUnparsed[name.Text] { // a syntax error may hide the declaration
			r.FailWithoutMessage()
			return nil
		}
		d := r.Report("E021", name.Span, "`%s` does not contain anything named `%s`.", outer.Name.Text, name.Text).
			Related(r.DeclaredAt(outer)).
			Help("Use a name that is declared in `%s`.", outer.Name.Text)
		r.SuggestName(d, name.Text, slices.Sorted(maps.Keys(spaces[0].Names)))
		return nil
	}
	found := make([]*symbols.Symbol, len(spaces))
	for k, s := range spaces {
		found[k] = s.Symbols[i]
	}
	found[0].Used = true
	return found
}

// reportAmbiguousIndex reports an index on an inner array whose outer array has none, as in `region.zone[2]`. The
// argument example is the corrected start of the path, such as "region[1].".
func (r *Resolver) reportAmbiguousIndex(at syntax.Segment, example string) {
	index := "2"
	if n, ok := at.Index.(*syntax.Number); ok {
		index = n.Text
	}
	r.Report("E024", at.Span, "This index is ambiguous: every member of the outer array has its own `%s`.", at.Text).
		Help("Give the outer array an index too, such as `%s%s[%s]`.", example, at.Text, index)
}

// ReportIndexOnSingle reports that the path segment at has an index although sym is not an array.
func (r *Resolver) ReportIndexOnSingle(sym *symbols.Symbol, at syntax.Segment) {
	r.Report("E024", at.Span, "`%s` is a single %s, so it cannot have an index.", at.Text, sym.Kind).
		Related(r.DeclaredAt(sym)).
		Help("Write `%s` without the index, or declare it as an array: `%s %s[3]`.", at.Text, sym.Kind, at.Text)
}

// EvalIndex evaluates the index of a path segment, which must be from 1 to count, the size of the array sym. The result
// counts from 0, so `disk[1]` gives 0. After an error, ok is false.
func (r *Resolver) EvalIndex(sym *symbols.Symbol, at syntax.Segment, count int) (index int, ok bool) {
	written := r.EvalWholeNumber(at.Index, "An index", 1, MaxParts)
	if written == 0 { // EvalWholeNumber has reported an error
		return 0, false
	}
	if written > count {
		r.Report("E025", at.Span, "Index %d is out of range: the last one is `%s[%d]`.", written, at.Text, count).
			Related(r.DeclaredAt(sym)).
			Help("Use an index from 1 to %d.", count)
		return 0, false
	}
	return written - 1, true
}

// resolveMember resolves path, the part of ref that follows any domains and used files. Examples are `disk[2]`,
// `orders.read` and `web.pod`. sym is the symbol that path[0] names.
//
// The result has only PartRanges, Nodes and IsMultiple set. It is nil after an error.
func (r *Resolver) resolveMember(sym *symbols.Symbol, path []syntax.Segment, ref *syntax.Ref) *Referent {
	head, last := path[0], path[len(path)-1]
	indexesOwner := len(path) == 2 && head.Index != nil // as in `web[1].pod`
	switch {
	case !sym.Valid: // already reported
		r.FailWithoutMessage()
		return nil
	case len(path) > 2 || indexesOwner:
		d := r.Report("E021", ref.Span, "`%s` does not refer to anything in the model.", inspect.RefText(ref)).
			Help("To name a replica, write `%s.COMPONENT[1]`.", sym.Name.Text)
		if sym.Kind == symbols.DomainKind {
			d.Help("To give each `%s` its own `%s`, move the declaration of `%[2]s` inside the braces of `%[1]s`, "+
				"without `in`.", sym.Name.Text, path[1].Text)
		}
		return nil
	case len(path) == 2: // an operation of a store, or the replicas of a group or service
		if node, ok := sym.Operations[last.Text]; ok && last.Index == nil {
			return &Referent{Nodes: []int{node}}
		}
		replicas := r.replicasNamed(sym, last)
		if replicas == nil {
			return nil
		}
		return r.selectParts(sym, replicas, last)
	case sym.IsTemplate(): // a component that exists only as replicas
		if sym.Replicas == nil {
			r.FailWithoutMessage() // MakeReplicas has reported why there are none
			return nil
		}
		return r.selectParts(sym, sym.Replicas, head)
	case sym.Kind != symbols.ComponentKind && sym.Kind != symbols.DomainKind:
		return r.resolveNode(sym, head, ref)
	case sym.IsArray:
		return r.selectParts(sym, []symbols.PartRange{sym.Parts}, head)
	case head.Index != nil:
		r.ReportIndexOnSingle(sym, head)
		return nil
	}
	return &Referent{PartRanges: []symbols.PartRange{sym.Parts}} // a single component or domain
}

// selectParts returns the part among ranges that the index of segment selects, or all of them if it has no index. The
// ranges hold the members or replicas of sym. It returns nil after an error.
func (r *Resolver) selectParts(sym *symbols.Symbol, ranges []symbols.PartRange, segment syntax.Segment) *Referent {
	all := &Referent{PartRanges: ranges, IsMultiple: true}
	if segment.Index == nil {
		return all
	}
	i, ok := r.EvalIndex(sym, segment, all.Count())
	if !ok {
		return nil
	}
	for _, span := range ranges {
		if i < span.Count {
			return &Referent{PartRanges: []symbols.PartRange{{First: span.First + i, Count: 1}}}
		}
		i -= span.Count
	}
	return nil
}

// resolveNode returns the node of sym, which is not a component or domain. name is the last segment of ref. It reports
// an error and returns nil if name has an index, or if sym has no node.
func (r *Resolver) resolveNode(sym *symbols.Symbol, name syntax.Segment, ref *syntax.Ref) *Referent {
	switch {
	case name.Index != nil:
		r.Report("E024", ref.Span, "`%s` is a %s, so it cannot have an index.", name.Text, sym.Kind).
			Related(r.DeclaredAt(sym)).
			Help("Write `%s` without the index.", name.Text)
	case sym.Kind == symbols.UseKind:
		r.reportWholeFile(sym, name.Text, ref)
	case sym.Node == model.None: // a param, network, crew or the like
		r.Report("E022", ref.Span,
			"`%s` is a %s, but something that can be up or down is needed here.", name.Text, sym.Kind).
			Related(r.DeclaredAt(sym)).
			Help("Name a component, domain, group or service.")
	default:
		return &Referent{Nodes: []int{sym.ServingNode()}} // this node includes a group's own `fails` clauses
	}
	return nil
}

// replicasNamed returns the replicas of the named component in the group or service sym: the pods, for `web.pod`. If
// sym has no such replicas, it reports an error and returns nil.
func (r *Resolver) replicasNamed(sym *symbols.Symbol, name syntax.Segment) []symbols.PartRange {
	var spans []symbols.PartRange
	for _, set := range sym.ReplicaSets {
		if set.Template.Name.Text != name.Text {
			continue
		}
		if set.Count == 0 {
			r.FailWithoutMessage() // MakeReplicas has reported why there are none
			return nil
		}
		spans = append(spans, set.PartRange)
	}
	if spans != nil {
		return spans
	}
	d := r.Report("E021", name.Span,
		"The %s `%s` does not contain anything named `%s`.", sym.Kind, sym.Name.Text, name.Text).
		Related(r.DeclaredAt(sym)).
		Help("Remove `.%s`.", name.Text)
	if len(sym.Operations) > 0 {
		d.Help("Write `%s.read` or `%s.write`.", sym.Name.Text, sym.Name.Text)
	} else if len(sym.ReplicaSets) > 0 {
		d.Help("Name one of its replicas, such as `%s.%s[1]`.",
			sym.Name.Text, sym.ReplicaSets[0].Template.Name.Text)
	}
	return nil
}

// reportWholeFile reports that ref refers to the used file sym instead of something in it. The argument name is the
// last name in ref.
func (r *Resolver) reportWholeFile(sym *symbols.Symbol, name string, ref *syntax.Ref) {
	example := "NAME" // for the help: the last service or system in the file, if there is one
	if len(sym.Contents) > 0 {
		for _, s := range sym.Contents[0].Symbols {
			if s.Kind == symbols.ServiceKind || s.Kind == symbols.SystemKind {
				example = s.Name.Text
			}
		}
	}
	r.Report("E022", ref.Span, "`%s` is a whole file, but a component or service is needed here.", name).
		Related(r.DeclaredAt(sym)).
		Help("Name something in the file, such as `%s.%s`.", name, example)
}

// ListParts returns the parts of found as a list. If that would exceed maxListItems, it reports an error at the given
// syntax node and returns nil.
func (r *Resolver) ListParts(found *Referent, at syntax.Node) []int {
	if !r.CountListItems(found.Count(), at) {
		return nil
	}
	var list []int
	for _, s := range found.PartRanges {
		list = s.AppendTo(list)
	}
	return list
}

// WithoutRepeats returns parts with only the first occurrence of each part.
func WithoutRepeats(parts []int) []int {
	seen := map[int]bool{}
	return slices.DeleteFunc(parts, func(part int) bool {
		isRepeat := seen[part]
		seen[part] = true
		return isRepeat
	})
}
