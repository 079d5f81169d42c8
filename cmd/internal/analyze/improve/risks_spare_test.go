package improve

import (
	"testing"

	"nines/dsl"
	"nines/dsl/edit"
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

// TestAddedRisks makes edits that leave a component unused, or make a repair outlast the time between failures.
func TestAddedRisks(t *testing.T) {
	const source = "service s { needs a, b }\ncomponent a { fails every 9d repair 1h }\ncomponent b { availability 99% }"
	text := edit.New(name, []byte(source), dsl.Options{})
	rater := engines.NewRater(text.Load(nil), text)
	withoutA := model.Pos{File: name, Line: 1, Column: 19, EndLine: 1, EndColumn: 22}
	repair := model.Pos{File: name, Line: 2, Column: 37, EndLine: 2, EndColumn: 39}
	setting := model.Setting{Text: "replicas: 2"}
	for e, want := range map[model.Edit]int{
		{At: withoutA}:                               1,
		{At: withoutA, Setting: setting}:             0,
		{At: repair, Text: "2h"}:                     0,
		{At: repair, Text: "900d", Setting: setting}: 1,
	} {
		if got := AddedRisks(rater, []model.Edit{e}); got != want {
			t.Errorf("%+v: got %d, want %d", e, got, want)
		}
	}
}
