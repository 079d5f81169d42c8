package judge

import (
	"testing"

	"nines/model"
)

func TestViewOf(t *testing.T) {
	sys := &model.System{Targets: []model.Target{
		{Name: "logs", Kind: model.StoreTarget, Node: 0},
		{Name: "db", Kind: model.StoreTarget, Node: 1},
		{Name: "api", Kind: model.ServiceTarget, Node: 2},
	}}
	for _, c := range []struct {
		target model.Target
		want   string
	}{
		{model.Target{Name: "db.read", Kind: model.StoreTarget}, "db"},
		{model.Target{Name: "db.write", Kind: model.StoreTarget}, "db"},
		{model.Target{Name: "db", Kind: model.StoreTarget}, ""},
		{model.Target{Name: "db.read", Kind: model.ServiceTarget}, ""},
		{model.Target{Name: "api.read", Kind: model.StoreTarget}, ""},
		{model.Target{Name: "api over 5m", Kind: model.ServiceTarget, Node: 2, Over: 300}, "api"},
	} {
		if got := ViewOf(sys, c.target); got != c.want {
			t.Errorf("the %s %s: got %q, want %q", c.target.Kind, c.target.Name, got, c.want)
		}
	}
}

func TestIsComponent(t *testing.T) {
	sys := &model.System{
		Parts: []model.Part{{Name: "db", Kind: model.Component}, {Name: "web", Kind: model.Component}},
		Targets: []model.Target{
			{Name: "db", Kind: model.StandbyTarget},
			{Name: "pair", Kind: model.StandbyTarget}, {Name: "web", Kind: model.ServiceTarget},
		},
	}
	for name, want := range map[string]bool{"db": true, "pair": false, "web": false} {
		if got := IsComponent(sys, name); got != want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
