package live

import (
	"testing"

	"nines/cmd/internal/judge"
	"nines/model"
)

func TestElsewhere(t *testing.T) {
	here := model.Pos{File: "shop.nines", Line: 1}
	there := model.Pos{File: "pay.nines", Line: 3}
	for _, c := range []struct {
		name    string
		subject model.Pos
		edits   []model.Edit
		want    string
	}{
		{"no edits, here", here, nil, ""},
		{"no edits, there", there, nil, "pay.nines, line 3"},
		{"no position", model.Pos{}, nil, ""},
		{"an override", there, []model.Edit{{At: here}}, ""},
		{"the second edit", here, []model.Edit{{At: here}, {At: there}}, "pay.nines, line 3"},
	} {
		if got := elsewhere("shop.nines", c.subject, c.edits); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

// A fix for another loss than the downtime names the value after it, in place of a saving.
func TestFixAboutAnotherLoss(t *testing.T) {
	mttf := judge.Focus{Measure: model.MTTF}
	for _, c := range []struct {
		focus         judge.Focus
		saves, effect string
	}{
		{saves: "1 h"},
		{focus: mttf, effect: "takes the MTTF to 2 y"},
	} {
		after := &model.Value{Measure: model.MTTF, Method: model.Exact, Value: 2 * model.Year}
		got := Fix{Saves: "1 h"}.about(c.focus, model.Improvement{Value: after})
		if got.Saves != c.saves || got.Effect != c.effect || got.IsSimulated {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}
