package model

import (
	"reflect"
	"slices"
)

// This file removes the phases that a target cannot see. Its results then depend only on what it can reach, and the
// health checks of other services do not enlarge its Markov chains.

// ObserversOf returns, for each of targets, the observers that it depends on and that some part has a Watch for.
func (s *System) ObserversOf(targets []Target) []Observers {
	sets := make([]Observers, len(targets))
	var watchers Observers
	for i := range s.Parts {
		watchers |= s.Parts[i].observers()
	}
	if watchers == 0 {
		return sets
	}
	needed := newRelevance(s, nil)
	for i, t := range targets {
		needed.add(t)
		for _, part := range needed.partList {
			sets[i] |= s.Parts[part].Observer.Set()
		}
		if slices.ContainsFunc(needed.nodeList, s.Stacked) {
			sets[i] |= Monitoring.Set()
		}
		sets[i] &= watchers
		needed.reset()
	}
	return sets
}

// ObservedBy returns s without the phases of the observers that none of targets depends on. The targets have the same
// steady state in both systems. Parts and nodes keep their indexes. A part keeps all its phases
// if its modes or its automaton were changed after [Part.ApplyHealth].
func (s *System) ObservedBy(targets ...Target) *System {
	hasWatches := func(p Part) bool { return p.observers() != 0 }
	if s.Behaviour != nil || !slices.ContainsFunc(s.Parts, hasWatches) {
		return s
	}
	var reached Observers
	for _, set := range s.ObserversOf(targets) {
		reached |= set
	}
	observed := s
	repairs := s.repairRules()
	for i := range s.Parts {
		if s.Parts[i].observers()&^reached == 0 {
			continue
		}
		p, ok := s.Parts[i].watchedOnlyBy(reached, repairs[i])
		if !ok {
			continue
		}
		if observed == s {
			observed = new(*s)
			observed.Parts = slices.Clone(s.Parts)
		}
		observed.Parts[i] = p
	}
	return observed
}

// unwatchedParts returns, by index, the parts whose groups only decide when a failure is noticed, each as it would be
// without these groups.
func (s *System) unwatchedParts() map[int]Part {
	parts := map[int]Part{}
	repairs := s.repairRules()
	for i := range s.Parts {
		p := &s.Parts[i]
		if p.Kind == Domain && p.Watches == nil && p.Health != nil && p.Health.Standby { // it is the same as one Watch
			p = new(*p)
			p.Watches = []Watch{{By: Monitoring, Health: p.Health}}
			p.Health = nil
		}
		if p.observers() == 0 || s.Behaviour != nil {
			continue
		}
		if unwatched, ok := p.watchedOnlyBy(0, repairs[i]); ok {
			parts[i] = unwatched
		}
	}
	return parts
}

// A repairRule holds the arguments of Part.ApplyHealth for one part.
type repairRule struct {
	crewed    bool
	triggered []int
}

// repairRules returns the repairRule of each part that has a crew or that a shock strikes.
func (s *System) repairRules() map[int]repairRule {
	rules := map[int]repairRule{}
	for _, crew := range s.Crews {
		for _, part := range crew.Parts {
			rules[part] = repairRule{crewed: true}
		}
	}
	for _, shock := range s.Shocks {
		for _, strike := range shock.Strikes {
			for k, part := range shock.Parts {
				rule := rules[part]
				rule.triggered = append(rule.triggered, strike.Modes[k])
				rules[part] = rule
			}
		}
	}
	return rules
}

// watchedOnlyBy returns p with the Watches and Returns of only the given observers. It reports false if the failures of
// p are no longer those that these and its Declared modes give.
func (p *Part) watchedOnlyBy(set Observers, rule repairRule) (Part, bool) {
	same, ok := p.rewatched(AllObservers, rule)
	if !ok || !reflect.DeepEqual(same.Modes, p.Modes) || !reflect.DeepEqual(same.Automaton, p.Automaton) {
		return Part{}, false
	}
	return p.rewatched(set, rule)
}

// rewatched translates the declared modes of p again, for only the given observers.
func (p *Part) rewatched(set Observers, rule repairRule) (Part, bool) {
	q := *p
	q.Watches = watchesBy(set, p.Watches)
	q.Returns = watchesBy(set, p.Returns)
	q.Modes = p.DeclaredModes()
	q.Declared = nil
	q.Automaton = NewAutomaton(q.Modes)
	if sharedCache.Apply(&q, rule.crewed, rule.triggered) != nil {
		return Part{}, false
	}
	if slices.ContainsFunc(p.Modes, func(m Mode) bool { return m.Refuses }) {
		q.MarkRefusals()
	}
	return q, true
}

// watchesBy returns the watches of the observers in set, or nil if there are none.
func watchesBy(set Observers, watches []Watch) (kept []Watch) {
	for _, w := range watches {
		if set&w.By.Set() != 0 {
			kept = append(kept, w)
		}
	}
	return kept
}

// MarkRefusals makes the crashes of p that a pool has not yet noticed Refusing instead of Lost.
func (p *Part) MarkRefusals() {
	if !slices.ContainsFunc(p.Modes, func(m Mode) bool { return m.HidesCrash() && !m.Refuses }) {
		return
	}
	p.Modes = slices.Clone(p.Modes) // replicas share their modes
	for i := range p.Modes {
		p.Modes[i].Refuses = p.Modes[i].HidesCrash()
	}
	p.Automaton = NewAutomaton(p.Modes)
}
