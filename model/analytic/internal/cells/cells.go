// Package cells divides a system where parts that interact in time are too many for one chain.
//
// A cell is what interacts strongly: the members of a standby or an electing quorum, what its switch needs, the
// parts of one shock, and the members of a pool that are taken out or repaired by the same people. Each cell is left alone with an image of
// what it shares with others: planned work takes out its own parts, at random times as often, and
// a crew repairs other customers too, which fail as often as those of the other cells. Domains stay as they are, see
// the package environment.
package cells

import (
	"math"
	"slices"

	"nines/model"
	"nines/model/dist"
)

const (
	virtual    = 3    // customers more than repairers that stand for those of other cells
	seldomBusy = 1e-3 // probability that others keep a cell waiting, below which it has its crew for itself
	mostLoad   = 0.6  // of a crew: above it its image is too rough
	baseError  = 1e-3 // relative, of the quadratures over time
	crewError  = 2e-2 // relative, of the image of a crew that always works
)

// A Division is a system in which few parts interact, and what its figures may be off by.
type Division struct {
	*model.System
	Images    bool    // some cells have one; else the system is as it was given
	Error     float64 // relative, of shares of the time
	RateError float64 // relative, of how often anything happens
	Clusters  float64 // relative: what the time to the first outage may be off by, since outages come in clusters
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
	d := &Division{System: &own, Error: baseError}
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
	bare.Crews = nil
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
	case model.Else:
		return true
	case model.AtLeast, model.Pool, model.Quorum, model.Vote, model.BFT:
		return n.K < len(n.Children)
	}
	return false
}

// maintain lets each cell have its parts taken out by itself. The domains of a list count as one cell.
func (d *Division) maintain(sys *model.System, m *model.Maintenance, cell model.DisjointSets) {
	root := func(part int) int {
		if sys.Parts[part].Kind == model.Domain {
			return model.None
		}
		return cell.Find(part)
	}
	rounds, out := map[int]*model.Round{}, 0.0
	for i, part := range m.Takes {
		if part == model.None {
			continue
		}
		if rounds[root(part)] == nil {
			rounds[root(part)] = &model.Round{Together: m.Together, Anyway: m.Anyway, Announced: m.Announced}
		}
		p := &d.Parts[part]
		work := model.Mode{Name: m.Name, Every: dist.Exponential{MeanTime: m.Every}, Repair: sys.Parts[m.Slots[i]].Modes[0].Repair, Round: rounds[root(part)], Pos: m.Pos}
		p.Modes = append(slices.Clone(p.Modes), work)
		p.Automaton = model.NewAutomaton(p.Modes)
		out += work.Repair.Mean()
	}
	// Who is active after a round decides what the next failure of a domain does, and between two rounds there is always the same time.
	often := 0.0
	for i := range sys.Parts {
		if p := &sys.Parts[i]; p.Kind == model.Domain {
			for k := range p.Modes {
				often = max(often, 1/p.Modes[k].Every.Mean())
			}
		}
	}
	d.RateError = max(d.RateError, 0.1*often*m.Every)
	d.Images, d.Error = true, d.Error+out/m.Every+0.03*often*m.Every
}

// employ gives each cell a crew of its own, with others that fail in the place of the customers from other cells.
func (d *Division) employ(sys *model.System, k int, cell model.DisjointSets) {
	queue, crew := sys.Queue(k), sys.Crews[k]
	own := map[int][]int{}
	var roots []int
	for _, p := range queue {
		root := cell.Find(p)
		if own[root] == nil {
			roots = append(roots, root)
		}
		own[root] = append(own[root], p)
	}
	rate, load := demand(sys, queue)
	if len(roots) < 2 || load > mostLoad*float64(crew.Size) || slices.ContainsFunc(queue, func(p int) bool { return sys.Parts[p].Kind == model.Domain }) {
		d.Crews = append(d.Crews, crew)
		return
	}
	error := crewError * load / float64(crew.Size)
	for _, root := range roots {
		c := crew
		c.Parts = own[root]
		own, busy := demand(sys, c.Parts)
		others, rest := rate-own, load-busy
		free := max(0, c.Size-len(c.Parts)+1) // repairers that others may keep busy before the last of its own has to wait
		if wait := waits(rest, free); wait <= seldomBusy {
			error = max(error, wait)
		} else {
			customers := min(c.Size+virtual, len(queue)-len(c.Parts))
			mode := model.Mode{Every: dist.Exponential{MeanTime: float64(customers) / others}, Repair: dist.Exponential{MeanTime: rest / others}}
			for range customers {
				c.Parts = append(c.Parts[:len(c.Parts):len(c.Parts)], len(d.Parts))
				d.Parts = append(d.Parts, model.Part{Name: "others", Owner: model.None, Place: model.None, Modes: []model.Mode{mode}, Automaton: model.NewAutomaton([]model.Mode{mode})})
			}
		}
		d.Crews = append(d.Crews, c)
	}
	d.RateError = max(d.RateError, 2*error)
	d.Images, d.Error = true, d.Error+error
}

// demand is how often per second some parts need a repairer, and how many are busy with them.
func demand(sys *model.System, parts []int) (rate, busy float64) {
	for _, p := range parts {
		for i := range sys.Parts[p].Modes {
			if m := &sys.Parts[p].Modes[i]; m.NeedsRepairer() {
				often := 1 / (m.Every.Mean() + m.Repair.Mean())
				rate, busy = rate+often, busy+often*m.Repair.Mean()
			}
		}
	}
	return rate, busy
}

// waits is how likely it is that all of so many repairers are busy, about (a Poisson number of customers).
func waits(load float64, size int) float64 {
	p, below := math.Exp(-load), 0.0
	for n := range size {
		below += p
		p *= load / float64(n+1)
	}
	return max(0, 1-below)
}
