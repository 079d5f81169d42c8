package slo

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/input/compiled"
	"nines/dsl"
	"nines/model"
)

// shop returns a model in which a proxy needs web, which needs db. The service batch stands apart.
func shop(t *testing.T) *compiled.Model {
	text := []byte(`service db { never fails }
service web { needs db }
service proxy { needs web }
system batch = disk
component disk { never fails }`)
	sys, problems := dsl.Load("m", text, dsl.Options{})
	if sys == nil {
		t.Fatal(problems)
	}
	return &compiled.Model{Paths: []string{"m"}, Texts: map[string][]byte{"m": text}, System: sys}
}

// TestMatcher checks which services a Pyrra SLO covers. Each reading is a list of services that must all meet the target.
func TestMatcher(t *testing.T) {
	type renames = map[string][]string
	for _, c := range []struct {
		name, labels, grouping string
		renames                renames
		readings               []string
		warning                string
	}{
		{labels: `job="web"`, readings: []string{"web"}},
		{labels: `job=~"web|db"`, readings: []string{"db", "web"}},
		{labels: `job=~"web|db"`, grouping: "job", readings: []string{"db web"}},
		{labels: `job=~"web|mail"`, readings: []string{"web"}, warning: "only partly checked"},
		{labels: `job="mail"`, warning: "not checked"},

		// An expression must match the whole name.
		{labels: `job=~".*b"`, readings: []string{"db", "web"}},
		{labels: `job=~".*b"`, grouping: "job", readings: []string{"db web"}},
		{labels: `job=~".*b",job!="db"`, readings: []string{"web"}},
		{labels: `job=~".*b",job!="d."`, readings: []string{"db", "web"}},
		{labels: `job=~"\\w{3}"`, readings: []string{"web"}},
		{labels: `job=~".+"`, warning: "not checked"},
		{labels: `job=~"we["`, warning: "not checked"},
		{labels: `route=~"w.*"`, grouping: "route", warning: "not checked"},

		// The name of the SLO counts unless a plain label gives a service of the model.
		{name: "db", labels: `job="web"`, readings: []string{"web"}},
		{name: "db", labels: `service="web"`, readings: []string{"web"}},
		{name: "db", labels: `job="mail"`, readings: []string{"db"}},
		{name: "db", labels: `exported_service="web"`, readings: []string{"db", "web"}},
		{name: "db", labels: `job=~"web|db"`, readings: []string{"db", "web"}},

		// A grouping without a matcher covers what needs the job or what it needs, or else everything.
		{labels: `job="web"`, grouping: "service", readings: []string{"db", "proxy", "web"}},
		{labels: `job="web",service!="db"`, grouping: "service", readings: []string{"proxy", "web"}},
		{labels: `job="batch"`, grouping: "service", readings: []string{"batch"}},
		{labels: `job="mail"`, grouping: "service", readings: []string{"batch", "db", "proxy", "web"}},
		{labels: `job=~"web|mail"`, grouping: "service", readings: []string{"batch", "db", "proxy", "web"}, warning: "only partly"},
		{labels: `service="web"`, grouping: "job", readings: []string{"web"}},
		{labels: `job="web"`, grouping: "route", readings: []string{"web"}},

		// Each service that the user names must meet the target.
		{labels: `job="web"`, renames: renames{"ok": {"db", "batch"}}, readings: []string{"batch db"}},
		{labels: `job=~"web|db"`, renames: renames{"ok": {"db"}}, readings: []string{"db"}},
		{labels: `job=~"web|mail"`, renames: renames{"mail": {"batch"}}, readings: []string{"batch web"}},
		{name: "db", labels: `job="mail"`, renames: renames{"mail": {"web"}}, readings: []string{"web"}},
	} {
		slos, problems, ok := Read(File{Text: fmt.Appendf(nil, `{kind: ServiceLevelObjective, metadata: {name: %s},
  spec: {target: 99.5, window: 1w, indicator: {ratio: {total: {metric: 'n{%s}'}, grouping: [%s]}}}}`,
			cmp.Or(c.name, "ok"), c.labels, c.grouping)})
		if !ok {
			t.Fatal(problems)
		}
		matcher := NewMatcher(slos, func(names ...string) []string {
			for _, name := range names {
				if to := c.renames[name]; to != nil {
					return to
				}
			}
			return nil
		})
		m := shop(t)
		var readings []string
		for _, services := range matcher.AddTo(m)[0].readings {
			readings = append(readings, strings.Join(slices.Sorted(slices.Values(services)), " "))
		}
		slices.Sort(readings)
		if readings = slices.Compact(readings); !slices.Equal(readings, c.readings) {
			t.Errorf("%+v: got %q", c, readings)
		}
		if got, want := len(m.System.Requirements), len(strings.Fields(strings.Join(c.readings, " "))); got != want {
			t.Errorf("%+v: got %d requirements, want one for each service", c, got)
		}
		if left := matcher.LeftOut(); (left == nil) != (c.warning == "") || !strings.Contains(fmt.Sprint(left), c.warning) {
			t.Errorf("%+v: got %v", c, left)
		}
	}
}

