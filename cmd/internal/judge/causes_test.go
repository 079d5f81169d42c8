package judge

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"nines/model"
)

// TestCauses checks how causes of downtime are grouped. Members of an array share a row only if their shares are equal,
// many deploys share a row, and no share is lost.
func TestCauses(t *testing.T) {
	cost := func(name string, share float64) model.Cost {
		return model.Cost{Name: name, Cause: "component", Share: share}
	}
	budget := []model.Cost{cost("zone[1]", 0.3), cost("zone[2]", 0.1), cost("zone[3]", 0.1)}
	for i := range 12 {
		budget = append(budget, cost(string(rune('a'+i)), 0.01*float64(12-i)/6))
	}
	list, rest := Causes(budget, false)
	if got := list[0].Label() + ", " + list[1].Label(); got != "zone[1], zone[2..3]" {
		t.Errorf("got %s", got)
	}
	if len(list) != MaxCauses || len(rest.Entries) != 6 {
		t.Errorf("%d causes and %d more, want %d and 6", len(list), len(rest.Entries), MaxCauses)
	}
	links := []model.Cost{
		{Name: "zone[1] - zone[2]", Cause: "link", Share: 0.5},
		{Name: "zone[1] - zone[3]", Cause: "link", Share: 0.5},
	}
	apart, _ := Causes(links, false)
	if len(apart) != 2 || apart[1].Label() != "zone[1] - zone[3] (link failures)" {
		t.Errorf("links are %v", apart)
	}
	deploys := []model.Cost{cost("lb", 0.25)}
	for i := range 12 {
		deploys = append(deploys, model.Cost{Name: string(rune('a' + i)), Cause: "deploys", Share: 0.0625})
	}
	together, _ := Causes(deploys, false)
	if len(together) != 2 || together[0].Label() != "a, b, c and 9 more (bad deploys)" || together[0].Share != 0.75 {
		t.Errorf("deploys are %v", together)
	}
	// The copies of a service in several regions share a name, and rank by their sum.
	regional := slices.Clone(deploys)
	regional[11].Name = "region[2].api"
	regional[12].Name = "region[1].api"
	// Together they are twice as large as the others, so they get a row of their own.
	if rows, _ := Causes(regional, false); len(rows) != 3 || rows[2].Name() != "region.api x 2" {
		t.Errorf("large regional deploys are %v", rows)
	}
	regional[11].Share = 0.04
	regional[12].Share = 0.04
	if rows, _ := Causes(regional, false); rows[0].Name() != "region.api, a and 9 more" {
		t.Errorf("regional deploys are %s", rows[0].Name())
	}
	// Deploys stay apart if there are few of them, or if there are no other causes.
	for _, few := range [][]model.Cost{deploys[:5], deploys[1:]} {
		apart, _ := Causes(few, false)
		if apart[1].Label() != "a (bad deploys)" && apart[1].Label() != "b (bad deploys)" {
			t.Errorf("%d causes are %v", len(few), apart)
		}
	}
	if each, _ := Causes(deploys, true); len(each) != 13 {
		t.Errorf("each of the deploys is %v", each)
	}
	sum := rest.Share
	for _, c := range list {
		sum += c.Share
	}
	want := 0.0
	for _, c := range budget {
		want += c.Share
	}
	if math.Abs(sum-want) > 1e-12 {
		t.Errorf("the shares add up to %g, want %g", sum, want)
	}
}

// TestEventLabelsMatchCauses checks that explain and eval call a cause by the same name.
func TestEventLabelsMatchCauses(t *testing.T) {
	kinds := strings.Fields("component domain itself deploys takeover common_cause shock " +
		"link partition maintenance messages errors timeout demand")
	causes := []model.Cost{
		{Name: "db" + model.DetectionSuffix, Cause: "component"},
		{Name: "maintenance", Cause: "maintenance"},
	}
	for _, kind := range kinds {
		causes = append(causes, model.Cost{Name: "db", Cause: kind})
	}
	for _, c := range causes {
		event := model.Event{Name: c.Name, Cause: c.Cause}.Label()
		if cause := (Cause{Cost: c}).Label(); event != cause {
			t.Errorf("the event is called %q, and the cause %q", event, cause)
		}
	}
}

// TestNoiseKeepsSmallCause checks that a simulated cause has a row, on whichever side of the limit its estimate falls.
func TestNoiseKeepsSmallCause(t *testing.T) {
	for _, c := range []struct {
		share, high float64
		rows        int
	}{
		{share: 0.0011, high: 0.002, rows: 2},
		{share: 0.0007, high: 0.002, rows: 2},
		{share: 0.0007, high: 0.0009, rows: 1},
		{share: 0.0007, rows: 1}, // exact
	} {
		causes := []model.Cost{
			{Name: "proxy", Cause: "component", Share: 1 - c.share, Down: (1 - c.share) / 100},
			{Name: "broker", Cause: "component", Share: c.share, Down: c.share / 100, High: c.high / 100},
		}
		if rows, _ := Causes(causes, false); len(rows) != c.rows {
			t.Errorf("%+v: got %d rows", c, len(rows))
		}
	}
}

