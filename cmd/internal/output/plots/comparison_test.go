package plots

import (
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/summary"
	"nines/model"
)

// designWith returns a design with some services that are all equally available. The first one leads.
func designWith(file, name string, services ...string) Design {
	d := Design{File: file, Name: name, System: &model.System{}, Changes: map[string]*model.Value{}}
	d.Story.System = d.System
	d.Story.Lead = services[0]
	d.Story.Headline = services[:1]
	d.Story.Services = services
	for _, service := range services {
		target := model.Target{Name: service, Kind: model.ServiceTarget}
		down := model.Value{Measure: model.Unavailability, Method: model.Exact, Value: 0.01}
		d.System.Targets = append(d.System.Targets, target)
		d.Results = append(d.Results, model.Result{Target: target, Values: []model.Value{down}})
	}
	return d
}

// withVerdict adds a verdict on the service with the given index.
func withVerdict(d Design, service int, status model.Status) Design {
	d.Story.Verdicts = append(d.Story.Verdicts, model.Verdict{Requirement: &model.Requirement{Target: service, Text: "limit"}, Status: status})
	return d
}

// TestChooseSections checks which service stands for each design. A section is written as the services of its bars.
func TestChooseSections(t *testing.T) {
	shop := designWith("a", "a", "shop", "db")
	reversed := designWith("b", "b", "db", "shop")
	unrelated := designWith("b", "b", "store", "db")
	scenario := designWith("a", "b", "shop", "db")
	scenario.Results[1].Values[0].Value /= 2
	servicesIn := func(sections []section) (list []string) {
		for _, s := range sections {
			var names []string
			for _, o := range s.outcomes {
				names = append(names, o.target.Name)
			}
			list = append(list, strings.Join(names, " "))
		}
		return list
	}
	for name, c := range map[string]struct {
		second                  Design
		selected, shown, others []string
	}{
		"the lead of the first file": {second: reversed, shown: []string{"shop shop"}, others: []string{"db db"}},
		"unrelated files":            {second: unrelated, shown: []string{"shop store"}},
		"a selected service":         {second: reversed, selected: []string{"db"}, shown: []string{"db db"}},
		"one that a file lacks":      {second: unrelated, selected: []string{"shop"}, shown: []string{"shop store"}},
		"two, and a file lacks one":  {second: unrelated, selected: []string{"db", "shop"}, shown: []string{"db db", "shop store"}},
		"two that both files have":   {second: reversed, selected: []string{"shop", "db"}, shown: []string{"shop shop", "db db"}},
		"what differs in a scenario": {second: scenario, shown: []string{"db db"}},
	} {
		shown, others := chooseSections([]Design{shop, c.second}, c.selected)
		if !slices.Equal(servicesIn(shown), c.shown) || !slices.Equal(servicesIn(others), c.others) {
			t.Errorf("%s: got %q and %q, want %q and %q", name, servicesIn(shown), servicesIn(others), c.shown, c.others)
		}
	}
}

// TestSubstituteHasNoChange checks that the change of a service is not shown below the bar of another service.
func TestSubstituteHasNoChange(t *testing.T) {
	second := designWith("b", "b", "store", "db")
	second.Changes = map[string]*model.Value{"store": {Value: 1}, "db": {Value: 2}}
	sections := substitutedSections([]Design{designWith("a", "a", "shop", "db"), second}, []string{"shop", "db"})
	if o := sections[0].outcomes[1]; o.design != "b (store)" || o.change != nil {
		t.Errorf("in place of shop: got %q with the change %v", o.design, o.change)
	}
	if o := sections[1].outcomes[1]; o.design != "b" || o.change != second.Changes["db"] {
		t.Errorf("db: got %q with the change %v", o.design, o.change)
	}
}

// TestJointLead checks that a miss changes the subject of a chart of scenarios, but not of files.
func TestJointLead(t *testing.T) {
	for file, want := range map[string]string{"a": "mail", "b": "shop"} {
		second := withVerdict(designWith(file, "b", "mail", "shop"), 0, model.Fail)
		if got := JointStory([]Design{designWith("a", "a", "shop", "mail"), second}).Lead; got != want {
			t.Errorf("with a second design from file %s, %s leads, want %s", file, got, want)
		}
	}
}

func TestDoubt(t *testing.T) {
	for status, want := range map[model.Status]string{
		model.Pass:      "",
		model.Fail:      "",
		model.Undecided: "Undecided: limit.",
		judge.AtRisk:    "At risk: limit. Your ranges allow a miss.",
	} {
		if got := Doubt([]Design{withVerdict(designWith("a", "a", "shop"), 0, status)}); got != want {
			t.Errorf("%s: got %q, want %q", status, got, want)
		}
	}
}

