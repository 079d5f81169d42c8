package improve

import (
	"cmp"
	"context"
	"math"
	"slices"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/words/summary"
	"nines/model"
)

// This file finds a fix for a missed requirement by which the solver cannot rate the changes:
//
//   - The requirement is on the share of good windows, such as an SLO that must be met in 95 % of all months.
//   - It is an objective, such as a limit on the recovery time.
//   - The solver has only wide bounds for the effect of the changes.
//
// The search rates each candidate with little effort (rate), and then chooses from that list. For the changes that seem
// to meet the requirement, a longer calculation decides whether they really do (decide).

// Limits on the simulations for one requirement.
const (
	maxRated    = 12 // changes that are rated on their own
	maxAdded    = 4  // changes that are rated on top of the best ones so far
	maxDecided  = 4  // calls of decide
	maxTogether = 3  // changes in a fix
)

// An attempt is a set of changes with its simulated effect.
type attempt struct {
	changes  []model.Improvement
	required model.Value // the value of the measure that the requirement is about
	isMet    bool        // the rating has decided the requirement already
}

// lastChange returns the change in t that a team would try last.
func (t attempt) lastChange() model.Change { return slices.MaxFunc(t.changes, byRank).Change }

// A remedySearch simulates changes for one missed requirement.
type remedySearch struct {
	ctx         context.Context
	rater       *answer.Rater
	verdict     *model.Verdict
	confidence  float64 // of the simulations
	maxChanges  int     // in a fix
	decideCalls int     // simulations by decide so far
}

// Remedy looks for a few changes that meet the missed requirement in v, if possible without a second vendor. If it finds
// none, it settles for the step that helps the most, provided that it is clearly better than v.Remedy. It records the
// first change in v.Remedy, and a fix of several changes in v.Together. confidence is that of the simulations.
//
// The changes cannot be ranked by the average downtime. Halving many short outages lowers that average, but does not
// rescue a month that has one long outage.
func Remedy(ctx context.Context, rater *answer.Rater, v *model.Verdict, confidence float64) {
	s := &remedySearch{ctx: ctx, rater: rater, verdict: v, confidence: confidence}
	var attempts []attempt
	var unrated [][]model.Improvement
	for _, changes := range s.candidates() {
		switch t, known := s.rate(changes); {
		case t.isMet:
			s.record(t, true /* isEnough */)
			return
		case known:
			attempts = append(attempts, t)
		default:
			unrated = append(unrated, changes)
		}
	}
	s.sortBestFirst(attempts)
	needsVendor := func(t attempt) bool { return t.lastChange().Kind() == model.VendorChange }
	pools := [][]attempt{attempts}
	if own := slices.DeleteFunc(slices.Clone(attempts), needsVendor); len(own) < len(attempts) {
		pools = [][]attempt{own, attempts}
	}
	var best *attempt
	for _, pool := range pools {
		s.decideCalls = 0
		t := s.firstThatMeets(pool)
		if t == nil && len(pool) > 0 && s.isProgress(pool[0]) {
			best = cmp.Or(best, s.easiestOfBest(pool))
			t = s.extendUntilMet(*s.easiestOfBest(pool), pool)
		}
		if t != nil {
			s.record(*t, true /* isEnough */)
			return
		}
	}
	for _, changes := range unrated { // Outages may have become too rare to measure, but the verdict can still be clear.
		if value, met := s.decide(changes); met && value != nil {
			s.record(attempt{changes: changes, required: *value}, true /* isEnough */)
			return
		}
	}
	if best != nil {
		s.record(*best, false /* isEnough */)
	}
}

// candidates returns the sets of changes to rate, and sets the limit on the changes in a fix.
func (s *remedySearch) candidates() [][]model.Improvement {
	fixes := s.verdict.OpenFixes
	s.maxChanges = 1
	switch q := s.verdict.Requirement; {
	case q.IsObjective():
		s.maxChanges = 2
		fixes = s.objectiveCandidates()
		fixes = slices.SortedStableFunc(slices.Values(fixes[:min(len(fixes), maxForObjective)]), byRank)
	case answer.IsWindowed(q):
		s.maxChanges = maxTogether
		return s.windowCandidates()
	}
	return slices.Collect(slices.Chunk(fixes[:min(len(fixes), maxRated)], 1))
}

