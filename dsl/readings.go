package dsl

import (
	"fmt"
	"slices"
	"sync"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/eval"
	"nines/dsl/internal/lower"
	"nines/dsl/internal/symbols"
	"nines/model"
)

// This file finds the other readings of the statements that a model leaves open; see model.Reading. There are three
// spellings, and three things that may or may not fall in the service hours. A `# nines: ignore` comment for the warning
// or note on a statement confirms its usual reading.

// The codes of the notes on the readings that concern the service hours.
const (
	UntimedDeploys     = "N324"
	UntimedMaintenance = "N333"
	UntimedPeriod      = "N336"
)

// A rereading is a Reading with the changes from which it is compiled.
type rereading struct {
	model.Reading
	edits  []model.Edit
	retime func(*eval.Timing)
}

// addReadings gives b.Sys the readings from the kind with the index first on. Each gets the later kinds in turn, so all
// combinations occur once. The spellings come first, because they can change the service hours.
func (src *Source) addReadings(b *builder, opts Options, first int) {
	if opts.verifying || b.HasErrors() {
		return
	}
	opts.Context = nil // A reading is compiled after the load has ended.
	usual := *b.Sys
	for kind, all := range b.rereadings() {
		for _, r := range all {
			if kind >= first && r.Targets != nil {
				r.Compile = sync.OnceValue(func() *model.System { return src.reread(r, kind, opts, &usual) })
				b.Sys.Readings = append(b.Sys.Readings, r.Reading)
			}
		}
	}
}

// reread compiles r, a reading of the given kind. usual stands in for an edit that is no valid model.
func (src *Source) reread(r rereading, kind int, opts Options, usual *model.System) *model.System {
	if r.edits != nil {
		src, opts = src.edited(r.edits, opts)
	} else {
		r.retime(&opts.timing)
		usual = nil
	}
	b := src.compiled(opts, lower.Assumptions{})
	if b.HasErrors() {
		return usual
	}
	b = src.withCases(b, opts)
	src.addReadings(b, opts, kind+1)
	return b.Sys
}

// rereadings lists the readings of each kind. Those without Targets do not apply.
func (b *builder) rereadings() [][]rereading {
	var deploys, rounds, periods []rereading
	for _, targets := range sameHours(b.Sys.Targets) {
		hours := b.Sys.Targets[targets[0]].Hours
		deploys = append(deploys, b.deploysIn(hours, targets))
		rounds = append(rounds, b.roundsIn(hours, targets))
		periods = append(periods, b.periodsIn(hours, targets))
	}
	days := b.spelled(diag.DaysBeforeTimes, "the times after a list of days may be meant for all of those days",
		"Give each day its own times, as warning W170 shows.")
	and := b.spelled(diag.AndBesideOr, "`a and b or c` may mean `(a and b) or c`",
		"Add parentheses, or write a comma instead of `and`, as warning W170 shows.")
	sla := b.spelled(diag.SLAOfService, "the `sla` of a service may be a target, or describe failures of the service itself",
		"Write `slo` for a target, or `availability` for failures.")
	for _, e := range sla.edits {
		sla.Implied = append(sla.Implied, e.At)
	}
	return [][]rereading{{sla}, {days}, {and}, deploys, rounds, periods}
}

// sameHours groups the indexes of the targets that have service hours by these hours.
func sameHours(targets []model.Target) (groups [][]int) {
	for i, t := range targets {
		if t.Hours == nil {
			continue
		}
		k := slices.IndexFunc(groups, func(g []int) bool { return slices.Equal(targets[g[0]].Hours.Spans, t.Hours.Spans) })
		if k < 0 {
			k = len(groups)
			groups = append(groups, nil)
		}
		groups[k] = append(groups[k], i)
	}
	return groups
}

// spelled returns the reading in which all uses of a spelling have their other meaning.
func (b *builder) spelled(s diag.Spelling, reason, help string) (r rereading) {
	for _, d := range b.Diagnostics() {
		if d.Spelling == s && !b.Ignores(d.Code, d.Pos) {
			r.Code = d.Code
			r.edits = append(r.edits, d.Reread...)
		}
	}
	for t := 0; r.edits != nil && t < len(b.Sys.Targets); t++ {
		r.Targets = append(r.Targets, t)
	}
	r.Reason = reason
	r.Help = help
	return r
}

