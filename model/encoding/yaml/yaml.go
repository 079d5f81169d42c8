// Package yaml reads the YAML of strangers as values with positions, in bounded time
// and memory.
//
// Aliases stand for what they name and merge keys (<<) are resolved, both within a
// bound on what they expand to, so that a reader may walk over all values. What is
// null is treated like what is not there.
//
// A Reader collects what is wrong with its files, the accessors of a Node tell it about
// values of another type than they want:
//
//	r := &yaml.Reader{}
//	for _, document := range r.Read("deployment.yaml", text) {
//		replicas := document.Get("spec", "replicas").Int(1)
//		...
//	}
//	return r.Diagnostics
package yaml

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"nines/model"
)

// What is read at most, of all files of a Reader.
const (
	maxBytes  = 64 << 20
	maxSigns  = 1_000_000 // that divide values: lines, commas, brackets
	maxValues = 2_000_000 // with those that aliases stand for
	maxDepth  = 200
)

// A Reader reads files. The zero Reader is ready.
type Reader struct {
	model.Problems

	bytes, signs int // read so far
	values       int
}

// Read returns the documents of a file that are not empty, and none after an error.
func (r *Reader) Read(file string, text []byte) []*Node {
	// The parser makes at most three values, of 200 bytes each, for a sign that divides them.
	r.bytes += len(text)
	for _, c := range text {
		if c == '\n' || c == ',' || c == '[' || c == '{' {
			r.signs++
		}
	}
	if r.bytes > maxBytes || r.signs > maxSigns {
		r.Report(model.Error, "E131", model.Pos{File: file, Line: 1, Column: 1},
			"Leave out files that define no workloads, such as custom resource definitions.", "The files are too large to import.")
		return nil
	}
	if i := firstInvalid(text); i >= 0 {
		r.Report(model.Error, "E131", place(file, text, i), "Save it with UTF-8 encoding.", "The file is not UTF-8 text.")
		return nil
	}
	feed := &lines{rest: text}
	decoder := yaml.NewDecoder(feed)
	var documents []*Node
	for {
		var document yaml.Node
		err := next(decoder, &document)
		if errors.Is(err, io.EOF) {
			return documents
		} else if err != nil {
			at := model.Pos{File: file, Line: max(feed.count, 1), Column: 1 + utf8.RuneCount(feed.last) - utf8.RuneCount(bytes.TrimLeft(feed.last, " \t"))}
			r.Report(model.Error, "E131", at, remedy(err, feed.before, feed.last), "This is not valid YAML: %s.", lineNumber.ReplaceAllString(err.Error(), ""))
			return nil
		}
		b := builder{source: &source{r, file}, made: map[*yaml.Node]*Node{}}
		root := b.node(document.Content[0], 0)
		if b.failed {
			return nil
		}
		if root != nil {
			documents = append(documents, root)
		}
	}
}

var lineNumber = regexp.MustCompile(`^yaml: (line \d+: )?`)

// remedy is what to do about a line that is no YAML.
func remedy(err error, before, line []byte) string {
	switch {
	case bytes.Contains(before, []byte("{{")), bytes.Contains(line, []byte("{{")):
		return template
	case bytes.HasPrefix(bytes.TrimLeft(line, " "), []byte("\t")):
		return "Indent with spaces instead of tabs."
	case bytes.HasPrefix(line, []byte("```")):
		return "Remove the Markdown code fences (the lines that begin with three backticks)."
	case strings.Contains(err.Error(), "<document start>") && (bytes.HasPrefix(before, []byte("{")) || bytes.HasPrefix(line, []byte("{"))):
		return "If these are several JSON objects, put a line with `---` between them."
	}
	return ""
}

const template = "If this is a template, render it first: `helm template DIR | nines import kubernetes -`."

// next reads a document. A panic of the parser is an error of the text.
func next(decoder *yaml.Decoder, to *yaml.Node) (err error) {
	defer func() {
		if what := recover(); what != nil {
			err = fmt.Errorf("%v", what)
		}
	}()
	return decoder.Decode(to)
}

// lines gives the parser one line at a time. Its errors name the start of the block that
// they are in; the last line that it has asked for is the one that it stumbled over.
type lines struct {
	rest, unread []byte
	before, last []byte
	count        int
}

