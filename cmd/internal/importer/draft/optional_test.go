package draft_test

import (
	"testing"

	"nines/cmd/internal/importer/draft"
	"nines/cmd/internal/importer/topology"
)

const mailQuestion = "[question: mail, "

// callingOut returns a system in which the caller has one call.
func callingOut(platform topology.Platform, caller string, callee topology.Service) *topology.Topology {
	call := topology.Call{To: callee.Name}
	if platform == topology.Unknown {
		call.Seen = 3
	}
	return &topology.Topology{
		Platform: platform,
		Services: []topology.Service{{Name: caller, Instances: 1, Calls: []topology.Call{call}}, callee},
	}
}

// TestOptionalOnAllPlatforms checks that the same callee gets the same strength, whatever the files are.
func TestOptionalOnAllPlatforms(t *testing.T) {
	postfix := topology.Service{Name: "out", Software: topology.SoftwareOf("out", "example/postfix")}
	for _, c := range []struct {
		caller string
		callee topology.Service
		checks []string
	}{
		{"web", postfix, []string{"optional out", "!" + mailQuestion}},
		{"web", topology.Service{Name: "smtp"}, []string{"optional smtp", "!" + mailQuestion}},
		{"web", topology.Service{Name: "out", Title: "Amazon SES", External: true}, []string{"optional out"}},
		{"web", topology.Service{Name: "out", Host: "smtp.sendgrid.net:587", External: true}, []string{"optional out"}},
		{"web", topology.Service{Name: "out", Host: "notsendgrid.net", External: true}, []string{"needs out"}},
		{"web", topology.Service{Name: "smtp", Software: topology.SoftwareOf("smtp", "redis")}, []string{"needs smtp"}},
		{"web", topology.Service{Name: "unleash", Title: "PostgreSQL"}, []string{"needs unleash"}},
		{"web", topology.Service{Name: "smtp", Title: "Amazon SQS", External: true}, []string{"needs smtp", "!" + mailQuestion}},
		{"web", topology.Service{Name: "emailservice"}, []string{"needs emailservice", mailQuestion + "emailservice]"}},
		{"web", topology.Service{Name: "mail-db"}, []string{"needs mail-db", "!" + mailQuestion}},
		{"web", topology.Service{Name: "thumbnail"}, []string{"needs thumbnail", "!" + mailQuestion}},
		{"haproxy", postfix, []string{"needs out", mailQuestion + "out]"}},
		{"haproxy", topology.Service{Name: "smtp"}, []string{"needs smtp"}},
		{"haproxy", topology.Service{Name: "flagd"}, []string{"optional flagd"}},
	} {
		for platform := range topology.Catalogue + 1 {
			top := callingOut(platform, c.caller, c.callee)
			text := draft.New(top)
			if updated := settledUpdate(t, text, top, c.checks...); string(updated) != string(text) {
				t.Errorf("the same files change\n%s\nto\n%s", text, updated)
			}
		}
	}
	measured := callingOut(topology.Unknown, "web", postfix)
	measured.Monitored = true
	measured.Services[0].Calls[0].Hits = 1
	checkModel(t, draft.New(measured), nil, []string{"needs out"})
}

// TestProductsAreNotOptional checks that only a name for the team's own code makes a dependency from Terraform optional.
func TestProductsAreNotOptional(t *testing.T) {
	for _, name := range []string{"unleash", "feature-flags", "smtp"} {
		for i, check := range []string{name + " optional", "!" + name + " optional", "!" + name + " optional"} {
			cloud := shopCloud(nil) // a workload, a database and a queue
			callee := cloud.Parts[i]
			callee.Name = name
			callee.Calls = nil
			cloud.Parts[0].Calls = append(cloud.Parts[0].Calls, topology.Call{To: name})
			cloud.Parts = append(cloud.Parts, callee)
			checkModel(t, draft.NewCloud(cloud), nil, []string{check})
		}
	}
}

