package sweeps

import (
	"slices"
	"strings"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/plots"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/safe"
	"nines/model"
)

// Chart draws a measure of the sweep against its first param. With two params, it shows only one service: the first
// whose verdict they change, or else the main one among those that they affect.
func (s *Sweep) Chart() *chart.Curves {
	s = s.asDrawn()
	whole := s
	measure := s.drawnMeasure()
	if measured := s.servicesWith(measure); s.choosesMeasures() && len(measured) > 0 {
		s = s.withOnly(measured)
	}
	services, unaffected := s.shownServices(s.changesVerdictOf, measure)
	services = lists.Unique(slices.Concat(lists.Filter(services, s.changesVerdictOf), services))
	if len(s.Varied) > 1 {
		services = services[:1]
		unaffected = nil
	}
	drawn := plots.Sweep{
		Design:          plots.Design{Source: s.Phrases(), System: s.System},
		Measure:         measure,
		Currency:        s.pooled().Currency(),
		Note:            strings.Join(lists.WithoutEmpty(s.countingNote(measure), s.lifeNote(measure), s.unaffectedNote(unaffected)), " "),
		VariesThreshold: s.variesThreshold,
	}
	for _, v := range s.Varied {
		drawn.Params = append(drawn.Params, plots.SweptParam{Name: v.Name, Written: v.Written, Axis: v.Axis, Places: v.Places})
	}
	for _, name := range services {
		service := plots.SweptService{Name: name, Options: s.options(name), Cheapest: s.cheapestPoint(name)}
		drawn.Services = append(drawn.Services, service)
	}
	g := drawn.Chart()
	isUndrawn := func(point int, q pointRequirement) bool {
		isDrawn := func(r report.Result) bool {
			v, _ := r.Measures.Find(measure)
			return slices.Contains(services, r.Name) && q.isAbout(r.Name) && q.hasValue(v)
		}
		return !slices.ContainsFunc(s.Points[point].Results, isDrawn)
	}
	var shown []summary.Shown
	for _, p := range s.Points {
		for _, r := range p.Results {
			if v, known := r.Measures.Find(measure); known && slices.Contains(services, r.Name) {
				shown = append(shown, summary.Shown{Service: r.Name, Value: v})
			}
		}
	}
	doubt := safe.Text(summary.AssumptionOf(shown)) + " " + whole.pointsWith(model.Undecided, isUndrawn)
	g.SetVerdicts(whole.pointsWith(model.Fail, isUndrawn), strings.TrimSpace(doubt))
	return g
}

// asDrawn is asShown for the chart, which has room only for the measure that is missed.
func (s *Sweep) asDrawn() *Sweep {
	if s.missesOtherLimit {
		return s.asShown()
	}
	return s.asShown().withDurability()
}

// drawnMeasure returns the first measure. If nines has chosen the measures, it skips those that no service with a changing
// verdict has.
func (s *Sweep) drawnMeasure() model.Measure {
	if s.choosesMeasures() {
		for _, m := range s.Measures {
			if slices.ContainsFunc(s.servicesWith(m), s.changesVerdictOf) {
				return m
			}
		}
	}
	return s.Measures[0]
}

// choosesMeasures reports whether the story has changed the default measures.
func (s *Sweep) choosesMeasures() bool { return s.Columns != nil || s.hasDurabilities() }
