package dsl

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model"
)

// An Index tells what the names in a file, and in the files that it uses, stand for. Of a
// file with mistakes it knows what can be read.
type Index struct {
	open  func(from, name string) (File, error)
	files map[string]*space      // by name
	via   map[string]syntax.Span // by name of a file that is used: where the first file does it
	names map[*symbol]*Name
	list  map[string][]mention // by file, in the order of their places
}

// A Name is something that is declared, and all places that name it.
type Name struct {
	Kind   string // the keyword that declares it: "service"
	Text   string
	Full   string      // as results call it, without indexes: "region.shop"
	Places []model.Pos // the first is that of the declaration

	symbol *symbol
}

// String returns the declaration as `nines fmt` writes it, without its comments.
func (n *Name) String() string { return syntax.Text(n.symbol.decl) }

// Extent returns the place of the whole declaration.
func (n *Name) Extent() model.Pos { return n.symbol.decl.Extent().ModelPos() }

// mention is a place that names something.
type mention struct {
	at   model.Pos
	name *Name
}

// Index finds what the names in a file stand for; open is that of Options.
func (src *Source) Index(open func(from, name string) (File, error)) *Index {
	x := &Index{open: open, files: map[string]*space{}, via: map[string]syntax.Span{}, names: map[*symbol]*Name{}, list: map[string][]mention{}}
	x.file(src, "")
	for _, file := range x.files {
		x.read(file, file.source.file.Statements)
	}
	for _, list := range x.list {
		slices.SortFunc(list, func(a, b mention) int { return compare(a.at, b.at) })
	}
	for _, n := range x.names {
		slices.SortFunc(n.Places[1:], compare)
	}
	return x
}

// compare orders places by file, line and column.
func compare(a, b model.Pos) int {
	return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line), cmp.Compare(a.Column, b.Column))
}

// file declares the names of a file, once.
func (x *Index) file(src *Source, prefix string) *space {
	if x.files[src.name] == nil {
		s := &space{source: src, prefix: prefix}
		x.files[src.name] = s
		x.declare(s, src.file.Statements)
	}
	return x.files[src.name]
}

// add declares a name in a space.
func (x *Index) add(s *space, keyword string, name *syntax.Name, statement syntax.Statement) *symbol {
	sym := &symbol{kind: kind(keyword), name: name, decl: statement, space: s, full: s.prefix + name.Text}
	if _, twice := s.names[name.Text]; !twice {
		s.names[name.Text] = len(s.list)
	}
	s.list = append(s.list, sym)
	x.names[sym] = &Name{Kind: keyword, Text: name.Text, Full: sym.full, symbol: sym}
	x.mention(sym, name.Span)
	return sym
}

// declare declares the names of a space, and in one copy what its domains and the files hold
// that it uses.
func (x *Index) declare(s *space, statements []syntax.Statement) {
	s.names = map[string]int{}
	for _, statement := range statements {
		keyword, name := syntax.Declares(statement)
		if name == nil {
			continue
		}
		sym := x.add(s, keyword, name, statement)
		switch d := statement.(type) {
		case *syntax.Component:
			if d.Inside == nil { // the others of "component a, b"
				for _, name := range d.More {
					x.add(s, keyword, name, statement)
				}
			} else {
				inner := &space{around: s, of: sym, prefix: sym.full + "."}
				sym.inner = []*space{inner}
				x.declare(inner, d.Inside)
			}
		case *syntax.Use:
			if !strings.HasSuffix(d.File.Value(), extension) {
				break
			}
			if used, err := s.file().source.use(d.File.Value(), x.open); err == nil {
				via, deeper := x.via[s.file().source.name]
				if !deeper {
					via = d.File.Span
				}
				if x.files[used.name] == nil {
					x.via[used.name] = via
				}
				sym.inner = []*space{x.file(used, sym.full+".")}
			}
		}
	}
}

func (x *Index) mention(sym *symbol, at syntax.Span) {
	name, place := x.names[sym], at.ModelPos()
	if len(name.Places) > 0 && name.Places[0] == place { // the second of "component a, b" is met as a reference too
		return
	}
	name.Places = append(name.Places, place)
	x.list[place.File] = append(x.list[place.File], mention{place, name})
}

