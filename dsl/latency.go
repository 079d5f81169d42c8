package dsl

import (
	"fmt"

	"nines/dsl/syntax"
	"nines/model"
)

// This file connects requirements with `answers within` to package latency.

// keepWrittenNodes saves the nodes and the timeouts of their calls, if any requirement is about latency.
func (b *builder) keepWrittenNodes() {
	isNeeded := false
	for _, s := range b.statements {
		r, ok := s.Statement.(*syntax.Require)
		isNeeded = isNeeded || ok && r.Within != nil && r.Within.Verb == "answers"
	}
	if !isNeeded {
		return
	}
	b.latency.KeepNodes()
	for sym := range b.allSymbols() { // a named expression has the position of its name
		switch s := sym.decl.(type) {
		case *syntax.System:
			b.latency.Sequences[b.Pos(sym.name.Span)] = b.latency.Sequences[b.Pos(unparen(s.Value).Extent())]
		case *syntax.Let:
			b.latency.Sequences[b.Pos(sym.name.Span)] = b.latency.Sequences[b.Pos(unparen(s.Value).Extent())]
		}
	}
}

// latencyOf returns the latency of the target of q, which is written as r. It returns nil after an error.
func (b *builder) latencyOf(q *model.Requirement, r *syntax.Require) *model.Latency {
	if !b.latency.HasNodes() { // the model has errors
		b.FailWithoutMessage()
		return nil
	}
	steps, refusal := b.latency.Steps(q, b.writtenLatency)
	if refusal != nil {
		name := b.sys.Targets[q.Target].Name
		d := b.Report("E098", r.Within.Span, "The latency of `%s` cannot be calculated: %s.", name, refusal.Cause).
			Help("%s", refusal.Help)
		if refusal.At != (model.Pos{}) {
			d.Related(refusal.At, "this is the cause")
		}
	}
	return steps
}

// writtenLatency returns a space and the `answers in` of a declaration in parentheses, or "" if it has none.
func (b *builder) writtenLatency(name string) string {
	for sym := range b.allSymbols() {
		if clauses := syntax.OfType[*syntax.AnswersIn](sym.clauses()); sym.fullName == name && len(clauses) > 0 {
			return fmt.Sprintf(" (`%s`)", syntax.Written(clauses[0]))
		}
	}
	return ""
}
