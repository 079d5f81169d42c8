package syntax

import (
	"slices"
	"strings"

	"github.com/alecthomas/participle/v2/lexer"
)

// Expr is a structure expression, which says how components combine to serve a request. It is one of
// *Ref, *Series, *Parallel, *Members, *Else, *Mix, *Not, *Reaches, *Connected, *Tolerant and *ParenExpr.
type Expr interface {
	Node
	expr()
}

// Ref refers to a declared name, as in "db", "zone[2]", "orders.read" or "web.pod[1]".
//
//	Ref     = Segment { "." Segment } .
//	Segment = Name [ "[" Count "]" ] .
type Ref struct {
	Span
	Path []Segment // at least one
}

// Segment is one of the dot-separated elements of a Ref.
type Segment struct {
	Span
	Text  string
	Index Count // nil if there is no index
}

// Series is up when all of its items are up.
//
//	Series = "series" "(" Expr { "," Expr } ")" | Operand "and" Operand { "and" Operand } .
type Series struct {
	Span
	Items []Expr
	Infix bool // it is written with "and"
}

// Parallel is up when at least one of its items is up.
//
//	Parallel = "parallel" "(" Expr { "," Expr } ")" .
type Parallel struct {
	Span
	Items []Expr
}

// Members is a k-out-of-n group, such as "2 of pod x 3 in zone". Its members are new replicas of a template (the
// declaration that is copied, here pod), the elements of an array, or the items of a list.
//
//	Members = [ ( "all" | "any" | Count ) "of" ] Items | Expr "or" Expr { "or" Expr } | Ref "in" Place .
//	Items   = Ref "x" Count [ "in" Place ] | Ref | "(" Expr { "," Expr } ")" | Expr { "," Expr } .
//	Place   = Ref { "," Ref } | "(" Ref { "," Ref } ")" | Ref "x" Count | Count Ref .
//
// In a group statement or a "runs" clause, "k of" is optional and a list needs no parentheses. "all of"
// and "any of" are allowed only in an Expr and in "runs". "at least k of" and "k out of" mean "k of".
type Members struct {
	Span
	Word  string // "all", "any", or ""
	K     Count  // how many members must be up; nil if Word is set or the number is omitted
	Part  *Ref   // the template if Size is set, otherwise the array; nil if List is set
	Size  Count  // the n of "pod x n", or nil
	Place *Ref   // the name after "in"; nil if Spread is set or the replicas stay in the template's domain
	List  []Expr // the listed members, or nil
	Form  Form

	Spread *Spread // the text after "in" if that is more than a single name, or nil

	HasRoles bool // the members of a standby are written with words such as "primary", which the tree omits
}

// Form records which notation was used for a Members or a Spread, so that it can be printed the same way.
type Form uint8

// These are the notations, each with an example.
const (
	Boxed Form = iota // (a, b)
	Bare              // a, b
	Or                // a or b
	Sized             // 2 of 3 a, which means 2 of a x 3
	Voted             // 2oo3 a
	Every             // a x 3, which means "all of a x 3"
)

// Spread places replicas in several failure domains. It either lists the domains, or gives one kind of
// domain and a number, as in "zone x 3".
type Spread struct {
	Span
	Places []*Ref
	Form   Form
	Size   Count // the number of domains of the kind Places[0]; nil for a list
	First  bool  // Size is written before the name, as in "3 zones"
}

// Else falls back from X to Y.
//
//	Else = Choice [ "covers" Quantity ] "else" Choice [ "covers" Quantity ] { "else" Choice [ "covers" Quantity ] } .
type Else struct {
	Span
	X, Y   Expr
	Covers Quantity // the share of requests that Y can serve; nil means all

	FirstCovers Quantity // the share of requests that X can serve; nil means all. It excludes Covers.

	Chained bool   // it is a part of a longer chain and has no parentheses, as the "b else c" of "a else b else c"
	Word    string // the keyword if it is written as "fallback"; "" means "else"
}

// isShareOnly reports whether the fallback is only a share of requests, as in "a else 50%". Y is then an empty Series.
func (e *Else) isShareOnly() bool {
	series, ok := e.Y.(*Series)
	return ok && series.Items == nil
}

