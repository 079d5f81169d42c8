package edit

import (
	"nines/dsl/syntax"
	"nines/model"
)

// retryEdits returns the edits that add a retry at a place, where the syntax is n. That is a call, a pool, or else the
// name of a dependency with random errors, which the services list after `needs`.
func (t *Text) retryEdits(n syntax.Node, place model.Pos) (edits []model.Edit) {
	switch n.(type) {
	case *syntax.Calls, *syntax.Pool, *syntax.Runs:
		return t.editsOfNode(model.Retry, n)
	}
	flaky, _ := t.index().At(place.File, place.Line, place.Column)
	if flaky == nil {
		return nil
	}
	for _, service := range t.services {
		for _, clause := range syntax.OfType[*syntax.Needs](service.Clauses) {
			for _, need := range clause.Items {
				if ref, ok := need.X.(*syntax.Ref); ok && need.Retry == nil && t.resolve(ref) == flaky {
					edits = append(edits, insert(ref.EndPos, " retry 1")...)
				}
			}
		}
	}
	return edits
}
