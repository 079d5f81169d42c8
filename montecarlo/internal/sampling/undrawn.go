package sampling

import (
	"cmp"
	"math"
	"slices"

	"nines/montecarlo/internal/engine"
	"nines/montecarlo/internal/graph"
	"nines/montecarlo/internal/stats"
)

// Undrawn returns the harm per second to target from the static parts that some draws may never have drawn as down. As in
// Unobserved, that is plausible if fewer than 3.7 such draws are expected, at 95% confidence. mayBias is the argument of
// engine.Process.DrawStaticStates. It must not be called concurrently.
//
// A single part counts with its whole unavailability, because its harm may need any other failure. A pair counts if it
// does harm by itself.
func (p *Plan) Undrawn(target int, draws float64, mayBias bool, confidence float64) (harm stats.Vector) {
	if len(p.StaticParts) == 0 || p.MeasuresPlannedDowntime() {
		return harm
	}
	enough := -math.Log((1-confidence)/2) / draws // the chance in one draw
	least := 1.0
	undrawn := map[int]float64{} // by part: its unavailability
	for _, part := range p.StaticParts {
		if !p.Sys.Parts[part].IsDrawn() {
			continue
		}
		chance := p.DrawnDown(mayBias, part)
		least = min(least, chance)
		if chance < enough {
			undrawn[part] = p.Sys.Parts[part].Static.Q
			if p.Scopes[target].CanDegrade {
				harm[stats.DegradedTime] += undrawn[part]
			}
		}
	}
	if len(undrawn) > 0 {
		needs := p.Graph.HardDependencies(p.Sys.Targets[target].Node).Parts
		for _, part := range graph.Distinct(p.Sys.WithDomainsAndCauses(needs)) {
			harm[stats.DownTime] += undrawn[part]
			harm[stats.UnservedTime] += undrawn[part]
		}
	}
	if least*least < enough { // No pair is rarer than that.
		harm.Add(new(p.undrawnPairs(target, enough, mayBias)), 1)
	}
	return harm
}

// undrawnPairs returns the harm per second to target from the pairs of static parts that may be missing. Many alike pairs
// are drawn often enough together, so these are the pairs that weigh the most, until their chances add up to enough.
func (p *Plan) undrawnPairs(target int, enough float64, mayBias bool) (harm stats.Vector) {
	if p.staticPairs == nil {
		p.staticPairs = p.StaticPairs()
	}
	chanceOf := func(pair engine.StaticPair, mayBias bool) float64 { return p.DrawnDown(mayBias, pair.Parts[:]...) }
	weightOf := func(pair engine.StaticPair) float64 {
		return pair.Loss * chanceOf(pair, false) / chanceOf(pair, mayBias)
	}
	pairs := p.staticPairs[target]
	slices.SortStableFunc(pairs, func(a, b engine.StaticPair) int { return cmp.Compare(weightOf(b), weightOf(a)) })
	chance := 0.0
	for _, pair := range pairs {
		chance += chanceOf(pair, mayBias)
		if chance >= enough {
			break
		}
		harm[stats.DownTime] += chanceOf(pair, false)
		harm[stats.UnservedTime] += pair.Loss * chanceOf(pair, false)
	}
	return harm
}
