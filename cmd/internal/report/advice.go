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

// changes lists the changes that save most, each beside what its parts would save if they never failed.
func (v targetView) changes() table {
	p := table{align: "lrrrr", head: []string{"", "SAVES", "", "NINES", "IF PERFECT"}}
	if v.inProbabilities() {
		p.head[1], p.head[3] = "LESS", "FACTOR"
	}
	var harm []string
	var listed []model.Improvement
	for _, alike := range v.groupImprovements() {
		i := alike[0]
		share := v.saved(i)
		switch {
		case share < -minGain:
			harm = append(harm, fmt.Sprintf("%s (adds %s)", v.action(alike), v.downText(-share*v.Down)))
		case share >= minGain && len(p.rows) < maxChanges:
			perfect := slices.IndexFunc(v.Improvements, func(j model.Improvement) bool { return j.Change == model.Perfect && j.Subject == i.Subject })
			row := []string{v.action(alike), v.downText(share * v.Down), percent(share), v.gain(i), ""}
			if perfect >= 0 && !v.FaultTree { // where it is the improvement itself
				row[4] = v.downText(v.Improvements[perfect].Saved / model.Year)
			}
			p.rows = append(p.rows, row)
			listed = append(listed, i)
		}
	}
	p.after = adviceAssumptions(listed, "")
	if len(harm) > 0 {
		p.after = append(p.after, "not advised: "+strings.Join(lists.Few(harm, maxNames), "; "))
	}
	if len(p.rows)+len(harm) > 0 {
		p.caption = []string{"What to change first"}
	}
	return p.dropEmptyColumns()
}

// adviceAssumptions lists what the figures of some changes assume. Flag names the option that sets the takeover time.
func adviceAssumptions(list []model.Improvement, flag string) (lines []string) {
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

// saved returns the share of the unavailability that an improvement saves.
func (v targetView) saved(i model.Improvement) float64 { return i.Saved / model.Year / v.Down }

// groupImprovements groups consecutive changes of the same kind and worth. "Never fails" is listed only for a part, not
// a domain, that no other change helps; for a fault tree it is all that is listed.
func (v targetView) groupImprovements() [][]model.Improvement {
	var lists [][]model.Improvement
	for _, i := range v.Improvements {
		possible := v.FaultTree == (i.Change == model.Perfect)
		if !v.FaultTree && !possible && i.Subject.Cause != model.Domain.Cause() {
			possible = !slices.ContainsFunc(v.Improvements, func(j model.Improvement) bool {
				return j.Subject == i.Subject && j.Change != model.Perfect && v.saved(j) >= minGain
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

// gain writes the nines after a change, or the factor by which the failure becomes less likely.
func (v targetView) gain(i model.Improvement) string {
	switch {
	case math.IsInf(i.Nines, 1):
		return "never down"
	case v.inProbabilities():
		return quantity.Number(math.Pow(10, i.Nines))
	}
	return quantity.Nines(-math.Log10(i.Unavailability))
}

// action describes a change as an instruction, and names others that are worth the same.
func (v targetView) action(alike []model.Improvement) string {
	text := chart.Clean(alike[0].String())
	others := lists.Map(alike[1:], func(i model.Improvement) string { return chart.Clean(i.Name()) })
	if len(others) > 0 {
		text += " (same for " + lists.Join(others, maxSameChange) + ")"
	}
	return text
}

// maxSameChange is how many others are named of which the same is to be said.
const maxSameChange = 2
