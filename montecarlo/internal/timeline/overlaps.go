package timeline

import (
	"math"
	"slices"

	"nines/model"
	"nines/montecarlo/internal/engine"
	"nines/montecarlo/internal/random"
)

// This file forces overlapping failures in an injected episode. The history itself may never have such an overlap, and
// yet a single one can cause more downtime than thousands of other incidents.
//
// The episode is divided into stretches, each as long as the present step of its recovery. The candidates of a stretch
// are the partners that are unlikely to fail in it. With the probability s, one of them is forced to fail at a uniform
// time, unless a candidate fails earlier by itself. So the first failure of a candidate, after the share G of the
// stretch, is
//
//	1 - s·G + s·g/h
//
// times as likely as it should be. h is the hazard rate of that candidate, and g is the density of forcing it. The
// weight is divided by this factor. Until then, only the episodes without a forced failure count, with 1/(1 - s).
// The choice of the constants affects only the variance.

const (
	leastForced = 0.01 // the value of s for a source whose overlaps do not seem to matter
	pilotForced = 0.3
	mostForced  = 0.5

	rareInStretch = 0.1 // the most failures that all replicas of a candidate are expected to have
	closeOdds     = 8   // for forcing a replica or a member of the same dependent group, against another partner
	maxStretches  = 12
	maxDepth      = 3 // the most failures that are forced to overlap with the owner
	maxRatio      = 4 // forcing ends once it has raised the weight this much

	// lastingShare is the share of the present step that another episode must last for its partners to be candidates.
	lastingShare = 0.1

	// maxRelated is the most sources of a module that count as partners. The failures of more overlap often enough.
	maxRelated = 256

	forcingStep = 0xae5f9156e7b6d99b // like evenSteps
)

// A forcing holds the state of the forced failures in one injected episode.
type forcing struct {
	random.Stream
	draw      float64 // uniform; decides whether a stretch is forced, and is rescaled for the next
	fade      float64 // the factor on s, which keeps the weight bounded
	ratio     float64 // the factor that the finished stretches have put on the weight
	stretches int
	overlaps  bool              // a candidate has failed
	chain     []*incidentSource // the latest candidates that have failed, each while the one before was recovering

	stretch
	failed     []*incidentSource // whose partners are the candidates
	candidates []int32           // listed only when they are needed
	odds       []float64         // by source; 0 unless it is a candidate
}

// A stretch is a time in which at most one failure is forced. Its times are counted like Process.Now.
type stretch struct {
	isOpen        bool
	start, length float64
	end           float64         // the time of the forced failure, if there is one
	share         float64         // s
	allOdds       float64         // of the candidates
	source        *incidentSource // the one that is forced, or nil
	weight        float64         // of the episode at the start
	newcomer      *incidentSource // has just begun an episode that waits; may be nil
}

// relateSources finds the partners of each source: the sources that back it up, or that share its module.
func (t *Timeline) relateSources() {
	byPart := map[int32][]int32{}
	byModule := map[int32][]int32{}
	for i, s := range t.Sources {
		byPart[s.part] = append(byPart[s.part], int32(i))
		byModule[s.module] = append(byModule[s.module], int32(i))
	}
	replicas := map[int32]float64{}
	for _, kind := range t.P.Kinds {
		replicas[kind]++
	}
	for i := range t.Sources {
		s := &t.Sources[i]
		s.recovery = t.P.MeanRecoveryOf(s.module, s.clock)
		s.replicas = 1
		s.kind = ^s.module
		var partners []int32
		if len(byModule[s.module]) <= maxRelated {
			partners = slices.Clone(byModule[s.module])
		}
		if s.part != model.None {
			s.kind = t.P.Kinds[s.part]
			s.replicas = replicas[s.kind]
			for _, part := range t.P.PartnersOf(s.part) {
				partners = append(partners, byPart[part]...)
			}
		}
		// Nothing forces a failure into maintenance. Forcing only the other overlaps would end the history before it has
		// seen that one.
		s.isUnforced = s.part != model.None && t.P.MeetsBriefWork(s.part)
		if s.isUnforced {
			partners = nil
		}
		slices.Sort(partners)
		s.partners = slices.DeleteFunc(slices.Compact(partners), func(k int32) bool { return s.isLike(&t.Sources[k]) })
		s.groupRate = s.rate * s.replicas
	}
	for i := range t.Sources {
		s := &t.Sources[i]
		s.rarestPartner = math.Inf(1)
		for _, k := range s.partners {
			s.rarestPartner = min(s.rarestPartner, t.Sources[k].groupRate)
		}
	}
}

