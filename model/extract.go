package model

import "slices"

// Extract returns the subsystem of some parts and nodes, both in ascending order, with the given targets. They must
// include all dependencies of the nodes, and the domains and causes of the parts.
//
// Extract copies whole structs and then renumbers the fields that hold indexes, so a new field is never dropped. If a
// new field holds an index, it must be renumbered here.
func (s *System) Extract(parts, nodes []int, targets []Target) *System {
	if len(parts) == len(s.Parts) && len(nodes) == len(s.Nodes) {
		whole := *s
		whole.Targets = targets
		return &whole
	}
	to := *s
	to.Parts = make([]Part, len(parts))
	to.Nodes = make([]Node, len(nodes))
	to.Networks = slices.Clone(s.Networks)
	to.Targets = slices.Clone(targets)
	to.Requirements = nil // they refer to the targets of s
	// These lists are filled again below.
	to.Behaviour, to.Deploys, to.Crews, to.Shocks, to.Maintenances, to.Stores = nil, nil, nil, nil, nil, nil
	part, node := make(map[int]int, len(parts)), make(map[int]int, len(nodes)) // old index to new
	for i, p := range parts {
		to.Parts[i], part[p] = s.Parts[p], i
		if s.Behaviour != nil {
			to.Behaviour = append(to.Behaviour, s.Behaviour[p])
		}
	}
	for i, n := range nodes {
		to.Nodes[i], node[n] = s.Nodes[n], i
	}
	outside := func(p int) bool { _, inside := part[p]; return !inside }
	renumber := func(list []int, numbers map[int]int) []int { // drops what is not extracted
		var found []int
		for _, i := range list {
			if n, inside := numbers[i]; inside {
				found = append(found, n)
			}
		}
		return found
	}
	for _, list := range [][]Part{to.Parts, to.Behaviour} {
		for i := range list {
			p := &list[i]
			if p.Place != None {
				p.Place = part[p.Place]
			}
			if owner, inside := node[p.Owner]; inside {
				p.Owner = owner
			} else {
				p.Owner = None
			}
			p.Causes, p.Risks = renumber(p.Causes, part), renumber(p.Risks, part)
		}
	}
	for i := range to.Nodes {
		n := &to.Nodes[i]
		n.Children, n.Uses, n.Loads = renumber(n.Children, node), renumber(n.Uses, node), slices.Clone(n.Loads)
		for k := range n.Loads {
			fronts := slices.Clone(n.Loads[k].Fronts)
			for j := range fronts {
				fronts[j].Cache = node[fronts[j].Cache]
			}
			n.Loads[k].Fronts = fronts
		}
		if n.Waiting != nil && n.Waiting.Needs != nil {
			w := *n.Waiting
			w.Needs, n.Waiting = renumber(w.Needs, node), &w
		}
		switch {
		case n.Kind == Leaf:
			n.Part = part[n.Part]
		case n.Kind == Service && n.Deploys != None:
			d := s.Deploys[n.Deploys]
			d.Service, n.Deploys = i, len(to.Deploys)
			to.Deploys = append(to.Deploys, d)
		}
	}
	for i := range to.Networks {
		net := &to.Networks[i]
		leaves := net.Leaves()
		if net.Partitions = nil; len(renumber(leaves, node)) < len(leaves) { // the network is only used for calls
			net.Nodes, net.Links = nil, nil
			continue
		}
		net.Nodes, net.Links = renumber(net.Nodes, node), slices.Clone(net.Links)
		for k := range net.Links {
			net.Links[k].Leaf = node[net.Links[k].Leaf]
		}
	}
	for k, crew := range s.Crews {
		if crew.Parts = s.Queue(k); crew.Parts != nil && !slices.ContainsFunc(crew.Parts, outside) {
			crew.Parts = renumber(crew.Parts, part)
			to.Crews = append(to.Crews, crew)
		}
	}
	for i := range s.Shocks {
		if shock := s.Shocks[i].Without(outside); len(shock.Parts) > 0 {
			shock.Parts = renumber(shock.Parts, part)
			to.Shocks = append(to.Shocks, shock)
		}
	}
	for _, m := range s.Maintenances {
		if outside(m.Slots[0]) {
			continue
		}
		m.Slots, m.Takes = renumber(m.Slots, part), slices.Clone(m.Takes)
		for i, p := range m.Takes {
			if m.Takes[i] = part[p]; outside(p) {
				m.Takes[i] = None
			}
		}
		to.Maintenances = append(to.Maintenances, m)
	}
	for _, st := range s.Stores {
		if n, inside := node[st.Node]; inside {
			st.Node = n
			st.Parts = renumber(st.Parts, part)
			to.Stores = append(to.Stores, st)
		}
	}
	for i := range to.Targets {
		to.Targets[i].Node = node[to.Targets[i].Node]
	}
	return &to
}

// Divide splits the targets, in order, into subsystems of about size parts and nodes each. Every subsystem has all
// domains.
func (s *System) Divide(targets []Target, size int) []*System {
	var domains []int
	for i := range s.Parts {
		if s.Parts[i].Kind == Domain {
			domains = append(domains, i)
		}
	}
	var systems []*System
	r := newRelevance(s, nil)
	for len(targets) > 0 {
		n := 0
		for ; n < len(targets) && (n == 0 || len(r.partList)+len(r.nodeList) < size); n++ {
			r.add(targets[n])
		}
		for _, part := range domains {
			r.part(part)
		}
		slices.Sort(r.partList)
		slices.Sort(r.nodeList)
		systems = append(systems, s.Extract(r.partList, r.nodeList, targets[:n]))
		r.reset()
		targets = targets[n:]
	}
	return systems
}
