package cells

import (
	"cmp"
	"math"
	"slices"

	"gonum.org/v1/gonum/stat/distuv"

	"nines/model"
	"nines/model/analytic/internal/lists"
	"nines/model/dist"
)

// This file splits a repair crew that several submodels (cells) share. Each cell gets its own copy of the crew. Dummy
// parts, called virtual customers, keep that copy as busy as the other cells would. This approximation is called a
// surrogate, and an [Image] records its estimated errors.

const (
	maxVirtualCustomers    = 3    // a copy of a crew has at most this many more virtual customers than repairers
	loadPerVirtualCustomer = 0.03 // load per repairer that one virtual customer can represent
	negligibleWaitProb     = 1e-3 // if other cells make a cell wait less often than this, it gets the crew to itself
	maxCrewLoad            = 0.6  // utilization of a crew above which its surrogate is too inaccurate
)

// These terms of the error estimate were fitted to the designs of TestCells, not derived.
const (
	crewImageError       = 2e-2 // relative error of the surrogate for a fully loaded crew
	sharedRepairerFactor = 5    // how much more likely cells are to be down together if they wait for the same repairer
	maxStretchedParts    = 3    // the highest exponent in queuedCellsError
)

// addCrewImages adds sys.Crews[k] to d. If possible, it gives each cell its own copy of the crew, with virtual
// customers that bring the load of the other cells, and records the estimated error in d.Images. Otherwise it adds the
// crew unchanged. cell is the partition of the parts into cells.
//
// The crew stays unchanged if it serves only one cell, has a utilization above maxCrewLoad, repairs a failure domain,
// gets work in bursts, or repairs failures on demand. A cell that hardly ever waits gets no virtual customers.
func (d *Division) addCrewImages(sys *model.System, k int, cell model.DisjointSets) {
	queue := sys.Queue(k) // the parts that may have to wait for this crew
	crew := sys.Crews[k]
	surrogate := Image{Cells: lists.Group(queue, cell.Find), Together: sharedRepairerFactor}
	speed := meanAgingSpeeds(sys)
	load, residual := repairLoad(sys, queue, speed)
	overloaded := load > maxCrewLoad*float64(crew.Size)
	repairsDomain := slices.ContainsFunc(queue, func(p int) bool { return sys.Parts[p].Kind == model.Domain })
	if len(surrogate.Cells) < 2 || overloaded || repairsDomain || comeInBursts(sys, queue) || failOnDemand(sys, queue) {
		d.Crews = append(d.Crews, crew)
		return
	}

	// The error grows with the utilization of the crew. The second term matters if parts are likely to fail during the
	// longest repair, because that repair then keeps many cells down at the same time.
	repairs := repairTimes(sys, queue)
	longestRepair := slices.Max(append(repairs, 0))
	failuresDuringRepair := longestRepair * highestRate(sys, queue)
	surrogate.Error = crewImageError*load/float64(crew.Size) + math.Pow(failuresDuringRepair, 2)
	surrogate.Queued = queuedCellsError(surrogate.Cells, repairs)

	for _, parts := range surrogate.Cells {
		ownCrew := crew
		ownCrew.Parts = slices.Clone(parts)
		ownLoad, ownResidual := repairLoad(sys, parts, speed)
		otherLoad := load - ownLoad
		waitProb := waitProbability(crew.Size, len(parts), otherLoad)
		if waitProb <= negligibleWaitProb {
			// Ignore the other cells, and count the waits that they would cause as an error.
			surrogate.Error = max(surrogate.Error, waitProb)
		} else if otherLoad > 0 && residual > ownResidual { // otherwise the other cells' work is lost in rounding
			d.addVirtualCustomers(&ownCrew, len(queue)-len(parts), otherLoad, residual-ownResidual)
		}
		d.Crews = append(d.Crews, ownCrew)
	}
	surrogate.RateError = 2 * surrogate.Error // Error applies to probabilities, and RateError to frequencies
	d.Images = append(d.Images, surrogate)
}

// queuedCellsError returns the value of Image.Queued for cells that share a crew. That is the relative error of outages
// in which several cells wait for the same repairer. cells lists the parts of each cell, and repairs lists the mean
// times of the crew's repairs.
func queuedCellsError(cells [][]int, repairs []float64) float64 {
	// A repair of 1 hour may have to wait for a repair of 10 hours, which stretches its downtime about tenfold.
	stretch := slices.Max(repairs) / slices.Min(repairs)
	worst := 0.0
	for _, parts := range cells {
		stretchedParts := float64(min(len(parts), maxStretchedParts))
		worst = max(worst, sharedRepairerFactor*math.Pow(stretch, stretchedParts))
	}
	return worst
}

// waitProbability returns the probability that the other cells leave fewer than ownParts repairers free, so that a cell
// with ownParts parts may have to wait. It assumes that the number of repairers that the other cells occupy has a
// Poisson distribution with the mean otherLoad.
func waitProbability(repairers, ownParts int, otherLoad float64) float64 {
	// With 5 repairers and 2 own parts, the other cells must occupy more than 3. With fewer repairers than own parts,
	// surplus is -1 and the probability is 1.
	surplus := max(repairers-ownParts, -1)
	return distuv.Poisson{Lambda: otherLoad}.Survival(float64(surplus))
}

