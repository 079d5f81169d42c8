// Package figures is a catalog of failure rates, recovery times and SLAs, each with its source. The built-in entries
// are in figures.csv. A team can keep its own entries in a file with the same columns.
package figures

import (
	_ "embed"
	"encoding/csv"
	"fmt"
	"io"
	"slices"

	"nines/model"
	"nines/model/encoding/table"
)

// A Figure is an entry of the catalogue.
type Figure struct {
	Key    string    `json:"key"`
	What   string    `json:"what"`            // it tells of
	Scope  string    `json:"scope,omitempty"` // what fails with it: instance, rack, zone, region, global
	Value  string    `json:"value"`           // as a model writes it: 99.95%, 130d
	Low    string    `json:"low,omitempty"`   // ends of the range in which it lies with 90 %, if that is known
	High   string    `json:"high,omitempty"`
	Use    string    `json:"-"`                // a statement with the word value in place of Value, "" for a figure that is a param
	Covers string    `json:"covers,omitempty"` // domains whose failures are counted in it already
	Grade  Grade     `json:"grade" schema:"measured documented contract assumption"`
	Year   string    `json:"year,omitempty"`
	Source string    `json:"source,omitempty"`
	Note   string    `json:"note,omitempty"`
	Pos    model.Pos `json:"-"`
}

// Grade tells how a figure is known.
type Grade string

// The grades, from what was seen to what nobody knows.
const (
	Measured   Grade = "measured"
	Documented Grade = "documented" // how a product is made to behave
	Contract   Grade = "contract"   // promised; what falls short is paid back in part
	Assumption Grade = "assumption"
)

var columns = []table.Column{
	{Name: "key", Required: true}, {Name: "what", Others: []string{"title", "name", "description"}}, {Name: "scope"}, {Name: "value", Required: true},
	{Name: "low"}, {Name: "high"}, {Name: "use"}, {Name: "covers"}, {Name: "grade"}, {Name: "year"}, {Name: "source"}, {Name: "note"},
}

//go:embed figures.csv
var catalogue []byte

// Known returns the catalogue.
func Known() []Figure {
	list, wrong := Read("figures.csv", catalogue)
	if len(wrong) > 0 {
		panic(fmt.Sprint("figures: ", wrong[0]))
	}
	return list
}

// Read reads a catalogue. Without a grade a figure is an assumption.
func Read(name string, text []byte) ([]Figure, []model.Diagnostic) {
	var list []Figure
	var wrong []model.Diagnostic
	seen := map[string]bool{}
	unread := table.Read(name, text, columns, func(row *table.Row) {
		f := Figure{
			Key: row.Cell("key"), What: row.Cell("what"), Scope: row.Cell("scope"), Value: row.Cell("value"), Low: row.Cell("low"), High: row.Cell("high"),
			Use: row.Cell("use"), Covers: row.Cell("covers"), Grade: Grade(row.Cell("grade")), Year: row.Cell("year"), Source: row.Cell("source"),
			Note: row.Cell("note"), Pos: row.At("value"),
		}
		fail := func(column, help, format string, args ...any) {
			wrong = append(wrong, model.Diagnostic{Code: "E152", Pos: row.At(column), Summary: fmt.Sprintf(format, args...), Help: help})
		}
		switch {
		case f.Key == "" || f.Value == "":
			fail("key", "Fill in both columns, such as `search.node,130d`.", "This row needs both a key and a value.")
		case seen[f.Key]:
			fail("key", "Rename or delete one of the two rows.", "The key `%s` appears twice.", f.Key)
		case (f.Low == "") != (f.High == ""):
			fail("low", "Fill in both columns, or leave both empty.", "This row has only one of `low` and `high`.")
		case f.Grade == "":
			f.Grade = Assumption
		case !slices.Contains([]Grade{Measured, Documented, Contract, Assumption}, f.Grade):
			fail("grade", "Use measured, documented, contract or assumption.", "`%s` is not a valid grade.", f.Grade)
		}
		seen[f.Key] = true
		list = append(list, f)
	})
	return list, append(unread, wrong...)
}

// Write writes a catalogue that Read reads.
func Write(w io.Writer, list []Figure) error {
	out, head := csv.NewWriter(w), []string{}
	for _, c := range columns {
		head = append(head, c.Name)
	}
	rows := [][]string{head}
	for _, f := range list {
		rows = append(rows, []string{f.Key, f.What, f.Scope, f.Value, f.Low, f.High, f.Use, f.Covers, string(f.Grade), f.Year, f.Source, f.Note})
	}
	return out.WriteAll(rows)
}
