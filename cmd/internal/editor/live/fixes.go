package live

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// A Fix is a change to the model that reduces downtime.
type Fix struct {
	Text    string `json:"text"`    // "halve the repair time of db"
	Saves   string `json:"saves"`   // downtime per year; "" if the fix is for another loss
	Effect  string `json:"effect"`  // "takes the MTTF to 363 d"; "" if the fix saves downtime
	Assumes string `json:"assumes"` // "a 30 s failover"; "" if it assumes nothing
	Edits   []Edit `json:"edits"`   // empty if the fix changes another file

	IsSimulated bool `json:"isSimulated"` // Saves or Effect has a confidence interval

	Group     string `json:"group"`     // the heading of its group in `nines explain`; "" for the first group
	Elsewhere string `json:"elsewhere"` // "pay.nines, line 3" if it changes another file
}

// maxFixes is the length of the list of fixes.
const maxFixes = 4

// fixes returns the best fixes for the service that the page shows.
func (e *evaluation) fixes(ctx context.Context) []Fix {
	x, err := e.analysis.Fixes(ctx, e.shown.Target.Name)
	if err != nil || x == nil {
		return []Fix{}
	}
	return e.bestFixes(x)
}

// bestFixes returns the shortlist of the helpful fixes of x, converted for the page. It is empty if x is about the state at
// the end of a mission.
func (e *evaluation) bestFixes(x *judge.Focused) []Fix {
	list := []Fix{}
	if isMission := x.At != 0; isMission { // a mission has no downtime per year to save
		return list
	}
	isUseless := func(fix model.Improvement) bool { return !judge.Helps(&x.Explanation, fix) }
	helpful := slices.DeleteFunc(slices.Clone(x.Improvements), isUseless)
	downtime, _ := e.shown.Find(model.Downtime)
	names := summary.NamesIn(e.sys)
	for _, i := range judge.Shortlist(helpful, maxFixes) {
		fix := helpful[i]
		list = append(list, newFix(e.File, names.Fix(fix), downtime).about(x.Focus, fix))
	}
	return list
}

// newFix converts an improvement for the page. The fix has edits only if all of them are in file.
func newFix(file string, i model.Improvement, downtime model.Value) Fix {
	return Fix{
		Text:        i.String(),
		Saves:       savingOf(i, downtime),
		IsSimulated: i.Simulated != nil,
		Assumes:     strings.Join(summary.Assumptions(i), ", and "),
		Edits:       editsIn(file, i.Edits),
		Group:       summary.FixHeading(judge.GroupOf(i)),
		Elsewhere:   elsewhere(file, i.Subject.Pos, i.Edits),
	}
}

// savingOf writes the downtime per year that an improvement saves. That has its confidence interval if it was simulated,
// and is otherwise as accurate as downtime.
func savingOf(i model.Improvement, downtime model.Value) string {
	if i.Simulated == nil {
		return derivedTime(i.Saved, downtime)
	}
	return withMargin(model.Value{
		Measure:    model.Downtime,
		Method:     model.Simulated,
		Value:      i.Saved,
		Bounded:    true,
		Low:        i.SavedLow,
		High:       i.SavedHigh,
		Simplified: downtime.Simplified,
	})
}

// detailOf returns how to write v, or a value that follows from v, where the legend of the summary does not state its error.
func detailOf(v model.Value) quantity.Detail {
	if v.Method == model.Simulated {
		return quantity.Full
	}
	return quantity.Brief
}

// withMargin writes v, with its confidence interval if it is simulated.
func withMargin(v model.Value) string { return detailOf(v).InProse(v) }

// about returns the fix with the effect of i on the loss f, in place of the downtime that it saves.
func (fix Fix) about(f judge.Focus, i model.Improvement) Fix {
	if !f.IsSet() {
		return fix
	}
	after := summary.AfterText(*i.Value)
	if quantity.Finite(i.Value.Value) {
		after = withMargin(*i.Value)
	}
	fix.Saves = ""
	fix.Effect = "takes the " + summary.MeasureName(f) + " to " + after
	fix.IsSimulated = i.Value.Method == model.Simulated
	return fix
}

// derivedTime formats a time in seconds that was calculated from source. It is as accurate as source.
func derivedTime(seconds float64, source model.Value) string {
	return detailOf(source).InProse(quantity.Derived(source, model.Downtime, seconds))
}

// elsewhere names the file and the line of the first edit that is not in file. A change without edits is at its subject.
// The result is "" for a change within file.
func elsewhere(file string, subject model.Pos, edits []model.Edit) string {
	if len(edits) == 0 {
		edits = []model.Edit{{At: subject}}
	}
	for _, e := range edits {
		if e.At.File != file && e.At.File != "" {
			return fmt.Sprintf("%s, line %d", e.At.File, e.At.Line)
		}
	}
	return ""
}

// editsIn converts edits for the page. It returns none if one of them is in another file.
func editsIn(file string, edits []model.Edit) []Edit {
	list := []Edit{}
	for _, e := range edits {
		if e.At.File != file {
			return []Edit{}
		}
		list = append(list, Edit{Place: placeOf(file, e.At), Text: e.Text})
	}
	return list
}