// Mix splits the requests among its branches in fixed shares.
//
//	Mix = "mix" "(" Branch { "," Branch } ")" .
type Mix struct {
	Span
	Branches []*Branch
}

// Branch is one destination of a Mix, with its share of the requests.
//
//	Branch = Quantity Expr | Ref | Members .
type Branch struct {
	Span
	Share Quantity // nil if the only branch is an array or replicas, whose members get equal shares
	X     Expr
}

// Not is up when X is down, and down when X is up.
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

// Connected is true while the listed nodes of a network can all reach each other.
//
//	Connected = "connected" "(" Ref { "," Ref } ")" "over" Name | "all" "of" Name "connected" .
type Connected struct {
	Span
	Nodes []*Ref // nil means all nodes of the network
	Over  *Name
}

// Tolerant rides out the outages of X that are no longer than Time. It is written inside parentheses, or as the
// first of several alternatives.
//
//	Tolerant = Expr "tolerates" Quantity .
type Tolerant struct {
	Span
	X    Expr
	Time Quantity
}

// ParenExpr is an Expr in parentheses.
type ParenExpr struct {
	Span
	X Expr
}

// These empty methods mark the types that implement Expr.

func (*Ref) expr()       {}
func (*Series) expr()    {}
func (*Parallel) expr()  {}
func (*Members) expr()   {}
func (*Else) expr()      {}
func (*Mix) expr()       {}
func (*Not) expr()       {}
func (*Reaches) expr()   {}
func (*Connected) expr() {}
func (*Tolerant) expr()  {}
func (*ParenExpr) expr() {}

// expr reads a structure expression. The word "and" is an operator only after "=" and inside plain parentheses.
// Elsewhere it separates the items of a list, as a comma does.
//
//	Expr   = Choice | Else .
//	Choice = Operand { "or" Operand } .
func (r *reader) expr() (Expr, error) {
	if r.previous().Value == "=" {
		return r.conjunction()
	}
	return r.tolerant(r.elseChain)
}

// tolerant calls read and returns its result. Inside parentheses, as in "(db tolerates 5m)", it also reads the
// tolerance and returns a *Tolerant. Outside them, "tolerates" is an option of the dependency and is left unread.
func (r *reader) tolerant(read func() (Expr, error)) (Expr, error) {
	from := r.Peek().Pos
	x, err := read()
	if err != nil || r.openBrackets == 0 || !r.acceptKeyword("tolerates") {
		return x, err
	}
	time, err := r.quantity()
	return &Tolerant{Span: r.span(from), X: x, Time: time}, err
}

// previous returns the last token consumed that is not a space, or the zero token if there is none.
func (r *reader) previous() lexer.Token {
	for _, t := range slices.Backward(r.Range(0, r.RawCursor())) {
		if t.Type != spaceToken {
			return t
		}
	}
	return lexer.Token{}
}

// conjunction reads an expression in a position where "and" is an operator, so that "a and b" gives a *Series. It
// returns an error if "and" is mixed with "or" or "else" without parentheses.
func (r *reader) conjunction() (Expr, error) {
	from := r.Peek().Pos
	x, err := r.elseChain()
	if err != nil || !r.is("and") {
		return x, err
	}
	if isCompound(x) {
		return nil, r.mixedChainError(x)
	}
	series := &Series{Items: []Expr{x}, Infix: true}
	for r.accept("and") {
		next, err := r.operand()
		if err != nil {
			return nil, err
		}
		series.Items = append(series.Items, next)
	}
	series.Span = r.span(from)
	if r.is("or") || r.is("else") {
		return nil, r.mixedChainError(series)
	}
	return series, nil
}

// isCompound reports whether x has an "or" or an "else" outside parentheses.
func isCompound(x Expr) bool {
	_, isElse := x.(*Else)
	m, isMembers := x.(*Members)
	return isElse || (isMembers && m.Form == Or)
}

