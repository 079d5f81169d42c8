// Package cells divides a system whose interacting parts have too many states for one Markov chain.
//
// A cell is a set of parts that interact strongly: the members of a standby or an electing quorum with what its switch needs,
// or redundant parts that share a crew or planned work. What cells share is replaced in each cell by an independent stand-in, its image. Planned work
// takes out the cell's own parts at random times, and a crew also serves virtual customers that bring the load of the other cells. Shared domains
// and shocks stay as they are, see the package environment.
package cells

import (
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
)

// A Division is a system that has been divided into cells.
type Division struct {
	*model.System
	Images       []Image
	SharedShocks []int         // the shocks that tie no parts into one cell, since their strikes are followed as the events of domains are
	Given        *model.System // the system that was divided
	Standbys     map[int]int   // by standby of stacks in Given: the small standby that replaces it, see the package failover

	TakeoverErrors map[int]float64 // by such a small standby: an error of its takeovers per second, beyond that of all frequencies
}

// An Image describes the stand-in for a crew or planned work that cells share, with the estimated errors that it causes.
type Image struct {
	Cells     [][]int // the parts of each cell that shares it
	Error     float64 // relative error of probabilities
	RateError float64 // relative error of frequencies and mean times
	Together  float64 // relative error of outages that take several cells to be down at once
	Queued    float64 // of a crew: the same for cells that back each other up and are down until a repair is over; others are down together by chance alone
	Memory    float64 // s: a mission of length t has the further relative error Memory/t
	Period    float64 // s: the time between two rounds of planned work, whose dates are lost; 0: there is none
}

// Divide gives each cell of a system an image of what it shares. A crew stays shared if it has a high load, repairs domains or gets work in
// bursts. So does all planned work unless images fit it, see imagesFitLists.
func Divide(sys *model.System, targets []model.Target) *Division {
	fit := imagesFitLists(sys)
	planned := func(m *model.Maintenance) bool { return fit && !m.Inspects }
	own := *sys.WithoutMaintenances(planned)
	own.Parts, own.Crews = slices.Clone(own.Parts), nil
	d := &Division{System: &own, Given: sys, SharedShocks: sharedShocks(sys)}
	cell := d.partitionIntoCells(targets, planned)
	for i := range sys.Maintenances {
		if m := &sys.Maintenances[i]; planned(m) {
			d.addPlannedWorkImages(sys, m, cell)
		}
	}
	for k := range sys.Crews {
		d.addCrewImages(sys, k, cell)
	}
	return d
}

// Split divides c into cells that interact only through domains and d.SharedShocks. It returns the part indexes of the shared
// domains, and the cells: c alone if it cannot be divided.
func (d *Division) Split(c *model.Coupled) (domains []int, cells []*model.Coupled) {
	if len(c.Maintenances) == 0 {
		domains, cells = c.DivideAtDomains(nil, d.SharedShocks...)
	}
	if cells == nil {
		return domains, []*model.Coupled{c}
	}
	return domains, cells
}

// partitionIntoCells returns the cells of d.Given as disjoint sets of parts.
func (d *Division) partitionIntoCells(targets []model.Target, planned func(*model.Maintenance) bool) model.DisjointSets {
	sys, cell := d.Given, model.NewDisjointSets(len(d.Given.Parts))
	join := func(parts []int) {
		parts = lists.Filter(parts, func(p int) bool { return sys.Parts[p].Kind != model.Domain && sys.Parts[p].Kind != model.PlannedWork })
		for _, p := range parts {
			cell.Join(parts[0], p)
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
		_, sets := d.Split(c)
		for _, s := range sets {
			join(s.Parts)
		}
	}
	// Redundant parts that share a crew or planned work must stay in one cell.
	queues := lists.Tabulate(len(sys.Crews), sys.Queue)
	rounds := lists.Map(lists.Filter(sys.Maintenances, func(m model.Maintenance) bool { return planned(&m) }), func(m model.Maintenance) []int { return m.Takes })
	for node := range sys.Nodes {
		if !IsRedundant(&sys.Nodes[node]) {
			continue
		}
		below := lists.Set(sys.Inside(node))
		for i, list := range slices.Concat(rounds, queues) {
			list = lists.Filter(list, func(p int) bool { return below[p] })
			if i < len(rounds) || len(list) <= maxStandbysInCell || sys.Timed(node) || countStandbys(sys, list) <= maxStandbysInCell {
				join(list)
			}
		}
	}
	return cell
}

// maxStandbysInCell is the number of standbys and electing quorums that a crew may tie into one cell. More have too many states; they stay
// apart, and Image.Queued tells whether that will do.
const maxStandbysInCell = 3

// IsRedundant reports whether a node can do without some of its children.
func IsRedundant(n *model.Node) bool {
	switch n.Kind {
	case model.Else, model.Cached:
		return true
	case model.AtLeast, model.Pool, model.Quorum, model.Vote, model.BFT:
		return n.K < len(n.Children)
	}
	return false
}
