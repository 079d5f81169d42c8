package explain

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/model/analytic/coupled"
	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/internal/failover"
	"nines/model/analytic/internal/longrun"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/renewal"
	"nines/model/internal/effort"
)

const (
	maxCandidates         = 24   // limit on the candidates tried, and on the redundancy groups tried per candidate
	maxCandidatesInStacks = 8    // limit on the candidates inside stacks; each takes several evaluations of the whole system
	minSavedShare         = 1e-3 // share of the down time below which a change is not worth an evaluation
)

// An adviser works out what changes would do to a target.
type adviser struct {
	*failureAnalysis
	sys          *model.System // the system that the candidates belong to
	opts         Options
	ctx          context.Context
	triedEdits   map[string]bool // the edits already tried; several candidates may ask for the same ones
	improvements []model.Improvement
	open         []model.Improvement // the changes for which the solver has only wide bounds

	coarseUnavailability, coarseError float64 // see unavailability; 0: not known yet
}

// findImprovements evaluates the possible changes and returns them, the best first. If independent parts fail less or are repaired sooner, the
// same BDD is evaluated with new probabilities. Any other change needs a new system, loaded from the edited text. untried is the summed
// criticality of the candidates that were left out. For it and for open, see model.Explanation.
func (f *failureAnalysis) findImprovements(opts Options, importance []model.Importance) (found, open []model.Improvement, untried float64) {
	a := &adviser{failureAnalysis: f, sys: f.Sys, opts: opts, ctx: effort.Part(f.Ctx, 0.5), triedEdits: map[string]bool{}}
	for i, c := range f.candidates(importance) {
		if i >= maxCandidates || !a.tryAll(c) {
			untried += c.weight
		}
	}
	if a.tryRetriesAndCapacity(); f.Division != nil && opts.Text != nil {
		a.sys = f.Division.Given
		inside := candidatesInStacks(a.sys, failover.Standbys(a.sys, f.target.Target))
		for _, c := range inside[:min(len(inside), maxCandidatesInStacks)] {
			a.tryAll(c)
		}
	}
	slices.SortStableFunc(a.improvements, func(a, b model.Improvement) int {
		return cmp.Or(result.Descending(b.Unavailability, a.Unavailability), result.CompareEvents(a.Subject, b.Subject))
	})
	return a.improvements, a.open, min(untried, 1)
}

// tryAll evaluates every change that applies to c, and reports whether none was left out.
func (a *adviser) tryAll(c *candidate) bool {
	for _, how := range [...]model.Change{model.Perfect, model.HalfRepair, model.HalfDetect, model.Careful, model.Singly, model.HalfOften} {
		if c.allows(a.sys, how) {
			a.try(c, how)
		}
	}
	a.tryFewerBadDeploys(c)
	groups := c.splitByGroup(a.sys)
	for _, g := range a.mostCriticalGroups(groups) {
		if a.tryTwoMoreVoters(g); a.tryOneMore(g) && len(groups) > 1 {
			a.try(g, model.Perfect)
		}
	}
	return len(groups) <= maxCandidates && a.ctx.Err() == nil
}

// mostCriticalGroups returns at most maxCandidates of groups: those that would save the most down time if their members never failed.
func (f *failureAnalysis) mostCriticalGroups(groups []*candidate) []*candidate {
	if len(groups) <= maxCandidates {
		return groups
	}
	for _, g := range groups {
		if !g.needsNewDiagram {
			g.weight = -f.unavailabilityWith(g.blocks, structure.Perfect)
		}
	}
	slices.SortStableFunc(groups, func(a, b *candidate) int { return result.Descending(a.weight, b.weight) })
	return groups[:maxCandidates]
}

