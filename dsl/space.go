package dsl

import (
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model"
)

// A space is where names are declared: a file, or one copy of what stands in a
// domain. A name is looked up in it first, then in what is around it; a file that
// is used sees nothing of the one that uses it.
//
// The copies share the tree that was read. Each has symbols of its own, and what
// is written in it is read once for each copy, with its names.
type space struct {
	around *space         // nil: the first file
	of     *symbol        // the domain, or the use of a file; nil: the first file
	index  int            // of the copy, from 0
	source *Source        // of a file; nil within one
	prefix string         // of the full names in it: "region[2]."
	names  map[string]int // in list, the same for all copies
	list   []*symbol

	// said once for a file
	upAt    *syntax.UpAt
	deploys *syntax.Deploys
}

// lookup finds what a name stands for in a space, nil for nothing.
func (s *space) lookup(name string) *symbol {
	for ; s != nil; s = s.around {
		if i, ok := s.names[name]; ok {
			return s.list[i]
		}
		if s.source != nil {
			break
		}
	}
	return nil
}

// follow finds what each name of a path leads to, as far as there is such a thing: in
// the first copy of each domain on its way.
func (s *space) follow(path []syntax.Segment) []*symbol {
	sym := s.lookup(path[0].Text)
	if sym == nil {
		return nil
	}
	found := []*symbol{sym}
	for _, next := range path[1:] {
		if len(sym.inner) == 0 {
			break
		}
		i, ok := sym.inner[0].names[next.Text]
		if !ok {
			break
		}
		sym = sym.inner[0].list[i]
		found = append(found, sym)
	}
	return found
}

// declaration finds what a path leads to, in the first copy of each domain on its
// way, and what is left of the path from that name on.
func (s *space) declaration(path []syntax.Segment) (sym *symbol, rest []syntax.Segment) {
	found := s.follow(path)
	n := len(found)
	if n == 0 || n < len(path) && len(found[n-1].inner) > 0 {
		return nil, path[n:]
	}
	return found[n-1], path[n-1:]
}

// home returns the domain in which everything is that a space declares, None for none.
func (s *space) home() int {
	for ; s.of != nil; s = s.around {
		if s.of.parts.count > 0 {
			return s.of.parts.first + s.index
		}
		if s.of.place != nil {
			return s.of.place.at(0)
		}
	}
	return model.None
}

// file returns the file that a space is in.
func (s *space) file() *space {
	for s.source == nil {
		s = s.around
	}
	return s
}

// An assignment gives a param another value.
type assignment struct {
	path  []syntax.Segment // that leads to it
	value syntax.Quantity
	in    *space // where the value is written
}

// scopedStatement is a statement that declares no name, with the space that it is read in.
type scopedStatement struct {
	syntax.Statement
	in *space
}

// maxCopied bounds the statements in all copies of domains and files.
const maxCopied = 300_000

// all yields the symbols in the order of the file. While one is yielded, names are looked up in its space.
func (b *builder) all() iter.Seq[*symbol] {
	return func(yield func(*symbol) bool) {
		defer b.within(b.here)()
		for _, sym := range b.symbols {
			if b.here = sym.space; !yield(sym) {
				return
			}
		}
	}
}

// declaredAs returns all for the symbols that a statement of the type T declares.
func declaredAs[T syntax.Statement](b *builder) iter.Seq2[*symbol, T] {
	return func(yield func(*symbol, T) bool) {
		for sym := range b.all() {
			if s, is := sym.decl.(T); is && !yield(sym, s) {
				return
			}
		}
	}
}

// clauses returns the clauses of a component or service, nil for other symbols.
func (s *symbol) clauses() []syntax.Clause {
	switch d := s.decl.(type) {
	case *syntax.Component:
		return d.Clauses
	case *syntax.Service:
		return d.Clauses
	}
	return nil
}

// within looks names up in a space until the function that it gives is called.
func (s *scope) within(in *space) func() {
	was := s.here
	s.here = in
	return func() { s.here = was }
}

