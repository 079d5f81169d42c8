package derive

import (
	"slices"

	"nines/model"
	"nines/model/dist"
)

// This file answers questions about the parts that are relevant to a target, such as whether any of them ages.

// VariesOverWeek reports whether t may be less available at some times of the week than at others.
func VariesOverWeek(s *model.System, t *model.Target) bool {
	for node, isBelow := range s.Below(t.Node) {
		if isBelow && s.Nodes[node].Weekly() {
			return true
		}
	}
	return slices.ContainsFunc(RelevantParts(s, []model.Target{*t}), func(part int) bool {
		p := &s.Parts[part]
		return p.Weekly() || p.Kind == model.PlannedWork
	})
}

// AgingTargets returns the names of the targets that depend on a part that ages and is repaired. Such a target behaves
// differently in its early life than in the steady state.
func AgingTargets(s *model.System, targets []model.Target) map[string]bool {
	agesAndIsRepaired := func(part int) bool { return agesAndIsRepaired(&s.Parts[part]) }
	found := map[string]bool{}
	if !anyPartAgesAndIsRepaired(s) {
		return found
	}
	r := NewRelevance(s, nil) // r.partList will list the parts that can affect a target
	for _, t := range targets {
		r.add(t)
		if slices.ContainsFunc(r.PartList, agesAndIsRepaired) {
			found[t.Name] = true
		}
		r.reset()
	}
	return found
}

// agesAndIsRepaired reports whether a part ages and can be repaired.
func agesAndIsRepaired(p *model.Part) bool { return p.Ages() && p.Automaton.Repairable() }

// anyPartAgesAndIsRepaired reports whether the system has a part that ages and can be repaired.
func anyPartAgesAndIsRepaired(s *model.System) bool {
	for i := range s.Parts {
		if agesAndIsRepaired(&s.Parts[i]) {
			return true
		}
	}
	return false
}

// TargetsThatCountFailures returns the names of the targets whose number of failures (the measure Failures) is
// calculated by default. A target qualifies in either of two ways:
//
//   - It has a requirement on Failures.
//   - It depends on a part that ages and is repaired, and the system sets a mission time.
func TargetsThatCountFailures(s *model.System, targets []model.Target) map[string]bool {
	found := map[string]bool{}
	if s.StatedMission() > 0 {
		found = AgingTargets(s, targets)
	}
	for i := range s.Requirements {
		// q.Target is an index of s.Targets.
		if q := &s.Requirements[i]; q.Measure == model.Failures && q.Target < len(s.Targets) {
			found[s.Targets[q.Target].Name] = true
		}
	}
	return found
}

// ComponentsWithoutRepairTime returns the declared names of the components that t depends on and that have an
// availability between 0 and 100 % but no repair time. Each name is listed once, without indexes. Common causes are left out.
func ComponentsWithoutRepairTime(s *model.System, t model.Target) []string {
	var names []string
	seen := map[string]bool{}
	for _, i := range RelevantParts(s, []model.Target{t}) { // the parts that can affect t
		p := &s.Parts[i]
		name := model.Unindexed(p.Template) // the name in its declaration, without any "[2]"
		if name == "" {
			name = model.Unindexed(p.Name)
		}
		if p.IsDrawn() && p.Kind != model.CommonCause && !seen[name] {
			seen[name] = true
			names = append(names, name)
		}
	}
	return names
}

// IsLimitedByMeanLife reports whether the average of m during the stated mission of t is at most the mean length of a
// whole life. That is so for the MTBF and the mean up time if no permanent failure ages. A short mission would
// otherwise give redundant components an MTBF far beyond their life. Soft dependencies end no life, so they do not
// count.
func IsLimitedByMeanLife(s *model.System, t model.Target, m model.Measure) bool {
	if s.StatedMission() == 0 || m != model.MTBF && m != model.MeanUp {
		return false
	}
	for _, part := range RelevantParts(s.Hard(), []model.Target{t}) {
		p := &s.Parts[part]
		for i, mode := range p.Modes {
			if p.Automaton.NeverRecoversFrom(i) && !dist.Memoryless(mode.Every) {
				return false
			}
		}
	}
	return true
}

// UncountedOutages names the hard dependencies of the nodes whose outages no engine can count, because they have only an
// availability. Unlike ComponentsWithoutRepairTime, it leaves out the members of standbys, whose availability is the
// probability that they start.
func UncountedOutages(s *model.System, nodes ...int) []string {
	if nodes == nil {
		return nil
	}
	hard := *s.Hard()
	hard.Parts = slices.Clone(s.Parts)
	for part := range standbyParts(s) {
		hard.Parts[part].Static = nil
	}
	hard.Nodes = append(slices.Clip(hard.Nodes), model.NewNode(model.Series, nodes...))
	return ComponentsWithoutRepairTime(&hard, model.Target{Node: len(hard.Nodes) - 1})
}

// TolerantNodes returns the nodes whose short outages do not count for t.
func TolerantNodes(s *model.System, t model.Target) []int {
	if ignoresShortOutages := t.Over > 0; ignoresShortOutages {
		return []int{t.Node}
	}
	return slices.DeleteFunc(s.HardBelow(t.Node), func(node int) bool { return s.Nodes[node].Tolerates == 0 })
}

// HasAnnouncedMaintenance reports whether announced maintenance takes out any part that is relevant to a target.
func HasAnnouncedMaintenance(s *model.System, t model.Target) bool {
	r := NewRelevance(s, nil) // r.hasPart will mark the parts that can affect t
	r.ignoreDelays = true     // maintenance that only delays other maintenance does not count
	r.add(t)
	return slices.ContainsFunc(s.Maintenances, func(m model.Maintenance) bool {
		return m.Announced && r.HasPart[m.FirstWorkPart()]
	})
}