// try evaluates the change how to the times or the planned work of c, and records the improvement.
func (a *adviser) try(c *candidate, how model.Change) {
	if how == model.Perfect && (a.opts.Asked != nil || a.sys != a.Sys) { // no remedy, and no text can say it of a stack
		return
	}
	i := c.newImprovement(a.sys, how, nil)
	if how != model.Perfect && a.opts.Text != nil {
		if i.Edits = a.newEdits(how, c.sourcePositions(a.sys, how)); i.Edits == nil {
			return
		}
	}
	switch names := a.partsDeclaredTogether(c); {
	case i.Edits != nil && len(names) > 1:
		i.Subject.Name, i.Subject.Title, i.Parts = result.List(names, "and"), "", 1
		a.evaluateChange(i, a.loadEdited(i.Edits))
	case a.opts.Asked == nil && !c.needsNewDiagram && how == model.Perfect:
		a.addImprovement(i, a.unavailabilityWith(c.blocks, structure.Perfect))
	case a.opts.Asked == nil && !c.needsNewDiagram && c.parts != nil:
		a.addImprovement(i, a.unavailabilityWith(c.blocks, func(b *structure.Block) []float64 { return b.FromMember(withHalvedTime(a.sys, b.Member(), how)) }))
	case i.Edits != nil:
		a.evaluateChange(i, a.loadEdited(i.Edits))
	default:
		a.evaluateChange(i, c.applyTo(a.sys, how))
	}
}

