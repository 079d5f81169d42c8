package cmd

import (
	"fmt"
	"slices"

	"nines/cmd/internal/answer"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/quantity"
	"nines/model"
	"nines/model/analytic"
	"nines/montecarlo"
)

const (
	firstYearRatio    = 1.5       // between first year and long run, from which there is a note
	firstYearEvents   = 2_000_000 // that are simulated at most
	maxFirstYearNotes = 3         // targets that get a note
)

// firstYearNotes points out targets whose first year differs much from the long run, because parts that age all start
// as new.
func (p *program) firstYearNotes(sys *model.System, results []model.Result, seed uint64) (notes []model.Diagnostic) {
	if sys.Mission < model.Year { // the first year is beyond the mission
		return nil
	}
	ages := sys.Ageing(lists.Map(results, func(r model.Result) model.Target { return r.Target }))
	first, open := map[string]model.Value{}, []string(nil)
	take := func(results []model.Result) {
		for i := range results {
			if v, known := results[i].Find(model.IntervalAvailability); known && v.At == model.Year && (v.Bounded || v.Method == model.Exact) && !answer.Unranged(v) {
				first[results[i].Target.Name] = v.Not()
			}
		}
		open = slices.DeleteFunc(open, func(name string) bool { _, known := first[name]; return known })
	}
	ageing := lists.Filter(results, func(r model.Result) bool {
		u, known := r.Find(model.Unavailability)
		return known && u.Value > 0 && !quantity.Loose(u) && !answer.Unranged(u) && r.Target.Over == 0 && ages[r.Target.Name]
	})
	open = lists.Map(ageing, func(r model.Result) string { return r.Target.Name })
	measures := []model.Measure{model.IntervalAvailability}
	if take(ageing); len(open) > 0 {
		found, _, _ := analytic.Evaluate(p.ctx, sys, analytic.Options{At: model.Year, Targets: open, Measures: measures, Work: answer.Work(sys) / 4})
		take(found)
	}
	if len(open) > 0 {
		if found, err := montecarlo.Simulate(p.ctx, sys, montecarlo.Options{
			At: model.Year, Targets: open, Measures: measures, Until: 0.02, Events: firstYearEvents, Seed: seed,
		}); err == nil {
			take(found.Results)
		}
	}
	for _, r := range ageing {
		u, _ := r.Find(model.Unavailability)
		v, known := first[r.Target.Name]
		low, high := boundsOf(v)
		leastAverage, mostAverage := boundsOf(u)
		worse := low >= firstYearRatio*mostAverage
		better := firstYearRatio*high <= leastAverage
		if len(notes) == maxFirstYearNotes || !known || !worse && !better {
			continue
		}
		year := r.Target.Year()
		amount := quantity.ProseDuration(v.Value * year)
		switch loose := v.Bounded && high > quantity.LooseRatio*low; {
		case loose && worse:
			amount = "at least " + quantity.ProseDuration(low*year)
		case loose:
			amount = "at most " + quantity.ProseDuration(high*year)
		case v.Method != model.Exact:
			amount = "about " + amount
		}
		notes = append(notes, model.Diagnostic{
			Severity: model.Note, Code: "N227", Pos: r.Target.Pos,
			Summary: fmt.Sprintf("The first year of %s has %s of downtime, against %s per year on long-run average: its components age, and all of them start new.",
				r.Target.Name, amount, quantity.ProseDuration(u.Value*year)),
			Help: "To set an SLO for the first year, write `require " + r.Target.Name + ".interval_availability(1y) >= 99.9%`.",
		})
	}
	return notes
}

// boundsOf returns the bounds of v, or its value twice if it has none.
func boundsOf(v model.Value) (low, high float64) {
	if v.Bounded {
		return v.Low, v.High
	}
	return v.Value, v.Value
}
