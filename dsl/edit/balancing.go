package edit

import (
	"nines/dsl/syntax"
	"nines/model"
)

// poolEdits returns the edits that halve the health check interval of a pool or `runs` clause, or that add a retry to
// it. The result is nil for any other change. The arguments members, check and retry are the pool's current syntax. The
// last two may be nil.
func (t *Text) poolEdits(change model.Change, members *syntax.Members, check *syntax.HealthCheck,
	retry syntax.Count) []model.Edit {
	switch {
	case change == model.HalfCheck && check != nil:
		return t.scaleEdits(half, check.Every)
	case change == model.Retry && retry == nil:
		return insert(members.EndPos, " retry 1")
	case change == model.Retry:
		return t.addToCount(retry, 1)
	}
	return nil
}
