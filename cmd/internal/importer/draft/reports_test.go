package draft_test

import (
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/importer/draft"
	"nines/cmd/internal/importer/draft/internal/marker"
	"nines/cmd/internal/importer/topology"
	"nines/model"
)

// TestOnlyNewRemarksAreReported checks that a remark explains a change of its service only once.
func TestOnlyNewRemarksAreReported(t *testing.T) {
	web := func(instances int, remark string) *topology.Topology {
		return inCluster(topology.Service{Name: "web", Instances: instances, Detect: 30, Remark: remark})
	}
	text := draft.New(web(2, "old"))
	settledUpdate(t, text, web(3, "old; new"), "Note on web: new.", "!Note on web: old")
	settledUpdate(t, text, web(2, "old; new"), "!Note on web")
}

// TestKeptCountIsExplained checks that a report does not claim a count for the files if they may have more replicas.
func TestKeptCountIsExplained(t *testing.T) {
	text := draft.New(inCluster(topology.Service{Name: "web", Instances: 3, Detect: 30}))
	text = editedModel(t, text, "pod x 3", "pod x n", "", "param n = 4")
	for want, now := range map[string]topology.Service{
		"web has 1 replica in the files, but": {Instances: 1},
		"web counts as 1 replica in a first":  {Instances: 2, OwnDisks: true},
		"web counts as 2 replicas in a first": {Instances: 2, Uncounted: 1},
	} {
		now.Name, now.Detect = "web", 30
		updated, changes := draft.Update(text, inCluster(now))
		checkModel(t, updated, changes, []string{want})
	}
}

// TestAdviceAloneRewritesNothing checks that missing advice waits for another change, and that stale advice does not.
func TestAdviceAloneRewritesNothing(t *testing.T) {
	web := func(setting string) *topology.Topology {
		s := topology.Service{Name: "web", Instances: 2, Detect: 30}
		if setting != "" {
			s.Setting = &topology.Setting{Text: setting, Change: model.OneMore, Apply: func(s *topology.Service) { s.Instances++ }}
		}
		return inCluster(s)
	}
	wantSettled(t, draft.New(web("")), web("replicas: 3"))
	settledUpdate(t, draft.New(web("count: 3")), web("replicas: 3"), "Updated the [advice]", "replicas: 3", "!count: 3")

	cloud := func(instances int) *topology.Cloud {
		return shopCloud(func(web, _ *topology.Part, _ *topology.Cloud) { web.Instances = instances })
	}
	text := draft.NewCloud(cloud(3))
	for _, isNew := range []bool{true, false} {
		var sentence string
		text, sentence = draft.AdviseCloud(text, cloud(3), []topology.Setting{{Text: "count = 4", Cloud: cloud(4)}})
		if !strings.Contains(string(text), "[advice: web] count = 4") || (sentence != "") != isNew {
			t.Errorf("got %q and\n%s", sentence, text)
		}
	}
}

// TestMailQuestions checks that each hard dependency that may only send mail gets one question, which alone changes no model.
func TestMailQuestions(t *testing.T) {
	top := inCluster(
		topology.Service{Name: "web", Instances: 1, Calls: []topology.Call{{To: "mailer"}, {To: "emailservice"}, {To: "smtp"}}},
		topology.Service{Name: "admin", Instances: 1, Calls: []topology.Call{{To: "mailer", Optional: true}}},
		topology.Service{Name: "mailer", Instances: 1},
		topology.Service{Name: "emailservice", Instances: 1},
		topology.Service{Name: "smtp", Instances: 1},
	)
	text := edit(t, draft.New(top), `(?m)^# \[question: mail, mailer\].*\n`, "$0$0")
	var got []string
	for _, q := range questionsOf(t, text) {
		if q.Topic == marker.AboutMail {
			got = append(got, q.Steps[0].Lines[0])
		}
	}
	if slices.Sort(got); !slices.Equal(got, []string{"optional emailservice", "optional mailer"}) {
		t.Errorf("got %q", got)
	}
}

