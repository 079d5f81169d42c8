package judge

import (
	"math"
	"slices"

	"nines/model"
)

// This file bounds the measures that can peak at a load between those of the cases. While one case is up and another is
// down, the true service may be degraded, and each failure may start an outage that neither case counts.

// withLoadsBetween returns cases, which has v for each case of r, with the extremes of v for the loads between them. It
// returns nil if those are unknown.
func withLoadsBetween(r ErrorBasis, v model.Value, cases []model.Value) []model.Value {
	if cases == nil || !r.Target.PeaksBetweenLoads(v.Measure) || r.Cases != nil && casesAgree(r) {
		return cases
	}
	up, known := rangeOfTimeUp(r)
	if !known {
		return nil
	}
	gap := up.High - up.Low
	if v.Measure == model.CompleteOutages { // They can differ while all cases are down.
		gap = 1 - up.Low
	}
	further := gap * r.Target.Assumes.OutageRate // per second

	all := append(slices.Clip(cases), v)
	switch v.Measure {
	case model.Degraded:
		return movedBy(all, gap, 1)
	case model.Outages, model.CompleteOutages:
		return movedBy(all, further*model.Year, math.Inf(1))
	case model.Failures:
		return movedBy(all, further*v.At, math.Inf(1))
	}
	// The other measures divide a share of the time by the rate of outages.
	share := model.Estimate{Low: 1, High: 1}
	switch v.Measure {
	case model.MeanUp:
		share = up
	case model.MeanOutage:
		share = model.Estimate{Low: 1 - up.High, High: 1 - up.Low}
	}
	for _, c := range all {
		fewest := max(0, share.Low/c.Bounds().High-further)
		most := share.High/c.Bounds().Low + further
		if math.IsNaN(share.High/fewest + share.Low/most) { // A case has no outages.
			return nil
		}
		all = append(all, extreme(v, share.Low/most), extreme(v, share.High/fewest))
	}
	return all
}

// rangeOfTimeUp returns the lowest and the highest share of the time up among r and its cases.
func rangeOfTimeUp(r ErrorBasis) (up model.Estimate, known bool) {
	own, known := r.Find(model.TimeUp)
	up = model.Estimate{Low: own.Value, High: own.Value}
	for _, c := range r.Cases {
		other, isKnown := c.Find(model.TimeUp)
		known = known && isKnown
		up.Low = min(up.Low, other.Value)
		up.High = max(up.High, other.Value)
	}
	return up, known && r.Cases != nil
}

// movedBy returns values, and their bounds moved outward by a distance, within 0 and most.
func movedBy(values []model.Value, distance, most float64) []model.Value {
	for _, v := range values {
		bounds := v.Bounds()
		values = append(values, extreme(v, max(0, bounds.Low-distance)), extreme(v, min(most, bounds.High+distance)))
	}
	return values
}

func extreme(v model.Value, value float64) model.Value {
	return model.Value{Measure: v.Measure, Method: model.Exact, Value: value}
}
