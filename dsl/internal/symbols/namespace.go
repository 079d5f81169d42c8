package symbols

import (
	"iter"
	"slices"

	"nines/dsl/internal/inspect"
	"nines/dsl/syntax"
	"nines/model"
)

// A Namespace holds the names declared in a file, or in one copy of a domain. A name is looked up in the namespace
// itself and then in its parents. The search stops at a file, so a file that `use` includes cannot see names outside
// it.
//
// An array such as `domain zone[3]` has three copies, which share one syntax tree. Each copy has its own symbols, and
// the compiler reads the tree once for each copy.
type Namespace struct {
	Parent  *Namespace     // nil for the main file
	Owner   *Symbol        // the domain or `use` that it belongs to; nil for the main file
	Index   int            // which copy of the owner it is, from 0
	Source  *SourceFile    // the file; nil for a domain
	Prefix  string         // the start of the full names in it, such as "region[2]."
	Names   map[string]int // indexes into Symbols; shared by all copies
	Symbols []*Symbol

	// Defaults for the services and systems of a file.
	UpAt    *syntax.UpAt
	Deploys *syntax.Deploys
}

// Lookup returns the symbol for a name in s or an enclosing namespace of the same file, or nil if there is none.
func (s *Namespace) Lookup(name string) *Symbol {
	for ; s != nil; s = s.Parent {
		if i, ok := s.Names[name]; ok {
			return s.Symbols[i]
		}
		if s.Source != nil {
			break
		}
	}
	return nil
}

// VisibleNames returns all names that Lookup can find from s, innermost first.
func (s *Namespace) VisibleNames() []string {
	var names []string
	for ; s != nil; s = s.Parent {
		for _, sym := range s.Symbols {
			names = append(names, sym.Name.Text)
		}
		if s.Source != nil { // the top level of a file; names outside it are not visible
			break
		}
	}
	return names
}

// Follow returns the symbol for each name in a dotted path, and stops at the first name that it cannot find. It
// ignores indexes, and looks into the first copy of each domain.
func (s *Namespace) Follow(path []syntax.Segment) []*Symbol {
	sym := s.Lookup(path[0].Text)
	if sym == nil {
		return nil
	}
	found := []*Symbol{sym}
	for _, next := range path[1:] {
		if len(sym.Contents) == 0 {
			break
		}
		i, ok := sym.Contents[0].Names[next.Text]
		if !ok {
			break
		}
		sym = sym.Contents[0].Symbols[i]
		found = append(found, sym)
	}
	return found
}

// LookupPath follows a dotted path through the declarations, and returns the last one that it reaches as sym. rest is
// the end of the path, beginning with the name of sym. For example, the path `region.web.pod` leads to the service web.
// pod is not a declaration but the name of its replicas, so sym is web and rest is `web.pod`.
//
// sym is nil if the first name is not declared, or if a domain on the path does not contain the next name.
func (s *Namespace) LookupPath(path []syntax.Segment) (sym *Symbol, rest []syntax.Segment) {
	found := s.Follow(path)
	n := len(found)
	if n == 0 {
		return nil, path
	}
	// If Follow stopped at a symbol with an inner namespace, such as a domain, the next name is missing from it.
	if n < len(path) && len(found[n-1].Contents) > 0 {
		return nil, path[n:]
	}
	return found[n-1], path[n-1:]
}

// LookupExact returns the symbol that the whole path refers to, ignoring indexes. It returns nil unless every name in
// the path is a declaration. For example, `web.pod` gives nil, because it refers to the replicas inside a service.
func (s *Namespace) LookupExact(path []syntax.Segment) *Symbol {
	found := s.Follow(path)
	if len(found) < len(path) {
		return nil
	}
	return found[len(found)-1]
}

// HomeDomain returns the innermost failure domain that contains everything declared in s, as an index into
// System.Parts. It returns model.None if there is none.
func (s *Namespace) HomeDomain() int {
	for home := range s.HomeDomains() {
		return home
	}
	return model.None
}

// HomeDomains yields the HomeDomain of s. If that is the place of a used file, the domains around the `use` follow.
func (s *Namespace) HomeDomains() iter.Seq[int] {
	return func(yield func(int) bool) {
		for in := s; in.Owner != nil; in = in.Parent {
			if in.Owner.Parts.Count > 0 { // the body of a domain, which has one part for each copy
				yield(in.Owner.Parts.First + in.Index)
				return
			}
			if in.Owner.Place != nil && !yield(in.Owner.Place.At(0)) {
				return
			}
		}
	}
}

// IsInDomain reports whether s has a HomeDomain other than one that only holds the copies of a service.
func (s *Namespace) IsInDomain() bool {
	for s.Owner != nil && s.Owner.CopiedName() != "" && s.Owner.Place == nil {
		s = s.Parent
	}
	return s.HomeDomain() != model.None
}

// File returns the namespace of the file that contains s, which may be s itself.
func (s *Namespace) File() *Namespace {
	for s.Source == nil {
		s = s.Parent
	}
	return s
}

// A ScopedStatement is a statement with the namespace in which its names are looked up.
type ScopedStatement struct {
	syntax.Statement
	In *Namespace
}

// CloneSymbols gives s a new symbol for each declaration in first, the namespace of the first member of its array.
func (s *Namespace) CloneSymbols(first *Namespace) {
	copies := make([]Symbol, len(first.Symbols)) // one allocation for all of them
	s.Names = first.Names
	s.Symbols = make([]*Symbol, len(first.Symbols))
	for i, sym := range first.Symbols {
		// The copies share Usage, which records how the declaration is referred to.
		copies[i] = Symbol{Kind: sym.Kind, Name: sym.Name, Decl: sym.Decl, Usage: sym.Usage}
		s.Symbols[i] = &copies[i]
	}
}

// InnermostAt returns the namespace of the innermost domain in s whose declaration contains pos, or s if there is none.
func (s *Namespace) InnermostAt(pos model.Pos) *Namespace {
	for _, sym := range slices.Backward(s.Symbols) {
		if !inspect.IsComponent(sym.Decl) || len(sym.Contents) == 0 {
			continue
		}
		start := sym.Decl.Extent().ModelPos()
		end := model.Pos{File: pos.File, Line: start.EndLine, Column: start.EndColumn}
		if ComparePos(start, pos) < 0 && ComparePos(pos, end) < 0 {
			return sym.Contents[0].InnermostAt(pos)
		}
	}
	return s
}
