package dsl

import (
	"fmt"
	"slices"

	"nines/dsl/internal/diag"
	"nines/dsl/internal/lower"
	"nines/dsl/internal/symbols"
	"nines/model"
	"nines/model/derive"
)

// This file compiles the other readings of the statements that a model leaves open; see model.Reading. There are three
// spellings, and three things that may or may not fall in the service hours. A `# nines: ignore` comment for the warning
// or note on a statement confirms its usual reading.

// The codes of the notes on the readings that concern the service hours.
const (
	UntimedDeploys     = "N324"
	UntimedMaintenance = "N333"
	UntimedPeriod      = "N336"
)

// A rereading gives some statements their other meaning. Its System is not set.
type rereading struct {
	model.Reading
	edits  []model.Edit
	retime []func(*Options)
}

// with returns the reading that makes the changes of r and of other.
func (r rereading) with(other rereading) rereading {
	if r.Reason == "" {
		return other
	}
	both := rereading{edits: slices.Concat(r.edits, other.edits), retime: slices.Concat(r.retime, other.retime)}
	both.Targets = slices.DeleteFunc(slices.Clone(r.Targets), func(t int) bool { return !slices.Contains(other.Targets, t) })
	both.OfPeriods = r.OfPeriods || other.OfPeriods
	both.Reason = r.Reason + ", and " + other.Reason
	both.Help = r.Help + " " + other.Help
	return both
}

// combinations returns the reading for each choice of one or more of singles that concerns a target. The single ones
// come first.
func combinations(singles []rereading) (all []rereading) {
	singles = slices.DeleteFunc(singles, func(r rereading) bool { return len(r.Targets) == 0 })
	for i, r := range singles {
		for _, earlier := range slices.Concat(singles[:i], all) {
			if both := earlier.with(r); len(both.Targets) > 0 {
				all = append(all, both)
			}
		}
	}
	return slices.Concat(singles, all)
}

// addReadings sets the Readings of b.Sys.
func (src *Source) addReadings(b *builder, opts Options) {
	if opts.verifying || b.HasErrors() {
		return
	}
	sys := b.Sys
	var usual []derive.Fingerprint
	add := func(r rereading, other *builder) {
		if other != nil {
			if usual == nil {
				usual = derive.Fingerprints(sys)
			}
			r.System = other.Sys
			r.keepChanged(usual, derive.Fingerprints(other.Sys))
		}
		if len(r.Targets) > 0 {
			sys.Readings = append(sys.Readings, r.Reading)
		}
	}
	// A spelling can change the service hours, so the timings are found again in each text.
	addTimings := func(spelled rereading, src *Source, b *builder, opts Options) {
		for _, r := range b.timings() {
			retimed := opts
			for _, change := range r.retime {
				change(&retimed)
			}
			add(spelled.with(r), src.reread(retimed))
		}
	}
	addTimings(rereading{}, src, b, opts)
	for _, r := range combinations(b.spellings()) {
		edited, editedOpts := src.edited(r.edits, opts)
		if other := edited.reread(editedOpts); other != nil && len(other.Sys.Targets) == len(sys.Targets) {
			r.Implied = r.impliedRequirements(other.Sys)
			add(r, other)
			addTimings(r, edited, other, editedOpts)
		}
	}
}

// reread compiles a reading with its cases. It returns nil if that fails.
func (src *Source) reread(opts Options) *builder {
	b := src.compiled(opts, lower.Assumptions{})
	if b == nil || b.HasErrors() {
		return nil
	}
	return src.withCases(b, opts)
}

// keepChanged removes the targets that have the same fingerprint in both lists.
func (r *rereading) keepChanged(usual, own []derive.Fingerprint) {
	targets, at := r.Targets, r.At
	r.Targets, r.At = nil, nil
	for i, t := range targets {
		if own[t] == usual[t] {
			continue
		}
		r.Targets = append(r.Targets, t)
		if at != nil {
			r.At = append(r.At, at[i])
		}
	}
}

