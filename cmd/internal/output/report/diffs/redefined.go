package diffs

import (
	"fmt"
	"slices"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/safe"
	"nines/model"
)

// This file keeps a diff from comparing values that mean different things. See judge.Redefinition.

const notComparable = "not comparable"

type redefinition struct {
	Measure string `json:"measure"` // the name of the measure
	Setting string `json:"setting"` // the setting that has changed its meaning: hours, up at, mission or currency
}

func (c *resultChange) setRedefined(judged *judge.Changes) {
	was, is := judged.Before.Result(c.Name), judged.After.Result(c.Name)
	if was == nil || is == nil {
		return
	}
	for _, m := range model.ResultMeasures() {
		if setting := judged.Redefinition(judge.Pair{Before: &was.Target, After: &is.Target}, m); setting != "" {
			c.Redefined = append(c.Redefined, redefinition{Measure: string(m), Setting: setting})
		}
	}
}

func (c *resultChange) isRedefined(m model.Measure) bool {
	return slices.ContainsFunc(c.Redefined, func(r redefinition) bool { return r.Measure == string(m) })
}

// redefinitionHeadlines warns if a new setting changes the meaning of a measure that the diff shows.
func (d *Diff) redefinitionHeadlines() []string {
	var settings, services []string
	for _, c := range d.Results {
		for _, r := range c.Redefined {
			m := model.Measure(r.Measure)
			if c.ViewOf == "" && (slices.Contains(d.mainMeasures(), m) || judge.IsMoney(m)) {
				settings = append(settings, `"`+safe.Text(r.Setting)+`"`)
				services = append(services, d.serviceLabel(c.Name))
			}
		}
	}
	if settings == nil {
		return nil
	}
	return []string{fmt.Sprintf("Some results of %s cannot be compared, because %s changed",
		lists.And(lists.Few(lists.Unique(services), 2)), lists.And(lists.Unique(settings)))}
}
