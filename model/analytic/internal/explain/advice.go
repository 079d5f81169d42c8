package explain

import (
	"cmp"
	"context"
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic/coupled"
	"nines/model/analytic/internal/failover"
	"nines/model/analytic/internal/longrun"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/renewal"
	"nines/model/bdd"
	"nines/model/internal/effort"
)

// This file evaluates fixes, such as one more replica or faster repairs. For each [candidate], it applies the possible
// changes and calculates the downtime that remains. Most changes are edits of the model's source.

const (
	maxCandidates         = 24   // the most candidates to try, and the most redundancy groups to try for each
	maxCandidatesInStacks = 8    // the most results of candidatesInStacks to try; each takes several evaluations
	minSavedShare         = 1e-3 // share of the downtime below which a fix is not worth an evaluation
	coarseStates          = 5000 // limit on the Markov chains of a coarse evaluation, see adviser.coarseEstimate
	fixesWorkShare        = 0.5  // share of the remaining work budget that the fixes of one target may use
)

// An adviser evaluates the possible fixes for one target.
type adviser struct {
	*failureAnalysis // the unchanged target, with its BDD and its system Sys
	proposer         // describes the fixes; its field sys is the system that they change
	opts             Options
	ctx              context.Context     // limited to the work that the fixes may take
	improvements     []model.Improvement // the fixes evaluated so far
	openFixes        []model.Improvement // the fixes for which the solver has only wide bounds, or reaches a limit

	doneSteps, allSteps int // for Options.FixProgress; see countSteps

	coarseBaseline diagramEstimate // of the unchanged system; zero until coarseEstimate needs it
}

// addFixes evaluates the possible fixes for the target, and records them in its explanation x. It uses at most half of
// the work budget that is left.
//
// It sets these fields of x:
//
//   - Improvements: the evaluated fixes.
//   - Softenings: the evaluated fixes that turn a hard dependency into a soft one.
//   - Open: the fixes whose effect is unknown.
//   - Untried: the summed criticality of the candidates that were not tried in full.
func (f *failureAnalysis) addFixes(x *model.Explanation, opts Options) {
	a := &adviser{
		failureAnalysis: f,
		proposer:        newProposer(f.Sys, opts),
		opts:            opts,
		ctx:             effort.Part(f.Ctx, fixesWorkShare),
	}
	candidates := f.candidates(x.Importance)
	// A member of a standby can be a whole service, called a stack. When the solver divides a system into submodels, it
	// replaces each stack by equivalent parts. So look for fixes inside stacks in the undivided system, Division.Given.
	editsUndivided := f.Division != nil && opts.Text != nil
	var inStacks []*candidate
	if editsUndivided {
		inStacks = candidatesInStacks(f.Division.Given, failover.Standbys(f.Division.Given, f.target.Target))
		inStacks = firstN(inStacks, maxCandidatesInStacks)
	}
	if opts.FixProgress != nil {
		a.allSteps = countSteps(a.sys, firstN(candidates, maxCandidates))
		if inStacks != nil {
			a.allSteps += countSteps(f.Division.Given, inStacks)
		}
	}

	untried := a.tryMostCritical(candidates)
	a.tryRetriesAndCapacity()
	if editsUndivided {
		a.proposer.sys = f.Division.Given // all fixes from here on change the user's own system
		for _, c := range inStacks {
			a.tryAll(c)
		}
	}
	for _, fix := range a.layoutFixes(f.target.Target) {
		a.evaluateEdits(fix)
	}
	x.Improvements = sortedByEffect(a.improvements)
	x.Open = a.openFixes
	x.Untried = min(untried, 1)
	// If the work ran out, report that something is untried even if all candidates were tried.
	if a.ctx.Err() != nil {
		x.Untried = max(x.Untried, minSavedShare)
	}

	if opts.Soften && !f.unrepaired {
		causes := x.Budget
		x.Softenings = a.evaluateSoftenings(causes)
	}
}

