package live

import (
	"testing"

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
