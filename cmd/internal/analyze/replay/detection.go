package replay

import (
	"math/rand/v2"
	"slices"
	"sort"
	"sync"

	"nines/model"
	"nines/model/dist"
)

// A detector draws when the silent or byzantine faults of one mode are detected. It is safe for concurrent use.
//
// In the model, such a fault lasts for its detection time plus its repair time. The log gives the length of the fault,
// and that length constrains the detection time. For example, if a repair takes seconds, a fault of an hour was
// undetected for nearly an hour. So a detector draws from the conditional distribution, given the length. Ignoring the
// length, and cutting the drawn time off at the end of the fault, would underestimate the undetected time by up to
// half.
type detector struct {
	detect    dist.Law
	repair    dist.Law // nil if the length of a fault also includes other times, such as a wait for a repairer
	cellCache sync.Map // caches the result of cells, by the length of the fault
}

// A detectionCell is a range of detection times that begins where the previous cell ends, or at 0.
type detectionCell struct {
	end   float64
	total float64 // the weight of this cell and all earlier ones
}

// newDetector returns the detector for the failure mode m. crewed says whether the part is repaired by a crew.
//
// If a repair can wait for a crew, for working hours or for an inspection, the logged length includes that wait. The
// detector then ignores the repair time.
func newDetector(m model.Mode, crewed bool) *detector {
	d := &detector{detect: m.Detect}
	repairCanWait := crewed || m.Shift != nil || m.Inspection != nil
	if !repairCanWait {
		d.repair = m.Repair
	}
	return d
}

// draw returns the time until a fault of the given length is detected, which is at most that length. If possible, it
// draws that time on the condition that detection and repair add up to length. Otherwise it draws from the distribution
// of the detection time alone.
func (d *detector) draw(length float64, random *rand.Rand) float64 {
	if detected, ok := d.drawGivenLength(length, random); ok {
		return detected
	}
	return min(length, d.detect.Sample(random))
}

// drawGivenLength draws a detection time on the condition that detection and repair add up to length. It reports false
// if the repair time is unknown, if a distribution is discrete, or if the model cannot produce such a fault.
func (d *detector) drawGivenLength(length float64, random *rand.Rand) (float64, bool) {
	if d.repair == nil || !isContinuous(d.detect) {
		return 0, false
	}
	if d.repair.Variance() == 0 { // a fixed repair time determines the detection time
		rest := length - d.repair.Mean()
		return rest, rest > 0 && d.detect.Density(rest) > 0
	}
	if !isContinuous(d.repair) {
		return 0, false
	}
	cells := d.cells(length)
	if cells == nil {
		return 0, false
	}
	return drawFromCells(cells, random), true
}

// isContinuous reports whether a distribution has a density.
func isContinuous(law dist.Law) bool {
	return law.Variance() > 0 && law.Family().Continuity != dist.Discrete
}

// cells returns a histogram of the detection time in a fault of the given length, or nil if no such fault is possible.
// Detection at time t leaves length - t for the repair, so the density at t is proportional to
//
//	detect.Density(t) * repair.Density(length - t)
//
// Within a cell, each of the two densities is replaced by its mean.
func (d *detector) cells(length float64) []detectionCell {
	if known, found := d.cellCache.Load(length); found {
		return known.([]detectionCell)
	}
	var cells []detectionCell
	start, total := 0.0, 0.0
	for _, end := range d.cellEnds(length) {
		// The two mean densities are detected/width and repaired/width, where width is end - start. The weight of the
		// cell is their product times the width.
		detected := probabilityBetween(d.detect, start, end)
		repaired := probabilityBetween(d.repair, length-end, length-start)
		weight := detected * repaired / (end - start)
		total += weight
		cells = append(cells, detectionCell{end: end, total: total})
		start = end
	}
	if !(total > 0) { // 0 or NaN
		cells = nil
	}
	d.cellCache.Store(length, cells)
	return cells
}

// cellEnds divides the times up to length into cells in which neither density changes much. It combines equal steps
// with quantiles of both distributions. The result is in ascending order, and above 0.
func (d *detector) cellEnds(length float64) []float64 {
	const steps = 16
	var ends []float64
	tails := []float64{0.03, 0.01, 1e-3, 1e-4, 1e-6, 1e-12} // the survival probabilities at which to take quantiles
	for i := 1.0; i <= steps; i++ {
		ends = append(ends, length*i/steps)
		tails = append(tails, i/steps)
	}
	for _, tail := range tails {
		// A repair time r corresponds to the detection time length - r.
		ends = append(ends, d.detect.SurvivalQuantile(tail), length-d.repair.SurvivalQuantile(tail))
	}
	// Drop the times that are out of range or NaN.
	ends = slices.DeleteFunc(ends, func(end float64) bool { return !(end > 0 && end <= length) })
	slices.Sort(ends)
	return slices.Compact(ends)
}

// probabilityBetween returns the probability that a duration is between low and high.
func probabilityBetween(law dist.Law, low, high float64) float64 {
	return max(0, law.Survival(low)-law.Survival(high))
}

// drawFromCells draws a detection time from a histogram. It picks a cell, which is a range of times, in proportion to
// its weight, and returns a uniform time within it.
func drawFromCells(cells []detectionCell, random *rand.Rand) float64 {
	last := len(cells) - 1
	target := random.Float64() * cells[last].total
	i := sort.Search(last, func(i int) bool { return cells[i].total > target })
	start := 0.0
	if i > 0 {
		start = cells[i-1].end
	}
	return start + random.Float64()*(cells[i].end-start)
}
