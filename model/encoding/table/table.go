// Package table reads tables as spreadsheets and scripts write them: values between commas,
// semicolons or tabs below a line of column names.
package table

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"nines/model"
	"nines/model/encoding/textfile"
)

// Files are data of strangers, so their size is bounded.
const (
	maxBytes   = 4 << 20
	maxColumns = 1000
	maxRows    = 100000
)

// A Column is one that is looked for.
type Column struct {
	Name     string
	Others   []string // what else it may be called; the first that there is counts
	Required bool
}

// A Row is one of a table, while it is read.
type Row struct {
	table *table
	cells []string
}

type table struct {
	model.Problems
	name    string
	text    []byte
	in      *csv.Reader
	line    int              // one that was reached, from 1
	start   int              // its offset
	columns map[string][]int // where they stand: several may have one name
}

// Read calls row for each row that is not empty, and returns what is wrong with the table.
// Lines that start with # are comments, and what stands above the names of columns is left out,
// as a title. Names of columns are compared without case, spaces and signs.
func Read(name string, text []byte, columns []Column, row func(*Row)) []model.Diagnostic {
	t := &table{name: name, text: text, line: 1}
	whole := model.Pos{File: name}
	switch {
	case len(text) > maxBytes:
		t.errorf(whole, "Remove the columns or rows that you do not need.", "The table is larger than the limit of %d MiB.", maxBytes>>20)
		return t.Diagnostics
	case bytes.HasPrefix(text, []byte("PK\x03\x04")), bytes.HasPrefix(text, []byte("\xd0\xcf\x11\xe0")):
		t.errorf(whole, "Open it in your spreadsheet program and save the sheet as CSV.",
			"The file looks like a spreadsheet workbook, which nines cannot read.")
		return t.Diagnostics
	case noTable.Match(text):
		t.errorf(whole, "Export the data as CSV.", "The file looks like JSON, XML or HTML, not CSV.")
		return t.Diagnostics
	case !utf8.Valid(text):
		t.errorf(whole, "Save it as CSV with UTF-8 encoding.", "The table is not UTF-8 text.")
		return t.Diagnostics
	case bytes.IndexByte(text, 0) >= 0:
		at := bytes.IndexByte(text, 0)
		line := 1 + bytes.Count(text[:at], []byte("\n"))
		t.errorf(t.place(line, at-bytes.LastIndexByte(text[:at], '\n')),
			"Remove the NUL characters, which some programs add as padding.", "The table contains a NUL character.")
		return t.Diagnostics
	}
	comma, above := t.layout(columns)
	for line := range bytes.Lines(t.text) { // before each empty cell takes 100 bytes
		if bytes.Count(line, []byte(string(comma))) > maxColumns {
			t.errorf(whole, "Remove the columns that you do not need.", "The table has more than %d columns.", maxColumns)
			return t.Diagnostics
		}
	}
	in := t.reader(comma)
	t.in = in
	var head []string
	for rows := 0; !t.Full(); rows++ {
		cells, err := in.Read()
		var wrong *csv.ParseError
		switch {
		case rows < above:
			continue
		case err == io.EOF && head == nil:
			t.errorf(whole, headerHelp(columns), "The table is empty.")
			return t.Diagnostics
		case err == io.EOF:
			return t.Diagnostics
		case errors.As(err, &wrong):
			t.errorf(t.place(wrong.Line, wrong.Column), `Put the whole cell in quotes, and write "" for each quote inside it.`,
				"This row is not valid CSV: %v.", wrong.Err)
			return t.Diagnostics
		case rows > maxRows:
			t.errorf(t.place(in.FieldPos(0)), "Remove the rows that you do not need.", "The table has more than %d rows.", maxRows)
			return t.Diagnostics
		}
		for i := range cells {
			cells[i] = textfile.Seen(cells[i])
		}
		if head == nil {
			head = cells
			var missing string
			if t.columns, missing = find(columns, head); missing != "" {
				t.errorf(t.place(in.FieldPos(0)), headerHelp(columns), "The table has no `%s` column.", missing)
				return t.Diagnostics
			}
			continue
		}
		if further := slices.IndexFunc(cells[min(len(head), len(cells)):], func(cell string) bool { return cell != "" }); further >= 0 {
			t.errorf(t.place(in.FieldPos(len(head)+further)), fmt.Sprintf("Put quotes around any cell that contains %q.", comma),
				"This row has more cells than the header, which has %d.", len(head))
			continue
		}
		if !slices.Equal(cells, head) && slices.ContainsFunc(cells, func(cell string) bool { return strings.Trim(cell, "-=:+") != "" }) { // no line that is drawn
			row(&Row{t, cells})
		}
	}
	return t.Diagnostics
}

