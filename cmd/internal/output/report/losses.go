package report

import (
	"fmt"
	"math"
	"slices"

	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/verdict"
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
		t := layout.Block{Head: []string{o.serviceLabel(res.Name) + ": data loss", "EVENTS/YEAR", "AVERAGE", "WORST"}}
		for _, l := range res.Losses {
			events := "unknown"
			if l.Events != nil {
				rate := l.Events.toModel(model.LossEvents)
				events = quantity.Brief.InProse(rate)
				o.shownValues = append(o.shownValues, summary.Shown{Service: res.Name, Value: rate, Detail: quantity.Brief})
			}
			mean := verdict.LostText(orElse(l.Mean, math.Inf(1)))
			worst := verdict.LostText(orElse(l.Worst, math.Inf(1)))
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
			fmt.Sprintf("%s: can lose %s data (%s → %s)",
				d.serviceLabel(c.Name), change, verdict.LostText(was), verdict.LostText(is)))
		overall = max(overall, direction)
	}
	return lines, overall
}

// isUnlimitedLoss reports whether v is the RPO of a group that can lose all its data.
func isUnlimitedLoss(v model.Value) bool { return v.Measure == model.RPO && math.IsInf(v.Value, 1) }
