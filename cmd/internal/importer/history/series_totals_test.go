package history

import (
	"fmt"
	"strings"
	"testing"
)

// TestLimitsOfRunningTotals has a table on each side of each limit. The first row counts as a rise.
func TestLimitsOfRunningTotals(t *testing.T) {
	rising := func(rows, failed int) (text string) {
		for k := range rows {
			text += fmt.Sprintf(" %d,%d", 100*(k+1), failed)
		}
		return text
	}
	for rows, want := range map[string]string{
		rising(3, 1):                     "",
		rising(4, 1):                     "E154",
		rising(3, 1) + " 300,1":          "",
		rising(3, 1) + " 0,0 400,1":      "E154",
		rising(3, 2) + " 400,1":          "",
		rising(3, 1) + " 400,111":        "E154",
		rising(3, 1) + " 400,112":        "",
		rising(3, 0) + " 400,1":          "",
		rising(9, 1) + " 50,0":           "",
		rising(10, 1) + " 50,0":          "E154",
		"10,1" + rising(10, 2):           "E154",
		"10,1" + rising(11, 2):           "E154",
		"10,0" + rising(11, 2):           "E154",
		"10,1 20,2 30,3 40,4":            "",
		"10,1 20,1 40,2 60,3 80,4 100,5": "E154",
	} {
		cells := strings.Fields(rows)
		text := countTable("total,failed", 0, len(cells), func(k, _ int) string { return cells[k] })
		_, problems := ReadSeries("sli.csv", text, Reading{})
		got := ""
		for _, d := range problems {
			got += d.Code
		}
		if got != want {
			t.Errorf("%s: got %v, want %q", rows, problems, want)
		}
	}
}
