package longrun

import (
	"math"
	"math/bits"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/cells"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/internal/value"
	"nines/model/bdd"
)

// The error of figures from cells is estimated, not bounded. Each image has a relative error, which counts for the share of a figure that
// is due to the cells of the image.

const estimateNote = "interacting components were solved separately and combined"

// Relative errors.
const (
	minRelativeError     = 1e-3 // of shares: that of the quadrature over the ages of events
	minRelativeRateError = 4e-3 // of frequencies
	maxRelativeError     = 0.1  // a figure with a larger one is not given
	overlapError         = 0.08 // of failures during planned work whose fixed length is approximated by exponential phases
)

// addImageErrors adds the errors of the images (see cells.Image) to x, the figures of t, and sets t.Vague if the error of the downtime is
// too large. It returns false if the relative error of the unavailability exceeds maxRelativeError.
func (l *Solution) addImageErrors(t *structure.Target, x *scenarioMeans) bool {
	share, rate := l.imageErrors(t.Right, x.Right.Q)
	upShare := share
	if t.Up != t.Right {
		upShare, rate = l.imageErrors(t.Up, x.Up.Q)
	}
	x.upError = x.error + (minRelativeError+upShare)*x.Up.Q
	x.error += (minRelativeError + share) * x.Right.Q
	x.relativeRateError, t.Vague = minRelativeRateError+rate, upShare > maxRelativeError
	return share <= maxRelativeError
}

// imageErrors returns the relative errors that images add to the probability that f is false (share) and to the frequency with which it
// turns false (rate). down is that probability.
func (l *Solution) imageErrors(f bdd.Ref, down float64) (share, rate float64) {
	whole := l.Weights.Prob(f).Q // if cells were independent
	if whole == 0 || down == 0 {
		return 0, 0
	}
	blocks := l.Support(f)
	for _, image := range l.Division.Images {
		cellOf, count := numberCells(&image, blocks)
		if count == 0 {
			continue
		}
		// without returns the probability that f is false if the cells selected by perfect never fail, and the others have the probabilities pi.
		without := func(perfect func(cell int) bool, pi func(*structure.Block) []float64) float64 {
			return l.Weigh(func(b *structure.Block) []float64 {
				switch k, has := cellOf[b]; {
				case !has:
					return b.Pi
				case perfect(k):
					return structure.Perfect(b)
				}
				return pi(b)
			}).Prob(f).Q
		}
		rest := without(func(int) bool { return true }, nil)
		// interaction estimates how much more likely f is false for two cells being down at once (more), and how much less since their outages
		// only overlap (less). About half of the ways to halve the cells put the two in different halves.
		interaction := func(pi func(*structure.Block) []float64, all float64) (more, less float64) {
			for bit := range bits.Len(uint(count - 1)) {
				half := func(side int) float64 { return without(func(k int) bool { return k>>bit&1 == side }, pi) }
				both := min(2, float64(count-1)) * (all - half(0) - half(1) + rest)
				more, less = max(more, both), max(less, -both)
			}
			return more, less
		}
		more, less := interaction(structure.LongRun, whole)
		together := image.Together * max(more, less) / whole
		if image.Queued > 0 && count > 1 {
			more, _ = interaction(l.untilRepaired, without(func(int) bool { return false }, l.untilRepaired))
			together = max(image.Together*less/whole, image.Queued*more/down)
		}
		share += image.Error*math.Abs(whole-rest)/whole + together
		rate += image.RateError + together
	}
	return share + overlapError*min(1, math.Abs(whole-l.weightsWithoutOverlap().Prob(f).Q)/min(whole, down)), rate
}

