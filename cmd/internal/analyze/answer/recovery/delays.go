// Package recovery corrects the rate of the outages that exceed a time limit, and estimates the remaining error. The
// engines miscount them, because the steps into which a health check divides a fault have only the right means.
package recovery

import (
	"cmp"
	"math"
	"reflect"
	"slices"

	"nines/model"
	"nines/model/derive"
)

// A DelayError is the error in the engines' count of the outages of a target. All rates are per year.
type DelayError struct {
	rate      float64 // the outages that the engines lack; it may be negative
	margin    float64 // the error of rate itself
	explained float64 // the outages in the engines' count that rate has corrected
	doubts    []delayDoubt
}

// A delayDoubt is a possible error. It is at most a rate, and at most a share of the outages that involve its fault.
type delayDoubt struct {
	rate, share float64
	sign        float64 // positive if the engines can only lack outages, negative for the opposite, and 0 if unknown
	isAlone     bool    // the fault is an outage by itself, so the doubt also applies to the explained outages
}

// DelayErrors returns the errors of the two targets of sys. The first counts all outages, and the second those over a
// limit. known holds results for the first.
func DelayErrors(sys *model.System, known ...model.Result) (delays [2]DelayError) {
	if !slices.ContainsFunc(sys.Parts, func(p model.Part) bool { return isChecked(&p) }) {
		return delays
	}
	for i, t := range sys.Targets {
		disturbed := 1.0
		for _, r := range known {
			down, hasDown := r.Find(model.Unavailability)
			outages, hasOutages := r.Find(model.Outages)
			if hasDown && hasOutages {
				disturbed = min(disturbed, down.Bounds().High+t.Over*outages.Bounds().High/t.Year())
			}
		}
		delays[i] = delayErrorOf(derive.ObservedBy(sys.Hard(), t), t, disturbed)
	}
	return delays
}

// delayErrorOf returns the error in the outages of t. disturbed is the chance that t is down within t.Over seconds of a
// random moment.
func delayErrorOf(sys *model.System, t model.Target, disturbed float64) (total DelayError) {
	c := newDelayCount(sys, t, disturbed)
	levels := loadLevels(sys, t)
	first := c.errorAt(levels[0].sys)
	differs := func(l loadLevel) bool { return !reflect.DeepEqual(c.errorAt(l.sys), first) }
	if !slices.ContainsFunc(levels[1:], differs) {
		return first
	}
	c.edges += float64(len(sys.Changes())) / model.Week
	for _, l := range levels {
		e := c.errorAt(l.sys)
		total.rate += l.share * e.rate
		total.margin += l.share * e.margin
		total.explained += l.share * e.explained
		for _, d := range e.doubts {
			d.rate *= l.share
			total.doubts = append(total.doubts, d)
		}
	}
	return total
}

// A delayCount holds what is needed to calculate the DelayError of a target.
type delayCount struct {
	sys        *model.System
	target     model.Target
	parts      []*faultSource
	known      faultLengths
	tails      map[string]faultTail // by a description of the faults
	busy, rate float64              // the sums of busyShare
	disturbed  float64              // see delayErrorOf
	inWindow   float64              // see serviceWindows
	edges      float64              // how often per second the service hours begin, or a load that matters changes
}

// A faultSource is a part that can affect the target.
type faultSource struct {
	index       int
	own, struck *model.Part // see splitModes
	limits      []float64   // see faultLimits
	busy, rate  float64     // see busyShare
	up          float64     // the share of time in which it can fail
	isRenewed   bool        // its rates are only upper bounds
}

func newDelayCount(sys *model.System, t model.Target, disturbed float64) *delayCount {
	c := &delayCount{sys: sys, target: t, known: faultLengths{}, tails: map[string]faultTail{}, disturbed: disturbed}
	c.inWindow, c.edges = serviceWindows(t)
	limits := faultLimits(sys, t)
	for _, part := range derive.RelevantParts(sys, []model.Target{t}) {
		p := &faultSource{index: part, limits: limits[part], up: upShare(sys, part), isRenewed: sys.RenewalInterval(part) > 0}
		p.own, p.struck = splitModes(sys, part)
		p.busy, p.rate = busyShare(sys, part)
		c.busy += p.busy
		c.rate += p.rate
		c.parts = append(c.parts, p)
	}
	return c
}

// errorAt returns the error if the loads are always as in loaded.
func (c *delayCount) errorAt(loaded *model.System) (e DelayError) {
	effects := newFaultEffects(loaded, c.target)
	cuts := c.cutSets(effects)
	for _, p := range c.parts {
		if !isChecked(&c.sys.Parts[p.index]) {
			continue
		}
		partners := c.partnersOf(p, cuts, effects)
		for _, limit := range p.limits {
			c.addSingle(&e, effects, p, limit)
			if limit > 0 {
				c.addDoubts(&e, effects, p, partners, limit, model.Lost)
				c.addDoubts(&e, effects, p, partners, limit, model.Down)
			}
		}
	}
	for _, cut := range cuts {
		c.addOverlap(&e, cut)
	}
	return e
}

// interference returns the chance that another fault, or an edge, meets the faults of some parts within limit seconds.
// If isAlone is set, one fault is an outage by itself, so only the other outages of the target can change its length.
func (c *delayCount) interference(limit float64, isAlone bool, parts ...*faultSource) float64 {
	busy := c.busy
	rate := c.rate
	for _, p := range parts {
		busy -= p.busy
		rate -= p.rate
	}
	chance := max(0, busy+limit*rate)
	if isAlone && limit == c.target.Over { // a tolerance hides outages that could still prolong the fault
		chance = min(chance, c.disturbed)
	}
	return min(1, chance+limit*c.edges)
}

