package eval

import (
	"math/big"

	"nines/dsl/internal/diag"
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
	v.warnWholeDays(hours)
	seconds := new(big.Rat).SetFloat64(hours.Week.Until(model.Week))
	return units.Quantity{Value: seconds, Dim: units.HoursDim, Hours: hours}
}

// A Timing says when things happen that a model gives no time for. The zero value is the usual reading.
type Timing struct {
	Start         float64               // the time of the week at which a period starts, in seconds
	DeployFactors map[model.Pos]float64 // by `deploys` clause: a factor for its rate
	FirstRounds   map[model.Pos]float64 // by maintenance: the time of the week at which one of its rounds is due
}

// EvalHours returns the hours of the week that h selects. It returns nil if h is nil, invalid or covers the whole week.
func (v *Evaluator) EvalHours(h *syntax.Hours) *model.Hours {
	if h != nil {
		h = v.writtenHours(h)
	}
	if h == nil || h.Week.Share() == 1 { // Share is the fraction of the week that is covered
		return nil
	}
	return h.Week.From(v.Timing.Start)
}

// writtenHours returns the hours that h gives directly or through a param. It returns nil after an error.
func (v *Evaluator) writtenHours(h *syntax.Hours) *syntax.Hours {
	v.MarkUsed(h)
	name := h.Param
	if name == nil {
		v.warnWholeDays(h)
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

// warnWholeDays warns about hours such as `sat, sun 10:00-16:00`, in which the times do not apply to the first day.
func (v *Evaluator) warnWholeDays(h *syntax.Hours) {
	if h.WholeDays == "" {
		return
	}
	v.Report("W170", h.Span,
		"These hours include all of `%s`, because times apply only to the days directly before them.", h.WholeDays).
		Help("Give each item its own times. For the whole day, write `%s 00:00-24:00`.", h.WholeDays).
		MayMean(diag.DaysBeforeTimes, model.Edit{At: v.Pos(h.Span), Text: h.EachDay})
}
