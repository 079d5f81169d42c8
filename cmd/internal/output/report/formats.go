package report

import (
	"math"
	"slices"

	"nines/cmd/internal/output/layout"
)

// An Output is the result of a command. It is a struct with JSON tags, and all formats are written from that struct.
type Output interface{ header() *Header }

// A Header begins every output in JSON.
type Header struct {
	FormatVersion string `json:"format_version" schema:"version"` // the version of this format, as MAJOR.MINOR
	Command       string `json:"command"`                         // the kind of output
}

// newHeader returns the header for the output of a command, with the current format version.
func newHeader(command string) Header { return Header{FormatVersion: FormatVersion, Command: command} }

// header returns h itself. It implements Output for every struct that embeds a Header.
func (h *Header) header() *Header { return h }

// A format writes one type of Output in one output format.
type format struct {
	name    string
	accepts func(Output) bool
	write   func(Output, layout.Style) string
}

// documented is an output that consists of tables and notes, laid out for a width.
type documented interface {
	document(width int) *layout.Document
}

// formats is the table of all formats. The function in a row determines which outputs the row accepts. For example,
// (*Diff).text accepts a *Diff, and toJSON accepts any output. Render uses the first matching row.
var formats = []format{
	styled("text", (*Report).text),
	styled("text", (*Checks).text),
	styled("text", (*Diff).text),
	styled("text", (*Story).text),
	plain("text", (*Equivalents).text),
	plain("text", (*Figures).text),
	styled("text", documentText),
	plain("json", (*Report).json),
	plain("json", (*Checks).json),
	plain("json", (*Explained).json),
	plain("json", (*Improved).json),
	plain("json", (*Sweep).json),
	plain("json", toJSON),
	plain("csv", reportCSV),
	plain("csv", (*Sweep).csv),
	plain("csv", (*Story).csv),
	plain("csv", (*Figures).csv),
	plain("junit", (*Checks).junit),
	plain("sarif", (*Checks).sarif),
	plain("github", (*Checks).github),
	plain("gitlab", (*Checks).gitlab),
	plain("markdown", (*Checks).markdown),
	plain("markdown", (*Diff).markdown),
	plain("markdown", documentMarkdown),
}

// documentText returns the document of o in the text format. One column is reserved for the space that starts a line.
func documentText(o documented, style layout.Style) string {
	return o.document(style.Width - 1).Text(style)
}

// documentMarkdown returns the document of o as Markdown, which has no limit on the width.
func documentMarkdown(o documented) string { return o.document(math.MaxInt).Markdown() }

// styled returns a format that writes outputs of type T with a function that depends on the terminal's style.
func styled[T any](name string, write func(T, layout.Style) string) format {
	return format{
		name: name,
		accepts: func(o Output) bool {
			_, ok := o.(T)
			return ok
		},
		write: func(o Output, style layout.Style) string { return write(o.(T), style) },
	}
}

// plain returns a format that writes outputs of type T with a function that ignores the terminal.
func plain[T any](name string, write func(T) string) format {
	return styled(name, func(o T, _ layout.Style) string { return write(o) })
}

// Formats returns the names of the formats in which o can be written.
func Formats(o Output) []string {
	var names []string
	for _, f := range formats {
		if f.accepts(o) && !slices.Contains(names, f.name) {
			names = append(names, f.name)
		}
	}
	return names
}

// Render returns o in the format with the given name, which must be one of Formats(o).
func Render(o Output, name string, style layout.Style) string {
	i := slices.IndexFunc(formats, func(f format) bool { return f.name == name && f.accepts(o) })
	return formats[i].write(o, style)
}
