package analytic_test

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"nines/dsl"
	"nines/dsl/edit"
	"nines/model"
	"nines/model/analytic"
	"nines/model/modeltest"
)

// outline loads the model in text and returns the result of analytic.Outline for its service shop, with cut sets and
// fixes. It fails the test on an error.
func outline(t *testing.T, text string) model.Explanation {
	t.Helper()
	list, err := analytic.Outline(t.Context(), parse(t, text), analytic.ExplainOptions{
		Options: analytic.Options{Targets: []string{"shop"}, MaxStates: 1},
		Cuts:    1000,
		Advise:  true,
		Text:    edit.New("x.nines", []byte(text), dsl.Options{}),
	})
	if err != nil {
		t.Fatal(err)
	}
	return list[0]
}

// possibleCuts returns the sorted labels of the listed cut sets, except those of probability 0.
func possibleCuts(x model.Explanation) []string {
	var cuts []string
	for _, cut := range x.Cuts.Listed {
		if cut.Probability != 0 {
			cuts = append(cuts, strings.Join(names(cut.Events), " + "))
		}
	}
	slices.Sort(cuts)
	return cuts
}

// TestOutlineMatchesExplanation checks that an outline has the same cut sets, losses of failure domains and number of
// single points of failure as the explanation from the Markov chains, but NaN for its probabilities. The four models
// have a crew, an election, maintenance and a shock.
func TestOutlineMatchesExplanation(t *testing.T) {
	const parts = `domain zone[2] { fails every 1y repair 2h }
component pg { fails every 60d repair 1h }
component lb { fails every 90d repair 10m }
`
	for _, text := range []string{
		"standby db { pg x 2 in zone detect 10s switch 1m }\ncrew ops x 1 { repairs db, lb }\nservice shop { needs lb, db }",
		"quorum db { pg x 3 in zone elect 5s }\nservice shop { needs db }",
		"pool db { 1 of pg x 2 }\nmaintenance patch { takes db every 1w for 10m }\nservice shop { needs db }",
		"pool db { 1 of pg x 2 }\nshock every 1y hits db each 100% repair 1h\nservice shop { needs db optional lb }",
	} {
		got := outline(t, parts+text)
		want := explain(t, parse(t, parts+text), analytic.ExplainOptions{Cuts: 1000})["shop"]
		if diff := cmp.Diff(possibleCuts(want), possibleCuts(got)); diff != "" {
			t.Errorf("%s\ncut sets: %s", text, diff)
		}
		if diff := cmp.Diff(want.Losses, got.Losses); diff != "" {
			t.Errorf("%s\nlosses: %s", text, diff)
		}
		if len(got.Singles) != len(want.Singles) || !math.IsNaN(got.Down) || !math.IsNaN(got.Cuts.Listed[0].Probability) {
			t.Errorf("%s\ngot %+v", text, got)
		}
	}
}

// TestOutlineOfTolerance checks the cut sets in the outline of a service that tolerates short outages of its
// dependencies. A repair or a failover that always ends within the tolerated time must not be a cut set.
func TestOutlineOfTolerance(t *testing.T) {
	const parts = `component pg { fails every 60d repair 1h }
component auth { fails every 30d repair fixed(5m) }
standby db { pg x 2 detect fixed(10s) switch fixed(20s) }
`
	for needs, want := range map[string][]string{
		"db tolerates 1m, auth tolerates 1m":   {"auth", "db.pg[1] + db.pg[2]"},
		"db tolerates 20s, auth tolerates 10m": {"db.pg[1] + db.pg[2]", "takeover of db"},
	} {
		got := possibleCuts(outline(t, parts+"service shop { needs "+needs+" }"))
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", needs, got, want)
		}
	}
}

