package sweeps

import (
	"slices"

	"nines/cmd/internal/output/report"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/safe"
	"nines/model"
)

// shownServices returns the services for a table or a chart of some measures, and the main services that it leaves out
// because the params affect neither those measures nor what isAffected looks at. A sweep that was read from JSON shows all
// its services.
func (s *Sweep) shownServices(isAffected func(service string) bool, measures ...model.Measure) (shown, unaffected []string) {
	evaluated, differs := s.compareServices(measures)
	if s.Complete || s.System == nil {
		main := lists.Filter(s.Subjects.Services, func(name string) bool { return slices.Contains(evaluated, name) })
		return lists.Unique(append(main, evaluated...)), nil
	}
	return s.Subjects.Swept(evaluated, func(name string) bool { return differs[name] || isAffected(name) })
}

// compareServices returns the services that have results, and those that lack a point or vary in some measures.
func (s *Sweep) compareServices(measures []model.Measure) (evaluated []string, differs map[string]bool) {
	differs = map[string]bool{}
	for _, all := range lists.Group(s.pooled().Results, func(r report.Result) string { return r.Name }) {
		isOther := func(r report.Result) bool { return !sameValues(r.Measures, all[0].Measures, measures) }
		evaluated = append(evaluated, all[0].Name)
		differs[all[0].Name] = len(all) < len(s.Points) || slices.ContainsFunc(all, isOther)
	}
	return evaluated, differs
}

// AffectsMain reports whether the params affect a main service in the table, and in the chart if there is one. Neither shows
// another service then.
func (s *Sweep) AffectsMain(hasChart bool) bool {
	affects := func(s *Sweep, isAffected func(service string) bool, measures ...model.Measure) bool {
		_, differs := s.compareServices(measures)
		return slices.ContainsFunc(s.Subjects.Services, func(name string) bool { return differs[name] || isAffected(name) })
	}
	table, drawn := s.asShown().withDurability(), s.asDrawn()
	return affects(table, table.changesValuesOf, table.Measures...) &&
		(!hasChart || affects(drawn, drawn.changesVerdictOf, drawn.drawnMeasure()))
}

// changesVerdictOf reports whether a service has different verdicts at different points.
func (s *Sweep) changesVerdictOf(service string) bool {
	first := s.Points[0].verdictOn(service).Status
	return slices.ContainsFunc(s.Points, func(p Point) bool { return p.verdictOn(service).Status != first })
}

// changesValuesOf reports whether a requirement of a service has different verdicts or values at different points.
func (s *Sweep) changesValuesOf(service string) bool {
	for _, p := range s.Points {
		for _, q := range p.Requirements {
			differs := func(first pointRequirement) bool { return first.isSame(q) && first.Amount != q.Amount }
			if q.isAbout(service) && slices.ContainsFunc(s.Points[0].Requirements, differs) {
				return true
			}
		}
	}
	return s.changesVerdictOf(service)
}

// servicesWith returns the services that have a value of m at some point.
func (s *Sweep) servicesWith(m model.Measure) (names []string) {
	for _, r := range s.pooled().Results {
		if _, known := r.Measures[m]; known {
			names = append(names, r.Name)
		}
	}
	return lists.Unique(names)
}

// sameValues reports whether two results agree in some measures, apart from rounding errors. The points of a sweep share
// one simulation of a service that is the same in all of them, so its values agree too.
func sameValues(a, b report.Measures, measures []model.Measure) bool {
	for _, m := range measures {
		x, hasX := a.Find(m)
		y, hasY := b.Find(m)
		if m.NearOne() {
			x, y = x.Not(), y.Not()
		}
		isSame := x.Value == y.Value || quantity.Finite(y.Value) && quantity.Same(x.Value, y.Value)
		if hasX != hasY || !isSame {
			return false
		}
	}
	return true
}

// unaffectedNote returns a sentence on the services that the params do not affect, or "" if there are none.
func (s *Sweep) unaffectedNote(services []string) string {
	if len(services) == 0 {
		return ""
	}
	names := s.pooled().Names()
	var phrases []string
	for _, name := range services {
		phrases = append(phrases, names.Phrase(name))
	}
	return "Not affected: " + safe.Text(lists.And(lists.Few(phrases, report.MaxNames))) + "."
}

// withOnly returns a copy of s that has only the named services, in their order.
func (s *Sweep) withOnly(services []string) *Sweep {
	only := *s
	only.Points = nil
	for _, p := range s.Points {
		p.Results = lists.Filter(p.Results, func(r report.Result) bool { return slices.Contains(services, r.Name) })
		slices.SortFunc(p.Results, func(a, b report.Result) int {
			return slices.Index(services, a.Name) - slices.Index(services, b.Name)
		})
		p.Verdicts = lists.Filter(p.verdicts(), func(v pointVerdict) bool { return slices.Contains(services, v.Name) })
		p.SLOs = nil
		only.Points = append(only.Points, p)
	}
	return &only
}
