package syntax

import (
	"io"
	"math"
	"strings"
)

// text returns n on one line, with tabs where columns may be aligned.
func text(n Node) string {
	f := flat{limit: math.MaxInt}
	f.node(n)
	return f.String()
}

// Written returns a node as it would be written, on one line.
func Written(n Node) string { return strings.ReplaceAll(text(n), "\t", " ") }

// brief returns n on one line, shortened for a message.
func brief(n Node) string {
	f := flat{limit: 4 * width}
	f.node(n)
	return shorten(strings.ReplaceAll(f.String(), "\t", " "))
}

// flat prints nodes on one line. It stops somewhere past the limit, so that a
// large node costs no more than a small one to find out that it does not fit.
type flat struct {
	strings.Builder
	limit int
}

func (f *flat) put(s ...string) {
	for _, s := range s {
		io.WriteString(f, s)
	}
}

// list prints nodes separated by commas.
func (f *flat) list(nodes []Node) {
	for i, n := range nodes {
		if f.Len() > f.limit {
			return
		}
		if i > 0 {
			f.put(", ")
		}
		f.node(n)
	}
}

// brackets returns the nodes that stand in parentheses in n and may stand on lines
// of their own, and what comes before them; "" if there are none.
func brackets(n Node) (open string, items []Node) {
	switch n := n.(type) {
	case *Series:
		return "series(", nodesOf(n.Items)
	case *Parallel:
		return "parallel(", nodesOf(n.Items)
	case *Mix:
		return "mix(", nodesOf(n.Branches)
	case *Not:
		return "not(", []Node{n.X}
	case *ParenExpr:
		return "(", []Node{n.X}
	case *Law:
		return n.Name.Text + "(", nodesOf(n.Args)
	case *Connected:
		if n.Nodes != nil {
			return "connected(", nodesOf(n.Nodes)
		}
	case *Members:
		if n.List != nil && n.Form == Boxed {
			return choice(n) + "(", nodesOf(n.List)
		}
	}
	return "", nil
}

// choice returns the "k of" of members, if there is one.
func choice(m *Members) string {
	switch {
	case m.K != nil:
		return text(m.K) + " of "
	case m.Word != "":
		return m.Word + " of "
	}
	return ""
}

// side returns what "else" joins, a fallback in parentheses.
func side(x Expr) Expr {
	if _, ok := x.(*Else); ok {
		return &ParenExpr{x.Extent(), x}
	}
	return x
}

// node prints a node.
func (f *flat) node(n Node) {
	if open, items := brackets(n); open != "" {
		f.put(open)
		f.list(items)
		f.put(")")
		if c, ok := n.(*Connected); ok {
			f.put(" over ", c.Over.Text)
		}
		return
	}
	switch n := n.(type) {
	case *String:
		f.put(n.Text)
	case *Number:
		f.put(n.Text)
	case *Name:
		f.put(n.Text)
	case *Ref:
		for i, s := range n.Path {
			if i > 0 {
				f.put(".")
			}
			if f.put(s.Text); s.Index != nil {
				f.put("[", text(s.Index), "]")
			}
		}
	case *Members:
		if n.Form == Or {
			for i, x := range n.List {
				if i > 0 {
					f.put(" or ")
				}
				f.node(side(x))
			}
			return
		}
		switch n.Form {
		case Sized:
			f.put(choice(n), text(n.Size), " ")
		case Voted:
			f.put(text(n.K), "oo", text(n.Size), " ")
		case Every:
		default:
			f.put(choice(n))
		}
		if n.List != nil {
			f.list(nodesOf(n.List))
			return
		}
		f.node(n.Part)
		if n.Size != nil && n.Form != Sized && n.Form != Voted {
			f.put(" x ", text(n.Size))
		}
		if n.Place != nil {
			f.put(" in ", text(n.Place))
		}
		if n.Spread != nil {
			f.put(" in ")
			f.node(n.Spread)
		}
	case *Spread:
		switch {
		case n.First:
			f.put(text(n.Size), " ", text(n.Places[0]))
		case n.Size != nil:
			f.put(text(n.Places[0]), " x ", text(n.Size))
		case n.Form == Bare:
			f.list(nodesOf(n.Places))
		default:
			f.put("(")
			f.list(nodesOf(n.Places))
			f.put(")")
		}
	case *Label:
		f.put(n.Text)
	case *Branch:
		if n.Share != nil {
			f.put(text(n.Share), " ")
		}
		f.node(n.X)
	case *Else:
		f.node(side(n.X))
		f.put(" else ")
		if left, share := n.Y.(*Series); share && left.Items == nil {
			f.node(n.Covers)
			return
		}
		f.node(side(n.Y))
		if n.Covers != nil {
			f.put(" covers ", text(n.Covers))
		}
	case *Reaches:
		f.put(text(n.From), " reaches ", text(n.To), " over ", n.Over.Text)
	case *Connected:
		f.put("all of ", n.Over.Text, " connected")
	case *Per:
		if f.operand(n.X, 2); n.Written != "" {
			f.put(n.Written)
			return
		}
		f.put("/", n.Count, n.Unit.Text)
	case *Guess:
		if n.X == nil {
			f.put(text(n.Range.Low), "..", text(n.Range.High))
			return
		}
		f.node(n.X)
		f.put(" ")
		f.node(n.Range)
	case *Binary:
		f.operand(n.X, level(n.Op))
		f.put(" ", n.Op, " ")
		f.operand(n.Y, level(n.Op)+1)
	case *Negative:
		f.put("-")
		f.operand(n.X, 4)
	case *Call:
		f.put(n.Func.Text, "(")
		f.list(nodesOf(n.Args))
		f.put(")")
	case *ParenQuantity:
		f.put("(")
		f.node(n.X)
		f.put(")")
	case *Range:
		f.put("(", text(n.Low), " to ", text(n.High), ")")
	case *Arg:
		switch {
		case n.File != nil:
			f.put(n.File.Text)
			return
		case n.Label != nil:
			f.put(n.Label.Text, " ")
		case n.Share != nil:
			f.put(text(n.Share), ": ")
		}
		f.node(n.Value)
	default:
		f.layout(layoutOf(n))
	}
}

// operand prints a quantity that binds at least as tightly as an operator of the
// level, in parentheses if it does not.
func (f *flat) operand(q Quantity, least int) {
	binds := 4
	switch q := q.(type) {
	case *Binary:
		binds = level(q.Op)
	case *Per:
		binds = 2
	case *Negative:
		binds = 3
	}
	if binds < least {
		q = &ParenQuantity{X: q}
	}
	f.node(q)
}

// layout prints a statement, a clause or an option.
func (f *flat) layout(l layout) {
	start := f.Len()
	f.put(l.head)
	if l.body {
		f.put("\t{")
	}
	for i, p := range l.parts {
		if f.Len() > f.limit {
			return
		}
		switch {
		case l.commas && i > 0:
			f.put(", ")
		case l.columns:
			f.put("\t")
		case f.Len() > start:
			f.put(" ")
		}
		if p.word != "" {
			f.put(p.word, " ")
		}
		f.list(p.nodes)
	}
	switch {
	case l.body && len(l.parts) > 0:
		f.put(" }")
	case l.body:
		f.put("}")
	}
}
