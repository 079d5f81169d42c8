package webpage

import (
	"strings"
	"testing"

	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/summary"
	"nines/model"
)

func TestOptionalMarkup(t *testing.T) {
	for _, isSet := range []bool{false, true} {
		f, value := figureBlock{Turned: isSet}, strings.Repeat("9", 12)
		if isSet {
			f.Printed = "<svg/>"
			value += "9"
		}
		var b markup
		b.figure(&f)
		b.tiles([]tile{{KeyNumber: summary.KeyNumber{Value: value}}})
		for _, part := range []string{`data-paper="landscape"`, `<div class="printed">`, `class="tiles long"`} {
			if strings.Contains(b.String(), part) != isSet {
				t.Errorf("want %s: %v, in %s", part, isSet, b.String())
			}
		}
	}
}

func TestIndentedRowsHaveHeading(t *testing.T) {
	rows := [][]string{{"value", "1"}, {"  label", ""}, {"  heading", ""}, {"    a", "2"}, {"a longer label", ""}, {"last one", ""}}
	for i, row := range newHTMLTable(layout.Block{Align: "lr", Rows: rows}).Rows {
		if (row[0].Class == "group") != (i == 2) {
			t.Errorf("%q becomes %+v", rows[i], row)
		}
	}
}

func TestOnlySimulationsHaveMargin(t *testing.T) {
	for _, method := range []model.Method{model.Simulated, model.Approximate} {
		v := model.Value{Measure: model.Downtime, Method: method, Value: 3600, Bounded: true, Low: 3590, High: 3610, Confidence: 0.95}
		if got := marginBlocks([]summary.Shown{{Value: v}}); (got != nil) != (method == model.Simulated) {
			t.Errorf("%s: got %+v", method, got)
		}
	}
}
