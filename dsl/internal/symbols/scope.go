package symbols

import (
	"fmt"
	"iter"

	"nines/dsl/internal/diag"
	"nines/dsl/syntax"
	"nines/model"
)

// A Scope holds all symbols of a model, and tracks the namespace in which names are currently looked up.
type Scope struct {
	*diag.Reporter
	Here             *Namespace      // where names are looked up
	Symbols          []*Symbol       // in file order, one copy of a domain after the other
	MaybeUnparsed    map[string]bool // names whose declarations may have syntax errors
	SpellingSearches int             // searches for misspelled names so far
}

// NewScope returns a Scope at the top level of the main file. It has the syntax errors of that file, and no symbols.
func NewScope(main *SourceFile) *Scope {
	return &Scope{
		Reporter:      diag.NewReporter(main.DiagFile()),
		Here:          &Namespace{Source: main},
		MaybeUnparsed: map[string]bool{},
	}
}

// IsUndeclared reports whether name is certainly not declared: it is not visible here, and no syntax error can have
// hidden its declaration.
func (s *Scope) IsUndeclared(name string) bool {
	return s.Here.Lookup(name) == nil && !s.MaybeUnparsed[name]
}

// Find looks up a name and marks its symbol as used. It returns nil if the name is ambiguous or undeclared. It reports
// an undeclared name at the given position, unless a syntax error may hide the declaration. The wanted kind only
// selects the help text; the caller must check the kind of the result.
func (s *Scope) Find(name string, at syntax.Span, wanted Kind) *Symbol {
	s.MarkUsed(at)
	sym := s.Here.Lookup(name)
	isAmbiguous := sym != nil && sym.Ambiguous
	mayBeHidden := sym == nil && s.MaybeUnparsed[name]
	switch {
	case isAmbiguous || mayBeHidden:
		s.FailWithoutMessage()
		return nil
	case sym == nil:
		s.reportUndeclared(name, at, wanted)
		return nil
	}
	sym.Used = true
	return sym
}

// DeclaredAt returns the position of the declaration of sym and a label for it, as arguments for Diagnostic.Related.
func (s *Scope) DeclaredAt(sym *Symbol) (model.Pos, string) {
	return s.Pos(sym.Name.Span), fmt.Sprintf("%s `%s` is declared here", sym.Kind, sym.Name.Text)
}

// EnterNamespace switches name lookup to the given namespace, and returns a function that switches it back.
func (s *Scope) EnterNamespace(in *Namespace) func() {
	was := s.Here
	s.Here = in
	return func() { s.Here = was }
}

// AllSymbols yields every symbol in file order. During each iteration, names are looked up in the symbol's namespace.
func (s *Scope) AllSymbols() iter.Seq[*Symbol] {
	return func(yield func(*Symbol) bool) {
		restoreNamespace := s.EnterNamespace(s.Here)
		defer restoreNamespace()
		for _, sym := range s.Symbols {
			s.Here = sym.Space
			if !yield(sym) {
				return
			}
		}
	}
}

// DeclaredAs is like AllSymbols, but yields only the symbols declared by a statement of type T, with that statement.
func DeclaredAs[T syntax.Statement](names *Scope) iter.Seq2[*Symbol, T] {
	return func(yield func(*Symbol, T) bool) {
		for sym := range names.AllSymbols() {
			if s, is := sym.Decl.(T); is && !yield(sym, s) {
				return
			}
		}
	}
}
