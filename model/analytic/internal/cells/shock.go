package cells

import (
	"slices"

	"nines/model"
	"nines/model/dist"
)

// manyOutcomes is the most outcomes that one strike may have if its parts are to stay in one cell.
const manyOutcomes = 256

// withSharedShocks returns a copy of sys in which the shocks that would make a cell too large are model.Shock.Shared.
func withSharedShocks(sys *model.System) *model.System {
	with := *sys
	with.Shocks = slices.Clone(sys.Shocks)
	for k := range with.Shocks {
		shock := &with.Shocks[k]
		shock.Shared = canBeShared(sys, shock) && (countStandbys(sys, shock.Parts) > 1 || hasManyOutcomes(sys, shock))
	}
	return &with
}

// canBeShared reports whether cells are independent given the times at which a shock strikes. It must have no memory and strike no domain.
// Nor may its parts wait for a crew, whose image knows nothing of customers that come all at once.
func canBeShared(sys *model.System, shock *model.Shock) bool {
	for k := range sys.Crews {
		if slices.ContainsFunc(sys.Queue(k), func(p int) bool { return slices.Contains(shock.Parts, p) }) {
			return false
		}
	}
	return !slices.ContainsFunc(shock.Parts, func(p int) bool { return sys.Parts[p].Kind == model.Domain }) &&
		!slices.ContainsFunc(shock.Strikes, func(s model.Strike) bool { return !dist.Memoryless(s.Every) })
}

// hasManyOutcomes reports whether a shock strikes several groups, in many ways even if the alike members of each are only counted.
func hasManyOutcomes(sys *model.System, shock *model.Shock) bool {
	type class struct {
		template, group string
		owner           int
	}
	members, outcomes := map[class]float64{}, 1.0
	for _, part := range shock.Parts {
		p := &sys.Parts[part]
		members[class{p.Template, p.Group, p.Owner}]++
	}
	for _, n := range members {
		outcomes *= n + 1
	}
	return len(members) > 1 && outcomes > manyOutcomes
}
