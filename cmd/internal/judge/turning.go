package judge

import (
	"cmp"
	"math"
	"slices"

	"nines/model"
)

// This file finds the outage lengths at which a verdict turns, if it depends on missing repair times.

// A RepairSpan is a range of repair times, in seconds.
type RepairSpan struct{ From, To float64 }

// A repairTrial is the verdict with one repair time for all parts that lack one.
type repairTrial struct {
	seconds     float64
	isMet       bool
	distance    float64 // see Distance
	isSimulated bool
}

// newRepairTrial returns the trial with the verdict v. A value that is too close to call counts by its estimate. ok is
// false if v is undecided for another reason.
func newRepairTrial(seconds float64, v model.Verdict) (t repairTrial, ok bool) {
	t = repairTrial{seconds: seconds, isMet: v.Status == model.Pass, distance: Distance(v)}
	t.isSimulated = v.Value != nil && v.Value.Method == model.Simulated
	if v.Status == model.Undecided {
		t.isMet = t.distance <= 0
		return t, v.Open && v.Value != nil
	}
	return t, true
}

// MetRepairTimes returns the common repair times with which the requirement of v is met, if only the missing times leave v
// undecided. decide returns its verdict with a given time. The result is nil if no turn is found.
func MetRepairTimes(sys *model.System, v *model.Verdict, decide func(seconds float64) model.Verdict) (met []RepairSpan) {
	trials := repairTrials(sys, v)
	from := float64(model.ShortestRepair)
	for i := 1; i < len(trials); i++ {
		below, above := trials[i-1], trials[i]
		if below.isMet == above.isMet {
			continue
		}
		turn, found := findTurn(below, above, decide)
		switch {
		case !found:
			return nil
		case below.isMet:
			met = append(met, RepairSpan{From: from, To: turn})
		default:
			from = turn
		}
	}
	if from > model.ShortestRepair && trials[len(trials)-1].isMet {
		met = append(met, RepairSpan{From: from, To: model.LongestRepair})
	}
	// No common time stands for unequal ones, unless those are all shorter than the times that meet the requirement.
	mayMiss := func(c model.Case) bool { return c.Variant != "" && (len(met) != 1 || c.Repair > met[0].From) }
	if slices.ContainsFunc(sys.CasesOf(v.Requirement.Target), mayMiss) {
		return nil
	}
	return met
}

// repairTrials returns the verdicts that v has for each common repair time, the shortest first. It returns nil unless they
// are all that leaves v undecided, and also tell the verdict for the times between them.
func repairTrials(sys *model.System, v *model.Verdict) []repairTrial {
	q := v.Requirement
	t := targetOf(sys, q)
	cases := sys.CasesOf(q.Target)
	if v.Withheld == nil || !t.Assumes.OnlyRepairs || len(v.InCases) != len(cases) || len(sys.ReadingsOf(q)) > 0 ||
		q.Confidence.P > 0 || peaksWithRepairs(t, q, q.Measure) {
		return nil
	}
	usual, ok := newRepairTrial(model.UsualRepair, *v.Withheld)
	trials := []repairTrial{usual}
	for k, c := range cases {
		trial, isKnown := newRepairTrial(c.Repair, v.InCases[k])
		ok = ok && isKnown && (c.Variant == "" || c.Repair < model.LongestRepair)
		if c.Variant == "" {
			trials = append(trials, trial)
		}
	}
	if !ok {
		return nil
	}
	slices.SortFunc(trials, func(a, b repairTrial) int { return cmp.Compare(a.seconds, b.seconds) })
	return trials
}

// findTurn returns a time near the one at which the verdict turns between two trials, on the side that meets the
// requirement. It uses the method of false position on log scales.
func findTurn(below, above repairTrial, decide func(seconds float64) model.Verdict) (seconds float64, found bool) {
	const (
		precision    = 1.04 // With the rounding of the printed time, the error stays within 10 %.
		maxSimulated = 2    // trials
		maxGuided    = 4    // trials, after which bisection takes over
	)
	isSimulated := below.isSimulated || above.isSimulated
	for n := 0; above.seconds > precision*below.seconds; n++ {
		share := below.distance / (below.distance - above.distance)
		if n >= maxGuided || !(share >= 0 && share <= 1) {
			share = 0.5
		}
		seconds = below.seconds * math.Pow(above.seconds/below.seconds, share)
		if isSimulated && n == maxSimulated {
			if below.isMet {
				return max(below.seconds, seconds/precision), true
			}
			return min(above.seconds, seconds*precision), true
		}
		// A step of some size crosses a turn that is close to one end.
		step := math.Sqrt(precision)
		seconds = min(max(seconds, below.seconds*step), above.seconds/step)
		trial, ok := newRepairTrial(seconds, decide(seconds))
		switch {
		case !ok:
			return 0, false
		case trial.isMet == below.isMet:
			below = trial
		default:
			above = trial
		}
	}
	if below.isMet {
		return below.seconds, true
	}
	return above.seconds, true
}
