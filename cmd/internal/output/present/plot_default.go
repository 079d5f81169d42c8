package present

import (
	"cmp"
	"context"
	"slices"

	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/plots"
	"nines/cmd/internal/words/failure"
	"nines/model"
)

// This file chooses the chart for a user who names no kind.

// drawDefault draws the chart that shows the first missed requirement, or else the usual one. It goes on to the next if
// there is nothing to draw. For example, a service that never fails has no causes.
func (p *plot) drawDefault(ctx context.Context) (chart.Picture, error) {
	usual := p.usualKind()
	if err := p.prepareStories(ctx, usual); err != nil {
		return nil, err
	}
	story := plots.JointStory(p.designs())
	if missed := story.About(story.Lead).Missed(); missed != nil && len(p.Targets) < 2 {
		if own := p.showing(story.System, missed[0].Requirement); own != nil {
			if picture, err := own.draw(ctx); !failure.IsNoResult(err) {
				return picture, err
			}
		}
	}
	p.Kind = usual
	picture, err := p.draw(ctx)
	if failure.IsNoResult(err) && p.Kind != ninesKind {
		p.Kind = ninesKind
		return p.draw(ctx)
	}
	return picture, err
}

// prepareStories adds the stories. It first calculates the results of a chart of the given kind, which they can share.
func (p *plot) prepareStories(ctx context.Context, kind string) error {
	if kind == ninesKind {
		return p.evaluateAll(ctx)
	}
	if kind == causesKind {
		a := p.variants[0].analysis
		subjects, err := a.Subjects(ctx, nil)
		if err == nil {
			_, err = a.Overview(ctx, []string{subjects.Lead})
		}
		if err != nil && !failure.IsNoResult(err) {
			return err
		}
	}
	return p.addStories(ctx)
}

// usualKind returns the most useful kind of chart for variants that miss nothing.
func (p *plot) usualKind() string {
	a := p.variants[0].analysis
	headline := a.Headline()
	isRepaired := func(t model.Target) bool {
		return slices.Contains(headline, t.Name) && len(judge.FactsOf(a.System, t).Unrepaired) == 0
	}
	switch {
	case len(headline) > 0 && !slices.ContainsFunc(a.System.Targets, isRepaired):
		return reliabilityKind
	case len(headline) == 1 && len(p.variants) == 1:
		return causesKind
	}
	return ninesKind
}

// showing returns a copy of p for the chart that has an axis for the limit of q. It returns nil if the usual chart does
// as well as any, or if a variant lacks the target.
func (p *plot) showing(sys *model.System, q *model.Requirement) *plot {
	name := sys.Targets[q.Target].Name
	lacksIt := func(v *variant) bool { return !slices.Contains(compiled.TargetNames(v.System.Targets), name) }
	own := *p
	own.Targets = []string{name}
	switch {
	case slices.ContainsFunc(p.variants, lacksIt) || q.Survives != nil:
		return nil
	case q.Confidence.P > 0:
		own.Kind = downtimeKind
		if !p.HasWindow {
			own.Window = q.Window
		}
	case q.Measure == model.Reliability:
		own.Kind = reliabilityKind
		own.Mission = cmp.Or(p.Mission, q.At, sys.Mission)
	case q.Measure == model.MTTF && len(p.variants) == 1:
		own.Kind = firstOutageKind
	case q.Measure == model.MTTF:
		own.Kind = reliabilityKind
	case judge.FocusOn(q).IsSet():
		own.Kind = causesKind
	case q.Measure == model.Recovered:
		own.Kind = outagesKind
	case q.Measure.Unit() == model.TotalCost.Unit():
		own.Kind = costKind
	default:
		return nil
	}
	return &own
}
