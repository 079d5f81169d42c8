package analyze

import (
	"testing"

	"nines/cmd/internal/input/load"
	"nines/model"
)

// TestOnlyItsBoundOpensAVerdict checks each kind of requirement by itself, so that no other has calculated what its
// bound needs. The service is down for an hour a month, and meets each requirement by a wide margin.
func TestOnlyItsBoundOpensAVerdict(t *testing.T) {
	const design = `component db { fails every 30d repair 1h costs 1/mo }
		service shop { needs db downtime costs 1/h }
		require shop`
	errorOf := func(hoursPerMonth float64) model.ApproximationError {
		rate := hoursPerMonth / model.Month
		harm := model.Harm{Requests: 3600 * rate, Time: 3600 * rate, Outages: rate, Extended: rate}
		return model.ApproximationError{
			Known:    true,
			Added:    harm,
			Omitted:  harm,
			MinRatio: 1 / (1 + hoursPerMonth),
			MaxRatio: 1 + hoursPerMonth,
		}
	}
	for _, requirement := range []string{
		".availability >= 99%", ".unavailability <= 1%", ".nines >= 2", ".downtime <= 100h/y", ".outages <= 100/y",
		".mttf >= 3d", ".mtbf >= 3d", ".mean_outage <= 9h", ".reliability(1d) >= 80%", ".downtime_cost <= 9/mo",
		".total_cost <= 9/mo", ".cost <= 9/mo", " recovers within 9h", ".availability >= 99% in 30d with 80%",
	} {
		for why := model.TimeoutShares; why <= model.DeclaredLength; why++ {
			decide := func(hoursPerMonth float64) (model.Verdict, model.Target) {
				a := analyzerOf(t, load.Stdin, design+requirement)
				target := &a.System.Targets[a.System.Requirements[0].Target]
				target.Approximate(why, false)
				target.Error = errorOf(hoursPerMonth)
				d, err := a.Decide(t.Context(), DecideOptions{NoFixes: true})
				if err != nil {
					t.Fatal(err)
				}
				return d.Verdicts[0], *target
			}
			v, target := decide(0.001)
			measure := v.Value.Measure
			// These two approximations bound only averages, and say nothing about single windows.
			isUnbounded := measure == model.Met && (why == model.TimeoutShares || why == model.MixedPeaks)
			if (v.Status == model.Pass) == isUnbounded {
				t.Errorf("shop%s is %s with a tiny error (%s)", requirement, v.Status, why.Note())
			}
			isAffected := measure != model.RunningCost && target.Approximates(measure)
			if v, _ := decide(100); isAffected && v.Status != model.Undecided {
				t.Errorf("shop%s is %s with a large error (%s)", requirement, v.Status, why.Note())
			}
			// The best case has no outage at all, but the worst case still meets the requirement.
			if measure == model.MTTF || measure == model.Nines {
				if v, _ := decide(2); v.Status != model.Pass {
					t.Errorf("shop%s is %s without an upper bound (%s)", requirement, v.Status, why.Note())
				}
			}
		}
	}
}
