package judge

import (
	"slices"

	"nines/cmd/internal/words/lists"
	"nines/model"
)

// A WholePlan is a set of changes with which a model meets all its requirements, or else comes closest.
type WholePlan struct {
	// Status is the outcome of `nines check` with the changes. It is also model.Fail if they lower a failure rate.
	Status  model.Status
	Changes []PlannedChange // the least effort first
	Priced  bool            // the model has prices, and so each change has a Cost

	// Effects has the same changes as the steps of plans, each of which rates them by one limit on downtime or outages.
	Effects []model.Plan

	// Remainders has such a plan for each of those limits that stays missed, with the causes that are Left. Its steps
	// lower no failure rate.
	Remainders []model.Plan

	MeetsGoals    bool // the plan does what was asked for, and may be saved, even if Status is model.Fail
	IsStopped     bool // the search was cut short, so a longer one may find a smaller or a better plan
	IsUnconfirmed bool // it was interrupted, so the changes are those found so far, and After has only quick verdicts
	EditsUsedFile bool // so the model cannot be saved as one file

	System        *model.System   // the model with the changes
	Before, After []model.Verdict // on each selected requirement, without and with the changes
	Feasible      []model.Verdict // like After, but without the changes that lower a failure rate
	Implied       []model.Verdict // undecided, on requirements that only another reading has, such as an `sla`

	Obstacles    []RejectedPlan // if the search fails
	StillMissed  []string       // the requirements that the plan is not for, and that are missed with and without it
	MayStillMiss []string       // others of that kind, which are undecided with it
	HasInvalid   bool           // a requirement has an error, so `nines check` fails with any plan
}

// A RejectedPlan says why the search has rejected a plan that meets one more requirement.
type RejectedPlan struct {
	Meets  string   // that requirement
	Misses []string // the others that the plan would miss
	Kept   []string // the names in --keep that it would change

	System *model.System // the model with that plan
}

// A PlannedChange is one change of a WholePlan.
type PlannedChange struct {
	model.Step
	NeededFor []*model.Requirement // those that no plan that was tried meets without it
}

// Fix returns the change without its cost.
func (c PlannedChange) Fix() model.Improvement { return c.Improvement }

// A Likeness is the same for changes of one kind and size, which differ only in what they are made to.
type Likeness struct {
	change                     model.Change
	parts, added               int
	where, cause, mode         string
	what, from, to             string // of a number that moves
	tolerates, stepTime        float64
	isOwn, hasStorm, addsSpare bool
}

// LikenessOf returns the likeness of a change. It has none if it lists several subjects, or has numbers or settings for each.
func LikenessOf(fix model.Improvement) (_ Likeness, ok bool) {
	like := Likeness{
		change:    fix.Change,
		parts:     fix.Parts,
		added:     fix.Added,
		where:     fix.Where,
		cause:     fix.Subject.Cause,
		mode:      fix.Subject.Detail,
		tolerates: fix.Tolerates,
		stepTime:  fix.StepTime,
		isOwn:     fix.IsOwn,
		hasStorm:  fix.Storm != "",
		addsSpare: fix.AddsSpare,
	}
	isSingle := fix.Subject.Name != "" && fix.Names == nil && fix.Subjects == nil
	if m := fix.Move; m != nil {
		if fix.Change != model.OneMore && fix.Change != model.TwoMore { // For replicas, What names their component.
			like.what = m.What
		}
		like.mode = m.Mode
		like.from = m.FromWords
		like.to = m.ToWords
		isSingle = len(m.Owners) == 1
	}
	hasDetails := fix.Change == model.Adopt || fix.Capacities != nil || fix.Settings() != nil || fix.Spares != nil ||
		fix.NeedsReplication || fix.RaisesQuorum || fix.RaisedQuorum != ""
	return like, isSingle && !hasDetails
}

// ChangesOf returns the steps of a plan as changes.
func ChangesOf(p *model.Plan) (changes []PlannedChange) {
	for _, step := range p.Steps {
		changes = append(changes, PlannedChange{Step: step})
	}
	return changes
}

// Steps returns the changes as the steps of a plan.
func (p *WholePlan) Steps() (steps []model.Step) {
	for _, c := range p.Changes {
		steps = append(steps, c.Step)
	}
	return steps
}

// Edits returns the edits of all changes, each once.
func (p *WholePlan) Edits() []model.Edit { return (&model.Plan{Steps: p.Steps()}).Edits() }

// Blocking returns the requirements and the kept names of all obstacles.
func (p *WholePlan) Blocking() (requirements, kept []string) {
	for _, o := range p.Obstacles {
		requirements = append(requirements, o.Misses...)
		kept = append(kept, o.Kept...)
	}
	return lists.Unique(requirements), lists.Unique(kept)
}

// LowersRate reports whether c lowers a failure rate.
func (c PlannedChange) LowersRate() bool { return c.Move != nil && c.Move.LowersRate }

// LowersRates reports whether some change lowers a failure rate.
func (p *WholePlan) LowersRates() bool {
	return slices.ContainsFunc(p.Changes, PlannedChange.LowersRate)
}

// VerdictWorsens reports whether a requirement that is met or undecided gets a worse verdict. No plan may bring that about.
func VerdictWorsens(before, after model.Status) bool {
	return before == model.Pass && after != model.Pass || before == model.Undecided && after == model.Fail
}

// BreaksSome reports whether the changes worsen the verdict on a requirement.
func (p *WholePlan) BreaksSome() bool {
	for i, before := range p.Before {
		if VerdictWorsens(before.Status, p.After[i].Status) {
			return true
		}
	}
	return false
}

// NeedsProvider reports whether some change takes a second provider.
func (p *WholePlan) NeedsProvider() bool {
	return slices.ContainsFunc(p.Changes, func(c PlannedChange) bool { return NeedsProvider(c.Improvement) })
}

// IsFound reports whether the model misses no requirement with the changes.
func (p *WholePlan) IsFound() bool { return p != nil && p.Status != model.Fail }

// IsPurchase reports whether a change costs money every month, whether or not the model gives the price.
func (c PlannedChange) IsPurchase() bool {
	return c.Change.Adds() || slices.Contains([]model.Change{model.CopyEach, model.Capacity, model.AddSite, model.AllHours}, c.Change)
}
