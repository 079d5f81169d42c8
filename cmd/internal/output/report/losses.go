package report

import (
	"math"
	"slices"

	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/verdict"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// A loss describes the events of one kind in which a standby or store loses writes.
type loss struct {
	Kind   model.LossKind `json:"kind" schema:"failover restore destruction"` // a destruction loses all data, because there is no backup
	Events *MeasureValue  `json:"events,omitempty"`                           // the number of events per year; absent if it is not known
	Mean   *float64       `json:"mean,omitempty" schema:"amount"`             // the mean seconds of writes that an event loses; absent for a destruction
	Worst  *float64       `json:"worst,omitempty" schema:"amount"`            // the most seconds of writes that an event loses; absent for a destruction
}

// newLosses converts losses to their JSON form.
func newLosses(losses []model.WriteLoss) []loss {
	var out []loss
	for _, l := range losses {
		converted := loss{Kind: l.Kind, Mean: IfFinite(l.Mean()), Worst: IfFinite(l.Worst)}
		if l.Rate != nil {
			events := NewMeasureValue(*l.Rate)
			converted.Events = &events
		}
		out = append(out, converted)
	}
	return out
}

// LossTables returns a table for each standby or store that can lose writes, and the rates in them.
func (r *Report) LossTables() ([]layout.Block, []summary.Shown) {
	o := overview{Report: r}
	tables := o.lossTables()
	return tables, o.shownValues
}

// lossTables is like LossTables, and adds the rates to o.shownValues.
func (o *overview) lossTables() []layout.Block {
	var tables []layout.Block
	for i := range o.Results {
		res := &o.Results[i]
		statesLoss := func(q Requirement) bool { return q.Name == res.Name && q.ModelMeasure() == model.RPO }
		isRepeated := o.tight && slices.ContainsFunc(o.verdicts(), statesLoss)
		if res.Losses == nil || isRepeated || !o.Complete && o.isUnlisted(res) {
			continue
		}
		t := layout.Block{Head: []string{o.ServiceLabel(res.Name) + ": data loss", "EVENTS/YEAR", "AVERAGE", "WORST"}}
		for _, l := range res.Losses {
			events := "unknown"
			if l.Events != nil {
				rate := l.Events.toModel(model.LossEvents)
				events = quantity.Brief.InProse(rate)
				o.shownValues = append(o.shownValues, summary.Shown{Service: res.Name, Value: rate, Detail: quantity.Brief})
			}
			mean := verdict.LostText(OrElse(l.Mean, math.Inf(1)))
			worst := verdict.LostText(OrElse(l.Worst, math.Inf(1)))
			t.Rows = append(t.Rows, []string{"  " + string(l.Kind), events, mean, worst})
			if _, hasDurability := res.Measures[model.Durability]; hasDurability && l.Kind == model.RestoreLoss {
				t.Footnotes = []string{"The durability and the MTTDL count a restore as a loss of the data."}
			}
		}
		tables = append(tables, t)
	}
	return tables
}
