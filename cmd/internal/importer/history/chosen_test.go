package history

import (
	"strings"
	"testing"
)

// A chosen column has an effect, or the error quotes its values.
func TestChosenColumnsAreRead(t *testing.T) {
	for _, c := range []struct{ role, rows, quoted string }{
		{"time", "2026-03-03,2026-03-04,08:00", ""},
		{"time", "2026-03-03,2026-03-04,8", "`8`"},
		{"time", "2026-03-03,2026-03-04,08:00\n2026-03-05,2026-03-06,9", "`9`"},
		{"time", "2026-03-03 07:00,2026-03-04,08:00", "`08:00`"},
		{"day", "08:00,09:00,2026-03-03", ""},
		{"day", "2026-03-03 08:00,09:00,Tuesday", "`Tuesday`"},
		{"end day", "2026-03-03 08:00,09:00,2026-03-04", ""},
		{"end day", "2026-03-03 08:00,2026-03-03 09:00,2026-03-04", "`2026-03-04`"},
		{"hits", "2026-03-03 08:00,09:00,20%\n2026-03-04 08:00,09:00,major", ""},
		{"hits", "2026-03-03 08:00,09:00,minor\n2026-03-04 08:00,09:00,major", "`minor` and `major`"},
	} {
		h, problems := Read("t.csv", []byte("start,end,x\n"+c.rows), Reading{Component: "a", Columns: map[string]string{c.role: "x"}})
		if (h == nil) != (c.quoted != "") || h == nil && !strings.Contains(problems[0].Summary, c.quoted) {
			t.Errorf("%+v gives %v", c, problems)
		}
	}
}

// The question about the ends of request counts names `--column end` only if the log does not need that flag.
func TestChosenEndOfCounts(t *testing.T) {
	log, counts := []byte("component,start,fixed\n"), []byte("time,total,failed,slot_end\n0,9,1,17\n60,8,1,72\n120,9,1,153\n")
	for flag, want := range map[string]string{
		"start=start":  "E154 If the rows end at these times, add `--column end=slot_end`",
		"end=fixed":    "E154 If the rows end at these times, rename",
		"end=":         "W150",
		"end=slot_end": "",
	} {
		role, name, _ := strings.Cut(flag, "=")
		_, chosen := SplitColumns(map[string]string{role: name}, log, counts)
		got := ""
		if _, problems := ReadSeries("sli.csv", counts, Reading{Columns: chosen}); problems != nil {
			got = problems[0].Code + " " + problems[0].Help
		}
		if !strings.HasPrefix(got, want) || want == "" && got != "" {
			t.Errorf("%s gives %q", flag, got)
		}
	}
}
