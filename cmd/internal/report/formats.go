package report

import (
	"math"

	"nines/cmd/internal/lists"
)

// An Output is the result of a command. Its struct, with the JSON tags, is what every format is written from.
type Output interface{ header() *Header }

// A Header begins every output in JSON.
type Header struct {
	FormatVersion string `json:"format_version" schema:"version"`
	Command       string `json:"command"`
}

func (h *Header) header() *Header { return h }

// A format writes the outputs of some type.
type format struct {
	name    string
	accepts func(Output) bool
	write   func(Output, Style) string
}

// documented is an output that consists of tables and notes, laid out for a width.
type documented interface{ document(width int) *document }

// formats is the table of all formats. Of several rows with one name, the first that accepts an output writes it.
var formats = []format{
	styled("text", (*Report).text),
	styled("text", (*Checks).text),
	styled("text", (*Diff).text),
	styled("text", (*Story).text),
	plain("text", (*Equivalents).text),
	plain("text", (*Figures).text),
	styled("text", func(o documented, style Style) string { return o.document(style.width - 1).text(style) }),
	plain("json", (*Checks).json),
	plain("json", (*Explained).json),
	plain("json", (*Improved).json),
	plain("json", (*Sweep).json),
	plain("json", toJSON),
	plain("csv", (*Report).csv),
	plain("csv", (*Sweep).csv),
	plain("csv", (*Story).csv),
	plain("csv", (*Figures).csv),
	plain("junit", (*Checks).junit),
	plain("sarif", (*Checks).sarif),
	plain("github", (*Checks).github),
	plain("gitlab", (*Checks).gitlab),
	plain("markdown", (*Checks).markdown),
	plain("markdown", (*Diff).markdown),
	plain("markdown", func(o documented) string { return o.document(math.MaxInt).markdown() }),
}

// styled is a format for outputs of type T that depends on the terminal.
func styled[T any](name string, write func(T, Style) string) format {
	accepts := func(o Output) bool { _, is := o.(T); return is }
	return format{name, accepts, func(o Output, style Style) string { return write(o.(T), style) }}
}

// plain is a format for outputs of type T that is the same on every terminal.
func plain[T any](name string, write func(T) string) format {
	return styled(name, func(o T, _ Style) string { return write(o) })
}

// Formats lists the names of the formats that an output has.
func Formats(o Output) []string {
	accepting := lists.Filter(formats, func(f format) bool { return f.accepts(o) })
	return lists.Unique(lists.Map(accepting, func(f format) string { return f.name }))
}

// Render writes an output in one of its Formats.
func Render(o Output, name string, style Style) string {
	return lists.Find(formats, func(f format) bool { return f.name == name && f.accepts(o) }).write(o, style)
}
