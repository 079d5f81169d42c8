package lower

import (
	"cmp"
	"math"
	"slices"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/walk"
	"nines/model"
	"nines/model/dist"
	"nines/model/dynamics"
)

// A health check or a failover costs time at each outage. An availability without a repair time does not say how many
// outages there are, so the model is compiled again with assumed repair times.

// The range of repair times that the cases cover, in seconds.
const (
	shortestRepair = 5 * 60
	longestRepair  = 24 * 3600
)

// needRepairTime records that a result depends on the length of the outages of a part that has only an availability. delay
// is the time in seconds after which something reacts to them. The components of a common cause must fail alike, so they
// all need a repair time, and the cause follows from them.
func (l *Graph) needRepairTime(part int, delay float64) {
	l.Take(MissingRepairTime, model.None, "")
	isCommon := func(part int) bool { return l.sys.Parts[part].Kind == model.CommonCause }
	alike := walk.Reachable([]int{part}, func(from int) (next []int) {
		if !isCommon(from) {
			return slices.DeleteFunc(slices.Clone(l.sys.Parts[from].Causes), func(cause int) bool { return !isCommon(cause) })
		}
		for other := range l.sys.Parts {
			if slices.Contains(l.sys.Parts[other].Causes, from) {
				next = append(next, other)
			}
		}
		return next
	})
	for other := range alike {
		if name := l.sys.Parts[other].Name; !isCommon(other) {
			l.Unrepaired[name] = max(l.Unrepaired[name], delay)
		}
	}
}

// FindMissingRepairs finds the parts that need a repair time because they interact with others over time, as below a
// failover. The system must be final. Each such part also gets the time at once, so that every compiled system is valid.
func (l *Graph) FindMissingRepairs() {
	// Maintenance waits for a part once it has a repair time, which can tie further parts to it.
	for parts := dynamics.UndrawnParts(l.sys); parts != nil; parts = dynamics.UndrawnParts(l.sys) {
		delays := l.failoverDelays()
		for _, part := range parts {
			l.needRepairTime(part, delays[part])
			assumeRepair(&l.sys.Parts[part], cmp.Or(l.Assumed.Repair, model.UsualRepair))
		}
	}
}

// failoverDelays returns, by part, the longest mean time in seconds after which a failover reacts to its outages.
func (l *Graph) failoverDelays() map[int]float64 {
	delays := map[int]float64{}
	hard := l.sys.Hard()
	for node := range hard.Nodes {
		if w := hard.Nodes[node].Waiting; w != nil {
			for _, part := range hard.Around(node) {
				delays[part] = max(delays[part], w.Detect.Mean())
			}
		}
	}
	return delays
}

// AssumeRepairs gives the parts in Assumptions.Unrepaired their repair time.
func (l *Graph) AssumeRepairs() {
	for i := range l.sys.Parts {
		if p := &l.sys.Parts[i]; l.Assumed.Unrepaired[p.Name] && p.IsDrawn() {
			assumeRepair(p, l.Assumed.Repair)
		}
	}
}

// assumeRepair is like GiveRepair, but marks the time as assumed.
func assumeRepair(p *model.Part, seconds float64) {
	GiveRepair(p, seconds)
	p.AssumedRepair = true
}

// GiveRepair replaces the availability of p with failures that last the given seconds on average.
func GiveRepair(p *model.Part, seconds float64) {
	p.Modes = []model.Mode{{
		Kind:   model.FailStop,
		Every:  dist.Exponential{MeanTime: seconds * p.Static.P / p.Static.Q},
		Repair: dist.Exponential{MeanTime: seconds},
		Loses:  model.ProbOf(0),
		Pos:    p.Pos,
	}}
	p.Automaton = model.NewAutomaton(p.Modes)
	p.Static = nil
}

// NoteAssumedRepairs adds a note for each declaration with an assumed repair time.
func (l *Graph) NoteAssumedRepairs() {
	for i := range l.sys.Parts {
		if p := &l.sys.Parts[i]; p.AssumedRepair {
			l.ReportAt("N342", p.Pos,
				"`%s` has no repair time, which decides how much its detection or failover costs. "+
					"The values assume %s, and their ranges cover %s to %s.", model.Unindexed(p.Name),
				diag.SecondsText(model.UsualRepair), diag.SecondsText(shortestRepair), diag.SecondsText(longestRepair)).
				Help("Give it a typical outage length, such as `repair 1h`.").Approximates = true
		}
	}
}

// HelpForLostPart returns the help for an error that asks for the repair time of a part that is always down.
func HelpForLostPart(name string) string {
	return "`" + name + "` is never up, so no repair time fits. Remove it, or ask what its loss does with a `survives` requirement."
}

// RepairCases returns the repair times whose results enclose those of all others in the range. Frequent short outages
// cost the most, unless they end before anything reacts. So the times lie close together up to the longest delay.
func RepairCases(longestDelay float64) []float64 {
	const closestRatio, mostSteps = 1.2, 10 // A peak between two steps is missed by under 0.5% of what the reactions cost.
	times := []float64{shortestRepair, longestRepair}
	peak := min(longestDelay, longestRepair)
	ratio := max(closestRatio, math.Pow(peak/shortestRepair, 1.0/mostSteps))
	for ; peak > shortestRepair*(1+ShareTolerance); peak /= ratio {
		times = append(times, peak)
	}
	return times
}
