package eval

import (
	"math/big"

	"nines/dsl/internal/rewrite"
	"nines/dsl/internal/symbols"
	"nines/dsl/internal/units"
	"nines/dsl/syntax"
	"nines/model"
)

// This file evaluates the params that hold hours of the week, as in `param cover = mon-fri 08:00-18:00`.

// evalParamValue evaluates the value of a param or of an override. Only these can be hours of the week.
func (v *Evaluator) evalParamValue(q syntax.Quantity) units.Quantity {
	hours, _ := q.(*syntax.Hours)
	switch q := q.(type) {
	case *syntax.Name:
		sym := v.Here.Lookup(q.Text)
		if sym != nil && sym.Kind == symbols.ParamKind && v.Find(q.Text, q.Span, symbols.ParamKind) != nil {
			return v.EvalParam(sym)
		}
		if v.IsUndeclared(q.Text) && q.Text != "daily" { // `daily` is a rate
			hours = syntax.AsHours(q)
		}
	case *syntax.Binary:
		if syntax.Written(q.X) == "24" && q.Op == "/" && syntax.Written(q.Y) == "7" {
			hours = syntax.AsHours(&syntax.Name{Span: q.Span, Text: units.AllWeek})
		}
	}
	if hours == nil {
		return v.Eval(q)
	}
	rewrite.WarnWholeDays(v.Reporter, hours)
	seconds := new(big.Rat).SetFloat64(hours.Week.Until(model.Week))
	return units.Quantity{Value: seconds, Dim: units.HoursDim, Hours: hours}
}

// EvalHours returns the hours of the week that h selects. It returns nil if h is nil, invalid or covers the whole week.
func (v *Evaluator) EvalHours(h *syntax.Hours) *model.Hours {
	if h != nil {
		h = v.writtenHours(h)
	}
	if h == nil || h.Week.Share() == 1 { // Share is the fraction of the week that is covered
		return nil
	}
	return &h.Week
}

// writtenHours returns the hours that h gives directly or through a param. It returns nil after an error.
func (v *Evaluator) writtenHours(h *syntax.Hours) *syntax.Hours {
	v.MarkUsed(h)
	name := h.Param
	if name == nil {
		return h
	}
	const example = "`mon-fri 08:00-18:00`"
	if v.IsUndeclared(name.Text) {
		d := v.Report("E021", name.Span, "`%s` is neither days and times, nor a declared param.", name.Text).
			Help("Write the days and times, such as %s, or declare a param with that value.", example)
		v.SuggestName(d, name.Text, v.Here.VisibleNames())
		return nil
	}
	value := v.evalParamValue(name)
	if value.Valid() && value.Hours == nil {
		v.Report("E031", name.Span, "Hours of the week are needed here, but `%s` is %s.", name.Text, value.Describe()).
			Help("Give the param days and times, such as %s. For the whole week, write `24/7`.", example)
	}
	return value.Hours
}
