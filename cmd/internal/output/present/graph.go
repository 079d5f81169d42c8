package present

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/graph"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/words/failure"
	"nines/model"
	"nines/model/analytic"
)

// The views of an architecture.
const (
	DependsView = "depends" // the dependency graph
	BlocksView  = "blocks"  // the reliability block diagram of one service
	DomainsView = "domains" // the failure domains and their contents
)

// GraphOptions control Graph.
type GraphOptions struct {
	View string
	Down []string // the components or failure domains whose failure the colors show

	// What the caller has calculated for the model already. Both may be nil.
	explanations []model.Explanation
	results      []model.Result
}

// Graph returns the graph of a view of the architecture, and its caption. The default view is the dependency graph. It
// evaluates the model to color the nodes. It returns an error if opts.Down has an unknown name. The blocks view shows
// a single service, so it also fails unless there is exactly one headline service (see [analyze.OnlyHeadline]).
func Graph(ctx context.Context, a *analyze.Analyzer, opts GraphOptions) (*graph.Graph, chart.Caption, error) {
	if opts.View == BlocksView {
		name, err := analyze.OnlyHeadline(a.System, a.Targets, "The blocks view")
		if err != nil {
			return nil, chart.Caption{}, err
		}
		a = withTargets(a, []string{name})
	}
	subject, omission, err := graphSubject(ctx, a, opts)
	if err != nil {
		return nil, chart.Caption{}, err
	}
	r := newReport("graph", a.Model)
	r.FaultTree = false // A fault tree gets the same caption as any other model.
	r.SetResults(subject.Results)
	caption := report.GraphCaption(&r, subject.Explanations, opts.Down)
	caption.Below = cmp.Or(caption.Below, omission)

	var g *graph.Graph
	switch opts.View {
	case DomainsView:
		g, err = graph.Domains(subject)
	case BlocksView:
		g, err = graph.Blocks(subject, subject.Targets[0])
	default:
		g, err = graph.Depends(subject)
	}
	return g, caption, err
}

// withTargets returns a copy of an analyzer with another selection of services and systems.
func withTargets(a *analyze.Analyzer, targets []string) *analyze.Analyzer {
	changed := *a
	changed.Targets = targets
	return &changed
}

// graphSubject calculates what a graph shows: the causes of downtime of the headline services, and the availability of
// the other services. If the causes are too expensive to find, omission is a sentence that says so.
func graphSubject(
	ctx context.Context, a *analyze.Analyzer, opts GraphOptions,
) (s *graph.Subject, omission string, err error) {
	sys := a.System
	s = &graph.Subject{System: sys}
	s.Down, err = namedParts(sys, opts.Down)
	if err != nil {
		return nil, "", err
	}
	for _, t := range sys.Targets {
		if a.Targets == nil || slices.Contains(a.Targets, t.Name) {
			s.Targets = append(s.Targets, t)
		}
	}

	headline := a.Headline()
	solver := a.Solver(headline)
	solver.LongRun = true          // only the steady-state measures
	solver.Work = answer.Work(sys) // the usual limit on the solver's work
	if explainsAll(opts.explanations, headline) {
		s.Explanations = opts.explanations
	} else {
		// Order limits the cut sets to single points of failure.
		s.Explanations, _, _, err = answer.Explain(ctx, sys, analytic.ExplainOptions{Options: solver, Order: 1})
	}
	if hitSolverLimit(ctx, err) {
		omission = "The causes of downtime could not be calculated: " + err.Error() + "."
	} else if err != nil {
		return nil, "", err
	}
	for _, x := range s.Explanations {
		s.Results = append(s.Results, x.Result)
	}
	// Own gives the unavailability of a component from its own failures alone.
	s.Own = partUnavailability(sys, s.Explanations)
	if opts.View == DomainsView { // It shows no services.
		return s, omission, nil
	}

	others, err := resultsFor(ctx, sys, otherDrawnTargets(s, headline), solver, opts.results)
	if err != nil {
		return nil, "", err
	}
	s.Results = append(s.Results, others...)
	return s, omission, nil
}

// otherDrawnTargets returns the names of the services and systems that appear in a graph of s, except for those in
// headline. A graph shows s.Targets and all their dependencies.
func otherDrawnTargets(s *graph.Subject, headline []string) []string {
	var roots []int
	for _, t := range s.Targets {
		roots = append(roots, t.Node)
	}
	drawn := s.System.Below(roots...) // by node: it is a root or one of their dependencies
	var names []string
	for _, t := range s.System.Targets {
		if drawn[t.Node] && !slices.Contains(headline, t.Name) {
			names = append(names, t.Name)
		}
	}
	return names
}

// resultsFor returns the results of the named targets. Those that are in known come first. It evaluates the others with
// the given solver options.
func resultsFor(
	ctx context.Context, sys *model.System, names []string, solver analytic.Options, known []model.Result,
) ([]model.Result, error) {
	knownByName := map[string]model.Result{}
	for _, r := range known {
		knownByName[r.Target.Name] = r
	}
	var results []model.Result
	var unknown []string
	for _, name := range names {
		if r, ok := knownByName[name]; ok {
			results = append(results, r)
		} else {
			unknown = append(unknown, name)
		}
	}
	if unknown == nil {
		return results, nil
	}
	solver.Targets = unknown
	found, err := answer.Evaluate(ctx, sys, answer.Options{Options: solver})
	if err != nil {
		return nil, err
	}
	return append(results, found.Results...), nil
}

// namedParts returns the indexes of the named components and failure domains. The name of an array means all members.
// It returns an error for a name that matches nothing.
func namedParts(sys *model.System, names []string) ([]int, error) {
	var parts []int
	for _, name := range names {
		before := len(parts)
		var known []string
		for i := range sys.Parts {
			p := &sys.Parts[i]
			known = append(known, p.Name)
			if p.Name == name || strings.HasPrefix(p.Name, name+"[") {
				parts = append(parts, i)
			}
		}
		if len(parts) == before {
			return nil, failure.Invalid(failure.DidYouMean(name, known),
				"`--down %s` does not name a component or failure domain of the model.", name)
		}
	}
	return parts, nil
}

// explainsAll reports whether each of the named targets has an explanation.
func explainsAll(explanations []model.Explanation, names []string) bool {
	for _, name := range names {
		isNamed := func(x model.Explanation) bool { return x.Target.Name == name }
		if !slices.ContainsFunc(explanations, isNamed) {
			return false
		}
	}
	return true
}

// partUnavailability returns a function that gives the probability that a component is down, and whether it is known.
// That is the steady-state probability, unless the explanations are about the end of a mission.
func partUnavailability(sys *model.System, explanations []model.Explanation) func(part int) (float64, bool) {
	if !isAboutMission(explanations) {
		return func(part int) (float64, bool) { return analytic.Down(&sys.Parts[part]), true }
	}
	down := map[string]float64{}
	for _, x := range explanations {
		for _, importance := range x.Importance {
			if !importance.Mode { // It is about the whole component, not one of its failure modes.
				down[importance.Name] = importance.Probability
			}
		}
	}
	return func(part int) (float64, bool) {
		probability, known := down[sys.Parts[part].Name]
		return probability, known
	}
}

// isAboutMission reports whether any explanation is about the end of a mission instead of the steady state.
func isAboutMission(explanations []model.Explanation) bool {
	return slices.ContainsFunc(explanations, func(x model.Explanation) bool {
		missionLength := x.At
		return missionLength > 0
	})
}
