package sweeps

import (
	"maps"
	"slices"

	"nines/cmd/internal/output/report"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// ShowDurability makes the table and the chart lead with the durability of a store. The CSV and JSON keep their measures.
// byPoint has the results of the services that have one at each point. Call it after ShowOutages.
func (s *Sweep) ShowDurability(byPoint [][]model.Result) {
	canLoseData := func(r model.Result) bool { // so that the chart has a point on its scale of nines
		loss, _ := r.Find(model.DataLoss)
		return r.Target.Name == s.Subjects.Lead && loss.Value > 0 && loss.Value < 1
	}
	if !slices.ContainsFunc(slices.Concat(byPoint...), canLoseData) {
		return
	}
	for _, results := range byPoint {
		s.durabilities = append(s.durabilities, report.NewResults(results))
	}
}

// withDurability returns a sweep whose first measure is the durability from ShowDurability, over the mission if a result
// has that value. It has no bare nines, which readers would take for nines of durability.
func (s *Sweep) withDurability() *Sweep {
	if s.durabilities == nil {
		return s
	}
	shown := *s
	isKept := func(m model.Measure) bool { return m != model.Nines }
	shown.Measures = slices.Insert(lists.Filter(s.Measures, isKept), 0, model.Durability)
	if s.missedMeasure == model.Durability {
		shown.missedMeasure = ""
	}
	shown.Points = slices.Clone(s.Points)
	hasMission := slices.ContainsFunc(slices.Concat(s.durabilities...), func(r report.Result) bool {
		return r.MissionDurability != nil
	})
	for i, durable := range s.durabilities {
		results := slices.Clone(s.Points[i].Results)
		for _, store := range durable {
			r := &results[slices.IndexFunc(results, func(r report.Result) bool { return r.Name == store.Name })]
			r.Measures = maps.Clone(r.Measures)
			v, known := store.Measures[model.Durability]
			if store.MissionDurability != nil {
				v = *store.MissionDurability
			} else if hasMission { // Other rows have another period.
				v.At = model.Year
			}
			if known {
				r.Measures[model.Durability] = v
			}
		}
		shown.Points[i].Results = results
	}
	return &shown
}
