package chart

import (
	"fmt"
	"strings"

	"gonum.org/v1/plot/vg"
)

// Limits of the charts that have a row for each item.
const (
	defaultWidth  = 800
	narrowWidth   = 500 // a narrower picture has no room for names beside its data
	maxRowsHeight = 960 // the greatest total height of the rows, unless a size is requested
	maxNameShare  = 0.4 // the greatest share of the width that the names of the rows may take
	spacing       = 9   // the gap between two rows
)

// rowGrowth returns the factor by which to enlarge the text in rows of the given height, so that a few rows fill a
// large picture.
func rowGrowth(height vg.Length) vg.Length {
	const (
		ordinaryHeight = 36 // rows up to this height keep their text size
		maxGrowth      = 1.35
	)
	return min(max(height/ordinaryHeight, 1), maxGrowth)
}

// rowsThatFit returns how many of the total rows fit into a chart that is at most limit high. It returns 1 if not even
// one row fits. height(n) must return the height of the whole chart with n rows.
func rowsThatFit(total int, rowHeight, limit vg.Length, height func(rows int) vg.Length) int {
	const slack = 1e-6                               // for rounding errors
	rows := min(total, max(1, int(limit/rowHeight))) // an upper bound, because it ignores the caption
	for rows > 1 && height(rows) > limit+slack {
		rows--
	}
	return rows
}

// WithNote returns the caption with one more sentence in its subtitle.
func (k Caption) WithNote(sentence string) Caption {
	k.Below = strings.TrimSpace(k.Below + " " + sentence)
	return k
}

// notShown returns the default sentence that says how many rows were left out.
func notShown(count int) string { return fmt.Sprintf("Not shown: %d more.", count) }