// deploysIn returns the reading in which all deploys fall in the hours of some targets. Their rate then rises, because
// the engines spread them over the week.
func (b *builder) deploysIn(hours *model.Hours, targets []int) (r rereading) {
	factor := 1 / hours.Share()
	factors := map[model.Pos]float64{}
	for _, t := range targets {
		var clauses []model.Pos
		for node, isBelow := range b.Sys.Below(b.Sys.Targets[t].Node) {
			if isBelow {
				clauses = append(clauses, b.nodes.UntimedDeploys[b.Sys.Original(node)]...)
			}
		}
		slices.SortFunc(clauses, symbols.ComparePos)
		if clauses == nil || b.Ignores(UntimedDeploys, clauses[0]) { // One note covers them all.
			continue
		}
		r.Targets = append(r.Targets, t)
		r.At = append(r.At, clauses[0])
		for _, at := range clauses {
			if factors[at] == 0 && !b.Ignores(UntimedDeploys, at) {
				factors[at] = factor
			}
		}
	}
	r.Code = UntimedDeploys
	r.Reason = "the deploys may all fall in the service hours"
	r.Help = fmt.Sprintf("To count them all, write `deploys RATE * %.4g`. If you deploy around the clock, write `deploys RATE * 1`.", factor)
	r.retime = func(t *eval.Timing) { t.DeployFactors = factors }
	return r
}

// roundsIn returns the reading in which the maintenance without a start time starts when the hours of some targets begin,
// if it would otherwise miss them.
func (b *builder) roundsIn(hours *model.Hours, targets []int) (r rereading) {
	open := slices.DeleteFunc(slices.Clone(b.Sys.Maintenances), func(m model.Maintenance) bool {
		return m.Announced || !slices.Contains(b.operations.Untimed, m.Pos) || !m.Misses(hours) || b.Ignores(UntimedMaintenance, m.Pos)
	})
	rounds := map[model.Pos]float64{}
	for _, m := range open {
		rounds[m.Pos] = hours.Begin()
	}
	for i := 0; len(open) > 0 && i < len(targets); i++ {
		parts := b.Sys.Around(b.Sys.Targets[targets[i]].Node)
		isNeeded := func(part int) bool { return slices.Contains(parts, part) }
		if k := slices.IndexFunc(open, func(m model.Maintenance) bool { return slices.ContainsFunc(m.Takes, isNeeded) }); k >= 0 {
			r.Targets = append(r.Targets, targets[i])
			r.At = append(r.At, open[k].Pos)
		}
	}
	r.Code = UntimedMaintenance
	r.Reason = "a maintenance without a start time may fall in the service hours"
	r.Help = "Add the time at which it starts before `for`, such as `02:00`."
	r.retime = func(t *eval.Timing) { t.FirstRounds = rounds }
	return r
}

// periodsIn returns the reading in which a short period starts when the hours of some targets begin.
func (b *builder) periodsIn(hours *model.Hours, targets []int) (r rereading) {
	for _, t := range targets {
		isOpen, isConfirmed := false, false
		for _, q := range b.Sys.Requirements {
			if q.Target == t && q.IsOverPartOfWeek(0) { // A command can still shorten the mission.
				isOpen = true
				isConfirmed = isConfirmed || b.Ignores(UntimedPeriod, q.Pos)
			}
		}
		if isOpen && !isConfirmed && hours.Begin() > 0 {
			r.Targets = append(r.Targets, t)
		}
	}
	r.OfPeriods = true
	r.Code = UntimedPeriod
	r.Reason = "the period may start when the service hours begin, and not on Monday at 00:00"
	r.Help = "If the service must run for the whole period, remove its `hours`. " +
		"To keep the start on Monday, add `# nines: ignore " + UntimedPeriod + "` to the requirement."
	r.retime = func(t *eval.Timing) { t.Start = hours.Begin() }
	return r
}
