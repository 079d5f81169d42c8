package sampling

import (
	"math"

	"nines/montecarlo/internal/overlap"
	"nines/montecarlo/internal/stats"
)

// This file allows for the overlaps of failures that the structure permits and a simulation may not have seen. It
// leaves out the overlaps that the trials of impacts.go allow for, and those that branches force well.

// overlapMargin multiplies the estimates of package overlap, which are not bounds. It is empirical, and not derived.
// TestUnseenOverlapInLargeSystem checks the intervals that rely on it.
const overlapMargin = 1.5

// harmlessSpareSpread is the overlap.Traits.SpareSpread up to which the variance of the runs can be trusted. Intervals
// are too low near 14. TestYoungSparesGetHonestIntervals has standbys on both sides of it.
const harmlessSpareSpread = 5

// A Coverage says how much a simulation has looked at.
type Coverage struct {
	Seconds    float64 // simulated in all
	Memory     float64 // the seconds of one run, after which the ages are drawn anew
	Branches   float64 // 0 if nothing is forced by branches
	IsMission  bool    // each run starts with a new system
	Confidence float64
}

// missed returns the number of occurrences that a simulation may all have missed by chance.
func (c *Coverage) missed() float64 { return -math.Log((1 - c.Confidence) / 2) }

// Unseen holds what a simulation of one target may lack.
type Unseen struct {
	Harm stats.Vector // per second

	// Node is the redundant node that adds the most to the failed requests, and Failures the number of its members that
	// must fail. Failures is 0 if there is no harm.
	Node, Failures int
	Largest        float64 // the share of requests that it adds
}

// overlapsOf returns the outages of a target. It must not be called concurrently.
func (p *Plan) overlapsOf(target int, mission float64) []overlap.Outage {
	if p.IsStoreData || p.MeasuresPlannedDowntime() {
		return nil
	}
	if p.AllRepairable() {
		mission = 0
	}
	if p.overlaps[mission] == nil {
		p.overlaps[mission] = overlap.Find(p.Program, mission)
	}
	return p.overlaps[mission][target]
}

// Unseen returns the harm of the longest outages that a simulation may have missed by chance, which are 3.7 at a
// confidence of 95%. That is negligible for negligible outages, and falls with the effort even if their estimate is too
// high.
func (p *Plan) Unseen(target int, c Coverage) (u Unseen) {
	if !(c.Seconds > 0) || c.IsMission && p.IsClockwork() {
		return u
	}
	u = p.unseenAmong(target, c, func(o *overlap.Outage) bool { return !o.IsSoft })
	if p.Scopes[target].CanDegrade {
		partial := p.unseenAmong(target, c, func(o *overlap.Outage) bool { return o.Loss < 1 })
		u.Harm[stats.DegradedTime] = partial.Harm[stats.DownTime]
	}
	if c.IsMission && c.Memory > 0 {
		u.Harm.Add(new(p.unseenInMissions(target, c)), 1)
	}
	return u
}

// unseenAmong is Unseen for some of the outages of a target, as if each took it down.
func (p *Plan) unseenAmong(target int, c Coverage, counts func(*overlap.Outage) bool) (u Unseen) {
	missed := c.missed()
	mission := 0.0
	if c.IsMission {
		mission = c.Memory
	}
	// Many similar groups each show too few outages, but enough together. So take their sum as one curve too.
	var all overlap.Curve
	var down, unserved, count, highestRate float64
	for _, o := range p.overlapsOf(target, mission) {
		if !counts(&o) {
			continue
		}
		own := 0.0
		for layer := range o.Layers {
			seconds, needsAllowance := p.secondsCovered(&o, layer, &c)
			if !needsAllowance {
				continue
			}
			rate := missed / seconds
			highestRate = max(highestRate, rate)
			var raised overlap.Curve
			raised.Add(layer.Curve, overlapMargin)
			all.Add(&raised, 1)
			own += raised.Longest(rate)
			count += min(raised.Rate(), rate)
		}
		down += own
		unserved += own * o.Loss
		if own*o.Loss > u.Largest {
			u.Largest = own * o.Loss
			u.Node = o.Node
			u.Failures = o.Failures
		}
	}
	most := all.Longest(highestRate)
	if c.Branches == 0 { // At worst, the runs that were missed are down from start to end.
		most = min(most, missed*c.Memory/c.Seconds)
	}
	u.Harm[stats.DownTime] = min(down, most)
	u.Harm[stats.UnservedTime] = min(unserved, most)
	for _, stat := range []int{stats.OutageCount, stats.CompleteOutageCount, stats.FirstOutageCount} {
		u.Harm[stat] = min(count, highestRate)
	}
	return u
}