// firstN returns the first n elements of list, or all of list if it is shorter.
func firstN[T any](list []T, n int) []T { return list[:min(len(list), n)] }

// tryMostCritical evaluates and records the fixes for the first maxCandidates of candidates, or for fewer if the work
// runs out. It returns the summed criticality of the candidates that it did not try in full.
func (a *adviser) tryMostCritical(candidates []*candidate) (untried float64) {
	for i, c := range candidates {
		if i >= maxCandidates || a.ctx.Err() != nil {
			untried += c.weight
			continue
		}
		if complete := a.tryAll(c); !complete {
			untried += c.weight
		}
	}
	return untried
}

// evaluateSoftenings returns the fixes that turn a hard dependency into a soft one, the most effective first. It picks
// the dependencies by the given causes of downtime. It discards the earlier contents of a.improvements.
func (a *adviser) evaluateSoftenings(causes []model.Cost) []model.Improvement {
	a.improvements = nil
	for _, fix := range a.softenings(a.target.Target, causes) {
		a.evaluateEdits(fix)
	}
	return sortedByEffect(a.improvements)
}

// countSteps returns the total number of steps for the progress report on evaluating fixes. Each candidate is one
// step, and so is each of its redundancy groups, up to maxCandidates groups.
func countSteps(sys *model.System, candidates []*candidate) int {
	steps := len(candidates)
	for _, c := range candidates {
		steps += min(len(c.splitByGroup(sys)), maxCandidates)
	}
	return steps
}

// finishStep counts one more step of the search for fixes as done. It reports the steps done and their total to
// Options.FixProgress, if that is set.
func (a *adviser) finishStep() {
	a.doneSteps++
	if a.opts.FixProgress != nil {
		a.opts.FixProgress(a.target.Target.Name, a.doneSteps, a.allSteps)
	}
}

// sortedByEffect sorts fixes by the unavailability that they lead to, the lowest first, and returns them.
func sortedByEffect(fixes []model.Improvement) []model.Improvement {
	slices.SortStableFunc(fixes, func(a, b model.Improvement) int {
		lowestFirst := result.Descending(b.Unavailability, a.Unavailability) // swapped arguments make it ascending
		return cmp.Or(lowestFirst, result.CompareEvents(a.Subject, b.Subject))
	})
	return fixes
}

// tryAll evaluates and records every change that applies to c: making it perfect, the timingChanges, fewer bad
// deploys, and one or two more replicas in each of its redundancy groups. It reports whether it tried them all. The
// result is false if c has more than maxCandidates groups or the work ran out.
func (a *adviser) tryAll(c *candidate) bool {
	a.tryPerfect(c)
	for _, how := range timingChanges {
		a.tryTiming(c, how)
	}
	if fix, ok := a.fewerBadDeploys(c); ok {
		a.evaluateEdits(fix)
	}
	a.finishStep()
	groups := c.splitByGroup(a.sys)
	for _, g := range a.mostCriticalGroups(groups) {
		if fix, ok := a.twoMoreVoters(g); ok {
			a.evaluateEdits(fix)
		}
		recorded := a.tryOneMore(g)
		// With several groups, also report what this one group would save if it never failed.
		if recorded && len(groups) > 1 {
			a.tryPerfect(g)
		}
		a.finishStep()
	}
	return len(groups) <= maxCandidates && a.ctx.Err() == nil
}

// mostCriticalGroups selects at most maxCandidates of the given redundancy groups. It prefers the groups that would
// save the most downtime if their members never failed.
func (f *failureAnalysis) mostCriticalGroups(groups []*candidate) []*candidate {
	if len(groups) <= maxCandidates {
		return groups
	}
	for _, g := range groups {
		if !g.needsNewDiagram {
			// The lower the unavailability with a perfect group, the higher its weight.
			g.weight = -f.unavailabilityWith(g.blocks, structure.Perfect)
		}
	}
	slices.SortStableFunc(groups, func(a, b *candidate) int { return result.Descending(a.weight, b.weight) })
	return groups[:maxCandidates]
}

