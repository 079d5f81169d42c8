package parts

import (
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

// placeParts puts each part of sym into its failure domain, and makes it go down with any further domains that sym
// `needs`.
func (b *Builder) placeParts(sym *symbols.Symbol) {
	for i := range sym.Parts.Count {
		part := &b.Sys.Parts[sym.Parts.First+i]
		if sym.Place != nil {
			part.Place = sym.Place.At(i) // the domain of the i-th member
		} else {
			part.Place = sym.Space.HomeDomain() // the domain around the declaration, if any
		}
		addCauses(sym, part, i)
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

// readPlace sets sym.Place from the `in` clause of a component, domain or used file, if it has one. It reports a single
// component that is placed in a whole array, and adds a note if an array of domains is spread unevenly.
func (b *Builder) readPlace(sym *symbols.Symbol) {
	var ref *syntax.Ref
	switch c := sym.Decl.(type) {
	case *syntax.Component:
		if c.Spread != nil { // more than one name after `in`, as in `in 3 zones` or `in (a, b)`
			sym.Place = b.resolveSpread(c.Spread)
			return
		}
		ref = c.Place
	case *syntax.Use:
		ref = c.Place
	}
	if ref == nil {
		return
	}
	p := b.resolvePlace(ref)
	if p == nil || b.reportIfArrayPlace(sym, p, ref, "in") {
		return
	}
	sym.Place = p
	isDomainInArray := sym.Kind == symbols.DomainKind && p.IsMultiple // as in `domain rack[5] in zone`
	if isDomainInArray && sym.Parts.Count%p.Count > 0 {
		b.noteUnevenSpread(sym, p)
	}
}

// removeInvalidNesting reports domains that are inside themselves or nested too deeply. It removes their places, so
// that later passes can follow the chain of enclosing domains safely.
func (b *Builder) removeInvalidNesting() {
	for sym := range b.AllSymbols() {
		path := domainChain(sym) // sym and its enclosing domains; it stops if it gets back to sym
		if len(path) > 1 && path[len(path)-1] == sym {
			b.Report("E045", sym.Name.Span,
				"Domain `%s` is inside itself: %s.", sym.Name.Text, symbols.JoinNames(path, " in ")).
				Help("Remove `in` from the outermost of these domains.")
			sym.Place = nil
		}
	}
	isReported := false // everything inside the first such domain is too deep as well
	for sym := range b.AllSymbols() {
		levels := len(domainChain(sym))
		if sym.Kind != symbols.DomainKind {
			levels-- // it is not a level itself
		}
		if levels <= maxNesting {
			continue
		}
		if !isReported {
			b.Report("E045", sym.Name.Span, "The %s `%s` is nested more than %d levels deep.", sym.Kind, sym.Name.Text, maxNesting).
				Help("Merge some of the domains around it.")
		}
		isReported = true
		sym.Place = nil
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
