package syntax

import (
	"iter"
	"reflect"

	"nines/model"
)

// structureFields lists the types of the fields that hold an Expr, directly or in their children.
var structureFields = []reflect.Type{
	reflect.TypeFor[Expr](), reflect.TypeFor[[]Expr](), reflect.TypeFor[*Members](),
	reflect.TypeFor[[]Clause](), reflect.TypeFor[[]*Need](), reflect.TypeFor[[]*Branch](),
}

// Structures calls f for every structure expression (an Expr, such as "a else b") in n, including nested ones. It
// visits an expression before its operands.
func Structures(n Node, f func(Expr)) {
	if x, ok := n.(Expr); ok {
		f(x)
	}
	for _, inner := range children(n, structureFields...) {
		Structures(inner, f)
	}
	// These references are in fields of type *Ref, which the loop above does not visit.
	switch n := n.(type) {
	case *Cache:
		if n.Before != nil {
			f(n.Before)
		}
	case *Reaches:
		f(n.From)
		f(n.To)
	}
}

// References calls f with the path of every reference to a declared name in n and its descendants. It
// skips the statements nested in a domain, because they have their own scope.
func References(n Node, f func(path []Segment)) {
	inner := children(n)
	var own *Name // a child that is not a reference: the name being declared, or a word such as "weibull" or "min"
	switch n := n.(type) {
	case *Name:
		f(n.Ref().Path)
	case *Ref:
		f(n.Path)
	case *Law:
		own = n.Name
	case *Call:
		own = n.Func
	case *Measure:
		own = n.Name
	case *Per: // a rate, such as "3/day"
		own = n.Unit
		if n.Word != nil { // the unit is spelled out, so "day" in "3/day" may be the name of a param
			f(n.Word.Ref().Path)
			inner = []Node{n.X} // only the numerator is left to visit
		}
	case *Arg:
		own = n.Label
	case *Component:
		own = n.Name
		inner = inner[:len(inner)-len(n.Inside)] // the nested statements are the last children
	case Statement:
		_, own = Declares(n)
	}
	// Visit every child except own.
	for _, c := range inner {
		if name, ok := c.(*Name); !ok || name != own {
			References(c, f)
		}
	}
}

// OfType returns the nodes in list that have the type T. For example, OfType[*Fails](c.Clauses) returns
// a component's failure modes.
func OfType[T, N Node](list []N) (found []T) {
	for _, n := range list {
		if x, ok := Node(n).(T); ok {
			found = append(found, x)
		}
	}
	return found
}

// Has reports whether a list has a node of the type T.
func Has[T, N Node](list []N) bool { return OfType[T](list) != nil }

// Named yields the statements that declare a name, each with that name.
func Named(list []Statement) iter.Seq2[Statement, *Name] {
	return func(yield func(Statement, *Name) bool) {
		for _, s := range list {
			if _, name := Declares(s); name != nil && !yield(s, name) {
				return
			}
		}
	}
}

// Ref returns a reference to the name.
func (n *Name) Ref() *Ref {
	return &Ref{Span: n.Span, Path: []Segment{{Span: n.Span, Text: n.Text}}}
}

// ModelPos returns the span as a position in a model.
func (s Span) ModelPos() model.Pos {
	return model.Pos{
		File:      s.Pos.Filename,
		Line:      s.Pos.Line,
		Column:    s.Pos.Column,
		EndLine:   s.EndPos.Line,
		EndColumn: s.EndPos.Column,
	}
}
