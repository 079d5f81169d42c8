package answer

import (
	"context"
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic"
	"nines/montecarlo"
)

// This file rates fixes: it finds how much downtime each one saves. It handles the fixes that the solver left unrated,
// which are in the list Open of a [model.Explanation].

// Limits on rating the open fixes.
const (
	maxSimulatedFixes = 6       // for each service, not counting softenings
	maxSoftenings     = 2       // fixes that make a dependency optional or tolerate its short outages
	eventsPerFix      = 400_000 // about a tenth of a second
	wantedFixes       = 2       // with fewer helpful fixes, even unpromising ones are tried
	enoughFixes       = 3       // with this many helpful fixes, only ones that may be better are tried
	leastSaving       = 0.01    // share of the downtime below which a fix does not count as helping
	retryEventsFactor = 4       // multiplies the events when a fix is simulated again
	leastLikelySaving = 0.02    // share of the downtime below which a fix is not promising
	fixWorkDivisor    = 20      // the solver may spend Work divided by this on one fix
)

// CompleteFixes rates the most promising fixes in x.Open, and inserts them in order among the rated fixes of x. If too
// few fixes help, it looks for more in the structure of sys. x must explain a service or system of sys, and opts.Text
// must be the source of sys.
//
// It rates a fix with the solver if that is quick, and otherwise with a simulation that effort limits. If ctx ends, x
// keeps the fixes that were rated so far.
//
// It does nothing unless opts.Advise and opts.Text are set, and x has a steady-state downtime above zero.
func CompleteFixes(
	ctx context.Context, sys *model.System, x *model.Explanation, opts analytic.ExplainOptions, effort Effort,
) {
	wantsFixes := opts.Advise && opts.Text != nil
	isAboutMission := x.At > 0 // At is the length of the mission, or 0 for the steady state.
	hasDowntime := x.Down > 0  // Down is the unavailability, or NaN if that is unknown.
	if !wantsFixes || isAboutMission || !hasDowntime {
		return
	}
	endsUpDown := !isRepaired(sys, x.Target) && x.Down >= 1-model.UpTolerance
	if endsUpDown {
		x.Open = nil // No fix prevents that.
		return
	}
	// If too few fixes help, the solver may have missed some. It may have stopped before it tried them all.
	hasUntriedFixes := x.Untried > 0 // Untried is the share of the downtime that they could save.
	stoppedEarly := hasUntriedFixes && countHelpful(x) < enoughFixes
	// A solver with an approximate result may also have dropped the fixes that it could not evaluate.
	mayHaveDropped := x.Open == nil && !isExact(&x.Result) && countHelpful(x) < wantedFixes
	if stoppedEarly || mayHaveDropped {
		x.Open = append(x.Open, untriedFixes(ctx, sys, x, opts)...)
	}
	if x.Open == nil {
		return
	}
	r := &rater{ctx: ctx, sys: sys, explained: x, opts: opts, effort: effort.withDefaults()}
	r.before, _ = x.Find(model.Unavailability)
	r.rateOpenFixes()
}

// helpfulFixes returns the fixes in x.Improvements that save at least 1 % of the downtime and are not within the noise
// of a simulation. It skips the change Perfect, which only shows what a component that never fails would save.
func helpfulFixes(x *model.Explanation) []model.Improvement {
	var helpful []model.Improvement
	for _, fix := range x.Improvements {
		// Saved is in seconds of downtime per year.
		if fix.Change != model.Perfect && fix.Saved >= leastSaving*x.Down*model.Year && !fix.WithinNoise() {
			helpful = append(helpful, fix)
		}
	}
	return helpful
}

// countHelpful returns the number of helpfulFixes.
func countHelpful(x *model.Explanation) int { return len(helpfulFixes(x)) }

