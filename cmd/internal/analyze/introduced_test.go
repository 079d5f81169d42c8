package analyze

import (
	"fmt"
	"testing"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/input/load"
	"nines/model"
)

func TestDiffSoftensOnlyNewDependencies(t *testing.T) {
	const design = "component db { availability %s repair 1h }\ncomponent tax { availability 99%% repair 1h }\n" +
		"service app { needs db }\nservice shop { needs app %s tax }"
	before := analyzerOf(t, load.Stdin, fmt.Sprintf(design, "99.99%", "optional"))
	after := analyzerOf(t, load.Stdin, fmt.Sprintf(design, "99%", "needs"))
	isOffered := introducedBy(before.System, after.System, "shop")
	list, err := after.rater(after.Editable(t.Context())).Fixes(t.Context(), answer.FixQuestion{Target: "shop", Unrated: true, Soften: true})
	if err != nil {
		t.Fatal(err)
	}
	for _, fix := range list.Open {
		want := fix.Subject.Name == "tax" || fix.Subject.Name == "db" && fix.Change == model.Tolerate
		if fix.Change.Softens() && isOffered(fix) != want {
			t.Errorf("%q is offered: %t", fix, isOffered(fix))
		}
	}
}

func TestDiffMovesReplicasOnlyAfterANewPlacement(t *testing.T) {
	system := func(repair, place string) *model.System {
		return analyzerOf(t, load.Stdin, "domain zone[2] { fails every 1y repair 1h }\n"+
			"component pod { fails every 9d repair "+repair+" }\nservice s { runs pod x 2 in "+place+" }").System
	}
	before := system("1h", "zone")
	pod := model.Event{Name: "s.pod", Cause: model.ComponentCause}
	for isMoved, after := range map[bool]*model.System{true: system("1h", "zone[1]"), false: system("2h", "zone")} {
		isOffered := introducedBy(before, after, "s")
		for _, change := range []model.Change{model.SpreadOut, model.AddDomain, model.Unpin, model.HalfRepair} {
			got := isOffered(model.Improvement{Change: change, Subject: pod, Affects: []model.Event{pod}})
			if got != (isMoved != (change == model.HalfRepair)) {
				t.Errorf("moved %t: %s is offered: %t", isMoved, change, got)
			}
		}
	}
}
