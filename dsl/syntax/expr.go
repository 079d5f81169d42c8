package syntax

import (
	"slices"
	"strings"

	"github.com/alecthomas/participle/v2/lexer"
)

// Expr is a structure, what answers a request: one of *Ref, *Series, *Parallel,
// *Members, *Else, *Mix, *Not, *Reaches, *Connected, *ParenExpr.
type Expr interface {
	Node
	expr()
}

// Ref refers to a part: "db", "zone[2]", "orders.read", "web.pod[1]".
//
//	Ref     = Segment { "." Segment } .
//	Segment = Name [ "[" Count "]" ] .
type Ref struct {
	Span
	Path []Segment // at least one
}

// Segment is one step of a Ref.
type Segment struct {
	Span
	Text  string
	Index Count // nil: none
}

// Series needs all of its items.
//
//	Series = "series" "(" Expr { "," Expr } ")" .
type Series struct {
	Span
	Items []Expr
}

// Parallel needs one of its items.
//
//	Parallel = "parallel" "(" Expr { "," Expr } ")" .
type Parallel struct {
	Span
	Items []Expr
}

// Members is "2 of pod x 3 in zone" and its kin: so many of new things like
// Part, of the members of an array, or of listed parts. In a group statement
// and in "runs" the "k of" may be left out; in an Expr it may not.
//
//	Members = [ ( "all" | "any" | Count ) "of" ] ( Ref "x" Count [ "in" Place ] | Ref | "(" Expr { "," Expr } ")" | Expr { "," Expr } ) |
//	          Expr "or" Expr { "or" Expr } | Ref "in" Place .
//	Place   = Ref { "," Ref } | "(" Ref { "," Ref } ")" | Ref "x" Count | Count Ref .
//
// "all of" and "any of" stand in an Expr only, and lists without brackets in groups and "runs".
type Members struct {
	Span
	Word  string // "all", "any", or ""
	K     Count  // nil with a Word, or when left out
	Part  *Ref   // the template with Size, else the array; nil for a List
	Size  Count  // n of "P x n"; nil otherwise
	Place *Ref   // nil: where the template is, or Spread
	List  []Expr // nil unless listed
	Form  Form

	Spread *Spread // nil: one Place or none
}

// Form is how a list is written, and members that are said otherwise.
type Form uint8

const (
	Boxed Form = iota // (a, b)
	Bare              // a, b
	Or                // a or b
	Sized             // 2 of 3 a, which is no list but 2 of a x 3
	Voted             // 2oo3 a
	Every             // a x 3, of which all are meant
)

// Spread is a place that is more than a name: several of them, or so many of one kind.
type Spread struct {
	Span
	Places []*Ref
	Form   Form
	Size   Count // of one kind; nil: all
	First  bool  // the size stands first: "3 zones"
}

// Else falls back from X to Y.
//
//	Else = Operand "else" Operand [ "covers" Quantity ] .
type Else struct {
	Span
	X, Y   Expr
	Covers Quantity // nil: all requests
}

// Mix sends shares of the requests to its branches.
//
//	Mix = "mix" "(" Branch { "," Branch } ")" .
type Mix struct {
	Span
	Branches []*Branch
}

// Branch is one way that requests of a Mix go.
//
//	Branch = Quantity Expr | Ref .
type Branch struct {
	Span
	Share Quantity // nil: the only branch is an array, whose members have equal shares
	X     Expr
}

// Not swaps ok and none.
//
//	Not = "not" "(" Expr ")" .
type Not struct {
	Span
	X Expr
}

// Reaches is true while a path joins two nodes of a network.
//
//	Reaches = Ref "reaches" Ref "over" Name .
type Reaches struct {
	Span
	From, To *Ref
	Over     *Name
}

// Connected is true while a network joins the nodes listed, or all its nodes.
//
//	Connected = "connected" "(" Ref { "," Ref } ")" "over" Name | "all" "of" Name "connected" .
type Connected struct {
	Span
	Nodes []*Ref // nil: all
	Over  *Name
}

// ParenExpr is a structure in parentheses.
type ParenExpr struct {
	Span
	X Expr
}

func (*Ref) expr()       {}
func (*Series) expr()    {}
func (*Parallel) expr()  {}
func (*Members) expr()   {}
func (*Else) expr()      {}
func (*Mix) expr()       {}
func (*Not) expr()       {}
func (*Reaches) expr()   {}
func (*Connected) expr() {}
func (*ParenExpr) expr() {}