// isProgress reports whether t is clearly better than the solver's remedy or, without one, than the unchanged model.
func (s *remedySearch) isProgress(t attempt) bool {
	v := s.verdict
	if v.Requirement.IsObjective() {
		gain := t.required.Value - v.Value.Value
		return s.clearlyBetter(t.required, *v.Value) && gain >= summary.LeastSaving*v.Value.Complement.Value
	}
	var changes []model.Improvement
	if v.Remedy != nil {
		changes = append(changes, *v.Remedy)
	}
	rival, known := s.rate(changes)
	return known && s.clearlyBetter(t.required, rival.required)
}

// easiestOfBest returns the attempt that a team would try first, among those that the best does not clearly beat. The
// best must be the first.
func (s *remedySearch) easiestOfBest(attempts []attempt) *attempt {
	easiest := attempts[0]
	for _, t := range attempts {
		isEasier := t.lastChange().Rank() < easiest.lastChange().Rank()
		if isEasier && !s.clearlyBetter(attempts[0].required, t.required) && s.isProgress(t) {
			easiest = t
		}
	}
	return &easiest
}

// extendUntilMet keeps adding changes from others to base for as long as that improves the required measure. It returns
// the first attempt that meets the requirement, or nil if none does.
func (s *remedySearch) extendUntilMet(base attempt, others []attempt) *attempt {
	for {
		larger := s.extend(base, others) // the best first
		if larger == nil || s.score(larger[0].required) >= s.score(base.required) {
			return nil
		}
		if t := s.firstThatMeets(larger); t != nil {
			return t
		}
		base = larger[0]
	}
}

// windowCandidates returns the sets of changes to rate. It starts from the solver's fixes that have edits and do no
// harm. If there are none, it takes the fixes that follow from the model's structure. Each of the first maxRated fixes
// forms a set by itself.
//
// Faster detection and faster repair of the same component also form a set. An outage may fit into the error budget
// only if both of its stages are shorter.
func (s *remedySearch) windowCandidates() (sets [][]model.Improvement) {
	p := newPlanner(s.ctx, s.target().Name, Options{Rater: s.rater})
	defer p.stop(nil)
	explain := p.fixQuestion()
	explain.Soften = false // no fixes that weaken a hard dependency
	explain.Useful = func(x *model.Explanation, fix model.Improvement) bool { return summary.Helps(x, fix) }
	var all []model.Improvement
	found, _, err := s.rater.Engines.For(answer.Advice).SolveExplanations(p.ctx, p.explainableSystem(), explain)
	if err == nil && len(found) > 0 {
		all = slices.Concat(found[0].Open, found[0].Improvements) // the fixes of unknown and of known effect
	}
	// Drop the fixes that cannot be applied to the source, and those that do harm.
	all = slices.DeleteFunc(all, func(i model.Improvement) bool { return i.Edits == nil || i.Saved < 0 })
	if len(all) == 0 {
		all = p.withOutlinedFixes(nil) // the fixes that follow from the structure alone
	}
	all = all[:min(len(all), maxRated)]
	for k := range all {
		all[k].Unavailability = math.NaN() // known again when it has been simulated
		sets = append(sets, []model.Improvement{all[k]})
	}
	return append(sets, detectAndRepairPairs(all)...)
}

// detectAndRepairPairs returns each pair of compatible fixes that halve the detection time and the repair time of the
// same component.
func detectAndRepairPairs(fixes []model.Improvement) (sets [][]model.Improvement) {
	for _, detect := range fixes {
		for _, repair := range fixes {
			bothStages := detect.Change == model.HalfDetect && repair.Change == model.HalfRepair
			if bothStages && detect.Subject == repair.Subject && !overlap(detect.Edits, repair.Edits) {
				sets = append(sets, []model.Improvement{detect, repair})
			}
		}
	}
	return sets
}

