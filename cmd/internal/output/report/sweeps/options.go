package sweeps

import (
	"cmp"
	"slices"
	"strings"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/verdict"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// A pointVerdict says whether a service meets its requirements at one point of a sweep.
type pointVerdict struct {
	Name     string       `json:"name"`                                                 // the name of the service or system
	Status   model.Status `json:"status" schema:"status"`                               // the worst verdict on its requirements; in slo_verdicts, on its availability SLOs
	Goal     string       `json:"goal,omitempty" schema:"SLO requirement requirements"` // what the text calls these; absent in slo_verdicts
	Cheapest bool         `json:"cheapest,omitempty"`                                   // true for the point with the lowest cost, including downtime, that meets them and, except in slo_verdicts, misses no other requirement; absent if all points have the same running cost
}

func (v pointVerdict) goal() string { return cmp.Or(v.Goal, summary.SLOGoal) }

// setVerdicts copies the verdicts of the story to a point that has its results.
func (p *Point) setVerdicts(story summary.Story) {
	p.Requirements = newPointRequirements(story)
	slos := map[string]model.Status{}
	for _, v := range story.Verdicts {
		q := v.Requirement
		name := story.System.Targets[q.Target].Name
		if judge.IsSLO(story.System, q) {
			slos[name] = cmp.Or(slos[name], v.Status) // The worst comes first.
		}
	}
	for _, r := range p.Results {
		if own := story.About(r.Name); own.Status() != "" {
			p.Verdicts = append(p.Verdicts, pointVerdict{Name: r.Name, Status: own.Status(), Goal: own.Goal()})
		}
		if slos[r.Name] != "" {
			p.SLOs = append(p.SLOs, pointVerdict{Name: r.Name, Status: slos[r.Name]})
		}
	}
}

// verdicts returns the verdict on each service. A sweep that was saved before format 2.7 has only those on SLOs.
func (p Point) verdicts() []pointVerdict {
	if p.Verdicts == nil {
		return p.SLOs
	}
	return p.Verdicts
}

// verdictOn returns the verdict on a service. It is blank if the service has no requirement.
func (p Point) verdictOn(service string) *pointVerdict { return findVerdict(p.verdicts(), service) }

func findVerdict(list []pointVerdict, service string) *pointVerdict {
	for i := range list {
		if list[i].Name == service {
			return &list[i]
		}
	}
	return &pointVerdict{}
}

// pointsWith says which requirements have the given status at which points. It adds the values of those for which
// needsValue is true. needsValue may be nil.
func (s *Sweep) pointsWith(status model.Status, needsValue func(point int, q pointRequirement) bool) string {
	const maxValues = 3
	options := s.options(s.Lead)
	for i, p := range s.Points {
		for _, q := range p.Requirements {
			if needsValue != nil && q.Status == status && q.Measure != "" && needsValue(i, q) {
				options[i].SetValue(q.displayText(), q.Amount)
			}
		}
	}
	return verdict.Among(options, status, maxValues/max(1, len(s.Varied)))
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
		v := p.verdictOn(service)
		options[i] = summary.Option{Name: s.pointName(i), Status: v.Status, Goal: v.goal()}
		for _, q := range p.Requirements {
			options[i].AddVerdict(q.displayText(), q.Status)
		}
		for _, r := range p.Results {
			if r.Name == service {
				options[i].Result.Values = r.Measures.Values()
			}
		}
	}
	return options
}

// sloOptions is like options, but judges each point only by the availability SLOs of the service.
func (s *Sweep) sloOptions(service string) []summary.Option {
	var options []summary.Option
	for i, o := range s.options(service) {
		options = append(options, summary.Option{Status: findVerdict(s.Points[i].SLOs, service).Status, Result: o.Result})
	}
	return options
}

// MarkCheapest marks two points for each service: among its verdicts the cheapest without any miss, and among its
// verdicts on SLOs the cheapest that meets those. Call it after the last Add.
func (s *Sweep) MarkCheapest() {
	for _, v := range s.Points[0].Verdicts {
		if best := cheapestOf(s.options(v.Name)); best >= 0 {
			s.Points[best].verdictOn(v.Name).Cheapest = true
		}
	}
	for _, v := range s.Points[0].SLOs {
		if best := cheapestOf(s.sloOptions(v.Name)); best >= 0 {
			findVerdict(s.Points[best].SLOs, v.Name).Cheapest = true
		}
	}
}

// cheapestOf is like summary.CheapestOption, but also returns -1 if all options have the same running cost.
func cheapestOf(options []summary.Option) int {
	differs := func(o summary.Option) bool {
		return !quantity.Same(o.Amount(model.RunningCost), options[0].Amount(model.RunningCost))
	}
	if !slices.ContainsFunc(options, differs) {
		return -1
	}
	return summary.CheapestOption(options)
}

// cheapestPoint returns the index of the point that MarkCheapest has marked for a service, or -1.
func (s *Sweep) cheapestPoint(service string) int {
	return slices.IndexFunc(s.Points, func(p Point) bool { return p.verdictOn(service).Cheapest })
}