// partsDeclaredTogether returns the name of c's parts and the names of all other parts that share their failure declaration, as with `component
// a, b` or `like`. It returns nil if c has no parts or there is no source text.
func (a *adviser) partsDeclaredTogether(c *candidate) (names []string) {
	if c.parts == nil || a.opts.Text == nil {
		return nil
	}
	modes := a.sys.Parts[c.parts[0]].Modes
	for i := range a.sys.Parts {
		p := &a.sys.Parts[i]
		if len(p.Modes) == 0 || len(modes) == 0 || p.Modes[0].Pos != modes[0].Pos {
			continue
		}
		_, among := slices.BinarySearch(c.parts, i)
		if name := model.Unindexed(cmp.Or(p.Template, p.Name)); (i == c.parts[0] || !among) && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// withHalvedTime returns the probability of each value of b, the block of a part, when its repair time or detection time (as how says) is halved.
// The part's states are visited in the same ratio as before; only the time spent in the affected states is halved.
func withHalvedTime(sys *model.System, b *structure.Block, how model.Change) []float64 {
	p := &sys.Parts[b.Part]
	pi := slices.Clone(renewal.LongRun(&p.Automaton).Pi)
	for i, s := range p.Automaton.States {
		if coupled.WorkIn(p, i) == nil && (how == model.HalfRepair && s.Condition == model.Down || how == model.HalfDetect && s.Condition.Hidden()) {
			pi[i] /= 2
		}
	}
	return b.Lump(renewal.Process{Pi: process.Scaled(pi, 1/process.Sum(pi))}).Pi
}

// tryFewerBadDeploys evaluates halving the share of bad deploys. If several services share that figure, the advice names no service.
func (a *adviser) tryFewerBadDeploys(c *candidate) {
	if a.opts.Text == nil || !c.standsForDeploys() {
		return
	}
	edits := a.newEdits(model.HalfBad, c.sourcePositions(a.sys, model.HalfBad))
	if edits == nil {
		return
	}
	i := model.Improvement{Subject: c.events[0], Parts: 1, Change: model.HalfBad, Edits: edits}
	i.Subject.Name, i.Subject.Pos = model.Unindexed(i.Subject.Name), edits[0].At
	if slices.ContainsFunc(a.sys.Deploys, func(d model.Deploys) bool {
		return model.Unindexed(a.sys.Nodes[d.Service].Name) != i.Subject.Name && slices.Equal(a.opts.Text.Edits(model.HalfBad, []model.Pos{d.Pos}), edits)
	}) {
		i.Subject.Name, i.Subject.Title = "", ""
	}
	a.evaluateChange(i, a.loadEdited(edits))
}

// tryRetriesAndCapacity evaluates one more retry for calls that get lost, and more capacity for nodes that shed requests even when all parts are
// up.
func (a *adviser) tryRetriesAndCapacity() {
	overloaded := false
	for _, cost := range a.target.Budget {
		if cost.Share < minSavedShare {
			continue
		}
		i := model.Improvement{Subject: model.Event{Name: cost.Name, Cause: cost.Cause, Pos: cost.Pos}, Parts: 1}
		var changed *model.System
		var at []model.Pos
		switch {
		case cost.Cause == "messages" || cost.Cause == "timeout" || cost.Cause == "errors":
			i.Change = model.Retry
			changed, at = withRetry(a.sys, i.Subject)
		case cost.Cause == "demand" && !overloaded: // all overloaded nodes at once
			nodes := a.Overloaded(a.target.Target)
			i.Change, i.Subject.Name, overloaded = model.Capacity, strings.Join(lists.Map(nodes, a.CapacityName), ", "), true
			changed, at = withoutLimits(a.sys, nodes)
		}
		if at != nil && a.opts.Text != nil {
			i.Edits = a.newEdits(i.Change, at)
			changed = a.loadEdited(i.Edits)
		}
		if before := len(a.improvements); at != nil && a.evaluateChange(i, changed) && slices.ContainsFunc(a.improvements[:before], func(other model.Improvement) bool {
			return other.Change == i.Change && result.Descending(other.Unavailability, a.improvements[before].Unavailability) == 0
		}) { // the same calls lose messages and time out
			a.improvements = a.improvements[:before]
		}
	}
}

// newEdits returns the text edits that make the change how at the positions at, and marks them as tried. It returns nil if there are none or they
// were tried before.
func (a *adviser) newEdits(how model.Change, at []model.Pos) []model.Edit {
	edits := a.opts.Text.Edits(how, at)
	if key := fmt.Sprint(edits); !a.triedEdits[key] {
		a.triedEdits[key] = true
		return edits
	}
	return nil
}

// loadEdited applies edits to the source text and loads the system. It returns nil if edits is nil or the edited text is not a valid model.
func (a *adviser) loadEdited(edits []model.Edit) (sys *model.System) {
	if edits != nil {
		sys = a.opts.Text.Load(edits)
	}
	if sys == nil {
		return nil
	}
	sys.Mission = a.sys.Mission
	return ForRequirement(sys, a.opts.Asked)
}

// ForRequirement returns the system to explain for the requirement asked, which may be nil. That is sys without its announced planned work, or
// sys itself if asked is about model.Planned.
func ForRequirement(sys *model.System, asked *model.Requirement) *model.System {
	if asked != nil && asked.Measure == model.Planned {
		return sys
	}
	return sys.Unannounced()
}

// evaluateChange evaluates changed, the system with improvement i applied, and records i if its effect can be computed. A nil system is skipped.
// It reports whether i was recorded for its effect on availability, so it returns false whenever Options.Asked is set.
func (a *adviser) evaluateChange(i model.Improvement, changed *model.System) bool {
	if changed == nil {
		return false
	}
	if a.opts.Asked != nil {
		i.Unavailability = a.downProbability
		switch addRequiredValue(a.ctx, &i, a.opts.Asked, a.target.Target.Name, changed, a.opts) {
		case rated:
			a.improvements = append(a.improvements, i)
		case onlyBounded:
			a.leaveOpen(i)
		}
		return false
	}
	down, how := a.unavailability(changed)
	switch how {
	case rated:
		a.addImprovement(i, down)
	case onlyBounded:
		a.leaveOpen(i)
	}
	return how == rated
}

// A rating says what the solver knows about the effect of a change.
type rating uint8

const (
	unrated     rating = iota
	onlyBounded        // no number is good enough to rank the change, but a simulation may find one
	rated
)

// leaveOpen records a change whose effect is known only within wide bounds.
func (a *adviser) leaveOpen(i model.Improvement) {
	if i.Change != model.Perfect {
		setEffect(&i, math.NaN(), math.NaN())
		a.open = append(a.open, i)
	}
}

// rate says whether u, the unavailability after a change, shows what the change saves. Wide bounds do only if all of
// their range is negligible. A value that is one end of its range does not if the change could help as well as harm.
func (a *adviser) rate(u model.Value) rating {
	before := a.downProbability
	isEnd := u.Bounded && (u.Value == u.Low || u.Value == u.High)
	switch {
	case !u.Bounded || u.High-u.Low <= minSavedShare*before:
		return rated
	case u.Loose() || isEnd && u.Low < before && before < u.High:
		return onlyBounded
	}
	return rated
}

func (a *adviser) addImprovement(i model.Improvement, down float64) {
	setEffect(&i, a.downProbability, down)
	a.improvements = append(a.improvements, i)
}

func setEffect(i *model.Improvement, before, after float64) {
	i.Unavailability, i.Saved, i.Nines = after, (before-after)*model.Year, math.Log10(before/after)
}

// unavailabilityWith returns the target's unavailability when each of blocks has the value probabilities that pi returns for it.
func (f *failureAnalysis) unavailabilityWith(blocks []*structure.Block, pi func(*structure.Block) []float64) (down float64) {
	if len(blocks) == 1 {
		for v, p := range pi(blocks[0]) {
			down += p * f.downGivenValue[blocks[0].First][v]
		}
		return down
	}
	for _, s := range f.scenarios {
		down += s.Weight * f.Weigh(structure.Override(blocks, pi, s.Pi)).Prob(f.target.Right).Q
	}
	return down
}

// unavailability returns the target's unavailability in the system changed, and how well it is known.
//
// If Markov chains are truncated, the original and the changed system are both evaluated with much smaller chains, and the ratio of the two
// results scales the original unavailability. The result then counts as known only if the two differ by at least a fifth of their summed error
// bounds. The best estimates are well within that margin.
func (a *adviser) unavailability(changed *model.System) (down float64, how rating) {
	limits := a.opts.Limits
	if a.Division != nil || a.target.Truncation == nil && !a.unrepaired {
		q := result.Request{Measures: []model.Measure{model.Unavailability}, LongRun: true, ByCells: a.Division != nil, Rough: a.RoughWillDo(a.target)}
		r, _ := a.opts.Evaluate(a.ctx, changed, a.target.Target.Name, q, limits)
		u, known := r.Find(model.Unavailability)
		if !known {
			return 0, unrated
		}
		return u.Value, a.rate(u)
	}
	if a.target.Truncation == nil {
		down, _, how = a.inOneDiagram(changed, limits)
		return down, how
	}
	if limits.MaxStates = 5000; a.coarseUnavailability == 0 {
		if a.coarseUnavailability, a.coarseError, how = a.inOneDiagram(a.sys, limits); how != rated {
			return 0, unrated
		}
	}
	down, off, how := a.inOneDiagram(changed, limits)
	distinct := a.coarseUnavailability > 0 && math.Abs(down-a.coarseUnavailability) >= (off+a.coarseError)/5
	if how == rated && !distinct {
		how = unrated
	}
	return a.downProbability * down / a.coarseUnavailability, how
}

// inOneDiagram evaluates the target in sys with a single BDD. It returns the target's failureAnalysis.downProbability and the share of time that
// truncation leaves out. The result is unrated if sys lacks the target or the evaluation fails.
func (a *adviser) inOneDiagram(sys *model.System, limits structure.Limits) (down, leftOut float64, how rating) {
	i := slices.IndexFunc(sys.Targets, func(t model.Target) bool { return t.Name == a.target.Target.Name })
	if i < 0 {
		return 0, 0, unrated
	}
	s, err := structure.Build(a.ctx, sys, sys.Targets[i:i+1], structure.Plan{Limits: limits, Refused: a.Refused})
	if err != nil {
		return 0, 0, unrated
	}
	l, err := longrun.Solve(s, result.Request{At: a.Request.At, Measures: []model.Measure{model.Unavailability}})
	if err != nil {
		return 0, 0, unrated
	}
	t := l.Targets[0]
	if s.FindBlocks(t); t.Truncation != nil {
		leftOut = t.Truncation.Share
	}
	f := newFailureAnalysis(l, t)
	if s.Err() != nil {
		return 0, 0, unrated
	}
	if _, aging := f.Phases(t); aging != nil {
		return 0, 0, onlyBounded
	}
	return f.downProbability, leftOut, rated
}