// extend simulates base together with one of the other attempts, for at most maxAdded of them. It returns the
// combinations that have a result, the best first. It skips a combination that adds no new change, has conflicting
// edits, or has too many changes.
func (s *remedySearch) extend(base attempt, others []attempt) (larger []attempt) {
	tried := 0
	for _, other := range others {
		changes := slices.Clone(base.changes)
		for _, change := range other.changes {
			if !hasEdits(changes, change.Edits) {
				changes = append(changes, change)
			}
		}
		added := changes[len(base.changes):]
		if len(added) == 0 || len(changes) > s.maxChanges || overlap(allEdits(base.changes), allEdits(added)) {
			continue
		}
		if t, known := s.rate(changes); known {
			larger = append(larger, t)
		}
		tried++
		if tried == maxAdded {
			break
		}
	}
	s.sortBestFirst(larger)
	return larger
}

// record makes the changes of t the advice in the verdict. A single change becomes its Remedy, and several become its
// plan Together. It leaves the verdict alone if the steps of such a plan cannot be rated.
func (s *remedySearch) record(t attempt, isEnough bool) {
	v := s.verdict
	value := &t.required
	if !isEnough && s.judge(t.required) != model.Fail {
		value = nil // It would seem to be enough.
	}
	if len(t.changes) == 1 && !(isEnough && answer.IsWindowed(v.Requirement)) {
		v.Remedy = new(t.changes[0])
		v.Remedy.Unavailability = math.NaN() // unknown
		v.Remedy.Value = value
		v.Enough = isEnough
		return
	}
	plan := s.planOf(slices.SortedStableFunc(slices.Values(t.changes), byRank))
	if plan == nil {
		return
	}
	plan.Steps[len(plan.Steps)-1].Value = value
	plan.Reached = isEnough
	v.Remedy = &plan.Steps[0].Improvement
	v.Enough = isEnough && len(plan.Steps) == 1
	if !v.Enough {
		v.Together = plan
	}
}

// planOf returns a plan with a step for each change, or nil if the downtime after one of them is unknown.
func (s *remedySearch) planOf(changes []model.Improvement) *model.Plan {
	previous, err := s.rater.Unchanged(s.ctx, s.target().Name)
	if err != nil {
		return nil
	}
	plan := &model.Plan{Target: s.target(), Before: previous.Down}
	isPrecise := func(v model.Value) bool { return !v.Loose() }
	for k, fix := range changes {
		change := answer.Change{Edits: allEdits(changes[:k+1]), Target: plan.Target.Name, Task: answer.Trial}
		rating, err := s.rater.Rate(s.ctx, change, isPrecise)
		if err != nil {
			return nil
		}
		answer.SetSaving(&fix, previous, rating, plan.Target.Year())
		if t, known := s.rate(changes[:k+1]); known {
			fix.Value = &t.required
		}
		plan.Steps = append(plan.Steps, model.Step{Improvement: fix, Cost: math.NaN()}) // NaN means no price
		previous = rating
	}
	plan.After = previous.Down
	return plan
}

// target returns the service that the missed requirement is about.
func (s *remedySearch) target() model.Target {
	return s.rater.System.Targets[s.verdict.Requirement.Target]
}

// allEdits returns the edits of all the changes, without duplicates.
func allEdits(changes []model.Improvement) []model.Edit {
	var edits [][]model.Edit
	for _, change := range changes {
		edits = append(edits, change.Edits)
	}
	return mergeEdits(edits)
}

// change returns the change that rates some fixes by the missed requirement, with the effort of a task.
func (s *remedySearch) change(fixes []model.Improvement, task answer.Task) answer.Change {
	return answer.Change{
		Edits:       allEdits(fixes),
		Target:      s.target().Name,
		Task:        task,
		Requirement: s.verdict.Requirement,
		Confidence:  s.confidence,
	}
}