// expr reads an Expr.
//
//	Expr = Operand ( [ "else" Operand [ "covers" Quantity ] ] | { "or" Operand } ) .
func (r *reader) expr() (Expr, error) {
	from := r.Peek().Pos
	x, err := r.operand()
	if err == nil && r.is("or") {
		return r.or(x)
	}
	if err != nil || !r.take("else") {
		return x, err
	}
	f, err := r.fallback()
	if err != nil {
		return nil, err
	}
	e := &Else{Span: r.span(from), X: x, Y: f.target, Covers: f.covers}
	switch {
	case r.is("or"):
		return nil, r.mixedChainError(e)
	case r.is("else"):
		return nil, r.chainError(x, f)
	}
	return e, nil
}

// or reads the alternatives of x.
func (r *reader) or(x Expr) (Expr, error) {
	m := &Members{Word: "any", List: []Expr{x}, Form: Or}
	for r.take("or") {
		next, err := r.operand()
		if err != nil {
			return nil, err
		}
		m.List = append(m.List, next)
	}
	m.Span = r.span(x.Extent().Pos)
	if r.is("else") {
		return nil, r.mixedChainError(m)
	}
	return m, nil
}

// counts reports whether a Count of things comes next.
func (r *reader) counts() bool {
	t, next := r.Peek(), r.after(1)
	return t.Type == numberToken || t.Type == nameToken && next.Value == "of" || next.Value == "(" && isFunction(t.Value)
}

// operand reads what "else" joins.
//
//	Operand = Ref | Reaches | Series | Parallel | Members | Mix | Not | Connected | "(" Expr ")" .
func (r *reader) operand() (Expr, error) {
	t := *r.Peek()
	switch {
	case t.Value == "(":
		x, err := bracketed(r, ")", r.expr)
		return &ParenExpr{r.span(t.Pos), x}, err
	case r.counts():
		m, err := r.members(false)
		if err != nil || !r.is("connected") || m.Word != "all" || m.Part == nil || m.Size != nil {
			return m, err
		}
		r.Next()
		net := m.Part.Path[0]
		if len(m.Part.Path) > 1 || net.Index != nil {
			e := problem(m.Part.Span, codeUnexpected, "Expected the name of a network, but found %s.", quote(brief(m.Part)))
			e.Help = "Use a name without a dot or an index, as in `all of wan connected`."
			return nil, e
		}
		return &Connected{r.span(m.Pos), nil, &Name{net.Span, net.Text}}, nil
	case t.Type != nameToken:
		return nil, r.mismatch(aMember)
	case votePrefix(t.Value) > 0:
		return r.members(false)
	case r.after(1).Value == "(" && !r.keyword():
		return r.form()
	}
	ref, err := r.ref()
	switch {
	case err != nil:
		return nil, err
	case r.is("in"):
		m := &Members{Part: ref}
		err := r.place(m, false)
		m.Span = r.span(t.Pos)
		return m, err
	case r.take("x"):
		m := &Members{Part: ref, Word: "all", Form: Every}
		if m.Size, err = r.count(); err == nil && r.is("in") {
			err = r.place(m, false)
		}
		m.Span = r.span(t.Pos)
		return m, err
	case r.take("reaches"):
		to, err := r.ref()
		if err != nil {
			return nil, err
		}
		over, err := r.over()
		return &Reaches{r.span(ref.Pos), ref, to, over}, err
	}
	return ref, nil
}

// form reads what starts with a word and an opening parenthesis.
func (r *reader) form() (Expr, error) {
	t := *r.Next()
	switch t.Value {
	case "series":
		x, err := list(r, r.expr)
		return &Series{r.span(t.Pos), x}, err
	case "parallel":
		x, err := list(r, r.expr)
		return &Parallel{r.span(t.Pos), x}, err
	case "not":
		x, err := bracketed(r, ")", r.expr)
		return &Not{r.span(t.Pos), x}, err
	case "mix":
		here := r.MakeCheckpoint()
		if x, err := bracketed(r, ")", r.ref); err == nil {
			return &Mix{r.span(t.Pos), []*Branch{{x.Span, nil, x}}}, nil
		}
		r.LoadCheckpoint(here)
		x, err := list(r, r.branch)
		return &Mix{r.span(t.Pos), x}, err
	case "connected":
		nodes, err := list(r, r.ref)
		if err != nil {
			return nil, err
		}
		over, err := r.over()
		return &Connected{r.span(t.Pos), nodes, over}, err
	}
	forms := []string{"series", "parallel", "mix", "not", "connected"}
	return nil, &mismatch{
		token:   t,
		code:    codeForm,
		words:   forms,
		message: quote(t.Value) + " is not a way to combine components.",
		help:    "Write `series(a, b)` if all of them are required, or `parallel(a, b)` if one is enough.",
	}
}

