package improve

import (
	"context"
	"slices"
	"strings"

	"nines/cmd/internal/analyze/answer"
	"nines/model"
)

// A requirementCheck finds out whether changes to a model break any of its requirements.
type requirementCheck struct {
	sys       *model.System // the model without changes
	engines   answer.Engines
	metBefore map[int]bool // caches whether sys meets each requirement, by the requirement's index
	keepsAll  map[set]bool // whether a set of changes breaks no requirement
	obstacles []string     // the first requirements that broken has returned

	isSafe func(*model.Requirement) bool // says which requirements of sys no plan can break; may be nil

	staysMissed func(changed *model.System, i int) bool // see Missed; may be nil
}

// Broken returns the requirements that the model of rater meets, but would miss with the given edits. It looks only at
// those for which isCandidate is true. Requirements that a short calculation leaves undecided do not count.
func Broken(
	ctx context.Context, rater *answer.Rater, edits []model.Edit, isCandidate func(*model.Requirement) bool,
) []string {
	c, changed := quickCheck(rater, edits, isCandidate)
	if changed == nil {
		return nil
	}
	return c.broken(ctx, changed)
}

// Missed is like Broken, but also returns the requirements that are missed without the edits. staysMissed decides on
// those that its quick check leaves open, by their index in the changed system. It may be nil.
func Missed(
	ctx context.Context, rater *answer.Rater, edits []model.Edit, isCandidate func(*model.Requirement) bool,
	staysMissed func(changed *model.System, i int) bool,
) []string {
	c, changed := quickCheck(rater, edits, isCandidate)
	if changed == nil {
		return nil
	}
	c.staysMissed = staysMissed
	var texts []string
	for _, i := range c.missed(ctx, changed) {
		texts = append(texts, textOf(&changed.Requirements[i]))
	}
	return texts
}

// quickCheck returns a check of some requirements, and the model with the edits. That is nil if there is nothing to
// check.
func quickCheck(
	rater *answer.Rater, edits []model.Edit, isCandidate func(*model.Requirement) bool,
) (*requirementCheck, *model.System) {
	if !slices.ContainsFunc(answer.Requirements(rater.System, nil), isCandidate) {
		return nil, nil
	}
	changed := rater.Load(edits)
	if changed == nil || len(changed.Requirements) != len(rater.System.Requirements) {
		return nil, nil
	}
	return &requirementCheck{
		sys:       rater.System,
		engines:   rater.Engines.For(answer.Trial),
		metBefore: map[int]bool{},
		isSafe:    func(q *model.Requirement) bool { return !isCandidate(q) },
	}, changed
}

// textOf returns the source text of a requirement, without the leading "require".
func textOf(q *model.Requirement) string { return strings.TrimPrefix(q.Text, "require ") }

// broken returns the requirements that the original system meets and the changed system misses. Each is returned as
// its source text, without the leading "require". Undecided requirements do not count.
func (c *requirementCheck) broken(ctx context.Context, changed *model.System) []string {
	var broken []string
	for _, i := range c.missed(ctx, changed) {
		if c.wasMet(ctx, i) {
			broken = append(broken, textOf(&changed.Requirements[i]))
		}
	}
	if c.obstacles == nil {
		c.obstacles = broken
	}
	return broken
}

// missed returns the indexes of the requirements that the changed system misses, apart from those that are safe.
func (c *requirementCheck) missed(ctx context.Context, changed *model.System) []int {
	var requirements []*model.Requirement
	var indexes []int // A requirement has the same index in both systems.
	for i := range changed.Requirements {
		if c.isSafe == nil || !c.isSafe(&c.sys.Requirements[i]) {
			requirements = append(requirements, &changed.Requirements[i])
			indexes = append(indexes, i)
		}
	}
	var missed []int
	for k, status := range c.engines.Statuses(ctx, changed, requirements...) {
		if status == model.Fail || status == model.Undecided && c.staysMissed != nil && c.staysMissed(changed, indexes[k]) {
			missed = append(missed, indexes[k])
		}
	}
	return missed
}

// wasMet reports whether the model without changes meets its requirement with the index i. It caches the result.
func (c *requirementCheck) wasMet(ctx context.Context, i int) bool {
	met, known := c.metBefore[i]
	if !known {
		statuses := c.engines.Statuses(ctx, c.sys, &c.sys.Requirements[i])
		met = statuses[0] == model.Pass
		c.metBefore[i] = met
	}
	return met
}