// TestOutlineListsFixes checks that an outline lists open fixes that have edits but no calculated saving. They must
// include a faster failover, shorter maintenance and one more replica. The first must be a fallback for psp, which is
// the largest cause of downtime.
func TestOutlineListsFixes(t *testing.T) {
	x := outline(t, `component pg { fails every 600d repair lognormal(mean 1h, cv 2) }
component psp { availability 99.9% repair 1h }
standby db { pg x 2 detect 10s switch 20s }
maintenance patch { takes db every 1w for fixed(10m) }
service shop { needs db, psp }`)
	var got []string
	for _, fix := range x.Open {
		if fix.Edits == nil || fix.Affects == nil || !math.IsNaN(fix.Saved) {
			t.Errorf("got %+v", fix)
		}
		got = append(got, fix.String())
	}
	for _, want := range []string{"halve the failover time of db", "halve the duration of patch", "add one more db.pg (3 instead of 2)"} {
		if !slices.Contains(got, want) {
			t.Errorf("%q is not among %q", want, got)
		}
	}
	if got[0] != "add an independent fallback for psp" {
		t.Errorf("the first fix is %q", got[0])
	}
}

// TestFixesInsideToleratedDependency checks that Explain suggests one more replica for a pool behind `tolerates`,
// although the solver sees that dependency as one event. The predicted unavailability must equal that of the model
// with three replicas.
func TestFixesInsideToleratedDependency(t *testing.T) {
	const text = `component pg { fails every 60d repair 1h }
pool db { 1 of pg x 2 }
service shop { needs db tolerates 1m }`
	opts := analytic.ExplainOptions{Advise: true, Text: edit.New("x.nines", []byte(text), dsl.Options{})}
	x := explain(t, parse(t, text), opts)["shop"]
	want := evaluate(t, parse(t, strings.Replace(text, "x 2", "x 3", 1)), analytic.Options{})["shop"]
	down, _ := want.Find(model.Unavailability)
	k := slices.IndexFunc(x.Improvements, func(fix model.Improvement) bool { return fix.Change == model.OneMore })
	if k < 0 || !near(x.Improvements[k].Unavailability, down.Value, 1e-9) || x.Improvements[k].LikelySaving(x.Budget) < 0.99 {
		t.Errorf("got the fixes %v for the causes %v, want one more pg with %v", x.Improvements, x.Budget, down.Value)
	}
}

// cancelingText ends a context when the first fix is loaded, as Ctrl-C would.
type cancelingText struct {
	*edit.Text
	cancel context.CancelFunc
}

// Load cancels the context, and then loads the edited system as usual.
func (c cancelingText) Load(edits []model.Edit) *model.System {
	c.cancel()
	return c.Text.Load(edits)
}

// TestInterruptKeepsExplanation cancels the context when Explain loads its first fix. Explain must still return the
// single points of failure and some fixes, with no error, and must report a share of the downtime as untried.
func TestInterruptKeepsExplanation(t *testing.T) {
	const text = "component a { fails every 9d repair 1h }\ncomponent b { fails every 90d repair 1h }\nservice shop { needs a, b }"
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	source := cancelingText{Text: edit.New("x.nines", []byte(text), dsl.Options{}), cancel: cancel}
	list, _, err := analytic.Explain(ctx, parse(t, text), analytic.ExplainOptions{Advise: true, Text: source})
	if err != nil || len(list) != 1 {
		t.Fatalf("got %d explanations and the error %v", len(list), err)
	}
	if x := list[0]; len(x.Singles) != 2 || len(x.Improvements) == 0 || x.Untried < 0.05 {
		t.Errorf("got %d single points of failure, the fixes %v and an untried share of %v", len(x.Singles), x.Improvements, x.Untried)
	}
}

// TestOutlineOfMaintenanceAfterHours tries three maintenance windows for a service with business hours. The outline
// must list the maintenance as a single point of failure only if its window overlaps those hours.
func TestOutlineOfMaintenanceAfterHours(t *testing.T) {
	for schedule, want := range map[string]int{"sat 20:00 for 4h": 0, "sun 20:00 for 14h": 1, "tue 12:00 for 1m": 1} {
		x := outline(t, "service shop { hours mon-fri 08:00-18:00  maintenance "+schedule+" }")
		if len(x.Singles) != want || want == 1 && x.Singles[0].Label() != "maintenance of shop (scheduled maintenance)" {
			t.Errorf("%s: got %+v", schedule, x.Singles)
		}
	}
}