// tryPerfect evaluates and records the downtime that would be saved if c never failed. It does nothing if the user
// asked how to meet a requirement, because nobody can apply this change. It also skips the candidates from
// candidatesInStacks.
func (a *adviser) tryPerfect(c *candidate) {
	changesSolvedSystem := a.proposer.sys == a.failureAnalysis.Sys // false for the candidates inside stacks
	if a.opts.Asked != nil || !changesSolvedSystem {
		return
	}
	fix := c.newImprovement(a.sys, model.Perfect)
	if !a.opts.allows(fix) {
		return
	}
	if c.needsNewDiagram {
		a.evaluateChange(fix, c.applyTo(a.sys, model.Perfect))
	} else {
		a.addImprovement(fix, a.unavailabilityWith(c.blocks, structure.Perfect))
	}
}

// tryTiming evaluates and records one of the timingChanges for c, such as halving its repair time. It does nothing if
// the change does not apply to c.
func (a *adviser) tryTiming(c *candidate, how model.Change) {
	fix, affectsOthers, ok := a.timingFix(c, how)
	if !ok {
		return
	}
	onlyIndependentComponents := !affectsOthers && !c.needsNewDiagram && c.parts != nil
	switch {
	case onlyIndependentComponents && a.opts.Asked == nil:
		// Only probabilities change, so the same BDD gives the new availability. The other cases need a new system.
		halved := func(b *structure.Block) []float64 { return b.FromMember(withHalvedTime(a.sys, b.Member(), how)) }
		a.addImprovement(fix, a.unavailabilityWith(c.blocks, halved))
	case fix.Edits != nil:
		a.evaluateEdits(fix)
	default:
		a.evaluateChange(fix, c.applyTo(a.sys, how))
	}
}

// tryOneMore evaluates adding a replica to the group c, or a spare to a single component. It skips a replica that
// cannot save enough to matter. It reports whether it found the effect on availability.
func (a *adviser) tryOneMore(c *candidate) bool {
	fix, ok := a.oneMore(c)
	if !ok {
		return false
	}
	if !c.needsNewDiagram && a.opts.Asked == nil {
		// No replica can save more than perfect components in perfect failure domains would.
		mostSaved := a.downProbability - a.unavailabilityWith(a.blocksAndTheirDomains(c), structure.Perfect)
		if mostSaved < minSavedShare*a.downProbability {
			return false
		}
	}
	changed := a.loadOneMore(c, &fix)
	return a.evaluateChange(fix, changed)
}

// withHalvedTime returns the probability of each value of b, the block of a component, after one of its times is
// halved. how is model.HalfRepair for the repair time, or model.HalfDetect for the detection time. The component visits
// its states in the same ratio as before, but spends half the time in the affected ones.
func withHalvedTime(sys *model.System, b *structure.Block, how model.Change) []float64 {
	p := &sys.Parts[b.Part]
	pi := slices.Clone(renewal.LongRun(&p.Automaton).Pi)
	for i, s := range p.Automaton.States {
		// A component is Down while it is repaired, and Hidden until its failure is detected.
		affected := false
		switch how {
		case model.HalfRepair:
			affected = s.Condition == model.Down
		case model.HalfDetect:
			affected = s.Condition.Hidden()
		}
		if affected && coupled.WorkIn(p, i) == nil { // the state is not maintenance
			pi[i] /= 2
		}
	}
	// Normalize the probabilities of the states, and add them up by the value of the block.
	return b.Lump(renewal.Process{Pi: process.Scaled(pi, 1/process.Sum(pi))}).Pi
}

