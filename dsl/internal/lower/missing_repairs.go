package lower

import (
	"cmp"
	"slices"

	"nines/dsl/internal/walk"
	"nines/model"
	"nines/model/dist"
	"nines/model/dynamics"
)

// A health check or a failover costs time at each outage. An availability without a repair time does not say how many
// outages there are, so the model is compiled again with assumed repair times.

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

// EnsureRepairTime gives a part that has only an availability the assumed repair time. delay is the time in seconds after
// which something reacts to its outages. It returns false if no repair time fits, because the part is always down or
// stands for a chance to start.
func (l *Graph) EnsureRepairTime(part int, delay float64) bool {
	p := &l.sys.Parts[part]
	if p.IsDrawn() && !l.StartChances[part] {
		l.needRepairTime(part, delay)
		l.assumeRepair(p)
	}
	return !LacksRepairTime(p)
}

// FindMissingRepairs finds the parts that need a repair time because they interact with others over time, as below a
// failover. The system must be final. Each such part also gets the time at once, so that every compiled system is valid.
func (l *Graph) FindMissingRepairs() {
	// Maintenance waits for a part once it has a repair time, which can tie further parts to it.
	for parts := dynamics.UndrawnParts(l.sys); parts != nil; parts = dynamics.UndrawnParts(l.sys) {
		for _, part := range parts {
			l.needRepairTime(part, 0)
			l.assumeRepair(&l.sys.Parts[part])
		}
	}
	if len(l.Unrepaired) == 0 {
		return
	}
	for part, delay := range l.failoverDelays() {
		if p := &l.sys.Parts[part]; p.AssumedRepair && p.Kind != model.CommonCause {
			l.Unrepaired[p.Name] = max(l.Unrepaired[p.Name], delay)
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
			l.assumeRepair(p)
		}
	}
}

// assumeRepair gives p the repair time of l.Assumed, and marks it as assumed.
func (l *Graph) assumeRepair(p *model.Part) {
	seconds := cmp.Or(l.Assumed.Mix[model.Unindexed(p.Name)], l.Assumed.Repair, model.UsualRepair)
	p.AssumedRepair = true
	p.StatedDown = p.Static.Q
	GiveRepair(p, seconds)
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

// DropPerfectAvailability turns a part with an availability of 100% into one that never fails, which needs no repair time.
func DropPerfectAvailability(p *model.Part) {
	if p.Static != nil && p.Static.Q == 0 {
		p.Static = nil
		p.Automaton = model.NewAutomaton(nil)
	}
}

// assumedNames returns the names, without indexes, of those parts that have an assumed repair time.
func (l *Graph) assumedNames(parts []int) (names []string) {
	for _, part := range parts {
		p := &l.sys.Parts[part]
		if name := model.Unindexed(p.Name); p.AssumedRepair && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// AssumedNames returns the names, without indexes, of all parts that have an assumed repair time.
func (l *Graph) AssumedNames() []string {
	parts := make([]int, len(l.sys.Parts))
	for i := range parts {
		parts[i] = i
	}
	return l.assumedNames(parts)
}

// NoteAssumedRepairs marks each declaration with an assumed repair time. The notes have one text, so outputs merge them.
func (l *Graph) NoteAssumedRepairs() {
	names := l.AssumedNames()
	for i := range l.sys.Parts {
		if p := &l.sys.Parts[i]; p.AssumedRepair {
			l.ReportAt("N342", p.Pos,
				"The model gives no repair time for %s, so the number of outages is unknown. "+
					"Ranges and verdicts allow for outages of %s.", model.JoinAssumed(names), model.RepairRange).
				Help("%s", model.RepairHelp(len(names))).Approximates = true
		}
	}
}

// ReportNoRepairFits reports a part for which EnsureRepairTime has failed. need is a clause that says why its outages must
// have a length.
func (l *Graph) ReportNoRepairFits(code string, at model.Pos, need string, part int) {
	p := &l.sys.Parts[part]
	help := "`%s` is never up, so no repair time fits. Remove it, or ask what its loss does with a `survives` requirement."
	if l.StartChances[part] {
		help = "`%s` has only a chance to start. List it directly in the standby that starts it."
	}
	l.ReportAt(code, at, "%s, nines needs to know how long an outage of `%s` lasts.", need, p.Name).
		Help(help, cmp.Or(p.Template, p.Name))
}
