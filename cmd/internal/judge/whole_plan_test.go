package judge

import (
	"testing"

	"nines/model"
)

func TestBreaksSome(t *testing.T) {
	fromWorst := []model.Status{model.Fail, model.Undecided, model.Pass}
	for i, before := range fromWorst {
		for j, after := range fromWorst {
			p := WholePlan{
				Before: []model.Verdict{{Status: model.Fail}, {Status: before}},
				After:  []model.Verdict{{Status: model.Pass}, {Status: after}},
			}
			if got := p.BreaksSome(); got != (j < i) {
				t.Errorf("from %s to %s: got %v", before, after, got)
			}
		}
	}
}

func TestLikeness(t *testing.T) {
	replica := model.Improvement{Change: model.OneMore, Parts: 1, Subject: model.Event{Name: "db"}}
	want, _ := LikenessOf(replica)
	for name, c := range map[string]struct {
		vary    func(*model.Improvement)
		isAlike bool
	}{
		"another subject":  {vary: func(fix *model.Improvement) { fix.Subject.Name = "cache" }, isAlike: true},
		"another saving":   {vary: func(fix *model.Improvement) { fix.Saved = 60 }, isAlike: true},
		"another kind":     {vary: func(fix *model.Improvement) { fix.Change = model.Fallback }},
		"another size":     {vary: func(fix *model.Improvement) { fix.Parts = 2 }},
		"another place":    {vary: func(fix *model.Improvement) { fix.Where = "zone[2]" }},
		"a retry storm":    {vary: func(fix *model.Improvement) { fix.Storm = "`db` risks a retry storm." }},
		"a larger quorum":  {vary: func(fix *model.Improvement) { fix.RaisedQuorum = "write" }},
		"a raised quorum":  {vary: func(fix *model.Improvement) { fix.RaisesQuorum = true }},
		"replication":      {vary: func(fix *model.Improvement) { fix.NeedsReplication = true }},
		"several subjects": {vary: func(fix *model.Improvement) { fix.Names = []string{"db", "cache"} }},
	} {
		other := replica
		c.vary(&other)
		if got, ok := LikenessOf(other); (ok && got == want) != c.isAlike {
			t.Errorf("%s: got %+v and %v", name, got, ok)
		}
	}
}

func TestLikenessOfMoves(t *testing.T) {
	db := &model.Move{What: "number of db replicas in", Owners: []string{"shop"}}
	vm := &model.Move{What: "number of vm replicas in", Owners: []string{"pay"}}
	for change, isAlike := range map[model.Change]bool{model.OneMore: true, model.TwoMore: true, model.Moved: false} {
		a, _ := LikenessOf(model.Improvement{Change: change, Move: db})
		b, ok := LikenessOf(model.Improvement{Change: change, Move: vm})
		if (ok && a == b) != isAlike {
			t.Errorf("%s: got %+v and %+v", change, a, b)
		}
	}
}

func TestIsPurchase(t *testing.T) {
	for change, want := range map[model.Change]bool{model.OneMore: true, model.Capacity: true, model.AllHours: true, model.Retry: false} {
		var c PlannedChange
		c.Change = change
		if got := c.IsPurchase(); got != want {
			t.Errorf("%s: got %v", change, got)
		}
	}
}
