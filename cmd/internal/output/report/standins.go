package report

import (
	"slices"

	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/summary"
	"nines/model"
)

// This file splits the causes of downtime into two subtotals: the user's design, which is ranked, and the outside
// services that were not measured, which are listed with a range.

const (
	InDesign      = " in your design" // ends the caption of the ranked causes
	SubtotalLabel = "subtotal"
)

// StandInTable lists outside services that were not measured, and is empty if there are none. total is the downtime of
// the service that needs them.
func (r *Report) StandInTable(outside summary.CauseGroup, total model.Value) layout.Block {
	if outside.Rows == nil {
		return layout.Block{}
	}
	rows, rest := slices.Clip(outside.Rows), outside.Rest
	var labels []string
	for _, c := range rows {
		labels = append(labels, r.CauseLabel(c))
	}
	if len(rest.Entries) > 0 {
		rows = append(rows, rest)
		labels = append(labels, summary.Others(rest.Rows))
	}
	if len(rows) > 1 {
		rows = append(rows, outside.All)
		labels = append(labels, SubtotalLabel)
	}
	amounts := summary.Tabulate(rows, total)
	aRange := model.Value{Measure: model.Downtime, Method: model.Approximate, Value: rows[0].Down}
	t := layout.Block{
		Head:      []string{"SERVICE", "DOWN/YEAR", "SHARE", "RANGE"},
		Align:     "lrrl",
		Footnotes: []string{"These defaults count in the total. To rank a service, set its availability."},
		Shown:     append(amounts.Shown, summary.Shown{Value: aRange, Derived: true}),
	}
	for i, c := range rows {
		t.Rows = append(t.Rows, []string{labels[i], amounts.Amounts[i], amounts.Shares[i], summary.StandInRange(c, total)})
	}
	return t.WithInlineCaption("Outside services, not measured")
}

// A standIn marks an outside service whose availability is the default of an import.
type standIn struct {
	Least float64 `json:"least" schema:"amount"` // its unavailability at the best end of its range, as a multiple of the value in use
	Most  float64 `json:"most" schema:"amount"`  // the same multiple at the worst end
}

// newStandIn converts a mark for JSON. It returns nil if the mark is not set.
func newStandIn(s model.StandIn) *standIn {
	if !s.IsSet() {
		return nil
	}
	return &standIn{Least: s.Least, Most: s.Most}
}

// toModel is the inverse of newStandIn.
func (s *standIn) toModel() model.StandIn {
	if s == nil {
		return model.StandIn{}
	}
	return model.StandIn{Least: s.Least, Most: s.Most}
}