// tryRetriesAndCapacity evaluates and records two kinds of fixes: one more retry for calls that fail, and more
// capacity for overloaded nodes. It drops a fix that has the same change and effect as an earlier fix.
func (a *adviser) tryRetriesAndCapacity() {
	for _, p := range a.retriesAndCapacity(a.Structure, a.target) {
		count := len(a.improvements)
		effectKnown := a.evaluateChange(p.fix, p.changed)
		if !effectKnown || len(a.improvements) == count { // the fix was not appended
			continue
		}
		// The same calls can both lose messages and time out. One retry then fixes both.
		earlier, latest := a.improvements[:count], a.improvements[count]
		if slices.ContainsFunc(earlier, func(fix model.Improvement) bool { return haveSameEffect(fix, latest) }) {
			a.improvements = earlier
		}
	}
}

// haveSameEffect reports whether two fixes make the same kind of change, and lead to the same unavailability up to
// rounding.
func haveSameEffect(a, b model.Improvement) bool {
	return a.Change == b.Change && result.Descending(a.Unavailability, b.Unavailability) == 0
}

// ForRequirement returns the system to explain for the given requirement, which may be nil. Normally that is sys
// without its announced maintenance. If the requirement is about model.Planned, it is sys itself.
func ForRequirement(sys *model.System, asked *model.Requirement) *model.System {
	if asked != nil && asked.Measure == model.Planned {
		return sys
	}
	return sys.Unannounced()
}

// evaluateEdits loads the model with the text edits of fix, and passes it to evaluateChange. It does not load the model
// for a fix that Options.Only rejects.
func (a *adviser) evaluateEdits(fix model.Improvement) {
	if a.opts.allows(fix) {
		a.evaluateChange(fix, a.loadEdited(fix.Edits))
	}
}

// evaluateChange evaluates fix by solving changed, the system with that fix applied. It appends the fix to
// a.improvements if the effect is known well enough, or to a.openFixes if only a simulation could tell. It does nothing
// if changed is nil, or if Options.Only rejects the fix.
//
// It reports whether it found the effect on availability. If Options.Asked is set, it evaluates the effect on that
// requirement instead, and so returns false.
func (a *adviser) evaluateChange(fix model.Improvement, changed *model.System) (availabilityKnown bool) {
	if changed == nil || !a.opts.allows(fix) {
		return false
	}
	if a.opts.Asked != nil {
		a.evaluateForRequirement(fix, changed)
		return false
	}
	down, quality := a.unavailability(changed)
	switch quality {
	case rated:
		a.addImprovement(fix, down)
	case onlyBounded:
		a.leaveOpen(fix)
	}
	return quality == rated
}

// evaluateForRequirement calculates the measure that Options.Asked requires in changed, the system with fix applied.
// The fix goes to a.improvements if that value is known well enough, or to a.openFixes if only a simulation could tell.
func (a *adviser) evaluateForRequirement(fix model.Improvement, changed *model.System) {
	fix.Unavailability = a.downProbability // the baseline from which addRequiredValue calculates the downtime saved
	switch addRequiredValue(a.ctx, &fix, a.opts.Asked, a.target.Target.Name, changed, a.opts) {
	case rated:
		a.improvements = append(a.improvements, fix)
	case onlyBounded:
		a.leaveOpen(fix)
	}
}

// A rating says what the solver knows about the effect of a change.
type rating uint8

const (
	unrated     rating = iota // nothing is known
	onlyBounded               // no number is good enough to rank the change, but a simulation may find one
	rated                     // the effect is known well enough
)

// leaveOpen appends the fix i to a.openFixes with its effect set to NaN, because only a simulation could tell that
// effect. It ignores model.Perfect and changes that soften a dependency.
func (a *adviser) leaveOpen(i model.Improvement) {
	if i.Change != model.Perfect && !i.Change.Softens() { // a softening is not worth a simulation of its own
		setEffect(&i, math.NaN(), math.NaN())
		a.openFixes = append(a.openFixes, i)
	}
}

