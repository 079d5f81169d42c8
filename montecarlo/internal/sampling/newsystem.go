package sampling

import (
	"nines/model"
	"nines/montecarlo/internal/engine"
	"nines/montecarlo/internal/stats"
)

// This file allows for the failures that no mission has seen, where the mean rates and times of the trials (impacts.go)
// say too little. A permanent failure does harm until the mission ends, and a new component may fail far less often
// than an old one.

// dependsOnMission reports whether the rate or the harm of i depends on the length of a mission.
func (p *Plan) dependsOnMission(i impact) bool {
	return i.isPermanent || !engine.Memoryless(p.Initiators[i.Initiator].life)
}

// impactsWithin returns, by target, the impacts that depend on the mission, for a mission of the given seconds. They
// are sorted like p.Impacts. It must not be called concurrently.
func (p *Plan) impactsWithin(mission float64) [][]impact {
	if p.impactsByMission[mission] != nil {
		return p.impactsByMission[mission]
	}
	all := make([][]impact, len(p.Sys.Targets))
	for _, i := range p.missionImpacts {
		often := overlapMargin * p.rateFactorWithin(&p.Initiators[i.Initiator], mission)
		if i.isPermanent {
			i.Harm *= mission
		}
		i.Rate *= often
		i.Harm *= often
		if i.Rate > 0 && i.Harm > 0 {
			all[i.Target] = withImpact(all[i.Target], i)
		}
	}
	p.impactsByMission[mission] = all
	return all
}

// rateFactorWithin estimates the rate of o during a mission of the given seconds, divided by its mean rate.
func (p *Plan) rateFactorWithin(o *initiator, mission float64) float64 {
	if engine.Memoryless(o.life) {
		return 1
	}
	if o.part != model.None {
		if interval := p.Sys.RenewalInterval(int(o.part)); 0 < interval && interval < mission {
			return 1 // The mean rate is that of a young component already.
		}
	}
	return o.life.CDF(mission) / min(mission, o.life.Mean()) / o.rate
}

// unseenInMissions returns the harm per second to a target from the worst occurrences of those impacts that depend on
// the mission. It counts as many as the missions of c may have missed by chance. Unlike Unobserved, it never takes a
// failure as seen because its estimated rate says so.
func (p *Plan) unseenInMissions(target int, c Coverage) (harm stats.Vector) {
	var counted stats.Vector // occurrences per second
	for _, i := range p.impactsWithin(c.Memory)[target] {
		rate := min(i.Rate, c.missed()/c.Seconds-counted[i.Stat])
		counted[i.Stat] += rate
		harm[i.Stat] += i.Harm * max(0, rate) / i.Rate
	}
	return harm
}
