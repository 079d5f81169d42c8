package cells

import (
	"cmp"
	"math"
	"slices"

	"nines/model/analytic/internal/lists"

	"gonum.org/v1/gonum/stat/distuv"

	"nines/model"
	"nines/model/dist"
)

const (
	maxVirtualCustomers    = 3    // beyond the number of repairers
	loadPerVirtualCustomer = 0.03 // load per repairer that one virtual customer can stand for
	negligibleWaitProb     = 1e-3 // if other cells make a cell wait less often than this, it gets the crew to itself
	maxCrewLoad            = 0.6  // utilisation of a crew above which its image is too inaccurate
	crewImageError         = 2e-2 // relative error of the image of a fully loaded crew
	sharedRepairerFactor   = 5    // by which waiting for the same repairer makes joint outages of cells more likely
)

// addCrewImages gives each cell an image of crew k: a crew of its own, with virtual customers in the place of those from other cells.
func (d *Division) addCrewImages(sys *model.System, k int, cell model.DisjointSets) {
	queue, crew := sys.Queue(k), sys.Crews[k]
	image := Image{Cells: lists.Group(queue, cell.Find), Together: sharedRepairerFactor}
	speed := meanSpeeds(sys)
	load, residual := repairLoad(sys, queue, speed)
	repairs := repairTimes(sys, queue)
	if len(image.Cells) < 2 || load > maxCrewLoad*float64(crew.Size) || comeInBursts(sys, queue) || failOnDemand(sys, queue) ||
		slices.ContainsFunc(queue, func(p int) bool { return sys.Parts[p].Kind == model.Domain }) {
		d.Crews = append(d.Crews, crew)
		return
	}
	// If parts are likely to fail during the longest repair, it takes many cells down at the same time.
	image.Error = crewImageError*load/float64(crew.Size) + math.Pow(slices.Max(append(repairs, 0))*highestRate(sys, queue), 2)
	for _, parts := range image.Cells {
		// While the longest repair keeps the crew busy, each failure of a cell lasts as long, however short its own repair.
		image.Queued = max(image.Queued, sharedRepairerFactor*math.Pow(slices.Max(repairs)/slices.Min(repairs), float64(min(len(parts), 3))))
		c := crew
		c.Parts = slices.Clone(parts)
		own, ownResidual := repairLoad(sys, parts, speed)
		rest := load - own
		free := max(0, c.Size-len(parts)+1) // repairers that others may keep busy before the last of its own has to wait
		// The probability that so many are busy is taken for a Poisson number of customers.
		if wait := (distuv.Poisson{Lambda: rest}).Survival(float64(free - 1)); wait <= negligibleWaitProb {
			image.Error = max(image.Error, wait)
		} else if rest > 0 && residual > ownResidual { // else the work of the others is lost in rounding
			// They keep the crew as busy as the others do, and what is left of a repair is as long: so the mean wait is the
			// same, by the formula of Pollaczek and Khinchine.
			customers := min(c.Size+min(maxVirtualCustomers, int(math.Ceil(rest/float64(c.Size)/loadPerVirtualCustomer))), len(queue)-len(parts))
			repair := (residual - ownResidual) / rest
			mode := model.Mode{Every: dist.Exponential{MeanTime: float64(customers) * repair / rest}, Repair: dist.Exponential{MeanTime: repair}}
			for range customers {
				c.Parts = append(c.Parts, len(d.Parts))
				d.Parts = append(d.Parts, model.NewPart("others", mode))
			}
		}
		d.Crews = append(d.Crews, c)
	}
	image.RateError = 2 * image.Error
	d.Images = append(d.Images, image)
}

// comeInBursts reports whether a shock or inspections can send more than two of the parts in queue to their crew at once. Virtual customers
// come one by one.
func comeInBursts(sys *model.System, queue []int) bool {
	queued, inspected := lists.Set(queue), lists.Filter(modesOf(sys, queue), func(m model.Mode) bool { return m.Inspection != nil })
	return len(inspected) > 2 || slices.ContainsFunc(sys.Shocks, func(s model.Shock) bool { return len(lists.Filter(s.Parts, func(p int) bool { return queued[p] })) > 2 })
}

// failOnDemand reports whether a part in queue needs a repair after a failure that depends on how often it is started or
// how long it runs. The load of such repairs is not known in advance.
func failOnDemand(sys *model.System, queue []int) bool {
	for _, m := range modesOf(sys, queue) {
		if m.NeedsRepairer() && (m.Starts != nil || m.Running) {
			return true
		}
	}
	return false
}

// repairLoad returns the mean number of repairers that some parts keep busy, and their mean residual work.
// speed is the result of meanSpeeds.
func repairLoad(sys *model.System, parts []int, speed map[int]float64) (busy, residual float64) {
	for _, p := range parts {
		for i := range sys.Parts[p].Modes {
			if m := &sys.Parts[p].Modes[i]; m.NeedsRepairer() {
				mean := m.Repair.Mean()
				rate := 1 / (m.Every.Mean()/cmp.Or(speed[p], 1) + mean)
				busy, residual = busy+rate*mean, residual+rate*(m.Repair.Variance()+mean*mean)/2
			}
		}
	}
	return busy, residual
}

// meanSpeeds returns, by part, how fast the members of standbys fail on average, since those that wait warm or cold do so more slowly.
func meanSpeeds(sys *model.System) map[int]float64 {
	speed := map[int]float64{}
	for _, n := range sys.Nodes {
		for _, child := range n.Children {
			if active, all := float64(max(n.K, 1)), float64(len(n.Children)); n.Waiting != nil && sys.Nodes[child].Kind == model.Leaf {
				speed[sys.Nodes[child].Part] = (active + (all-active)*n.Waiting.Rate) / all
			}
		}
	}
	return speed
}

// repairTimes lists the mean times, of at least a second, that a repairer takes for some parts.
func repairTimes(sys *model.System, parts []int) []float64 {
	modes := lists.Filter(modesOf(sys, parts), func(m model.Mode) bool { return m.NeedsRepairer() })
	return lists.Map(modes, func(m model.Mode) float64 { return max(m.Repair.Mean(), 1) })
}

func modesOf(sys *model.System, parts []int) []model.Mode {
	return lists.FlatMap(parts, func(p int) []model.Mode { return sys.Parts[p].Modes })
}
