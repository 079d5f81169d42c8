package chart

import (
	"fmt"
	"strings"

	"gonum.org/v1/plot/vg"
)

// Limits of the charts that have a row for each item.
const (
	defaultWidth  = 800
	maxRowsHeight = 960 // of all rows together, unless a size is requested
	maxNameShare  = 0.4 // of the width, for the names of the rows
	spacing       = 9   // between rows
)

// rowGrowth returns the factor by which text grows in rows of some height, so that a few rows fill a large picture.
func rowGrowth(height vg.Length) vg.Length {
	const (
		ordinary = 36 // rows up to this height keep their text size
		most     = 1.35
	)
	return min(max(height/ordinary, 1), most)
}

// rowsThatFit returns the largest number of rows, from 1 to all, whose chart is at most as high as limit.
func rowsThatFit(all int, rowHeight, limit vg.Length, height func(rows int) vg.Length) int {
	const slack = 1e-6 // for rounding errors
	rows := min(all, max(1, int(limit/rowHeight)))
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

// notShown is the note on omitted rows, for a chart that has no wording of its own.
func notShown(count int) string { return fmt.Sprintf("Not shown: %d more.", count) }
