package dsl

import (
	"strconv"

	"nines/dsl/syntax"
	"nines/model"
)

// This file turns the declarations of components and failure domains into the parts of a [model.System].

// memberName returns the name of the array member with the zero-based index i: memberName("disk", 2) is "disk[3]".
func memberName(array string, i int) string { return array + "[" + strconv.Itoa(i+1) + "]" }

// addParts adds count copies of part to the system and returns their range. If that would exceed maxParts, it reports
// an error at the given syntax node and returns an empty range.
func (b *builder) addParts(part *model.Part, count int, at syntax.Node) partRange {
	first := len(b.sys.Parts)
	if count > maxParts-first {
		b.reportTooManyParts(at)
		return partRange{}
	}
	b.sys.Parts = withRoom(b.sys.Parts, count) // grows the capacity
	for range count {
		b.sys.Parts = append(b.sys.Parts, *part)
	}
	return partRange{first: first, count: count}
}

// makeParts creates the parts of all declared components and domains, and places them in their failure domains.
// A component that is only a template for replicas, as in `pod x 3`, gets no parts here; see makeReplicas.
func (b *builder) makeParts() {
	for sym := range b.allSymbols() {
		b.makeDeclaredParts(sym)
	}
	for sym := range b.allSymbols() {
		b.readPlace(sym)
	}
	b.applyComponentNeeds() // a component goes down with the components that it `needs`
	b.checkNesting()
	b.checkNeeds()
	for sym := range b.allSymbols() {
		b.placeParts(sym)
	}
	for sym := range b.allSymbols() {
		b.addHomeDomains(sym.parts, sym.name.Span, sym.space)
	}
}

// placeParts puts each part of sym into its failure domain, and makes it go down with any further domains that sym
// `needs`.
func (b *builder) placeParts(sym *symbol) {
	for i := range sym.parts.count {
		part := &b.sys.Parts[sym.parts.first+i]
		if sym.place != nil {
			part.Place = sym.place.at(i) // the domain of the i-th member
		} else {
			part.Place = sym.space.homeDomain() // the domain around the declaration, if any
		}
		b.addCauses(sym, part, i)
	}
}

// makeDeclaredParts creates the parts for a component, a domain, or a `use` statement with an array size. It ignores
// other symbols. It sets sym.prototype and, unless sym is a template, adds the parts to the system. It marks sym as
// invalid if its size is invalid or too large.
func (b *builder) makeDeclaredParts(sym *symbol) {
	switch c := sym.decl.(type) {
	case *syntax.Component:
		b.instantiate(sym, b.readComponent(sym, c), c.Size)
	case *syntax.Use:
		// A `use` with a size makes several copies of a file. Each copy is a failure domain that never fails itself.
		// Without a size, the file is only a namespace and needs no part.
		if c.Size != nil {
			sym.occupied = true
			b.instantiate(sym, newInfalliblePart(), c.Size)
		}
	}
}

// newInfalliblePart returns an unnamed part that never fails.
func newInfalliblePart() *model.Part { return new(model.NewPart("")) }

// readComponent returns a part with the failures, title and capacity of c, the declaration of the component or domain
// sym. It also records the latency and error rate of sym, and marks sym as occupied if c contains declarations.
func (b *builder) readComponent(sym *symbol, c *syntax.Component) *model.Part {
	self := subject{kind: sym.kind, name: c.Name.Text, at: c.Name.Span, extent: c.Span}
	hasContents := c.Inside != nil
	var part *model.Part
	if hasContents && len(c.Clauses) == len(syntax.OfType[*syntax.RepairedBy](c.Clauses)) { // a domain that only groups declarations
		part = newInfalliblePart()
	} else {
		part = b.readFailures(self, c.Clauses)
	}
	part.Title = c.Title.Value()
	part.Capacity = b.readCapacity(self, c.Clauses)
	b.readLatency(sym)
	b.readErrors(sym)
	if hasContents {
		sym.occupied = true
	}
	return part
}

// instantiate names prototype after sym and stores it in sym.prototype. Unless sym is a template, it adds a copy to the
// system for each member of sym. size is the declared array size, or nil. After an error, it marks sym as invalid.
func (b *builder) instantiate(sym *symbol, prototype *model.Part, size syntax.Count) {
	prototype.Name = sym.fullName
	prototype.Template = sym.fullName
	prototype.Pos = b.Pos(sym.name.Span)
	if sym.kind == domainKind {
		prototype.Kind = model.Domain
	}
	sym.prototype = prototype

	count := b.resolveArraySize(sym, size)
	if count == 0 {
		sym.valid = false
		return
	}
	if sym.isTemplate() {
		return
	}
	sym.parts = b.addParts(prototype, count, sym.name)
	if sym.parts.count == 0 { // the model is too large
		sym.valid = false
		return
	}
	if sym.isArray {
		for i := range sym.parts.count {
			b.sys.Parts[sym.parts.first+i].Name = memberName(prototype.Name, i)
		}
	}
}

// resolveArraySize returns the number of members of sym, which is 1 unless sym is an array. It returns 0 if the
// declared size is invalid.
//
// A domain that is declared without a size can get one from the clauses that use it. For example, `in 2 zones` and
// `in 3 zones` together make sym an array of 3, the largest size requested.
func (b *builder) resolveArraySize(sym *symbol, declared syntax.Count) int {
	count := 1
	if declared != nil {
		count = b.evalWholeNumber(declared, "The array size", 1, maxParts)
	}
	for _, request := range sym.requestedSizes {
		restore := b.enterNamespace(request.in) // look up names where the clause is written
		count = max(count, b.evalWholeNumber(request.size, "The number of domains", 1, maxParts))
		restore()
		sym.isArray = true
	}
	return count
}

// readPlace sets sym.place from the `in` clause of a component, domain or used file, if it has one. It reports a single
// component that is placed in a whole array, and adds a note if an array of domains is spread unevenly.
func (b *builder) readPlace(sym *symbol) {
	var ref *syntax.Ref
	switch c := sym.decl.(type) {
	case *syntax.Component:
		if c.Spread != nil { // more than one name after `in`, as in `in 3 zones` or `in (a, b)`
			sym.place = b.resolveSpread(c.Spread)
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
	sym.place = p
	isDomainInArray := sym.kind == domainKind && p.isMultiple // as in `domain rack[5] in zone`
	if isDomainInArray && sym.parts.count%p.count > 0 {
		b.noteUnevenSpread(sym, p)
	}
}

// checkNesting reports domains that are inside themselves or nested too deeply. It removes their places, so that later
// passes can follow the chain of enclosing domains safely.
func (b *builder) checkNesting() {
	for sym := range b.allSymbols() {
		path := domainChain(sym) // sym and its enclosing domains; it stops if it gets back to sym
		if len(path) > 1 && path[len(path)-1] == sym {
			b.Report("E045", sym.name.Span,
				"Domain `%s` is inside itself: %s.", sym.name.Text, joinNames(path, " in ")).
				Help("Remove `in` from the outermost of these domains.")
			sym.place = nil
		}
	}
	isReported := false // everything inside the first such domain is too deep as well
	for sym := range b.allSymbols() {
		levels := len(domainChain(sym))
		if sym.kind != domainKind {
			levels-- // it is not a level itself
		}
		if levels <= maxNesting {
			continue
		}
		if !isReported {
			b.Report("E045", sym.name.Span, "The %s `%s` is nested more than %d levels deep.", sym.kind, sym.name.Text, maxNesting).
				Help("Merge some of the domains around it.")
		}
		isReported = true
		sym.place = nil
	}
}
