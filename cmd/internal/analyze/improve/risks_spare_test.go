package improve

import (
	"testing"

	"nines/dsl"
	"nines/model"
)

// TestHadNoSpare checks that a group is found in the original by its members, and not by its position.
func TestHadNoSpare(t *testing.T) {
	load := func(groups string) *model.System {
		text := "component a, b { fails every 30d repair 1h }\n" + groups + "\nsystem s = p and q"
		sys, mistakes := dsl.Load("x.nines", []byte(text), dsl.Options{})
		if sys == nil {
			t.Fatal(mistakes)
		}
		return sys
	}
	original := load("pool p { 2 of a x 2 }\npool q { 2 of b x 3 }")
	edited := load("pool q { 2 of b x 4 }\npool p { 2 of a x 3 }")
	for _, n := range edited.Nodes {
		if n.Kind == model.Pool && hadNoSpare(original, edited, n.Pos) != (n.Name == "p") {
			t.Errorf("%s: got %v, but only p had no spare", n.Name, n.Name != "p")
		}
	}
	if hadNoSpare(original, nil, model.Pos{}) {
		t.Error("an invalid model has a group")
	}
}
