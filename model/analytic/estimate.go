package analytic

import (
	"math"
	"math/bits"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/cells"
	"nines/model/bdd"
)

// What is worked out by cells has an error that is estimated, not bounded. Each image has a relative error, which counts for the
// share of a figure that is due to its cells.

const estimated = "estimated: what interacts in time is worked out in parts"

const (
	leastError     = 1e-3 // relative, of shares of the time: that of the quadrature over the ages of events
	leastRateError = 4e-3 // relative, of rates
	mostError      = 0.1  // relative: a figure with a larger one is not given
)

// imageErrors are the relative errors that images add to how likely it is that f does not hold, and to how often that begins.
func (e *evaluation) imageErrors(f bdd.Ref) (share, rate float64) {
	whole := e.weights.Prob(f).Q
	if whole == 0 {
		return 0, 0
	}
	blocks := e.support(f)
	for _, image := range e.division.Images {
		cellOf, count := cellsIn(&image, blocks)
		if count == 0 {
			continue
		}
		// without is the probability if some of the cells never fail.
		without := func(perfect func(cell int) bool) float64 {
			return e.weigh(func(b *block) []float64 {
				if k, has := cellOf[b]; has && perfect(k) {
					return b.perfect()
				}
				return b.Pi
			}).Prob(f).Q
		}
		rest := without(func(int) bool { return true })
		// What takes two cells at once is between two halves of them, in about every second way to halve them.
		together := 0.0
		for bit := range bits.Len(uint(count - 1)) {
			half := func(side int) float64 { return without(func(k int) bool { return k>>bit&1 == side }) }
			together = max(together, min(2, float64(count-1))*math.Abs(whole-half(0)-half(1)+rest))
		}
		due := math.Abs(whole-rest) / whole
		share += image.Error*due + image.Together*together/whole
		rate += image.RateError + image.Together*together/whole
	}
	if e.apart == nil {
		e.apart = e.weigh(withoutCoincidences)
	}
	coinciding := 1 - e.apart.Prob(f).Q/whole
	return share + coincidenceError*math.Abs(coinciding), rate
}

// coincidenceError is what phases for the length of planned work are off by, of the failures that come while it goes on.
const coincidenceError = 0.08

// withoutCoincidences gives the probabilities of the values of a block if nothing failed during such work, see coupled.Chain.Coincides.
func withoutCoincidences(b *block) []float64 {
	m := b.dependence
	if m == nil || !m.chain.HasPhases() {
		return b.Pi
	}
	pi := make([]float64, len(b.Pi))
	for i, v := range m.values {
		if m.chain.Coincides(m.chain.State(i)) {
			v = 0
		}
		pi[v] += m.steady[i]
	}
	return pi
}

// cellsIn numbers the cells of an image that some blocks have parts of, and gives that number for each such block.
func cellsIn(image *cells.Image, blocks []*block) (cellOf map[*block]int, count int) {
	ofPart, number := map[int]int{}, map[int]int{}
	for k, parts := range image.Cells {
		for _, p := range parts {
			ofPart[p] = k
		}
	}
	cellOf = map[*block]int{}
	for _, b := range blocks {
		parts := partsOf(b)
		i := slices.IndexFunc(parts, func(p int) bool { _, has := ofPart[p]; return has })
		if i < 0 {
			continue
		}
		k := ofPart[parts[i]]
		if _, met := number[k]; !met {
			number[k] = len(number)
		}
		cellOf[b] = number[k]
	}
	return cellOf, len(number)
}

// estimate adds the errors of cells to the long run of a target. It is false where that of its unavailability is too large.
func (e *evaluation) estimate(r *report, l *longRun) bool {
	share, rate := e.imageErrors(r.right)
	upShare := share
	if r.up != r.right {
		upShare, rate = e.imageErrors(r.up)
	}
	l.upError = l.error + (leastError+upShare)*l.up.Q
	l.error += (leastError + share) * l.right.Q
	l.rateShare = leastRateError + rate
	r.vagueUp = upShare > mostError
	return share <= mostError
}

// loosen says of what begins at time 0 that it is estimated, where a target depends on images. Planned work at random times
// tells nothing about one moment, and about a span of time only if that has many rounds.
func (r *report) loosen(d *cells.Division, at float64) {
	var share, rate, period float64
	for _, image := range d.Images {
		if _, count := cellsIn(&image, r.affecting); count > 0 {
			share, rate, period = share+image.Error+image.Memory/at, rate+image.RateError, max(period, image.Period)
		}
	}
	if share == 0 {
		return
	}
	share, rate = share+leastError+period/at, rate+leastRateError
	if mttf, known := r.Find(model.MTTF); known {
		rate += period / mttf.Value
	} else if period > 0 {
		rate = math.Inf(1)
	}
	off := map[model.Measure]float64{model.MTTF: rate, model.Reliability: rate + period/at, model.IntervalAvailability: share, model.PointAvailability: share}
	if period > 0 {
		off[model.PointAvailability] = math.Inf(1)
	}
	r.Values = slices.DeleteFunc(r.Values, func(v model.Value) bool {
		why := tooLarge
		if period > 0 {
			why = byCalendar
		}
		vague := off[v.Measure] > 2*mostError || r.vagueUp && (v.Measure == model.MTTF || v.Measure == model.Reliability)
		if vague {
			r.omit(why, v.Measure)
		}
		return vague
	})
	for i := range r.Values {
		if by := off[r.Values[i].Measure]; by > 0 {
			widen(&r.Values[i], by)
		}
	}
}

// widen makes an estimate of a value whose outages may be more or less frequent by some share.
func widen(v *model.Value, by float64) {
	c := &v.Complement
	if !v.Bounded {
		v.Low, v.High, c.Low, c.High = v.Value, v.Value, c.Value, c.Value
	}
	v.Method, v.Bounded, v.Estimated, v.Note = model.Approximate, true, true, estimated
	switch v.Measure {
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
