package analyze

import (
	"cmp"
	"context"
	"slices"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/analyze/improve"
	"nines/cmd/internal/analyze/pitfall"
	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// DefaultCuts is the usual number of minimal cut sets to list. A cut set is a combination of failures that causes an
// outage.
const DefaultCuts = 5

// maxAlikeCuts is the number of similar cut sets that may share one row of the list.
const maxAlikeCuts = 40

// ExplainOptions control Explain.
type ExplainOptions struct {
	Cuts  int // the number of minimal cut sets to list; with 0 they are only counted
	Order int // the most failures in a cut set; 0 means no limit
	Paths int // the number of minimal path sets to list: sets of components that keep the service up

	AllFixes   bool // also rate the fixes that save too little for the usual list
	Importance bool // Explain simulates the importance measures that the solver does not find

	Targets []string // the services and systems to explain; nil leaves the choice to the Analyzer

	Advised []string // the explained targets that get fixes; nil means all

	// DowntimeFixes rates the fixes by the downtime too where the story names another loss, as programs expect.
	DowntimeFixes bool

	// A report begins with a summary of the main services, which [Analyzer.Headline] returns.
	NoSummary    bool // leave out the measures that only the summary needs, such as the time to failure
	HeadlineOnly bool // explain only the selected services or the lead, and list the others in Explained.Helpers
	SummarizeAll bool // calculate the measures of the summary for all explained services, not only the main ones

	lead string // a service to explain besides the usual ones
}

// Explained holds the causes of downtime of some services and systems, and the fixes for them.
type Explained struct {
	Explanations []model.Explanation
	Results      []model.Result     // the result of each explanation, without the simulated time to failure
	Notes        []model.Diagnostic // the warnings and notes about the explanations
	Verdicts     []model.Verdict    // on the `survives` requirements, which name failures that a service must tolerate
	Simulation   *Simulation        // nil if the solver explained everything
	Helpers      []string           // the services that are not explained, such as those that are only dependencies
	Wanted       int                // the number of targets that should have an explanation

	Focused map[string]*judge.Focused // by service, for those whose causes and fixes are not about the downtime
	Lead    string                    // the service that leads, if Focused is not empty

	// The remaining fields are set only if there is a summary.
	Chosen        []string // the headline services, which the summary is about
	Story         summary.Story
	SimulatedMTTF map[string]model.Value // by the name of the service; these are in Explanations too
}

// Explain calculates what `nines explain` shows. It finds the causes, cut sets and fixes with Causes, and adds the
// effect of uncertain params. Unless opts.NoSummary is set, it also adds the values for a summary, such as the time to
// failure.
func (a *Analyzer) Explain(ctx context.Context, opts ExplainOptions) (*Explained, error) {
	a.Progress().Begin("explaining")
	chosen := a.Headline()
	if opts.HeadlineOnly && !a.FaultTree && len(chosen) > 0 {
		chosen = a.evaluateLead(ctx)
		opts.Targets = chosen
	} else if usual, _ := a.ExplainedTargets(); opts.Targets == nil && !includes(usual, a.Services()) {
		subjects, _ := a.Subjects(ctx, nil) // Causes reports any error.
		opts.lead = subjects.Lead
	}
	e, err := a.Causes(ctx, opts)
	if err != nil {
		return nil, err
	}
	if opts.Importance {
		if err := a.addImportance(ctx, e.Explanations); err != nil {
			return nil, err
		}
	}
	e.Notes = append(e.Notes, a.AddUncertainty(ctx, e, !opts.HeadlineOnly)...)
	if !opts.NoSummary {
		e.Chosen = chosen
		if err := a.summarizeExplained(ctx, e, opts.SummarizeAll); err != nil {
			return nil, err
		}
		half, cancel := answer.HalfTime(ctx)
		defer cancel()
		a.addLevers(half, &e.Story)
		e.Notes = append(e.Notes, a.Caveats(ctx)...)
	}
	return e, nil
}

// evaluateLead returns the selected services, or else the one that leads. It calculates their results once for both the
// causes and the summary. Those steps report any error, if the calculation fails again.
func (a *Analyzer) evaluateLead(ctx context.Context) []string {
	half, cancel := answer.HalfTime(ctx)
	defer cancel()
	q := Question{Targets: a.Targets, Brief: true, Causes: true, Simulating: a.lazySimulationProgress(noPrecisionGoal)}
	if len(a.Targets) > 0 {
		_, _ = a.Results(half, q)
		return a.Targets
	}
	first := a.storyOf(nil, nil).Lead
	q.Targets = lists.Unique(append(summary.Contenders(a.System, nil), first))
	found, err := a.Results(half, q)
	if err != nil {
		return []string{first}
	}
	subjects, _ := a.Subjects(half, found.Results)
	return []string{subjects.Lead}
}

// Causes is the first step of Explain. It finds the causes of downtime, cut sets and fixes of each service or system to
// explain. Those with a requirement come first. It also decides the `survives` requirements on the selected services
// and systems. It adds no uncertainty and no summary.
func (a *Analyzer) Causes(ctx context.Context, opts ExplainOptions) (*Explained, error) {
	names, helpers := a.ExplainedTargets()
	switch {
	case opts.HeadlineOnly:
		chosen := opts.Targets
		if chosen == nil {
			chosen = a.Headline()
		}
		_, helpers = partition(slices.Concat(names, helpers), chosen)
		helpers = slices.DeleteFunc(helpers, func(name string) bool { return judge.IsComponent(a.System, name) })
		names = chosen
	case opts.Targets != nil:
		names = opts.Targets
		helpers = nil
	case opts.lead != "":
		names = lists.Unique(append(names, opts.lead))
	}
	wanted := details{cuts: opts.Cuts, order: opts.Order, paths: opts.Paths, fixes: true, distributions: true}
	wanted.allFixes = opts.AllFixes
	wanted.scenarios = true
	wanted.softenings = !opts.HeadlineOnly // a summary does not show them
	wanted.causesSuffice = opts.HeadlineOnly
	found, focused, err := a.explanationsWithFocus(ctx, names, opts, wanted)
	if err != nil {
		return nil, err
	}
	explanations := found.List
	for i := range explanations {
		answer.DrillDomains(ctx, a.System, &explanations[i])
	}
	ranks := a.explanationRanks()
	slices.SortStableFunc(explanations, func(x, y model.Explanation) int {
		return ranks[x.Target.Name] - ranks[y.Target.Name]
	})
	e := &Explained{
		Explanations: explanations,
		Results:      resultsOf(explanations),
		Notes:        slices.Clone(found.Notes),
		Helpers:      helpers,
		Wanted:       len(names),
		Focused:      map[string]*judge.Focused{},
	}
	if len(focused) > 0 {
		story, _ := a.Story(ctx) // The focuses have come from it.
		e.Lead = story.Lead
	}
	for i := range explanations {
		downtime := &explanations[i]
		name := downtime.Target.Name
		switch x := focused[name]; {
		case x == nil:
		case opts.Advised == nil || slices.Contains(opts.Advised, name):
			e.Focused[name] = a.WithFixes(ctx, x, downtime)
		default:
			e.Focused[name] = x.Beside(downtime)
		}
	}
	if found.Simulation != nil {
		e.Simulation = a.DescribeSimulation(ctx, found.Simulation, answer.Confidence)
	}
	if !a.FaultTree {
		e.Notes = append(e.Notes, pitfall.Independence(a.System, e.Results)...)
	}
	e.Verdicts, err = a.survivalVerdicts(ctx)
	if err != nil {
		return nil, err
	}
	return e, nil
}

// explanationsWithFocus explains the downtime of the named targets, and finds the causes of the other losses that the
// story names. Only the advised targets get distributions, and fixes unless they have another loss.
func (a *Analyzer) explanationsWithFocus(
	ctx context.Context, names []string, opts ExplainOptions, d details,
) (found *answer.Explanations, focused map[string]*judge.Focused, err error) {
	if !opts.DowntimeFixes {
		if focused, err = a.focusedAll(ctx, names); err != nil {
			return nil, nil, err
		}
	}
	detailsOf := func(name string) details {
		own := details{cuts: d.cuts, order: d.order, paths: d.paths}
		switch {
		case opts.Advised != nil && !slices.Contains(opts.Advised, name):
		case focused[name] != nil:
			own.distributions = d.distributions
			own.causesSuffice = d.causesSuffice
		default:
			own = d
		}
		return own
	}
	if names == nil { // All targets are explained then.
		found, err = a.explanations(ctx, nil, d)
		return found, nil, err
	}
	found = &answer.Explanations{}
	for _, alike := range slices.Backward(lists.Group(names, detailsOf)) {
		more, err := a.explanations(ctx, alike, detailsOf(alike[0]))
		if err != nil {
			return nil, nil, err
		}
		found = joinExplanations(more, found)
	}
	if opts.DowntimeFixes {
		focused, err = a.focusedAll(ctx, names)
	}
	return found, focused, err
}

// joinExplanations returns the explanations of first and of rest, with each note once.
func joinExplanations(first, rest *answer.Explanations) *answer.Explanations {
	notes := slices.Clone(first.Notes)
	for _, note := range rest.Notes {
		if !slices.ContainsFunc(notes, func(known model.Diagnostic) bool { return known.Summary == note.Summary }) {
			notes = append(notes, note)
		}
	}
	return &answer.Explanations{
		List:       slices.Concat(first.List, rest.List),
		Notes:      notes,
		Simulation: cmp.Or(first.Simulation, rest.Simulation),
	}
}

// Overview explains the named services and systems as far as a picture needs: their causes of downtime and their single
// points of failure. The explanations are in the order of the names.
func (a *Analyzer) Overview(ctx context.Context, names []string) (list []model.Explanation, _ error) {
	found := &answer.Explanations{}
	if lacking := lists.Filter(names, func(name string) bool { return a.anyExplanation(name) == nil }); lacking != nil {
		var err error
		if found, err = a.explanations(ctx, lacking, details{order: 1}); err != nil {
			return nil, err
		}
	}
	for _, name := range names {
		if x := a.anyExplanation(name); x != nil {
			list = append(list, *x)
		} else { // Work that was cut short is not remembered.
			list = append(list, explanationsOf(found.List, []string{name})...)
		}
	}
	return list, nil
}

// Fixes returns an explanation of the loss that the story names for one service or system. It has rated fixes, but no
// cut sets of several failures. It is nil if there is none.
func (a *Analyzer) Fixes(ctx context.Context, name string) (*judge.Focused, error) {
	x, err := a.Focused(ctx, name)
	if err != nil {
		return nil, err
	}
	if x != nil {
		list, err := a.Overview(ctx, []string{name})
		if list == nil {
			return nil, err
		}
		return a.WithFixes(ctx, x, &list[0]), nil
	}
	found, err := a.explanations(ctx, []string{name}, details{order: 1, fixes: true})
	if err != nil || found.List == nil {
		return nil, err
	}
	return &judge.Focused{Explanation: found.List[0]}, nil
}

// BestFixes returns up to limit fixes of x that can be made together, and the availability with all of them, or the
// measure of the focus of x. The value is nil if it is unknown.
func (a *Analyzer) BestFixes(
	ctx context.Context, x *judge.Focused, limit int,
) ([]model.Improvement, *model.Value, error) {
	fixes := improve.Best(&x.Explanation, limit)
	rater := a.rater(a.Editable(ctx))
	if rater != nil && x.Focus.IsSet() {
		rater = rater.Focused(x)
	}
	together, err := improve.Together(ctx, rater, &x.Explanation, fixes)
	a.release(outputs{target: x.Target, value: together})
	return fixes, together, err
}

// partition divides names into those that are in chosen and the others. Both keep their order.
func partition(names, chosen []string) (in, others []string) {
	for _, name := range names {
		if slices.Contains(chosen, name) {
			in = append(in, name)
		} else {
			others = append(others, name)
		}
	}
	return in, others
}

// survivalVerdicts decides the `survives` requirements without a time limit on the selected targets. If ctx ends, it
// returns the verdicts so far and no error, because the explanations are still worth showing.
func (a *Analyzer) survivalVerdicts(ctx context.Context) ([]model.Verdict, error) {
	var verdicts []model.Verdict
	for _, q := range a.Requirements() {
		if q.Survives == nil || q.IsObjective() {
			continue
		}
		v, err := a.engines().For(answer.Unlimited).Survives(ctx, a.System, q)
		if err != nil && ctx.Err() != nil {
			break
		}
		if err != nil {
			return nil, err
		}
		verdicts = append(verdicts, v)
	}
	return verdicts, nil
}

// resultsOf returns the result of each explanation.
func resultsOf(explanations []model.Explanation) []model.Result {
	var results []model.Result
	for _, x := range explanations {
		results = append(results, x.Result)
	}
	return results
}

// ExplainedTargets returns the names of the services and systems to explain. If the user has made a selection, names is
// that selection.
//
// Otherwise names has the model's systems or, if there are none, its services. A service that is a dependency of
// another and has no requirement goes into helpers instead. The services of a.Headline are always in names.
func (a *Analyzer) ExplainedTargets() (names, helpers []string) {
	if a.Targets != nil {
		return a.Targets, nil
	}
	sys := a.System
	candidates := judge.Recorded(sys, nil)
	headline := a.Expected()
	needed := sys.Needed() // by node: whether anything depends on it
	for i, t := range sys.Targets {
		if slices.Contains(headline, t.Name) {
			names = append(names, t.Name)
			continue
		}
		if !slices.Contains(candidates, t.Name) {
			continue
		}
		if t.Kind == model.ServiceTarget && needed[t.Node] && !hasRequirement(sys, i) {
			helpers = append(helpers, t.Name)
		} else {
			names = append(names, t.Name)
		}
	}
	ranks := a.explanationRanks()
	slices.SortStableFunc(names, func(x, y string) int { return ranks[x] - ranks[y] })
	return names, helpers
}

// hasRequirement reports whether the model has a requirement on the target with the given index.
func hasRequirement(sys *model.System, target int) bool {
	return slices.ContainsFunc(sys.Requirements, func(q model.Requirement) bool { return q.Target == target })
}

// The groups of targets in an explanation, in the order of the output.
const (
	systemWithRequirement = iota
	serviceWithRequirement
	otherSystem
	otherService
	mereDependency // a service without a requirement that something else depends on
	unrecorded     // see judge.Recorded
)

// explanationRanks returns the rank of each target in the output, by name. Targets with a requirement come first, and
// services that only serve as dependencies come last. Otherwise systems come before services.
func (a *Analyzer) explanationRanks() map[string]int {
	sys := a.System
	needed := sys.Needed()
	recorded := slices.Concat(a.Recorded(), judge.Watched(sys, a.Targets))
	ranks := map[string]int{}
	for i, t := range sys.Targets {
		isService := t.Kind == model.ServiceTarget
		required := hasRequirement(sys, i)
		var group int
		switch {
		case !slices.Contains(recorded, t.Name):
			group = unrecorded
		case required && !isService:
			group = systemWithRequirement
		case required:
			group = serviceWithRequirement
		case !isService:
			group = otherSystem
		case needed[t.Node]:
			group = mereDependency
		default:
			group = otherService
		}
		ranks[t.Name] = group*len(sys.Targets) + i // Within a group, the targets keep their order.
	}
	return ranks
}

// summarizeExplained prepares the summary of a report. It sets e.Story, and adds values such as the
// time to failure to the explanations of the chosen services. If all is set, it adds them to every explanation.
//
// It spends at most half of the time that ctx has left, and omits the values that are not ready by then. For a fault
// tree it does nothing.
func (a *Analyzer) summarizeExplained(ctx context.Context, e *Explained, all bool) error {
	if a.FaultTree {
		return nil
	}
	var summarized []*model.Result
	var names []string
	for i := range e.Explanations {
		x := &e.Explanations[i]
		if !all && !slices.Contains(e.Chosen, x.Target.Name) {
			continue
		}
		names = append(names, x.Target.Name)
		// A simulation that has found the time to failure may still leave the measures of a mission too imprecise.
		hasTimes := judge.IsSimulated(&x.Result) && answer.IsFinal(&x.Result, model.MTTF)
		if !hasTimes || judge.HasMission(a.System) || a.Timed() {
			summarized = append(summarized, &x.Result)
		}
	}
	half, cancel := answer.HalfTime(ctx)
	defer cancel()
	_, simulation, err := a.addTimes(half, summarized)
	if err != nil {
		return err
	}
	e.Results = resultsOf(e.Explanations)
	if e.Simulation == nil && simulation != nil {
		e.Simulation = a.DescribeSimulation(half, simulation, answer.Confidence)
	}

	e.SimulatedMTTF, err = a.SimulateMTTF(half, e.Results, names)
	if err != nil && half.Err() == nil {
		return err
	}
	for i := range e.Explanations {
		x := &e.Explanations[i]
		if mttf, found := e.SimulatedMTTF[x.Target.Name]; found {
			SetValue(&x.Result, mttf)
		}
	}
	e.Notes = append(e.Notes, a.AddSurvivalRanges(half, e.Results)...)
	e.Story, err = a.Story(half)
	if err == nil || !answer.IsLimit(err) && half.Err() == nil {
		return err
	}
	var undecided []model.Verdict
	for _, q := range a.Requirements() {
		undecided = append(undecided, model.Verdict{Requirement: q, Status: model.Undecided})
	}
	e.Story = a.storyOf(e.Results, undecided)
	return nil
}

// AddTimes adds to steady-state results the other measures of a summary, such as the time to failure. A limit or a
// timeout only leaves the values out. final reports whether more effort would change none of them.
func (a *Analyzer) AddTimes(ctx context.Context, results ...*model.Result) (final bool, err error) {
	final, _, err = a.addTimes(ctx, results)
	return final, err
}

// addTimes is like AddTimes, and also returns the simulation behind the values, or nil if there was none.
func (a *Analyzer) addTimes(
	ctx context.Context, results []*model.Result,
) (final bool, simulation *answer.Simulation, err error) {
	q := Question{At: a.At, Measures: []model.Measure{model.MTTF, model.MTTDL, model.DataLoss, model.Durability}}
	// Measures over a period matter if the system never reaches a steady state, or if the user has named a period.
	if judge.HasUnrepaired(a.System) || judge.HasMission(a.System) || a.Timed() {
		q.Measures = append(q.Measures, model.Reliability, model.IntervalAvailability)
	}
	for _, r := range results {
		q.Targets = append(q.Targets, r.Target.Name)
	}
	if q.Targets == nil {
		return true, nil, nil
	}
	q.Brief = true
	found := a.remembered(q)
	if found == nil {
		found, err = a.engines().Times(ctx, a.System, q)
	}
	if answer.IsLimit(err) || ctx.Err() != nil {
		return false, nil, nil
	}
	if err != nil {
		return false, nil, err
	}
	a.release(outputs{results: found.Results})
	final = true
	for _, r := range results {
		if more := judge.ResultOf(found.Results, r.Target.Name); more != nil {
			copyMeasures(r, more, q.Measures)
			r.MissionDurability = more.MissionDurability
		}
		for _, m := range q.Measures {
			v, known := r.Find(m)
			absence := r.AbsenceOf(m)
			if known && quantity.FormOf(v) != quantity.Plain || !known && absence != nil && absence.Open {
				final = false
			}
		}
	}
	return final, found.Simulation, nil
}

// SetValue adds v to a result, in place of any other value of its measure. Copies of the result are not affected.
func SetValue(r *model.Result, v model.Value) {
	others := slices.DeleteFunc(slices.Clone(r.Values), func(old model.Value) bool { return old.Measure == v.Measure })
	r.Values = append(others, v)
}

// copyMeasures copies the values of some measures from one result to another. If from lacks a measure, it copies the
// reason for that instead, unless to already has a value or a reason.
func copyMeasures(to, from *model.Result, measures []model.Measure) {
	for _, m := range measures {
		if v, known := from.Find(m); known {
			SetValue(to, v)
			continue
		}
		_, hasValue := to.Find(m)
		absence := from.AbsenceOf(m)
		if absence == nil || hasValue || to.AbsenceOf(m) != nil || !to.Target.Defines(m) {
			continue
		}
		reason := absence.Reason
		// A reason such as a timeout says that the whole result is missing. In the destination only m is missing,
		// so use a reason that applies to a single measure.
		if wholeResultMissing := absence.Limit; wholeResultMissing {
			reason = model.TooManyStates
		}
		// Clip makes append copy the slice, which other copies of the result may share.
		to.Absent = append(slices.Clip(to.Absent), reason.Absence([]model.Measure{m}, absence.Subjects...))
	}
}
