package chart

import "testing"

// Only the title and the finding are above the plot, whatever else a caption has.
func TestFootnotesAreBelowThePlot(t *testing.T) {
	const width, height = 1280, 720
	k := Caption{Head: "title", Finding: "finding", Panel: "panel", Alert: "alert", Doubt: "doubt", Below: "notes", Source: "source"}
	g := &Table{Caption: k, Rows: []Row{{Name: "row", Bars: []Bar{{To: 1}}}}}
	y := map[string]float64{}
	for _, w := range wordsOf(t, g, width, height) {
		y[w.text] = w.y
	}
	above := 0.0
	for _, text := range []string{"title", "finding", "panel", "row", "alert", "doubt", "notes", "source"} {
		if y[text] <= above {
			t.Errorf("%q is missing or too high: %v", text, y)
		}
		above = y[text]
	}
}
