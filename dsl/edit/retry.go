package edit

import (
	"slices"

	"nines/dsl"
	"nines/dsl/syntax"
	"nines/model"
)

// retryNeeds divides the places of a retry, which are as in Text.Edits. It returns those of calls and pools, and the edits
// for the dependencies.
func (t *Text) retryNeeds(places []model.Pos) (calls []model.Pos, edits []model.Edit) {
	var callers []model.Pos
	if i := slices.Index(places, model.Pos{}); i >= 0 {
		places, callers = places[:i], places[i+1:]
	}
	for _, place := range places {
		switch t.nodeAt[startOf(place)].(type) {
		case *syntax.Calls, *syntax.Pool, *syntax.Runs:
			calls = append(calls, place)
			continue
		}
		flaky, _ := t.index().At(place.File, place.Line, place.Column)
		for _, caller := range callers {
			service, _ := t.nodeAt[startOf(caller)].(*syntax.Service)
			for ; service != nil && flaky != nil; service = t.baseOf(service) {
				edits = append(edits, t.retryIn(service, flaky, edits)...)
			}
		}
	}
	return calls, edits
}

// baseOf returns the service that another one is like, or nil.
func (t *Text) baseOf(service *syntax.Service) (base *syntax.Service) {
	if service.Like != nil {
		base, _ = t.declarationOf(service.Like).(*syntax.Service)
	}
	return base
}

// retryIn returns the edits that give a retry to each hard dependency of a service on flaky, apart from the known ones.
func (t *Text) retryIn(service *syntax.Service, flaky *dsl.Name, known []model.Edit) (edits []model.Edit) {
	for _, clause := range syntax.OfType[*syntax.Needs](service.Clauses) {
		for _, need := range clause.Items {
			ref, isRef := need.X.(*syntax.Ref)
			if !isRef || need.Retry != nil || need.Optional != nil || t.resolve(ref) != flaky {
				continue
			}
			if retry := insert(ref.EndPos, " retry 1"); !slices.Contains(known, retry[0]) {
				edits = append(edits, retry...)
			}
		}
	}
	return edits
}
