package explain

import (
	"cmp"
	"context"
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/failover"
	"nines/model/analytic/internal/longrun"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/renewal"
	"nines/model/bdd"
	"nines/model/internal/effort"
)

// This file evaluates fixes, such as one more replica or faster repairs. A [candidate] is something that a fix may
// change, such as a component or a failover. For each candidate, the adviser applies the possible changes and
// calculates the downtime that remains. Most changes are edits of the model's source.
//
// Normally a fix is rated by its effect on availability. If the user asks how to meet a certain requirement
// (Options.Asked), it is rated by its effect on that requirement instead.

const (
	maxCandidates         = 24   // the most candidates to try, and the most redundancy groups to try for each
	maxCandidatesInStacks = 8    // the most results of candidatesInStacks to try; each takes several evaluations
	minSavedShare         = 1e-3 // share of the downtime below which a fix is not worth an evaluation
	coarseStates          = 5000 // limit on the Markov chains of a coarse evaluation, see adviser.coarseEstimate
	fixesWorkShare        = 0.5  // share of the remaining work budget that the fixes of one target may use
)

// An adviser evaluates the possible fixes for one target.
type adviser struct {
	*failureAnalysis // the target as it was solved, with its binary decision diagram (BDD)
	proposer         // describes the fixes, and holds the system that they change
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
	// A member of a standby can be a whole service with its dependencies, called a stack. When the solver divides a
	// system into submodels, it replaces each stack by equivalent components. The stack's own components then exist
	// only in the undivided system, Division.Given, so their fixes must be applied there.
	isDivided, hasSource := f.Division != nil, opts.Text != nil
	editsUndivided := isDivided && hasSource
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
		criticality := c.weight
		if i >= maxCandidates || a.ctx.Err() != nil {
			untried += criticality
			continue
		}
		if complete := a.tryAll(c); !complete {
			untried += criticality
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

// sortedByEffect sorts fixes in place, and returns them. The fix that leaves the lowest unavailability comes first.
func sortedByEffect(fixes []model.Improvement) []model.Improvement {
	slices.SortStableFunc(fixes, func(a, b model.Improvement) int {
		lowestFirst := -result.Descending(a.Unavailability, b.Unavailability) // Descending ignores rounding errors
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
		if g.needsNewDiagram { // the present BDD cannot rate g, so it keeps its weight
			continue
		}
		downIfPerfect := f.unavailabilityWith(g.blocks, structure.Perfect)
		g.weight = -downIfPerfect // the less downtime remains, the higher the group ranks
	}
	slices.SortStableFunc(groups, func(a, b *candidate) int { return result.Descending(a.weight, b.weight) })
	return groups[:maxCandidates]
}

// tryPerfect evaluates and records the downtime that would be saved if c never failed. It does nothing if the user
// asked how to meet a requirement, because nobody can apply this change. It also skips the candidates from
// candidatesInStacks.
func (a *adviser) tryPerfect(c *candidate) {
	forRequirement := a.opts.Asked != nil
	// For the candidates inside stacks, addFixes has switched the proposer to the undivided system.
	insideStack := a.proposer.sys != a.failureAnalysis.Sys
	if forRequirement || insideStack {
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
	// If the fix changes only the probabilities of c's own components, the present BDD gives the new availability.
	// Any other fix, and any fix for a requirement, needs a changed system that is solved anew.
	isComponent := c.parts != nil
	changesOnlyProbabilities := isComponent && !affectsOthers && !c.needsNewDiagram
	forRequirement := a.opts.Asked != nil
	switch {
	case changesOnlyProbabilities && !forRequirement:
		halved := func(b *structure.Block) []float64 {
			// b may count several identical components. Change one member, and derive the count from that member.
			return b.FromMember(withHalvedTime(a.sys, b.Member(), how))
		}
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

// withHalvedTime halves the repair time (model.HalfRepair) or the detection time (model.HalfDetect) of a component. b
// is the component's block. It returns the new steady-state probability of each value of b, and leaves b unchanged.
func withHalvedTime(sys *model.System, b *structure.Block, how model.Change) []float64 {
	part := &sys.Parts[b.Part]
	// The change does not affect the sequence of states that the component goes through. It only halves the time spent
	// in some of them. So halve the probabilities of those states, and scale all probabilities to a total of 1.
	timeInState := slices.Clone(renewal.LongRun(&part.Automaton).Pi)
	for i, s := range part.Automaton.States {
		// A component is Down while it is repaired, and Hidden until its failure is detected.
		affected := false
		switch how {
		case model.HalfRepair:
			affected = s.Condition == model.Down
		case model.HalfDetect:
			affected = s.Condition.Hidden()
		}
		if affected && part.MaintenanceIn(i) == nil { // maintenance takes as long as before
			timeInState[i] /= 2
		}
	}
	states := renewal.Process{Pi: process.Scaled(timeInState, 1/process.Sum(timeInState))}
	return b.Lump(states).Pi // Lump adds up the states that have the same value of b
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
func rateUnavailability(u model.Value, before float64) rating {
	isExact := !u.Bounded
	errorIsNegligible := u.High-u.Low <= minSavedShare*before
	if isExact || errorIsNegligible {
		return rated
	}
	boundsTooWide := u.Loose()
	// A value that equals one of its bounds is not an estimate. It is useful only if the bounds show whether the change
	// helps.
	valueIsBound := u.Value == u.Low || u.Value == u.High
	mayHelpOrHarm := u.Low < before && before < u.High
	if boundsTooWide || (valueIsBound && mayHelpOrHarm) {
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

// unavailabilityWith returns the target's unavailability if the given blocks have other distributions. A block is a
// random variable of the BDD, such as a component with the values up and down. pi(b) returns the new probability of
// each value of the block b.
func (f *failureAnalysis) unavailabilityWith(blocks []*structure.Block,
	pi func(*structure.Block) []float64) (down float64) {
	if len(blocks) == 1 {
		// The probability of being down is already known for each value of the block, so take the weighted mean.
		b := blocks[0]
		for v, p := range pi(b) {
			down += p * f.downGivenValue[b.First][v]
		}
		return down
	}
	f.prepareTrial()
	// The BDD encodes each block b by Boolean variables, which start at the index b.First.
	changed := make([][]bdd.Prob, len(blocks)) // by block: the new probabilities of its variables
	for k, b := range blocks {
		changed[k] = structure.Encode(pi(b))
	}
	// Blocks are independent only within a scenario, such as "zone 1 is down". So evaluate the BDD for each scenario,
	// and take the weighted mean.
	var vars []bdd.Prob
	for i, s := range f.scenarios {
		vars = append(vars[:0], f.varsByScenario[i]...)
		for k, b := range blocks {
			copy(vars[b.First:], changed[k])
		}
		f.trialWeights.ChangeAll(vars)
		requestSucceeds := f.target.Right
		down += s.Weight * f.trialWeights.Prob(requestSucceeds).Q // Q is the complement of the probability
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

// coarseEstimate estimates the target's unavailability in a changed system without solving it in full. It solves
// both the original and the changed system coarsely, with small Markov chains. If the change lowers the coarse result
// by 20%, the estimate is 20% below the accurate unavailability of the original. The estimate is unrated if the two
// coarse results are too close to tell apart.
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

	// The error of each result is at most its leftOut. In practice it is well below a fifth of leftOut.
	likelyError := (after.leftOut + before.leftOut) / 5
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
