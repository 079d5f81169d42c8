package meaning_test

import (
	"maps"
	"math/bits"

	"nines/dsl/internal/meaning"
)

// failureSets returns no failure, each single failure, and each pair that can happen together.
func failureSets(all []meaning.Failure) [][]meaning.Failure {
	sets := [][]meaning.Failure{nil}
	for _, f := range all {
		sets = append(sets, []meaning.Failure{f})
	}
	for i, a := range all {
		for _, b := range all[i:] {
			// A part has one failure at a time, but bad deploys overlap with anything.
			if a.Name != b.Name || a.Kind == meaning.BadDeploy || b.Kind == meaning.BadDeploy {
				sets = append(sets, []meaning.Failure{a, b})
			}
		}
	}
	return sets
}

// activeSets returns every choice of the active members of all standby groups.
func activeSets(groups []meaning.Standby) []map[string][]int {
	sets := []map[string][]int{{}}
	for _, g := range groups {
		var extended []map[string][]int
		for mask := range uint(1) << g.Members {
			if bits.OnesCount(mask) != g.Active {
				continue
			}
			var active []int
			for position := range g.Members {
				if mask>>position&1 == 1 {
					active = append(active, position)
				}
			}
			for _, set := range sets {
				set = maps.Clone(set)
				set[g.Name] = active
				extended = append(extended, set)
			}
		}
		sets = extended
	}
	return sets
}
