package report

import (
	"slices"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// A headlineService is a service that the summary is about, with the facts that are needed to word its results.
type headlineService struct {
	Name         string   `json:"name"`                                 // the name of the service or system
	UpAt         float64  `json:"up_at,omitempty" schema:"probability"` // the share of requests that must succeed for the service to count as up
	ServiceHours bool     `json:"service_hours,omitempty"`              // true if only the time within the service hours counts
	RandomErrors bool     `json:"random_errors,omitempty"`              // some requests fail even when every component is up
	Repaired     bool     `json:"repaired,omitempty"`                   // true if the service depends on a component that is repaired
	Unrepaired   []string `json:"unrepaired,omitempty"`                 // the service's components that are never repaired
	NoRepairTime []string `json:"no_repair_time,omitempty"`             // the service's components that have an availability but no repair time
	Optional     []string `json:"optional,omitempty"`                   // those in unrepaired and no_repair_time that are only soft dependencies
	Unpriced     []string `json:"unpriced,omitempty"`                   // the components that the running cost leaves out
	Currency     string   `json:"currency,omitempty"`                   // the currency of the costs in the model
	OnlyMachines bool     `json:"only_machines,omitempty"`              // true if this is the lead or the only headline, and counts neither bad deploys nor failures of a whole service

	InstantFailover  string   `json:"instant_failover,omitempty"`  // the first failover that the service relies on and that takes no time, in words
	SoftDependencies []string `json:"soft_dependencies,omitempty"` // the dependencies that the service or its hard dependencies list as optional
}

func newHeadlineService(sys *model.System, t model.Target) headlineService {
	f := judge.FactsWithOptional(sys, t)
	hard := judge.FactsOf(sys, t)
	return headlineService{
		Optional:         without(slices.Concat(f.Unrepaired, f.NoRepairTime), slices.Concat(hard.Unrepaired, hard.NoRepairTime)),
		SoftDependencies: summary.SoftDependencies(sys, t),
		InstantFailover:  summary.InstantFailover(sys, t),
		Name:             t.Name,
		UpAt:             f.UpAt,
		ServiceHours:     f.ServiceHours,
		RandomErrors:     f.RandomErrors,
		Repaired:         f.Repaired,
		Unrepaired:       f.Unrepaired,
		NoRepairTime:     f.NoRepairTime,
		Unpriced:         f.Unpriced,
		Currency:         f.Currency,
	}
}

// serviceOf joins the facts in h with the result of that service.
func (r *Report) serviceOf(h headlineService) summary.Service {
	facts := judge.Facts{
		UpAt:         h.UpAt,
		ServiceHours: h.ServiceHours,
		RandomErrors: h.RandomErrors,
		Repaired:     h.Repaired,
		Unrepaired:   without(h.Unrepaired, h.Optional),
		NoRepairTime: without(h.NoRepairTime, h.Optional),
		Unpriced:     h.Unpriced,
		Currency:     h.Currency,
	}
	res := r.ResultOf(h.Name)
	return summary.Service{
		Result:   res.ToModel(),
		Facts:    facts,
		Optional: h.SoftDependencies,
		Instant:  h.InstantFailover,
		Assumed:  res.Assumed,
	}
}

// without returns the names that are not in others, or nil.
func without(names, others []string) []string {
	return lists.Filter(names, func(name string) bool { return !slices.Contains(others, name) })
}

// A summaryChoice says which services the default text output shows.
type summaryChoice struct {
	Lead     headlineService `json:"lead"`               // the service whose causes of downtime are shown
	Compares bool            `json:"compares,omitempty"` // true if the text starts with the table of services, and not with the lead
	Unlisted []string        `json:"unlisted,omitempty"` // the services that the table only counts

	Overloading []string `json:"overloading,omitempty"` // the main causes of the lead's downtime whose failure alone causes an overload; the first of several equal replicas represents them all
}

// SetSummary records which service leads, and which get no row in the table. Call it after SetHeadline.
func (r *Report) SetSummary(s summary.Subjects, results []model.Result) {
	lead := s.Lead
	if r.ResultOf(lead) == nil {
		return
	}
	r.Summary = &summaryChoice{Compares: s.Compares}
	if i := slices.IndexFunc(results, func(res model.Result) bool { return res.Target.Name == lead }); i >= 0 {
		r.Summary.Overloading = summary.Overloading(r.System, &results[i])
	}
	for _, t := range r.System.Targets {
		if t.Name == lead {
			r.Summary.Lead = newHeadlineService(r.System, t)
			r.Summary.Lead.OnlyMachines = summary.CountsOnlyMachines(r.System, t)
		}
		isUnlisted := !r.Selected && len(s.Displayed) > 0 && !slices.Contains(s.Displayed, t.Name)
		if isUnlisted && judge.ViewOf(r.System, t) == "" {
			r.Summary.Unlisted = append(r.Summary.Unlisted, t.Name)
		}
	}
}

// choice returns r.Summary. A result that was saved before format 2.5 has none, so its headline decides.
func (r *Report) choice() summaryChoice {
	switch {
	case r.Summary != nil:
		return *r.Summary
	case len(r.Headline) > 0:
		return summaryChoice{Lead: r.Headline[0], Compares: len(r.Headline) > 1}
	}
	return summaryChoice{}
}

// SetHeadline records which results the summary is about. Call it after SetResults. A report without a headline is
// written as complete tables.
func (r *Report) SetHeadline(chosen []string) {
	r.Headline = nil
	for _, t := range r.System.Targets { // the systems, services and stores
		res := r.ResultOf(t.Name)
		if res == nil {
			continue
		}
		// Some targets show only one aspect of another target, such as its long outages or the reads of a store.
		// Record which target that is.
		onlyLongOutages := t.Over > 0 // t counts only the outages that last longer than t.Over seconds
		if onlyLongOutages || t.Kind == model.StoreTarget {
			res.ViewOf = judge.ViewOf(r.System, t)
		}
		res.Component = judge.IsComponent(r.System, t.Name)
		if slices.Contains(chosen, t.Name) {
			h := newHeadlineService(r.System, t)
			h.OnlyMachines = len(chosen) == 1 && summary.CountsOnlyMachines(r.System, t)
			r.Headline = append(r.Headline, h)
		}
	}
	slices.SortFunc(r.Headline, func(a, b headlineService) int { return slices.Index(chosen, a.Name) - slices.Index(chosen, b.Name) })
	r.Mission = judge.HasMission(r.System)
	r.UncertainParams = summary.UncertainParams(r.System)
}

// CountsOnlyMachines is summary.CountsOnlyMachines for the named service.
func (r *Report) CountsOnlyMachines(name string) bool {
	return slices.ContainsFunc(r.System.Targets, func(t model.Target) bool {
		return t.Name == name && summary.CountsOnlyMachines(r.System, t)
	})
}

// IsAboutPeriod reports whether the user has asked about a period, or the model has a mission.
func (r *Report) IsAboutPeriod() bool { return r.Timed || r.Mission }

// HeadlineServices returns the services that the summary is about.
func (r *Report) HeadlineServices() []summary.Service {
	var services []summary.Service
	for _, h := range r.Headline {
		services = append(services, r.serviceOf(h))
	}
	return services
}

// InHeadline reports whether the summary is about the named service, alone or in a comparison.
func (r *Report) InHeadline(name string) bool {
	return slices.ContainsFunc(r.Headline, func(h headlineService) bool { return h.Name == name })
}

// leadsWith reports whether the output starts with the summary of the named service.
func (r *Report) leadsWith(name string) bool {
	choice := r.choice()
	return !choice.Compares && choice.Lead.Name == name
}
