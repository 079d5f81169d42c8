package cli

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/cli/flagtype"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/words/failure"
)

// PictureFlags say how and where a picture is written.
type PictureFlags struct {
	OutputFlags
	theme       flagtype.Choice
	Title       string // replaces the title of the picture, unless it is ""
	size        pictureSize
	fileFlag    string // the name of the flag for the file
	defaultStem string // such as "shop-depends", or "" if -o was given; see SetDefaultName
}

// Bind adds the flags of a command whose output is a picture or one of textFormats.
func (f *PictureFlags) Bind(c *cobra.Command, textFormats ...string) {
	f.Format = flagtype.Choice{Options: append(chart.Formats(), textFormats...)}
	formats := strings.Join(f.Format.Options, ", ")
	c.Flags().Var(&f.Format, "format",
		"output `FORMAT`: "+formats+" (default: the extension of the output file, or svg)")
	f.bindAppearance(c)
	f.BindFile(c)
	f.fileFlag = "output"
	output := c.Flags().Lookup("output")
	output.Usage = "write the picture to `FILE`, or to standard output with -"
	output.DefValue = "" // the help text explains the default
}

// bindAppearance adds the flags for the appearance of a picture.
func (f *PictureFlags) bindAppearance(c *cobra.Command) {
	f.theme = flagtype.NewChoice(chart.Themes()...)
	c.Flags().Var(&f.theme, "theme", "color `THEME`: "+strings.Join(chart.Themes(), ", "))
	c.Flags().Func("size", "fill a picture of `WIDTHxHEIGHT`, such as 1280x720 for a slide", f.size.Set)
	c.Flags().Func("title", "use `TEXT` as the title of the picture", f.setTitle)
}

// setTitle cuts a title that no picture has room for.
func (f *PictureFlags) setTitle(title string) error {
	const mostLetters = 1000
	f.Title = title
	if letters := []rune(title); len(letters) > mostLetters {
		f.Title = string(letters[:mostLetters]) + "…"
	}
	return nil
}

// BindPlot adds a flag such as --plot, for a command that can draw a chart in addition to its result. The help text
// describes the chart as "also draw SUBJECT".
func (f *PictureFlags) BindPlot(c *cobra.Command, flag, subject string) {
	f.fileFlag = flag
	f.Format = flagtype.Choice{Options: chart.Formats()}
	c.Flags().StringVar(&f.File, flag, "", "also draw "+subject+" in `FILE` (.svg, .png or .pdf)")
	f.bindAppearance(c)
}

// Destination declares the file of the picture for Program.PlanWrites.
func (f *PictureFlags) Destination() Destination {
	return Destination{Flag: f.fileFlag, isPicture: true}
}

// InferFormat sets the format from the extension of the output file, unless --format was given. Standard output gets
// the default format. An unknown extension is an error, and so is a title without a picture.
func (f *PictureFlags) InferFormat() error {
	if f.File == "" && f.Title != "" {
		return exit.Usage("Add `--"+f.fileFlag+" chart.svg`.", "--title applies only to a chart.")
	}
	if f.Format.Value != "" || f.File == "" { // The file of an optional chart may be "".
		return nil
	}
	extension := strings.TrimPrefix(strings.ToLower(filepath.Ext(f.File)), ".")
	switch {
	case f.File == Stdio:
		f.Format.Value = f.Format.Options[0]
	case slices.Contains(f.Format.Options, extension):
		f.Format.Value = extension
	default:
		hint := fmt.Sprintf("Name the file `%s.svg`.", strings.TrimSuffix(f.File, filepath.Ext(f.File)))
		return exit.Usage(hint, "The extension of %s is not a supported format (%s).",
			f.File, strings.Join(f.Format.Options, ", "))
	}
	return nil
}

// SetDefaultName chooses the name of the file that is written when there is no -o and standard output is a terminal.
// For example, the model models/shop.nines and the content "depends" give shop-depends.svg in the current directory.
func (f *PictureFlags) SetDefaultName(c *cobra.Command, modelFile, content string) {
	if c.Flags().Changed("output") {
		return
	}
	name := "model"
	if modelFile != Stdio {
		name = strings.TrimSuffix(filepath.Base(modelFile), filepath.Ext(modelFile))
	}
	f.defaultStem = name + "-" + content
}

const useSVG = "Write an SVG file, which uses the fonts of its viewer."

