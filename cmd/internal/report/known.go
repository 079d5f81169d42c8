package report

import (
	"strings"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/model/figures"
)

// Figures is the output of nines known: entries of the catalogue of known figures.
type Figures struct {
	Header
	Figures []Figure `json:"figures"`
}

// A Figure is an entry of the catalogue.
type Figure struct {
	figures.Figure
	Model string `json:"model"` // lines to paste into one
}

// NewFigures returns the output that lists some figures.
func NewFigures(list []Figure) *Figures { return &Figures{Header{FormatVersion, "known"}, list} }

// text writes the figures as lines of a model.
func (f *Figures) text() string {
	return strings.Join(lists.Map(f.Figures, func(one Figure) string {
		return strings.Join(lists.Map(strings.Split(one.Model, "\n"), chart.Clean), "\n")
	}), "\n")
}

// csv writes the table in which a team keeps its own figures.
func (f *Figures) csv() string {
	var b strings.Builder
	figures.Write(&b, lists.Map(f.Figures, func(one Figure) figures.Figure { return one.Figure })) // a Builder never fails
	return b.String()
}