// TestMainCauses checks that equal replicas share a row and that causes below 1 % go into the rest.
func TestMainCauses(t *testing.T) {
	cause := func(name, kind string, share float64) model.Cost {
		return model.Cost{Name: name, Cause: kind, Share: share}
	}
	causes := []model.Cost{
		cause("db"+model.DetectionSuffix, "component", 0.5),
		cause("api", "deploys", 0.288),
		cause("web[1]", "component", 0.1),
		cause("web[2]", "component", 0.1),
		cause("dns", "component", 0.007),
		cause("cdn", "component", 0.003),
		cause("mail", "component", 0.002),
	}
	rows, rest := MainCauses(causes, MaxCauses)
	var labels []string
	for _, row := range rows {
		labels = append(labels, fmt.Sprintf("%s %.1f %%", row.Label(), 100*row.Share))
	}
	want := []string{"db (detection time) 50.0 %", "api (bad deploys) 28.8 %", "web x 2 20.0 %"}
	if !slices.Equal(labels, want) || math.Abs(rest.Share/0.012-1) > 1e-12 {
		t.Errorf("got %q and a rest of %v, want %q and 0.012", labels, rest.Share, want)
	}
}

// TestRowsOfCauses checks which causes get a row, which share one, and what that row is called.
func TestRowsOfCauses(t *testing.T) {
	cost := func(name, kind string, share float64) model.Cost {
		return model.Cost{Name: name, Cause: kind, Share: share}
	}
	outside := func(name string, share float64) model.Cost {
		return model.Cost{Name: name, Cause: model.ComponentCause, Share: share, StandIn: model.StandIn{Least: 0.1, Most: 10}}
	}
	db := cost("db", model.ComponentCause, 0.5)
	for _, c := range []struct {
		causes []model.Cost
		want   string
	}{
		{[]model.Cost{outside("psp", 0.3), outside("sms", 0.3), db}, "db; 2 outside services (not measured)"},
		{[]model.Cost{db, outside("psp", 0.002)}, "db; psp (not measured)"},
		{[]model.Cost{db, outside("psp", 0.0005)}, "db"},
		{[]model.Cost{outside("psp", 0.0005)}, "psp (not measured)"},
		{
			[]model.Cost{cost("patching of db", model.MaintenanceCause, 0.7), cost("patching of web", model.MaintenanceCause, 0.3)},
			"patching (scheduled maintenance)",
		},
		{
			[]model.Cost{cost("eu[1].web[1]", model.ComponentCause, 0.5), cost("eu[1].web[2]", model.ComponentCause, 0.5)},
			"eu[1].web x 2",
		},
		{
			[]model.Cost{cost("eu[1].web[1]", model.ComponentCause, 0.5), cost("eu[2].web[1]", model.ComponentCause, 0.5)},
			"eu.web x 2",
		},
	} {
		rows, rest := Causes(c.causes, false)
		var labels []string
		for _, row := range rows {
			labels = append(labels, row.Label())
		}
		if got := strings.Join(labels, "; "); got != c.want || rest.Entries != nil {
			t.Errorf("got %q and the rest %v, want %q", got, rest.Entries, c.want)
		}
	}
}

// TestRowOfKind checks the rows that add up two causes of one kind.
func TestRowOfKind(t *testing.T) {
	for _, c := range []struct {
		cause, first, second string
		isWhole              bool
		kind                 string
	}{
		{model.DeploysCause, "api", "web", true, "bad deploys"},
		{model.DeploysCause, "eu[1].api", "eu[2].api", false, "bad deploys"},
		{model.ComponentCause, "api", "web", false, ""},
		{model.StartCause, "api waiting for dns", "web waiting for dns", true, "waiting for dns"},
		{model.StartCause, "api waiting for dns", "web waiting for db", true, kindOf(model.Cost{Cause: model.StartCause})},
	} {
		row := CauseOf([]model.Cost{{Name: c.first, Cause: c.cause}, {Name: c.second, Cause: c.cause}})
		if row.IsWholeKind() != c.isWhole || row.Kind() != c.kind {
			t.Errorf("%+v: got %v and %q", c, row.IsWholeKind(), row.Kind())
		}
	}
}

// TestLongListOfCauses checks from which length a list gets a row for the rest, or one for a whole kind.
func TestLongListOfCauses(t *testing.T) {
	for _, c := range []struct{ components, deploys, rows, inRest int }{
		{components: 9, rows: 9},
		{components: 10, rows: 8, inRest: 3}, // with the small outside service
		{components: 6, deploys: 3, rows: 9},
		{components: 7, deploys: 3, rows: 8},
		{components: 8, deploys: 2, rows: 8, inRest: 3},
	} {
		causes := []model.Cost{{Name: "psp", Share: 0.0005, StandIn: model.StandIn{Least: 0.1, Most: 10}}}
		for i := range c.components + c.deploys {
			cost := model.Cost{Name: fmt.Sprint("c", i), Cause: model.ComponentCause, Share: 0.05}
			if i < c.deploys {
				cost.Cause = model.DeploysCause
			}
			causes = append(causes, cost)
		}
		if rows, rest := Causes(causes, false); len(rows) != c.rows || len(rest.Entries) != c.inRest {
			t.Errorf("%+v: got %d rows and %d more causes", c, len(rows), len(rest.Entries))
		}
	}
}

func TestDeploysLabel(t *testing.T) {
	for cause, want := range map[string]string{model.DeploysCause: "config", model.ItselfCause: ""} {
		if got := DeploysLabel(model.Cost{Name: "api", Title: "api: config", Cause: cause}); got != want {
			t.Errorf("%s: got %q, want %q", cause, got, want)
		}
	}
}
