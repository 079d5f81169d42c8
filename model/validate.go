package model

import (
	"errors"
	"fmt"
	"slices"
)

// Validate reports what makes a system unusable for the engines: references to nothing or to the wrong kind of thing
// (such as a Place of 0 instead of None), probabilities that do not add up to 1, missing laws, and meaningless cycles.
// Systems from a Builder or dsl.Load are valid.
func (s *System) Validate() error {
	var errs []error
	for i := range s.Parts {
		// Members of an array have their modes in common.
		p, known := &s.Parts[i], i > 0 && len(s.Parts[i].Modes) > 0 && len(s.Parts[i-1].Modes) > 0 && &s.Parts[i].Modes[0] == &s.Parts[i-1].Modes[0]
		if err := errors.Join(s.validatePlace(i), p.validateFailures(known)); err != nil {
			errs = append(errs, fmt.Errorf("component %d, %q: %w", i, p.Name, err))
		}
	}
	for i := range s.Nodes {
		if err := s.validateNode(i); err != nil {
			errs = append(errs, fmt.Errorf("node %d, %q: %w", i, s.Nodes[i].Name, err))
		}
	}
	for _, c := range s.Crews {
		if c.Size < 1 || !inRange(len(s.Parts), c.Parts...) {
			errs = append(errs, fmt.Errorf("crew %q: it needs a size of at least 1, and its components must exist", c.Name))
		}
	}
	for _, t := range s.Targets {
		if !inRange(len(s.Nodes), t.Node) {
			errs = append(errs, fmt.Errorf("target %q: node %d does not exist", t.Name, t.Node))
		}
		if x := t.Traffic; !(t.Over >= 0) || !t.Hours.valid() || x != nil && !(x.Hours.valid() && x.Within > 0 && x.Outside > 0) {
			errs = append(errs, fmt.Errorf("target %q: its hours must be within a week, its traffic above 0, and Over at least 0", t.Name))
		}
	}
	if len(errs) > 0 {
		return errors.Join(errs...)
	}
	if part := s.circularCause(); part != None {
		return fmt.Errorf("component %d, %q: it is among its own domains and causes", part, s.Parts[part].Name)
	}
	if err := s.validateLosses(); err != nil {
		return err
	}
	open := make([]bool, len(s.Nodes)) // being looked into
	done := make([]bool, len(s.Nodes))
	var circular func(node int) bool
	circular = func(node int) bool {
		if n := &s.Nodes[node]; !done[node] && !open[node] && n.Kind != Service {
			open[node] = true
			done[node] = !slices.ContainsFunc(n.Children, circular)
			return !done[node]
		}
		return open[node] && !done[node]
	}
	for node := range s.Nodes {
		if circular(node) {
			return fmt.Errorf("node %d, %q: it is in a dependency cycle that contains no service", node, s.Nodes[node].Name)
		}
	}
	if node := s.Misplaced(); node != None {
		return fmt.Errorf("node %d tolerates outages or has a weekly load, which is not supported in a cycle or under a standby", node)
	}
	if !slices.ContainsFunc(s.Nodes, func(n Node) bool { return n.Kind == Not }) {
		return nil
	}
	for _, nodes := range NewStructure(s.Hard()).Cycles() {
		if i := slices.IndexFunc(nodes, func(node int) bool { return s.Nodes[node].Kind == Not }); i >= 0 {
			return fmt.Errorf("node %d is a negation inside a cycle: %w", nodes[i], ErrUnsettled)
		}
	}
	return nil
}

// validateLosses checks that each copy of data has a bit in a Joint for every part that may destroy it by chance.
func (s *System) validateLosses() error {
	const bits = 16
	byChance := func(m Mode) bool { return m.Loses.P > 0 && m.Loses.Q > 0 }
	for _, store := range s.Stores {
		for _, holder := range store.Parts {
			risks := 0
			for _, p := range s.WithEnclosing(holder) {
				if slices.ContainsFunc(s.Parts[p].Modes, byChance) {
					risks++
				}
			}
			if risks > bits {
				return fmt.Errorf("%q can lose its data by chance through more than %d domains (merge some of them)",
					s.Parts[holder].Name, bits-1)
			}
		}
	}
	return nil
}

// inRange reports whether all numbers are valid indexes of a list of length n.
func inRange(n int, list ...int) bool {
	return !slices.ContainsFunc(list, func(i int) bool { return i < 0 || i >= n })
}

// validatePlace checks the domains, owner and causes of a part.
func (s *System) validatePlace(part int) error {
	p := &s.Parts[part]
	for at, depth := p.Place, 0; at != None; at, depth = s.Parts[at].Place, depth+1 {
		switch {
		case !inRange(len(s.Parts), at) || s.Parts[at].Kind != Domain:
			return fmt.Errorf("it is placed in component %d, which is not a domain (use None for no domain)", at)
		case depth == len(s.Parts):
			return errors.New("it is inside a domain that contains itself")
		}
	}
	if p.Owner != None && (!inRange(len(s.Nodes), p.Owner) || s.Nodes[p.Owner].Kind != Service) {
		return fmt.Errorf("its owner is node %d, which is not a service (use None for no owner)", p.Owner)
	}
	for _, cause := range p.Causes {
		if !inRange(len(s.Parts), cause) {
			return fmt.Errorf("component %d cannot be a cause: it does not exist", cause)
		}
		if c := &s.Parts[cause]; c.Kind != Domain && (c.Place != None || c.Causes != nil) {
			return fmt.Errorf("component %d cannot be a cause: only a domain may have a domain or causes of its own", cause)
		}
	}
	return nil
}

// validateFailures checks how a part fails. If known is set, the same modes have been checked already.
func (p *Part) validateFailures(known bool) error {
	states := p.Automaton.States
	switch {
	case p.Static != nil && !p.Static.valid():
		return fmt.Errorf("its probabilities of being up (%g) and down (%g) must be at least 0 and add up to 1", p.Static.P, p.Static.Q)
	case p.Static != nil && len(states) != 2 || p.Static == nil && (len(states) == 0 || len(states[0].Clocks) != len(p.Modes)):
		return errors.New("its automaton does not match its failure modes (create it with NewPart)")
	case known:
		return nil
	}
	for i := range states {
		for _, c := range states[i].Clocks {
			if c.Law == nil || !inRange(len(states), c.To) || i == 0 && !(c.Law.Mean() > 0) {
				return errors.New("a failure mode has a missing time, or a mean time to failure of 0")
			}
			if c.Shift != nil && (c.Shift.Hours == nil || !c.Shift.Hours.valid()) {
				return errors.New("the hours of a repair are not valid time ranges within a week")
			}
		}
	}
	return nil
}

// valid reports whether p and its complement are probabilities that add up to 1.
func (p Prob) valid() bool {
	const rounding = 1e-9
	sum := p.P + p.Q
	return p.P >= 0 && p.Q >= 0 && sum > 1-rounding && sum < 1+rounding
}
