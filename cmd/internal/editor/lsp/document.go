package lsp

import (
	"math"
	"net/url"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"unicode/utf16"

	"nines/cmd/internal/words/typed"
	"nines/dsl"
	"nines/model"
)

// A document is one version of a file that is open in the editor. Its text never changes, so it can be evaluated while
// the user types a newer version.
type document struct {
	uri, path string
	version   int
	text      string
	open      opener // reads the files that it imports

	// These functions compute their result on first use.
	lines  func() []string
	source func() *dsl.Source
	index  func() *dsl.Index // where each name is declared and used

	indexed  atomic.Bool // index has been computed, so calling it does not block
	previous *document   // the newest earlier version that has an index; kept until this version has one
}

// newDocument returns a new version of a file that is open in the editor. open reads the files that it imports.
// previous is the version before it, or nil. Until the new version is indexed, requests can use the latest older index.
func newDocument(uri string, version int, text string, open opener, previous *document) *document {
	d := &document{uri: uri, path: pathOf(uri), version: version, text: text, open: open}
	if previous != nil {
		// Link only to the newest version that has an index, so that older versions can be freed.
		if last := previous.lastIndexed(); last.indexed.Load() {
			d.previous = last
		}
		previous.previous = nil
	}
	d.lines = sync.OnceValue(func() []string { return typed.Lines(text) })
	d.source = sync.OnceValue(func() *dsl.Source { return dsl.Parse(d.path, typed.Normalized([]byte(text))) })
	d.index = sync.OnceValue(func() *dsl.Index {
		defer d.indexed.Store(true)
		return d.source().Index(open)
	})
	return d
}

// lastIndexed returns the newest version of the document that has an index of its names, or this one if none has yet.
func (d *document) lastIndexed() *document {
	if d.previous == nil || d.indexed.Load() {
		return d
	}
	return d.previous
}

// mapToIndexed returns the last indexed version of the document, and the position in it that corresponds to at. If
// that line has changed since, it returns d and at unchanged.
func (d *document) mapToIndexed(at position) (*document, position) {
	known := d.lastIndexed()
	if known == d {
		return d, at
	}
	was, now := known.lines(), d.lines()
	samePrefix, sameSuffix := commonLines(was, now)
	switch {
	case at.Line >= 0 && at.Line < samePrefix: // above the changed lines
		return known, at
	case at.Line < len(now) && at.Line >= len(now)-sameSuffix: // below the changed lines
		addedLines := len(now) - len(was)
		return known, position{Line: at.Line - addedLines, Character: at.Character}
	}
	return d, at
}

// commonLines returns the lengths of the common prefix and the common suffix of a and b. The two do not overlap.
func commonLines(a, b []string) (prefix, suffix int) {
	shorter := min(len(a), len(b))
	for prefix < shorter && a[prefix] == b[prefix] {
		prefix++
	}
	for suffix < shorter-prefix && a[len(a)-1-suffix] == b[len(b)-1-suffix] {
		suffix++
	}
	return prefix, suffix
}

// pathOf returns the path of a file URI. Any other URI, such as that of an unsaved buffer, is returned unchanged.
func pathOf(uri string) string {
	if path := slashPathOf(uri, runtime.GOOS); path != "" {
		return filepath.Clean(filepath.FromSlash(path))
	}
	return uri
}

// slashPathOf returns the path of a file URI on an operating system, with slashes. It returns "" for any other URI.
func slashPathOf(uri, goos string) string {
	u, err := url.Parse(strings.Replace(uri, "%24", "$", 1)) // Parse refuses the host wsl%24
	switch {
	case err != nil || u.Scheme != "file":
		return ""
	case goos != "windows":
		return u.Path
	case u.Host != "" && u.Host != "localhost":
		return "//" + u.Host + u.Path
	}
	return strings.TrimPrefix(u.Path, "/") // as in /c:/models
}

// uriOf is the inverse of pathOf. It returns the file URI for an absolute path, and anything else unchanged.
func uriOf(path string) string {
	if !filepath.IsAbs(path) {
		return path
	}
	return fileURI(filepath.ToSlash(path))
}

// fileURI returns the URI for an absolute path with slashes.
func fileURI(path string) string {
	host := ""
	if unc, isUNC := strings.CutPrefix(path, "//"); isUNC {
		host, path, _ = strings.Cut(unc, "/")
	}
	return (&url.URL{Scheme: "file", Host: host, Path: "/" + strings.TrimPrefix(path, "/")}).String()
}

// A position is the protocol's Position: a point between two characters. Lines and characters count from 0, and
// characters are UTF-16 code units.
type position struct {
	Line      int `json:"line"`
	Character int `json:"character"`
}

// A span is the protocol's Range. The end is exclusive.
type span struct {
	Start position `json:"start"`
	End   position `json:"end"`
}

// lineText returns the line with the given number, counting from 1. It returns "" if there is no such line.
func lineText(lines []string, number int) string {
	if number < 1 || number > len(lines) {
		return ""
	}
	return lines[number-1]
}

// lineAndColumn converts a protocol position to the line and column that package dsl uses. Both count from 1.
func (d *document) lineAndColumn(at position) (line, column int) {
	line = at.Line + 1
	return line, runeColumn(lineText(d.lines(), line), at.Character)
}

// codeUnits returns the number of UTF-16 code units in a rune, which is 1 or 2. An invalid rune counts as 1.
func codeUnits(r rune) int { return max(1, utf16.RuneLen(r)) }

// runeColumn converts an offset in UTF-16 code units to a column of the normalized text, counting from 1. An offset
// past the end of the text gives the column after the last rune.
func runeColumn(text string, units int) int {
	column := 1
	for size, columns := range typed.Characters(text) {
		units -= size
		if units < 0 {
			break
		}
		column += columns
	}
	return column
}

// byteOffset converts a protocol position to a byte offset in the given lines, joined by "\n". A position past the end
// of a line or of the text gives that end.
func byteOffset(lines []string, at position) int {
	if at.Line >= len(lines) {
		at = position{Line: len(lines) - 1, Character: math.MaxInt}
	}
	lineStart := 0
	for _, l := range lines[:max(0, at.Line)] {
		lineStart += len(l) + len("\n")
	}
	text := lineText(lines, at.Line+1)
	units := at.Character
	for i, r := range text {
		units -= codeUnits(r)
		if units < 0 {
			return lineStart + i
		}
	}
	return lineStart + len(text)
}

// spanOf converts a range in a model file with the given lines to a protocol range.
func spanOf(lines []string, at model.Pos) span {
	return span{Start: positionOf(lines, at.Line, at.Column), End: positionOf(lines, at.EndLine, at.EndColumn)}
}

// positionOf converts a line and a column of the normalized text, both counting from 1, to a protocol position.
func positionOf(lines []string, line, column int) position {
	units := 0
	for size, columns := range typed.Characters(lineText(lines, line)) {
		if column <= 1 {
			break
		}
		column -= columns
		units += size
	}
	return position{Line: max(0, line-1), Character: units}
}
