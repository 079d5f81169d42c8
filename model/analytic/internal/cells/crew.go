package cells

import (
	"math"
	"slices"

	"nines/model"
	"nines/model/dist"
)

const (
	virtual    = 3    // customers more than repairers that stand for those of other cells, at most
	perVirtual = 0.03 // load of a repairer for which one is enough
	seldomBusy = 1e-3 // probability that others keep a cell waiting, below which it has its crew for itself
	mostLoad   = 0.6  // of a crew: above it its image is too rough
	crewError  = 2e-2 // relative, of the image of a crew that always works
	together   = 5    // how many times more often cells are down at once where they wait for the same repairer
)

// employ gives each cell an image of crew k: a crew of its own, with virtual customers in the place of those from other cells.
func (d *Division) employ(sys *model.System, k int, cell model.DisjointSets) {
	queue, crew := sys.Queue(k), sys.Crews[k]
	image := Image{Cells: inCells(queue, cell.Find), Together: together}
	load, residual := demand(sys, queue)
	if len(image.Cells) < 2 || load > mostLoad*float64(crew.Size) || slices.ContainsFunc(queue, func(p int) bool { return sys.Parts[p].Kind == model.Domain }) {
		d.Crews = append(d.Crews, crew)
		return
	}
	image.Error = crewError * load / float64(crew.Size)
	for _, parts := range image.Cells {
		c := crew
		c.Parts = slices.Clone(parts)
		own, ownResidual := demand(sys, parts)
		rest := load - own
		free := max(0, c.Size-len(parts)+1) // repairers that others may keep busy before the last of its own has to wait
		if wait := waits(rest, free); wait <= seldomBusy {
			image.Error = max(image.Error, wait)
		} else {
			// They keep the crew as busy as the others do, and what is left of a repair is as long: so the mean wait is the
			// same, by the formula of Pollaczek and Khinchine.
			customers := min(c.Size+min(virtual, int(math.Ceil(rest/float64(c.Size)/perVirtual))), len(queue)-len(parts))
			repair := (residual - ownResidual) / rest
			mode := model.Mode{Every: dist.Exponential{MeanTime: float64(customers) * repair / rest}, Repair: dist.Exponential{MeanTime: repair}}
			for range customers {
				c.Parts = append(c.Parts, len(d.Parts))
				d.Parts = append(d.Parts, model.Part{Name: "others", Owner: model.None, Place: model.None, Modes: []model.Mode{mode}, Automaton: model.NewAutomaton([]model.Mode{mode})})
			}
		}
		d.Crews = append(d.Crews, c)
	}
	image.RateError = 2 * image.Error
	d.Images = append(d.Images, image)
}

// demand is how many repairers some parts keep busy, and the mean time that is left of these repairs, summed up.
func demand(sys *model.System, parts []int) (busy, residual float64) {
	for _, p := range parts {
		for i := range sys.Parts[p].Modes {
			if m := &sys.Parts[p].Modes[i]; m.NeedsRepairer() {
				mean := m.Repair.Mean()
				rate := 1 / (m.Every.Mean() + mean)
				busy, residual = busy+rate*mean, residual+rate*(m.Repair.Variance()+mean*mean)/2
			}
		}
	}
	return busy, residual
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
