package report

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/quantity"
	"nines/model"
)

// changes says what to change first: what can be done, and beside it what the
// same parts would save if they never failed.
func (v subject) changes() table {
	p := table{align: "lrrrr", head: []string{"", "SAVES", "", "NINES", "IF PERFECT"}}
	if v.odds() {
		p.head[1], p.head[3] = "LESS", "FACTOR"
	}
	var harm []string
	var listed []model.Improvement
	for _, alike := range v.alike() {
		i := alike[0]
		share := v.saved(i)
		switch {
		case share < -leastGain:
			harm = append(harm, fmt.Sprintf("%s (adds %s)", v.action(alike), v.down(-share*v.Down)))
		case share >= leastGain && len(p.rows) < mostChanges:
			perfect := slices.IndexFunc(v.Improvements, func(j model.Improvement) bool { return j.Change == model.Perfect && j.Subject == i.Subject })
			row := []string{v.action(alike), v.down(share * v.Down), percent(share), v.gain(i), ""}
			if perfect >= 0 && !v.FaultTree { // where it is the improvement itself
				row[4] = v.down(v.Improvements[perfect].Saved / model.Year)
			}
			p.rows = append(p.rows, row)
			listed = append(listed, i)
		}
	}
	p.after = assumed(listed, "")
	if len(harm) > 0 {
		p.after = append(p.after, "not advised: "+strings.Join(lists.Few(harm, mostNames), "; "))
	}
	if len(p.rows)+len(harm) > 0 {
		p.caption = []string{"What to change first"}
	}
	return p.narrow()
}

// assumed says what the figures of some changes rest on, and after the time of a takeover how to say another.
func assumed(list []model.Improvement, flag string) (lines []string) {
	has := func(is func(i model.Improvement) bool) bool { return slices.ContainsFunc(list, is) }
	instant := has(func(i model.Improvement) bool { return i.Change == model.OneMore && i.Parts == 1 && i.Takeover == 0 })
	switch timed := lists.Find(list, func(i model.Improvement) bool { return i.Takeover > 0 }); {
	case timed != nil && instant:
		lines = append(lines, "assumes that a second one takes over after "+quantity.Duration(timed.Takeover)+flag+", or at once in a group")
	case timed != nil:
		lines = append(lines, "assumes that a second one takes over after "+quantity.Duration(timed.Takeover)+flag)
	case instant:
		lines = append(lines, "assumes instant failover; model a `standby` to include switch-over time")
	}
	if has(func(i model.Improvement) bool { return i.Change == model.Fallback }) {
		lines = append(lines, "assumes a fallback as available as what it replaces")
	}
	return lines
}

// saved is the share of the unavailability that an improvement saves.
func (v subject) saved(i model.Improvement) float64 { return i.Saved / model.Year / v.Down }

// alike gathers the changes that can be made and that are worth the same, so
// that one line can tell of them. That something never fails is only told where
// nothing else would help, unless it is a domain, and of the events of a fault tree, of which nobody
// knows if there could be more of them.
func (v subject) alike() [][]model.Improvement {
	var lists [][]model.Improvement
	for _, i := range v.Improvements {
		possible := v.FaultTree == (i.Change == model.Perfect)
		if !v.FaultTree && !possible && i.Subject.Cause != model.Domain.Cause() {
			possible = !slices.ContainsFunc(v.Improvements, func(j model.Improvement) bool {
				return j.Subject == i.Subject && j.Change != model.Perfect && v.saved(j) >= leastGain
			})
		}
		if !possible {
			continue
		}
		if last := len(lists) - 1; last >= 0 {
			if a := lists[last][0]; a.Change == i.Change && a.Parts == i.Parts && a.Where == i.Where && a.Takeover == i.Takeover && a.Subject.Cause == i.Subject.Cause &&
				quantity.Number(a.Saved) == quantity.Number(i.Saved) && v.gain(a) == v.gain(i) {
				lists[last] = append(lists[last], i)
				continue
			}
		}
		lists = append(lists, []model.Improvement{i})
	}
	return lists
}

// gain is what a change is worth: the nines there will be, or how often less
// likely the failure becomes.
func (v subject) gain(i model.Improvement) string {
	switch {
	case math.IsInf(i.Nines, 1):
		return "never down"
	case v.odds():
		return quantity.Number(math.Pow(10, i.Nines))
	}
	return quantity.Nines(-math.Log10(i.Unavailability))
}

// action is the change as one would tell somebody to make it, and for what else
// it is worth the same.
func (v subject) action(alike []model.Improvement) string {
	text := chart.Clean(alike[0].String())
	others := lists.Map(alike[1:], func(i model.Improvement) string { return chart.Clean(i.Name()) })
	if len(others) > 0 {
		text += " (same for " + strings.Join(lists.Few(others, namedAlike), ", ") + ")"
	}
	return text
}

// namedAlike is how many others are named of which the same is to be said.
const namedAlike = 2
