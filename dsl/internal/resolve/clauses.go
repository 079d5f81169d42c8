package resolve

import (
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// AtMostOne returns the first clause of type T in the component or service sym, or nil if there is none. It reports
// each further one as a duplicate. The argument keyword names the clause in that message.
func AtMostOne[T syntax.Clause](r *Resolver, sym *symbols.Symbol, keyword string) (first T) {
	for i, c := range syntax.OfType[T](sym.Clauses()) {
		if i == 0 {
			first = c
			continue
		}
		r.Report("E055", c.Extent(), "The %s `%s` has more than one `%s` setting.", sym.Kind, sym.Name.Text, keyword).
			Related(r.Pos(first.Extent()), "the first one is here").
			Help("Keep only one of them.")
	}
	return first
}

// PosOf returns the position of a setting, or the zero position if it is nil.
func (r *Resolver) PosOf(setting syntax.Node) model.Pos {
	if setting == nil {
		return model.Pos{}
	}
	return r.Pos(setting.Extent())
}
