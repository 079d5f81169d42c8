package plans

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/judge"
	"nines/model"
)

func TestSavingText(t *testing.T) {
	p := &unreached().Plans[0]
	for saved, want := range map[float64]string{7200: "2 h", -120: "adds 2 min", 0: "", 1: "", -1: ""} {
		step := model.Step{Improvement: model.Improvement{Saved: saved, Unavailability: 0.001}} // 8.76 h remain.
		if got := savingText(p, step); got != want {
			t.Errorf("for %g s, got %q, want %q", saved, got, want)
		}
	}
}

// TestLongPlanSharesRows has some replicas, each of which saves an hour and costs 10, and then two repairs of different sizes.
func TestLongPlanSharesRows(t *testing.T) {
	for name, c := range map[string]struct {
		replicas   int
		isComplete bool
		rows       int
		first      string
	}{
		"long":   {replicas: 11, rows: 3, first: "add a second db0 (same for db1, db2, 8 more)|11 h|9 h|+110|120/h|line 1"},
		"short":  {replicas: 10, rows: 12, first: "add a second db0|1 h|19 h|+10|120/h|line 1"},
		"in all": {replicas: 11, isComplete: true, rows: 13, first: "add a second db0|1 h|19 h|+10|120/h|line 1"},
	} {
		r := unreached()
		r.Complete = c.isComplete
		p := r.Plans[0]
		for i := range c.replicas + 2 {
			fix := model.Improvement{Change: model.OneMore, Parts: 1, Saved: 3600, Unavailability: float64(19-i) * 3600 / model.Year}
			fix.Subject = model.Event{Name: fmt.Sprint("db", i), Pos: model.Pos{File: r.File, Line: i + 1}}
			if i >= c.replicas {
				fix.Move = &model.Move{Owners: []string{fix.Subject.Name}, ToWords: fmt.Sprint(i, " min")}
			}
			p.Steps = append(p.Steps, model.Step{Improvement: fix, Cost: 10})
		}
		table := r.stepTable(judge.ChangesOf(&p), true /* priced */, p)
		hintsAtAll := slices.ContainsFunc(table.Footnotes, func(note string) bool { return strings.Contains(note, "--all") })
		if first := strings.TrimSpace(strings.Join(table.Rows[0], "|")); len(table.Rows) != c.rows || first != c.first || hintsAtAll != (c.rows == 3) {
			t.Errorf("%s: got %d rows from %q, and %q", name, len(table.Rows), first, table.Footnotes)
		}
	}
}

// TestSharedRowNamesOtherReplicas has services that run the same component, or each their own.
func TestSharedRowNamesOtherReplicas(t *testing.T) {
	for components, want := range map[int]string{
		1:           "(same for s1, s2, 10 more)",
		maxRows + 1: "(same for the number of db1 replicas in s1, the number of db2 replicas in s2, 10 more)",
	} {
		var changes []judge.PlannedChange
		for i := range maxRows + 1 {
			service := fmt.Sprint("s", i)
			move := model.Move{What: fmt.Sprintf("number of db%d replicas in", i%components), Owners: []string{service}}
			fix := model.Improvement{Change: model.OneMore, Subject: model.Event{Name: service}, Move: &move}
			changes = append(changes, judge.PlannedChange{Step: model.Step{Improvement: fix}})
		}
		if rows := unreached().stepTable(changes, false /* priced */).Rows; len(rows) != 1 || !strings.HasSuffix(rows[0][0], want) {
			t.Errorf("with %d components: got %q", components, rows)
		}
	}
}

func TestStepPrice(t *testing.T) {
	unpriced := func(kind model.Change) model.Step {
		return model.Step{Improvement: model.Improvement{Change: kind}, Cost: math.NaN()}
	}
	for want, c := range map[string]judge.PlannedChange{
		"effort":  {Step: unpriced(model.Moved)},
		"unknown": {Step: unpriced(model.OneMore)},
		"+400":    {Step: model.Step{Cost: 400}},
		"-50":     {Step: model.Step{Cost: -50}},
	} {
		if got := stepPrice(c); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// 100 a month for 12 h a year is 100 an hour.
func TestBreakEven(t *testing.T) {
	p := &unreached().Plans[0]
	for _, c := range []struct {
		cost, saved float64
		want        string
	}{{100, 12 * 3600, "100/h"}, {-100, 12 * 3600, ""}, {math.NaN(), 12 * 3600, ""}, {100, -3600, ""}, {100, 1, ""}} {
		step := model.Step{Improvement: model.Improvement{Saved: c.saved, Unavailability: 0.001}, Cost: c.cost}
		if got := breakEven(p, step); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestCostInHeadline(t *testing.T) {
	for cost, want := range map[float64]string{400: " and 400 more per month", -50: " and saves 50 per month", 0: ""} {
		if got := unreached().andCost(cost); got != want {
			t.Errorf("for %g, got %q, want %q", cost, got, want)
		}
	}
}

func TestHeadingsOfSteps(t *testing.T) {
	var changes []judge.PlannedChange
	var plain [][]string
	for i, kind := range []model.Change{model.OneMore, model.HalfRepair, model.HalfDetect, model.OneMore} {
		changes = append(changes, judge.PlannedChange{Step: model.Step{Improvement: model.Improvement{Change: kind}}})
		plain = append(plain, []string{fmt.Sprint(i)})
	}
	got := slices.Concat(unreached().withHeadings(plain, changes)...)
	if want := []string{"  0", "  if you find a way:", "    1", "    2", "    3"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