// rate finds the required measure of the model with some changes, with little effort. known is false if the changed
// model is invalid, or if the value is too imprecise to rank the changes by.
func (s *remedySearch) rate(changes []model.Improvement) (t attempt, known bool) {
	q := s.verdict.Requirement
	if !q.IsObjective() {
		rating, err := s.rater.Simulate(s.ctx, s.change(changes, answer.Trial))
		return attempt{changes: changes, required: rating.Value}, err == nil && (answer.IsWindowed(q) || !rating.Value.Loose())
	}
	v := s.rater.Judge(s.ctx, s.change(changes, answer.Comparison))
	if v.Status == model.Undecided && v.Value != nil && meetsAtFaceValue(q, *v.Value) {
		v = s.rater.Judge(s.ctx, s.change(changes, answer.Confirmation))
	}
	if v.Value == nil {
		return attempt{}, false
	}
	return attempt{changes: changes, required: *v.Value, isMet: v.Status == model.Pass}, true
}

// higherIsBetter reports whether the requirement asks for a high value: it sets a minimum, or is on a share of good
// windows.
func (s *remedySearch) higherIsBetter() bool {
	return answer.IsWindowed(s.verdict.Requirement) || s.verdict.Requirement.AtLeast
}

// score converts a value of the required measure to a sort key that is lower for a better value.
func (s *remedySearch) score(v model.Value) float64 {
	if s.higherIsBetter() {
		return -v.Value
	}
	return v.Value
}

// sortBestFirst orders attempts by their value of the required measure, the best first.
func (s *remedySearch) sortBestFirst(attempts []attempt) {
	slices.SortStableFunc(attempts, func(a, b attempt) int {
		return cmp.Compare(s.score(a.required), s.score(b.required))
	})
}

// clearlyBetter reports whether a is better than b by more than the margin of error of their difference.
func (s *remedySearch) clearlyBetter(a, b model.Value) bool {
	if s.higherIsBetter() {
		return a.Value-b.Value > answer.Margin(a, b)
	}
	return b.Value-a.Value > answer.Margin(b, a)
}

// judge returns whether the value v of the required measure meets the requirement, misses it, or leaves it undecided.
func (s *remedySearch) judge(v model.Value) model.Status {
	return s.verdict.Requirement.Judge(&model.Result{Values: []model.Value{v}}).Status
}

// firstThatMeets returns the first of the attempts that meets the requirement, or nil. It prefers those with the fewest
// changes, and then those with the lowest ranks.
func (s *remedySearch) firstThatMeets(attempts []attempt) *attempt {
	attempts = slices.Clone(attempts)
	slices.SortStableFunc(attempts, func(a, b attempt) int { return a.lastChange().Rank() - b.lastChange().Rank() })
	for size := 1; size <= maxTogether; size++ {
		for i := range attempts {
			if t := &attempts[i]; len(t.changes) == size && s.meets(t) {
				return t
			}
		}
	}
	return nil
}

// meets reports whether the changes in t make the model meet the missed requirement. If the estimate in t misses it,
// the answer is no. Otherwise a second simulation with fresh random numbers decides, because the best of many short
// simulations tends to look better than it is. meets may replace t.required with the second result.
func (s *remedySearch) meets(t *attempt) bool {
	if t.isMet || !meetsAtFaceValue(s.verdict.Requirement, t.required) {
		return t.isMet
	}
	secondValue, met := s.decide(t.changes)
	// The user will see t.required, so it should support the verdict. Replace it if it does not clearly pass.
	if met && secondValue != nil && s.judge(t.required) != model.Pass {
		t.required = *secondValue
	}
	return met
}

// decide reports whether a simulation shows that the requirement is met with some changes, and returns the simulated
// value, which may be nil. After maxDecided calls it reports false without simulating.
func (s *remedySearch) decide(changes []model.Improvement) (value *model.Value, met bool) {
	if s.decideCalls == maxDecided || s.verdict.Requirement.IsObjective() { // rate has tried to decide an objective
		return nil, false
	}
	s.decideCalls++
	v := s.rater.Confirm(s.ctx, s.change(changes, answer.Confirmation))
	return v.Value, v.Status == model.Pass
}

// meetsAtFaceValue reports whether v meets q if its confidence interval is ignored.
func meetsAtFaceValue(q *model.Requirement, v model.Value) bool {
	return answer.FaceValueStatus(q, v) == model.Pass
}