// read follows the references in the statements of a space.
func (x *Index) read(s *space, statements []syntax.Statement) {
	in := func(s *space) func(path []syntax.Segment) { return func(path []syntax.Segment) { x.refer(s, path) } }
	for _, statement := range statements {
		if use, ok := statement.(*syntax.Use); ok {
			for _, set := range use.Settings {
				if used := s.list[s.names[use.Name.Text]]; len(used.inner) > 0 {
					syntax.References(set.Param, in(used.inner[0]))
				}
				syntax.References(set.Value, in(s))
			}
			rest := *use
			rest.Settings = nil
			statement = &rest
		}
		syntax.References(statement, in(s))
		if name := subjectOfShortSLO(statement); name != nil {
			in(s)(name.Ref().Path)
		}
	}
	for _, sym := range s.list {
		if d, ok := sym.decl.(*syntax.Component); ok && d.Inside != nil {
			x.read(sym.inner[0], d.Inside)
		}
	}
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

// refer notes what the names of a path refer to.
func (x *Index) refer(s *space, path []syntax.Segment) {
	found := s.follow(path)
	if n := len(found); 0 < n && n < len(path) {
		templates := found[n-1].templates()
		if i := slices.IndexFunc(templates, func(sym *symbol) bool { return sym.name.Text == path[n].Text }); i >= 0 {
			found = append(found, templates[i])
		}
	}
	for i, sym := range found {
		at := path[i].Span
		at.EndPos = at.Pos
		at.EndPos.Column += len([]rune(path[i].Text)) // without the index
		x.mention(sym, at)
	}
}

// templates returns the components of which a group, system or service makes copies.
func (s *symbol) templates() (list []*symbol) {
	syntax.Structures(s.decl, func(e syntax.Expr) {
		if m, ok := e.(*syntax.Members); ok && m.Size != nil {
			if sym, rest := s.space.declaration(m.Part.Path); sym != nil && len(rest) == 1 {
				list = append(list, sym)
			}
		}
	})
	return list
}

// At finds what is named at a place of a file, nil for nothing. A place is that of a
// character or right behind the last.
func (x *Index) At(file string, line, column int) (*Name, model.Pos) {
	list := x.list[file]
	i, _ := slices.BinarySearchFunc(list, model.Pos{File: file, Line: line, Column: column + 1}, func(m mention, at model.Pos) int { return compare(m.at, at) })
	if i > 0 {
		if m := list[i-1]; m.at.Line == line && column <= m.at.EndColumn {
			return m.name, m.at
		}
	}
	return nil, model.Pos{}
}

// Text returns that of a file, "" for one that is not used.
func (x *Index) Text(file string) string {
	if s := x.files[file]; s != nil {
		return string(s.source.text)
	}
	return ""
}

// Used returns the place where the first file uses another one, itself or by a file that it uses.
func (x *Index) Used(file string) model.Pos { return x.via[file].ModelPos() }

// Opened names the file that is used at a place, "" for none.
func (x *Index) Opened(file string, line, column int) string {
	for name, at := range x.via {
		if at := at.ModelPos(); at.File == file && at.Line == line && at.Column <= column && column <= at.EndColumn {
			return name
		}
	}
	return ""
}

// Broken names a file that has places which cannot be read, "" for none.
func (x *Index) Broken() string {
	for _, name := range slices.Sorted(maps.Keys(x.files)) {
		if len(x.files[name].source.errs) > 0 {
			return name
		}
	}
	return ""
}

// Taken finds what in the file that declares a name is called by another text, nil for nothing.
func (x *Index) Taken(name *Name, text string) *Name {
	for _, m := range x.list[name.Places[0].File] {
		if m.name != name && m.name.Text == text {
			return m.name
		}
	}
	return nil
}

// Declared lists what a file declares, in its order: the names on the outside, or those in one of
// them.
func (x *Index) Declared(file string, in *Name) []*Name {
	s := x.files[file]
	if in != nil {
		if len(in.symbol.inner) == 0 {
			return nil
		}
		s = in.symbol.inner[0]
	}
	var names []*Name
	if s != nil {
		for _, sym := range s.list {
			names = append(names, x.names[sym])
		}
	}
	return names
}

// Visible lists what can be named at a place after a path of names, from the inside out: "region" gives what
// is declared in the regions, and no path all that is seen from there.
func (x *Index) Visible(file string, line, column int, path ...string) []*Name {
	s := x.files[file]
	if s == nil {
		return nil
	}
	here := model.Pos{File: file, Line: line, Column: column}
	for inner := s; inner != nil; {
		s, inner = inner, nil
		for _, sym := range s.list {
			at := sym.decl.Extent().ModelPos()
			end := model.Pos{File: file, Line: at.EndLine, Column: at.EndColumn}
			if _, domain := sym.decl.(*syntax.Component); domain && len(sym.inner) > 0 && compare(at, here) < 0 && compare(here, end) < 0 {
				inner = sym.inner[0]
			}
		}
	}
	var names []*Name
	if len(path) == 0 {
		for ; s != nil; s = s.around {
			for _, sym := range s.list {
				names = append(names, x.names[sym])
			}
		}
		return names
	}
	segments := make([]syntax.Segment, len(path))
	for i, text := range path {
		segments[i].Text = text
	}
	sym, rest := s.declaration(segments)
	if sym == nil || len(rest) != 1 {
		return nil
	}
	if len(sym.inner) > 0 {
		return x.Declared("", x.names[sym])
	}
	for _, template := range sym.templates() {
		names = append(names, x.names[template])
	}
	return names
}