// untriedFixes returns the unrated fixes that the structure of sys suggests and that x does not list yet. It returns
// nil if the solver fails.
func untriedFixes(
	ctx context.Context, sys *model.System, x *model.Explanation, opts analytic.ExplainOptions,
) []model.Improvement {
	outlines, err := analytic.Outline(ctx, sys, analytic.ExplainOptions{
		Options: analytic.Options{Targets: []string{x.Target.Name}, MaxNodes: opts.MaxNodes},
		Order:   1, // the largest cut set to look for; only the fixes are needed
		Advise:  true,
		Soften:  opts.Soften,
		Text:    opts.Text,
	})
	if err != nil { // the explanation is still valid without them
		return nil
	}
	listed := slices.Concat(x.Improvements, x.Softenings, x.Open)
	return slices.DeleteFunc(outlines[0].Open, func(fix model.Improvement) bool {
		hasSameEdits := func(old model.Improvement) bool { return slices.Equal(old.Edits, fix.Edits) }
		return slices.ContainsFunc(listed, hasSameEdits)
	})
}

// A rater finds the effect of fixes on one target.
type rater struct {
	ctx          context.Context
	sys          *model.System
	explained    *model.Explanation
	before       model.Value // the unavailability without any fix
	opts         analytic.ExplainOptions
	effort       Effort
	solverFailed bool // the solver could not rate an earlier fix, so it is not asked again
}

// rateOpenFixes rates the open fixes of r.explained in the order of their likely saving, and adds them to that
// explanation. Only the fixes that it tried and failed to rate stay open.
//
// It skips the fixes that are unpromising or beyond its limits. It raises r.explained.Untried to the largest share of
// the downtime that a skipped fix is likely to save.
func (r *rater) rateOpenFixes() {
	x := r.explained
	causes := x.Budget // the causes of downtime
	candidates := slices.Clone(x.Open)
	model.RankByCauses(candidates, causes)
	x.Open = nil

	// Rating is slow, so only a few fixes are rated. Fixes that soften a dependency have a quota of their own.
	fixQuota, softeningQuota := r.effort.Fixes, maxSoftenings
	var unclear []model.Improvement // fixes whose saving is within the simulation's noise
	for i, fix := range candidates {
		if r.opts.FixProgress != nil {
			r.opts.FixProgress(x.Target.Name, i, len(candidates))
		}
		likelySaving := fix.LikelySaving(causes) // as a share of the downtime
		softens := fix.Change.Softens()
		quota := &fixQuota
		if softens {
			quota = &softeningQuota
		}
		skip := !isPromising(x, fix, likelySaving) || *quota == 0 || r.ctx.Err() != nil
		if skip {
			if !softens {
				x.Untried = max(x.Untried, likelySaving)
			}
			continue
		}
		*quota--
		rated := r.rate(&fix)
		switch {
		case !rated && r.ctx.Err() != nil: // The rating was interrupted, so the fix counts as untried.
			x.Untried = max(x.Untried, likelySaving)
		case !rated:
			x.Open = append(x.Open, fix)
		case fix.WithinNoise():
			unclear = append(unclear, fix)
		default:
			x.AddFix(fix)
		}
	}
	r.addUnclear(unclear)
}

// addUnclear adds the unclear fixes to r.explained. A fix is unclear if its simulated saving is within the noise. As
// long as too few fixes clearly help, addUnclear first simulates some of them again, more precisely.
func (r *rater) addUnclear(unclear []model.Improvement) {
	x := r.explained
	tries := wantedFixes
	for _, fix := range unclear {
		// Only a fix that neither softens a dependency nor adds a component gets a second try.
		eligible := !fix.Change.Softens() && !fix.Change.Adds()
		if eligible && tries > 0 && countHelpful(x) < wantedFixes {
			tries--
			r.refine(&fix)
		}
		x.AddFix(fix)
	}
}

