package engine

import (
	"math"
	"slices"

	"nines/model"
	"nines/model/dist"
)

// This file lets one run cover a series of missions, because nothing happens in most short ones.
//
// Until the first permanent failure, each mission ends in the state in which the next may begin. That holds if the
// permanent failures neither age nor depend on anything else that happens. By Wald's identity, the totals of the missions
// up to the one with that failure then have the same ratios as those of a single mission.

// mortalModules returns the modules with permanent failures, and whether they let missions follow each other.
func (x *Process) mortalModules() (modules []int32, allowSeries bool) {
	for module := range int32(len(x.Modules)) {
		rule := x.P.Rules[x.Modules[module].Rule]
		if rule.Set == nil || !slices.ContainsFunc(rule.Set.Parts, x.P.failsForGood) {
			continue
		}
		if slices.Contains(rule.shared, true) || !waitsForPermanentFailure(rule.Set) {
			return nil, false
		}
		modules = append(modules, module)
	}
	return modules, true
}

// waitsForPermanentFailure reports whether set stays as it begins until a permanent failure, which has a constant rate.
func waitsForPermanentFailure(set *model.Coupled) bool {
	isStatic := func(part int) bool { return set.System.Parts[part].Static != nil }
	if set.HasStacks() || len(set.Maintenances) > 0 || slices.ContainsFunc(set.Parts, isStatic) {
		return false
	}
	start := set.Start()
	for _, clock := range set.Running(start, nil) {
		if !set.FailsForGood(start, clock.Clock) || !dist.Memoryless(clock.Law) {
			return false
		}
	}
	return true
}

// WithSeries returns rules with as many missions in a run as take about the events of its warm-up, and a few more. It finds
// that number by trial runs, which take about maxEvents at most.
func (x *Process) WithSeries(rules LifeRules, maxEvents int64) LifeRules {
	mortal, allowSeries := x.mortalModules()
	if rules.Mission == 0 || !allowSeries {
		return rules
	}
	const growth, fewEvents = 4, 32
	rules.mortal = mortal
	first := x.Events
	x.RunWholeLife(rules, maxEvents)
	tooMany := 2*(x.Events-first) + fewEvents
	for missions := float64(growth); missions*rules.Mission <= LongLife && x.Events-first < maxEvents; missions *= growth {
		longer := rules
		longer.further = missions - 1
		before := x.Events
		x.RunWholeLife(longer, tooMany)
		if x.Events-before >= tooMany {
			break
		}
		rules = longer
	}
	return rules
}

// A series is the missions of one run.
type series struct {
	rules  *LifeRules
	states []int32 // by rules.mortal: the state at the start; nil once the last mission is known
	end    float64 // of the last mission, or +Inf without a mission
}

// beginSeries begins a run.
func (x *Process) beginSeries(rules *LifeRules) series {
	if rules.Mission == 0 {
		x.BeginRun(FromNewSystem)
		return series{end: math.Inf(1)}
	}
	x.beginMission()
	s := series{rules: rules, end: (1 + rules.further) * rules.Mission}
	for _, module := range rules.mortal {
		s.states = append(s.states, x.Modules[module].State)
	}
	return s
}

// update makes the present mission the last if something has failed for good.
func (s *series) update(x *Process) {
	for i, state := range s.states {
		if x.Modules[s.rules.mortal[i]].State != state {
			s.end = min(s.end, math.Ceil(x.Elapsed/s.rules.Mission)*s.rules.Mission)
			s.states = nil
			return
		}
	}
}