// impliedRequirements returns the requirements of sys that begin at one of the edits of r, unless r is a combination.
func (r *rereading) impliedRequirements(sys *model.System) (implied []int) {
	for i, q := range sys.Requirements {
		isThere := func(e model.Edit) bool {
			return e.At.File == q.Pos.File && e.At.Line == q.Pos.Line && e.At.Column == q.Pos.Column
		}
		if r.Code != "" && slices.ContainsFunc(r.edits, isThere) {
			implied = append(implied, i)
		}
	}
	return implied
}

// openSpellings has the words for each spelling with two meanings.
var openSpellings = [...]model.Reading{
	diag.DaysBeforeTimes: {
		Reason: "the times after a list of days may be meant for all of those days",
		Help:   "Give each day its own times, as warning W170 shows.",
	},
	diag.AndBesideOr: {
		Reason: "`a and b or c` may mean `(a and b) or c`",
		Help:   "Add parentheses, or write a comma instead of `and`, as warning W170 shows.",
	},
	diag.SLAOfService: {
		Reason: "the `sla` of a service may be a target, or describe failures of the service itself",
		Help:   "Write `slo` for a target, or `availability` for failures.",
	},
}

// spellings returns a reading for each kind of spelling in the model that has two meanings.
func (b *builder) spellings() []rereading {
	all := make([]rereading, len(openSpellings))
	for _, d := range b.Diagnostics() {
		if d.Reread == nil || b.Ignores(d.Code, d.Pos) {
			continue
		}
		r := &all[d.Spelling]
		if r.edits == nil {
			r.Reading = openSpellings[d.Spelling]
			r.Code = d.Code
			for t := range b.Sys.Targets {
				r.Targets = append(r.Targets, t)
			}
		}
		r.edits = append(r.edits, d.Reread...)
	}
	return all
}

// timings returns the readings in which deploys, maintenance or a period fall in the service hours of some targets.
func (b *builder) timings() (all []rereading) {
	var seen []*model.Hours
	for _, t := range b.Sys.Targets {
		isSame := func(h *model.Hours) bool { return h != nil && slices.Equal(h.Spans, t.Hours.Spans) }
		if t.Hours == nil || slices.ContainsFunc(seen, isSame) {
			continue
		}
		seen = append(seen, t.Hours)
		var targets []int
		for i, other := range b.Sys.Targets {
			if isSame(other.Hours) {
				targets = append(targets, i)
			}
		}
		singles := []rereading{b.deploysIn(t.Hours, targets), b.roundsIn(t.Hours, targets), b.periodsIn(t.Hours, targets)}
		all = append(all, combinations(singles)...)
	}
	return all
}

// deploysIn returns the reading in which all deploys fall in the hours of some targets. Their rate then rises, because
// the engines spread them over the week.
func (b *builder) deploysIn(hours *model.Hours, targets []int) (r rereading) {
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
			if !b.Ignores(UntimedDeploys, at) {
				factors[at] = 1 / hours.Share()
			}
		}
	}
	r.Code = UntimedDeploys
	r.Reason = "the deploys may all fall in the service hours"
	r.Help = fmt.Sprintf("To count them all, write `deploys RATE * %.4g`. If you deploy around the clock, write `deploys RATE * 1`.",
		1/hours.Share())
	r.retime = append(r.retime, func(o *Options) { o.timing.DeployFactors = factors })
	return r
}

// roundsIn returns the reading in which the maintenance without a start time starts when the hours of some targets begin,
// if it would otherwise miss them.
func (b *builder) roundsIn(hours *model.Hours, targets []int) (r rereading) {
	rounds := map[model.Pos]float64{}
	for _, m := range b.Sys.Maintenances {
		if !m.Announced && slices.Contains(b.operations.Untimed, m.Pos) && m.Misses(hours) && !b.Ignores(UntimedMaintenance, m.Pos) {
			rounds[m.Pos] = hours.Begin()
			r.Targets = targets
		}
	}
	r.Code = UntimedMaintenance
	r.Reason = "a maintenance without a start time may fall in the service hours"
	r.Help = "Add the time at which it starts before `for`, such as `02:00`."
	r.retime = append(r.retime, func(o *Options) { o.timing.FirstRounds = rounds })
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
	r.retime = append(r.retime, func(o *Options) { o.timing.Start = hours.Begin() })
	return r
}
