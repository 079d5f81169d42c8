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
	up, known := spreadOf(r, model.TimeUp)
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
	// The other measures divide some share of the time by the number of outages.
	outages, known := spreadOf(r, model.Outages)
	if !known || outages.Value == 0 {
		return nil
	}
	least, most := 1.0, 1.0 // that share, relative to the one of v
	switch v.Measure {
	case model.MeanUp:
		least, most = up.Low/up.Value, up.High/up.Value
	case model.MeanOutage:
		least, most = (1-up.High)/(1-up.Value), (1-up.Low)/(1-up.Value)
	}
	least *= outages.Value / (outages.High + further*model.Year)
	most *= outages.Value / max(0, outages.Low-further*model.Year)
	if math.IsNaN(least * most * v.Value) {
		return nil
	}
	return append(all, extreme(v, least*v.Value), extreme(v, most*v.Value))
}

// spreadOf returns the value of the measure m in r, with its lowest and highest value in the cases as bounds.
func spreadOf(r ErrorBasis, m model.Measure) (spread model.Estimate, known bool) {
	own, known := r.Find(m)
	spread = model.Estimate{Value: own.Value, Low: own.Value, High: own.Value}
	for _, c := range r.Cases {
		other, isKnown := c.Find(m)
		known = known && isKnown
		spread.Low = min(spread.Low, other.Value)
		spread.High = max(spread.High, other.Value)
	}
	return spread, known && r.Cases != nil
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
