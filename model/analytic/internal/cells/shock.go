package cells

import (
	"nines/model"
	"nines/model/analytic/internal/lists"
	"nines/model/dist"
)

// manyOutcomes is the number of outcomes above which the parts that a shock strikes are too many for one cell. An
// outcome is the set of parts that fail in one strike. For example, a shock on eight different parts has 256 outcomes.
const manyOutcomes = 256

// sharedShocks returns the indexes of the shocks that several cells should share, because a single cell for all the
// struck parts would be too large. That is so if a shock strikes several standbys or electing quorums, or if it has
// many outcomes. Only shocks that pass canBeShared are returned.
func sharedShocks(sys *model.System) []int {
	var shared []int
	for k := range sys.Shocks {
		shock := &sys.Shocks[k]
		if canBeShared(sys, shock) && (countStandbys(sys, shock.Parts) > 1 || hasManyOutcomes(sys, shock)) {
			shared = append(shared, k)
		}
	}
	return shared
}

// canBeShared reports whether the cells that shock strikes are independent given the times of its strikes. The time
// between strikes must be exponential, and the shock must strike no failure domain.
//
// The struck parts must not wait for a repair crew either. A cell sees the repairs of other cells as jobs that arrive
// one at a time, but a shock would send them together.
func canBeShared(sys *model.System, shock *model.Shock) bool {
	queued := map[int]bool{}
	for k := range sys.Crews {
		for _, p := range sys.Queue(k) {
			queued[p] = true
		}
	}
	for _, p := range shock.Parts {
		if queued[p] || sys.Parts[p].Kind == model.Domain {
			return false
		}
	}
	for _, strike := range shock.Strikes {
		if !dist.Memoryless(strike.Every) {
			return false
		}
	}
	return true
}

// hasManyOutcomes reports whether shock has more than manyOutcomes outcomes. Outcomes that differ only in which of some
// identical parts are struck count as one. The result is false if all the struck parts are identical.
func hasManyOutcomes(sys *model.System, shock *model.Shock) bool {
	struck := lists.Pick(sys.Parts, shock.Parts)
	// Parts are identical if they come from the same declaration (Template) in the same group of the same service.
	type identity struct {
		template, group string
		owner           int
	}
	classes := lists.Group(struck, func(p model.Part) identity {
		return identity{template: p.Template, group: p.Group, owner: p.Owner}
	})
	outcomes := 1.0
	for _, alike := range classes {
		// From none to all of the identical parts can be struck.
		outcomes *= float64(len(alike) + 1)
	}
	return len(classes) > 1 && outcomes > manyOutcomes
}
