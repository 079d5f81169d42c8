package timeline

import (
	"math"
	"slices"

	"nines/model"
	"nines/montecarlo/internal/engine"
)

const (
	weekHours = 168
	hour      = model.Week / weekHours
)

// BusyHours is the distribution of the injected incidents over a week. It holds the probability of each hour and all
// earlier ones, after a leading 0. The value nil stands for the uniform distribution.
type BusyHours []float64

// FindBusyHours returns a distribution that follows the traffic of the main targets. A nil isMain selects all targets.
// t must be at the start of a period.
func (t *Timeline) FindBusyHours(isMain map[string]bool) BusyHours {
	const uniformShare = 0.25 // limits the weights, for long outages and for the other targets
	shares := make([]float64, weekHours)
	for i := range t.P.Sys.Targets {
		if target := &t.P.Sys.Targets[i]; isMain == nil || isMain[target.Name] {
			for h, share := range engine.Normalize(exposure(target, t.TimeOfWeek())) {
				shares[h] += share
			}
		}
	}
	if t.period < model.Week || slices.Min(shares) == slices.Max(shares) {
		return nil
	}
	busy := BusyHours{0}
	for h, share := range engine.Normalize(shares) {
		busy = append(busy, busy[h]+(1-uniformShare)*share+uniformShare/weekHours)
	}
	return busy
}

// exposure returns the traffic that an incident meets, for each hour of the week that begins at start.
func exposure(target *model.Target, start float64) []float64 {
	traffic := make([]float64, weekHours)
	for h := range traffic {
		at := start + (float64(h)+0.5)*hour // An incident often lasts into the next hour.
		traffic[h] = target.Weight(math.Mod(at, model.Week)) + target.Weight(math.Mod(at+hour, model.Week))
	}
	return traffic
}

// quantile turns a uniform number in (0, 1) into a share of the week, and returns its likelihood ratio too.
func (b BusyHours) quantile(u float64) (share, weight float64) {
	if b == nil {
		return u, 1
	}
	end, _ := slices.BinarySearch(b, u)
	h := min(end, weekHours) - 1
	chance := b[h+1] - b[h]
	return min(1, (float64(h)+(u-b[h])/chance)/weekHours), 1 / (chance * weekHours)
}
