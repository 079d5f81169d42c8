package parts

import (
	"slices"

	"nines/dsl/internal/eval"
	"nines/dsl/internal/resolve"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
	"nines/model/dist"
)

// This file turns the declarations of components and failure domains into the parts of a [model.System].

// AddParts adds count copies of part to the system and returns their range. If that would exceed MaxParts, it reports
// an error at the given syntax node and returns an empty range.
func (b *Builder) AddParts(part *model.Part, count int, at syntax.Node) symbols.PartRange {
	first := len(b.Sys.Parts)
	if count > resolve.MaxParts-first {
		b.ReportTooManyParts(at)
		return symbols.PartRange{}
	}
	b.Sys.Parts = withRoom(b.Sys.Parts, count) // grows the capacity
	for range count {
		b.Sys.Parts = append(b.Sys.Parts, *part)
	}
	return symbols.PartRange{First: first, Count: count}
}

// withRoom returns list with capacity for n more elements. If it has to grow the list, it reserves another 1%, so that
// the next few appends do not copy a very large array again.
func withRoom[E any](list []E, n int) []E {
	if n <= cap(list)-len(list) {
		return list
	}
	return slices.Grow(list, n+n/100)
}

// MakeParts creates the parts of all declared components and domains, and places them in their failure domains.
// A component that is only a template for replicas, as in `pod x 3`, gets no parts here; see MakeReplicas.
func (b *Builder) MakeParts() {
	for sym := range b.AllSymbols() {
		b.makeDeclaredParts(sym)
	}
	for sym := range b.AllSymbols() {
		b.readPlace(sym)
	}
	b.applyComponentNeeds() // a component goes down with the components that it `needs`
	b.removeInvalidNesting()
	b.removeInvalidNeeds()
	for sym := range b.AllSymbols() {
		b.placeParts(sym)
	}
	for sym := range b.AllSymbols() {
		b.addHomeDomains(sym.Parts, sym.Name.Span, sym.Space)
	}
}

// makeDeclaredParts creates the parts for a component, a domain, or a `use` statement with an array size. It ignores
// other symbols. It sets sym.Prototype and, unless sym is a template, adds the parts to the system. It marks sym as
// invalid if its size is invalid or too large.
func (b *Builder) makeDeclaredParts(sym *symbols.Symbol) {
	switch c := sym.Decl.(type) {
	case *syntax.Component:
		b.instantiate(sym, b.readComponent(sym, c), c.Size)
	case *syntax.Use:
		// A `use` with a size makes several copies of a file. Each copy is a failure domain that never fails itself.
		// Without a size, the file is only a namespace and needs no part.
		if c.Size != nil {
			sym.Occupied = true
			b.instantiate(sym, newInfalliblePart(), c.Size)
		}
	}
}

// newInfalliblePart returns an unnamed part that never fails.
func newInfalliblePart() *model.Part { return new(model.NewPart("")) }

// readComponent returns a part with the failures, title and capacity of c, the declaration of the component or domain
// sym. It also records the latency and error rate of sym, and marks sym as occupied if c contains declarations.
func (b *Builder) readComponent(sym *symbols.Symbol, c *syntax.Component) *model.Part {
	self := Subject{Kind: sym.Kind, Name: c.Name.Text, At: c.Name.Span, Extent: c.Span}
	hasContents := c.Inside != nil
	var part *model.Part
	if hasContents && len(c.Clauses) == len(syntax.OfType[*syntax.RepairedBy](c.Clauses)) { // a domain that only groups declarations
		part = newInfalliblePart()
	} else {
		part = b.ReadFailures(self, c.Clauses)
	}
	part.Title = c.Title.Value()
	part.Capacity = b.ReadCapacity(self, c.Clauses)
	b.ReadLatency(sym)
	b.ReadErrors(sym)
	if hasContents {
		sym.Occupied = true
	}
	return part
}

// instantiate names prototype after sym and stores it in sym.Prototype. Unless sym is a template, it adds a copy to the
// system for each member of sym. size is the declared array size, or nil. After an error, it marks sym as invalid.
func (b *Builder) instantiate(sym *symbols.Symbol, prototype *model.Part, size syntax.Count) {
	prototype.Name = sym.FullName
	prototype.Template = sym.FullName
	prototype.Pos = b.Pos(sym.Name.Span)
	if sym.Kind == symbols.DomainKind {
		prototype.Kind = model.Domain
	}
	sym.Prototype = prototype

	count := b.ArraySize(sym, size)
	if count == 0 {
		sym.Valid = false
		return
	}
	if sym.IsTemplate() {
		return
	}
	sym.Parts = b.AddParts(prototype, count, sym.Name)
	if sym.Parts.Count == 0 { // the model is too large
		sym.Valid = false
		return
	}
	if sym.IsArray {
		for i := range sym.Parts.Count {
			b.Sys.Parts[sym.Parts.First+i].Name = resolve.MemberName(prototype.Name, i)
		}
	}
}

// ReadLatency evaluates the `answers in` clause of the component or service sym, if it has one. It stores that
// latency distribution in b.Sys.Answers under the full name of sym.
func (b *Builder) ReadLatency(sym *symbols.Symbol) {
	c := resolve.AtMostOne[*syntax.AnswersIn](b.Resolver, sym, "answers in")
	if c == nil {
		return
	}
	if latency := b.EvalTime(c.Law, "The latency (`answers in`)", eval.NonZero); latency != nil {
		if b.Sys.Answers == nil {
			b.Sys.Answers = map[string]dist.Law{}
		}
		b.Sys.Answers[sym.FullName] = latency
	}
}

// ReadErrors records the `errors` rate of a component or service in the inputs of the graph, if it is above zero.
func (b *Builder) ReadErrors(sym *symbols.Symbol) {
	if c := resolve.AtMostOne[*syntax.Errors](b.Resolver, sym, "errors"); c != nil {
		if share := b.EvalProbability(c.Share, "`errors`"); share.P > 0 {
			b.Graph.ErrorRates[sym.FullName] = share
		}
	}
}
