package dsl

import (
	"maps"
	"slices"

	"nines/dsl/internal/inspect"
	"nines/dsl/syntax"
	"nines/model"
)

// A referent is the result of resolving a reference. It has either parts (things that can fail) or nodes (vertices of
// the dependency graph), never both.
type referent struct {
	symbol     *symbol     // the first symbol in all
	all        []*symbol   // the named symbols; `region.db` has one for each region
	partRanges []partRange // the parts, for components and domains
	nodes      []int       // the nodes, for groups, services, systems and stores
	isMultiple bool        // the reference names a whole array or set of replicas
}

// namesParts reports whether r names components or domains, as opposed to groups, services, systems or stores.
func (r *referent) namesParts() bool { return r.nodes == nil }

// firstPart returns the first part that r names. r must name parts.
func (r *referent) firstPart() int { return r.partRanges[0].first }

// count returns the number of parts (such as components) or nodes that the resolved reference r names.
func (r *referent) count() int {
	n := len(r.nodes)
	for _, s := range r.partRanges {
		n += s.count
	}
	return n
}

// resolve returns the parts or nodes that a reference names, or nil after an error. A reference can be:
//
//   - a name, or a member of an array, such as `disk[2]`
//   - an operation of a store, such as `orders.read`
//   - replicas that a group, system or service created, such as `web.pod[2]`
//   - any of these inside a domain or used file, such as `region[1].shop`
//
// If the path passes through an array of domains without an index, the result covers all these domains in order.
func (b *builder) resolve(ref *syntax.Ref) *referent {
	w := b.walkPath(ref)
	if w == nil {
		return nil
	}
	last := w.rest[len(w.rest)-1]
	if w.isMultiple && last.Index != nil { // as in `region.zone[2]`, where region is an array too
		beforeLast := w.example
		if namesReplica := len(w.rest) > 1; namesReplica { // as in `region.web.pod[2]`; the walk stopped at web
			beforeLast += w.found[0].name.Text + "."
		}
		b.reportAmbiguousIndex(last, beforeLast)
		return nil
	}
	if template := w.found[0]; template.isTemplate() && len(w.rest) < len(ref.Path) && !b.HasErrors() {
		// `zone[2].vm x 3` leaves the other zones without a vm, and `zone.vm x 3` gives no zone its own.
		isTooNarrow := len(w.found) < template.standsFor
		w.found = slices.DeleteFunc(w.found, func(sym *symbol) bool { return sym.replicas == nil })
		if len(w.found) == 0 || isTooNarrow {
			b.Report("E021", ref.Span, "`%s` is only a template, and nothing creates replicas of it.", inspect.RefText(ref)).
				Related(b.declaredAt(template)).
				Help("Use the same path as the service or group that creates the replicas.")
			return nil
		}
	}
	r := &referent{symbol: w.found[0], all: w.found, isMultiple: w.isMultiple}
	for _, sym := range w.found {
		member := b.resolveMember(sym, w.rest, ref)
		if member == nil {
			return nil
		}
		r.partRanges = append(r.partRanges, member.partRanges...)
		r.nodes = append(r.nodes, member.nodes...)
		r.isMultiple = r.isMultiple || member.isMultiple
	}
	return r
}

// A pathWalk records how far resolve has followed a path through domains and used files. The examples show the path
// `region.shop.pod` after one step, where region is an array of domains.
type pathWalk struct {
	rest       []syntax.Segment // the remaining path: `shop.pod`
	found      []*symbol        // the symbols that rest[0] names: the shop of each region
	isMultiple bool             // the path has passed through an array without an index
	example    string           // for messages, the path so far with an index on each array: "region[1]."
}

// walkPath follows ref through all its domains and used files. It returns nil after an error.
func (b *builder) walkPath(ref *syntax.Ref) *pathWalk {
	head := b.find(ref.Path[0].Text, ref.Path[0].Span, componentKind) // componentKind only selects the help text
	if head == nil {
		return nil
	}
	w := &pathWalk{rest: ref.Path, found: []*symbol{head}}
	for w.canDescend() {
		if !b.descend(w) {
			return nil
		}
	}
	return w
}

// canDescend reports whether w is at a domain with contents or at a used file, and the path continues after it.
func (w *pathWalk) canDescend() bool {
	sym := w.found[0]
	return len(w.rest) > 1 && (sym.contents != nil || sym.kind == useKind)
}

// descend advances w by one name, into the domain or used file that it is at. It returns false after an error.
func (b *builder) descend(w *pathWalk) bool {
	outer := w.found[0]
	segment, next := w.rest[0], w.rest[1]
	if !outer.valid {
		b.FailWithoutMessage()
		return false
	}
	var spaces []*namespace // one for each copy of outer
	for _, sym := range w.found {
		spaces = append(spaces, sym.contents...)
	}
	switch {
	case segment.Index == nil:
		w.isMultiple = w.isMultiple || outer.isArray
	case w.isMultiple:
		b.reportAmbiguousIndex(segment, w.example)
		return false
	case !outer.isArray:
		b.reportIndexOnSingle(outer, segment)
		return false
	default:
		i, ok := b.evalIndex(outer, segment, len(spaces))
		if !ok {
			return false
		}
		spaces = spaces[i : i+1]
	}
	if outer.isArray {
		w.example += outer.name.Text + "[1]."
	} else {
		w.example += outer.name.Text + "."
	}
	w.found = b.findInside(outer, spaces, next)
	w.rest = w.rest[1:]
	return w.found != nil
}

