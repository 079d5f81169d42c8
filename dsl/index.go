package dsl

import (
	"maps"
	"slices"
	"strings"

	"nines/dsl/internal/rewrite"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// An Index maps the names in a model file, and in the files that it uses, to their declarations and references. It is
// meant for editors, and covers the statements that parse even if the file has errors.
type Index struct {
	open       symbols.Opener
	files      map[string]*symbols.Namespace // by file name
	leadingUse map[string]syntax.Span        // by file name: the `use` in the main file through which the file is reached
	directUses map[syntax.Span]string        // by the quoted path of each `use` in the main file: the name of that file
	names      map[*symbols.Symbol]*Name
	mentions   map[string][]mention // by file name, sorted by position
}

// A Name is a declared name with the positions at which it appears.
type Name struct {
	Kind   string // the keyword that declares it, such as "service"
	Text   string
	Full   string      // the name in results, without indexes, such as "region.shop"
	Places []model.Pos // the declaration, followed by the references in order

	symbol *symbols.Symbol
}

// String returns the declaration as `nines fmt` writes it, without its comments.
func (n *Name) String() string { return syntax.Text(n.symbol.Decl) }

// Extent returns the position of the whole declaration.
func (n *Name) Extent() model.Pos { return n.symbol.Decl.Extent().ModelPos() }

// A mention is one occurrence of a name in a file.
type mention struct {
	at   model.Pos
	name *Name
}

// Index builds an index of the names in src. It reads used files with open, which works like Options.Open.
func (src *Source) Index(open func(from, name string) (File, error)) *Index {
	x := &Index{
		open:       asOpener(open),
		files:      map[string]*symbols.Namespace{},
		leadingUse: map[string]syntax.Span{},
		directUses: map[syntax.Span]string{},
		names:      map[*symbols.Symbol]*Name{},
		mentions:   map[string][]mention{},
	}
	x.addFile(&src.main, "")
	for _, file := range x.files {
		x.addReferences(file, file.Source.File.Statements)
	}
	for _, list := range x.mentions {
		slices.SortFunc(list, func(a, b mention) int { return symbols.ComparePos(a.at, b.at) })
	}
	for _, n := range x.names {
		slices.SortFunc(n.Places[1:], symbols.ComparePos) // the declaration stays first
	}
	return x
}

// addFile returns the namespace of a file. The first call for a file declares its names, with prefix before their full
// names.
func (x *Index) addFile(src *symbols.SourceFile, prefix string) *symbols.Namespace {
	if x.files[src.Name] == nil {
		s := &symbols.Namespace{Source: src, Prefix: prefix}
		x.files[src.Name] = s
		x.declare(s, src.File.Statements)
	}
	return x.files[src.Name]
}

// addSymbol declares a name in the namespace s, records the declaration as its first mention, and returns its symbol.
// If the name is declared twice, lookups still find the first declaration.
func (x *Index) addSymbol(
	s *symbols.Namespace, keyword string, name *syntax.Name, statement syntax.Statement,
) *symbols.Symbol {
	sym := &symbols.Symbol{
		Kind:     symbols.Kind(keyword),
		Name:     name,
		Decl:     statement,
		Space:    s,
		FullName: s.Prefix + name.Text,
	}
	if _, twice := s.Names[name.Text]; !twice {
		s.Names[name.Text] = len(s.Symbols)
	}
	s.Symbols = append(s.Symbols, sym)
	x.names[sym] = &Name{Kind: keyword, Text: name.Text, Full: sym.FullName, symbol: sym}
	x.addMention(sym, name.Span)
	return sym
}

// declare adds the names that statements declare to s. It recurses into domains and used files, with one namespace
// for each, even for an array.
func (x *Index) declare(s *symbols.Namespace, statements []syntax.Statement) {
	s.Names = map[string]int{}
	for _, statement := range rewrite.LiftDeclarations(statements) {
		keyword, name := syntax.Declares(statement)
		if name == nil {
			continue
		}
		sym := x.addSymbol(s, keyword, name, statement)
		switch d := statement.(type) {
		case *syntax.Component:
			// Inside holds the declarations nested in a domain.
			if d.Inside == nil {
				for _, name := range d.More { // the other names in `component a, b`
					x.addSymbol(s, keyword, name, statement)
				}
			} else {
				inner := &symbols.Namespace{Parent: s, Owner: sym, Prefix: sym.FullName + "."}
				sym.Contents = []*symbols.Namespace{inner}
				x.declare(inner, d.Inside)
			}
		case *syntax.Use:
			x.addUsedFile(sym, d)
		}
	}
}

// addUsedFile indexes the file that a `use` statement names, and stores its namespace in sym.Contents. sym is the
// symbol of the statement. addUsedFile does nothing if the file is not a .nines file or cannot be opened.
func (x *Index) addUsedFile(sym *symbols.Symbol, use *syntax.Use) {
	if !strings.HasSuffix(use.File.Value(), symbols.ModelExtension) {
		return
	}
	from := sym.Space.File().Source
	used, err := from.OpenUsed(use.File.Value(), x.open)
	if err != nil {
		return
	}
	// If from is itself a used file, the new file is reached through the same `use` of the main file.
	via, indirect := x.leadingUse[from.Name]
	if !indirect {
		via = use.File.Span
		x.directUses[via] = used.Name
	}
	if x.files[used.Name] == nil {
		x.leadingUse[used.Name] = via
	}
	sym.Contents = []*symbols.Namespace{x.addFile(used, sym.FullName+".")}
}

// addMention records that the name of sym appears at the given span, both in its Places and in the mentions of the
// file. It skips a second mention at the position of the declaration.
func (x *Index) addMention(sym *symbols.Symbol, at syntax.Span) {
	name := x.names[sym]
	place := at.ModelPos()
	if len(name.Places) > 0 && name.Places[0] == place {
		return // syntax.References also visits the b in `component a, b`
	}
	name.Places = append(name.Places, place)
	x.mentions[place.File] = append(x.mentions[place.File], mention{at: place, name: name})
}

// addReferences records a mention for each reference in statements, which belong to s, and in their domains.
func (x *Index) addReferences(s *symbols.Namespace, statements []syntax.Statement) {
	for _, statement := range statements {
		if use, ok := statement.(*syntax.Use); ok {
			x.addSettings(s, use)
			// Hide the settings from addPathsIn below, which would look up their params in the wrong file.
			withoutSettings := *use
			withoutSettings.Settings = nil
			statement = &withoutSettings
		}
		x.addPathsIn(s, statement)
		if name := subjectOfShortSLO(statement); name != nil {
			x.addPath(s, name.Ref().Path)
		}
	}
	for _, sym := range s.Symbols {
		if d, ok := sym.Decl.(*syntax.Component); ok && d.Inside != nil {
			x.addReferences(sym.Contents[0], d.Inside)
		}
	}
}

// addSettings records the references in the settings of a `use` statement in s. In a setting such as `size = n`, the
// param size is declared in the used file, but the value n is looked up in s.
func (x *Index) addSettings(s *symbols.Namespace, use *syntax.Use) {
	for _, setting := range use.Settings {
		sym := s.Symbols[s.Names[use.Name.Text]]
		if isIndexed := len(sym.Contents) > 0; isIndexed {
			usedFile := sym.Contents[0]
			x.addPathsIn(usedFile, setting.Param)
		}
		x.addPathsIn(s, setting.Value)
	}
}

// addPathsIn calls addPath for each reference in node, with names resolved from s.
func (x *Index) addPathsIn(s *symbols.Namespace, node syntax.Node) {
	syntax.References(node, func(path []syntax.Segment) { x.addPath(s, path) })
}

// subjectOfShortSLO returns the service that `slo shop 99.9%` or `require shop >= 99.9%` names, or nil for any other
// statement. The parser reads that name as a measure.
func subjectOfShortSLO(statement syntax.Statement) *syntax.Name {
	r, isRequirement := statement.(*syntax.Require)
	if !isRequirement || r.Subject != nil || r.Measure == nil {
		return nil
	}
	if slices.Contains(model.Measures(), model.Measure(r.Measure.Name.Text)) {
		return nil
	}
	return r.Measure.Name
}

// addPath records a mention for each name in a dotted path that can be resolved from s.
func (x *Index) addPath(s *symbols.Namespace, path []syntax.Segment) {
	found := s.Follow(path)
	if n := len(found); 0 < n && n < len(path) {
		// Only the first n names are declarations. The next may be a replicated component, like the pod in `web.pod`.
		templates := found[n-1].ReplicatedComponents()
		i := slices.IndexFunc(templates, func(sym *symbols.Symbol) bool { return sym.Name.Text == path[n].Text })
		if i >= 0 {
			found = append(found, templates[i])
		}
	}
	for i, sym := range found {
		// The mention covers only the name, not its index: `disk` in `disk[2]`.
		at := path[i].Span
		at.EndPos = at.Pos
		at.EndPos.Column += len([]rune(path[i].Text))
		x.addMention(sym, at)
	}
}

// At returns the name at a position in a file, and the extent of that occurrence. The position may be inside the name
// or directly after it. At returns nil if there is no name there.
func (x *Index) At(file string, line, column int) (*Name, model.Pos) {
	list := x.mentions[file]
	// Find the first mention that starts after the position. The one before it may contain the position.
	next := model.Pos{File: file, Line: line, Column: column + 1}
	i, _ := slices.BinarySearchFunc(list, next, func(m mention, at model.Pos) int { return symbols.ComparePos(m.at, at) })
	if i > 0 {
		if m := list[i-1]; m.at.Line == line && column <= m.at.EndColumn {
			return m.name, m.at
		}
	}
	return nil, model.Pos{}
}

// Text returns the contents of an indexed file, or "" if the file is not in the index.
func (x *Index) Text(file string) string {
	if s := x.files[file]; s != nil {
		return string(s.Source.Text)
	}
	return ""
}

// Used returns the position of the `use` in the main file that leads to the given file, directly or indirectly.
func (x *Index) Used(file string) model.Pos { return x.leadingUse[file].ModelPos() }

// Opened returns the file that is read because of the `use` at a position in the main file. The position must be on the
// quoted path, and the result is "" for any other position.
func (x *Index) Opened(file string, line, column int) string {
	for path, name := range x.directUses {
		at := path.ModelPos()
		if at.File == file && at.Line == line && at.Column <= column && column <= at.EndColumn {
			return name
		}
	}
	return ""
}

// Broken returns the name of an indexed file that has syntax errors, or "" if there is none.
func (x *Index) Broken() string {
	for _, name := range slices.Sorted(maps.Keys(x.files)) {
		if len(x.files[name].Source.Errs) > 0 {
			return name
		}
	}
	return ""
}

// Taken checks whether name can be renamed to text. If the file that declares name already mentions something else
// called text, Taken returns that other name. Otherwise it returns nil.
func (x *Index) Taken(name *Name, text string) *Name {
	for _, m := range x.mentions[name.Places[0].File] {
		if m.name != name && m.name.Text == text {
			return m.name
		}
	}
	return nil
}

// Declared returns the top-level names of a file in order. If in is not nil, it returns the names declared inside that
// domain or used file instead.
func (x *Index) Declared(file string, in *Name) []*Name {
	s := x.files[file]
	if in != nil {
		if len(in.symbol.Contents) == 0 {
			return nil
		}
		s = in.symbol.Contents[0]
	}
	var names []*Name
	if s != nil {
		for _, sym := range s.Symbols {
			names = append(names, x.names[sym])
		}
	}
	return names
}

// Visible returns the names that can be written at a position, for completion. Without a path, these are all names in
// scope, innermost first. With a path such as "region", they are the names that can follow "region.".
func (x *Index) Visible(file string, line, column int, path ...string) []*Name {
	s := x.files[file]
	if s == nil {
		return nil
	}
	s = s.InnermostAt(model.Pos{File: file, Line: line, Column: column})
	var names []*Name
	if len(path) == 0 {
		for ; s != nil; s = s.Parent {
			for _, sym := range s.Symbols {
				names = append(names, x.names[sym])
			}
		}
		return names
	}
	segments := make([]syntax.Segment, len(path))
	for i, text := range path {
		segments[i].Text = text
	}
	sym := s.LookupExact(segments)
	if sym == nil {
		return nil
	}
	if len(sym.Contents) > 0 {
		return x.Declared("", x.names[sym]) // the file is not needed for the names inside sym
	}
	for _, template := range sym.ReplicatedComponents() {
		names = append(names, x.names[template])
	}
	return names
}
