package overlap

import (
	"nines/model"
	"nines/montecarlo/internal/engine"
)

// heavyTailSpread is the Spread that a heavy-tailed repair keeps although branches favor its long times. It was measured
// on standbys of five with lognormal repairs.
const heavyTailSpread = 2.7

// spreadOf returns the Spread of a failure mode. knowsAge says that a branch weighs the failure by its hazard rate h at the
// component's age. Over the ages of the steady state, E(h²)/E(h)² is the mean life times the mean hazard rate at failure.
func spreadOf(m *model.Mode, knowsAge bool) float64 {
	spread := 1.0
	if knowsAge && !engine.Memoryless(m.Every) && engine.HasUsableHazard(m.Every) {
		const quantiles = 16 // guessed
		hazard := 0.0
		for i := range quantiles {
			hazard += m.Every.Hazard(m.Every.Quantile((float64(i)+0.5)/quantiles)) / quantiles
		}
		spread = max(1, hazard*m.Every.Mean())
	}
	if engine.HasHeavyTail(m.Repair) {
		spread *= heavyTailSpread
	}
	return spread
}
