package events

import (
	"slices"
	"testing"

	"nines/model"
)

func TestHeaderNamesAssumedRepairs(t *testing.T) {
	for _, assumed := range []bool{false, true} {
		got := (&Story{Length: model.Year, Assumed: assumed}).headerPhrases()
		if slices.Contains(got, "1 h assumed for each missing repair time") != assumed {
			t.Errorf("assumed: %v: got %q", assumed, got)
		}
	}
}

func TestHappeningText(t *testing.T) {
	for cause, want := range map[string]string{model.DeploysCause: "a bad deploy of api begins", model.ComponentCause: "api begins"} {
		if got := happeningText(&happening{Name: "api", Cause: cause, What: "begins"}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
