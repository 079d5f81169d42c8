package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/charmbracelet/lipgloss"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/quantity"
	"nines/model"
)

// Limits of the list of causes in a text.
const (
	maxCauses    = 8
	minShare     = 0.001
	maxDetailed  = 3
	maxNameWidth = 32
)

// A budgetLine is one line of a downtime budget: one cause, array members with equal shares, or all causes of a kind.
type budgetLine struct {
	model.Cost // the first, with the share and the downtime of all
	entries    []model.Cost
}

// groupLabels has the label of each kind of cause that is put into one line when there are at least minGrouped.
var groupLabels = map[string]string{
	"deploys": "deploys of %d services", "itself": "%d services themselves", "takeover": "takeovers of %d groups", "link": "%d links",
	"partition": "%d partitions",
}

const minGrouped = 3

// budgetLines returns the lines of a budget, the largest first, and the sum of those that are too small or too many to
// list. Unless each is set, causes of one kind share a line when the list would be too long.
func budgetLines(budget []model.Cost, each bool) (list []budgetLine, rest budgetLine) {
	matter := func(list []budgetLine) int {
		small := slices.IndexFunc(list, func(c budgetLine) bool { return c.Share < minShare })
		if small < 0 {
			return len(list)
		}
		return max(small, 1)
	}
	list = groupBudget(budget, false)
	if !each && matter(list) > maxCauses+1 {
		if kinds := groupBudget(budget, true); matter(kinds) > 1 {
			list = kinds
		}
	}
	keep := matter(list)
	if !each && keep > maxCauses+1 {
		keep = maxCauses
	}
	if entries := slices.Concat(lists.Map(list[keep:], func(c budgetLine) []model.Cost { return c.entries })...); entries != nil {
		rest = sumOf(entries)
	}
	if rest.Share < minShare {
		rest = budgetLine{}
	}
	return list[:keep], rest
}

// groupBudget groups a budget: the members of an array that cost the same and, if byKind, all causes of one kind.
func groupBudget(budget []model.Cost, byKind bool) []budgetLine {
	type line struct {
		own                bool
		cause, name, share string
	}
	alike := map[line]int{}
	for _, c := range budget {
		alike[line{own: c.Own, cause: c.Cause}]++
	}
	list := lists.Map(lists.Group(budget, func(c model.Cost) line {
		key := line{own: c.Own, cause: c.Cause}
		if !byKind || groupLabels[c.Cause] == "" || alike[key] < minGrouped {
			key.name = groupName(c.Name, c.Cause)
			if c.Cause != "maintenance" {
				key.share = quantity.Number(c.Share)
			}
		}
		return key
	}), sumOf)
	rounded := func(c budgetLine) float64 { return math.Round(1e9 * c.Share) }
	slices.SortStableFunc(list, func(a, b budgetLine) int { return cmp.Compare(rounded(b), rounded(a)) })
	return list
}

// sumOf returns the line for some entries of a budget.
func sumOf(entries []model.Cost) budgetLine {
	line := budgetLine{entries[0], entries}
	for _, c := range entries[1:] {
		line.Share, line.Down = line.Share+c.Share, line.Down+c.Down
	}
	return line
}

// groupName returns the name under which causes are grouped: that of the array for its members, that of the maintenance
// for what it takes out. Links are not grouped.
func groupName(name, cause string) string {
	switch cause {
	case "link":
		return name
	case "maintenance":
		name, _, _ = strings.Cut(name, " of ")
		return name
	}
	return model.Unindexed(name)
}

// commonName returns the name that all entries share, with the indexes that are the same in all.
func commonName(entries []model.Cost) string {
	name := model.Array(chart.Clean(entries[0].Name))
	if slices.ContainsFunc(entries, func(c model.Cost) bool { return model.Array(chart.Clean(c.Name)) != name }) {
		return model.Unindexed(name)
	}
	return name
}

// label names a cause as it is shown.
func (c budgetLine) label() string {
	name := chart.Clean(c.Name)
	if n := len(c.entries); n > 1 && groupLabels[c.Cause] != "" {
		return fmt.Sprintf(groupLabels[c.Cause], n)
	} else if c.Cause == "maintenance" {
		name = groupName(name, c.Cause)
	} else if n > 1 {
		name = fmt.Sprintf("%s x %d", commonName(c.entries), n)
	}
	if lipgloss.Width(name) > maxNameWidth {
		name = string([]rune(name)[:maxNameWidth-1]) + "…"
	}
	return model.Event{Name: name, Cause: c.Cause}.String()
}

// budgets returns a table of the causes of downtime for each result, and whether services were left out because there
// are many. There is none if parts are never repaired, or if there is only one cause.
func (r *Report) budgets() (all []table, leftOut bool) {
	if r.Unrepaired {
		return nil, false
	}
	for i := range r.Results {
		res := &r.Results[i]
		list, rest := budgetLines(lists.Map(res.Budget, func(c cost) model.Cost {
			return model.Cost{Name: c.Name, Cause: c.Cause, Own: c.Own, Share: c.Share, Down: orElse(c.Downtime, math.NaN())}
		}), r.Each)
		if len(list) < 2 {
			continue
		}
		if !r.detailed(res) {
			leftOut = true
			continue
		}
		t := table{caption: []string{res.label() + ":", "where the unavailability comes from"}, align: "lrrl", head: []string{"CAUSE", "PROBABILITY", "SHARE", "ORIGIN"}, plain: true}
		wide := false // the bounds of the downtime are too wide to divide it
		if !r.FaultTree {
			t.head[1] = "DOWN/YEAR"
			down := res.Measures.text(model.Downtime)
			t.caption[1] = fmt.Sprintf("where the %s of downtime a year comes from", down)
			if down == "" {
				t.caption[1] = "where the downtime comes from"
			}
			wide = down == "" || strings.Contains(down, " – ") || strings.HasPrefix(down, "<")
		}
		for _, c := range list {
			row := []string{c.label(), r.amount(c), fmt.Sprintf("%7s", percent(c.Share)), ""} // the same width in all tables
			if res.Kind == "service" {
				row[3] = origin(c)
			}
			if wide {
				row[1] = ""
			}
			t.rows, t.bars = append(t.rows, row), append(t.bars, c.Share/list[0].Share)
		}
		if n := len(rest.entries); n > 0 {
			t.after = []string{fmt.Sprintf("%d more: %s, %s", n, r.amount(rest), percent(rest.Share))}
			if wide {
				t.after[0] = fmt.Sprintf("%d more: %s", n, percent(rest.Share))
			}
		}
		all = append(all, t.dropEmptyColumns())
	}
	return all, leftOut
}

// detailed reports whether a result is shown in full. A service among many is not, unless it was asked for.
func (r *Report) detailed(res *Result) bool {
	return res.Kind == "system" || r.Selected || len(r.Results) <= maxDetailed
}

// amount writes the yearly downtime of a cause; for a fault tree, its share of the probability.
func (r *Report) amount(c budgetLine) string {
	if r.FaultTree {
		return quantity.Number(c.Down / model.Year)
	}
	return quantity.Duration(c.Down)
}

// titled returns the name of a target with its title.
func titled(t model.Target) string {
	if t.Title == "" {
		return chart.Clean(t.Name)
	}
	return chart.Clean(t.Name + " (" + t.Title + ")")
}

func origin(c budgetLine) string {
	if c.Own {
		return "own"
	}
	return "inherited"
}

// percent writes a share of a whole with one decimal.
func percent(share float64) string {
	if share > 0 && share < 0.0005 {
		return "< 0.1 %"
	}
	return fmt.Sprintf("%.1f %%", 100*share)
}
