package montecarlo

import (
	"math"
	"slices"

	"nines/model"
)

// This file gives the steady state of a system that stops changing, usually because nothing in it is repaired. Runs
// of such a steady state have no events, so statistics could give only bounds that depend on the length of a run.

// comesToRest reports whether p has permanent failures, after which its state is certain to stop changing. The long-run
// rates of outages and failovers are then 0.
func (p *program) comesToRest() bool {
	if p.allRepairable() || p.weekly || len(p.sys.Deploys) > 0 {
		return false
	}
	for _, set := range p.sets {
		for g := range set.Groups {
			if falsePositiveRate, _ := set.Mistakes(g); falsePositiveRate > 0 {
				return false
			}
		}
	}
	for i := range p.parts {
		at := &p.parts[i]
		// Other parts may keep a part from its permanent failure, for example while it is a cold spare.
		mayCycle := at.inSet && p.sys.Parts[i].Automaton.Renews()
		if !at.static && (!at.absorbs || mayCycle) {
			return false
		}
	}
	return true
}

// hasOneFinalState reports whether p comes to rest with each part in a condition that is known in advance. Every run
// of the steady state is then in that state, and gives the exact shares of time and requests.
func (p *program) hasOneFinalState() bool {
	if len(p.sets) > 0 || !p.sys.Timeless() || !p.comesToRest() {
		return false
	}
	for i := range p.parts {
		if p.parts[i].static {
			return false
		}
		var final []model.Condition
		for state, share := range p.parts[i].share {
			if share > 0 {
				final = append(final, p.statesOf(i)[state].Condition)
			}
		}
		if len(slices.Compact(final)) > 1 {
			return false
		}
	}
	return true
}

// addFinalShares adds the exact shares of time and requests from s, whose runs are all in the same final state.
func (f *finding) addFinalShares(s sample) {
	shareOf := func(stat int) float64 { return min(1, s.mean[stat]/s.mean[simulatedTime]) }
	failed := min(1, shareOf(unservedTime)+shareOf(transitLossTime))
	down := shareOf(downTime)
	f.addExact(model.Availability, 1-failed)
	f.lastValue().Complement.Value = failed
	f.addExact(model.Unavailability, failed)
	if failed > 0 {
		f.addExact(model.Nines, math.Abs(math.Log10(failed)))
	} else {
		f.markAbsent(model.CannotFail, model.Nines)
	}
	f.addExact(model.TimeUp, 1-down)
	f.lastValue().Complement.Value = down
	f.addExact(model.WrongShare, shareOf(wrongAnswerTime))
	f.addExact(model.Degraded, shareOf(degradedTime))
}

// addNoOutages is addOutageMeasures for a system that comes to rest.
func (f *finding) addNoOutages(hasStatics bool) {
	f.addExact(model.Outages, 0)
	f.addExact(model.CompleteOutages, 0)
	if hasStatics {
		f.markAbsent(model.SomeNoRepairTime, model.MTBF, model.MeanOutage, model.MeanUp, model.MTTF)
	} else {
		f.markAbsent(model.NoRecurrence, model.MTBF, model.MeanOutage, model.MeanUp)
	}
}
