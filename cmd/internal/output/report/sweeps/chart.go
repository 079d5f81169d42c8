package sweeps

import (
	"strings"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/plots"
	"nines/model"
)

// Chart draws the first measure of the sweep against its first param. With two params, it shows only the main service
// among those that they affect.
func (s *Sweep) Chart() *chart.Curves {
	s = s.asShown()
	misses := s.misses()
	undecided := s.pointsWith(model.Undecided)
	if measured := s.servicesWith(s.Measures[0]); s.Columns != nil && len(measured) > 0 {
		s = s.withOnly(measured)
	}
	services, unaffected := s.shownServices(s.Measures[0])
	if len(s.Varied) > 1 {
		services = services[:1]
		unaffected = nil
	}
	drawn := plots.Sweep{
		Design:          plots.Design{Source: s.Phrases(), System: s.System},
		Measure:         s.Measures[0],
		Currency:        s.pooled().Currency(),
		Note:            strings.TrimSpace(s.countingNote(s.Measures[0]) + " " + s.unaffectedNote(unaffected)),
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
