package model

import (
	"slices"

	"nines/model/dist"
)

// A Store is data that several parts hold, as copies or as fragments of which any K are enough. A part loses its copy
// by a destructive failure of its own or of a domain around it, and has it again after the recovery. The data is lost
// as soon as fewer than K parts hold it.
type Store struct {
	Node  int   // the series of reading and writing it
	Parts []int // that hold it
	K     int
}

// StoreOf returns the store that a target stands for, or nil. The targets for reading and writing have none.
func (s *System) StoreOf(t Target) *Store {
	i := slices.IndexFunc(s.Stores, func(st Store) bool { return st.Node == t.Node })
	if i < 0 {
		return nil
	}
	return &s.Stores[i]
}

// DataView returns the system whose only target is up as long as the data of a store exists, so that its mttf is the
// mean time to data loss. In it a holder, or a domain around one, is down from a destructive failure until it is new
// again. How parts fail and are repaired is unchanged; see System.Behaviour.
func (s *System) DataView(st *Store) *System {
	h := *s
	h.Behaviour, h.Parts = slices.Clone(s.Parts), slices.Clone(s.Parts)
	for _, i := range s.holders(st) {
		p := &h.Behaviour[i]
		if s.separateLosses(p, i) {
			p.Risks = s.partsInside(i, st.Parts)
		}
		h.Parts[i] = s.asDataHolder(*p)
	}
	leaves := s.Nodes[s.Nodes[st.Node].Children[0]].Children
	h.Nodes = append(slices.Clip(s.Nodes), Node{Kind: AtLeast, Children: leaves, K: st.K, Part: None, Deploys: None})
	h.Targets = slices.DeleteFunc(slices.Clone(s.Targets), func(t Target) bool { return t.Node != st.Node })
	h.Targets[0].Node = len(s.Nodes)
	h.Requirements, h.Stores = nil, nil
	return &h
}

// partsInside lists the parts of a list that are the given part or lie inside it.
func (s *System) partsInside(part int, of []int) []int {
	return slices.DeleteFunc(slices.Clone(of), func(p int) bool {
		return !slices.Contains(s.WithEnclosing(p), part)
	})
}

// holders lists the parts that hold the data and the domains around them.
func (s *System) holders(st *Store) []int {
	var list []int
	seen := map[int]bool{}
	for _, holder := range st.Parts {
		for _, p := range s.WithEnclosing(holder) {
			if !seen[p] {
				seen[p] = true
				list = append(list, p)
			}
		}
	}
	return list
}

// Loses reports whether some failure loses data of a store.
func (s *System) Loses(st *Store) bool {
	return slices.ContainsFunc(s.holders(st), func(i int) bool {
		return slices.ContainsFunc(s.Parts[i].Modes, func(m Mode) bool { return m.Loses.P > 0 })
	})
}

// separateLosses splits each exponential failure mode of a holder that sometimes destroys data into one that always
// does and one that never does. It reports whether modes remain that could not be split.
func (s *System) separateLosses(p *Part, index int) (left bool) {
	p.Modes = slices.Clone(p.Modes)
	for i := range p.Modes {
		loses := p.Modes[i].Loses
		if loses.P == 0 || loses.Q == 0 {
			continue
		}
		every, constant := p.Modes[i].Every.(dist.Exponential)
		if !constant || p.Kind == Domain || s.ShockOf(index, i) != None {
			left = true
			continue
		}
		harmless := p.Modes[i]
		harmless.Every, harmless.Loses = dist.Exponential{MeanTime: every.MeanTime / loses.Q}, Prob{Q: 1}
		p.Modes[i].Every, p.Modes[i].Loses = dist.Exponential{MeanTime: every.MeanTime / loses.P}, Prob{P: 1}
		p.Modes = append(p.Modes, harmless)
	}
	if p.Static == nil {
		p.Automaton = NewAutomaton(p.Modes)
	}
	return left
}

// asDataHolder returns the part with its conditions redefined: down while its copy is certainly destroyed. Static
// failures, and causes other than domains, destroy nothing.
func (s *System) asDataHolder(p Part) Part {
	var domains []int
	for _, cause := range p.Causes {
		if s.Parts[cause].Kind == Domain {
			domains = append(domains, cause)
		}
	}
	p.Causes = domains
	if p.Static != nil {
		p.Static, p.Automaton = nil, NewAutomaton(nil)
	}
	p.Automaton.States = slices.Clone(p.Automaton.States)
	for i := range p.Automaton.States {
		state := &p.Automaton.States[i]
		state.Condition = Up
		if state.Mode != None && p.Modes[state.Mode].Loses.P > 0 && p.Modes[state.Mode].Loses.Q == 0 {
			state.Condition = Down
		}
	}
	return p
}
