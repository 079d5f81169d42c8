package write

import (
	"strconv"
	"strings"
	"unicode"

	"nines/dsl/syntax"
)

// A label is what something is called: in the system, and in the file.
type label struct {
	was   string
	name  string
	title string // in the system, then in the file
}

// names are those that are taken, with the last number that was put behind each.
type names map[string]int

// give names all things of a file, each its own: first those whose names can
// stay, then the others. What had no title gets its old name as one, unless the
// new one says the same.
func (n names) give(labels []*label) {
	for _, l := range labels {
		if _, taken := n[l.was]; !taken && syntax.IsName(l.was) {
			l.name, n[l.was] = l.was, 1
		}
	}
	for _, l := range labels {
		if l.name == "" {
			id := syntax.NameFor(l.was)
			if l.name = id; n[id] > 0 || !syntax.IsName(id) {
				i := max(n[id], 1) + 1
				for n[id+"-"+strconv.Itoa(i)] > 0 {
					i++
				}
				l.name, n[id] = id+"-"+strconv.Itoa(i), i
			}
			n[l.name] = 1
		}
		if l.title == "" && l.name != strings.ReplaceAll(l.was, ".", "-") {
			l.title = l.was
		}
		l.title = oneLine(l.title)
	}
}

// oneLine returns a title without line ends and other control characters, cut to a
// length that one reads.
func oneLine(text string) string {
	const most = 1000
	text = strings.ToValidUTF8(text, "\uFFFD")
	text = strings.Join(strings.FieldsFunc(text, func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) }), " ")
	if runes := []rune(text); len(runes) > most {
		text = string(runes[:most])
	}
	return text
}

func name(text string) *syntax.Name { return &syntax.Name{Text: text} }

// quoted returns a text in quotes, nil for none.
func quoted(text string) *syntax.String {
	if text == "" {
		return nil
	}
	return &syntax.String{Text: `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(text) + `"`}
}

// reference refers to what has a name, "orders.read" to a part of it.
func reference(name string) *syntax.Ref {
	ref := &syntax.Ref{}
	for segment := range strings.SplitSeq(name, ".") {
		ref.Path = append(ref.Path, syntax.Segment{Text: segment})
	}
	return ref
}
