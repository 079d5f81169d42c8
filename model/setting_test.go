package model_test

import (
	"testing"

	"nines/model"
)

// A fix for several services names each setting and each file once.
func TestSettingsOfFix(t *testing.T) {
	var fix model.Improvement
	for _, s := range []model.Setting{
		{Text: "replicas: 2", For: "web", File: "shop.yaml"},
		{Text: "minReplicas: 2", For: "pay"},
		{},
		{Text: "replicas: 2", For: "search", File: "search.yaml"},
		{Text: "replicas: 2", For: "cart", File: "shop.yaml"},
	} {
		fix.Edits = append(fix.Edits, model.Edit{Setting: s})
	}
	const want = "set minReplicas: 2 for pay, and replicas: 2 for web, cart in shop.yaml and search in search.yaml"
	if got := fix.String(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// Of more than six settings, only three are named. A file covers the others only if it has them all.
func TestManySettings(t *testing.T) {
	for _, c := range []struct {
		change model.Change
		files  string // one letter for each service
		want   string
	}{
		{model.OneMore, "xxxxxx", "set it for a, b, c, d, e, f in x"},
		{model.Unpin, "xxxxxxx", "remove it for a, b, c and 4 others in x"},
		{model.AddCheck, "xxxxxxxy", "add it for a, b, c in x and 5 others"},
		{model.OneMore, "xyxzzzz", "set it for a, c in x and b in y and 4 others"},
	} {
		fix := model.Improvement{Change: c.change}
		for i, file := range c.files {
			fix.Edits = append(fix.Edits, model.Edit{Setting: model.Setting{Text: "it", For: string(rune('a' + i)), File: string(file)}})
		}
		if got := fix.String(); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
