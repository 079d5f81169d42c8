package montecarlo

import (
	"math"

	"nines/model"
)

// This file decides how many episodes each source of incidents gets. The choice affects only the variance, so its
// constants were chosen by trial, not derived.

const (
	pilotPeriods   = 4
	pilotEpisodes  = 48   // the most for each kind of source, in each period of the pilot
	episodeEvents  = 6    // of a short episode, with its overhead
	minBoost       = 2    // a source that deserves less is left to the history
	defensiveShare = 0.25 // of the episodes are allotted by their length, for the harm that the pilot has missed
	sideTolerance  = 3    // all but the failed requests of the main targets may have this many times the error
)

// harms lists the statistics that the episodes should make precise.
var harms = [...]int{unservedTime, downTime, outageCount}

// A pilot measures episodes during the warm-up of a history. Its methods do nothing if it is nil.
type pilot struct {
	kinds []*triedEpisodes
	harm  []vector // of the present episode, by target
}

// triedEpisodes holds the totals of the pilot for one failure mode of all replicas of a component.
type triedEpisodes struct {
	sources, rate             float64
	episodes, events, seconds float64
	harm, squares             []vector // by target
}

func (p *pilot) spend(row *answerRow, seconds float64) {
	for i := 0; p != nil && i < len(row.targets); i++ {
		a := &row.targets[i]
		p.harm[a.target][unservedTime] += seconds * a.rates[unservedTime]
		p.harm[a.target][downTime] += seconds * a.rates[downTime]
		if !a.up {
			p.harm[a.target][outageCount] = 1
		}
	}
}

// add ends an episode of s.
func (p *pilot) add(s *incidentSource, events, seconds float64) {
	if p == nil {
		return
	}
	s.tried.episodes++
	s.tried.events += events
	s.tried.seconds += seconds
	for t := range p.harm {
		for _, stat := range harms {
			s.tried.count(t, stat, p.harm[t][stat], 1)
		}
	}
	clear(p.harm)
}

// count adds a number of episodes that each do the given harm to a statistic of a target.
func (k *triedEpisodes) count(target, stat int, harm, times float64) {
	k.harm[target][stat] += times * harm
	k.squares[target][stat] += times * harm * harm
}

func (t *timeline) setEpisodes(s *incidentSource, n float64) {
	s.episodes = int(n)
	s.boost = n / (s.rate * t.period)
}

// beginPilot gives each kind of source the same number of episodes, within about the given events in each period.
func (t *timeline) beginPilot(events float64) {
	type sourceKind struct{ template, mode int32 }
	targets := len(t.sums)
	t.pilot = &pilot{harm: make([]vector, targets)}
	kinds := map[sourceKind]*triedEpisodes{}
	var rates []float64
	for i := range t.sources {
		s := &t.sources[i]
		kind := sourceKind{template: ^s.module, mode: s.clock}
		if part := t.partOf(s.module, s.clock); part != model.None {
			kind = sourceKind{template: t.p.kinds[part], mode: s.clock % clocksPerPart}
		}
		if kinds[kind] == nil {
			kinds[kind] = &triedEpisodes{harm: make([]vector, targets), squares: make([]vector, targets)}
			t.pilot.kinds = append(t.pilot.kinds, kinds[kind])
		}
		s.tried = kinds[kind]
		s.tried.sources++
		s.tried.rate += s.rate
		rates = append(rates, s.rate)
	}
	each := min(pilotEpisodes, 2*events/episodeEvents/float64(len(kinds)))
	for i := range t.sources {
		t.setEpisodes(&t.sources[i], math.Ceil(each/t.sources[i].tried.sources))
	}
	t.sourceRate = sum(rates)
	t.pickSource = newAlias(rates)
	t.drawChance = t.occursEvenly
}

// endPilot divides the given events of a period among the sources, and returns their numbers of episodes by key. A
// source keeps its number in earlier unless it needs far more, so that two versions get the same episodes.
func (t *timeline) endPilot(events float64, earlier map[uint64]float64, isMain map[string]bool) map[uint64]float64 {
	byInitiator := map[int32]*incidentSource{}
	for i := range t.sources {
		s := &t.sources[i]
		byInitiator[t.p.initiatorOf(s.module, s.clock)] = s
	}
	// The trials know of harm that is too rare for the pilot, such as a failover that hardly ever fails.
	for _, i := range t.p.triedImpacts {
		if s := byInitiator[i.initiator]; s != nil && 0 < i.rate && i.rate/s.rate*s.tried.episodes < 3 {
			s.tried.count(int(i.target), i.stat, i.harm/i.rate, i.rate/s.tried.rate*s.tried.episodes)
		}
	}
	plan := map[uint64]float64{}
	for i, share := range t.sharesOfEffort(isMain) {
		s := &t.sources[i]
		n := math.Ceil(events * share * s.tried.episodes / s.tried.events)
		if was := earlier[s.key]; n <= 2*was {
			n = was
		}
		plan[s.key] = n
		if n < minBoost*s.rate*t.period {
			n = 0
		}
		t.setEpisodes(s, n)
	}
	t.pilot = nil

	// A boosted failure is less likely to be missed.
	clear(t.p.impacts)
	for _, i := range t.p.triedImpacts {
		if s := byInitiator[i.initiator]; s != nil {
			i.rate *= max(1, s.boost)
		}
		t.p.addImpact(i)
	}
	return plan
}

// sharesOfEffort returns the share of the events that each source should get. That is Neyman's allocation for the
// statistic to whose relative variance the source adds most.
func (t *timeline) sharesOfEffort(isMain map[string]bool) []float64 {
	worst := map[*triedEpisodes]float64{}
	for target := range t.p.sys.Targets {
		for _, stat := range harms {
			scale := 0.0
			for _, k := range t.pilot.kinds {
				scale += k.rate * k.harm[target][stat] / k.episodes
			}
			if stat != unservedTime || isMain != nil && !isMain[t.p.sys.Targets[target].Name] {
				scale *= sideTolerance
			}
			for _, k := range t.pilot.kinds {
				if scale > 0 {
					worst[k] = max(worst[k], math.Sqrt(k.squares[target][stat]*k.events)/scale)
				}
			}
		}
	}
	var byHarm, byLength []float64
	for _, s := range t.sources {
		byHarm = append(byHarm, s.rate*worst[s.tried]/s.tried.episodes)
		byLength = append(byLength, s.rate*s.tried.seconds/s.tried.episodes)
	}
	shares := normalize(byHarm)
	for i, share := range normalize(byLength) {
		shares[i] += defensiveShare * (share - shares[i])
	}
	return shares
}
