package draft_test

import (
	"fmt"
	"testing"

	"nines/cmd/internal/importer/draft"
	"nines/cmd/internal/importer/topology"
)

// TestEditedCountAnswersForDisks gives disks to pods whose number the user may have edited.
func TestEditedCountAnswersForDisks(t *testing.T) {
	text := draft.New(inCluster(topology.Service{Name: "web", Instances: 3}))
	withDisks := inCluster(topology.Service{Name: "web", Instances: 3, OwnDisks: true, Stateful: true})
	settledUpdate(t, text, withDisks, "probe x 1", "count as one")
	settledUpdate(t, editedModel(t, text, "probe x 3", "probe x 1"), withDisks, "probe x 1", "count as one")
	for _, n := range []int{2, 5} {
		count := fmt.Sprintf("probe x %d", n)
		settledUpdate(t, editedModel(t, text, "probe x 3", count), withDisks, count, "!count as one", "!1 replica")
	}
	withoutSpares := inCluster(topology.Service{Name: "web", Instances: 1, Uncounted: 2})
	settledUpdate(t, editedModel(t, text, "probe x 3", "probe x 5"), withoutSpares, "counts as 1 replica", "!in the files")
}

// TestUpdateAddsParams checks that a draft gets the params of a first import, unless it has plain values for them.
func TestUpdateAddsParams(t *testing.T) {
	probed := topology.Service{Name: "web", Instances: 3, Detect: 30}
	unprobed := topology.Service{Name: "web", Instances: 3}
	stateful := topology.Service{Name: "web", Instances: 3, Detect: 30, Stateful: true}
	text := draft.New(inCluster(probed))
	settledUpdate(t, text, inCluster(stateful), "param replaced = 30m (10m to 3h)", "max(replaced - 50s", "!param noticed")
	text = settledUpdate(t, text, inCluster(unprobed), "param noticed = 30m (5m to 3h)", "detect noticed", "!param replaced")

	plain := editedModel(t, edit(t, text, "param noticed.*\n", ""), "detect noticed", "detect 30m")
	if updated := settledUpdate(t, plain, inCluster(unprobed)); string(updated) != string(plain) {
		t.Errorf("the same files change\n%s\nto\n%s", plain, updated)
	}
	settledUpdate(t, plain, inCluster(probed), "runs pod x 3", "!was kept")
}
