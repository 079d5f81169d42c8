package nodes

import (
	"fmt"

	"nines/dsl/internal/resolve"
	"nines/dsl/syntax"
	"nines/model"
)

// This file connects requirements with `answers within` to package latency.

// KeepWrittenNodes saves the nodes and the timeouts of their calls, if any requirement is about latency.
func (b *Builder) KeepWrittenNodes() {
	isNeeded := false
	for _, s := range b.Statements {
		r, ok := s.Statement.(*syntax.Require)
		isNeeded = isNeeded || ok && r.Within != nil && r.Within.Verb == "answers"
	}
	if !isNeeded {
		return
	}
	b.Latency.KeepNodes()
	for sym := range b.AllSymbols() { // a named expression has the position of its name
		switch s := sym.Decl.(type) {
		case *syntax.System:
			b.Latency.Sequences[b.Pos(sym.Name.Span)] = b.Latency.Sequences[b.Pos(resolve.Unparen(s.Value).Extent())]
		case *syntax.Let:
			b.Latency.Sequences[b.Pos(sym.Name.Span)] = b.Latency.Sequences[b.Pos(resolve.Unparen(s.Value).Extent())]
		}
	}
}

// LatencyOf returns the latency of the target of q, which is written as r. It returns nil after an error.
func (b *Builder) LatencyOf(q *model.Requirement, r *syntax.Require) *model.Latency {
	if !b.Latency.HasNodes() { // the model has errors
		b.FailWithoutMessage()
		return nil
	}
	steps, refusal := b.Latency.Steps(q, b.writtenLatency)
	if refusal != nil {
		name := b.Sys.Targets[q.Target].Name
		d := b.Report("E098", r.Within.Span, "The latency of `%s` cannot be calculated: %s.", name, refusal.Cause).
			Help("%s", refusal.Help)
		if refusal.At != (model.Pos{}) {
			d.Related(refusal.At, "this is the cause")
		}
	}
	return steps
}

// writtenLatency returns a space and the `answers in` of a declaration in parentheses, or "" if it has none.
func (b *Builder) writtenLatency(name string) string {
	for sym := range b.AllSymbols() {
		if clauses := syntax.OfType[*syntax.AnswersIn](sym.Clauses()); sym.FullName == name && len(clauses) > 0 {
			return fmt.Sprintf(" (`%s`)", syntax.Written(clauses[0]))
		}
	}
	return ""
}
