package write

import (
	"strconv"
	"strings"
	"unicode"

	"nines/dsl/syntax"
)

// A label holds the name and title of one declaration.
type label struct {
	original string // the name in the system
	name     string // the name in the file; set by nameTable.assign
	title    string
}

// A nameTable maps each name that is taken in the file to its latest suffix. For example, "db" maps to 3 once "db-3"
// has been made. Before "db-2" is made, it maps to noSuffix.
type nameTable map[string]int

// noSuffix marks a name that is taken only once. The plain name counts as number 1, so the first suffix is 2.
const noSuffix = 1

// assign gives each label a unique, valid name. Labels whose original names are valid keep them, and take priority.
//
// A renamed label without a title gets its original name as the title. Changing dots to hyphens, as from "eu.db" to
// "eu-db", does not count as renaming.
func (n nameTable) assign(labels []*label) {
	for _, l := range labels {
		if _, taken := n[l.original]; !taken && syntax.IsName(l.original) {
			l.name = l.original
			n[l.name] = noSuffix
		}
	}
	for _, l := range labels {
		if l.name == "" {
			l.name = n.takeUnique(syntax.NameFor(l.original))
		}
		if l.title == "" && l.name != strings.ReplaceAll(l.original, ".", "-") {
			l.title = l.original
		}
		l.title = oneLine(l.title)
	}
}

// takeUnique returns base if it is a valid name that is not taken, and otherwise base with a suffix such as "-2". It
// marks the result as taken.
func (n nameTable) takeUnique(base string) string {
	if n[base] == 0 && syntax.IsName(base) {
		n[base] = noSuffix
		return base
	}
	suffix := max(n[base], noSuffix) + 1
	for n[base+"-"+strconv.Itoa(suffix)] > 0 {
		suffix++
	}
	n[base] = suffix
	unique := base + "-" + strconv.Itoa(suffix)
	n[unique] = noSuffix
	return unique
}

// oneLine makes text safe for a title. It repairs invalid UTF-8, replaces each run of white space and control
// characters with one space, and keeps at most 1,000 characters.
func oneLine(text string) string {
	const maxRunes = 1000
	text = strings.ToValidUTF8(text, "\uFFFD")
	isSeparator := func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) }
	text = strings.Join(strings.FieldsFunc(text, isSeparator), " ")
	if runes := []rune(text); len(runes) > maxRunes {
		text = string(runes[:maxRunes])
	}
	return text
}

// nameNode returns the syntax node for a name.
func nameNode(text string) *syntax.Name { return &syntax.Name{Text: text} }

// quoted returns the syntax node for a string literal with the value text, or nil if text is empty.
func quoted(text string) *syntax.String {
	if text == "" {
		return nil
	}
	return &syntax.String{Text: `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(text) + `"`}
}

// reference returns the syntax node for a reference to a name, which may be a dotted path such as "orders.read".
func reference(name string) *syntax.Ref {
	ref := &syntax.Ref{}
	for segment := range strings.SplitSeq(name, ".") {
		ref.Path = append(ref.Path, syntax.Segment{Text: segment})
	}
	return ref
}