// TestFixBeyondLimitStaysOpen explains a service with one database under a limit of one state. The fix that adds a
// second database is too large for the solver, so it must stay in Open, where the caller can simulate it.
func TestFixBeyondLimitStaysOpen(t *testing.T) {
	const text = "component db { fails every 60d repair 1h }\nservice shop { needs db }"
	x := explain(t, parse(t, text), analytic.ExplainOptions{
		Options: analytic.Options{MaxStates: 1},
		Advise:  true,
		Text:    edit.New("x.nines", []byte(text), dsl.Options{}),
	})["shop"]
	if len(x.Open) != 1 || x.Open[0].String() != "add a second db" {
		t.Errorf("got the open fixes %v", x.Open)
	}
}

// TestSpreadingSurvivesZone checks a service that has all its replicas in one zone, and so misses `survives any zone`.
// Advise must give spreading the replicas as the remedy, and report that it is enough.
func TestSpreadingSurvivesZone(t *testing.T) {
	const text = `domain zone[3] { fails every 2y repair 2h }
component pod { fails every 20d repair 5m }
service shop { runs pod x 2 in zone[1] }
require shop survives any zone`
	sys := parse(t, text)
	v, err := analytic.Survives(t.Context(), sys, &sys.Requirements[0], analytic.Options{})
	if err != nil {
		t.Fatal(err)
	}
	opts := analytic.ExplainOptions{Text: edit.New("x.nines", []byte(text), dsl.Options{})}
	analytic.Advise(t.Context(), sys, []*model.Verdict{&v}, opts)
	if v.Remedy == nil || v.Remedy.Change != model.SpreadOut || !v.Enough {
		t.Errorf("got the remedy %v, enough: %t", v.Remedy, v.Enough)
	}
}

// rowsAndColumns returns a grid of components. One service needs one of each row, and another one of each column. So
// each has a cut set for each line, and a diagram with a node for each component. A diagram of both has about 2^size
// times as many nodes.
func rowsAndColumns(t *testing.T, size int) *model.System {
	var text strings.Builder
	var rows, columns []string
	for i := range size {
		var row, column []string
		for j := range size {
			fmt.Fprintf(&text, "component c%d_%d { fails every %dd repair 1h }\n", i, j, 10+i*size+j)
			row = append(row, fmt.Sprintf("c%d_%d", i, j))
			column = append(column, fmt.Sprintf("c%d_%d", j, i))
		}
		rows = append(rows, "1 of ("+strings.Join(row, ", ")+")")
		columns = append(columns, "1 of ("+strings.Join(column, ", ")+")")
	}
	// The errors keep it from being a plain fault tree, for which several orders of the variables would be tried.
	fmt.Fprintf(&text, "service rows { errors 1%%  needs %s }\n", strings.Join(rows, ", "))
	fmt.Fprintf(&text, "service columns { needs %s }\n", strings.Join(columns, ", "))
	return parse(t, text.String())
}

// TestSharedDiagramOfOutlinesIsLimited checks that the attempt to share a diagram ends early, and within MaxNodes.
func TestSharedDiagramOfOutlinesIsLimited(t *testing.T) {
	for _, c := range []struct {
		size, maxNodes int
		wantCuts       string
	}{
		{size: 14, wantCuts: "14"},                // A shared diagram would have millions of nodes.
		{size: 4, maxNodes: 8, wantCuts: "<nil>"}, // Even one service needs 16 nodes.
	} {
		sys := rowsAndColumns(t, c.size)
		opts := analytic.ExplainOptions{Options: analytic.Options{MaxNodes: c.maxNodes}}
		modeltest.LimitWork(t, fmt.Sprint("a grid of size ", c.size), 50, func() {
			outlines, err := analytic.Outline(t.Context(), sys, opts)
			if err != nil || len(outlines) != 2 {
				t.Fatalf("got %d outlines and the error %v", len(outlines), err)
			}
			for _, x := range outlines {
				if got := fmt.Sprint(x.Cuts.Count); got != c.wantCuts {
					t.Errorf("size %d: %s has %s cut sets, want %s", c.size, x.Target.Name, got, c.wantCuts)
				}
			}
		})
	}
}