// rateUnavailability says whether u, the unavailability after a change, is precise enough to show the effect of the
// change. before is the unavailability without the change.
//
// An exact value is always precise enough, and so is a value with very narrow bounds. Any other value is too imprecise
// in two cases: its bounds are Loose, or it is only a bound and does not show whether the change helps.
func rateUnavailability(u model.Value, before float64) rating {
	if !u.Bounded || u.High-u.Low <= minSavedShare*before {
		return rated
	}
	isOnlyBound := u.Value == u.Low || u.Value == u.High
	mayHelpOrHarm := u.Low < before && before < u.High
	if u.Loose() || (isOnlyBound && mayHelpOrHarm) {
		return onlyBounded
	}
	return rated
}

// addImprovement records a fix that leads to the unavailability down, unless Options.Only rejects it. It also does
// nothing if the BDD of the target has reached a limit or its context has ended, since down may then be wrong.
func (a *adviser) addImprovement(i model.Improvement, down float64) {
	if a.Err() != nil || !a.opts.allows(i) {
		return
	}
	setEffect(&i, a.downProbability, down)
	a.improvements = append(a.improvements, i)
}

// setEffect records in i that it changes the unavailability from before to after. It sets the new unavailability, the
// downtime saved in seconds per year, and the nines gained. NaN for both arguments marks the effect as unknown.
func setEffect(i *model.Improvement, before, after float64) {
	i.Unavailability = after
	i.Saved = (before - after) * model.Year
	i.Nines = math.Log10(before / after)
}

// unavailabilityWith returns the target's unavailability if the given blocks have other distributions. pi(b) returns
// the new probability of each value of the block b.
func (f *failureAnalysis) unavailabilityWith(blocks []*structure.Block,
	pi func(*structure.Block) []float64) (down float64) {
	// For a single block, reuse the probabilities of being down given each of its values.
	// b.First, the index of the block's first Boolean variable, identifies the block.
	if len(blocks) == 1 {
		for v, p := range pi(blocks[0]) {
			down += p * f.downGivenValue[blocks[0].First][v]
		}
		return down
	}
	f.prepareTrial()
	// Encode converts the distribution of a block to the probabilities of its Boolean variables.
	changed := make([][]bdd.Prob, len(blocks))
	for k, b := range blocks {
		changed[k] = structure.Encode(pi(b))
	}
	var vars []bdd.Prob
	for i, s := range f.scenarios {
		vars = append(vars[:0], f.varsByScenario[i]...)
		for k, b := range blocks {
			copy(vars[b.First:], changed[k])
		}
		f.trialWeights.ChangeAll(vars)
		success := f.trialWeights.Prob(f.target.Right) // the probability that a request succeeds
		down += s.Weight * success.Q
	}
	return down
}

// prepareTrial sets f.varsByScenario to the unchanged probabilities of all Boolean variables in each scenario. It also
// creates f.trialWeights, which evaluates the BDD with such probabilities. It keeps the results of an earlier call,
// unless the diagram has gained variables since.
func (f *failureAnalysis) prepareTrial() {
	variables := len(f.Coins) // Coins has one entry for each variable
	if f.trialWeights != nil && len(f.varsByScenario[0]) == variables {
		return
	}
	f.varsByScenario = nil
	for _, s := range f.scenarios {
		f.varsByScenario = append(f.varsByScenario, f.Vars(f.Coins, s.Pi))
	}
	f.trialWeights = f.M.Weigh(f.varsByScenario[0])
}

// unavailability returns the target's unavailability in a changed system, and how well it is known. It solves the
// changed system in the way that suits the original.
func (a *adviser) unavailability(changed *model.System) (down float64, quality rating) {
	truncated := a.target.Truncation != nil // the Markov chains leave out unlikely states
	switch {
	case a.Division != nil: // the system is divided into submodels
		return a.solveInFull(changed)
	case truncated:
		return a.coarseEstimate(changed)
	case a.unrepaired: // use the probability at the end of the mission
		estimate := a.inOneDiagram(changed, a.opts.Limits)
		return estimate.down, estimate.quality
	}
	return a.solveInFull(changed)
}