// choice reads one operand and returns it, or reads "x or y or z" and returns an "any of" group. The first operand may
// tolerate short outages, as in "grid tolerates 10m or diesel".
func (r *reader) choice() (Expr, error) {
	x, err := r.operand()
	if err == nil {
		x = r.tolerantPrimary(x)
	}
	if err != nil || !r.is("or") {
		return x, err
	}
	m := &Members{Word: "any", List: []Expr{x}, Form: Or}
	for r.accept("or") {
		next, err := r.operand()
		if err != nil {
			return nil, err
		}
		m.List = append(m.List, next)
	}
	m.Span = r.span(x.Extent().Pos)
	return m, nil
}

// tolerantPrimary reads a "tolerates" between the first alternative x and "else" or "or", as in "grid tolerates 10m
// else diesel", and returns x with that tolerance. It reads nothing and returns x if something else comes next.
func (r *reader) tolerantPrimary(x Expr) Expr {
	here := r.MakeCheckpoint()
	// Leave "a else b tolerates 10m else c" alone. There, the tolerance could apply to b or to "a else b".
	atTolerance := r.is("tolerates") || (!r.firstOnLine() && r.valueAt(1) && r.respell("tolerates"))
	if atTolerance && r.tokenBefore(x.Extent().Pos).Value != "else" {
		r.Next()
		if time, err := r.quantity(); err == nil && (r.is("or") || r.atElse()) {
			return &Tolerant{Span: r.span(x.Extent().Pos), X: x, Time: time}
		}
	}
	r.LoadCheckpoint(here)
	return x
}

// tokenBefore returns the last token that is not a space and starts before the given position, or the zero token.
func (r *reader) tokenBefore(at Position) lexer.Token {
	for _, t := range slices.Backward(r.Range(0, r.RawCursor())) {
		if t.Type != spaceToken && t.Pos.Offset < at.Offset {
			return t
		}
	}
	return lexer.Token{}
}

// atLeast reports whether the next four tokens look like "at least 2 of" or "at least 2 out".
func (r *reader) atLeast() bool {
	return r.is("at") && r.peekAt(1).Value == "least" && isAnyOf(r.peekAt(3), "of", "out")
}

// atCount reports whether the next token starts the k of "k of ...": a number, a word before "of", "at least", or a
// function call.
func (r *reader) atCount() bool {
	t, next := r.Peek(), r.peekAt(1)
	isWordBeforeOf := t.Type == nameToken && next.Value == "of"
	isCall := isFunction(t.Value) && next.Value == "("
	return t.Type == numberToken || isWordBeforeOf || r.atLeast() || isCall
}

// operand reads a structure expression that has no "else" or "or" outside parentheses.
//
//	Operand = Ref | Reaches | Series | Parallel | Members | Mix | Not | Connected | "(" Expr ")" .
func (r *reader) operand() (Expr, error) {
	r.respellAll()
	t := *r.Peek()
	switch {
	case t.Value == "(":
		x, err := bracketed(r, ")", func() (Expr, error) { return r.tolerant(r.conjunction) })
		return &ParenExpr{Span: r.span(t.Pos), X: x}, err
	case r.atCount():
		return r.countedMembers()
	case t.Type != nameToken:
		return nil, r.mismatch(aMember)
	case isVoteWord(t.Value): // "2oo3 pod"
		return r.members(inExpression)
	case r.peekAt(1).Value == "(" && !r.atKeyword():
		return r.combinator()
	}
	return r.referenceOperand()
}

// referenceOperand reads an operand that starts with a reference: "pod", "pod in zone", "pod x 3" or
// "a reaches b over wan".
func (r *reader) referenceOperand() (Expr, error) {
	from := r.Peek().Pos
	ref, err := r.ref()
	switch {
	case err != nil:
		return nil, err
	case r.isKeyword("in"): // "pod in zone"
		m := &Members{Part: ref}
		err := r.placement(m)
		m.Span = r.span(from)
		return m, err
	case r.accept("x"): // "pod x 3"
		m := &Members{Part: ref, Word: "all", Form: Every}
		m.Size, err = r.count()
		if err == nil && r.isKeyword("in") {
			err = r.placement(m)
		}
		m.Span = r.span(from)
		return m, err
	case r.accept("reaches"):
		to, err := r.ref()
		if err != nil {
			return nil, err
		}
		over, err := r.over()
		return &Reaches{Span: r.span(ref.Pos), From: ref, To: to, Over: over}, err
	}
	return ref, nil
}

