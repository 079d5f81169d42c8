package cells

import (
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/dist"
)

// manyOutcomes is the most outcomes that one strike may have if its parts are to stay in one cell.
const manyOutcomes = 256

// sharedShocks lists the shocks that would make a cell too large, and can be shared by several instead.
func sharedShocks(sys *model.System) []int {
	return lists.Where(len(sys.Shocks), func(k int) bool {
		shock := &sys.Shocks[k]
		return canBeShared(sys, shock) && (countStandbys(sys, shock.Parts) > 1 || hasManyOutcomes(sys, shock))
	})
}

// canBeShared reports whether cells are independent given the times at which a shock strikes. It must have no memory and strike no domain.
// Nor may its parts wait for a crew, whose image knows nothing of customers that come all at once.
func canBeShared(sys *model.System, shock *model.Shock) bool {
	queued := lists.Set(slices.Concat(lists.Tabulate(len(sys.Crews), sys.Queue)...))
	return !slices.ContainsFunc(shock.Parts, func(p int) bool { return queued[p] || sys.Parts[p].Kind == model.Domain }) &&
		!slices.ContainsFunc(shock.Strikes, func(s model.Strike) bool { return !dist.Memoryless(s.Every) })
}

// hasManyOutcomes reports whether a shock strikes several groups, in many ways even if the alike members of each are only counted.
func hasManyOutcomes(sys *model.System, shock *model.Shock) bool {
	classes := lists.Group(lists.Pick(sys.Parts, shock.Parts), func(p model.Part) [3]any { return [3]any{p.Template, p.Group, p.Owner} })
	outcomes := 1.0
	for _, alike := range classes {
		outcomes *= float64(len(alike) + 1)
	}
	return len(classes) > 1 && outcomes > manyOutcomes
}
