package syntax

import (
	"strings"

	"github.com/alecthomas/participle/v2/lexer"
)

// threshold reads other words for "counting outages over 5m", and gives the error that leads there; nil if none come next. Early ones
// stand before the bound.
func (r *reader) threshold(early bool) *Error {
	here, start := r.MakeCheckpoint(), r.Peek().Pos
	skip := func(words string) bool {
		is := fits(*r.Peek(), words)
		if is {
			r.Next()
		}
		return is
	}
	sides := "over above longer"
	if skip("ignore ignoring exclude excluding except without") {
		sides = "under below shorter"
	}
	for skip("count counting only outages downtime") {
	}
	if skip(sides) {
		skip("than")
		if length, err := r.quantity(); err == nil {
			words := "counting outages over " + text(length)
			e := problem(r.span(start), codeUnexpected, "expected %s after the bound, got other words or another order", quote("counting outages over"))
			e.Help, e.Edit = "write it as in require s.downtime <= 1h/y "+words, Edit{r.span(start), words}
			if early {
				e.Edit = Edit{}
				if op := *r.Peek(); skip(">= <= > <") {
					if bound, err := r.quantity(); err == nil {
						e.Edit = Edit{r.span(start), strings.Join([]string{op.Value, text(bound), words}, " ")}
					}
				}
			}
			return e
		}
	}
	r.LoadCheckpoint(here)
	return nil
}

// lateThreshold returns the threshold behind a comparison that was read from a place on. Where that failed it may begin with "counting".
func (r *reader) lateThreshold(from lexer.Checkpoint, failed bool) *Error {
	if !failed {
		return r.threshold(false)
	}
	here := r.MakeCheckpoint()
	r.LoadCheckpoint(from)
	for line := r.Peek().Pos.Line; r.Peek().Pos.Line == line && !r.Peek().EOF(); r.Next() {
		if r.is("counting") {
			if e := r.threshold(false); e != nil {
				return e
			}
			break
		}
	}
	r.LoadCheckpoint(here)
	return nil
}
