package cmd

import (
	"bytes"
	"cmp"
	"errors"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"nines/cmd/internal/chart"
)

// pictureFlags say how a picture is written, and where.
type pictureFlags struct {
	outputFlags
	theme choice
	size  pictureSize
}

// bind offers the formats of pictures, and the text formats in beside.
func (f *pictureFlags) bind(c *cobra.Command, beside ...string) {
	f.format = choice{"", append(chart.Formats(), beside...)}
	c.Flags().Var(&f.format, "format", "`FORMAT`: "+strings.Join(f.format.options, ", ")+" (default by the name of the file)")
	f.bindLook(c)
	f.bindFile(c)
}

// bindLook binds the flags that say how a picture looks.
func (f *pictureFlags) bindLook(c *cobra.Command) {
	f.theme = choice{chart.Themes()[0], chart.Themes()}
	c.Flags().Var(&f.theme, "theme", "`THEME`: "+strings.Join(chart.Themes(), ", "))
	c.Flags().Func("size", "make it `WIDTHxHEIGHT`, as in 800x450 (default what it takes)", f.size.Set)
}

// bindPlot binds --plot, for a command that draws something beside its result.
func (f *pictureFlags) bindPlot(c *cobra.Command, what string) {
	f.format = choice{"", chart.Formats()}
	c.Flags().StringVar(&f.file, "plot", "", "also draw "+what+" to `FILE`.svg, .png or .pdf")
	f.bindLook(c)
}

// checkPlot refuses a --plot that cannot be written, or that is one of the sources or of the other outputs.
func (f *pictureFlags) checkPlot(sources []string, outputs ...string) error {
	if f.file == "" {
		return nil
	}
	if slices.Contains(outputs, f.file) {
		return usageError("give --plot a file of its own", "--plot and another output would be written to the same place")
	}
	return cmp.Or(checkFile("plot", f.file, sources), f.findFormat())
}

// findFormat finds the format by the name of the file where none was given.
func (f *pictureFlags) findFormat() error {
	if f.format.value != "" {
		return nil
	}
	extension := strings.TrimPrefix(strings.ToLower(filepath.Ext(f.file)), ".")
	switch {
	case f.file == stdio:
		f.format.value = f.format.options[0]
	case slices.Contains(f.format.options, extension):
		f.format.value = extension
	default:
		return usageError("name it like "+strings.TrimSuffix(f.file, filepath.Ext(f.file))+".svg, or say --format", "the name %s tells no format, expected one of %s", f.file, strings.Join(f.format.options, ", "))
	}
	return nil
}

// draw writes a picture.
func (p *program) draw(picture chart.Picture, f *pictureFlags) error {
	var b bytes.Buffer
	err := chart.Write(&b, picture, chart.Options{Format: f.format.value, Theme: chart.ThemeOf(f.theme.value), Width: f.size.width, Height: f.size.height})
	switch {
	case errors.Is(err, chart.ErrEmpty) && f.size.width > 0:
		return usageError("give a larger --size, or none", "nothing can be shown in %gx%g", f.size.width, f.size.height)
	case errors.Is(err, chart.ErrEmpty):
		return noAnswer("%w", err)
	case err != nil:
		return usageError("give a smaller --size, or ask for less with --system", "%w", err)
	}
	if _, terminal := terminalSize(p.stdout); terminal && f.file == stdio && !utf8.Valid(b.Bytes()) {
		return usageError("-o FILE."+f.format.value+" writes it to a file", "a %s is nothing for a terminal", strings.ToUpper(f.format.value))
	}
	return p.write(f.file, b.Bytes())
}

// pictureSize is a width and a height, 0 for none given.
type pictureSize struct{ width, height float64 }

// Bounds of the sides of a picture.
const (
	smallestSide = 100
	largestSide  = 4000
)

func (a *pictureSize) Set(s string) error {
	width, height, _ := strings.Cut(s, "x")
	w, badWidth := strconv.Atoi(width)
	h, badHeight := strconv.Atoi(height)
	if badWidth != nil || badHeight != nil || min(w, h) < smallestSide || max(w, h) > largestSide {
		return usageError("write it like 800x450", "expected a width and a height from %d to %d", smallestSide, largestSide)
	}
	a.width, a.height = float64(w), float64(h)
	return nil
}
