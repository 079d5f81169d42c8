package syntax

import (
	"iter"
	"slices"

	"github.com/alecthomas/participle/v2/lexer"
)

// This file records the options that lose to another option, so that the compiler can warn about them.

// An Override is a piece of text that is valid, but is not in the tree, such as the "retry 1" of "retry 1 retry 2".
type Override struct {
	Span
	By Span // the text that counts instead; it is empty for a "no repair" that follows no failure
}

// Overrides returns the options of n that have no effect. Only a statement or a clause can have any.
func Overrides(n Node) []Override {
	if w, ok := n.(worded); ok {
		return w.original().overrides
	}
	return nil
}

// override records that the text at loser has no effect in this statement or clause, because of the text at winner.
func (w *wording) override(loser, winner Span) {
	w.overrides = append(w.overrides, Override{Span: loser, By: winner})
}

// A readOption is the text of an option, and the children that it has added to its node.
type readOption struct {
	Span
	children   []Node
	isNoRepair bool
}

// optionsWithOverrides is like options for the options of n. It also records those that a later option replaces.
func (r *reader) optionsWithOverrides(n Node, keywords []string, option func() (found bool, err error)) error {
	w, ok := n.(worded)
	if !ok {
		return r.options(keywords, option)
	}
	var read []readOption
	before := children(n)
	err := r.options(keywords, func() (found bool, err error) {
		first := r.Peek()
		if found, err = option(); !found || err != nil {
			return found, err
		}
		after := children(n)
		latest := readOption{Span: r.span(first.Pos), children: except(after, before), isNoRepair: first.Value == noRepair}
		for _, lost := range except(before, after) {
			w.original().override(textOf(lost, read), latest.Span)
		}
		read = append(read, latest)
		before = after
		return true, nil
	})
	repair, isFailure := repairOf(n)
	for _, o := range read {
		if o.isNoRepair && repair != nil {
			w.original().override(o.Span, textOf(repair, read))
		} else if o.isNoRepair && !isFailure {
			w.original().override(o.Span, Span{})
		}
	}
	return err
}

// except returns the nodes that are not among the others.
func except(nodes, others []Node) []Node {
	var rest []Node
	for _, n := range nodes {
		if !slices.Contains(others, n) {
			rest = append(rest, n)
		}
	}
	return rest
}

// textOf returns the span of the option that gave the value. If that option also gave another value, as
// "sun 02:00-04:00" does, it returns only the span of the value.
func textOf(value Node, options []readOption) Span {
	for _, o := range options {
		if len(o.children) == 1 && o.children[0] == value {
			return o.Span
		}
	}
	return value.Extent()
}

// repairOf returns the repair time of n, or nil. It also reports whether n is a kind of node that can have one.
func repairOf(n Node) (repair Node, isFailure bool) {
	switch n := n.(type) {
	case *Fails:
		return n.Repair, true
	case *Availability:
		return n.Repair, true
	case *Partition:
		return n.Repair, true
	case *Shock:
		return n.Repair, true
	}
	return nil, false
}

// lateNoRepair handles a "no repair" that has just been read after other clauses, as in
// "fails every 5y costs 10/mo no repair". first is its first token. It refers to the last failure among the clauses.
func (p *parser) lateNoRepair(first lexer.Token, clauses []Clause) {
	r := reader{PeekingLexer: p.lex}
	last := clauses[len(clauses)-1]
	p.storeSourceTokens(last, r.span(last.Extent().Pos))
	overrideNoRepair(last, r.span(first.Pos), slices.Backward(clauses))
}

// earlyNoRepair handles the "no repair" that begins a body, once the body has been read. It refers to the first failure,
// and becomes part of the wording of the first clause.
func (p *parser) earlyNoRepair(at Span, clauses []Clause, inside []Statement) {
	if clauses == nil || inside != nil && inside[0].Extent().Pos.Offset < clauses[0].Extent().Pos.Offset {
		e := errorAt(at, codeUnexpected, "`no repair` is not next to a failure.")
		e.Help = "Put it after the failure, as in `fails every 5y no repair`."
		p.recordError(*e)
		return
	}
	first := clauses[0]
	end := first.Extent().EndPos
	if typed := first.(worded).original().sourceTokens; typed != nil {
		end = spanOf(typed[len(typed)-1]).EndPos
	}
	p.storeSourceTokens(first, Span{Pos: at.Pos, EndPos: end})
	overrideNoRepair(first, at, slices.All(clauses))
}

// overrideNoRepair records in owner that a "no repair" has no effect, unless the first failure among the clauses has no
// repair time.
func overrideNoRepair(owner Clause, at Span, clauses iter.Seq2[int, Clause]) {
	var winner Span
	for _, c := range clauses {
		if repair, isFailure := repairOf(c); isFailure {
			if repair == nil {
				return
			}
			winner = c.Extent()
			break
		}
	}
	owner.(worded).original().override(at, winner)
}