// probabilitiesUntilRepaired returns the probabilities of the values of a block if it failed only by what a crew repairs: neither takeovers
// nor domains alone take it down.
func (l *Solution) probabilitiesUntilRepaired(b *structure.Block) []float64 {
	g, given := b.Group, len(l.Division.Given.Parts) // the parts from there on are virtual customers
	if g == nil {
		return b.Pi
	}
	return g.WithoutStates(func(state model.Joint) bool {
		failed := slices.ContainsFunc(g.Parts, func(part int) bool {
			return state[g.Local(part)] != 0 && g.System.Parts[part].Kind != model.Domain && part < given
		})
		return !failed || len(g.Groups) == 1 && structure.TakesOver(g.Coupled, state, 0)
	})
}

// withoutOverlapOfWork returns the probabilities of the values of a block if nothing failed during planned work, see coupled.Chain.Coincides.
func withoutOverlapOfWork(b *structure.Block) []float64 {
	if g := b.Group; g != nil && g.Chain.HasPhases() {
		return g.WithoutStates(g.Chain.Coincides)
	}
	return b.Pi
}

// numberCells numbers, from 0, the cells of image that contain a part of any of blocks. It returns the cell number of each block that has
// such a part, and the count of numbered cells.
func numberCells(image *cells.Image, blocks []*structure.Block) (cellOf map[*structure.Block]int, count int) {
	ofPart := map[int]int{}
	for k, parts := range image.Cells {
		for _, p := range parts {
			ofPart[p] = k
		}
	}
	var met value.Sums[int]
	cellOf = map[*structure.Block]int{}
	for _, b := range blocks {
		if i := slices.IndexFunc(b.Parts(), func(p int) bool { _, has := ofPart[p]; return has }); i >= 0 {
			cellOf[b] = met.Add(ofPart[b.Parts()[i]], 0)
		}
	}
	return cellOf, len(met.Keys)
}

// EstimateFromStart adds the errors of images to the transient measures of t, which start from a new system; at is their time horizon. It
// removes the measures whose error becomes too large. Planned work that is modelled at random times says nothing about a single moment, and
// describes an interval only if the interval spans many rounds of work.
func EstimateFromStart(t *structure.Target, images []cells.Image, at float64) {
	var share, rate, period float64
	for _, image := range images {
		if _, count := numberCells(&image, t.Affecting); count > 0 {
			share, rate, period = share+image.Error+image.Memory/at, rate+image.RateError, max(period, image.Period)
		}
	}
	if share == 0 {
		return
	}
	share, rate = share+minRelativeError+period/at, rate+minRelativeRateError
	mttf, known := t.Find(model.MTTF)
	if known {
		rate += period / mttf.Value
	}
	if t.Vague || !known && period > 0 {
		rate = math.Inf(1)
	}
	why, errs := model.TooManyStates, map[model.Measure]float64{model.MTTF: rate, model.Reliability: rate + period/at, model.IntervalAvailability: share, model.PointAvailability: share}
	if period > 0 {
		why, errs[model.PointAvailability] = model.DependsOnDates, math.Inf(1)
	}
	for i := range t.Values {
		if by := errs[t.Values[i].Measure]; by > 0 {
			widenByRateError(&t.Values[i], by)
		}
	}
	for _, v := range slices.Clone(t.Values) {
		if errs[v.Measure] > 2*maxRelativeError {
			t.Remove(v.Measure)
			t.Omit(why, v.Measure)
		}
	}
}

// widenByRateError marks v as an estimate and widens its bounds to allow for a relative error of by in the outage frequency.
func widenByRateError(v *model.Value, by float64) {
	result.AsEstimate(v, estimateNote)
	c := &v.Complement
	switch v.Note = estimateNote; v.Measure {
	case model.MTTF:
		v.Low, v.High = v.Low*(1-by), v.High*(1+by)
	case model.Reliability:
		v.Low, v.High = math.Pow(v.Low, 1+by), math.Pow(v.High, 1-by)
		c.Low, c.High = -math.Expm1((1-by)*math.Log1p(-c.Low)), -math.Expm1((1+by)*math.Log1p(-c.High))
	default:
		c.Low, c.High = c.Low*(1-by), min(1, c.High*(1+by))
		v.Low, v.High = 1-c.High, 1-c.Low
	}
}