// TestReview checks that the worst verdict decides a reading, and that the readings must agree.
func TestReview(t *testing.T) {
	const met, missed, open = model.Pass, model.Fail, model.Undecided
	sys := &model.System{Targets: []model.Target{{Name: "a"}, {Name: "b"}, {Name: "c[1]"}, {Name: "c[2]"}}}
	for _, c := range []struct {
		readings [][]string
		statuses []model.Status // by target
		differ   bool
	}{
		{[][]string{{"a"}, {"b"}}, []model.Status{met, met, missed}, false},
		{[][]string{{"a"}, {"b"}}, []model.Status{missed, missed}, false},
		{[][]string{{"a"}, {"b"}}, []model.Status{met, missed}, true},
		{[][]string{{"a"}, {"b"}}, []model.Status{met, open}, true},
		{[][]string{{"a"}, {"b"}}, []model.Status{missed}, false},
		{[][]string{{"a", "b"}}, []model.Status{met, missed}, false},
		{[][]string{{"a", "b"}, {"b"}}, []model.Status{open, missed}, false},
		{[][]string{{"a", "b"}, {"b"}}, []model.Status{met, open}, false},
		{[][]string{{"a"}, {"c"}}, []model.Status{met, met, met, missed}, true},
		{[][]string{{"a"}, {"c[1]"}}, []model.Status{missed, met, met, missed}, true},
	} {
		s := &SLO{Name: "ok", Pos: model.Pos{Line: 7}}
		verdicts := []model.Verdict{{Requirement: &model.Requirement{}, Status: missed}} // of another requirement
		for target, status := range c.statuses {
			verdicts = append(verdicts, model.Verdict{Requirement: &model.Requirement{Target: target, Pos: s.Pos}, Status: status})
		}
		if found := (Match{slo: s, readings: c.readings}).Review(sys, verdicts); (found != nil) != c.differ {
			t.Errorf("%+v: got %v", c, found)
		}
	}
}

// An SLO with a hint of a time limit can be missed or undecided, but not met.
func TestTimeHintWithholdsPass(t *testing.T) {
	sys := &model.System{Targets: []model.Target{{Name: "web"}}}
	for _, c := range []struct {
		hint, limit  string
		status, want model.Status
		help         string
	}{
		{"", "", model.Pass, model.Pass, ""},
		{"name", "", model.Fail, model.Fail, ""},
		{"name", "", model.Undecided, model.Undecided, ""},
		{"name", "", model.Pass, model.Undecided, "with your own limit"},
		{"indicator", "2s", model.Pass, model.Undecided, "`require web answers within 2s with 99.5%` in the model instead."},
	} {
		s := &SLO{Percent: 99.5, Window: day, timeHint: c.hint, timeLimit: c.limit}
		value := &model.Value{Value: 0.999}
		verdicts := []model.Verdict{{Requirement: &model.Requirement{}, Status: c.status, Value: value}}
		Match{slo: s, readings: [][]string{{"web"}}}.Review(sys, verdicts)
		v := verdicts[0]
		if v.Status != c.want || v.Value != value || (v.Help == "") != (c.help == "") || !strings.Contains(v.Help, c.help) {
			t.Errorf("%+v: got %+v", c, v)
		}
	}
}

// An SLO that is not checked gives a note instead of a requirement.
func TestUncheckedIsLeftOut(t *testing.T) {
	slos := []SLO{{Name: "fast", Unchecked: measuresLatency, selectors: []selector{named("web")}}}
	matcher := NewMatcher(slos, func(...string) []string { return nil })
	matches := matcher.AddTo(shop(t))
	if left := matcher.LeftOut(); matches != nil || len(left) != 1 || left[0].Code != "N286" {
		t.Errorf("got %v and %v", matches, left)
	}
}