// countedMembers reads an operand of the form "k of ...", and returns a *Members. For "all of NETWORK connected", which
// starts the same way, it returns a *Connected, or an error if the network's name has a dot or an index.
func (r *reader) countedMembers() (Expr, error) {
	m, err := r.members(inExpression)
	if err != nil {
		return m, err
	}
	allOfName := m.Word == "all" && m.Part != nil && m.Size == nil // "all of wan", without a list or "x"
	if !allOfName || !r.accept("connected") {
		return m, nil
	}
	network := m.Part.Path[0]
	if len(m.Part.Path) > 1 || network.Index != nil {
		e := errorAt(m.Part.Span, codeUnexpected, "Expected the name of a network, but found %s.", quote(brief(m.Part)))
		e.Help = "Use a name without a dot or an index, as in `all of wan connected`."
		return nil, e
	}
	return &Connected{Span: r.span(m.Pos), Over: &Name{Span: network.Span, Text: network.Text}}, nil
}

// combinator reads series(...), parallel(...), not(...), mix(...) or connected(...). Any other word
// before the parenthesis is an error.
func (r *reader) combinator() (Expr, error) {
	t := *r.Next()
	switch t.Value {
	case "series":
		x, err := parenList(r, r.expr)
		return &Series{Span: r.span(t.Pos), Items: x}, err
	case "parallel":
		x, err := r.countedList()
		return &Parallel{Span: r.span(t.Pos), Items: x}, err
	case "not":
		x, err := bracketed(r, ")", r.expr)
		return &Not{Span: r.span(t.Pos), X: x}, err
	case "mix":
		// Try mix(array) and mix(cell x 4) first, and then a list of branches.
		here := r.MakeCheckpoint()
		if x, err := bracketed(r, ")", r.namedMember); err == nil {
			return &Mix{Span: r.span(t.Pos), Branches: []*Branch{{Span: x.Extent(), X: x}}}, nil
		}
		r.LoadCheckpoint(here)
		x, err := parenList(r, r.branch)
		return &Mix{Span: r.span(t.Pos), Branches: x}, err
	case "connected":
		nodes, err := parenList(r, r.ref)
		if err != nil {
			return nil, err
		}
		over, err := r.over()
		return &Connected{Span: r.span(t.Pos), Nodes: nodes, Over: over}, err
	}
	forms := []string{"series", "parallel", "mix", "not", "connected"}
	help := "Write `series(a, b)` if all of them are required, `parallel(a, b)` if one is enough, " +
		"`2 of (a, b, c)` if two are, or `a else b` for a fallback."
	if isStatement(t.Value) && examples[t.Value] != "" {
		help = "Declare it on its own, as in " + examples[t.Value] + ", and use its name here."
	}
	return nil, &mismatch{
		token:   t,
		code:    codeForm,
		words:   forms,
		message: quote(t.Value) + " is not a way to combine components.",
		help:    help,
	}
}

// branch reads one branch of a mix: a share followed by an expression. It returns an error if the share is missing.
func (r *reader) branch() (*Branch, error) {
	first := *r.Peek()
	missingShare := &mismatch{
		token:   first,
		code:    codeShare,
		message: "This branch of `mix` has no share of the requests.",
		help:    "Put a percentage before each branch, as in `mix(70% a, 30% b)`.",
	}
	// The branch starts with an expression such as "series(a, b)".
	if first.Type == nameToken && r.peekAt(1).Value == "(" && !isFunction(first.Value) {
		return nil, missingShare
	}
	r.inMixShare = true // in "70% d", the word after the share is a component, not a unit
	share, err := r.arithmetic("a percentage such as `70%`")
	r.inMixShare = false
	if err != nil {
		return nil, err
	}

	if r.followsComponent() { // in "mix(a, b)", the component a has just been read as a share
		return nil, missingShare
	}
	x, err := r.expr()
	return &Branch{Span: r.span(first.Pos), Share: share, X: x}, err
}

