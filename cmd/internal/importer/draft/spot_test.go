package draft_test

import (
	"strings"
	"testing"

	"nines/cmd/internal/importer/draft"
	"nines/cmd/internal/importer/topology"
)

// TestCorrectedPods updates drafts whose pods were read too hopefully. The results must be those of a first import, and
// worse than before.
func TestCorrectedPods(t *testing.T) {
	web := topology.Service{Name: "web", Instances: 3, Detect: 30}
	db := topology.Service{Name: "db", Title: "PostgreSQL", Instances: 2, Agreement: topology.Primary, Spread: topology.OverHosts}
	index := topology.Service{Name: "index", Title: "Elasticsearch", Instances: 3, Agreement: topology.Majority}
	for _, c := range []struct {
		was     topology.Service
		correct func(*topology.Service)
	}{
		{web, func(s *topology.Service) { s.Detect = 0 }},
		{web, func(s *topology.Service) { s.Spot = true }},
		{db, func(s *topology.Service) { s.Spot = true }},
		{db, func(s *topology.Service) { s.Needed = 2 }},
		{index, func(s *topology.Service) { s.Instances, s.Uncounted = 1, 2 }},
	} {
		now := c.was
		c.correct(&now)
		now.Remark = "a reason"
		now.Remedies = []*topology.Setting{{Text: "a probe", Change: "add_check", Apply: func(s *topology.Service) { s.Detect = 30 }}}
		before := draft.New(inCluster(c.was))
		updated, changes := draft.Update(before, inCluster(now))
		checkModel(t, updated, changes, []string{"Note on " + now.Name + ": a reason.", "!was kept"})
		wantSettled(t, updated, inCluster(now))
		got, want := unavailabilities(t, updated)[now.Name], unavailabilities(t, draft.New(inCluster(now)))[now.Name]
		if got < want*0.999 || got > want*1.001 || got <= unavailabilities(t, before)[now.Name] {
			t.Errorf("got %v, want %v, for\n%s", got, want, updated)
		}
	}
}

// A correction does not remove a pod that the model refers to.
func TestReferencedPodsStay(t *testing.T) {
	text := draft.New(inCluster(topology.Service{Name: "web", Instances: 3, Detect: 30}))
	text = append(text, "system third = web.pod[3]\n"...)
	for _, now := range []topology.Service{
		{Name: "web", Instances: 1, Uncounted: 2, Detect: 30},
		{Name: "web", Instances: 3, OwnDisks: true, Detect: 30},
	} {
		updated, changes := draft.Update(text, inCluster(now))
		checkModel(t, updated, changes, []string{"pod x 3", "would break your references to web"})
	}
}

// Pods follow a cluster from Terraform into one zone and out again, unless the user has placed them.
func TestPodsInShrinkingCluster(t *testing.T) {
	cluster := func(zones int) *topology.Cloud {
		return shopCloud(func(web, _ *topology.Part, _ *topology.Cloud) {
			web.Kind = topology.ClusterNodes
			web.Zones = zones
		})
	}
	pods := inCluster(topology.Service{Name: "cart", Instances: 2, Detect: 30})
	text := draft.NewCloud(cluster(3))
	for _, zones := range []int{3, 1, 3, 1} {
		text, _ = draft.Update(mustUpdateCloud(t, text, cluster(zones)), pods)
		wantSettled(t, text, pods)
		fresh, _ := draft.Update(draft.NewCloud(cluster(zones)), pods)
		got, want := unavailabilities(t, text)["cart"], unavailabilities(t, fresh)["cart"]
		if got < want*0.999 || got > want*1.001 || strings.Contains(string(text), "runs pod x 2 in zone[1]") != (zones == 1) {
			t.Errorf("%d zones: got %v, want %v, for\n%s", zones, got, want, text)
		}
	}
	text, _ = draft.Update(editedModel(t, text, "runs pod x 2 in zone[1]", "runs pod x 2"), pods)
	if strings.Contains(string(text), "runs pod x 2 in") {
		t.Errorf("the edit is undone in\n%s", text)
	}
}

// Pods follow the nodes of a cluster from Terraform, unless they avoid spot capacity.
func TestPodsInSpotCluster(t *testing.T) {
	cluster := func(isSpot bool) *topology.Cloud {
		return shopCloud(func(web, _ *topology.Part, _ *topology.Cloud) {
			web.Kind = topology.ClusterNodes
			web.Spot = isSpot
		})
	}
	pods := inCluster(
		topology.Service{Name: "cart", Instances: 1, Detect: 30},
		topology.Service{Name: "pay", Instances: 1, Detect: 30, AvoidsSpot: true},
	)
	text := draft.NewCloud(cluster(false))
	for _, isSpot := range []bool{false, true, false} {
		text, _ = draft.Update(mustUpdateCloud(t, text, cluster(isSpot)), pods)
		checkModel(t, text, nil, []string{"service pay { runs pod x 1"})
		wantSettled(t, text, pods)
		if strings.Contains(string(text), "runs pod-spot x 1") != isSpot {
			t.Errorf("spot %t:\n%s", isSpot, text)
		}
	}
}