// isPromising reports whether a fix is worth rating. likelySaving is the share of the downtime that the fix is likely
// to save. The more helpful fixes x has already, the larger that share must be.
func isPromising(x *model.Explanation, fix model.Improvement, likelySaving float64) bool {
	hasCauses := x.Budget != nil
	switch helpful := countHelpful(x); {
	case !hasCauses: // Without the causes of downtime, the likely saving is unknown.
		return true
	case fix.Change.Softens():
		return likelySaving >= leastLikelySaving
	case helpful < wantedFixes:
		return true
	case helpful < enoughFixes:
		return likelySaving >= leastLikelySaving
	}
	// Enough fixes help already, so this fix must be likely to displace one of the best. They are sorted with the
	// best first.
	rival := helpfulFixes(x)[enoughFixes-1]
	rivalSaving := rival.Saved / model.Year / x.Down // as a share of the downtime
	return likelySaving > rivalSaving
}

// rate applies the edits of a fix to the model, and sets the effect of the fix from the solver or else from a
// simulation. It reports false if the fix has no edits, if the edited model does not load, or if both methods fail.
func (r *rater) rate(fix *model.Improvement) bool {
	if fix.Edits == nil {
		return false
	}
	changed := r.opts.Text.Load(fix.Edits)
	if changed == nil {
		return false
	}
	if r.solve(fix, changed) {
		return true
	}
	return r.simulate(fix, changed, r.effort.EventsPerFix, Seed) && r.recheckHarm(fix, changed)
}

// recheckHarm simulates a fix again if its first simulation says that it adds downtime, and replaces that result. A
// short simulation of several fixes now and then finds harm by chance, and the report would advise against the fix.
// The second simulation is longer and independent of the first. recheckHarm reports false if it gives no result.
func (r *rater) recheckHarm(fix *model.Improvement, changed *model.System) bool {
	if fix.SavedHigh >= 0 { // The upper bound of the saving does not show any harm.
		return true
	}
	second := *fix
	if !r.simulate(&second, changed, retryEventsFactor*r.effort.EventsPerFix, Seed+1) {
		// Withdraw the unconfirmed result. NaN marks the effect as unknown.
		fix.Simulated = nil
		r.setEffect(fix, math.NaN())
		return false
	}
	*fix = second
	return true
}

// solve sets the effect of a fix from the solver's result for the changed system. It reports false unless the results
// before and after the fix are both exact. After an error or a limit of the solver, all later calls report false at
// once.
func (r *rater) solve(fix *model.Improvement, changed *model.System) bool {
	if r.solverFailed || r.before.Method != model.Exact {
		return false
	}
	results, _, err := analytic.Evaluate(r.ctx, changed, analytic.Options{
		Targets:   []string{r.explained.Target.Name},
		Measures:  []model.Measure{model.Unavailability},
		LongRun:   true,
		Work:      Work(changed) / fixWorkDivisor,
		MaxNodes:  r.opts.MaxNodes,
		MaxStates: r.opts.MaxStates,
		Cache:     r.opts.Cache,
	})
	if err != nil || !isExact(&results[0]) {
		// An inexact result may be due to this fix alone. An error or a limit would recur with the next fix.
		r.solverFailed = err != nil || hitLimit(&results[0])
		return false
	}
	after, known := results[0].Find(model.Unavailability)
	if known {
		r.setEffect(fix, after.Value)
	}
	return known
}

// simulate sets the effect of a fix from a simulation of the changed system with at most the given number of events.
// It reports false and changes nothing if that gives no useful confidence interval, or if the unavailability before the
// fix has an unknown error.
func (r *rater) simulate(fix *model.Improvement, changed *model.System, events int64, seed uint64) bool {
	if Unranged(r.before) { // the difference would have an unknown error too
		return false
	}
	found, err := montecarlo.Simulate(r.ctx, changed, montecarlo.Options{
		Targets:  []string{r.explained.Target.Name},
		Measures: []model.Measure{model.Unavailability},
		Until:    defaultUntil / 2, // stop at twice the usual precision
		Events:   events,
		Seed:     seed,
	})
	if err != nil || found.Partial {
		return false
	}
	after, known := found.Results[0].Find(model.Unavailability)
	if !known || !after.Bounded {
		return false
	}
	sawNoFailure := after.Low == 0
	if sawNoFailure && after.High >= r.before.Value { // The simulation was too short to show a gain.
		return false
	}
	r.setEffect(fix, after.Value)
	fix.Simulated = &after
	r.setSavingBounds(fix, after)
	return true
}

