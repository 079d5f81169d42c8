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

// These limits on the input are far above the size of published models. The largest tree of the Aralia
// benchmark has 10,000 elements.
const (
	maxBytes      = 64 << 20
	maxElements   = 1_000_000
	maxDepth      = 1000 // nested elements, which also limits the nesting of formulas
	maxAttributes = 16
	maxLabel      = 1000 // text is added to a label until it has this many bytes
)

// An element is a node of an XML document.
type element struct {
	name     string
	attrs    []xml.Attr
	children []*element
	text     string // its character data, with white space collapsed
	pos      model.Pos
}

// attr returns the value of the named attribute without surrounding white space, and whether e has that
// attribute.
func (e *element) attr(name string) (string, bool) {
	for _, a := range e.attrs {
		if a.Name.Local == name {
			return strings.TrimSpace(a.Value), true
		}
	}
	return "", false
}

// child returns the first child of e with the given name, or nil.
func (e *element) child(name string) *element {
	for _, c := range e.children {
		if c.name == name {
			return c
		}
	}
	return nil
}

// label returns the text of the <label> child of e, or "" if it has none.
func (e *element) label() string {
	if l := e.child("label"); l != nil {
		return l.text
	}
	return ""
}

// body returns the children of e other than <label> and <attributes>.
func (e *element) body() []*element {
	var body []*element
	for _, c := range e.children {
		if c.name != "label" && c.name != "attributes" {
			body = append(body, c)
		}
	}
	return body
}

// A cursor converts increasing byte offsets in a file to lines and columns.
type cursor struct {
	file                 string
	text                 []byte
	offset, line, column int
}

// advance moves the cursor forward to a byte offset.
func (c *cursor) advance(to int) {
	for c.offset < to {
		r, size := utf8.DecodeRune(c.text[c.offset:])
		c.offset += size
		c.column++
		if r == '\n' {
			c.line++
			c.column = 1
		}
	}
}

// spanTo moves the cursor forward to a byte offset, and returns the range that it passed over, without
// leading white space.
func (c *cursor) spanTo(offset int) model.Pos {
	for c.offset < offset && strings.IndexByte(" \t\r\n", c.text[c.offset]) >= 0 {
		c.advance(c.offset + 1)
	}
	p := model.Pos{File: c.file, Line: c.line, Column: c.column}
	c.advance(offset)
	p.EndLine = c.line
	p.EndColumn = c.column
	return p
}

// convertedEncodings lists the encodings that a document may declare besides UTF-8. Package textfile converts them to
// UTF-8 before the document is parsed.
var convertedEncodings = strings.Fields("ascii us-ascii utf-16 utf-16le utf-16be iso-8859-1 latin1 windows-1252")

// westernDeclaration matches an XML declaration of an 8-bit encoding. Unlike UTF-16, these are not
// detected automatically.
var westernDeclaration = regexp.MustCompile(`(?i)^<\?xml [^>]*encoding=.(iso-8859-1|latin1|windows-1252)`)

// parse returns the root element of an XML file. If the file is malformed, is too large or is not an
// Open-PSA file, it reports an error and returns nil. Text inside an element that cannot have any is also
// an error, but parsing continues.
func (r *decoder) parse(f File) *element {
	text := f.Data
	const maxDeclaration = 100 // bytes; a declaration is at the very start of the file
	if westernDeclaration.Match(text[:min(len(text), maxDeclaration)]) {
		text = textfile.FromWindows(text)
	}
	at := cursor{file: f.Name, text: text, line: 1, column: 1}
	tokens := xml.NewDecoder(bytes.NewReader(text))
	tokens.CharsetReader = acceptConverted
	outside := &element{}       // a placeholder for the parent of the root
	open := []*element{outside} // the elements whose end tags have not been read
	for {
		token, err := tokens.Token()
		pos := at.spanTo(int(tokens.InputOffset()))
		within := open[len(open)-1]
		switch t := token.(type) {
		case nil: // the end of the file, or a syntax error
			if err == io.EOF && len(outside.children) > 0 {
				return outside.children[0]
			}
			// The span is empty, and marks where the parser stopped.
			d := r.errorf("E101", at.spanTo(at.offset), "This is not valid XML: %s.", describeXMLError(err))
			if within != outside {
				d.Second = within.pos
				d.Label = "opened here"
			}
			return nil
		case xml.StartElement:
			e := &element{name: t.Name.Local, attrs: t.Attr, pos: pos}
			if !r.checkElement(e, open) {
				return nil
			}
			within.children = append(within.children, e)
			open = append(open, e)
		case xml.EndElement:
			open = open[:len(open)-1]
		case xml.CharData:
			text := strings.Join(strings.Fields(string(t)), " ")
			if text == "" {
				continue
			}
			if within == outside {
				r.errorf("E101", pos, "There is text outside <opsa-mef>: %s.", quoted(text)).
					Help = "Remove the text, or make it an XML comment."
				return nil
			}
			r.addText(within, text, pos)
		case xml.Directive:
			if bytes.ContainsRune(t, '[') { // a DOCTYPE has its declarations in brackets
				r.errorf("E101", pos, "Declarations in a DOCTYPE are not supported.").
					Help = "Remove the declarations, and replace each entity with its text."
				return nil
			}
		}
	}
}