// expand declares the names of a space, applies the assignments to its params, and recurses into its domains and used
// files.
func (b *builder) expand(s *space, statements []syntax.Statement, given []assignment) {
	defer b.within(s)()
	if s.index == 0 {
		s.names = map[string]int{}
		for _, statement := range statements {
			if keyword, name := syntax.Declares(statement); name != nil {
				b.name(s, kind(keyword), name, statement)
			}
		}
		if s.file().source.file.Guessed {
			for _, statement := range statements {
				syntax.Guesses(statement, func(place string, g *syntax.Guess) { b.declareGuess(s, place, g) })
			}
		}
	} else {
		first := s.of.inner[0]
		copies := make([]symbol, len(first.list))
		s.names, s.list = first.names, make([]*symbol, len(first.list))
		for i, sym := range first.list {
			copies[i] = symbol{kind: sym.kind, name: sym.name, decl: sym.decl, usage: sym.usage}
			s.list[i] = &copies[i]
		}
	}
	for _, sym := range s.list {
		sym.space, sym.full, sym.node, sym.whole, sym.before, sym.known = s, s.prefix+sym.name.Text, model.None, model.None, model.None, true
		if s.of != nil && s.of.holdsCopies() == sym.name.Text {
			sym.full = strings.TrimSuffix(s.prefix, ".")
		}
		switch d := sym.decl.(type) {
		case *syntax.Param:
			sym.param = &param{declared: d.Value, within: d.Range}
		case *syntax.Component:
			sym.array = d.Size != nil
		case *syntax.Use:
			sym.array = d.Size != nil
		}
	}
	var settings []assignment
	for _, statement := range statements {
		switch statement := statement.(type) {
		case *syntax.Set:
			settings = append(settings, assignment{statement.Setting.Param.Path, statement.Setting.Value, s})
		case *syntax.UpAt:
			if s.upAt != nil {
				b.report("E020", statement.Span, "The file has more than one default `up at`.").
					related(b.pos(s.upAt.Span), "the first one is here").
					help("Keep only one of them.")
			}
			s.upAt = statement
		case *syntax.Deploys:
			if s.deploys != nil {
				b.report("E020", statement.Span, "The file has more than one default `deploys`.").
					related(b.pos(s.deploys.Span), "the first one is here").
					help("Keep only one of them.")
			}
			s.deploys = statement
		case *syntax.Model, *syntax.Mission, *syntax.Scenario:
			if s.of != nil { // of a file that is used
				continue
			}
		}
		b.statements = append(b.statements, scopedStatement{statement, s})
	}
	below := map[string][]assignment{}
	for _, a := range append(settings, given...) {
		name := a.path[0].Text
		if len(a.path) > 1 {
			below[name] = append(below[name], a)
		} else if i, ok := s.names[name]; ok && s.list[i].param != nil {
			s.list[i].param.override, s.list[i].param.from = a.value, a.in
		}
	}
	for _, sym := range s.list {
		b.symbols = append(b.symbols, sym)
		b.enter(sym)
		b.open(sym, below[sym.name.Text])
	}
}

// holdsCopies returns the name of what a domain holds copies of, "" for other domains.
func (s *symbol) holdsCopies() string {
	if c, ok := s.decl.(*syntax.Component); ok {
		return c.Copies
	}
	return ""
}

// name declares a name in a space.
func (b *builder) name(s *space, kind kind, name *syntax.Name, decl syntax.Statement) {
	if use, ok := decl.(*syntax.Use); ok && use.Size != nil {
		kind = domainKind
	}
	sym := &symbol{kind: kind, name: name, decl: decl, usage: &usage{}}
	s.list = append(s.list, sym)
	if i, taken := s.names[name.Text]; taken {
		first := s.list[i]
		first.twice = first.twice || first.kind != kind
		b.report("E020", name.Span, "The name `%s` is declared twice.", name.Text).
			related(b.pos(first.name.Span), fmt.Sprintf("first declared here, as a %s", first.kind)).
			help("Rename or delete one of the two declarations.")
		return
	}
	s.names[name.Text] = len(s.list) - 1
	if s.source != nil {
		return
	}
	if outer := s.around.lookup(name.Text); outer != nil {
		b.report("W137", name.Span,
			"This %s hides the outer %s `%s`: inside the domain, the name refers only to the inner one.",
			sym.kind, outer.kind, name.Text).
			related(b.declared(outer)).
			help("Rename one of them.")
	}
}