// secondsCovered returns the seconds in which a plain simulation would have as many independent chances to see a layer
// of an outage as c has had. needsAllowance is false if trials or branches cover the layer.
func (p *Plan) secondsCovered(o *overlap.Outage, l overlap.Layer, c *Coverage) (seconds float64, needsAllowance bool) {
	seconds = c.Seconds / (1 + o.Repeats(c.Memory))
	if c.Branches == 0 || l.Failures > maxForcedFailures {
		return seconds, isBeyondTrials(l)
	}
	if l.Failures <= 2 && !l.IsIrregular { // Even a weak bias finds such a pair.
		return seconds, false
	}
	// Other failures during the repairs distract a branch from the group, and weaken its bias.
	repair := float64(l.Failures) * l.MedianLeft() / math.Ln2
	bias := biasStrength(-math.Expm1(-max(0, p.failureRate-o.Rate) * repair))
	ripe := 1.0
	if l.IsIrregular {
		ripe = o.Ripe
	}
	const oftenRipe = 0.2 // guessed
	needsLongRepair := l.IsIrregular && o.SpareSpread > harmlessSpareSpread
	if l.Failures < overlap.Deep && bias == 1 && ripe >= oftenRipe && !needsLongRepair {
		return seconds, false
	}
	if rate := l.Rate(); rate > 0 {
		reaching := c.Branches * ripe * shareReaching(l.Failures, min(1, o.Rate/p.failureRate), bias)
		if l.Failures >= overlap.Deep { // So many uneven weights hide their own variance.
			reaching /= math.Pow(o.Spread, float64(l.Failures-1))
		}
		if needsLongRepair {
			reaching /= o.SpareSpread
		}
		seconds = max(seconds, reaching/rate)
	}
	return seconds, true
}

func isBeyondTrials(l overlap.Layer) bool { return l.Failures > trialDepth || l.IsIrregular }

// shareReaching estimates the share of the branches in which some failures of a group overlap. own is the group's share
// of all failures, and bias the result of biasStrength.
func shareReaching(failures int, own, bias float64) float64 {
	// These shares were guessed. So was the half of the first failures that are drawn by their rates.
	const (
		forcedFarEnough = 0.25 // the branches that are forced to have that many failures
		firstByKind     = 0.15 // the first failures that hit the group although its rate is low
		inTime          = 0.8  // the further failures that come before any repair
	)
	mixture := newFailureMixture(bias, true)
	next := inTime * (mixture.byPartner + own*mixture.byRate)
	return forcedFarEnough * (firstByKind + own/2) * math.Pow(next, float64(failures-1))
}

// ExpectedDowntime estimates the share of the requests to a target that fail, from the trials and the structure.
func (p *Plan) ExpectedDowntime(target int) (share float64) {
	for _, i := range p.Impacts[target] {
		if i.Stat == stats.UnservedTime || i.Stat == stats.TransitLossTime {
			share += i.Harm
		}
	}
	for _, o := range p.overlapsOf(target, 0) {
		for layer := range o.Layers {
			if isBeyondTrials(layer) {
				share += o.Loss * layer.Unavailability()
			}
		}
	}
	return share
}

// rhythmMemory returns the seconds for which regular lives stay in step, if that matters to some target.
func (p *Plan) rhythmMemory() (memory float64) {
	const matters = 0.01 // the share of the downtime; guessed
	for t := 0; t < len(p.Sys.Targets) && p.HasAging; t++ {
		for _, o := range p.overlapsOf(t, 0) {
			if o.Memory() > memory && o.Loss*o.Unavailability() > matters*p.ExpectedDowntime(t) {
				memory = o.Memory()
			}
		}
	}
	return memory
}

// InStepChance estimates the probability that a new system has an early outage of target, because components with
// regular lives start in step. The steady state does not show such outages.
func (p *Plan) InStepChance(target int) (chance float64) {
	for _, o := range p.overlapsOf(target, 0) {
		if !o.IsSoft {
			chance += o.Repeats(math.Inf(1))
		}
	}
	return min(1, chance)
}
