package report

import (
	"fmt"
	"strconv"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/safe"
	"nines/model"
)

// This file names services, causes and places in the same way for every output.

// MaxNames is the number of names in one sentence or cell.
const MaxNames = 5

// Names returns the labels of the report's model. Call it only after SetResults.
func (r *Report) Names() *summary.Names {
	if r.labels == nil {
		r.labels = summary.NamesIn(r.System)
		r.labels.AddSoleReplicas(r.SoleReplicas)
		for i := range r.Results {
			res := &r.Results[i]
			r.labels.AddResult(res.Name, res.Title, res.causes())
		}
	}
	return r.labels
}

// ServiceLabel returns the label of the named service, safe to print.
func (r *Report) ServiceLabel(name string) string { return safe.Text(r.Names().Label(name)) }

// NameWithTitle returns the name of a service with its title, as in summary.NameAndTitle. The result is safe to print.
func NameWithTitle(t model.Target) string { return safe.Text(summary.NameAndTitle(t.Name, t.Title)) }

// CauseLabel returns the label of a cause for a table, safe to print. It cuts the title to maxNameWidth columns.
func (r *Report) CauseLabel(c judge.Cause) string {
	shorten := func(text string) string { return layout.Shortened(safe.Text(text), maxNameWidth) }
	return safe.Text(r.Names().CauseWithin(c, shorten))
}

// EventLabel returns the label of an event, safe to print.
func (r *Report) EventLabel(e model.Event) string { return safe.Text(r.Names().Event(e)) }

// FileName returns a model file's name for display, with "standard input" for "-".
func FileName(file string) string {
	if file == "-" {
		return "standard input"
	}
	return safe.Text(file)
}

// LinePrefix starts a cell that refers to a line of the model file.
const LinePrefix = "line "

// PlaceText returns the line of a position, with the name of the file if that is not the model itself. It returns ""
// for a position without a line, or with NoPlaces.
func (r *Report) PlaceText(pos model.Pos) string {
	switch {
	case pos.Line == 0 || r.NoPlaces:
		return ""
	case pos.File != r.File && !r.FaultTree:
		return safe.Text(fmt.Sprintf("%s:%d", pos.File, pos.Line))
	}
	return LinePrefix + strconv.Itoa(pos.Line)
}

// Currency returns the currency of the model's prices, or "" if it has none.
func (r *Report) Currency() string {
	if r.System == nil || len(r.System.Targets) == 0 {
		return ""
	}
	if money := r.System.Targets[0].Money; money != nil {
		return money.Currency
	}
	return ""
}
