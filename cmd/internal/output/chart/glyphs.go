package chart

import (
	"strings"

	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/vg"
)

// CanDraw reports whether a file in the given format can show all characters of s. PNG and PDF files use the built-in
// font, which has Latin, Greek and Cyrillic letters. Other formats use the fonts of their viewer.
func CanDraw(format, s string) bool {
	if format != "png" && format != "pdf" {
		return true
	}
	face := font.DefaultCache.Lookup(Font{}.style().Font, textSize).Face
	return !strings.ContainsFunc(s, func(r rune) bool {
		glyph, err := face.GlyphIndex(nil, r)
		return err != nil || glyph == 0
	})
}

// A glyphChecker is a canvas that reports the texts that it cannot draw to Options.Undrawable.
type glyphChecker struct {
	vg.CanvasWriterTo
	options Options
}

// FillString draws text.
func (c glyphChecker) FillString(f font.Face, at vg.Point, text string) {
	if !CanDraw(c.options.Format, text) {
		c.options.Undrawable(text)
	}
	c.CanvasWriterTo.FillString(f, at, text)
}
