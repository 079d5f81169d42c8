// Package declare fills the symbol table. It declares the names of a model and of the files that it uses, finds out
// which components are templates or failure domains, and sets the params. It reserves nodes, but creates no parts.
package declare

import (
	"nines/dsl/internal/resolve"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
)

// A Declarer holds the files that one load has declared, their size so far, and the overrides from outside the model.
type Declarer struct {
	*resolve.Resolver

	outsideSettings []*syntax.Setting          // the settings of Options.Set
	sharedFiles     map[string]*symbols.Symbol // by file name: the first `use` that shares the file; see isSharedUse

	// BeforeCopies holds the statements of each file before its services are copied, by the usedAs of desugar.
	BeforeCopies map[string][]syntax.Statement

	// Restate, if not nil, replaces the requirements of a file with those of an earlier version.
	Restate func(statements []syntax.Statement, usedAs string) []syntax.Statement

	innerStatements int  // the number of statements in all copies of domains and files
	Refused         bool // the model has too many parts to create any, so the remaining passes are skipped
}

// New returns a Declarer that adds its symbols to r.
func New(r *resolve.Resolver) *Declarer {
	return &Declarer{
		Resolver:     r,
		sharedFiles:  map[string]*symbols.Symbol{},
		BeforeCopies: map[string][]syntax.Statement{},
	}
}
