package latency

import (
	"maps"
	"slices"

	"nines/model"
)

// This file bounds the share of requests whose time the steps leave out.

// mostPerRequest returns for each key an upper bound on the sum of the weights of the steps that one request takes.
// weigh returns the key and the weight of a step. A request takes only one branch or member of a step, but all its tries.
func mostPerRequest(steps []model.LatencyStep, weigh func(step int) (key int, weight float64)) map[int]float64 {
	sums := make([]map[int]float64, len(steps))
	for step, s := range steps {
		sum := map[int]float64{}
		for _, inner := range s.Steps {
			for key, weight := range sums[inner] {
				switch {
				case s.Tries != nil:
					sum[key] = max(sum[key], float64(s.Tries.Retry+1)*weight)
				case s.Branch != nil || s.Shares != nil:
					sum[key] = max(sum[key], weight)
				default:
					sum[key] += weight
				}
			}
		}
		if key, weight := weigh(step); weight > 0 {
			sum[key] += weight
		}
		sums[step] = sum
	}
	return sums[len(steps)-1]
}

// visits returns for each step an upper bound on the number of times that one request takes it, if it passes a test.
func visits(steps []model.LatencyStep, counts func(s *model.LatencyStep) bool) map[int]float64 {
	return mostPerRequest(steps, func(step int) (int, float64) {
		if counts(&steps[step]) {
			return step, 1
		}
		return step, 0
	})
}

// sumOver returns the sum of each weight times the factor for its key. Its rounding does not depend on the map's order.
func sumOver(weights map[int]float64, factor func(key int) float64) (sum float64) {
	for _, key := range slices.Sorted(maps.Keys(weights)) {
		sum += weights[key] * factor(key)
	}
	return sum
}

// poolMargin bounds the error from giving a request all its tries in a pool whose members are not all up. Only a
// request whose first try fails notices that.
func (c *Calculation) poolMargin(down []model.Value) float64 {
	failedTries := mostPerRequest(c.steps, func(step int) (int, float64) {
		if target, ok := c.pools[step]; ok {
			return target, failedShare(c.steps[step].Tries)
		}
		return 0, 0
	})
	return sumOver(failedTries, func(target int) float64 { return down[target].Bounds().High })
}

// pauseMargins bounds the error from giving a request an independent hang at each visit to the same components. It
// outwaits a hang only once, so fewer requests may be late. More may be, if a retry has got around a hang that goes on.
func (c *Calculation) pauseMargins() (fewer, more float64) {
	waits := map[int]float64{}   // by first member: the most requests that one visit delays
	retried := map[int]float64{} // the same for the visits to a pool with retries
	repeats := mostPerRequest(c.steps, func(step int) (int, float64) {
		tries := c.steps[step].Tries
		if tries == nil || tries.Pauses == nil {
			return 0, 0
		}
		key := tries.Members[0]
		waits[key] = max(waits[key], pausedShare(tries.Pauses))
		if tries.Needed > 0 {
			retried[key] = max(retried[key], float64(tries.Retry+1)*hungShare(tries.Pauses))
		}
		return key, 1
	})
	for key := range repeats {
		repeats[key]--
	}
	fewer = sumOver(repeats, func(key int) float64 { return max(waits[key], retried[key]) })
	return fewer, sumOver(repeats, func(key int) float64 { return retried[key] })
}

// hungShare returns how many tries meet a hang, for each try that meets none.
func hungShare(pauses []model.Pause) (share float64) {
	for _, p := range pauses {
		share += p.Lasts.Mean() / p.Every
	}
	return share
}

// stalls bounds the share of requests that wait for a hang for a time that no step has. Any of them may be late.
func (c *Calculation) stalls() float64 {
	counts := visits(c.steps, func(s *model.LatencyStep) bool { return s.Stalls > 0 })
	return sumOver(counts, func(step int) float64 { return c.steps[step].Stalls })
}
