package explained

import (
	"slices"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/model"
)

// A TargetView is the explanation of one service, together with the report that contains it.
type TargetView struct {
	*Explained
	*model.Explanation

	focused *judge.Focused // set if Explanation is about another loss than the downtime; see OfLoss
}

// ViewOf returns the view of one of the explanations of r, as people get to read it.
func (r *Explained) ViewOf(x *model.Explanation) TargetView {
	if summary.DescribesOnlyTheEnd(r.System, x) {
		x = judge.WithoutSteadyState(x, r.Focuses[x.Target.Name])
	}
	x = summary.WithoutUnknownShares(x)
	if focused := r.Focuses[x.Target.Name]; focused != nil && x.At > 0 {
		x = focused.InImportanceOf(x)
	}
	return TargetView{Explained: r, Explanation: x}
}

// OfLoss returns the view of the causes and fixes that the story asks for. That is v itself for the downtime.
func (v TargetView) OfLoss() TargetView {
	x := v.Focuses[v.Target.Name]
	if x == nil || v.focused != nil {
		return v
	}
	own := *x
	own.Target.Name = v.Target.Name // x may be about a view, such as the long outages
	return TargetView{Explained: v.Explained, Explanation: &own.Explanation, focused: &own}
}

// Loss returns the explanation of v with its focus.
func (v TargetView) Loss() *judge.Focused {
	if v.focused != nil {
		return v.focused
	}
	return &judge.Focused{Explanation: *v.Explanation}
}

// IsExplainedAsView reports whether the named target is a view, such as the long outages of a service, whose causes are
// shown as those of its service.
func (r *Explained) IsExplainedAsView(name string) bool {
	return slices.ContainsFunc(r.Explanations, func(x model.Explanation) bool {
		focused := r.Focuses[x.Target.Name]
		return focused != nil && x.Target.Name != name && focused.Target.Name == name
	})
}