// TestSpareFromAdvice checks that the answer to a question about a single replica takes only the advice for its second one.
func TestSpareFromAdvice(t *testing.T) {
	top := inCluster(topology.Service{Name: "web", Instances: 1, Detect: 30, Zonal: true})
	top.Questions = []topology.Question{{Kind: topology.Assumption, Service: "web", Subject: "it is so", Lacks: topology.SpareInstance}}
	text := draft.New(top)
	for advice, isTaken := range map[string]bool{
		"one_more; web: runs pod x 1 -> runs other x 2":  true,
		"automate; web: runs pod x 1 -> runs other x 2":  false,
		"one_more; web: runs pod x 1 -> runs other x 3":  false,
		"one_more; web: runs pod -> runs other x 2":      false,
		"one_more; web: runs vm x 1 -> runs other x 2":   false,
		"one_more; cart: runs pod x 1 -> runs other x 2": false,
	} {
		got := proposals(t, editedModel(t, text, "", "# [advice: web] more; ; "+advice))
		if !strings.Contains(got, " x 2") || strings.Contains(got, "runs other") != isTaken {
			t.Errorf("%s: got %s", advice, got)
		}
	}
}

// TestWebhookQuestions checks that only the caller of a host that the model keeps is asked about it.
func TestWebhookQuestions(t *testing.T) {
	stored := draft.New(callingOut(topology.Unknown, "web", topology.Service{Name: "a.example", External: true}))
	for _, c := range []struct {
		platform     topology.Platform
		caller, host string
		kind         topology.QuestionKind
		isAsked      bool
	}{
		{topology.Unknown, "web", "a.example", topology.UnreadItem, true},
		{topology.Unknown, "web", "b.example", topology.UnreadItem, false},
		{topology.Unknown, "jobs", "a.example", topology.UnreadItem, false},
		{topology.Unknown, "web", "a.example", topology.Assumption, false},
		{topology.Catalogue, "web", "a.example", topology.UnreadItem, false},
	} {
		updated, _ := draft.Update(stored, &topology.Topology{
			Platform:  c.platform,
			Services:  []topology.Service{{Name: "web"}, {Name: "jobs"}},
			Ignored:   []topology.Ignored{{Service: c.caller, Name: c.host, Why: "rare"}},
			Questions: []topology.Question{{Kind: c.kind, Service: "web", Subject: "a webhook"}},
		})
		if strings.Contains(string(updated), "that web calls only rarely") != c.isAsked {
			t.Errorf("%+v: got\n%s", c, updated)
		}
	}
}

// TestSpotCapacityInCloud checks that spot capacity adds a failure to instances and nodes, beside that of their machine.
func TestSpotCapacityInCloud(t *testing.T) {
	for _, kind := range []topology.PartKind{topology.Workload, topology.ClusterNodes} {
		for isSpot, taken := range map[bool]string{true: "fails every reclaimed", false: "!reclaimed"} {
			text := draft.NewCloud(&topology.Cloud{Parts: []topology.Part{
				{Name: "web", Kind: kind, Instance: "task", Instances: 2, Zones: 2, Spot: isSpot},
			}})
			checkModel(t, text, nil, []string{taken, "every node"})
		}
	}
}

// TestMailInCloud checks that only a hard dependency that may only send mail gets a question, whichever caller comes last.
func TestMailInCloud(t *testing.T) {
	caller := func(name string) topology.Part {
		calls := []topology.Call{{To: "smtp"}}
		return topology.Part{Name: name, Kind: topology.Workload, Instance: "vm", Instances: 1, Zones: 1, Calls: calls}
	}
	relay := topology.Part{Name: "smtp", Kind: topology.Hosted}
	parts := []topology.Part{caller("haproxy"), caller("web"), relay}
	checkModel(t, draft.NewCloud(&topology.Cloud{Parts: parts}), nil, []string{mailQuestion})
	checkModel(t, draft.NewCloud(&topology.Cloud{Parts: parts[1:]}), nil, []string{"!" + mailQuestion})
}

// TestExternalServicesHaveNoNodes checks that the limits of a cluster from Terraform apply only to its pods.
func TestExternalServicesHaveNoNodes(t *testing.T) {
	text := draft.NewCloud(shopCloud(func(web, _ *topology.Part, _ *topology.Cloud) {
		web.Kind, web.Zones, web.Spot = topology.ClusterNodes, 1, true
	}))
	text, _ = draft.Update(text, inCluster(
		topology.Service{Name: "cart", Instances: 1, Detect: 30, Calls: []topology.Call{{To: "psp"}}},
		topology.Service{Name: "psp", External: true},
	))
	for _, fact := range []string{"; spot", "; cluster in one zone"} {
		if got := strings.Count(string(text), fact); got != 1 {
			t.Errorf("%d services have the fact %q in\n%s", got, fact, text)
		}
	}
}