// addSingle corrects the outages that one fault of p causes.
func (c *delayCount) addSingle(e *DelayError, effects *faultEffects, p *faultSource, limit float64) {
	perYear := c.target.Year() * c.inWindow * p.up
	for _, faults := range []*model.Part{p.own, p.struck} {
		written, translated := c.known.ratesOver(faults, limit, effects.stops(p.index))
		lacking := perYear * (written - translated)
		if faults == p.struck || len(p.limits) > 1 || p.isRenewed { // anything from none to all of it applies
			lacking /= 2
			e.margin += math.Abs(lacking)
		} else {
			e.explained += perYear * translated * (1 - c.interference(limit, true, p))
		}
		e.rate += lacking

		// A fault that begins later can still exceed the limit in another window.
		gap := 0.0
		for _, pause := range servicePauses(c.target) {
			written, translated := c.known.ratesOver(faults, limit+pause, effects.stops(p.index))
			gap = max(gap, math.Abs(written-translated))
		}
		e.margin += c.target.Year() * max(0, 1-c.inWindow) * p.up * gap
	}
}

// addDoubts allows for the faults of p that meet another failure or a failover. The outage may then be their undetected
// time (if last is Lost) or the whole fault (if last is Down). It leaves out the overlaps with partners.
func (c *delayCount) addDoubts(
	e *DelayError, effects *faultEffects, p *faultSource, partners []*faultSource, limit float64, last model.Condition,
) {
	perYear := c.target.Year() * p.up
	isOutage := func(s faultStep) bool { return last == model.Down || s.isUndetected() }
	isAlone := effects.stops(p.index)(faultStep{Condition: last})
	chance := c.interference(limit, isAlone, append(partners, p)...)
	if len(p.limits) > 1 && last == model.Lost || effects.startsFailover(p.index, last) {
		chance = 1
	}
	for _, faults := range []*model.Part{p.own, p.struck} {
		written, translated := c.known.ratesOver(faults, limit, isOutage)
		// An overlap also depends on the faults that are a little longer.
		writtenLater, translatedLater := c.known.ratesOver(faults, limit+checkInterval(faults)/2, isOutage)
		if gap := max(math.Abs(written-translated), math.Abs(writtenLater-translatedLater)); gap > 0 {
			e.doubts = append(e.doubts, delayDoubt{rate: chance * perYear * gap, share: gap / translated, isAlone: isAlone})
		}
		// The faults of a shock begin together, so the error has a known sign. The outage may need all of them to last.
		if gap := written - translated; faults == p.struck && !isAlone && gap != 0 {
			share := math.Abs(math.Pow(written/translated, float64(mostStruck(c.sys, p.index)))-1) / faultsPerOutage
			e.doubts = append(e.doubts, delayDoubt{rate: perYear * math.Abs(gap), share: share, sign: gap})
		}
	}
}

// HasDoubts reports whether Corrected leaves an error that more precise rates would not remove.
func (e DelayError) HasDoubts() bool { return e.doubts != nil }

// faultsPerOutage is the number of faults that an outage is taken to involve at most.
const faultsPerOutage = 2

// doubt returns how far the true rate may be above (sign 1) or below (sign -1) the corrected one, given the rate that
// the engines have counted.
func (e DelayError) doubt(counted, sign float64) float64 {
	rate := e.margin
	faults := map[bool]float64{ // by delayDoubt.isAlone
		true:  faultsPerOutage * (counted + math.Abs(e.rate)),
		false: faultsPerOutage * max(0, counted-e.explained),
	}
	for _, d := range slices.SortedStableFunc(slices.Values(e.doubts), func(a, b delayDoubt) int {
		return cmp.Compare(b.share, a.share)
	}) {
		if d.sign*sign < 0 || d.share == 0 {
			continue
		}
		if !math.IsInf(d.share, 1) {
			involved := min(faults[d.isAlone], d.rate/d.share)
			faults[d.isAlone] -= involved
			d.rate = involved * d.share
		}
		rate += d.rate
	}
	return rate
}

// Corrected returns the rate of outages v without the error e. all is the rate of the outages of any length.
func (e DelayError) Corrected(v model.Value, all float64) model.Value {
	const (
		precision = 1e-6  // of the integrals; it is beyond the printed digits
		rounding  = 1e-12 // as a share of all outages
	)
	before := v.Bounds()
	below := e.doubt(before.High, -1)
	above := e.doubt(before.High, 1)
	doubt := max(below, above)
	if math.Abs(e.rate)+doubt <= rounding*all {
		return v
	}
	v.Value += e.rate
	if noise := precision * math.Abs(e.rate); v.Value <= noise {
		v.Value = 0
	} else if math.Abs(all-v.Value) <= noise {
		v.Value = all
	}
	if v.Method == model.Exact {
		if doubt <= max(rounding*all, precision*min(v.Value, math.Abs(all-v.Value))) {
			return v
		}
		v.Method = model.Approximate
		v.Bounded = true
		v.Note = "the delays of health checks are approximated where failures overlap"
	}
	if v.Bounded {
		v.Low = min(v.Value, max(0, before.Low+e.rate-below))
		v.High = max(v.Value, before.High+e.rate+above)
	}
	return v
}
