package explain

import (
	"context"
	"math"
	"slices"
	"strings"

	"nines/model"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
)

// The solver treats some subsystems as a single event, so its explanation of a target lacks the cut sets and fixes
// inside them. This file fills those gaps from the target's [Outline], an explanation that follows from the structure
// alone and has no probabilities.

// HasRewrittenCuts reports whether the cut sets of x may describe the solver's version of sys instead of sys itself. The
// solver replaces these subsystems by events of its own:
//
//   - a set of interacting components that has too many states to tell them apart (the cause "module")
//   - a dependency with `tolerates`
//   - a standby of services
func HasRewrittenCuts(sys *model.System, x *model.Explanation) bool {
	isModule := func(s model.Single) bool { return s.Cause == model.ModuleCause }
	isRewritten := func(node int) bool { return sys.Nodes[node].Kind == model.Tolerant || sys.Stacked(node) }
	return slices.ContainsFunc(x.Singles, isModule) || slices.ContainsFunc(sys.HardBelow(x.Target.Node), isRewritten)
}

// TakeCutSets replaces the single points of failure and the cut sets of x with those of outline. An outline has no
// probabilities, so TakeCutSets first writes into outline the probabilities that x has for the same events and cut sets.
// If both have the same cut sets, x stays as it is.
func TakeCutSets(x, outline *model.Explanation) {
	sameSingles := len(x.Singles) == len(outline.Singles)
	for i := range outline.Singles {
		single := &outline.Singles[i]
		// Take the whole entry from x if it has one. Otherwise take the probability from its importance measures.
		name := single.String()
		isSameSingle := func(s model.Single) bool { return s.String() == name }
		isItsDetection := func(s model.Single) bool { return s.Name == single.Name+model.DetectionSuffix }
		if single.Cause == model.TakeoverCause && slices.ContainsFunc(x.Singles, isItsDetection) {
			sameSingles = false
			continue // the failover in x lacks the time to detect the failure
		}
		if k := slices.IndexFunc(x.Singles, isSameSingle); k >= 0 {
			*single = x.Singles[k]
			continue
		}
		sameSingles = false
		isSameEvent := func(m model.Importance) bool { return m.String() == name }
		if k := slices.IndexFunc(x.Importance, isSameEvent); k >= 0 {
			single.Probability = x.Importance[k].Probability
		}
	}
	known := map[string]model.Cut{}
	for _, cut := range slices.Concat(x.Cuts.Listed, x.Cuts.Joint) {
		known[cutKey(cut)] = cut
	}
	sameCuts := x.Cuts.Count != nil && x.Cuts.Count.Cmp(outline.Cuts.Count) == 0
	for _, cuts := range [][]model.Cut{outline.Cuts.Listed, outline.Cuts.Joint} {
		for i := range cuts {
			if cut, found := known[cutKey(cuts[i])]; found {
				cuts[i] = cut
			} else {
				sameCuts = false
			}
		}
	}
	if sameSingles && sameCuts {
		return
	}
	x.Singles = outline.Singles
	x.Cuts = outline.Cuts
}

// cutKey returns a text that is equal for cut sets with the same events.
func cutKey(cut model.Cut) string {
	var names []string
	for _, e := range cut.Events {
		names = append(names, e.String())
	}
	return strings.Join(names, "\n")
}

// maxToleratedFixes limits the fixes that RateFixes evaluates.
const maxToleratedFixes = 8

// ToleratedFixes returns the fixes that the outline has and x lacks, the most promising first. It considers only fixes
// inside a dependency whose short outages a service rides out (`tolerates` in the model). The solver sees such a
// dependency as a single event, so it finds no fixes inside it. The result is nil if the unavailability in x is
// unknown.
func ToleratedFixes(sys *model.System, x, outline *model.Explanation) []model.Improvement {
	if math.IsNaN(x.Down) {
		return nil
	}
	var fixes []model.Improvement
	dependencies := toleratedDependencies(sys)
	// Skip the fixes that x already has. Open holds the fixes that have not been evaluated.
	listed := slices.Concat(x.Improvements, x.Softenings, x.Open)
	for _, fix := range outline.Open {
		hasSameEdits := func(other model.Improvement) bool { return slices.Equal(other.Edits, fix.Edits) }
		if slices.ContainsFunc(listed, hasSameEdits) {
			continue
		}
		isInside := func(d toleratedDependency) bool { return d.contains(fix) }
		if slices.ContainsFunc(dependencies, isInside) {
			fixes = append(fixes, fix)
		}
	}
	// x.Budget holds the causes of downtime.
	model.RankByCauses(fixes, x.Budget)
	return fixes
}