// findInside returns the symbol with the given name from each of spaces, which are copies of the domain or used file
// outer. It reports an error and returns nil if outer does not declare the name.
func (b *builder) findInside(outer *symbol, spaces []*namespace, name syntax.Segment) []*symbol {
	// All copies declare the same names at the same positions, so one lookup is enough.
	i, ok := spaces[0].names[name.Text]
	if !ok {
		if b.maybeUnparsed[name.Text] { // a syntax error may hide the declaration
			b.FailWithoutMessage()
			return nil
		}
		d := b.Report("E021", name.Span, "`%s` does not contain anything named `%s`.", outer.name.Text, name.Text).
			Related(b.declaredAt(outer)).
			Help("Use a name that is declared in `%s`.", outer.name.Text)
		b.SuggestName(d, name.Text, slices.Sorted(maps.Keys(spaces[0].names)))
		return nil
	}
	found := make([]*symbol, len(spaces))
	for k, s := range spaces {
		found[k] = s.symbols[i]
	}
	found[0].used = true
	return found
}

// reportAmbiguousIndex reports an index on an inner array whose outer array has none, as in `region.zone[2]`. The
// argument example is the corrected start of the path, such as "region[1].".
func (b *builder) reportAmbiguousIndex(at syntax.Segment, example string) {
	index := "2"
	if n, ok := at.Index.(*syntax.Number); ok {
		index = n.Text
	}
	b.Report("E024", at.Span, "This index is ambiguous: every member of the outer array has its own `%s`.", at.Text).
		Help("Give the outer array an index too, such as `%s%s[%s]`.", example, at.Text, index)
}

// reportIndexOnSingle reports that the path segment at has an index although sym is not an array.
func (b *builder) reportIndexOnSingle(sym *symbol, at syntax.Segment) {
	b.Report("E024", at.Span, "`%s` is a single %s, so it cannot have an index.", at.Text, sym.kind).
		Related(b.declaredAt(sym)).
		Help("Write `%s` without the index, or declare it as an array: `%s %s[3]`.", at.Text, sym.kind, at.Text)
}

// evalIndex evaluates the index of a path segment, which must be from 1 to count, the size of the array sym. The result
// counts from 0, so `disk[1]` gives 0. After an error, ok is false.
func (b *builder) evalIndex(sym *symbol, at syntax.Segment, count int) (index int, ok bool) {
	written := b.evalWholeNumber(at.Index, "An index", 1, maxParts)
	if written == 0 { // evalWholeNumber has reported an error
		return 0, false
	}
	if written > count {
		b.Report("E025", at.Span, "Index %d is out of range: the last one is `%s[%d]`.", written, at.Text, count).
			Related(b.declaredAt(sym)).
			Help("Use an index from 1 to %d.", count)
		return 0, false
	}
	return written - 1, true
}

// resolveMember resolves path, the part of ref that follows any domains and used files. Examples are `disk[2]`,
// `orders.read` and `web.pod`. sym is the symbol that path[0] names.
//
// The result has only partRanges, nodes and isMultiple set. It is nil after an error.
func (b *builder) resolveMember(sym *symbol, path []syntax.Segment, ref *syntax.Ref) *referent {
	head, last := path[0], path[len(path)-1]
	indexesOwner := len(path) == 2 && head.Index != nil // as in `web[1].pod`
	switch {
	case !sym.valid: // already reported
		b.FailWithoutMessage()
		return nil
	case len(path) > 2 || indexesOwner:
		d := b.Report("E021", ref.Span, "`%s` does not refer to anything in the model.", inspect.RefText(ref)).
			Help("To name a replica, write `%s.COMPONENT[1]`.", sym.name.Text)
		if sym.kind == domainKind {
			d.Help("To give each `%s` its own `%s`, move the declaration of `%[2]s` inside the braces of `%[1]s`, "+
				"without `in`.", sym.name.Text, path[1].Text)
		}
		return nil
	case len(path) == 2: // an operation of a store, or the replicas of a group or service
		if node, ok := sym.operations[last.Text]; ok && last.Index == nil {
			return &referent{nodes: []int{node}}
		}
		replicas := b.replicasNamed(sym, last)
		if replicas == nil {
			return nil
		}
		return b.selectParts(sym, replicas, last)
	case sym.isTemplate(): // a component that exists only as replicas
		if sym.replicas == nil {
			b.FailWithoutMessage() // makeReplicas has reported why there are none
			return nil
		}
		return b.selectParts(sym, sym.replicas, head)
	case sym.kind != componentKind && sym.kind != domainKind:
		return b.resolveNode(sym, head, ref)
	case sym.isArray:
		return b.selectParts(sym, []partRange{sym.parts}, head)
	case head.Index != nil:
		b.reportIndexOnSingle(sym, head)
		return nil
	}
	return &referent{partRanges: []partRange{sym.parts}} // a single component or domain
}

