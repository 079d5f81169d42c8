package declare

import (
	"nines/dsl/internal/rewrite"
	"nines/dsl/syntax"
)

// Desugar returns the statements of a file with shorthand rewritten into the core forms that the builder reads.
//
// usedAs is the full name of the `use` of the file, without indexes. It is "" for the main file.
func (b *Declarer) Desugar(file *syntax.File, usedAs string) []syntax.Statement {
	statements, copied := rewrite.Shorthand(b.Reporter, file)
	b.BeforeCopies[usedAs] = statements
	if b.Restate != nil {
		statements = b.Restate(statements, usedAs)
	}
	return rewrite.Copies(b.Reporter, statements, copied)
}