// beginForcing prepares t.forcing for a new injected episode.
func (t *Timeline) beginForcing(seed uint64) {
	f := &t.forcing
	if f.odds == nil {
		f.odds = make([]float64, len(t.Sources))
	}
	f.State = random.Mix(^seed)
	f.draw = t.Even.At(forcingStep)
	f.fade = 1
	f.ratio = 1
	f.stretches = 0
	f.overlaps = false
	f.chain = f.chain[:0]
}

// dropStretch leaves f without a stretch.
func (f *forcing) dropStretch() {
	for _, i := range f.candidates {
		f.odds[i] = 0
	}
	f.candidates = f.candidates[:0]
	f.failed = f.failed[:0]
	f.stretch = stretch{end: math.Inf(1)}
}

// renewStretch opens a stretch if there is none, or if a newcomer brings further candidates.
func (t *Timeline) renewStretch() {
	f := &t.forcing
	if f.newcomer != nil && t.bringsCandidates(f.newcomer) {
		t.closeStretch(0)
	}
	f.newcomer = nil
	if !f.isOpen && t.owner().isInjected {
		t.openStretch()
	}
}

// openStretch begins the next stretch of the injected episode, which must be the owner, and decides what it forces.
func (t *Timeline) openStretch() {
	const margin = 1.001 // so that the step of the recovery ends first
	f := &t.forcing
	f.isOpen = true
	f.stretches++
	if f.stretches > maxStretches || f.ratio > maxRatio {
		return
	}
	owner := t.owner().source
	length := t.RecoveryLeft(owner.module)
	usual := owner.recovery
	if n := len(f.chain); n > 0 && t.isRecovering(f.chain[n-1].module) {
		length = min(length, t.RecoveryLeft(f.chain[n-1].module))
		usual = min(usual, f.chain[n-1].recovery)
	} else {
		f.chain = f.chain[:0]
	}
	if !(length > 0) || math.IsInf(length, 1) {
		return
	}
	f.start = t.Now
	f.length = margin * length
	f.end = f.start + f.length
	share := t.chooseFailed()
	if share == 0 {
		return
	}
	f.share = share * f.fade
	if 2*length < usual { // A short step, such as a detection, seldom has the overlap.
		f.share *= max(0.125, 2*length/usual)
	}
	f.weight = t.Weight
	if f.draw >= f.share {
		f.draw = (f.draw - f.share) / (1 - f.share)
		t.Weight /= 1 - f.share
		return
	}
	f.end = f.start + f.length*f.draw/f.share
	f.draw = f.Float64()
	t.listCandidates()
	pick := random.DrawBy(len(f.candidates), f.Float64()*f.allOdds, func(i int) float64 { return f.odds[f.candidates[i]] })
	f.source = &t.Sources[f.candidates[pick]]
	t.Weight = 0
}

// chooseFailed finds the sources whose partners are the candidates of a new stretch, and returns the share of such
// stretches to force.
func (t *Timeline) chooseFailed() (share float64) {
	f := &t.forcing
	owner := t.owner().source
	// Overlaps that are deeper than those of the trials have no allowance, so they must be sampled well or not at all.
	if len(f.chain) >= maxDepth || len(f.chain) >= maxDepth-1 && owner.Forced <= leastForced {
		return 0
	}
	for i := range t.running {
		if s := t.running[i].source; s == owner || t.bringsCandidates(s) {
			f.failed = append(f.failed, s)
			share = max(share, s.Forced)
		}
	}
	f.failed = append(f.failed, f.chain...)
	hasCandidate := func(s *incidentSource) bool {
		return f.isRare(s.rarestPartner) && slices.ContainsFunc(s.partners, t.isCandidate)
	}
	if !slices.ContainsFunc(f.failed, hasCandidate) {
		return 0
	}
	if len(f.chain) == 0 {
		return share
	}
	if hasLittleWeight := f.ratio < 0.5; hasLittleWeight {
		share = min(mostForced, math.Sqrt(share))
	}
	if t.failsRequests() { // The present overlap is the one that counts.
		share /= 4
	}
	return share
}

