package present

import (
	"cmp"
	"context"
	"slices"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/plots"
	"nines/cmd/internal/output/report/explained"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/failure"
	"nines/model"
)

// The importance measures that a chart shows by default, for the downtime and for any other loss.
const (
	downtimeImportance = "criticality"
	outageImportance   = "outages"
)

// drawCauses draws the causes of the loss that the story names, or the importance of the components, for one target in
// every variant. It returns an error if the causes of a downtime are unknown for any variant.
func (p *plot) drawCauses(ctx context.Context) (chart.Picture, error) {
	err := p.Parallel(ctx, len(p.variants), func(ctx context.Context, i int) error {
		return p.explainVariant(ctx, p.variants[i])
	})
	if err == nil {
		err = p.alignFocuses(ctx)
	}
	if err != nil {
		return nil, err
	}
	isFocused := p.variants[0].Focused != nil
	isUnknown := func(v *variant) bool { return v.Explanation.Budget == nil }
	byImportance := p.Kind == importanceKind && !(isFocused && slices.ContainsFunc(p.variants, isUnknown))
	for _, v := range p.variants {
		x := v.Explanation
		if byImportance && len(x.Importance) == 0 {
			return nil, failure.NoValues(
				"There is nothing to draw, because no importance is known for the components of %s.", x.Target.Name)
		}
		if !byImportance && !isFocused && len(x.Budget) == 0 { // Budget lists the causes of downtime
			return nil, failure.NoValues(
				"There is nothing to draw, because no causes of downtime are known for %s.", x.Target.Name)
		}
	}
	switch measure := cmp.Or(p.Importance, downtimeImportance); {
	case byImportance && isFocused:
		return plots.OutageImportance(p.designs(), p.Importance), nil
	case byImportance:
		return plots.Importance(p.designs(), measure, explained.ImportanceValue(measure)), nil
	case len(p.variants) == 1:
		return plots.Causes(p.variants[0].Design), nil
	case slices.ContainsFunc(p.variants, func(v *variant) bool { return !v.ExplainsDowntime() }):
		return plots.FailureComparison(p.designs()), nil
	}
	return plots.Comparison(p.designs(), p.Targets), nil
}

// explainVariant stores in v the explanation and the result of its only target, and any other loss that its story names.
func (p *plot) explainVariant(ctx context.Context, v *variant) error {
	target, err := p.onlyTarget(v)
	if err != nil {
		return err
	}
	found, err := v.analysis.Overview(ctx, []string{target})
	if err != nil {
		return err
	}
	// The other importance measures divide the downtime, if there is one.
	wantsDowntime := p.Kind == importanceKind && p.Importance != "" && p.Importance != outageImportance
	if !wantsDowntime || summary.DescribesOnlyTheEnd(v.System, &found[0]) {
		if v.Focused, err = v.analysis.Focused(ctx, target); err != nil {
			return err
		}
	}
	if p.Kind == importanceKind && v.Focused == nil {
		if found, err = v.analysis.Importance(ctx, target); err != nil {
			return err
		}
	}
	v.Explanation = summary.WithoutUnknownShares(&found[0])
	v.Results = []model.Result{found[0].Result}
	v.Story, err = v.analysis.Story(ctx)
	return err
}

// alignFocuses makes all variants explain the loss of the first one that has a focus, if there is one.
func (p *plot) alignFocuses(ctx context.Context) error {
	first := slices.IndexFunc(p.variants, func(v *variant) bool { return v.Focused != nil })
	if first < 0 || slices.ContainsFunc(p.variants, func(v *variant) bool { return v.FaultTree }) {
		for _, v := range p.variants {
			v.Focused = nil
		}
		return nil
	}
	measure := p.variants[first].Focused.Focus.Measure
	return p.Parallel(ctx, len(p.variants), func(ctx context.Context, i int) error {
		v := p.variants[i]
		x := v.Focused
		if x == nil || x.Focus.Measure != measure {
			var err error
			if x, err = v.analysis.FocusedOn(ctx, v.Explanation.Target.Name, measure); err != nil {
				return err
			}
		}
		v.Focused = x.Beside(v.Explanation)
		v.Focused.Importance = x.Shares()
		v.Explanation = &v.Focused.Explanation
		return nil
	})
}
