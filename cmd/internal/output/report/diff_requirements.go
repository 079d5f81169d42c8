package report

import (
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// verdictChanges holds the requirements of a diff, classified by how their verdicts change between two versions of a
// model. A verdict says whether a requirement is met, missed or undecided.
type verdictChanges struct {
	missed, undecided    []requirementChange // were met before
	met                  []requirementChange // were not met before
	addedUnmet, addedMet []requirementChange
	removed              []requirementChange
	stillUnmet, stillMet []requirementChange
}

// verdictChanges sorts the requirements of the diff into lists by how their verdicts change: removed, added (met or
// not), now missed, now undecided, now met, still met, and still not met.
func (d *Diff) verdictChanges() verdictChanges {
	var v verdictChanges
	for _, c := range d.Requirements {
		metNow := c.After != nil && c.After.Status == model.Pass
		switch c.How {
		case howRemoved:
			v.removed = append(v.removed, c)
		case howAdded:
			if metNow {
				v.addedMet = append(v.addedMet, c)
			} else {
				v.addedUnmet = append(v.addedUnmet, c)
			}
		case howBreaks:
			if c.After.Status == model.Fail {
				v.missed = append(v.missed, c)
			} else {
				v.undecided = append(v.undecided, c)
			}
		case howRepaired:
			v.met = append(v.met, c)
		default:
			if metNow {
				v.stillMet = append(v.stillMet, c)
			} else {
				v.stillUnmet = append(v.stillUnmet, c)
			}
		}
	}
	return v
}

// requirementBlocks returns a block each for the requirements that are now missed, now undecided, new, now met and
// removed. With --all, it adds blocks for the requirements with an unchanged verdict. Without --all, it only says how
// many are still not met. width is the number of columns available for a suggested fix.
func (d *Diff) requirementBlocks(width int) []table {
	v := d.verdictChanges()
	blocks := []table{
		verdictBlock("Requirements now missed", v.missed, width),
		verdictBlock("Requirements now undecided", v.undecided, width),
		verdictBlock("New requirements", slices.Concat(v.addedUnmet, v.addedMet), width),
		verdictBlock("Requirements now met", v.met, width),
		verdictBlock("Removed requirements", v.removed, width),
	}
	if d.Complete {
		blocks = append(blocks, verdictBlock("Requirements still not met", v.stillUnmet, width))
		return append(blocks, verdictBlock("Requirements still met", v.stillMet, width))
	}
	if n := len(v.stillUnmet); n > 0 {
		text := plural(n,
			"1 requirement was not met before and still is not",
			"%d requirements were not met before and still are not")
		blocks = append(blocks, textBlock(text+" (see --all)."))
	}
	return blocks
}

// verdictBlock lists some requirements with their values before and after, followed by the fixes. It is empty if there
// are no changes.
func verdictBlock(caption string, changes []requirementChange, width int) table {
	if len(changes) == 0 {
		return table{}
	}
	t := table{kind: verdictsKind, caption: []string{caption}}
	var listed []*requirement
	for _, c := range changes {
		t.verdicts = append(t.verdicts, c.row())
		if c.After != nil {
			listed = append(listed, c.After)
		}
	}
	t.verdicts = mergeCopyRequirements(t.verdicts) // copies of a service with the same outcome share a row
	rowForEach := len(t.verdicts) == len(listed)
	t.footnotes = sharedFixes(listed, rowForEach, width)
	if text := fixAssumptions(listed...); text != "" {
		t.footnotes = append(t.footnotes, text)
	}
	return t
}

// row returns the table row that shows the requirement with its old and new values, but without its fix.
// The row has one value if the requirement is new or its value is unchanged. A removed requirement shows its old
// verdict and value. An undecided requirement also gets the details that say why.
func (c requirementChange) row() requirementRow {
	row := requirementRow{Text: requirementText(c.Text, c.Name)}
	was, is := c.Before, c.After
	if is == nil {
		row.Mark = "-"
		row.Answer = []string{"was " + statusWord(was.Status) + ": " + chart.Clean(was.Measured)}
		return row
	}
	var text string
	switch {
	case was == nil || was.Measured == is.Measured:
		text = is.Measured
	case was.Amount != "" && is.Amount != "": // write the unit only once, after both numbers
		text = withUnit(was.Amount+" → "+is.Amount, is.measure(), is.Window)
	default:
		text = was.Measured + " → " + is.Measured
	}
	wasSimulated := was != nil && was.Method == model.Simulated
	if wasSimulated || is.Method == model.Simulated {
		text += simulatedLabel
	}
	row.Mark = statusSymbol(is.Status)
	row.Answer = []string{chart.Clean(text)}
	// Results that an earlier version of nines saved have a Remedy instead of a Fix. Their advice is in the details.
	adviceInDetails := is.Fix == nil && is.Remedy != nil
	if is.Status == model.Undecided || adviceInDetails {
		row.Answer = append(row.Answer, is.cleanDetails()...)
	}
	return row
}

// worthAdvising returns the listed requirements whose fix is worth showing. A fix without a predicted result is only a
// guess. Such a fix is left out if the same action is known to meet another requirement.
func worthAdvising(listed []*requirement) []*requirement {
	enough := map[string]bool{} // the actions that are known to meet some requirement
	for _, r := range listed {
		if r.Fix != nil && r.Fix.Enough {
			enough[r.Fix.Action] = true
		}
	}
	var advised []*requirement
	for _, r := range listed {
		if r.Fix == nil {
			continue
		}
		isGuess := !r.Fix.Enough && r.Fix.Result == ""
		if isGuess && enough[r.Fix.Action] {
			continue
		}
		advised = append(advised, r)
	}
	return advised
}

// sharedFixes returns one line for each distinct fix of the listed requirements. A fix that is wider than width
// continues on a second line. Each line says which requirements the fix is for; see fixScope, which takes rowForEach.
func sharedFixes(listed []*requirement, rowForEach bool, width int) []string {
	var lines []string
	previous := "" // the action on the previous line
	advice := func(r *requirement) string { return r.Fix.label() + r.Fix.Action + r.Fix.condition() }
	for _, group := range lists.Group(worthAdvising(listed), advice) {
		// The fixes in a group differ only in their results. Make one fix that lists all of those.
		shared := *group[0].Fix
		var results []string
		for _, r := range group {
			if r.Fix.Result != "" {
				results = append(results, r.Fix.Result)
			}
		}
		shared.Result = model.JoinNames(lists.Unique(results))
		action := shared.Action
		if action == previous {
			shared.Action = "the same"
		}
		previous = action
		lines = append(lines, shared.lines(fixScope(group, listed, rowForEach), width)...)
	}
	return lines
}

// fixScope returns a phrase such as " for both" that says which of the listed requirements are in group. It returns ""
// if only one requirement is listed.
//
// rowForEach must be true if the table has exactly one row for each listed requirement. Only then can the phrase count
// rows, as in " for the first 2".
func fixScope(group, listed []*requirement, rowForEach bool) string {
	switch n := len(group); {
	case len(listed) == 1:
		return ""
	case n == 2 && len(listed) == 2:
		return " for both"
	case n == len(listed):
		return fmt.Sprintf(" for all %d", n)
	case n > 1 && rowForEach && slices.Equal(group, listed[:n]):
		return fmt.Sprintf(" for the first %d", n)
	}
	// Use the short name of a requirement, unless another listed requirement has the same one.
	uses := map[string]int{}
	for _, r := range listed {
		uses[r.shortName()]++
	}
	var names []string
	for _, r := range group {
		if uses[r.shortName()] == 1 {
			names = append(names, r.shortName())
		} else {
			names = append(names, r.displayText())
		}
	}
	return " for " + model.JoinNames(names)
}

// shortName returns a short name for a requirement, such as "shop.mttf". It returns the whole text for a requirement
// without a measure, or one that does not start with `require`.
func (r *requirement) shortName() string {
	if r.Measure == "" || !strings.HasPrefix(r.Text, "require ") {
		return r.displayText()
	}
	return r.Name + "." + r.Measure
}
