package judge

import "nines/model"

// This file decides how safely a requirement is met, and whether the advice for a missed one is enough.

// safeChance is the least chance of being met, given the ranges of the params, at which a requirement is not at risk. A
// likely range holds the middle 90 % of the results, so this is the chance of staying below its upper end.
const safeChance = 0.95

// A Margin holds what is known about the distance of a requirement from its threshold.
type Margin struct {
	Status model.Status
	Chance *float64 // of being met, given the ranges of the params; nil if it was not calculated
	Wanted float64  // the chance that the user asks for, or 0

	// These are set for a limit on the average downtime of a service, if that downtime is known.
	Downtime *model.Value
	Budget   float64 // seconds per year
}

// MarginOf returns the margin of a verdict on sys. r is the result of its service, and may be nil.
func MarginOf(sys *model.System, v *model.Verdict, r *model.Result) Margin {
	m := Margin{Status: v.Status, Chance: v.Cases, Wanted: v.Wanted}
	t := &sys.Targets[v.Requirement.Target]
	allowed, isSLO := v.Requirement.ErrorBudget(t)
	isAboutWindows := v.Requirement.Confidence.P > 0
	if r == nil || !isSLO || isAboutWindows {
		return m
	}
	if down, known := r.Find(model.Downtime); known {
		m.Downtime = &down
		m.Budget = allowed * t.Year()
	}
	return m
}

// AtRisk reports whether a requirement is met for the best guesses of the params, but their ranges allow a miss. One
// that has the chance which the user asks for is never at risk.
func (m Margin) AtRisk() bool {
	switch {
	case m.Status != model.Pass || m.Wanted > 0:
		return false
	case m.Chance != nil:
		return *m.Chance < safeChance
	}
	return m.Downtime != nil && m.Downtime.Range != nil && m.Downtime.Range.High > m.Budget
}

// PredictsFix reports whether the result of the fix in v says anything about its requirement. It does not if the chance
// of being met decides the verdict, because fixes are rated only for the best guesses of the params.
func PredictsFix(v *model.Verdict) bool { return v.Wanted == 0 }

// FixIsEnough reports whether the advice in v, which is its plan or else its remedy, is known to meet the requirement.
func FixIsEnough(v *model.Verdict) bool {
	return PredictsFix(v) && (v.Enough || v.Together != nil && v.Together.Reached)
}

// MayBeMetAlready reports whether the error of the unchanged model's downtime leaves open that it meets the goal of p.
func MayBeMetAlready(p *model.Plan) bool {
	if g := p.Goal; g != nil {
		return g.Requirement.Judge(&model.Result{Values: []model.Value{g.Before}}).Status != model.Fail
	}
	return p.Windows == nil && p.Before.Bounds().Low <= p.Allowed
}

// AtRisk is the status that a chart gives to a met requirement which the ranges of the params allow to be missed.
const AtRisk model.Status = "at risk"