// TestOptionalIsCorrected updates drafts in which only the name of the callee decided, as in releases up to 1.9.
func TestOptionalIsCorrected(t *testing.T) {
	plain := topology.Service{Name: "out"}
	relay := topology.Service{Name: "out", Software: topology.SoftwareOf("", "postfix")}
	smtp := topology.Service{Name: "smtp"}
	for _, platform := range []topology.Platform{topology.Kubernetes, topology.Compose, topology.Unknown} {
		stored, now := draft.New(callingOut(platform, "web", plain)), callingOut(platform, "web", relay)
		corrected := settledUpdate(t, stored, now, "web now has `optional out` (was `needs out`)", "!by hand")
		settledUpdate(t, editedModel(t, corrected, "optional out", "needs out"), now, "needs out", "!now has")
		settledUpdate(t, editedModel(t, stored, "needs out", "needs out hits 5%"), now, "needs out hits 5%", "!now has")

		now = callingOut(platform, "web", smtp)
		current := draft.New(now)
		stored = current
		if platform.Counts() {
			stored = editedModel(t, stored, "; optional smtp", "")
		}
		if updated := settledUpdate(t, stored, now, "!by hand"); string(updated) != string(current) {
			t.Errorf("a draft that is right becomes\n%s", updated)
		}
		settledUpdate(t, editedModel(t, stored, "optional smtp", "needs smtp"), now, "needs smtp", "!by hand")

		now.Services[0].Software.Proxy = true
		corrected = settledUpdate(t, stored, now, "web now has `needs smtp` (was `optional smtp`)", "!by hand")
		settledUpdate(t, edit(t, corrected, `(?m)^( *)needs smtp`, "${1}optional smtp"), now, "optional smtp", "!now has")
	}
}

// TestOptionalBesideOtherCorrections corrects a dependency and the replicas of its caller in one update.
func TestOptionalBesideOtherCorrections(t *testing.T) {
	before := callingOut(topology.Kubernetes, "web", topology.Service{Name: "out", Instances: 1})
	before.Services[0].Instances = 3
	for _, correct := range []func(*topology.Service){
		func(s *topology.Service) { s.OwnDisks = true },
		func(s *topology.Service) { s.Instances, s.Uncounted = 1, 2 },
	} {
		now := callingOut(topology.Kubernetes, "web", topology.Service{Name: "out", Instances: 1, Software: topology.SoftwareOf("", "postfix")})
		now.Services[0].Instances = 3
		correct(&now.Services[0])
		settledUpdate(t, draft.New(before), now, "web now has `optional out`", "web now has 1 replica (was 3)", "!x 3 ")
	}
}

// TestOptionalInCloud checks the same rule for Terraform, in a first import and in an update.
func TestOptionalInCloud(t *testing.T) {
	calling := func(name, title string) *topology.Cloud {
		return &topology.Cloud{Parts: []topology.Part{
			{Name: "web", Kind: topology.Workload, Instance: "vm", Instances: 1, Zones: 1, Calls: []topology.Call{{To: name}}},
			{Name: name, Kind: topology.Hosted, Title: title},
		}}
	}
	checkModel(t, draft.NewCloud(calling("mailer", "")), nil, []string{"needs mailer }", mailQuestion})
	now := calling("out", "Amazon SES")
	checkModel(t, draft.NewCloud(now), nil, []string{"needs out optional }"})
	stored := draft.NewCloud(calling("out", ""))
	corrected := mustUpdateCloud(t, stored, now)
	checkModel(t, corrected, nil, []string{"x 1 in zone[1] needs out optional }"})
	checkModel(t, mustUpdateCloud(t, editedModel(t, corrected, "out optional", "out"), now), nil, []string{"!out optional"})
	for _, edited := range []string{"needs out hits 5%", "needs out  # for signing in", "optional out"} {
		checkModel(t, mustUpdateCloud(t, editedModel(t, stored, "needs out", edited), now), nil, []string{"!out optional"})
	}
}

// TestModeledWebhook checks that an update keeps a host that now seems to receive a webhook, and asks about it.
func TestModeledWebhook(t *testing.T) {
	stored := draft.New(callingOut(topology.Unknown, "web", topology.Service{Name: "a.example", External: true}))
	now := &topology.Topology{
		Services:  []topology.Service{{Name: "web"}},
		Ignored:   []topology.Ignored{{Service: "web", Name: "a.example", Why: "rare"}, {Service: "web", Name: "b.example", Why: "rare"}},
		Questions: []topology.Question{{Kind: topology.UnreadItem, Service: "web", Subject: "a webhook"}},
	}
	settledUpdate(t, stored, now, "needs a-example", "[ignored: web] b.example (rare)", "only rarely")
}
