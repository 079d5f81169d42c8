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
