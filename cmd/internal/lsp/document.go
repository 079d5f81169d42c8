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

	"nines/dsl"
	"nines/model"
)

// A document is one state of a file that the editor has open. It never changes, so that it can be
// evaluated while a newer one is typed.
type document struct {
	uri, path string
	version   int
	text      string
	lines     func() []string
	open      opener
	source    func() *dsl.Source
	index     func() *dsl.Index
	indexed   atomic.Bool // the index is there and waits for nobody
	before    *document   // the newest state before this one that is indexed, until this one is
}

func newDocument(uri string, version int, text string, open opener, before *document) *document {
	d := &document{uri: uri, path: pathOf(uri), version: version, text: text, open: open}
	if before != nil {
		if d.before = before.lastIndexed(); !d.before.indexed.Load() {
			d.before = nil
		}
		before.before = nil
	}
	d.lines = sync.OnceValue(func() []string { return strings.Split(text, "\n") })
	d.source = sync.OnceValue(func() *dsl.Source { return dsl.Parse(d.path, []byte(text)) })
	d.index = sync.OnceValue(func() *dsl.Index {
		defer d.indexed.Store(true)
		return d.source().Index(open)
	})
	return d
}

// lastIndexed returns the newest version of the document that has an index, or this one if none has yet.
func (d *document) lastIndexed() *document {
	if d.before == nil || d.indexed.Load() {
		return d
	}
	return d.before
}

// mapToIndexed returns the last indexed version and the position in it, or this version if the line has changed since.
func (d *document) mapToIndexed(at position) (*document, position) {
	known := d.lastIndexed()
	if known == d {
		return d, at
	}
	was, now := known.lines(), d.lines()
	first, last := commonLines(was, now)
	switch {
	case at.Line >= 0 && at.Line < first:
		return known, at
	case at.Line < len(now) && at.Line >= len(now)-last:
		return known, position{at.Line + len(was) - len(now), at.Character}
	}
	return d, at
}

// commonLines counts the lines that two texts have in common, at the start and at the end.
func commonLines(a, b []string) (first, last int) {
	most := min(len(a), len(b))
	for first < most && a[first] == b[first] {
		first++
	}
	for last < most-first && a[len(a)-1-last] == b[len(b)-1-last] {
		last++
	}
	return first, last
}

// pathOf returns the file that a URI names. What is no file, as a text that was never saved, goes by its URI.
func pathOf(uri string) string {
	u, err := url.Parse(uri)
	if err != nil || u.Scheme != "file" || u.Path == "" {
		return uri
	}
	path := u.Path
	if runtime.GOOS == "windows" {
		path = strings.TrimPrefix(path, "/") // of /c:/models
	}
	return filepath.Clean(filepath.FromSlash(path))
}

// uriOf returns the URI of a file, or the path where it is one.
func uriOf(path string) string {
	if !filepath.IsAbs(path) {
		return path
	}
	path = filepath.ToSlash(path)
	if !strings.HasPrefix(path, "/") {
		path = "/" + path
	}
	return (&url.URL{Scheme: "file", Path: path}).String()
}

// A position is a place between two characters as the protocol counts: lines from 0, and units of
// UTF-16 from 0.
type position struct {
	Line      int `json:"line"`
	Character int `json:"character"`
}

type span struct {
	Start position `json:"start"`
	End   position `json:"end"`
}

// line returns that of a number from 1, "" for none.
func line(lines []string, number int) string {
	if number < 1 || number > len(lines) {
		return ""
	}
	return strings.TrimSuffix(lines[number-1], "\r")
}

// column returns that of a position in a line, in characters from 1; past its end it is the end.
func column(text string, character int) int {
	n := 1
	for _, r := range text {
		if character -= max(1, utf16.RuneLen(r)); character < 0 {
			break
		}
		n++
	}
	return n
}

// offset returns where a position is in a text, in bytes.
func offset(lines []string, at position) int {
	if at.Line >= len(lines) {
		at = position{len(lines) - 1, math.MaxInt}
	}
	n := 0
	for _, l := range lines[:max(0, at.Line)] {
		n += len(l) + 1
	}
	text := line(lines, at.Line+1)
	for i, r := range text {
		if at.Character -= max(1, utf16.RuneLen(r)); at.Character < 0 {
			return n + i
		}
	}
	return n + len(text)
}

// spanOf returns a stretch of a text with these lines.
func spanOf(lines []string, at model.Pos) span {
	units := func(number, column int) position {
		n := 0
		for _, r := range line(lines, number) {
			if column--; column < 1 {
				break
			}
			n += max(1, utf16.RuneLen(r))
		}
		return position{max(0, number-1), n}
	}
	return span{units(at.Line, at.Column), units(at.EndLine, at.EndColumn)}
}
