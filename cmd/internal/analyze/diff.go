package analyze

import (
	"context"
	"reflect"
	"slices"

	"nines/cmd/internal/analyze/uncertainty"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// A Version holds what a comparison needs to know about one version of a model.
type Version struct {
	*Analyzer
	Decision      *Decision              // if Decision.Invalid is set, the fields below are empty
	Results       []model.Result         // all measures of the selected targets
	SimulatedMTTF map[string]model.Value // by main service; replaces a missing or imprecise MTTF in Results
	Explanations  []model.Explanation    // the minimal cut sets: combinations of failures that cause an outage
	Outlined      []string               // the targets whose cut sets were sought; Explanations may lack some

	decideOptions DecideOptions
}

// maxComparedCuts is the number of minimal cut sets of each target that are compared.
const maxComparedCuts = 1000

// EvaluateVersion decides the requirements of one side of a comparison, and finds its measures and cut sets. If the
// solver finds the model invalid, the version has only its Analyzer and Decision, and the error is nil.
func (a *Analyzer) EvaluateVersion(ctx context.Context, opts DecideOptions) (*Version, error) {
	decision, err := a.Decide(ctx, opts)
	if err != nil {
		return nil, err
	}
	v := &Version{Analyzer: a, Decision: decision, decideOptions: opts}
	if decision.Invalid != nil {
		return v, nil
	}
	a.Progress().Begin("comparing")
	found, err := a.Results(ctx, Question{Targets: a.Targets})
	if err != nil {
		return nil, err
	}
	v.Results = found.Results
	if !a.FaultTree {
		// An error only leaves the time to failure out. It must not change the outcome of the comparison.
		v.SimulatedMTTF, _ = a.SimulateMTTF(ctx, v.Results, a.Headline())
	}
	v.Outlined = outlinedTargets(a.System, a.Targets)
	if opts.Before != nil { // A new system must not hide the services that were compared so far.
		for _, name := range outlinedTargets(opts.Before, a.Targets) {
			v.Outlined = append(v.Outlined, Counterparts(name, a.System.Targets)...)
		}
		v.Outlined = lists.Unique(v.Outlined)
	}
	cutSets, err := a.explanations(ctx, v.Outlined, details{cuts: maxComparedCuts, cutsOnly: true})
	if err != nil {
		return nil, err
	}
	v.Explanations = cutSets.List
	return v, nil
}

// outlinedTargets returns the names of the targets whose cut sets are compared. These are the main targets, and those
// with a requirement that no main target has as a hard dependency.
func outlinedTargets(sys *model.System, selected []string) []string {
	names := slices.Clone(MainTargets(sys, selected))
	if selected != nil {
		return names
	}
	var nodes []int
	for _, t := range sys.Targets {
		if slices.Contains(names, t.Name) {
			nodes = append(nodes, t.Node)
		}
	}
	covered := sys.Hard().Below(nodes...)
	for _, q := range sys.Requirements {
		if t := sys.Targets[q.Target]; !covered[t.Node] && t.Over == 0 {
			names = append(names, t.Name)
		}
	}
	return lists.Unique(names)
}

// ValueOf returns the most precise value of a measure for the named target, which may be +Inf. If there is none, open
// reports whether the value exists but could not be calculated.
func (v *Version) ValueOf(target string, m model.Measure) (value *model.Value, open bool) {
	if simulated, found := v.SimulatedMTTF[target]; found && m == model.MTTF {
		return &simulated, false
	}
	r := resultOf(v.Results, target)
	if r == nil {
		return nil, true
	}
	if found, known := r.Find(m); known {
		return &found, false
	}
	// A requirement knows which missing measures are infinite.
	q := model.Requirement{Measure: m, Window: model.Year}
	if infinite := q.Judge(r).Value; infinite != nil {
		return infinite, false
	}
	absence := r.AbsenceOf(m)
	return nil, absence != nil && (absence.Open || absence.Reason == model.NoOutageSeen)
}

// A VersionComparison holds what can be known only from both versions of a model.
type VersionComparison struct {
	Requirements []RequirementChange
	WithRemoved  *model.System // the system that the verdicts on removed requirements refer to
	Differences  []Difference  // nil unless the versions differ in nothing but their numbers
	Ranges       []ChangeRange
}

// Compare matches the requirements of two versions, and judges the new version by those that it has removed. edited
// says whether any statement has changed. before is nil if the model is new.
func Compare(ctx context.Context, before, after *Version, edited bool) (*VersionComparison, error) {
	c := &VersionComparison{}
	if before == nil {
		c.Requirements, c.WithRemoved = matchRequirements(&Version{Decision: &Decision{}}, after)
		return c, nil
	}
	c.Requirements, c.WithRemoved = matchRequirements(before, after)
	if err := c.judgeRemoved(ctx, after); err != nil {
		return nil, err
	}
	c.Ranges = changeRanges(ctx, before, after)
	if edited {
		c.Differences = differences(ctx, before, after)
	}
	sideOf := func(v *model.Verdict, sys *model.System, results []model.Result) side {
		return side{verdict: v, target: &sys.Targets[v.Requirement.Target], results: results}
	}
	for i := range c.Requirements {
		change := &c.Requirements[i]
		if change.Before == model.None || (change.After == model.None && change.IfKept == nil) {
			continue
		}
		was := sideOf(&before.Decision.Verdicts[change.Before], before.System, before.Results)
		var is side
		if change.IfKept != nil {
			is = sideOf(change.IfKept, c.WithRemoved, after.Results)
		} else {
			is = sideOf(&after.Decision.Verdicts[change.After], after.System, after.Results)
		}
		if was.verdict.Status != model.Pass && is.verdict.Status != model.Pass {
			worse, known := worsens(was, is, c.Differences)
			change.Worse = worse
			change.MaybeWorse = !known && (edited || !reflect.DeepEqual(was.verdict.Value, is.verdict.Value))
		}
	}
	return c, nil
}

// judgeRemoved decides the requirements of c.WithRemoved with the same effort as those of the new version, and records
// the verdicts in c.Requirements. It does not look for fixes, because the model file lacks these requirements.
func (c *VersionComparison) judgeRemoved(ctx context.Context, after *Version) error {
	var changes []*RequirementChange
	var requirements []*model.Requirement
	for i := range c.Requirements {
		if change := &c.Requirements[i]; change.kept != nil {
			changes = append(changes, change)
			requirements = append(requirements, &c.WithRemoved.Requirements[len(requirements)])
		}
	}
	if requirements == nil {
		return nil
	}
	m := *after.Model
	m.System = c.WithRemoved
	restated := &Analyzer{Model: &m, Options: after.Options}
	restated.Targets = nil
	opts := after.decideOptions
	opts.NoFixes = true
	found, err := restated.decide(ctx, requirements, opts)
	if err == nil && found.Invalid != nil {
		err = model.ErrUnsettled
	}
	if err != nil {
		return err
	}
	for i, change := range changes {
		change.IfKept = &found.Verdicts[i]
	}
	return nil
}

// A ChangeRange is the likely range of the change in a target's downtime, in seconds per year.
type ChangeRange struct {
	Target string
	Range  *model.Range
}

// changeRanges evaluates both versions for the same samples of the uncertain params. For each target, it returns the
// likely range of the change in downtime, which holds the middle 90 % of the samples.
//
// It leaves out a target that is new, or whose downtime is unknown or has only wide bounds in some sample. It returns
// nil if no param has a range, or if sampling is slow or fails.
func changeRanges(ctx context.Context, before, after *Version) []ChangeRange {
	params := uncertainty.Params(before.System, after.System)
	if params == nil || !uncertainty.Quick(before.System) || !uncertainty.Quick(after.System) {
		return nil
	}
	choices := uncertainty.Choices(params) // Each choice is one sample, with a value for every param.
	q := Question{Targets: after.Targets}
	oldSamples, err := before.evaluateSamples(ctx, q, choices)
	if err != nil {
		return nil
	}
	newSamples, err := after.evaluateSamples(ctx, q, choices)
	if err != nil {
		return nil
	}
	// Drop the values for which the solver has only wide bounds.
	removeLoose(oldSamples)
	removeLoose(newSamples)

	// Each sample lists its targets in the same order, so the first sample gives their indexes.
	var ranges []ChangeRange
	for newIndex, r := range newSamples[0] {
		oldIndex := slices.IndexFunc(oldSamples[0], func(old model.Result) bool { return old.Target.Name == r.Target.Name })
		if oldIndex < 0 {
			continue
		}
		if changes, known := downtimeChanges(oldSamples, newSamples, oldIndex, newIndex); known {
			ranges = append(ranges, ChangeRange{Target: r.Target.Name, Range: uncertainty.RangeOf(changes)})
		}
	}
	return ranges
}

// downtimeChanges returns the new downtime of one target minus its old downtime, for each sample. The target has the
// index oldIndex in each old sample, and newIndex in each new one. known is false if any sample lacks its downtime.
func downtimeChanges(oldSamples, newSamples [][]model.Result, oldIndex, newIndex int) (changes []float64, known bool) {
	for sample := range newSamples {
		was, wasKnown := oldSamples[sample][oldIndex].Find(model.Downtime)
		is, isKnown := newSamples[sample][newIndex].Find(model.Downtime)
		if !wasKnown || !isKnown {
			return nil, false
		}
		changes = append(changes, is.Value-was.Value)
	}
	return changes, true
}

// A Difference is the simulated change in a target's unavailability.
type Difference struct {
	Target string
	Change model.Estimate
}

// differences estimates the change of each target that is simulated in both versions. Both simulations use the same
// random numbers, so that most of their noise cancels out. That works only if the versions have the same structure and
// differ only in numeric values. Otherwise the result is nil. A target whose simulation fails is left out.
func differences(ctx context.Context, before, after *Version) []Difference {
	var names []string
	for i := range after.Results {
		r := &after.Results[i]
		if isSimulated(r) && isSimulated(resultOf(before.Results, r.Target.Name)) {
			names = append(names, r.Target.Name)
		}
	}
	var found []Difference
	for _, name := range names {
		change, err := after.engines().Difference(ctx, before.System, after.System, name, len(names))
		if err == nil {
			found = append(found, Difference{Target: name, Change: change})
		}
	}
	return found
}

// isSimulated reports whether r has a simulated unavailability. r may be nil.
func isSimulated(r *model.Result) bool {
	if r == nil {
		return false
	}
	unavailability, _ := r.Find(model.Unavailability)
	return unavailability.Method == model.Simulated
}
