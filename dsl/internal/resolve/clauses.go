package resolve

import (
	"iter"
	"slices"
	"strings"

	"nines/dsl/internal/inspect"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// AliasChain yields node and, if it is an alias (a series with one child), the node that it names, and so on.
func (b *Resolver) AliasChain(node int) iter.Seq[int] {
	return func(yield func(int) bool) {
		for range b.Sys.Nodes { // at most one step per node, so that a cycle of aliases ends
			n := &b.Sys.Nodes[node]
			if !yield(node) {
				return
			}
			isAlias := n.Kind == model.Series && len(n.Children) == 1 && n.Children[0] != model.None
			if !isAlias {
				return
			}
			node = n.Children[0]
		}
	}
}

// Unparen returns x without enclosing parentheses. It also unwraps a member list that is only a reference.
func Unparen(x syntax.Expr) syntax.Expr {
	for {
		switch p := x.(type) {
		case *syntax.ParenExpr:
			x = p.X
		case *syntax.Members:
			isOnlyReference := p.Part != nil && !inspect.HasCount(p) && !inspect.HasSizeOrPlace(p)
			if !isOnlyReference {
				return x
			}
			x = p.Part // expandCopies produces this form when there is only one copy
		default:
			return x
		}
	}
}

// ExprName returns the text of x for a message if x is a reference, and "..." otherwise.
func ExprName(x syntax.Expr) string {
	if ref, ok := Unparen(x).(*syntax.Ref); ok {
		return inspect.RefText(ref)
	}
	return "..."
}

// PassesThroughArray reports whether the path of ref leads through an array of domains without an index. For example,
// `region.db` then names one database in each region.
func (b *Resolver) PassesThroughArray(ref *syntax.Ref) bool {
	for i, sym := range b.Here.Follow(ref.Path) {
		if i < len(ref.Path)-1 && sym.IsArray && ref.Path[i].Index == nil {
			return true
		}
	}
	return false
}

// HasOptions reports whether a dependency has any option, such as `via`, `tolerates` or `to start`.
func HasOptions(need *syntax.Need) bool { return need.Said() }

// LastOfType returns the last clause of type T, or nil if there is none.
func LastOfType[T syntax.Clause](clauses []syntax.Clause) (last T) {
	for _, c := range syntax.OfType[T](clauses) {
		last = c
	}
	return last
}

// SingularRef returns a reference to "zone" if ref is "zones" and only the singular is declared. Otherwise it returns
// ref.
func (b *Resolver) SingularRef(ref *syntax.Ref) *syntax.Ref {
	name := ref.Path[0].Text
	singular, endsInS := strings.CutSuffix(name, "s")
	if len(ref.Path) > 1 || !endsInS {
		return ref
	}
	onlySingularDeclared := b.Here.Lookup(name) == nil && b.Here.Lookup(singular) != nil
	if !onlySingularDeclared {
		return ref
	}
	return &syntax.Ref{Span: ref.Span, Path: []syntax.Segment{{Span: ref.Path[0].Span, Text: singular}}}
}

// ProtectionOptions returns the `lag` and the `backup` of a declaration. Either may be nil.
func ProtectionOptions(decl syntax.Statement) (syntax.Quantity, *syntax.Backup) {
	switch s := decl.(type) {
	case *syntax.Standby:
		return s.Lag, s.Backup
	case *syntax.Store:
		return nil, s.Backup
	case *syntax.Component:
		if backups := syntax.OfType[*syntax.Backup](s.Clauses); backups != nil {
			return nil, backups[0]
		}
	}
	return nil, nil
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

// AtMostOne returns the first clause of type T in the component or service sym, or nil if there is none. It reports
// each further one as a duplicate. The argument keyword names the clause in that message.
func AtMostOne[T syntax.Clause](b *Resolver, sym *symbols.Symbol, keyword string) (first T) {
	for i, c := range syntax.OfType[T](sym.Clauses()) {
		if i == 0 {
			first = c
			continue
		}
		b.Report("E055", c.Extent(), "The %s `%s` has more than one `%s` setting.", sym.Kind, sym.Name.Text, keyword).
			Related(b.Pos(first.Extent()), "the first one is here").
			Help("Keep only one of them.")
	}
	return first
}
