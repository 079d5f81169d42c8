// Package copies finds targets that are copies of each other, such as region[1].shop and region[2].shop when both are
// declared once, so that only one of them has to be evaluated.
//
// Two targets are copies if a one-to-one map between the parts and nodes that they depend on preserves all their
// properties. Names suggest the candidates, and the two structures are then walked side by side. Any feature that this
// package does not know makes them different.
package copies

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"nines/model"
	"nines/model/analytic/internal/lists"
	"nines/model/internal/fields"
)

// A Copy says which earlier target a target is a copy of. An original is a copy of itself.
type Copy struct {
	Of    int               // index of the original among the targets
	names map[string]string // maps names in the original to names in the copy
}

// Name returns the name in the copy of the part or node that is called first in the original. An unknown name is returned unchanged.
func (c *Copy) Name(first string) string { return cmp.Or(c.names[first], first) }

// maxComparisons limits the total number of pairs of nodes and parts that Find compares. Targets that need more count as originals.
const maxComparisons = 4_000_000

// comparedFields lists the fields of model.System that Find either compares or can safely ignore. If any other field is set, Find treats every
// target as an original.
var comparedFields = []string{
	"Title", "Mission", "Params", "Parts", "Nodes", "Deploys", "Crews", "Answers", "Networks", "Detectors", "Stores",
	"Targets", "Requirements",
}

// Find returns a Copy for each of targets, in the same order, which says whether the target duplicates an earlier one.
func Find(sys *model.System, targets []model.Target) []Copy {
	list := lists.Tabulate(len(targets), func(i int) Copy { return Copy{Of: i} })
	if fields.Unknown(sys) != "" {
		return list
	}
	v, indexed := reflect.ValueOf(*sys), slices.ContainsFunc(targets, func(t model.Target) bool { return strings.Contains(t.Name, "].") })
	for i := range v.NumField() {
		if !indexed || !v.Field(i).IsZero() && !slices.Contains(comparedFields, v.Type().Field(i).Name) {
			return list
		}
	}
	s, first, pairings := newCouplings(sys), map[string]int{}, map[[2]string]*pairing{}
	for i, t := range targets {
		general := model.Unindexed(t.Name)
		k, known := first[general]
		if !known || general == t.Name || t.Kind == "store" || strings.HasSuffix(t.Name, ".read") || strings.HasSuffix(t.Name, ".write") {
			first[general] = i
			continue
		}
		// All targets of the same two domains share one pairing.
		of := [2]string{targets[k].Name[:strings.LastIndexByte(targets[k].Name, '.')+1], t.Name[:strings.LastIndexByte(t.Name, '.')+1]}
		p := pairings[of]
		if p == nil {
			p = &pairing{couplings: s, nodes: newBijection(), parts: newBijection(), names: map[string]string{}}
			pairings[of] = p
		}
		if !sameOptions(targets[k], t) {
			continue
		}
		if p.mismatch || !p.matchNodes(targets[k].Node, t.Node) {
			p.mismatch = true // the pairs made so far may be wrong
			continue
		}
		list[i] = Copy{k, p.names}
	}
	return list
}

// sameOptions reports whether two targets agree in everything but their names and nodes.
func sameOptions(a, b model.Target) bool {
	a.Name, a.Title, a.Node, a.Pos = b.Name, b.Title, b.Node, b.Pos
	return reflect.DeepEqual(a, b)
}

// couplings records, for each part of a system, the redundancy groups and the repair crew through which it interacts with other parts.
type couplings struct {
	sys         *model.System
	groups      map[int][]int // by part: the standbys and electing quorums that depend on it
	crews       map[int]int   // by part: its crew
	comparisons int           // nodes and parts compared so far
}

func newCouplings(sys *model.System) *couplings {
	s := &couplings{sys: sys, groups: map[int][]int{}, crews: map[int]int{}}
	for i := range sys.Nodes {
		if sys.Timed(i) {
			for _, part := range lists.Unique(sys.Inside(i)) {
				s.groups[part] = append(s.groups[part], i)
			}
		}
	}
	for i := range sys.Crews {
		for _, part := range sys.Crews[i].Parts {
			s.crews[part] = i
		}
	}
	return s
}

// A bijection is a partial one-to-one map.
type bijection struct{ to, from map[int]int }

