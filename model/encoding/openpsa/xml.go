package openpsa

import (
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"nines/model"
	"nines/model/encoding/textfile"
)

// Bounds on what is read at once, far above published models (the largest
// Aralia tree has 10,000 elements).
const (
	maxBytes      = 64 << 20
	maxElements   = 1_000_000
	maxDepth      = 1000 // of elements in elements, so of formulas too
	maxAttributes = 16
	maxLabel      = 1000 // characters, roughly
)

// An element of a document, with the elements inside it.
type element struct {
	name     string
	attrs    []xml.Attr
	children []*element
	text     string // in it, with single spaces
	pos      model.Pos
}

// attr gives an attribute without the space around it.
func (e *element) attr(name string) (string, bool) {
	for _, a := range e.attrs {
		if a.Name.Local == name {
			return strings.TrimSpace(a.Value), true
		}
	}
	return "", false
}

// child is the first element of that name among those in e, nil if there is none.
func (e *element) child(name string) *element {
	for _, c := range e.children {
		if c.name == name {
			return c
		}
	}
	return nil
}

// label is the text of the label of e, "" if it has none.
func (e *element) label() string {
	if l := e.child("label"); l != nil {
		return l.text
	}
	return ""
}

// body lists the elements in e but its label and its attributes.
func (e *element) body() []*element {
	var body []*element
	for _, c := range e.children {
		if c.name != "label" && c.name != "attributes" {
			body = append(body, c)
		}
	}
	return body
}

// A cursor turns offsets that grow into lines and columns.
type cursor struct {
	file                 string
	text                 []byte
	offset, line, column int
}

func (c *cursor) advance(to int) {
	for c.offset < to {
		r, size := utf8.DecodeRune(c.text[c.offset:])
		c.offset += size
		c.column++
		if r == '\n' {
			c.line, c.column = c.line+1, 1
		}
	}
}

// upTo gives the stretch from where c is, without leading space, to an offset
// and goes there.
func (c *cursor) upTo(offset int) model.Pos {
	for c.offset < offset && strings.IndexByte(" \t\r\n", c.text[c.offset]) >= 0 {
		c.advance(c.offset + 1)
	}
	p := model.Pos{File: c.file, Line: c.line, Column: c.column}
	c.advance(offset)
	p.EndLine, p.EndColumn = c.line, c.column
	return p
}

// converted are encodings that a document may say it has, and that textfile makes UTF-8 of; western matches
// the declaration of those that need to be said.
var (
	converted = strings.Fields("ascii us-ascii utf-16 utf-16le utf-16be iso-8859-1 latin1 windows-1252")
	western   = regexp.MustCompile(`(?i)^<\?xml [^>]*encoding=.(iso-8859-1|latin1|windows-1252)`)
)

// parse reads a document, or reports why it cannot and returns nil.
func (r *decoder) parse(f File) *element {
	text := f.Data
	if western.Match(text[:min(len(text), 100)]) {
		text = textfile.FromWindows(text)
	}
	at := cursor{file: f.Name, text: text, line: 1, column: 1}
	tokens := xml.NewDecoder(bytes.NewReader(text))
	tokens.CharsetReader = func(name string, in io.Reader) (io.Reader, error) {
		if slices.Contains(converted, strings.ToLower(name)) {
			return in, nil
		}
		return nil, errors.New("save the file as UTF-8")
	}
	outside := &element{} // the document around the root
	open := []*element{outside}
	for {
		token, err := tokens.Token()
		pos := at.upTo(int(tokens.InputOffset()))
		within := open[len(open)-1]
		switch t := token.(type) {
		case nil:
			if err == io.EOF && len(outside.children) > 0 {
				return outside.children[0]
			}
			summary := strings.TrimPrefix(err.Error(), "xml: ")
			var syntax *xml.SyntaxError
			if err == io.EOF {
				summary = "there is no <opsa-mef> element"
			} else if errors.As(err, &syntax) {
				summary = syntax.Msg
			}
			d := r.errorf("E101", at.upTo(at.offset), "This is not valid XML: %s.", summary)
			if within != outside {
				d.Second, d.Label = within.pos, "opened here"
			}
			return nil
		case xml.StartElement:
			e := &element{name: t.Name.Local, attrs: t.Attr, pos: pos}
			switch r.budget--; {
			case r.budget < 0:
				r.errorf("E101", pos, "The files are too large: they have more than %d elements.", maxElements)
				return nil
			case len(open) > maxDepth:
				r.errorf("E101", pos, "Elements are nested more than %d levels deep.", maxDepth).
					Help = "Move the inner formulas into separate gates."
				return nil
			case len(open) == 1 && len(outside.children) > 0:
				r.errorf("E101", pos, "<%s> is a second root element.", e.name).
					Help = "Put everything inside one <opsa-mef> element."
				return nil
			case len(open) == 1 && e.name != "opsa-mef":
				r.errorf("E102", pos, "This is not an Open-PSA file: its root element is <%s>, not <opsa-mef>.", e.name)
				return nil
			case len(e.attrs) > maxAttributes:
				r.errorf("E101", pos, "This element has %d attributes, but the limit is %d.", len(e.attrs), maxAttributes)
				return nil
			}
			for i, a := range e.attrs {
				if slices.ContainsFunc(e.attrs[:i], func(b xml.Attr) bool { return a.Name == b.Name }) {
					r.errorf("E101", pos, "The attribute `%s` appears twice.", a.Name.Local)
					return nil
				}
			}
			within.children, open = append(within.children, e), append(open, e)
		case xml.EndElement:
			open = open[:len(open)-1]
		case xml.CharData:
			switch text := strings.Join(strings.Fields(string(t)), " "); {
			case text == "":
			case within == outside:
				r.errorf("E101", pos, "There is text outside <opsa-mef>: %s.", quoted(text)).
					Help = "Remove the text, or make it an XML comment."
				return nil
			case within.name != "label" && within.name != "attribute":
				r.errorf("E102", pos, "<%s> cannot contain text, but it contains %s.", within.name, quoted(text)).
					Help = "Remove the text, or move it into a <label>."
			case len(within.text) < maxLabel:
				within.text = strings.TrimSpace(within.text + " " + text)
			}
		case xml.Directive:
			if bytes.ContainsRune(t, '[') {
				r.errorf("E101", pos, "Declarations in a DOCTYPE are not supported.").
					Help = "Remove the declarations, and replace each entity with its text."
				return nil
			}
		}
	}
}
