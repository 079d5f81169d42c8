package sweeps

import (
	"slices"
	"strings"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/plots"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// Chart draws a measure of the sweep against its first param. With two params, it shows only one service: the first
// whose verdict they change, or else the main one among those that they affect.
func (s *Sweep) Chart() *chart.Curves {
	s = s.asShown()
	if !s.missesOtherLimit { // A chart has room only for the measure that is missed.
		s = s.withDurability()
	}
	misses := s.misses()
	undecided := s.pointsWith(model.Undecided)
	measure := s.drawnMeasure()
	if measured := s.servicesWith(measure); (s.Columns != nil || s.durabilities != nil) && len(measured) > 0 {
		s = s.withOnly(measured)
	}
	services, unaffected := s.shownServices(measure)
	services = lists.Unique(slices.Concat(lists.Filter(services, s.changesVerdictOf), services))
	if len(s.Varied) > 1 {
		services = services[:1]
		unaffected = nil
	}
	drawn := plots.Sweep{
		Design:          plots.Design{Source: s.Phrases(), System: s.System},
		Measure:         measure,
		Currency:        s.pooled().Currency(),
		Note:            strings.TrimSpace(s.countingNote(measure) + " " + s.unaffectedNote(unaffected)),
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
	g.SetVerdicts(misses, undecided)
	return g
}

// drawnMeasure returns the first measure. If nines has chosen the measures, it skips those that no service with a changing
// verdict has.
func (s *Sweep) drawnMeasure() model.Measure {
	if s.Columns != nil || s.durabilities != nil {
		for _, m := range s.Measures {
			if slices.ContainsFunc(s.servicesWith(m), s.changesVerdictOf) {
				return m
			}
		}
	}
	return s.Measures[0]
}
