package chart

import (
	"image/color"
	"slices"
)

// A Theme is the color scheme of a picture.
type Theme struct {
	name                       string
	Paper                      color.Color // background
	Panel                      color.Color // background of boxes
	Ink                        color.Color // main text and lines
	Muted                      color.Color // axes and notes
	Faint                      color.Color // grid
	Alarm                      color.Color // failures and missed requirements
	lineColors                 []color.Color
	cool, hot                  color.NRGBA // the colors of Heat(0) and Heat(1)
	gradientStart, gradientEnd color.NRGBA // the range of colors for curves that have an order
}

// Line returns the color of data series i. The colors repeat when the palette runs out. The palette is adapted from
// Okabe and Ito, "Color universal design", 2008. It has no red or orange, which readers would take for Alarm.
func (t *Theme) Line(i int) color.Color { return t.lineColors[i%len(t.lineColors)] }

// Heat returns the heat-map color for a share from 0 to 1.
func (t *Theme) Heat(share float64) color.Color { return blend(t.cool, t.hot, share) }

// blend interpolates linearly from color a at share 0 to color b at share 1. It clamps share to that range, and the
// result is opaque.
func blend(a, b color.NRGBA, share float64) color.Color {
	share = min(max(share, 0), 1)
	mix := func(from, to uint8) uint8 {
		// The conversion of the product prevents a fused multiply-add, so all processors get the same result.
		change := float64(share * (float64(to) - float64(from)))
		return uint8(float64(from) + change + 0.5) // adding 0.5 rounds to nearest
	}
	return color.NRGBA{R: mix(a.R, b.R), G: mix(a.G, b.G), B: mix(a.B, b.B), A: 255}
}

var themes = []Theme{{
	name:  "light",
	Paper: hex(0xffffff),
	Panel: hex(0xf5f6f8),
	Ink:   hex(0x1c232d),
	Muted: hex(0x5b6675),
	Faint: hex(0xdfe3e8),
	Alarm: hex(0xc4380d),
	lineColors: []color.Color{
		hex(0x0072b2), hex(0xa88400), hex(0x009e73), hex(0x7b4bb7), hex(0x45a5dc), hex(0x56606e),
	},
	cool:          hex(0xf5f6f8),
	hot:           hex(0xf5a56b),
	gradientStart: hex(0x8cc4e8),
	gradientEnd:   hex(0x08306b),
}, {
	name:  "dark",
	Paper: hex(0x14181f),
	Panel: hex(0x1f2630),
	Ink:   hex(0xe8eaed),
	Muted: hex(0xa3abb8),
	Faint: hex(0x323a47),
	Alarm: hex(0xff7a4d),
	lineColors: []color.Color{
		hex(0x56b4e9), hex(0xe0c341), hex(0x2bc295), hex(0xb493e6), hex(0xb5e2fa), hex(0xa9b4c4),
	},
	cool:          hex(0x1f2630),
	hot:           hex(0x9c4a1c),
	gradientStart: hex(0x3d6ea5),
	gradientEnd:   hex(0xd6ecff),
}}

// Themes returns the names of the themes.
func Themes() []string {
	var names []string
	for _, t := range themes {
		names = append(names, t.name)
	}
	return names
}

// ThemeOf returns the theme with the given name, which must be one of Themes.
func ThemeOf(name string) *Theme { return &themes[slices.Index(Themes(), name)] }

// anyTheme returns a theme for measuring a picture. Themes differ only in their colors, so any of them will do.
func anyTheme() *Theme { return ThemeOf("light") }

// hex returns the opaque color 0xRRGGBB.
func hex(rgb uint32) color.NRGBA {
	return color.NRGBA{R: uint8(rgb >> 16), G: uint8(rgb >> 8), B: uint8(rgb), A: 255}
}

// translucent returns c with an opacity from 0 to 1.
func translucent(c color.Color, opacity float64) color.Color {
	n := color.NRGBAModel.Convert(c).(color.NRGBA)
	n.A = uint8(255*opacity + 0.5)
	return n
}
