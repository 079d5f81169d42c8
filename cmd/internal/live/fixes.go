package live

import (
	"context"

	"nines/cmd/internal/answer"
	"nines/cmd/internal/quantity"
	"nines/dsl"
	"nines/dsl/edit"
	"nines/model"
	"nines/model/analytic"
)

// A Fix is a change to the model that reduces downtime.
type Fix struct {
	Text    string `json:"text"`    // "halve the repair time of db"
	Saves   string `json:"saves"`   // downtime per year
	Assumes string `json:"assumes"` // "a 30 s failover"; "" if it assumes nothing
	Edits   []Edit `json:"edits"`   // empty if the fix changes another file
}

// Limits on the list of fixes.
const (
	maxFixes    = 4
	leastSaving = 0.01 // share of the downtime
	fixStates   = 300  // low, because the model is solved again for each fix
)

// fixes returns the fixes that save the shown service the most downtime, among those that are quick to calculate.
func (e *evaluation) fixes(ctx context.Context) []Fix {
	list := []Fix{}
	options := e.options
	options.Targets = []string{e.shown.Target.Name}
	options.MaxStates = fixStates
	text := edit.New(e.File, e.Text, dsl.Options{Context: ctx, Open: e.Open})
	explained, _, err := analytic.Explain(ctx, e.sys, analytic.ExplainOptions{Options: options, Order: 1, Advise: true, Text: text})
	if err != nil || len(explained) == 0 || explained[0].At != 0 { // a mission has no downtime per year
		return list
	}
	answer.SimulateFixes(ctx, &explained[0], text)
	downtime, _ := e.shown.Find(model.Downtime)
	for _, i := range explained[0].Improvements {
		if i.Change == model.Perfect || i.Saved <= leastSaving*explained[0].Down*model.Year || len(list) == maxFixes {
			continue
		}
		list = append(list, newFix(e.File, i, downtime))
	}
	return list
}

// newFix converts an improvement for the page. Its saving is marked as approximate unless downtime is exact.
func newFix(file string, i model.Improvement, downtime model.Value) Fix {
	if i.Simulated != nil {
		downtime = *i.Simulated
	}
	fix := Fix{Text: i.String(), Saves: derivedTime(i.Saved, downtime), Edits: editsIn(file, i.Edits)}
	switch {
	case i.Change == model.Fallback:
		fix.Assumes = "a fallback as available as the original"
	case i.Takeover > 0:
		fix.Assumes = "a " + quantity.ProseDuration(i.Takeover) + " failover"
	case i.Change == model.OneMore && i.Parts == 1:
		fix.Assumes = "instant failover"
	}
	return fix
}

// derivedTime writes a time in seconds that was calculated from source, with a mark unless source is exact.
func derivedTime(seconds float64, source model.Value) string {
	if quantity.FormOf(source) == quantity.Plain {
		return quantity.ProseDuration(seconds)
	}
	return quantity.RoughDuration(seconds)
}

// editsIn converts edits for the page. It returns none if one of them is in another file.
func editsIn(file string, edits []model.Edit) []Edit {
	list := []Edit{}
	for _, e := range edits {
		if e.At.File != file {
			return []Edit{}
		}
		list = append(list, Edit{Place: place(file, e.At), Text: e.Text})
	}
	return list
}
