package summary

import (
	"fmt"
	"strings"
	"testing"

	"nines/model"
)

const twoServices = `component db { fails every 30d repair 1h  costs 5/mo }
	service a { needs db }
	service b { needs db }
	`

func TestRequirementsOfStory(t *testing.T) {
	for _, c := range []struct {
		requirement string
		status      model.Status
		unmetSLO    string
		lacksTables bool
	}{
		{"slo a 99%", model.Pass, "", false},
		{"slo a 99%", model.Undecided, "a", false},
		{"require b.downtime <= 1h/y", model.Fail, "b", false},
		{"require a.outages <= 1/y", model.Fail, "", false},
		{"require a survives db", model.Fail, "", false},
		{"require a.cost <= 1/mo", model.Fail, "", true},
	} {
		sys := loadSystem(t, twoServices+c.requirement)
		q := &sys.Requirements[0]
		s := Story{System: sys, Verdicts: []model.Verdict{{Requirement: q, Status: c.status}}}
		if s.UnmetSLO() != c.unmetSLO || s.LacksTables(q) != c.lacksTables {
			t.Errorf("%+v: got %q and %v", c, s.UnmetSLO(), s.LacksTables(q))
		}
	}
}

// TestContenders checks that only the selected services with an SLO compete for the lead.
func TestContenders(t *testing.T) {
	const slos = "service c { needs db }\nslo a 99%\nslo c 99%\n"
	for _, c := range []struct{ more, selected, want string }{
		{more: "", want: ""},
		{more: slos + "require b.outages <= 1/y", want: "a c"},
		{more: slos, selected: "a b", want: "a"},
		{more: slos, selected: "b", want: ""},
	} {
		got := Contenders(loadSystem(t, twoServices+c.more), strings.Fields(c.selected))
		if strings.Join(got, " ") != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

// TestStoryCompares checks that several headline services are compared if they are selected, or are alternatives that miss
// nothing.
func TestStoryCompares(t *testing.T) {
	for _, c := range []struct {
		more, selected string
		status         model.Status
		want           bool
	}{
		{want: true},
		{more: "# [public: a, b]"},
		{more: "# [public: a, b]", selected: "a b", want: true},
		{more: "service c { needs a }\nservice d { needs a }"},
		{more: "quorum q { db x 3 }\nservice c { needs q }\nservice d { needs q }", want: true},
		{more: "slo a 99%\nslo b 99%", status: model.Pass},
		{more: "require a.mttf >= 1d\nrequire b.mttf >= 1d", status: model.Pass, want: true},
		{more: "require a.mttf >= 1d\nrequire b.mttf >= 1d", status: model.Fail},
	} {
		sys := loadSystem(t, twoServices+c.more)
		var verdicts []model.Verdict
		for i := range sys.Requirements {
			verdicts = append(verdicts, model.Verdict{Requirement: &sys.Requirements[i], Status: c.status})
		}
		if got := NewStory(sys, strings.Fields(c.selected), nil, verdicts).Compares; got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

// TestLeadOfLostData checks that a missed limit on data loss counts for a service that uses the store.
func TestLeadOfLostData(t *testing.T) {
	const design = `component disk { fails every 1y repair 1h loses data }
		store data { disk x 3 read 1 write 2 backup every 1d restore 1h }
		service blog { fails every 1y repair 1h }
		service shop { needs data.write }
		require data.rpo <= 1h
		`
	for _, more := range []string{"", "slo blog 99%", "slo blog 99%\nservice cart { needs data.read }"} {
		sys := loadSystem(t, design+more)
		if got := NewStory(sys, nil, nil, []model.Verdict{{Requirement: &sys.Requirements[0], Status: model.Fail}}).Lead; got != "shop" {
			t.Errorf("%q: got %s, want shop", more, got)
		}
	}
}

// TestManyContenders checks that the downtime picks the lead among many services without requirements.
func TestManyContenders(t *testing.T) {
	const limits = "require s0.mttf >= 1d\nrequire s1.mttf >= 1d\n"
	for _, c := range []struct {
		text           string
		services, want int
	}{
		{"", FewServices, 0},
		{"", FewServices + 1, FewServices + 1},
		{limits, FewServices + 1, 0},
	} {
		text := c.text
		for i := range c.services {
			text += fmt.Sprintf("service s%d { fails every 9d repair 1h }\n", i)
		}
		if got := Contenders(loadSystem(t, text), nil); len(got) != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestComparedService(t *testing.T) {
	file := func(lead, requirements string) Story {
		const services = "service a { availability 99% }\nservice b { availability 99% }\nservice c { availability 99% }\n"
		return Story{Subjects: Subjects{Lead: lead}, System: loadSystem(t, services+requirements)}
	}
	for name, c := range map[string]struct {
		files []Story
		want  string
	}{
		"the same lead":   {[]Story{file("a", "slo b 90%"), file("a", "slo b 90%")}, "a"},
		"one shared SLO":  {[]Story{file("a", "slo a 90%\nslo b 90%\nslo b 80%"), file("c", "slo b 90%")}, "b"},
		"two shared SLOs": {[]Story{file("a", "slo b 90%\nslo c 90%"), file("c", "slo b 90%\nslo c 90%")}, "a"},
		"not in all":      {[]Story{file("a", "slo b 90%"), file("b", "slo b 90%"), file("b", "")}, "a"},
		"not an SLO":      {[]Story{file("a", "require b.mttf >= 1d"), file("b", "require b.mttf >= 1d")}, "a"},
	} {
		if got := ComparedService(c.files); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}
