package report

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// Designs is the output of eval for several models. Its text is the table of scenarios, with a row for each file.
type Designs struct {
	Header
	Reports []Report    `json:"reports"` // the output for each file
	Rows    []designRow `json:"designs"` // an entry for each compared service in each file; the first file is the base of downtime_change

	Diagnostics Diagnostics `json:"diagnostics,omitempty"` // the notes on the comparison itself

	Complete bool `json:"-"` // --all: keep every range
}

// A designRow is the result of one service in one of several files.
type designRow struct {
	File     string `json:"file"`     // the path as given on the command line
	Compared string `json:"compared"` // the service that is compared; name is the main service of the file if it has no such service
	scenarioResult
}

// NewDesigns returns a comparison of the reports, which has no rows yet.
func NewDesigns(reports []Report) *Designs {
	return &Designs{Header: NewHeader("eval"), Reports: reports}
}

// AddRow appends the row of the file that r reports on to the comparison of a service.
func (d *Designs) AddRow(compared string, r *Report, s Scenario) {
	row, _ := r.newScenarioResult(s)
	d.Rows = append(d.Rows, designRow{File: r.File, Compared: compared, scenarioResult: row})
}

// ShowAll makes a comparison that was read from JSON show every range.
func (d *Designs) ShowAll() { d.Complete = true }

// JSONForm returns the value to encode as JSON.
func (d *Designs) JSONForm() any {
	out := *d
	out.Reports = nil
	for i := range d.Reports {
		out.Reports = append(out.Reports, d.Reports[i].withShownMeasures().WithObjectives())
	}
	return out
}

// Upgrade does nothing, because version 1 of the format had no such output.
func (d *Designs) Upgrade() {}

// Validate checks a comparison that was read from JSON.
func (d *Designs) Validate() error {
	if len(d.Reports) == 0 || len(d.Rows) == 0 {
		return errors.New("it has no designs")
	}
	return cmp.Or(ValidateAll(d.Reports, (*Report).Validate), ValidateAll(d.Rows, (*designRow).validate))
}

// CSV returns the CSV of each report, after a column for its file.
func (d *Designs) CSV() string {
	rows := [][]string{append([]string{"file"}, resultColumns...)}
	for i := range d.Reports {
		r := &d.Reports[i]
		for _, row := range r.resultRows() {
			rows = append(rows, append([]string{r.File}, row...))
		}
	}
	return ToCSV(rows)
}

// CSVNotes returns the notes of all files and of the comparison, for which CSV has no place.
func (d *Designs) CSVNotes() []model.Diagnostic {
	notes := lists.Filter(d.diagnostics(), func(n model.Diagnostic) bool { return n.Severity == model.Note })
	return append(notes, d.Diagnostics...)
}

// diagnostics returns the diagnostics of all files. Each summary starts with its file.
func (d *Designs) diagnostics() []model.Diagnostic {
	var all []model.Diagnostic
	for i := range d.Reports {
		for _, n := range d.Reports[i].Diagnostics {
			n.Summary = FileName(d.Reports[i].File) + ": " + n.Summary
			all = append(all, n)
		}
	}
	return all
}

// atRisk returns the texts of the requirements in row that the output for its file alone marks as at risk.
func (d *Designs) atRisk(row designRow) []string {
	i := slices.IndexFunc(d.Reports, func(r Report) bool { return r.File == row.File })
	var texts []string
	for _, q := range slices.Concat(row.SLOs, row.Others) {
		if i >= 0 && d.Reports[i].RowOf(&q).AtRisk() {
			texts = append(texts, q.DisplayText())
		}
	}
	return lists.Unique(texts)
}

// Document lays out a table for each compared service, in the given width.
func (d *Designs) Document(width int) *layout.Document {
	document := d.joint().comparisonDocument(width, d.Tables()...)
	for i := range d.Reports {
		document.Caveat = cmp.Or(document.Caveat, d.Reports[i].caveat())
	}
	document.Blocks = append(document.Blocks, layout.Notes(d.Diagnostics))
	return document
}

// joint returns a report with the results and the diagnostics of all files.
func (d *Designs) joint() *Report {
	first := &d.Reports[0]
	r := &Report{
		Header:      d.Header,
		Input:       Input{File: fmt.Sprintf("%d files", len(d.Reports)), Scenario: first.Scenario, Set: first.Set},
		Diagnostics: d.diagnostics(),
		Complete:    d.Complete,
	}
	for i := range d.Reports {
		r.Seed = cmp.Or(r.Seed, d.Reports[i].Seed)
		r.Results = slices.Concat(r.Results, d.Reports[i].Results)
	}
	return r
}

// Tables returns a report for each compared service, whose scenarios are the files.
func (d *Designs) Tables() (tables []*Report) {
	for _, rows := range lists.Group(d.Rows, func(row designRow) string { return row.Compared }) {
		table := d.joint()
		table.compared = rows[0].Compared
		for _, row := range rows {
			row.Scenario = FileName(row.File)
			row.atRisk = d.atRisk(row)
			if row.Name != row.Compared {
				row.Scenario += " (" + row.Name + ")"
			}
			table.Scenarios = append(table.Scenarios, row.scenarioResult)
		}
		tables = append(tables, table)
	}
	return tables
}