// open declares what a domain holds, or a file that is used, once for each copy.
func (b *builder) open(sym *symbol, given []assignment) {
	var statements []syntax.Statement
	var source *Source
	var size syntax.Count
	switch d := sym.decl.(type) {
	case *syntax.Component:
		statements, size = d.Inside, d.Size
	case *syntax.Use:
		if source = b.read(sym, d); source == nil {
			sym.known = false
			return
		}
		statements, size = b.desugar(source.file), d.Size
		if other := b.shared[source.name]; unchanged(sym) {
			if other != nil {
				if sym.inner = other.inner; len(given) > 0 {
					b.report("E071", given[0].value.Extent(),
						"Params cannot be set through `%s`: it is the same shared file as `%s`.",
						sym.full, other.full).
						help("Set them through `%s` instead.", other.full)
				}
				return
			}
			b.shared[source.name] = sym
		}
		var settings []assignment
		for _, set := range d.Settings {
			settings = append(settings, assignment{append([]syntax.Segment{{Text: sym.name.Text}}, set.Param.Path...), set.Value, sym.space})
		}
		given = append(settings, given...)
	}
	if source == nil && statements == nil {
		return
	}
	count := 1
	if size != nil {
		count = b.whole(size, "The array size", 1, maxParts)
	}
	if b.opened += count * (1 + len(statements)); b.opened > maxCopied && count > 0 {
		if !b.full {
			b.report("E048", sym.name.Span,
				"The model is too large: the copies of its domains and files contain more than %d statements.",
				maxCopied).
				help("Make the array `%s` smaller, and model only a sample.", sym.name.Text)
		}
		b.full, count = true, 0
		b.errorCount++
	}
	if count == 0 {
		sym.known = false
		return
	}
	common, own := b.splitAssignments(sym, count, given)
	for i := range count {
		inner := &space{around: sym.space, of: sym, index: i, source: source, prefix: sym.full + "."}
		if size != nil {
			inner.prefix = memberName(sym.full, i) + "."
		}
		sym.inner = append(sym.inner, inner)
		list := common
		if special, ok := own[i]; ok {
			list = special
		}
		b.expand(inner, statements, list)
	}
}

// splitAssignments strips the name of a domain from the assignments that lead into it, and splits them into those for all copies
// and those for a single one.
func (b *builder) splitAssignments(sym *symbol, count int, given []assignment) (common []assignment, own map[int][]assignment) {
	own = map[int][]assignment{}
	for _, a := range given {
		first := a.path[0]
		a.path = a.path[1:]
		if first.Index == nil {
			common = append(common, a)
			for i := range own {
				own[i] = append(own[i], a)
			}
			continue
		}
		restore := b.within(a.in)
		if !sym.array {
			b.refuseOne(sym, first)
		} else if i := b.index(sym, first, count) - 1; i >= 0 {
			if own[i] == nil {
				own[i] = slices.Clone(common)
			}
			own[i] = append(own[i], a)
		}
		restore()
	}
	return common, own
}

// unchanged reports whether a file is used as it is, and in no domain. All that do so
// share it.
func unchanged(sym *symbol) bool {
	settings := sym.decl.(*syntax.Use).Settings
	for ; sym != nil; sym = sym.space.of {
		if use, ok := sym.decl.(*syntax.Use); !ok || use.Size != nil || use.Place != nil {
			return false
		}
	}
	return settings == nil
}

// read reads the file of a use, nil after a diagnostic.
func (b *builder) read(sym *symbol, use *syntax.Use) *Source {
	from, name := sym.space.file(), use.File.Value()
	if !strings.HasSuffix(name, extension) {
		b.report("E088", use.File.Span, "`use` needs a model file, but `%s` does not end in `%s`.", name, extension).
			help("Name a model file, such as `use \"payments.nines\" as payments`.")
		return nil
	}
	source, err := from.source.use(name, b.openFile)
	if err != nil {
		b.report("E088", use.File.Span, "Cannot use `%s`: %s.", name, err).
			help("Give the path of a model in the same repository, relative to the folder of this file.")
		return nil
	}
	route := []string{source.name}
	for s := from; s != nil; s = s.around {
		if s.source == nil {
			continue
		}
		route = append(route, s.source.name)
		if s.source.name == source.name {
			slices.Reverse(route)
			b.report("E088", use.File.Span, "These files use each other in a cycle: %s.", strings.Join(route, " -> ")).
				help("Move the declarations that they share into a separate file.")
			return nil
		}
	}
	b.include(source)
	b.findBroken(source)
	return source
}

const extension = ".nines"

// use reads a file that a source uses, once.
func (src *Source) use(name string, open func(from, name string) (File, error)) (*Source, error) {
	src.reading.Lock()
	defer src.reading.Unlock()
	if used := src.used[name]; used != nil {
		return used, nil
	}
	if open == nil {
		return nil, errors.New("this model was loaded without access to other files")
	}
	file, err := open(src.name, name)
	if err != nil {
		return nil, err
	}
	if src.used == nil {
		src.used = map[string]*Source{}
	}
	src.used[name] = Parse(file.Name, file.Text)
	return src.used[name], nil
}