func (l *lines) Read(to []byte) (int, error) {
	if len(l.unread) == 0 {
		if len(l.rest) == 0 {
			return 0, io.EOF
		}
		end := bytes.IndexByte(l.rest, '\n') + 1
		if end == 0 {
			end = len(l.rest)
		}
		l.before, l.last, l.unread, l.rest = l.last, l.rest[:end], l.rest[:end], l.rest[end:]
		l.count++
	}
	n := copy(to, l.unread)
	l.unread = l.unread[n:]
	return n, nil
}

func firstInvalid(text []byte) int {
	for i := 0; i < len(text); {
		c, size := utf8.DecodeRune(text[i:])
		if c == utf8.RuneError && size == 1 {
			return i
		}
		i += size
	}
	return -1
}

// place is where the byte at an index of a text is.
func place(file string, text []byte, i int) model.Pos {
	start := bytes.LastIndexByte(text[:i], '\n') + 1
	return model.Pos{File: file, Line: 1 + bytes.Count(text[:i], []byte("\n")), Column: 1 + utf8.RuneCount(text[start:i])}
}

// A builder makes the nodes of one document.
type builder struct {
	*source
	made   map[*yaml.Node]*Node // of what has an anchor; nil while it is being made
	failed bool
}

func (b *builder) errorf(at *yaml.Node, help, format string, args ...any) *Node {
	if !b.failed {
		b.reader.Report(model.Error, "E131", model.Pos{File: b.file, Line: at.Line, Column: at.Column}, help, format, args...)
	}
	b.failed = true
	return nil
}

func (b *builder) node(from *yaml.Node, depth int) *Node {
	if b.failed {
		return nil
	}
	if from.Kind == yaml.AliasNode {
		to, known := b.made[from.Alias]
		if !known {
			return b.errorf(from, "Replace the alias with a value.", "The alias `*%.40s` refers to a value that contains it.", from.Value)
		}
		b.count(from, to.size())
		return to
	}
	if depth > maxDepth {
		return b.errorf(from, "Leave this file out of the import.", "Values are nested more than %d levels deep.", maxDepth)
	}
	b.count(from, 1)
	n := &Node{source: b.source, line: int32(from.Line), column: int32(from.Column), walk: 1, tag: from.Tag}
	switch from.Kind {
	case yaml.ScalarNode:
		n.text = from.Value
		if from.Tag == "!!null" {
			n = nil
		}
	case yaml.SequenceNode:
		n.kind = list
		for _, item := range from.Content {
			n.items = append(n.items, b.node(item, depth+1))
		}
	case yaml.MappingNode:
		n.kind = mapping
		b.mapping(n, from, depth)
	}
	if n != nil {
		for _, item := range n.items {
			n.walk += item.size()
		}
	}
	if from.Anchor != "" {
		b.made[from] = n
	}
	return n
}

// count bounds the values that a walk over everything meets.
func (b *builder) count(at *yaml.Node, values int) {
	if b.reader.values += values; b.reader.values > maxValues {
		b.errorf(at, "Import fewer files at a time.", "The files have more than %d values after their aliases are expanded.", maxValues)
	}
}

// mapping fills in the entries of a map: its own, then those that it merges and does not have.
func (b *builder) mapping(n *Node, from *yaml.Node, depth int) {
	var merged []*Node
	for i := 0; i+1 < len(from.Content) && !b.failed; i += 2 {
		key, value := from.Content[i], from.Content[i+1]
		if key.Kind == yaml.AliasNode {
			key = key.Alias
		}
		if key.Kind != yaml.ScalarNode {
			b.errorf(from.Content[i], template, "A key must be text, but this one is a list or a map.")
			return
		}
		made := b.node(value, depth+1)
		switch before := n.find(key.Value); {
		case key.Tag == "!!merge" && made.IsList():
			merged = append(merged, made.items...)
		case key.Tag == "!!merge":
			merged = append(merged, made)
		case before >= 0:
			b.reader.Report(model.Warning, "W161", model.Pos{File: b.file, Line: key.Line, Column: key.Column},
				"Remove one of them.", "The key %.60q appears twice. Only its last value is used.", key.Value)
			n.items[before] = made
		default:
			n.put(&Node{source: n.source, text: key.Value, line: int32(key.Line), column: int32(key.Column), walk: 1}, made)
		}
	}
	for _, m := range merged {
		if m != nil && m.kind != mapping {
			b.errorf(from, "Point `<<` at a map or a list of maps.", "The merge key `<<` needs a map, but its value is %s.", m.kind)
			return
		}
		for key, value := range m.Entries() {
			if n.find(key.text) < 0 {
				if b.count(from, value.size()); b.failed {
					return
				}
				n.put(key, value)
			}
		}
	}
}
