// Package cells divides a system where parts that interact in time are too many for one chain.
//
// A cell is what interacts strongly: the members of a standby or an electing quorum, what its switch needs, the
// parts of one shock, and the members of a pool that are taken out or repaired by the same people. Each cell is left alone with an image of
// what it shares with others: planned work takes out its own parts, at random times as often, and
// a crew repairs other customers too, which fail as often as those of the other cells. Domains stay as they are, see
// the package environment.
package cells

import (
	"slices"

	"nines/model"
)

// A Division is a system in which few parts interact.
type Division struct {
	*model.System
	Images   []Image
	Given    *model.System // the system that was divided
	Standbys map[int]int   // of the nodes there that are standbys of stacks: the node here that takes over for them
}

// An Image stands for something that cells share. It says what the figures that are due to its cells may be off by.
type Image struct {
	Cells     [][]int // their parts
	Error     float64 // relative, of shares of the time
	RateError float64 // relative, of how often anything happens, and of the time until it first does
	Together  float64 // relative, of what takes several of the cells to be down at once
	Memory    float64 // s: over a time t from the start on, figures are off by this over t more
	Period    float64 // s: the time between two rounds of planned work, whose dates are lost; 0: there is none
}

// Divide gives each cell of a system an image of what it shares. What has none stays as it is: crews that have much to do or
// repair domains, and all planned work if some of it takes out what is known by a probability alone.
func Divide(sys *model.System, targets []model.Target) *Division {
	planned := func(m *model.Maintenance) bool { return !m.Inspects }
	if slices.ContainsFunc(sys.Maintenances, func(m model.Maintenance) bool {
		return planned(&m) && slices.ContainsFunc(m.Takes, func(p int) bool { return p != model.None && sys.Parts[p].Static != nil })
	}) {
		planned = func(*model.Maintenance) bool { return false }
	}
	cell := cellsOf(sys, targets, planned)
	own := *sys.WithoutMaintenances(planned)
	own.Parts, own.Crews = slices.Clone(own.Parts), nil
	d := &Division{System: &own, Given: sys}
	for i := range sys.Maintenances {
		if m := &sys.Maintenances[i]; planned(m) {
			d.maintain(sys, m, cell)
		}
	}
	for k := range sys.Crews {
		d.employ(sys, k, cell)
	}
	return d
}

// cellsOf finds the cell of each part: two of the same have one root.
func cellsOf(sys *model.System, targets []model.Target, planned func(*model.Maintenance) bool) model.DisjointSets {
	cell := model.NewDisjointSets(len(sys.Parts))
	join := func(parts []int) {
		first := model.None
		for _, p := range parts {
			if sys.Parts[p].Kind == model.Domain || sys.Parts[p].Kind == model.PlannedWork {
				continue
			}
			if first == model.None {
				first = p
			}
			cell.Join(first, p)
		}
	}
	bare := *sys.WithoutMaintenances(planned)
	bare.Crews, bare.Nodes = nil, slices.Clone(sys.Nodes)
	for node := range bare.Nodes {
		if n := &bare.Nodes[node]; sys.Stacked(node) { // each stack is worked out by itself
			n.Kind, n.Children, n.Waiting = model.Series, sys.Dependencies(node), nil
		}
	}
	for _, c := range model.Couplings(&bare, targets) {
		_, sets := c.Divide()
		for _, s := range sets {
			join(s.Parts)
		}
		if sets == nil {
			join(c.Parts)
		}
	}
	// What stands in for each other must not be apart if it waits for the same people.
	var shared [][]int
	for k := range sys.Crews {
		if queue := sys.Queue(k); queue != nil {
			shared = append(shared, queue)
		}
	}
	for i := range sys.Maintenances {
		if m := &sys.Maintenances[i]; planned(m) && len(m.Takes) > 1 {
			shared = append(shared, m.Takes)
		}
	}
	for node := range sys.Nodes {
		if !standsIn(&sys.Nodes[node]) {
			continue
		}
		below := map[int]bool{}
		for _, p := range sys.Inside(node) {
			below[p] = true
		}
		for _, list := range shared {
			join(slices.DeleteFunc(slices.Clone(list), func(p int) bool { return !below[p] }))
		}
	}
	return cell
}

// standsIn says whether some children of a node stand in for others.
func standsIn(n *model.Node) bool {
	switch n.Kind {
	case model.Else, model.Cached:
		return true
	case model.AtLeast, model.Pool, model.Quorum, model.Vote, model.BFT:
		return n.K < len(n.Children)
	}
	return false
}

// inCells sorts parts by their cells, in the order in which these are met.
func inCells(parts []int, cellOf func(part int) int) (cells [][]int) {
	index := map[int]int{}
	for _, p := range parts {
		k, known := index[cellOf(p)]
		if !known {
			k = len(cells)
			index[cellOf(p)], cells = k, append(cells, nil)
		}
		cells[k] = append(cells[k], p)
	}
	return cells
}