// followsComponent reports whether the next token shows that the preceding word was a component and not a share. For
// example, "," and "else" can follow a component, but never a share.
func (r *reader) followsComponent() bool {
	next := *r.Peek()
	if !operators[next.Value] {
		return onlyFollowsName(next)
	}
	// A word such as "x" is ambiguous. In "pod x 3" it is an operator, which follows a component. In "70% x, 30% y" it
	// is a name, which follows a share. The token after it decides.
	nextIsOperator := !onlyFollowsName(r.peekAt(1))
	return nextIsOperator
}

// onlyFollowsName reports whether t, in a branch of a mix, can come only after the name of a component.
func onlyFollowsName(t lexer.Token) bool {
	return isAnyOf(t, ",", ")", ".", "[", "else", "reaches")
}

// over reads "over" and the name of a network, and returns that name.
func (r *reader) over() (*Name, error) {
	if err := r.expect("over"); err != nil {
		return nil, err
	}
	return r.name()
}

// A membersContext says where a list of members is written, which decides the notations that are allowed.
type membersContext int

const (
	// inExpression is an operand of an expression, as in "needs 2 of (a, b, c)".
	inExpression membersContext = iota
	// inGroup is a "runs" clause, or a statement such as a pool or a quorum. There, "k of" is optional and a list needs
	// no parentheses, as in "runs a, b". Only "runs" allows "all of" and "any of".
	inGroup
)

// members reads a k-out-of-n group in any of the notations that the context allows.
func (r *reader) members(context membersContext) (*Members, error) {
	r.respellAll()
	t, next := *r.Peek(), r.peekAt(1)
	m := &Members{}
	if context == inGroup && r.atRole() && r.inStandby() { // a member with a role, such as "primary"
		return r.membersWithRoles()
	}
	// First read how many members must be up, if that is given.
	var err error
	if next.Value == "of" && (t.Value == "all" || t.Value == "any") {
		if context == inGroup && r.previous().Value != "runs" {
			return nil, &mismatch{
				token:   t,
				message: quote(t.Value+" of") + " is not allowed here.",
				help:    "Give the number of members that must be up, as in `2 of pod x 3`.",
			}
		}
		m.Word = r.Next().Value
		err = r.expect("of")
	} else if r.atCount() {
		err = r.requiredCount(m)
	}
	if err == nil {
		err = r.memberItems(m, t, context)
	}
	sizeBeforeName := m.Form == Sized || m.Form == Voted // "2 of 3 pod" or "2oo3 pod"
	if err == nil && sizeBeforeName && r.isKeyword("in") {
		err = r.placement(m)
	}
	m.Span = r.span(t.Pos)
	return m, err
}

// respellAll turns "all pods" into "all of pods", unless "all" is itself a name.
func (r *reader) respellAll() {
	if r.is("all") && !r.followsName(1) {
		r.respell("all")
	}
}

// requiredCount reads "2 of", "2 out of" or "at least 2 of", and sets m.K.
func (r *reader) requiredCount(m *Members) (err error) {
	if r.atLeast() {
		r.Next() // "at"
		r.Next() // "least"
	}
	m.K, err = r.count()
	if err != nil {
		return err
	}
	if r.peekAt(1).Value == "of" {
		r.accept("out")
	}
	return r.expect("of")
}

// memberItems reads the members of a group into m, after any "k of". The forms are "2oo3 pod", "3 pod", a list in
// parentheses, and members that start with a name. The argument first is the first token of the whole group.
func (r *reader) memberItems(m *Members, first lexer.Token, context membersContext) (err error) {
	switch {
	case isVoteWord(first.Value): // "2oo3 pod"
		r.Next()
		at := spanOf(first)
		required, total, _ := strings.Cut(first.Value, "oo")
		m.Form = Voted
		m.K = &Number{Span: at, Text: required}
		m.Size = &Number{Span: at, Text: total}
		m.Part, err = r.ref()
	case m.K != nil && r.atSizeAndName(): // "2 of 3 pod"
		m.Form = Sized
		m.Size, err = r.count()
		if err == nil {
			m.Part, err = r.ref()
		}
	case r.is("(") && context == inExpression:
		m.List, err = r.countedList()
	case r.is("("):
		m.List, err = parenList(r, r.member)
	case context == inExpression:
		err = r.arrayOrReplicas(m)
	default:
		err = r.bareMembers(m, first)
	}
	return err
}