// solveInFull runs the ordinary solver on a changed system. It returns the target's steady-state unavailability, and
// how well it is known.
func (a *adviser) solveInFull(changed *model.System) (down float64, quality rating) {
	request := result.Request{
		Measures: []model.Measure{model.Unavailability},
		LongRun:  true,
		ByCells:  a.Division != nil,       // solve it in submodels, like the original
		Rough:    a.RoughWillDo(a.target), // use the faster method if that is accurate enough
	}
	r, err := a.opts.Evaluate(a.ctx, changed, a.target.Target.Name, request, a.opts.Limits)
	if structure.IsLimit(err) && a.ctx.Err() == nil { // the changed system is too large, but it can be simulated
		return 0, onlyBounded
	}
	u, known := r.Find(model.Unavailability)
	if !known {
		return 0, unrated
	}
	return u.Value, rateUnavailability(u, a.downProbability)
}

// coarseEstimate estimates the target's unavailability in a changed system from evaluations with small Markov chains.
// It scales the original unavailability by the ratio of the coarse results for the changed and the original system.
// The estimate is unrated if those two results are too close to tell apart.
func (a *adviser) coarseEstimate(changed *model.System) (down float64, quality rating) {
	limits := a.opts.Limits
	limits.MaxStates = coarseStates
	if a.coarseBaseline.down == 0 {
		a.coarseBaseline = a.inOneDiagram(a.sys, limits)
		if a.coarseBaseline.quality != rated {
			return 0, unrated
		}
	}
	before := a.coarseBaseline
	after := a.inOneDiagram(changed, limits)

	// The error of each result is at most leftOut. In practice it is well below a fifth of that bound.
	const boundOverError = 5
	likelyError := (after.leftOut + before.leftOut) / boundOverError
	distinct := before.down > 0 && math.Abs(after.down-before.down) >= likelyError
	quality = after.quality
	if quality == rated && !distinct {
		quality = unrated
	}
	return a.downProbability * after.down / before.down, quality
}

// A diagramEstimate is the result of evaluating a target with a single BDD. Both numbers are 0 unless it is rated.
type diagramEstimate struct {
	down    float64 // the probability that the target is down
	leftOut float64 // the share of the time that truncated Markov chains leave out
	quality rating
}

// inOneDiagram evaluates the target in sys with a single BDD. The result is unrated if sys lacks the target or the
// evaluation fails. It is onlyBounded if components that interact also age.
func (a *adviser) inOneDiagram(sys *model.System, limits structure.Limits) diagramEstimate {
	failed := diagramEstimate{quality: unrated}
	i := slices.IndexFunc(sys.Targets, func(t model.Target) bool { return t.Name == a.target.Target.Name })
	if i < 0 {
		return failed
	}
	s, err := structure.Build(a.ctx, sys, sys.Targets[i:i+1], structure.Plan{Limits: limits, Refused: a.Refused})
	if err != nil {
		return failed
	}
	solution, err := longrun.Solve(s, result.Request{At: a.Request.At, Measures: []model.Measure{model.Unavailability}})
	if err != nil {
		return failed
	}
	t := solution.Targets[0]
	s.FindBlocks(t)
	leftOut := 0.0
	if t.Truncation != nil {
		leftOut = t.Truncation.Share
	}
	f := newFailureAnalysis(solution, t)
	if s.Err() != nil {
		return failed
	}
	if _, agingGroups := f.Phases(t); agingGroups != nil { // their Markov chains only approximate the aging
		return diagramEstimate{quality: onlyBounded}
	}
	return diagramEstimate{down: f.downProbability, leftOut: leftOut, quality: rated}
}