func TestBriefVerdict(t *testing.T) {
	for status, want := range map[model.Status]string{model.Pass: "meets 99 %", model.Fail: "misses 99 %", judge.AtRisk: "99 % at risk"} {
		if got := briefVerdict(status, "99 %"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// TestLegendOfRequestCauses checks that the legend does not claim that failed requests need other failures.
func TestLegendOfRequestCauses(t *testing.T) {
	for cause, needsOthers := range map[string]bool{
		model.DomainCause: true, model.ErrorsCause: false, model.TimeoutCause: false, model.MessagesCause: false, model.DemandCause: false,
	} {
		x := model.Explanation{Down: 0.01}
		x.Budget = []model.Cost{{Name: "db", Cause: "component", Share: 0.6}, {Name: "api", Cause: cause, Share: 0.4}}
		x.Singles = []model.Single{{Event: model.Event{Name: "db", Cause: "component", Probability: 0.006}}}
		got := Causes(Design{System: &model.System{}, Explanation: &x}).Tones[chart.Secondary]
		if got == "" || strings.Contains(got, "only with other failures") != needsOthers {
			t.Errorf("%s: got the legend %q", cause, got)
		}
	}
}

func TestTargetReplacesRequirements(t *testing.T) {
	sys := loaded(t, "component db { availability 99% }\nservice shop { needs db }\nrequire shop.availability >= 99.9%")
	for hasTarget, want := range map[bool]string{false: "99.9 % SLO", true: "99.9 % target"} {
		d := designWith("a", "a", "shop")
		d.System, d.HasTarget = sys, hasTarget
		if got := d.outcomes()[0].slo.name(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestStatusOfWindowSLO(t *testing.T) {
	for requirement, want := range map[string]model.Status{"downtime <= 1h/mo with 95%": model.Fail, "outages <= 1/y": ""} {
		sys := loaded(t, "component db { fails every 30d repair 1h }\nservice shop { needs db }\nrequire shop."+requirement)
		story := summary.Story{System: sys, Verdicts: []model.Verdict{{Requirement: &sys.Requirements[0], Status: model.Fail}}}
		if got := sloStatus(story, "shop"); got != want {
			t.Errorf("%s: got %q, want %q", requirement, got, want)
		}
	}
}

func TestChangeWithAssumedRepairs(t *testing.T) {
	assumed := func(hours float64) model.Value {
		usual := exactTime(hours * 3600)
		v := usual
		v.Method, v.Bounded, v.Low, v.High, v.Usual = model.Approximate, true, 600, 36000, &usual
		return v
	}
	for _, c := range []struct {
		second model.Value
		want   string
	}{{assumed(2), "ranges overlap"}, {assumed(1), "no change beyond the error"}, {exactTime(100 * 3600), "more"}} {
		s := section{label: "shop", outcomes: []outcome{{design: "a", downtime: assumed(1)}, {design: "b", downtime: c.second}}}
		if got := s.changeText(s.outcomes[1]); !strings.HasSuffix(got, c.want) {
			t.Errorf("got %q, want %q", got, c.want)
		}
		if got := s.tieFinding(); c.want != "more" && (got == summary.RangesOverlap) != (c.want == "ranges overlap") {
			t.Errorf("%s: got the finding %q", c.want, got)
		}
	}
}

func TestOtherTitles(t *testing.T) {
	titled := func(title string) Design {
		sys := loaded(t, `component db "`+title+`" { availability 99% }  service shop { needs db }`)
		return Design{System: sys, Results: []model.Result{{Budget: []model.Cost{{Name: "db", Cause: model.ComponentCause}}}}}
	}
	for title, want := range map[string]bool{"Postgres": false, "MySQL": true} {
		if got := haveOtherTitles([]Design{titled("Postgres"), titled(title)}); got != want {
			t.Errorf("Postgres and %s: got %v", title, got)
		}
	}
}

func TestComparisonNamesChangedVerdicts(t *testing.T) {
	for _, hasTarget := range []bool{false, true} {
		list := []Design{
			withVerdict(designWith("a", "a", "shop", "db"), 1, model.Pass),
			withVerdict(designWith("a", "b", "shop", "db"), 1, model.Fail),
		}
		list[0].HasTarget, list[1].HasTarget = hasTarget, hasTarget
		for i, bar := range Comparison(list, []string{"shop", "db"}).Bars {
			names := slices.ContainsFunc(bar.Heading, func(p chart.Phrase) bool { return strings.Contains(p.Text, "limit") })
			if names != (i == 1 && !hasTarget) {
				t.Errorf("with a target: %v: bar %d has the heading %v", hasTarget, i, bar.Heading)
			}
		}
	}
}

func TestLabelsOfComparedFailures(t *testing.T) {
	outages, mission := outagesOfShop(), outagesOfShop()
	mission.Focused = nil
	mission.Explanation.At, mission.Explanation.Down = model.Year, 0.2
	mttf := outagesOfShop()
	mttf.Focused.Focus.Measure = model.MTTF
	mttf.Focused.Values[0] = model.Value{Measure: model.MTTF, Method: model.Exact, Value: model.Year / 4}
	for want, d := range map[string]Design{"3.00": outages, probabilityText(0.15): mission, "75.0 %": mttf} {
		other := d
		other.Name = "b"
		if got := FailureComparison([]Design{d, other}).Bars[0].Segments[0].Text; !strings.HasSuffix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// TestComparisonOfUnknownDowntime checks that a downtime with a useless range gets neither causes nor a share.
func TestComparisonOfUnknownDowntime(t *testing.T) {
	const hour = 3600
	design := func(name string, low, high float64) Design {
		d := designWith(name, name, "shop")
		down := model.Value{Measure: model.Downtime, Method: model.Simulated, Value: 0.9 * high, Bounded: true, Low: low, High: high}
		d.Results[0].Values = append(d.Results[0].Values, down)
		d.Results[0].Budget = []model.Cost{{Name: "db", Cause: model.ComponentCause, Share: 1}}
		return d
	}
	worse := design("b", 8*hour, 10*hour)
	for low, isKnown := range map[float64]bool{1.6 * hour: true, 0.01 * hour: false} {
		g := Comparison([]Design{design("a", low, 2*hour), worse}, nil)
		if strings.Contains(g.Finding, "%") != isKnown || (g.Bars[0].Segments != nil) != isKnown || g.Bars[1].Segments == nil {
			t.Errorf("from %g s: got %q and %+v", low, g.Finding, g.Bars)
		}
	}
}