// addVirtualCustomers adds dummy parts to d and to crew. They replace the parts of the other cells, whose number is
// otherParts. Together they bring the given load and residual work, as repairLoad defines them.
func (d *Division) addVirtualCustomers(crew *model.Crew, otherParts int, load, residual float64) {
	// Use one customer for each repairer and a few more for the queue, but no more than the other cells have parts.
	extra := min(maxVirtualCustomers, int(math.Ceil(load/float64(crew.Size)/loadPerVirtualCustomer)))
	customers := min(crew.Size+extra, otherParts)
	mode := virtualCustomerMode(customers, load, residual)
	for range customers {
		crew.Parts = append(crew.Parts, len(d.Parts))
		d.Parts = append(d.Parts, model.NewPart("others", mode))
	}
}

// virtualCustomerMode returns the failure mode for each of n virtual customers. Together they bring the given load and
// residual work, as repairLoad defines them. By the Pollaczek-Khinchine formula, they cause the same mean wait as
// the real parts with that load and residual work.
func virtualCustomerMode(n int, load, residual float64) model.Mode {
	// Suppose that the customers together fail at the rate r, and have exponential repairs with the mean m. Then
	// load = r*m and residual = r*m². So m = residual/load, and r = load/m. Each customer gets the rate r/n.
	repair := residual / load
	return model.Mode{
		Every:  dist.Exponential{MeanTime: float64(n) * repair / load},
		Repair: dist.Exponential{MeanTime: repair},
	}
}

// comeInBursts reports whether a shock or inspections can send more than two of the parts in queue to their crew at
// once. Virtual customers cannot represent that, because they arrive one at a time.
func comeInBursts(sys *model.System, queue []int) bool {
	inspected := 0
	for _, m := range modesOf(sys, queue) {
		if m.Inspection != nil {
			inspected++
		}
	}
	queued := lists.Set(queue)
	strikesMany := func(s model.Shock) bool { return len(partsIn(s.Parts, queued)) > 2 }
	return inspected > 2 || slices.ContainsFunc(sys.Shocks, strikesMany)
}

// failOnDemand reports whether a part in queue needs a repair after a failure that depends on how often it is started
// or how long it runs. The load of such repairs is not known in advance.
func failOnDemand(sys *model.System, queue []int) bool {
	for _, m := range modesOf(sys, queue) {
		if m.NeedsRepairer() && (m.Starts != nil || m.Running) {
			return true
		}
	}
	return false
}

// repairLoad returns the load and the residual work that parts bring to their crew. The load is the mean number of
// repairers that they keep busy. The residual work is the mean time, in seconds, that their repairs in progress still
// need at a random moment. It is summed over the parts, and a part that is up counts as 0. speed is the result of
// meanAgingSpeeds.
func repairLoad(sys *model.System, parts []int, speed map[int]float64) (load, residual float64) {
	for _, p := range parts {
		for i := range sys.Parts[p].Modes {
			if m := &sys.Parts[p].Modes[i]; m.NeedsRepairer() {
				meanRepair := m.Repair.Mean()
				meanUp := m.Every.Mean() / cmp.Or(speed[p], 1)
				rate := 1 / (meanUp + meanRepair) // one failure per cycle of up time and repair
				load += rate * meanRepair
				// The mean residual work is the rate times half the second moment of the repair time.
				residual += rate * (m.Repair.Variance() + meanRepair*meanRepair) / 2
			}
		}
	}
	return load, residual
}

// meanAgingSpeeds returns, for each part that is a member of a standby, its mean failure rate as a fraction of its rate
// while active. The fraction is below 1 if the spares wait warm or cold. Other parts have no entry.
func meanAgingSpeeds(sys *model.System) map[int]float64 {
	speed := map[int]float64{}
	for _, n := range sys.Nodes {
		if n.Waiting == nil { // not a standby
			continue
		}
		active := float64(max(n.K, 1)) // K is the number of active members
		all := float64(len(n.Children))
		for _, child := range n.Children {
			if sys.Nodes[child].Kind == model.Leaf {
				// The mean over the members: the active ones fail at the full rate, and the spares at Waiting.Rate
				// times it.
				speed[sys.Nodes[child].Part] = (active + (all-active)*n.Waiting.Rate) / all
			}
		}
	}
	return speed
}

// repairTimes returns the mean repair time of each failure mode of parts that needs a repairer. The times are in
// seconds, and at least 1.
func repairTimes(sys *model.System, parts []int) []float64 {
	var times []float64
	for _, m := range modesOf(sys, parts) {
		if m.NeedsRepairer() {
			times = append(times, max(m.Repair.Mean(), 1))
		}
	}
	return times
}

// modesOf returns the failure modes of all of parts in one list.
func modesOf(sys *model.System, parts []int) []model.Mode {
	var modes []model.Mode
	for _, p := range parts {
		modes = append(modes, sys.Parts[p].Modes...)
	}
	return modes
}
