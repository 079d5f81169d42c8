package nodes

import (
	"nines/dsl/internal/diag"
	"nines/dsl/internal/inspect"
	"nines/dsl/syntax"
)

// warnRepeatedAlternatives warns of a name that appears twice among the alternatives in x. It also looks inside nested
// `parallel`, `or`, `any of` and `else` expressions.
func (b *Builder) warnRepeatedAlternatives(x syntax.Expr) {
	b.warnRepeatedIn(appendAlternatives(nil, x), "any of ")
}

// warnRepeated warns of a name that appears twice in a list of members.
func (b *Builder) warnRepeated(list []syntax.Expr) { b.warnRepeatedIn(list, "") }

// appendAlternatives appends the alternatives of x to list, or x itself if it has none.
func appendAlternatives(list []syntax.Expr, x syntax.Expr) []syntax.Expr {
	var items []syntax.Expr
	switch x := inspect.Unparen(x).(type) {
	case *syntax.Parallel:
		items = x.Items
	case *syntax.Else:
		items = []syntax.Expr{x.X, x.Y}
	case *syntax.Members:
		if x.Word == "any" {
			items = x.List
		}
	}
	if items == nil {
		return append(list, x)
	}
	for _, item := range items {
		list = appendAlternatives(list, item)
	}
	return list
}

// A listedName is the first occurrence of a name in a list of members. A later name repeats it if it is identical, as
// in `db, db`, or overlaps with it, as in `disk, disk[2]`.
type listedName struct {
	ref     *syntax.Ref
	repeat  *syntax.Ref // the first later name that repeats ref; nil if there is none
	repeats int         // how many later names are identical to ref
	overlap string      // the member that ref and repeat have in common, such as "disk[2]"; "" if they are identical
}

// warnRepeatedIn warns about names in a list that refer to the same thing. For a repeated single component, the warning
// suggests replicas instead. The suggestion begins with prefix, so "any of " gives `any of db x 2`.
func (b *Builder) warnRepeatedIn(list []syntax.Expr, prefix string) {
	for _, e := range listedNames(list) {
		if e.repeat == nil {
			continue
		}
		name := inspect.RefText(e.ref)
		var d *diag.Diagnostic
		switch {
		case e.overlap != "":
			d = b.Report("W111", e.repeat.Span,
				"`%s` is listed twice, because `%s` and `%s` both include it.", e.overlap, name, inspect.RefText(e.repeat))
		case e.repeats > 1:
			d = b.Report("W111", e.repeat.Span,
				"`%s` is listed %d times, but all entries are the same thing and fail together.", name, e.repeats+1)
		default:
			d = b.Report("W111", e.repeat.Span,
				"`%s` is listed twice, but both entries are the same thing and fail together.", name)
		}
		d.Related(b.Pos(e.ref.Span), "first listed here")
		if e.overlap == "" && b.IsSingleComponent(e.ref) {
			d.Help("For independent replicas, write `%s%s x %d` instead.", prefix, name, e.repeats+1)
		} else {
			d.Help("Remove one entry, or replace it with a different member.")
		}
	}
}

// listedNames returns the first occurrence of each name in list, with its repeats. An array and one of its members
// count as the same name.
func listedNames(list []syntax.Expr) []*listedName {
	var entries []*listedName
	byName := map[string]*listedName{}
	byArray := map[string]*listedName{} // like byName, but without the index: `disk[2]` is stored under "disk"
	for _, x := range list {
		ref, named := inspect.Unparen(x).(*syntax.Ref)
		if !named {
			continue
		}
		name := inspect.RefText(ref)
		array := inspect.RefText(withoutIndex(ref))
		isMember := name != array
		var first *listedName // the earlier entry that ref repeats, if any
		overlap := ""
		switch {
		case byName[name] != nil: // the same name
			first = byName[name]
		case isMember && byName[array] != nil: // a member, after its whole array
			first = byName[array]
			overlap = name
		case !isMember && byArray[array] != nil: // a whole array, after one of its members
			first = byArray[array]
			overlap = inspect.RefText(first.ref)
		}
		if first == nil {
			e := &listedName{ref: ref}
			entries = append(entries, e)
			byName[name] = e
			byArray[array] = e
			continue
		}
		if first.repeat == nil {
			first.repeat = ref
			first.overlap = overlap
		}
		if overlap == "" {
			first.repeats++
		}
	}
	return entries
}

// withoutIndex returns ref without the index at its end.
func withoutIndex(ref *syntax.Ref) *syntax.Ref {
	path := append([]syntax.Segment(nil), ref.Path...)
	path[len(path)-1].Index = nil
	return &syntax.Ref{Span: ref.Span, Path: path}
}
