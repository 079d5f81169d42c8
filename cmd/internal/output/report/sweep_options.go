package report

import (
	"slices"
	"strings"

	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/summary"
	"nines/model"
)

// A pointVerdict says whether a service meets its availability SLOs at one point of a sweep.
type pointVerdict struct {
	Name     string       `json:"name"`                   // the name of the service or system
	Status   model.Status `json:"status" schema:"status"` // the worst verdict on its availability SLOs
	Cheapest bool         `json:"cheapest,omitempty"`     // true for the point with the lowest cost, including downtime, that meets the SLOs; absent if all points have the same running cost
}

// verdictOn returns the verdict on a service. It is blank if the service has no SLO.
func (p Point) verdictOn(service string) *pointVerdict {
	for i := range p.Verdicts {
		if p.Verdicts[i].Name == service {
			return &p.Verdicts[i]
		}
	}
	return &pointVerdict{}
}

// pointName returns the values of the params at a point, as in "pods = 3 and zones = 2".
func (s *Sweep) pointName(point int) string {
	var assignments []string
	for k, i := range s.Choice(point) {
		assignments = append(assignments, s.Varied[k].Name+" = "+s.Varied[k].Written[i])
	}
	return strings.Join(assignments, " and ")
}

// options returns each point as an option for a service.
func (s *Sweep) options(service string) []summary.Option {
	options := make([]summary.Option, len(s.Points))
	for i, p := range s.Points {
		options[i] = summary.Option{Name: s.pointName(i), Status: p.verdictOn(service).Status}
		for _, r := range p.Results {
			if r.Name == service {
				options[i].Result.Values = r.Measures.values()
			}
		}
	}
	return options
}

// MarkCheapest marks the cheapest point at which each service meets its SLOs, unless the params have no effect on the
// running cost. Call it after the last Add.
func (s *Sweep) MarkCheapest() {
	for _, v := range s.Points[0].Verdicts {
		options := s.options(v.Name)
		differs := func(o summary.Option) bool {
			return !quantity.Same(o.Amount(model.RunningCost), options[0].Amount(model.RunningCost))
		}
		if best := summary.CheapestOption(options); best >= 0 && slices.ContainsFunc(options, differs) {
			s.Points[best].verdictOn(v.Name).Cheapest = true
		}
	}
}

// cheapestPoint returns the index of the point that MarkCheapest has marked for a service, or -1.
func (s *Sweep) cheapestPoint(service string) int {
	return slices.IndexFunc(s.Points, func(p Point) bool { return p.verdictOn(service).Cheapest })
}
