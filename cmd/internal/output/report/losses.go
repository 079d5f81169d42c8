package report

import (
	"fmt"
	"math"
	"slices"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/summary"
	"nines/model"
)

// A loss describes the events of one kind in which a standby or store loses writes.
type loss struct {
	Kind   model.LossKind `json:"kind" schema:"failover restore destruction"` // a destruction loses all data, because there is no backup
	Events *value         `json:"events,omitempty"`                           // the number of events per year; absent if it is not known
	Mean   *float64       `json:"mean,omitempty" schema:"amount"`             // the mean seconds of writes that an event loses; absent for a destruction
	Worst  *float64       `json:"worst,omitempty" schema:"amount"`            // the most seconds of writes that an event loses; absent for a destruction
}

// newLosses converts losses to their JSON form.
func newLosses(losses []model.WriteLoss) []loss {
	var out []loss
	for _, l := range losses {
		converted := loss{Kind: l.Kind, Mean: ifFinite(l.Mean()), Worst: ifFinite(l.Worst)}
		if l.Rate != nil {
			events := newValue(*l.Rate)
			converted.Events = &events
		}
		out = append(out, converted)
	}
	return out
}

// lossTables returns a table for each standby or store that can lose writes, and adds the rates to o.shownValues.
func (o *overview) lossTables() []layout.Block {
	var tables []layout.Block
	for i := range o.Results {
		res := &o.Results[i]
		statesLoss := func(q requirement) bool { return q.Name == res.Name && q.measure() == model.RPO }
		isRepeated := o.tight && slices.ContainsFunc(o.Requirements, statesLoss)
		if res.Losses == nil || isRepeated || !o.Complete && o.isUnlisted(res) {
			continue
		}
		t := layout.Block{Head: []string{chart.Clean(res.Name) + ": data loss", "EVENTS/YEAR", "AVERAGE", "WORST"}}
		for _, l := range res.Losses {
			events := "unknown"
			if l.Events != nil {
				rate := l.Events.toModel(model.LossEvents)
				events = quantity.Brief.InProse(rate)
				o.shownValues = append(o.shownValues, summary.Shown{Service: res.Name, Value: rate, Detail: quantity.Brief})
			}
			mean := lostText(orElse(l.Mean, math.Inf(1)))
			worst := lostText(orElse(l.Worst, math.Inf(1)))
			t.Rows = append(t.Rows, []string{"  " + string(l.Kind), events, mean, worst})
			if _, hasDurability := res.Measures[model.Durability]; hasDurability && l.Kind == model.RestoreLoss {
				t.Footnotes = []string{"The durability and the MTTDL count a restore as a loss of the data."}
			}
		}
		tables = append(tables, t)
	}
	return tables
}

// lossHeadlines returns a line for each standby or store whose RPO changes, and the direction of the changes.
func (d *Diff) lossHeadlines() (lines []string, overall trend) {
	rpoOf := func(m Measures) (seconds float64, known bool) {
		if v, finite := m[model.RPO]; finite {
			return v.Value, true
		}
		_, losesWrites := m[model.LossEvents]
		return math.Inf(1), losesWrites
	}
	for i := range d.Results {
		c := &d.Results[i]
		was, knownBefore := rpoOf(c.Before)
		is, knownAfter := rpoOf(c.After)
		if !knownBefore || !knownAfter || was == is {
			continue
		}
		change, direction := "less", better
		if is > was {
			change, direction = "more", worse
		}
		lines = append(lines,
			fmt.Sprintf("%s: can lose %s data (%s → %s)", chart.Clean(c.Name), change, lostText(was), lostText(is)))
		overall = max(overall, direction)
	}
	return lines, overall
}

// isUnlimitedLoss reports whether v is the RPO of a group that can lose all its data.
func isUnlimitedLoss(v model.Value) bool { return v.Measure == model.RPO && math.IsInf(v.Value, 1) }

// lostText writes an amount of lost writes, such as "6 h" or "all data".
func lostText(seconds float64) string {
	if math.IsInf(seconds, 1) {
		return "all data"
	}
	return quantity.Period(seconds)
}

// describeLoss describes the outcome of a requirement on the RPO that has a value, like measured.
func (w *verdictWriter) describeLoss() (text, amount string) {
	switch {
	case w.Value.Measure == model.WindowsMet:
		amount = w.distinctValue(*w.Value)
		return withUnit(amount, model.Met, w.Requirement.Window), amount
	case w.Loss == nil:
		return "no event loses data", ""
	case w.Loss.Kind == model.TotalLoss:
		return "all data can be lost", ""
	}
	amount = lostText(w.Loss.Worst)
	return "a " + string(w.Loss.Kind) + " can lose " + amount, amount
}

// lossDetails returns the lines that name the main cause of a missed requirement on the RPO, and what would help.
func (w *verdictWriter) lossDetails() []string {
	q := w.Requirement
	if w.Status != model.Fail || w.Loss == nil {
		return nil
	}
	var lines []string
	limit := q.Bound.P
	if q.Measure == model.WindowsMet {
		limit = q.Loss
		lines = append(lines,
			"must be met in "+quantity.ShortShare(q.Bound)+" of "+windowsName(q.Window),
			"main cause: a "+string(w.Loss.Kind)+" can lose "+lostText(w.Loss.Worst))
	}
	switch {
	case w.Loss.Kind == model.FailoverLoss:
		return append(lines, "to avoid that, reduce `lag` to "+lostText(limit))
	case limit == 0:
		return append(lines, "no fix, because no backup is frequent enough to lose nothing")
	case w.Loss.Kind == model.TotalLoss:
		return append(lines, "failures can destroy too many copies, and there is no `backup`")
	}
	return append(lines, "to avoid that, back up every "+lostText(limit))
}