func newBijection() bijection { return bijection{map[int]int{}, map[int]int{}} }

// A pairing maps the nodes and parts that the targets of one domain, such as region[1], depend on to their counterparts in another domain.
type pairing struct {
	*couplings
	nodes, parts bijection
	names        map[string]string
	mismatch     bool
}

// match pairs a with b in m and reports whether they correspond. For a new pair it returns same(a, b), or false once maxComparisons is
// exceeded. If a or b is already paired, it reports whether they are paired with each other.
func (p *pairing) match(m bijection, a, b int, same func(a, b int) bool) bool {
	to, mapped := m.to[a]
	if _, taken := m.from[b]; mapped || taken {
		return mapped && to == b
	}
	m.to[a], m.from[b] = b, a
	p.comparisons++
	return p.comparisons <= maxComparisons && same(a, b)
}

func (p *pairing) matchNodes(a, b int) bool { return p.match(p.nodes, a, b, p.sameNodes) }
func (p *pairing) matchParts(a, b int) bool { return p.match(p.parts, a, b, p.sameParts) }

// sameNodes reports whether nodes a and b are equivalent. It pairs everything that they depend on as it goes.
func (p *pairing) sameNodes(a, b int) bool {
	m, n := p.sys.Nodes[a], p.sys.Nodes[b]
	p.names[m.Name] = n.Name
	if !slices.EqualFunc(m.Children, n.Children, p.matchNodes) || !slices.EqualFunc(m.Uses, n.Uses, p.matchNodes) ||
		m.Kind == model.Leaf && n.Kind == model.Leaf && !p.matchParts(m.Part, n.Part) {
		return false
	}
	if a == b {
		// A shared node must not favor either target. It could do so through the caches that reduce its load, or
		// through the parts of its network.
		dependencies := p.sys.Dependencies(a)
		return slices.EqualFunc(dependencies, dependencies, p.matchNodes)
	}
	if m.Over != nil || m.Call != nil || m.Loads != nil || (m.Deploys == model.None) != (n.Deploys == model.None) {
		return false
	}
	if m.Deploys != model.None {
		d, e := p.sys.Deploys[m.Deploys], p.sys.Deploys[n.Deploys]
		if d.Service = e.Service; !reflect.DeepEqual(d, e) {
			return false
		}
	}
	if m.Waiting != nil && n.Waiting != nil {
		w := *m.Waiting
		if !slices.EqualFunc(w.Needs, n.Waiting.Needs, p.matchNodes) {
			return false
		}
		w.Needs, m.Waiting = n.Waiting.Needs, &w
	}
	m.Name, m.Children, m.Uses, m.Part, m.Deploys, m.Pos = n.Name, n.Children, n.Uses, n.Part, n.Deploys, n.Pos
	return reflect.DeepEqual(m, n)
}

// sameParts reports whether parts a and b are equivalent. It pairs their enclosing domains and the parts that they interact with as it goes.
func (p *pairing) sameParts(a, b int) bool {
	m, n := p.sys.Parts[a], p.sys.Parts[b]
	p.names[m.Name] = n.Name
	if (m.Place == model.None) != (n.Place == model.None) || m.Place != model.None && !p.matchParts(m.Place, n.Place) ||
		!slices.EqualFunc(m.Causes, n.Causes, p.matchParts) || !slices.EqualFunc(p.groups[a], p.groups[b], p.matchNodes) {
		return false
	}
	c, repaired := p.crews[a]
	d, also := p.crews[b]
	if repaired != also || repaired && (p.sys.Crews[c].Size != p.sys.Crews[d].Size || !slices.EqualFunc(p.sys.Crews[c].Parts, p.sys.Crews[d].Parts, p.matchParts)) {
		return false
	}
	if a == b {
		return true
	}
	if len(m.Automaton.States) > 0 && len(n.Automaton.States) > 0 && &m.Automaton.States[0] == &n.Automaton.States[0] {
		m.Automaton, m.Modes = n.Automaton, n.Modes // they share a template, so there is no need to compare them
	}
	m.Name, m.Template, m.Group, m.Owner, m.Place, m.Causes, m.Pos = n.Name, n.Template, n.Group, n.Owner, n.Place, n.Causes, n.Pos
	return reflect.DeepEqual(m, n)
}
