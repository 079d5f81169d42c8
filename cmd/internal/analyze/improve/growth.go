package improve

import (
	"cmp"
	"context"
	"math"
	"slices"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/summary"
	"nines/model"
)

// This file changes the number of replicas that a fix adds. A fix grows a group to its next useful size, which may be more
// than a goal needs. Without repair, it gains far less than a nine, so a plan for a time to failure may need it several times.

// maxGrowthRounds limits the further searches for one plan.
const maxGrowthRounds = 8

// findGrowing is like Find. While the goal is out of reach, it searches again, and lets the group that causes most of the
// remaining loss grow further. It returns the first plan unless a later one reaches the goal.
func findGrowing(ctx context.Context, target string, opts Options) (*model.Plan, error) {
	first, err := Find(ctx, target, opts)
	if err != nil || first.Partial || !isOutOfReach(first) {
		return first, err
	}
	ctx, cancel := answer.HalfTime(ctx) // The first plan must not be lost.
	defer cancel()
	opts.repeats = map[model.Pos]int{}
	plan := first
	for round := range maxGrowthRounds {
		group, found := groupToGrow(plan, opts)
		if !found {
			break
		}
		opts.repeats[group]++
		next, err := Find(ctx, target, opts)
		if err != nil || next.Partial {
			break
		}
		if next.Reached {
			next.Proven = false // Other sizes were not tried.
			for i := range next.Steps {
				next.Steps[i].Needed = false
			}
			return next, nil
		}
		// One round can gain more than the last, if several groups take turns.
		rounds := 2 * (maxGrowthRounds - 1 - round)
		if !isOutOfReach(next) || !summary.MayReach(plan.After.Value, next.After.Value, opts.Allowed, rounds) {
			break
		}
		plan = next
	}
	return first, nil
}

// groupToGrow returns the position of the group with the largest remaining loss, among those that a plan enlarges.
func groupToGrow(plan *model.Plan, opts Options) (group model.Pos, found bool) {
	largest := 0.0
	for _, step := range plan.Steps {
		share := summary.ShareLeftIn(plan, step.Improvement)
		if share > largest && share >= summary.LargeShare && raisesCount(step.Improvement, opts) {
			largest = share
			group = step.Subject.Pos
		}
	}
	return group, largest > 0
}

// raisesCount reports whether a fix does nothing but raise the number of replicas in the group of its subject.
func raisesCount(fix model.Improvement, opts Options) bool {
	return fix.Change.Adds() && slices.Equal(fix.Edits, opts.Rater.Text.Grow([]model.Pos{fix.Subject.Pos}, replicasAdded(fix)))
}

func replicasAdded(fix model.Improvement) int {
	if fix.Change == model.TwoMore {
		return cmp.Or(fix.Added, 2)
	}
	return 1
}

// repeated returns a fix that is made as often as the options ask. If that is more than once, the result is not rated.
func (p *planner) repeated(fix model.Improvement) model.Improvement {
	repeats := p.opts.repeats[fix.Subject.Pos]
	if repeats == 0 || !raisesCount(fix, p.opts) {
		return fix
	}
	grown := withReplicas(p.opts.Rater, fix, []model.Pos{fix.Subject.Pos}, (1+repeats)*replicasAdded(fix))
	grown.Where = ""
	grown.InEachCopy = false
	grown.Saved = math.NaN()
	if len(grown.Edits) != len(fix.Edits) { // They would raise a quorum too.
		return fix
	}
	return grown
}

// grownGroups returns the positions of the groups that a fix enlarges. It is nil if the fix makes other edits too.
func grownGroups(text answer.Text, fix model.Improvement) (groups []model.Pos) {
	isForeign := func(e model.Edit) bool { return !slices.Contains(fix.Edits, e) }
	for _, e := range lists.UniqueBy(fix.Affects, func(e model.Event) model.Pos { return e.Pos }) {
		if edits := text.Grow([]model.Pos{e.Pos}, replicasAdded(fix)); edits != nil && !slices.ContainsFunc(edits, isForeign) {
			groups = append(groups, e.Pos)
		}
	}
	if len(text.Grow(groups, replicasAdded(fix))) != len(fix.Edits) {
		return nil
	}
	return groups
}

// withReplicas returns a version of fix that adds count replicas to each of its groups. It keeps the old effect.
func withReplicas(rater *answer.Rater, fix model.Improvement, groups []model.Pos, count int) model.Improvement {
	fix.Edits = rater.Text.Grow(groups, count)
	fix.RaisesQuorum = fix.RaisesQuorum && count > 1
	fix.Change = model.OneMore
	fix.Added = 0
	if count == 1 && len(groups) == 1 && rater.Load(fix.Edits) == nil { // The quorums of a store would no longer overlap.
		fix.Edits, fix.RaisedQuorum = rater.Text.AddCopy(groups[0])
	}
	fix.AddsSpare = len(groups) == 1 && !fix.RaisesQuorum && summary.AddsSpare(rater.System, fix)
	if count > 1 {
		fix.Change = model.TwoMore
		fix.Added = count
	}
	return fix
}
