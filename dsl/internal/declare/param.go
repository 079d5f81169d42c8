package declare

import (
	"fmt"
	"strings"

	"nines/dsl/internal/eval"
	"nines/dsl/internal/symbols"
	"nines/dsl/internal/units"
	"nines/dsl/syntax"
	"nines/model"
)

// declareInlineRange declares a param in s for the uncertainty range g, which is written inside a clause such as
// `repair 30m (10m to 90m)`. The param is named after place, a description of that clause. If the name is taken, it
// gets a number at the end.
func (dc *Declarer) declareInlineRange(s *symbols.Namespace, place string, g *syntax.Guess) {
	unique := place
	for n := 2; ; n++ {
		if _, taken := s.Names[unique]; !taken {
			break
		}
		unique = fmt.Sprintf("%s %d", place, n)
	}
	if dc.InlineRangeNames == nil {
		dc.InlineRangeNames = map[*syntax.Guess]string{}
	}
	dc.InlineRangeNames[g] = unique
	value := g.X
	if value == nil { // only the range is written
		value = &syntax.Call{
			Span: g.Span,
			Func: &syntax.Name{Span: g.Span, Text: eval.MedianFunc},
			Args: []syntax.Quantity{g.Range.Low, g.Range.High},
		}
	}
	name := &syntax.Name{Span: g.Span, Text: unique}
	dc.declare(s, symbols.ParamKind, name, &syntax.Param{Name: name, Value: value, Range: g.Range})
}

// SetParams evaluates every param and adds it to the system. It also checks all overrides, including those in
// scenarios that are not selected.
func (dc *Declarer) SetParams() {
	for sym := range dc.AllSymbols() {
		if sym.Kind != symbols.ParamKind {
			continue
		}
		if q := dc.EvalParam(sym); q.Valid() {
			dc.Sys.Params = append(dc.Sys.Params, dc.modelParam(sym, q))
		}
	}
	dc.checkOverrides()
}

// modelParam returns the entry of System.Params for the param sym, which has the given value.
func (dc *Declarer) modelParam(sym *symbols.Symbol, value units.Quantity) model.Param {
	p := sym.Param
	result := model.Param{Name: sym.FullName, Value: dc.ToFloat(value, p.Declared), Worth: value.String()}
	if hasRange := p.Low.Valid(); !hasRange {
		return result
	}
	result.Declared = model.Unindexed(sym.FullName) // the same name in all copies of a domain
	// Text is the value and its range as written, on one line.
	from, to := p.Declared.Extent().Pos.Offset, p.Bounds.EndPos.Offset
	written := sym.Space.File().Source.Text[from:to]
	result.Text = strings.Join(strings.Fields(string(written)), " ")
	result.Low = dc.ToFloat(p.Low, p.Declared)
	result.High = dc.ToFloat(p.High, p.Declared)
	return result
}
