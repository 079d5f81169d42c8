package sampling

import (
	"cmp"
	"math"
	"slices"

	"nines/montecarlo/internal/engine"
	"nines/montecarlo/internal/stats"
)

// Undrawn returns the harm per second of uptime to target from the static parts, and the pairs of them, that some draws may
// never have drawn as down. As in Unobserved, that is plausible if fewer than 3.7 such draws are expected, at 95%
// confidence. mayBias is the argument of engine.Process.DrawStaticStates. It must not be called concurrently.
func (p *Plan) Undrawn(target int, draws float64, mayBias bool, confidence float64) (harm stats.Vector) {
	enough := -math.Log((1-confidence)/2) / draws // the chance in one draw
	least := 1.0
	var degrading []engine.StaticHarm
	for i, part := range p.StaticParts {
		if p.Sys.Parts[part].IsDrawn() {
			least = min(least, p.DrawnDown(mayBias, part))
			degrading = append(degrading, engine.StaticHarm{Parts: p.StaticParts[i : i+1], Loss: 1})
		}
	}
	if degrading == nil || least*least >= enough || p.MeasuresPlannedDowntime() { // No pair is rarer than least².
		return harm
	}
	if p.staticHarms == nil {
		p.staticHarms = p.StaticHarms()
	}
	harm[stats.UnservedTime] = p.missingAmong(p.staticHarms[target], enough, mayBias)
	harm[stats.DownTime] = harm[stats.UnservedTime]
	if p.Scopes[target].CanDegrade {
		harm[stats.DegradedTime] = p.missingAmong(degrading, enough, mayBias)
	}
	return harm
}

// missingAmong returns the seconds that may be missing from harms, per second of uptime. Many alike harms are drawn
// often enough together, so only those count that weigh the most in a draw, until their chances add up to enough. It
// sorts harms.
func (p *Plan) missingAmong(harms []engine.StaticHarm, enough float64, mayBias bool) (missing float64) {
	meanLoss := func(h engine.StaticHarm) float64 { return h.Loss * p.DrawnDown(false, h.Parts...) }
	weight := func(h engine.StaticHarm) float64 { return meanLoss(h) / p.DrawnDown(mayBias, h.Parts...) }
	slices.SortStableFunc(harms, func(a, b engine.StaticHarm) int { return cmp.Compare(weight(b), weight(a)) })
	rare := 0.0
	for _, h := range harms {
		chance := p.DrawnDown(mayBias, h.Parts...)
		if chance >= enough { // It has been seen, which says nothing about the others.
			continue
		}
		if rare += chance; rare >= enough {
			break
		}
		missing += meanLoss(h)
	}
	const most = 0.999 // keeps the odds finite
	missing = min(missing, most)
	return missing / (1 - missing)
}
