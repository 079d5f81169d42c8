package verdict

import (
	"math"

	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// LostText writes an amount of lost writes, such as "6 h" or "all data".
func LostText(seconds float64) string {
	if math.IsInf(seconds, 1) {
		return "all data"
	}
	return quantity.Period(seconds)
}

// describeLoss describes the outcome of a requirement on the RPO that has a value, like measured.
func (w *Writer) describeLoss() (text, amount string) {
	switch {
	case w.Value.Measure == model.WindowsMet:
		amount = w.distinctValue(*w.Value)
		return WithUnit(amount, model.Met, w.Requirement.Window), amount
	case w.Loss == nil:
		return "no event loses data", ""
	case w.Loss.Kind == model.TotalLoss:
		return "all data can be lost", ""
	}
	amount = LostText(w.Loss.Worst)
	return "a " + string(w.Loss.Kind) + " can lose " + amount, amount
}

// lossDetails returns the lines that name the main cause of a missed requirement on the RPO, and what would help.
func (w *Writer) lossDetails() []string {
	q := w.Requirement
	if w.Status != model.Fail || w.Loss == nil {
		return nil
	}
	var lines []string
	limit := q.Bound.P
	if q.Measure == model.WindowsMet {
		limit = q.Loss
		lines = append(lines,
			"must be met in "+quantity.ShortShare(q.Bound)+" of "+WindowsName(q.Window),
			"main cause: a "+string(w.Loss.Kind)+" can lose "+LostText(w.Loss.Worst))
	}
	switch {
	case w.Wanted > 0 && w.Loss.Worst <= limit: // only other values of the params miss it, perhaps by another kind of loss
		return lines
	case w.Loss.Kind == model.FailoverLoss:
		return append(lines, "to avoid that, reduce `lag` to "+LostText(limit))
	case limit == 0:
		return append(lines, "no fix, because no backup is frequent enough to lose nothing")
	case w.Loss.Kind == model.TotalLoss:
		return append(lines, "failures can destroy too many copies, and there is no `backup`")
	}
	return append(lines, "to avoid that, back up every "+LostText(limit))
}
