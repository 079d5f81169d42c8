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