// DropUndrawableTitles removes the titles that a picture cannot show from models, and says so. The picture then has the
// names instead.
func (p *Program) DropUndrawableTitles(f *PictureFlags, models ...*compiled.Model) {
	example := ""
	drop := func(title *string) {
		if !chart.CanDraw(f.Format.Value, *title) {
			example = cmp.Or(example, *title)
			*title = ""
		}
	}
	for _, m := range models {
		sys := m.System
		drop(&sys.Title)
		for i := range sys.Parts {
			drop(&sys.Parts[i].Title)
		}
		for i := range sys.Nodes {
			drop(&sys.Nodes[i].Title)
		}
		for i := range sys.Targets {
			drop(&sys.Targets[i].Title)
		}
	}
	if example != "" {
		p.warn(useSVG, "The picture shows names instead of titles such as %q, "+
			"because the built-in font lacks their characters.", example)
	}
}

// Draw renders a picture and writes it. It returns an error if the picture is empty or does not fit in --size.
func (p *Program) Draw(picture chart.Picture, f *PictureFlags) error {
	if f.Title != "" {
		picture.SetTitle(f.Title)
	}
	var b bytes.Buffer
	undrawable := ""
	err := chart.Write(&b, picture, chart.Options{
		Format:     f.Format.Value,
		Theme:      chart.ThemeOf(f.theme.Value),
		Width:      f.size.width,
		Height:     f.size.height,
		Undrawable: func(text string) { undrawable = cmp.Or(undrawable, text) },
	})
	switch {
	case errors.Is(err, chart.ErrEmpty) && f.size.width > 0:
		return exit.Usage("Use a larger `--size`, or leave the flag out.",
			"The picture does not fit in %gx%g.", f.size.width, f.size.height)
	case errors.Is(err, chart.ErrEmpty):
		return failure.NoValues("There are no values to draw.")
	case err != nil:
		return exit.Usage("Draw fewer services or scenarios, for example with `--system NAME`.",
			"The picture cannot be drawn: %w.", err)
	}
	if undrawable != "" {
		p.warn(useSVG, "The picture cannot show `%s`, because the built-in font lacks some of its characters.", undrawable)
	}
	_, terminal := terminalSize(p.Stdout)
	return p.writePicture(b.Bytes(), f, terminal)
}

// writePicture writes a rendered picture to f.File. terminal says whether standard output is a terminal.
//
// A picture goes to a terminal only if the user asks for that with `-o -`, and a binary format is then an error.
// Without -o, the picture goes to a new file instead.
func (p *Program) writePicture(picture []byte, f *PictureFlags, terminal bool) error {
	toTerminal := terminal && f.File == Stdio
	if !toTerminal {
		return p.Write(f.File, picture)
	}
	if f.defaultStem != "" { // There is no -o.
		return p.writeNewPicture(picture, f)
	}
	isText := utf8.Valid(picture)
	if !isText {
		return exit.Usage("Write it to a file with `-o picture."+f.Format.Value+"`.",
			"A %s file is binary, so it cannot be printed to a terminal.", strings.ToUpper(f.Format.Value))
	}
	return p.Write(f.File, picture)
}

// writeNewPicture writes a picture to a new file whose name starts with f.defaultStem, and prints that name.
func (p *Program) writeNewPicture(picture []byte, f *PictureFlags) error {
	file, err := p.writeNumbered(f.defaultStem, f.Format.Value, picture)
	if err != nil {
		return err
	}
	fmt.Fprintf(p.Stderr, "Wrote %s. To choose the name or the format, add `-o FILE`.\n", file)
	return nil
}

// pictureSize is the value of --size. It is zero if the flag was not given.
type pictureSize struct{ width, height float64 }

// Limits of the width and the height of a picture.
const (
	smallestSide = 100
	largestSide  = 4000
)

// Set parses WIDTHxHEIGHT. Both must be between smallestSide and largestSide.
func (a *pictureSize) Set(s string) error {
	width, height, _ := strings.Cut(s, "x")
	w, widthErr := strconv.Atoi(width)
	h, heightErr := strconv.Atoi(height)
	inRange := min(w, h) >= smallestSide && max(w, h) <= largestSide
	if widthErr != nil || heightErr != nil || !inRange {
		return exit.Usage("Write it as in `--size 1280x720`.",
			"A size is a width and a height, each from %d to %d.", smallestSide, largestSide)
	}
	*a = pictureSize{width: float64(w), height: float64(h)}
	return nil
}
