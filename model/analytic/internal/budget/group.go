package budget

import (
	"math"
	"slices"

	"nines/model/analytic/coupled"
	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/internal/structure"
)

// A dependence group is one player of the game. The cost of each of its values is divided among the states with that value, by their
// probability, and the cost of a state equally among its causes. Causes are numbered: first the parts of the group, then its Events.

// dependencies holds the nodes and parts that a target depends on. The parts include the enclosing domains and other causes that can take a part
// down.
type dependencies struct{ nodes, parts map[int]bool }

func dependenciesOf(sys *model.System, t model.Target) *dependencies {
	n := &dependencies{lists.Set(structure.Below(sys, t.Node, nil)), map[int]bool{}}
	var mark func(part int)
	mark = func(part int) {
		if part != model.None && !n.parts[part] {
			n.parts[part] = true
			mark(sys.Parts[part].Place)
			for _, cause := range sys.Parts[part].Causes {
				mark(cause)
			}
		}
	}
	for node := range n.nodes {
		if sys.Nodes[node].Kind == model.Leaf {
			mark(sys.Nodes[node].Part)
		}
	}
	return n
}

// A stateCauses holds the causes to blame in each state of a dependence group. It is valid for targets that depend on exactly the parts and
// standbys marked in needed.
type stateCauses struct {
	needed []bool // by cause, for the parts and the takeovers
	events []model.Event
	causes [][]int // by state
}

func (d *Divider) stateCausesOf(g *structure.Group, needs *dependencies) *stateCauses {
	needed := append(lists.Map(g.Parts, func(part int) bool { return needs.parts[part] }), lists.Map(g.Groups, func(node int) bool { return needs.nodes[node] })...)
	if b := d.causesByGroup[g]; b == nil || !slices.Equal(b.needed, needed) {
		b = &stateCauses{needed: needed, events: g.Events()}
		b.causes = lists.Tabulate(len(g.Values), func(i int) []int { return b.causesOf(g, g.Chain.State(i)) })
		d.causesByGroup[g] = b
	}
	return d.causesByGroup[g]
}

// causesOf lists the causes of a state: the parts that are not fully operational, and the takeovers that are under way. A part that only matters to
// a standby which is taking over is no cause, since the standby could do without it. A shock or planned work is the cause of the parts that it has taken down.
func (b *stateCauses) causesOf(g *structure.Group, state model.Joint) []int {
	parts := len(g.Parts)
	blamed := make([]bool, parts+len(b.events))
	for i := range parts {
		blamed[i] = b.needed[i] && state[i] != 0
	}
	for k, node := range g.Groups {
		if blamed[parts+k] = b.needed[parts+k] && structure.TakesOver(g.Coupled, state, k); !blamed[parts+k] {
			continue
		}
		for _, inside := range g.System.Inside(node) {
			for _, p := range g.System.WithEnclosing(inside) {
				if i := g.Local(p); !slices.Contains(g.SeenParts, i) && !slices.Contains(g.SeenDomains, i) {
					blamed[i] = false
				}
			}
		}
	}
	for i, part := range g.Parts {
		if !blamed[i] {
			continue
		}
		if k := g.ShockOf(state, i); k != model.None {
			blamed[i], blamed[parts+len(g.Groups)+k] = false, true
		} else if work := coupled.WorkIn(&g.System.Parts[part], int(state[i])); work != nil {
			blamed[i], blamed[parts+slices.Index(b.events, structure.WorkEvent(work.Name, work.Pos))] = false, true
		}
	}
	return lists.Where(len(blamed), func(k int) bool { return blamed[k] })
}

// addGroup divides the cost of g among its causes and adds them to tally. costs holds the Shapley value of each value of g's block, states the
// probability of each state of its chain, and needs what the target depends on.
func (d *Divider) addGroup(tally *Tally, g *structure.Group, costs, states []float64, needs *dependencies) {
	b := d.stateCausesOf(g, needs)
	shares := make([]float64, len(g.Parts)+len(b.events))
	byValue := lists.Map(costs, func(float64) []float64 { return make([]float64, len(shares)) })
	for i, v := range g.Values {
		for _, k := range b.causes[i] {
			byValue[v][k] += states[i] / float64(len(b.causes[i]))
		}
	}
	for v, p := range g.ByValue(states) {
		if math.IsInf(1/p, 1) { // it hardly ever happens
			continue
		}
		g.AverageLumped(func(part int) *float64 { return &byValue[v][part] })
		for k, share := range byValue[v] {
			shares[k] += share / p * costs[v]
		}
	}
	for k, share := range shares {
		switch {
		case share == 0:
		case k < len(g.Parts):
			tally.addFailures(g.Parts[k], share)
		default:
			tally.add(b.events[k-len(g.Parts)], model.None, share)
		}
	}
}