func (t *table) reader(comma rune) *csv.Reader {
	in := csv.NewReader(bytes.NewReader(t.text))
	in.Comma, in.Comment, in.FieldsPerRecord, in.TrimLeadingSpace = comma, '#', -1, comma != '\t'
	if numbered.Match(t.text) {
		in.Comment = 0
	}
	return in
}

// noTable matches the beginning of what tools export beside tables.
var noTable = regexp.MustCompile(`(?i)^\s*(?:\{|\[\s*[\[{]|<(?:!doctype|html|table|\?xml))`)

// numbered matches the name of a column of numbers, which begins no comment.
var numbered = regexp.MustCompile(`(?m)^#[,;\t|]`)

// layout finds what stands between the cells, and how many rows above the names of columns: of the
// delimiters the one with which these are found, else what is most of the first line.
func (t *table) layout(columns []Column) (comma rune, above int) {
	const most = 30 // rows above the names
	var first []byte
	for line := range bytes.Lines(t.text) {
		if line = bytes.TrimSpace(line); len(line) > 0 && (line[0] != '#' || numbered.Match(line)) {
			first = line
			break
		}
	}
	delimiters := []rune(",;\t|")
	slices.SortStableFunc(delimiters, func(a, b rune) int {
		return bytes.Count(first, []byte(string(b))) - bytes.Count(first, []byte(string(a)))
	})
	for _, comma := range delimiters {
		in := t.reader(comma)
		for above := range most {
			cells, err := in.Read()
			if err == io.EOF {
				break
			}
			if _, missing := find(columns, cells); err == nil && missing == "" {
				return comma, above
			}
		}
	}
	return delimiters[0], 0
}

// find says where the columns stand that are looked for, and which one is missing that has to be there.
func find(columns []Column, head []string) (at map[string][]int, missing string) {
	var there []string
	for _, name := range head {
		there = append(there, plain(textfile.Seen(name)))
	}
	at = map[string][]int{}
	for _, c := range columns {
		for _, name := range append([]string{c.Name}, c.Others...) {
			for i := range there {
				if there[i] == plain(name) {
					at[c.Name] = append(at[c.Name], i)
				}
			}
			if at[c.Name] != nil {
				break
			}
		}
		if at[c.Name] == nil && c.Required && missing == "" {
			missing = c.Name
		}
	}
	return at, missing
}

// headerHelp tells the user which columns the header needs.
func headerHelp(columns []Column) string {
	var required []string
	for _, c := range columns {
		if c.Required {
			required = append(required, c.Name)
		}
	}
	return "Start the file with a line of column names that includes `" + strings.Join(required, ",") + "`."
}

// plain is a name without case, spaces and signs, and without accents: Début is debut.
func plain(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, norm.NFD.String(name))
}

// place turns a column in bytes into one in characters. Lines only grow.
func (t *table) place(line, column int) model.Pos {
	for ; t.line < line; t.line++ {
		t.start += bytes.IndexByte(t.text[t.start:], '\n') + 1
	}
	before := t.text[t.start:min(t.start+max(column-1, 0), len(t.text))]
	return model.Pos{File: t.name, Line: line, Column: 1 + utf8.RuneCount(before)}
}

func (t *table) errorf(at model.Pos, help, format string, args ...any) {
	t.Report(model.Error, "E151", at, help, format, args...)
}

// Cell is the value in a column, "" where there is none. Of several columns of one name it is the
// first value.
func (r *Row) Cell(column string) string {
	if cells := r.Cells(column); cells != nil {
		return cells[0]
	}
	return ""
}

// Cells are the values in all columns of a name that are not empty.
func (r *Row) Cells(column string) []string {
	var list []string
	for _, i := range r.table.columns[column] {
		if i < len(r.cells) && r.cells[i] != "" {
			list = append(list, r.cells[i])
		}
	}
	return list
}

// Delimiter is what stands between the cells.
func (r *Row) Delimiter() rune { return r.table.in.Comma }

// At is the place of a cell, or else of the row.
func (r *Row) At(column string) model.Pos {
	i := 0
	if at := r.table.columns[column]; at != nil && at[0] < len(r.cells) {
		i = at[0]
	}
	return r.table.place(r.table.in.FieldPos(i))
}
