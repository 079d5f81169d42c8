package summary

import (
	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// A Service is the result for a service, system or store, with the facts that are needed to explain it.
type Service struct {
	model.Result
	judge.Facts
	Optional []string        // see SoftDependencies
	Instant  string          // see InstantFailover
	Assumed  *AssumedOutages // may be nil

	tooWide       []model.Value // the values that were removed from Result, because their ranges tell nothing
	wholeDowntime model.Value   // before model.Value.AsPrinted
}

// asPrinted returns a copy of the service with its values as they are printed, and without those of the form
// quantity.Unknown.
func (s Service) asPrinted(detail quantity.Detail) Service {
	s.wholeDowntime, _ = s.Find(model.Downtime)
	all := s.Values
	s.Values = nil
	for _, v := range all {
		if detail.FormOf(v) == quantity.Unknown {
			s.tooWide = append(s.tooWide, v)
		} else {
			s.Values = append(s.Values, v.AsPrinted())
		}
	}
	return s
}

// howToGet returns the action that would give the service a value for the measure m. It is "" if a note has to say
// that.
func (s *Service) howToGet(m model.Measure) string {
	for _, v := range s.tooWide {
		switch {
		case v.Measure == m && v.SpansCases():
			return ""
		case v.Measure == m && v.Method == model.Simulated:
			return "run `nines simulate --time 1m`"
		case v.Measure == m:
			return "estimate it with `nines simulate`"
		}
	}
	if names := s.withoutRepairTime(m); names != nil {
		return "add a `repair` time to " + model.JoinNames(names)
	}
	return ""
}

// withoutRepairTime returns the components whose missing repair time leaves the measure m unknown, or nil.
func (s *Service) withoutRepairTime(m model.Measure) []string {
	if a := s.AbsenceOf(m); a != nil && a.Reason.Code() == model.NoRepairTime.Code() {
		return a.Subjects
	}
	return nil
}

// Describe returns a Service that joins the result r with the facts about its target in sys.
func Describe(sys *model.System, r model.Result) Service {
	return Service{
		Result:   r,
		Facts:    judge.FactsOf(sys, r.Target),
		Optional: SoftDependencies(sys, r.Target),
		Instant:  InstantFailover(sys, r.Target),
		Assumed:  AssumedOutagesOf(sys, r),
	}
}

// InstantFailover returns a phrase about the first failover that t relies on and that takes no time, or "".
func InstantFailover(sys *model.System, t model.Target) string {
	var first *model.Node
	for _, node := range sys.HardBelow(t.Node) {
		if n := &sys.Nodes[node]; n.InstantFailover != "" && (first == nil || n.Pos.Line < first.Pos.Line) {
			first = n
		}
	}
	if first == nil {
		return ""
	}
	place := "the failover time of `" + first.InstantFailover + "`"
	if first.Kind == model.AtLeast || first.Kind == model.Standby {
		return place + " (it has no `detect` or `switch`)"
	}
	return place + " (`else` is instant; a `standby` can have a `switch` time)"
}

// SoftDependencies returns the names of the soft dependencies that t or its hard dependencies list, and that it does not need
// otherwise. Its own come first.
func SoftDependencies(sys *model.System, t model.Target) (names []string) {
	if sys.Hard() == sys {
		return nil
	}
	isNeeded := sys.Hard().Below(t.Node)
	for _, caller := range sys.HardBelow(t.Node) {
		for _, node := range sys.Nodes[caller].Uses {
			name := sys.Nodes[node].Name
			if sys.Nodes[node].Kind == model.Leaf {
				name = sys.Parts[sys.Nodes[node].Part].Name
			}
			if name != "" && !isNeeded[node] {
				names = append(names, name)
			}
		}
	}
	return lists.Unique(names)
}

// UncertainParams returns the number of params of sys that have a range.
func UncertainParams(sys *model.System) int {
	declared := map[string]bool{}
	for _, p := range sys.Params {
		if p.Declared != "" { // the name under which a param with a range was declared
			declared[p.Declared] = true
		}
	}
	return len(declared)
}

// failsPermanently reports whether the steady state says nothing about the service, because its failures are final.
// That requires a component that is never repaired. If others are repaired, the availability must also be unknown, or 0
// as far as it is known.
func (s *Service) failsPermanently() bool {
	if len(s.Unrepaired) == 0 {
		return false
	}
	available, _ := s.finiteValue(model.Availability)
	return !s.Repaired || available.Value == 0 || available.Bounded && available.Low == 0
}

// EndsDown reports whether the steady-state availability in r is 0 because some failures are never repaired.
func EndsDown(sys *model.System, r model.Result) bool {
	if available, known := r.Find(model.Availability); !known || available.Bounds().Low > 0 {
		return false // without the cost of Describe
	}
	s := Describe(sys, r)
	return s.failsPermanently()
}

// isNeverDown reports whether the unavailability of the service is known to be exactly 0.
func (s *Service) isNeverDown() bool {
	down, known := s.finiteValue(model.Unavailability)
	return known && down.Value == 0 && down.Method == model.Exact
}

// Label returns the name of the service with its title, as in "shop (Browse and buy)".
func (s *Service) Label() string { return NameAndTitle(s.Target.Name, s.Target.Title) }

// finiteValue returns the value of a measure, and whether it is known and finite.
func (s *Service) finiteValue(m model.Measure) (model.Value, bool) {
	v, known := s.Find(m)
	return v, known && quantity.Finite(v.Value)
}

// Measure returns the measure that gets the headline. It is Reliability (the chance of surviving the mission) if every
// service fails permanently and has a value for it. Otherwise it is Durability if every service can lose data and none
// is a system. In all other cases, including an empty list, it is Availability.
func Measure(services ...Service) model.Measure {
	switch {
	case allServices(services, (*Service).isAboutSurvival):
		return model.Reliability
	case allServices(services, (*Service).isAboutDurability):
		return model.Durability
	}
	return model.Availability
}

// allServices reports whether there is at least one service, and has returns true for all of them.
func allServices(services []Service, has func(*Service) bool) bool {
	for i := range services {
		if !has(&services[i]) {
			return false
		}
	}
	return len(services) > 0
}

// isAboutSurvival reports whether the service fails permanently, and its chance of surviving the mission is known.
func (s *Service) isAboutSurvival() bool {
	_, hasReliability := s.finiteValue(model.Reliability)
	return s.failsPermanently() && hasReliability
}

// isAboutDurability reports whether the service can lose data, and is not a system.
func (s *Service) isAboutDurability() bool {
	loss, known := s.finiteValue(model.DataLoss)
	canLoseData := known && (loss.Value > 0 || loss.High > 0)
	return canLoseData && s.Target.Kind != model.SystemTarget
}
