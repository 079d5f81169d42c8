package nodes

import (
	"slices"

	"nines/dsl/internal/resolve"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// priorityByName maps the words after `priority` to their values.
var priorityByName = map[string]model.Priority{
	"low":    model.LowPriority,
	"normal": model.NormalPriority,
	"high":   model.HighPriority,
}

// readPriority records the `priority` of the service sym, whose dependencies and demand must have been read. It reports
// a priority in a service that declares no demand.
func (b *Builder) readPriority(sym *symbols.Symbol) {
	c := resolve.AtMostOne[*syntax.Priority](b.Resolver, sym, "priority")
	if c == nil {
		return
	}
	if !slices.ContainsFunc(sym.Clauses(), declaresDemand) {
		b.Report("E171", c.Span,
			"`priority` has no requests to apply to: service `%s` declares no `demand`.", sym.Name.Text).
			Help("Add its request rate, such as `demand 300 rps`, or move `priority` to the callers that have one.")
		return
	}
	b.Traffic.Priorities[sym.FullName] = priorityByName[c.Level]
}

// declaresDemand reports whether c gives the request rate of a service or of one of its dependencies.
func declaresDemand(c syntax.Clause) bool {
	hasDemand := func(n *syntax.Need) bool { return n.Demand != nil }
	switch c := c.(type) {
	case *syntax.Demand:
		return true
	case *syntax.Calls:
		return c.Demand != nil
	case *syntax.Needs:
		return slices.ContainsFunc(c.Items, hasDemand)
	case *syntax.Uses:
		return slices.ContainsFunc(c.Items, hasDemand)
	}
	return false
}