// acceptConverted is the CharsetReader of the XML decoder. The text is already UTF-8, so an encoding in
// convertedEncodings needs no further conversion. Any other encoding is an error.
func acceptConverted(encoding string, in io.Reader) (io.Reader, error) {
	if slices.Contains(convertedEncodings, strings.ToLower(encoding)) {
		return in, nil
	}
	return nil, errors.New("save the file as UTF-8")
}

// addText appends text to the element e, unless e already has maxLabel bytes. It reports an error if e is neither a
// <label> nor an <attribute>.
func (r *decoder) addText(e *element, text string, pos model.Pos) {
	if e.name != "label" && e.name != "attribute" {
		r.errorf("E102", pos, "<%s> cannot contain text, but it contains %s.", e.name, quoted(text)).
			Help = "Remove the text, or move it into a <label>."
		return
	}
	if len(e.text) < maxLabel {
		e.text = strings.TrimSpace(e.text + " " + text)
	}
}

// describeXMLError returns the reason for an error of the XML decoder, without a line number.
func describeXMLError(err error) string {
	if err == io.EOF {
		return "there is no <opsa-mef> element"
	}
	if syntax, ok := errors.AsType[*xml.SyntaxError](err); ok {
		return syntax.Msg
	}
	return strings.TrimPrefix(err.Error(), "xml: ")
}

// checkElement reports whether the new element e is acceptable, and records an error if it is not. It counts e against
// the limits on the number and depth of elements. The only root must be <opsa-mef>. An element may have at most
// maxAttributes attributes, and must not repeat any.
//
// open lists the ancestors of e, starting with the placeholder above the root.
func (r *decoder) checkElement(e *element, open []*element) bool {
	r.elementsLeft--
	isRoot := len(open) == 1
	switch {
	case r.elementsLeft < 0:
		r.errorf("E101", e.pos, "The files are too large: they have more than %d elements.", maxElements)
		return false
	case len(open) > maxDepth:
		r.errorf("E101", e.pos, "Elements are nested more than %d levels deep.", maxDepth).
			Help = "Move the inner formulas into separate gates."
		return false
	case isRoot && len(open[0].children) > 0:
		r.errorf("E101", e.pos, "<%s> is a second root element.", e.name).
			Help = "Put everything inside one <opsa-mef> element."
		return false
	case isRoot && e.name != "opsa-mef":
		r.errorf("E102", e.pos, "This is not an Open-PSA file: its root element is <%s>, not <opsa-mef>.", e.name)
		return false
	case len(e.attrs) > maxAttributes:
		r.errorf("E101", e.pos, "This element has %d attributes, but the limit is %d.", len(e.attrs), maxAttributes)
		return false
	}
	for i, a := range e.attrs {
		if slices.ContainsFunc(e.attrs[:i], func(b xml.Attr) bool { return a.Name == b.Name }) {
			r.errorf("E101", e.pos, "The attribute `%s` appears twice.", a.Name.Local)
			return false
		}
	}
	return true
}