// selectParts returns the part among ranges that the index of segment selects, or all of them if it has no index. The
// ranges hold the members or replicas of sym. It returns nil after an error.
func (b *builder) selectParts(sym *symbol, ranges []partRange, segment syntax.Segment) *referent {
	all := &referent{partRanges: ranges, isMultiple: true}
	if segment.Index == nil {
		return all
	}
	i, ok := b.evalIndex(sym, segment, all.count())
	if !ok {
		return nil
	}
	for _, r := range ranges {
		if i < r.count {
			return &referent{partRanges: []partRange{{first: r.first + i, count: 1}}}
		}
		i -= r.count
	}
	return nil
}

// resolveNode returns the node of sym, which is not a component or domain. name is the last segment of ref. It reports
// an error and returns nil if name has an index, or if sym has no node.
func (b *builder) resolveNode(sym *symbol, name syntax.Segment, ref *syntax.Ref) *referent {
	switch {
	case name.Index != nil:
		b.Report("E024", ref.Span, "`%s` is a %s, so it cannot have an index.", name.Text, sym.kind).
			Related(b.declaredAt(sym)).
			Help("Write `%s` without the index.", name.Text)
	case sym.kind == useKind:
		b.reportWholeFile(sym, name.Text, ref)
	case sym.node == model.None: // a param, network, crew or the like
		b.Report("E022", ref.Span,
			"`%s` is a %s, but something that can be up or down is needed here.", name.Text, sym.kind).
			Related(b.declaredAt(sym)).
			Help("Name a component, domain, group or service.")
	default:
		return &referent{nodes: []int{sym.servingNode()}} // this node includes a group's own `fails` clauses
	}
	return nil
}

// replicasNamed returns the replicas of the named component in the group or service sym: the pods, for `web.pod`. If
// sym has no such replicas, it reports an error and returns nil.
func (b *builder) replicasNamed(sym *symbol, name syntax.Segment) []partRange {
	var spans []partRange
	for _, set := range sym.replicaSets {
		if set.template.name.Text != name.Text {
			continue
		}
		if set.count == 0 {
			b.FailWithoutMessage() // makeReplicas has reported why there are none
			return nil
		}
		spans = append(spans, set.partRange)
	}
	if spans != nil {
		return spans
	}
	d := b.Report("E021", name.Span,
		"The %s `%s` does not contain anything named `%s`.", sym.kind, sym.name.Text, name.Text).
		Related(b.declaredAt(sym)).
		Help("Remove `.%s`.", name.Text)
	if len(sym.operations) > 0 {
		d.Help("Write `%s.read` or `%s.write`.", sym.name.Text, sym.name.Text)
	} else if len(sym.replicaSets) > 0 {
		d.Help("Name one of its replicas, such as `%s.%s[1]`.",
			sym.name.Text, sym.replicaSets[0].template.name.Text)
	}
	return nil
}

// reportWholeFile reports that ref refers to the used file sym instead of something in it. The argument name is the
// last name in ref.
func (b *builder) reportWholeFile(sym *symbol, name string, ref *syntax.Ref) {
	example := "NAME" // for the help: the last service or system in the file, if there is one
	if len(sym.contents) > 0 {
		for _, s := range sym.contents[0].symbols {
			if s.kind == serviceKind || s.kind == systemKind {
				example = s.name.Text
			}
		}
	}
	b.Report("E022", ref.Span, "`%s` is a whole file, but a component or service is needed here.", name).
		Related(b.declaredAt(sym)).
		Help("Name something in the file, such as `%s.%s`.", name, example)
}

const (
	maxParts     = 1_000_000  // limits the parts in a system
	maxListItems = 10_000_000 // limits the total length of all lists of parts and nodes
)

// listParts returns the parts of r as a list. If that would exceed maxListItems, it reports an error at the given
// syntax node and returns nil.
func (b *builder) listParts(r *referent, at syntax.Node) []int {
	if !b.countListItems(r.count(), at) {
		return nil
	}
	var list []int
	for _, s := range r.partRanges {
		list = s.appendTo(list)
	}
	return list
}

// countListItems adds n to the total length of all lists of parts and nodes, and reports whether the total is still
// within maxListItems. If it is not, the model gets an error at the given syntax node.
func (b *builder) countListItems(n int, at syntax.Node) bool {
	b.listItems += n
	if b.listItems <= maxListItems {
		return true
	}
	if !b.tooLarge {
		b.Report("E048", at.Extent(),
			"The model is too large: its lists refer to components more than %d times.", maxListItems).
			Help("Put components that are listed repeatedly into one group or service, and refer to that.")
	}
	b.tooLarge = true
	b.FailWithoutMessage()
	return false
}

// endsWithIndex reports whether the last name in ref has an index, as in `web.pod[2]`.
func endsWithIndex(ref *syntax.Ref) bool { return ref.Path[len(ref.Path)-1].Index != nil }