// isRare reports whether failures at the given rate are unlikely in the stretch.
func (f *forcing) isRare(rate float64) bool { return rate*f.length < rareInStretch }

// bringsCandidates reports whether s has rare partners, and its recovery takes a good part of the stretch.
func (t *Timeline) bringsCandidates(s *incidentSource) bool {
	return t.forcing.isRare(s.rarestPartner) && t.RecoveryLeft(s.module) >= lastingShare*t.forcing.length
}

// isCandidate reports whether the source with the index i, which must be a partner of a failed one, may be forced.
func (t *Timeline) isCandidate(i int32) bool {
	s := &t.Sources[i]
	return t.forcing.isRare(s.groupRate) && !slices.ContainsFunc(t.forcing.failed, s.isLike)
}

// isLike reports whether other is s, or another failure mode of its component.
func (s *incidentSource) isLike(other *incidentSource) bool {
	return s == other || s.part != model.None && s.part == other.part
}

// listCandidates lists the candidates of the stretch, unless that has been done.
func (t *Timeline) listCandidates() {
	f := &t.forcing
	for _, failed := range f.failed {
		for _, i := range failed.partners {
			if !t.isCandidate(i) {
				continue
			}
			s := &t.Sources[i]
			odds := failed.Forced / s.replicas
			if s.module == failed.module || s.kind == failed.kind {
				odds *= closeOdds
			}
			if f.odds[i] == 0 {
				f.candidates = append(f.candidates, i)
			}
			f.odds[i] += odds
			f.allOdds += odds
		}
	}
	f.failed = f.failed[:0]
}

// finishStretch must be called at the end of the stretch. It fires the forced failure, if there is one, and reports
// whether the episode still counts.
func (t *Timeline) finishStretch() bool {
	f := &t.forcing
	s := f.source
	if s == nil {
		f.ratio /= 1 - f.share
		f.fade *= 1 - f.share
		f.dropStretch()
		return true
	}
	t.BeginEvent(f.Uint64())
	id := t.failureOf(s)
	if id == engine.NoTransition || t.hazardOf(s, id) == 0 {
		return false
	}
	t.strikeBesideOwner(s, id)
	return true
}

// cutStretch ends the stretch early if the failure id of s, which is about to be fired, is that of a candidate.
func (t *Timeline) cutStretch(s *incidentSource, id int32) {
	f := &t.forcing
	if f.share == 0 || !f.isRare(s.groupRate) {
		return
	}
	t.listCandidates()
	if f.odds[s.index] == 0 {
		return
	}
	t.closeStretch(f.odds[s.index] / f.allOdds / f.length / t.hazardOf(s, id))
	f.overlaps = true
	f.chain = append(f.chain, s)
	f.fade = 1
}

// closeStretch ends the stretch now, and corrects the weight of the injected episode. gain is g/h if a candidate fails
// now, and 0 otherwise.
func (t *Timeline) closeStretch(gain float64) {
	f := &t.forcing
	if f.share > 0 {
		passed := min(1, (t.Now-f.start)/f.length)
		ratio := 1 / (1 - f.share*passed + f.share*gain)
		weight := t.injectedWeight()
		if f.source != nil {
			*weight = f.weight * ratio
		} else {
			*weight *= (1 - f.share) * ratio
		}
		f.ratio *= ratio
		f.fade *= 1 - f.share*passed
	}
	f.dropStretch()
}

// failureOf returns the transition by which s fails in the present state, or engine.NoTransition.
func (t *Timeline) failureOf(s *incidentSource) int32 {
	m := &t.Modules[s.module]
	return t.SingleFailure(m.Rule, m.State, s.clock)
}

// hazardOf returns the present rate of id, which is the result of failureOf.
func (t *Timeline) hazardOf(s *incidentSource, id int32) float64 {
	if t.Transitions[id].IsWearOut {
		return t.Hazard(s.module, s.clock)
	}
	return t.Transitions[id].Rate
}
