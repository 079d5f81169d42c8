package table

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"nines/model"
	"nines/model/modeltest"
)

func withRows(n int) string    { return "name\n" + strings.Repeat("a\n", n) }
func withColumns(n int) string { return "name" + strings.Repeat(",other", n-1) + "\na\n" }

// TestLimits checks that a table at a limit is read, and that a table just past it gets one error.
func TestLimits(t *testing.T) {
	for _, test := range []struct {
		want  string
		long  bool
		limit int
		table func(n int) string
	}{
		{want: "more than 1000 columns", limit: 1000, table: withColumns},
		{want: "more than 100000 rows", limit: 100_000, table: withRows},
		{want: "more than 1600000 rows", long: true, limit: 1_600_000, table: withRows},
	} {
		t.Run(test.want, func(t *testing.T) {
			read := Read
			if test.long {
				modeltest.SkipUnlessLong(t)
				read = ReadLong
			}
			problems := func(n int) []model.Diagnostic {
				return read("t.csv", []byte(test.table(n)), []Column{{Name: "name", Required: true}}, func(*Row) {})
			}
			if got := problems(test.limit); len(got) > 0 {
				t.Errorf("at the limit: %v", got)
			}
			if got := problems(test.limit + 1); len(got) != 1 || !strings.Contains(fmt.Sprint(got), test.want) {
				t.Errorf("past the limit: %v", got)
			}
		})
	}
}

// The size of a table is checked before it is parsed.
func TestLimitOnBytes(t *testing.T) {
	text := bytes.Repeat([]byte("a"), 64<<20+1)
	for factor, limit := range map[int]int{1: 4 << 20, longFactor: 64 << 20} {
		if full := (&table{text: text[:limit], sizeFactor: factor}); !full.checkText() {
			t.Errorf("at the limit: %v", full.Diagnostics)
		}
		got := read("t.csv", text[:limit+1], nil, factor, nil)
		if want := fmt.Sprint("limit of ", limit>>20, " MiB"); !strings.Contains(fmt.Sprint(got), want) {
			t.Errorf("past the limit: got %v, want %q", got, want)
		}
	}
}

// The caller gets only a sample of a table that has too many rows. Comments and line breaks in cells are no rows.
func TestExcessRowsAreNotRead(t *testing.T) {
	const extraLines = "# note\n\n\"a\nb\"\n" // one row
	for _, c := range []struct{ plain, rows, line int }{
		{plain: maxRows - 1, rows: maxRows},
		{plain: maxRows + 5, rows: sampleRows, line: maxRows + 5},
	} {
		rows, line := 0, 0
		text := "name\n" + extraLines + strings.Repeat("a\n", c.plain)
		for _, d := range Read("t.csv", []byte(text), []Column{{Name: "name", Required: true}}, func(*Row) { rows++ }) {
			line = d.Pos.Line
		}
		if rows != c.rows || line != c.line {
			t.Errorf("%+v: got %d rows, and an error on line %d", c, rows, line)
		}
	}
}

// A line that starts with "#" is a comment, unless some line starts with a cell such as "#" or "#N/A".
func TestLinesWithHash(t *testing.T) {
	for text, want := range map[string]int{
		"n,name\n# note,x\n1,a\n":     1,
		"n,name\n# note,x\n1,#N/A,\n": 1,
		"#,name\n1,a\n#2,b\n":         2,
		"n,name\n1,a\n#N/A,b\n#3,c\n": 3,
	} {
		rows := 0
		problems := Read("t.csv", []byte(text), []Column{{Name: "name", Required: true}}, func(*Row) { rows++ })
		if rows != want || problems != nil {
			t.Errorf("%q: got %d rows and %v, want %d", text, rows, problems, want)
		}
	}
}
