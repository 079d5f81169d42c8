package engine

import (
	"slices"

	"nines/model"
)

// This file gives the steady state of a system that stops changing, usually because nothing in it is repaired. Runs
// of such a steady state have no events, so statistics could give only bounds that depend on the length of a run.

// ComesToRest reports whether p has permanent failures, after which its state is certain to stop changing. The long-run
// rates of outages and failovers are then 0.
func (p *Program) ComesToRest() bool {
	if p.AllRepairable() || p.Weekly || len(p.Sys.Deploys) > 0 {
		return false
	}
	for _, set := range p.Sets {
		for g := range set.Groups {
			if falsePositiveRate, _ := set.Mistakes(g); falsePositiveRate > 0 {
				return false
			}
		}
	}
	for i := range p.Parts {
		at := &p.Parts[i]
		// Other parts may keep a part from its permanent failure, for example while it is a cold spare.
		mayCycle := at.InSet && p.Sys.Parts[i].Automaton.Renews()
		if !at.Static && (!at.Absorbs || mayCycle) {
			return false
		}
	}
	return true
}

// HasOneFinalState reports whether p comes to rest with each part in a condition that is known in advance. Every run
// of the steady state is then in that state, and gives the exact shares of time and requests.
func (p *Program) HasOneFinalState() bool {
	if len(p.Sets) > 0 || !p.Sys.Timeless() || !p.ComesToRest() {
		return false
	}
	for i := range p.Parts {
		if p.Parts[i].Static {
			return false
		}
		var final []model.Condition
		for state, share := range p.Parts[i].share {
			if share > 0 {
				final = append(final, p.StatesOf(i)[state].Condition)
			}
		}
		if len(slices.Compact(final)) > 1 {
			return false
		}
	}
	return true
}
