package recovery

import (
	"fmt"
	"math"
	"slices"

	"nines/model"
)

// This file corrects the outages that need several independent faults at once. Such an outage exceeds a limit if one
// fault begins and lasts that long, while each of the others is under way and has that long to go.

// cutSets returns minimal cut sets of two or more parts, smallest first. It leaves out those that take too much work to
// find, which remain in doubt.
func (c *delayCount) cutSets(effects *faultEffects) (cuts [][]*faultSource) {
	const maxWork = 100_000 // the sets to try, times the nodes to evaluate
	stops := func(set []*faultSource, condition model.Condition) bool {
		var parts []int
		for _, p := range set {
			parts = append(parts, p.index)
		}
		return effects.stops(parts...)(faultStep{Condition: condition})
	}
	isMinimal := func(set []*faultSource) bool {
		for i := range set {
			if stops(slices.Concat(set[:i], set[i+1:]), model.Down) {
				return false
			}
		}
		return true
	}
	var candidates []*faultSource
	var survived [][]*faultSource
	for _, p := range c.parts {
		if set := []*faultSource{p}; p.hasPlainFaults() && !stops(set, model.Down) && !effects.startsFailover(p.index, model.Down) {
			candidates = append(candidates, p)
			survived = append(survived, set)
		}
	}
	for work := 0; len(survived) > 0 && work < maxWork; survived = survived[1:] {
		smaller := survived[0]
		last := slices.Index(candidates, smaller[len(smaller)-1])
		for _, p := range candidates[last+1:] {
			work += len(c.sys.Nodes)
			set := append(slices.Clip(smaller), p)
			if !stops(set, model.Down) {
				survived = append(survived, set)
			} else if stops(set, model.Lost) && isMinimal(set) {
				cuts = append(cuts, set)
			}
		}
	}
	return cuts
}

// partnersOf returns the parts whose overlaps with p are all corrected by addOverlap.
func (c *delayCount) partnersOf(p *faultSource, cuts [][]*faultSource, effects *faultEffects) (partners []*faultSource) {
	hasOtherOutages := func(member *faultSource) bool {
		hasOtherModes := len(member.own.Modes) < len(c.sys.Parts[member.index].Modes)
		return hasOtherModes || effects.stops(member.index)(faultStep{Condition: model.Lost})
	}
	for _, cut := range cuts {
		if i := slices.Index(cut, p); i >= 0 && len(cut) == 2 && !slices.ContainsFunc(cut, hasOtherOutages) {
			partners = append(partners, cut[1-i])
		}
	}
	return partners
}

// hasPlainFaults reports whether the faults of p have one limit, known rates, and so few steps that their tail is quick
// to integrate.
func (p *faultSource) hasPlainFaults() bool {
	hasManySteps := func(m model.Mode) bool { return len(stepsOf(m)) > 2 || m.Resync != nil }
	isSilent := func(m model.Mode) bool { return m.Kind == model.FailSilent }
	return len(p.limits) == 1 && p.limits[0] > 0 && p.own.Modes != nil && !p.own.HasPhases() && p.own.Returns == nil &&
		!p.isRenewed && !slices.ContainsFunc(p.own.Modes, hasManySteps) && !slices.ContainsFunc(p.own.Declared, isSilent)
}

// addOverlap corrects the outages in which all parts of a cut set are failed.
func (c *delayCount) addOverlap(e *DelayError, cut []*faultSource) {
	written := longFaults{underWay: 1}
	translated := written
	highest := written
	perYear := c.target.Year() * c.inWindow
	limit := 0.0
	for _, p := range cut {
		tail := c.tailOf(p)
		written = written.and(tail.written)
		translated = translated.and(tail.translated)
		highest = highest.and(longFaults{rate: tail.written.rate, underWay: tail.written.underWay + tail.margin})
		perYear *= p.up
		limit = max(limit, p.limits[0])
	}
	const precision = 1e-3 // allows for the error that the integrals of both tails share
	chance := max(precision, c.interference(limit, false, cut...))
	lacking := perYear * (written.rate - translated.rate)
	e.rate += lacking
	e.margin += chance*math.Abs(lacking) + perYear*(highest.rate-written.rate)
	e.explained += perYear * translated.rate * (1 - chance)
}

// longFaults describes the faults that exceed a limit, per second that their part is up.
type longFaults struct {
	rate     float64 // how often they begin
	underWay float64 // the time in which they have more than the limit to go: the integral of rate over all higher limits
}

// and returns the overlaps of the independent faults a and b.
func (a longFaults) and(b longFaults) longFaults {
	return longFaults{rate: a.rate*b.underWay + a.underWay*b.rate, underWay: a.underWay * b.underWay}
}

// A faultTail holds the long faults of a part, by its declared and by its translated modes.
type faultTail struct {
	written, translated longFaults
	margin              float64 // the error in the difference of their times under way
}

// tailOf returns the tail of the faults of p, which it shares with its replicas.
func (c *delayCount) tailOf(p *faultSource) faultTail {
	key := fmt.Sprintf("%#v %#v %#v %v", p.own.Modes, p.own.Declared, p.own.HealthSettings(), p.limits)
	if _, found := c.tails[key]; !found {
		c.tails[key] = c.known.integrateTail(p.own, p.limits[0])
	}
	return c.tails[key]
}

// integrateTail uses the trapezoidal rule, because the rates can have too many jumps for dist.Integrate. They never rise,
// so it bisects the panel with the largest product of width and drop.
func (known faultLengths) integrateTail(p *model.Part, limit float64) (tail faultTail) {
	const (
		maxPoints  = 256
		negligible = 1e-12 // as a share of the rates at the limit
	)
	type point struct{ at, written, translated, sum float64 }
	pointAt := func(at float64) point {
		written, translated := known.ratesOver(p, at, func(faultStep) bool { return true })
		return point{at: at, written: written, translated: translated, sum: written + translated}
	}
	points := []point{pointAt(limit)}
	for last := points[0]; last.sum > negligible*points[0].sum; {
		last = pointAt(2 * last.at)
		points = append(points, last)
	}
	area := func(i int) float64 { return (points[i].at - points[i-1].at) * (points[i-1].sum - points[i].sum) }
	for len(points) > 1 && len(points) < maxPoints {
		largest := 1
		for i := 2; i < len(points); i++ {
			if area(i) > area(largest) {
				largest = i
			}
		}
		points = slices.Insert(points, largest, pointAt((points[largest-1].at+points[largest].at)/2))
	}
	tail.written.rate = points[0].written
	tail.translated.rate = points[0].translated
	for i, b := range points[1:] {
		a := points[i]
		half := (b.at - a.at) / 2
		tail.written.underWay += half * (a.written + b.written)
		tail.translated.underWay += half * (a.translated + b.translated)
		tail.margin += half * math.Abs((a.written-a.translated)-(b.written-b.translated))
	}
	return tail
}
