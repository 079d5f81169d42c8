package syntax

import (
	"iter"
	"reflect"

	"nines/model"
)

// structured are the types of fields that hold a structure, or what may have one in it.
var structured = []reflect.Type{
	reflect.TypeFor[Expr](), reflect.TypeFor[[]Expr](), reflect.TypeFor[*Members](),
	reflect.TypeFor[[]Clause](), reflect.TypeFor[[]*Need](), reflect.TypeFor[[]*Branch](),
}

// Structures calls f for the structures of a statement or clause and for all within
// them, from the outside in.
func Structures(n Node, f func(Expr)) {
	if x, ok := n.(Expr); ok {
		f(x)
	}
	for _, inner := range children(n, structured...) {
		Structures(inner, f)
	}
	switch n := n.(type) { // which name parts by themselves
	case *Cache:
		if n.Before != nil {
			f(n.Before)
		}
	case *Reaches:
		f(n.From)
		f(n.To)
	}
}

// References calls f for each reference to a declared name in a node and in all that
// is within it, but for the statements in a domain, which have names of their own.
func References(n Node, f func(path []Segment)) {
	inner := children(n)
	var own *Name // a word of the language, or what is declared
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
	case *Per:
		if own = n.Unit; n.Word != nil { // which may be a param
			f(n.Word.Ref().Path)
			inner = []Node{n.X}
		}
	case *Arg:
		own = n.Label
	case *Component:
		own, inner = n.Name, inner[:len(inner)-len(n.Inside)]
	case Statement:
		_, own = Declares(n)
	}
	for _, c := range inner {
		if name, ok := c.(*Name); !ok || name != own {
			References(c, f)
		}
	}
}

// OfType returns the nodes of a list that have the type T, as the clauses of one kind in a body.
func OfType[T, N Node](list []N) (found []T) {
	for _, n := range list {
		if x, is := Node(n).(T); is {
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
func (n *Name) Ref() *Ref { return &Ref{n.Span, []Segment{{Span: n.Span, Text: n.Text}}} }

// ModelPos returns the span as a position in a model.
func (s Span) ModelPos() model.Pos {
	return model.Pos{File: s.Pos.Filename, Line: s.Pos.Line, Column: s.Pos.Column, EndLine: s.EndPos.Line, EndColumn: s.EndPos.Column}
}