// arrayOrReplicas reads the name of an array, or replicas such as "pod x 3 in zone", into m.
func (r *reader) arrayOrReplicas(m *Members) error {
	if err := r.sizedRef(m); err != nil {
		return err
	}
	if m.Size != nil && r.isKeyword("in") {
		return r.placement(m)
	}
	return nil
}

// bareMembers reads the members of a group statement or "runs" clause into m, if they start with a name. They are
// replicas such as "pod x 3 in zone", an array, or a list without parentheses. The argument first is the first token of
// the whole group.
func (r *reader) bareMembers(m *Members, first lexer.Token) error {
	err := r.sizedRef(m)
	if err == nil && r.isKeyword("in") {
		switch {
		case m.Size != nil: // "pod x 3 in east, west"
			err = r.placementOrList(m)
		case m.K == nil: // a single member, as in "runs pod in zone"
			err = r.placement(m)
		}
	}
	if err != nil {
		return err
	}
	// A comma starts a list. Directly inside braces, so does another member on the next line.
	inBraces := r.firstInBraces(first)
	if r.atSeparator() || (inBraces && r.moreMembers()) {
		return r.bareList(m, inBraces)
	}
	return nil
}

// atSizeAndName reports whether a number and a name come next, as in "3 pod".
func (r *reader) atSizeAndName() bool {
	name := r.peekAt(1)
	return r.Peek().Type == numberToken && name.Type == nameToken && !operators[name.Value]
}

// isVoteWord reports whether word has the form of "2oo3", which means two out of three.
func isVoteWord(word string) bool {
	digits := countDigits(word)
	if digits == 0 {
		return false
	}
	total, ok := strings.CutPrefix(word[digits:], "oo")
	return ok && total != "" && countDigits(total) == len(total)
}

// survives reads the part of a requirement that starts with "survives", such as "survives any 2 of zone except a".
// What goes down is a reference, or the word "component" or "domain". Filler words such as "the loss of" and "single"
// are skipped.
func (r *reader) survives() (*Survives, error) {
	from := r.Next().Pos // "survives"
	if r.is("the") && r.peekAt(2).Value == "of" {
		r.Next()
	}
	if r.isAny("loss", "failure") && r.peekAt(1).Value == "of" { // "survives the loss of any zone"
		r.skip(2)
	}
	s := &Survives{Any: r.accept("any")}
	if s.Any && r.atSingle() {
		r.Next() // the "single" of "any single zone"
	}
	var err error
	if s.Any && r.atCount() {
		s.K, err = r.count()
		if err == nil {
			r.accept("of")
		}
	}
	if err == nil {
		err = r.survivedFailure(s)
	}
	if err == nil && r.acceptOption("except") {
		s.Except, err = commaSeparated(r, r.ref)
	}
	s.Span = r.span(from)
	return s, err
}

// atSingle reports whether the filler word "single" or "one" comes next, as in "any single zone" or "any one domain".
// The word after it must be on the same line, and must not start a new statement.
func (r *reader) atSingle() bool {
	next := r.peekAt(1)
	if !r.isAny("single", "one") || next.Pos.Line != r.Peek().Pos.Line {
		return false
	}
	isKind := isAnyOf(next, "component", "domain") && !startsStatement(next, r.peekAt(2), r.peekAt(3))
	return isKind || IsName(next.Value)
}

// survivedFailure reads what goes down in a "survives" requirement. It stores the word "component" or "domain" in
// s.Kind, or a reference in s.What. After a count, the word can be a plural.
func (r *reader) survivedFailure(s *Survives) (err error) {
	switch {
	case r.is("component"), r.is("domain"):
		s.Kind = r.Next().Value
	case s.K != nil && r.isAny("components", "domains"):
		s.Kind = strings.TrimSuffix(r.Next().Value, "s")
	default:
		s.What, err = r.ref()
	}
	return err
}