// setSavingBounds sets the confidence interval around fix.Saved. after is the simulated unavailability with the fix.
//
// The saving is the difference of two uncertain values, r.before and after. If their margins of error are a and b, the
// margin of the difference is sqrt(a² + b²) (Zou and Donner, Statistics in Medicine 27, 2008). The two simulations may
// share a seed, but that can only make the true error smaller.
func (r *rater) setSavingBounds(fix *model.Improvement, after model.Value) {
	before := r.before
	if !before.Bounded {
		before.Low, before.High = before.Value, before.Value
	}
	// The saving is smallest if before is low and after is high, and largest in the opposite case.
	marginBelow := math.Hypot(before.Value-before.Low, after.High-after.Value)
	marginAbove := math.Hypot(before.High-before.Value, after.Value-after.Low)
	fix.SavedLow = fix.Saved - marginBelow*model.Year
	fix.SavedHigh = fix.Saved + marginAbove*model.Year
}

// refine repeats the simulation of a fix with more precision, and updates its saving. If it can, it simulates the
// model with and without the fix on the same random numbers. Otherwise it simulates the changed model alone, with more
// events than before.
func (r *rater) refine(fix *model.Improvement) {
	changed := r.opts.Text.Load(fix.Edits)
	if changed == nil {
		return
	}
	if compared := r.compare(fix, changed); !compared {
		r.simulate(fix, changed, retryEventsFactor*r.effort.EventsPerFix, Seed) // On failure, the earlier result stays.
	}
}

// compare estimates the downtime that a fix saves by simulating changed, the model with the fix, side by side with the
// original. It stores that saving in fix if its confidence interval is narrower than the one that fix has. It reports
// false only if the two models cannot be simulated side by side.
func (r *rater) compare(fix *model.Improvement, changed *model.System) bool {
	changes, err := montecarlo.Compare(r.ctx, r.sys, changed, montecarlo.Options{
		Targets: []string{r.explained.Target.Name},
		Until:   defaultUntil / 20, // far tighter than usual, because the effect is small
		Events:  2 * r.effort.EventsPerFix,
		Seed:    Seed,
	})
	if err != nil {
		return false
	}
	d := changes[0].Difference // the unavailability with the fix minus that without it
	after := r.before.Value + d.Value
	// Keep the earlier result if its confidence interval is at least as narrow, or if the new result is not credible.
	oldWidth := fix.SavedHigh - fix.SavedLow
	newWidth := (d.High - d.Low) * model.Year
	if oldWidth <= newWidth || after <= 0 {
		return true
	}
	r.setEffect(fix, after)
	// A saving is a negative difference, so the bounds change places.
	fix.SavedLow = -d.High * model.Year
	fix.SavedHigh = -d.Low * model.Year
	fix.Simulated = movedTo(*fix.Simulated, after)
	return true
}

// movedTo returns a copy of v with the given value, and widens its bounds to match. For example, if the value doubles,
// High doubles and Low stays. If the value halves, Low halves and High stays.
func movedTo(v model.Value, value float64) *model.Value {
	scale := value / v.Value
	v.Value = value
	v.Low = min(v.Low, v.Low*scale)
	v.High = max(v.High, v.High*scale)
	return &v
}

// setEffect records in fix the unavailability with the fix (after), the seconds of downtime that it saves per year,
// and the nines that it gains.
func (r *rater) setEffect(fix *model.Improvement, after float64) {
	down := r.explained.Down
	fix.Unavailability = after
	fix.Saved = (down - after) * model.Year
	fix.Nines = math.Log10(down / after)
}
