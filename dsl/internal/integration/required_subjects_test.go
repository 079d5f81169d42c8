package integration

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/model"
)

// TestRequiredSubjects checks the results that a requirement gives to a component or a `bft` group against formulas.
func TestRequiredSubjects(t *testing.T) {
	const router = "component router { fails every 99h repair 1h }\n"
	const chain = "component peer { fails every 9h repair 1h }\nbft chain { peer x 4 }\n"
	const twoOfFourDown = 1 - 0.9*0.9*0.9*0.9 - 4*0.1*0.9*0.9*0.9
	for _, c := range []struct {
		text, subjects string
		down           float64
	}{
		{router + "require router.availability >= 99.5%", "router", 0.01},
		{router + "require router >= 99.5%", "router", 0.01},
		{router + "slo router 99.5%\nrequire router recovers within 4h", "router router", 0.01},
		{router + "service shop { needs router }\nrequire router.mttf >= 1d", "router", 0.01},
		{"component router { fails every 99h repair 1h errors 10% }\nslo router 90%", "router", 1 - 0.99*0.9},
		{"component disk[2] { availability 99% }\nslo disk 90%", "disk[1] disk[2]", 0.01},
		{"component disk[2] { availability 99% }\nrequire disk[2].availability >= 90%", "disk[2]", 0.01},
		{
			"domain site[2] { availability 90%  component lb { availability 99% } }\nrequire site.lb.nines >= 0.5",
			"site[1].lb site[2].lb", 1 - 0.9*0.99,
		},
		{chain + "require chain.availability >= 90%", "chain", twoOfFourDown},
		{chain + "service ledger { needs chain }\nrequire chain survives any peer", "chain", twoOfFourDown},
	} {
		sys, problems := dsl.Load("", []byte(c.text), dsl.Options{})
		if slices.ContainsFunc(problems, func(d model.Diagnostic) bool { return d.Severity != model.Note }) {
			t.Errorf("%s\ngot %v", c.text, problems)
			continue
		}
		var subjects []string
		for _, q := range sys.Requirements {
			name := sys.Targets[q.Target].Name
			subjects = append(subjects, name)
			if got := measureOf(t, c.text, name, model.Unavailability); math.Abs(got/c.down-1) > 1e-9 {
				t.Errorf("%s\n%s: got %g, want %g", c.text, name, got, c.down)
			}
		}
		if got := strings.Join(subjects, " "); got != c.subjects {
			t.Errorf("%s\ngot requirements on %q, want %q", c.text, got, c.subjects)
		}
	}
}

func TestBFTWithoutRequirementHasNoResult(t *testing.T) {
	const text = "component peer { availability 99% }\nbft chain { peer x 4 }\nservice ledger { needs chain }\nslo 99%"
	if sys, problems := dsl.Load("", []byte(text), dsl.Options{}); sys == nil || len(sys.Targets) != 1 {
		t.Errorf("got %v, want only the result of the service", problems)
	}
}

// TestSuggestedStore checks that the `store` which W141 suggests gets no warning of its own.
func TestSuggestedStore(t *testing.T) {
	suggestion := regexp.MustCompile("`(store data .*?)`")
	for _, size := range []string{"", "[3]", "[4]", "[5]", "[8]"} {
		disk := fmt.Sprintf("component disk%s { fails every 2y repair 1d loses data }\n", size)
		members := "disk"
		if size == "" {
			members = "disk x 2"
		}
		_, problems := dsl.Load("", []byte(disk+"system photos = any of "+members), dsl.Options{})
		i := slices.IndexFunc(problems, func(d model.Diagnostic) bool { return d.Code == "W141" })
		if i < 0 {
			t.Fatalf("%sgot %v, want W141", disk, problems)
		}
		text := disk + suggestion.FindStringSubmatch(problems[i].Help)[1]
		_, problems = dsl.Load("", []byte(text), dsl.Options{})
		if slices.ContainsFunc(problems, func(d model.Diagnostic) bool { return d.Severity != model.Note }) {
			t.Errorf("%s\ngot %v", text, problems)
		}
	}
}