// RateFixes evaluates the first maxToleratedFixes fixes, and adds them to x with their effect on the unavailability.
// It evaluates a fix by applying its Edits to opts.Text, the source of the model, so each fix must have Edits.
//
// If the edited model is not valid, the fix is dropped. If the solver has no useful result, the fix goes to x.Open,
// the list of unevaluated fixes. A fix that makes a dependency soft is dropped in that case too.
func RateFixes(ctx context.Context, x *model.Explanation, fixes []model.Improvement, opts Options) {
	request := result.Request{Measures: []model.Measure{model.Unavailability}, LongRun: true}
	for _, fix := range firstN(fixes, maxToleratedFixes) {
		atBest := fix
		setEffect(&atBest, x.Down, x.Down*max(0, 1-savingMargin*fix.LikelySaving(x.Budget)))
		if opts.Useful != nil && x.Budget != nil && !opts.Useful(x, atBest) {
			continue
		}
		changed := opts.Text.Load(fix.Edits)
		if changed == nil {
			continue
		}
		r, _ := opts.Evaluate(ctx, changed, x.Target.Name, request, opts.Limits) // an error leaves r empty
		// Compare the unavailability without and with the fix.
		before := x.Down
		after, known := r.Find(model.Unavailability)
		isPreciseEnough := known && rateUnavailability(after, before) == rated
		switch {
		case isPreciseEnough:
			setEffect(&fix, before, after.Value)
			x.AddFix(fix)
		case !fix.Change.Softens():
			x.Open = append(x.Open, fix)
		}
	}
}

// A toleratedDependency is a dependency whose short outages a service rides out.
type toleratedDependency struct {
	event  model.Event          // as the solver names it among the causes of downtime
	inside map[model.Event]bool // the causes of its outages
}

// contains reports whether fix acts on a cause of the outages of d.
func (d toleratedDependency) contains(fix model.Improvement) bool {
	return slices.ContainsFunc(fix.Affects, func(e model.Event) bool { return d.inside[e] })
}

// addToleratedCauses adds to the Affects of each fix the tolerated dependencies that contain it. The solver's causes of
// downtime name only such a dependency as a whole, such as a service, and not the database inside it. Without the
// service in its Affects, a fix of the database would seem to save nothing.
func addToleratedCauses(sys *model.System, fixes []model.Improvement) {
	for _, d := range toleratedDependencies(sys) {
		for i := range fixes {
			if fix := &fixes[i]; d.contains(*fix) {
				fix.Affects = append(slices.Clip(fix.Affects), d.event)
			}
		}
	}
}

// toleratedDependencies returns the dependencies of sys that have the option `tolerates`.
func toleratedDependencies(sys *model.System) []toleratedDependency {
	var all []toleratedDependency
	for node := range sys.Nodes {
		if sys.Nodes[node].Kind != model.Tolerant {
			continue
		}
		d := toleratedDependency{
			event:  model.Event{Name: sys.NameOf(node), Cause: model.ComponentCause},
			inside: map[model.Event]bool{},
		}
		for _, e := range causesInside(sys, node) {
			d.inside[e] = true
		}
		for _, part := range partsAndDomains(sys, node) {
			d.inside[structure.PartEvent(sys, part)] = true
			for k := range sys.Crews {
				if crew := &sys.Crews[k]; slices.Contains(crew.Parts, part) {
					d.inside[crew.Event()] = true
				}
			}
		}
		all = append(all, d)
	}
	return all
}