// branch reads a Branch.
func (r *reader) branch() (*Branch, error) {
	first := *r.Peek()
	bare := &mismatch{
		token:   first,
		code:    codeShare,
		message: "This branch of `mix` has no share of the requests.",
		help:    "Put a percentage before each branch, as in `mix(70% a, 30% b)`.",
	}
	if first.Type == nameToken && r.after(1).Value == "(" && !isFunction(first.Value) {
		return nil, bare
	}
	r.unitless = true
	share, err := r.binary(1, "a percentage such as `70%`")
	if r.unitless = false; err != nil {
		return nil, err
	}
	goesOn := func(t lexer.Token) bool {
		return slices.Contains([]string{",", ")", ".", "[", "else", "reaches"}, t.Value)
	}
	switch next := *r.Peek(); {
	case operators[next.Value] && goesOn(r.after(1)): // a part called "x"
	case operators[next.Value], goesOn(next):
		return nil, bare
	}
	x, err := r.expr()
	return &Branch{r.span(first.Pos), share, x}, err
}

// over reads the network after "over".
func (r *reader) over() (*Name, error) {
	if err := r.expect("over"); err != nil {
		return nil, err
	}
	return r.name()
}

// members reads a Members; in a group "k of" may be left out.
func (r *reader) members(group bool) (*Members, error) {
	t, next := *r.Peek(), r.after(1)
	m := &Members{}
	var err error
	if next.Value == "of" && (t.Value == "all" || t.Value == "any") {
		if group {
			return nil, &mismatch{
				token:   t,
				message: quote(t.Value+" of") + " is not allowed in `runs` or in a group.",
				help:    "Give the number of members that must be up, as in `2 of pod x 3`.",
			}
		}
		m.Word = r.Next().Value
	} else if r.counts() {
		m.K, err = r.count()
	}
	if err == nil && (m.Word != "" || m.K != nil) {
		err = r.expect("of")
	}
	switch k := votePrefix(t.Value); {
	case err != nil:
	case k > 0:
		r.Next()
		at := extent(t)
		m.Form, m.K, m.Size = Voted, &Number{at, t.Value[:k]}, &Number{at, t.Value[k+2:]}
		m.Part, err = r.ref()
	case m.K != nil && r.Peek().Type == numberToken && r.after(1).Type == nameToken && !operators[r.after(1).Value]:
		m.Form = Sized
		if m.Size, err = r.count(); err == nil {
			m.Part, err = r.ref()
		}
	case r.is("(") && !group:
		m.List, err = list(r, r.expr)
	case r.is("("):
		m.List, err = list(r, r.member)
	default:
		err = r.sizedRef(m)
		if err == nil && r.is("in") && (m.Size != nil || group && m.K == nil) {
			err = r.place(m, group && m.Size != nil)
		}
		if braces := r.firstInBraces(t); err == nil && group && (r.is(",") || braces && r.moreMembers()) {
			err = r.bareList(m, braces)
		}
	}
	if err == nil && (m.Form == Sized || m.Form == Voted) && r.is("in") {
		err = r.place(m, false)
	}
	m.Span = r.span(t.Pos)
	return m, err
}

// votePrefix returns the length of k in a word of the form "2oo3", 0 for other words.
func votePrefix(word string) int {
	k := run(word)
	if k == 0 || !strings.HasPrefix(word[k:], "oo") || len(word) == k+2 || run(word[k+2:]) < len(word)-k-2 {
		return 0
	}
	return k
}

// survives reads a Survives.
func (r *reader) survives() (*Survives, error) {
	from := r.Next().Pos
	s := &Survives{Any: r.take("any")}
	var err error
	if s.Any && r.counts() {
		if s.K, err = r.count(); err == nil {
			err = r.expect("of")
		}
	}
	switch {
	case err != nil:
	case r.is("component"), r.is("domain"):
		s.Kind = r.Next().Value
	default:
		s.What, err = r.ref()
	}
	if err == nil && r.take("except") {
		s.Except, err = commas(r, r.ref)
	}
	s.Span = r.span(from)
	return s, err
}
