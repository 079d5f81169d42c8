package lsp

import (
	"regexp"
	"strings"
	"sync"

	"nines/cmd/internal/words/typed"
	"nines/dsl"
	"nines/dsl/syntax"
	"nines/model"
)

// lazyRegexp returns a function that compiles pattern on first use, so that other commands start faster.
func lazyRegexp(pattern string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(pattern) })
}

// These are patterns for parts of a dotted name.
const (
	namePattern          = `[\pL_][\pL\pN\pM_-]*` // a letter or "_", then also digits, accents and "-"
	optionalIndexPattern = `(?:\[[^\]\[]*\])?`    // as in "[1]"
)

var (
	// trailingName matches a partly typed name at the end of a text.
	trailingName = lazyRegexp(namePattern + `$`)
	// trailingPath matches a qualifier such as "eu.zone[1]." at the end of a text.
	trailingPath = lazyRegexp(`(?:` + namePattern + optionalIndexPattern + `\.)+$`)
	// afterRequire matches a line that ends where the measure of a requirement goes: after "require " or
	// "require shop.".
	afterRequire = lazyRegexp(`\brequire\s+(?:[^\s()]*\.)?$`)
	// anyIndex matches an index such as "[1]".
	anyIndex = lazyRegexp(`\[[^\]]*\]`)
)

// notDependencies holds the kinds of declaration that cannot be a dependency.
var notDependencies = map[string]bool{
	"param": true, "network": true, "detector": true, "crew": true, "maintenance": true, "cache": true,
}

// Values of the protocol's CompletionItemKind.
const (
	keywordItem  = 14
	variableItem = 6
	propertyItem = 10
)

// completionItem returns a CompletionItem of the protocol. The detail and the Markdown documentation may be empty.
func completionItem(label, detail, documentation string, kind int) object {
	item := object{"label": label, "kind": kind}
	if detail != "" {
		item["detail"] = detail
	}
	if documentation != "" {
		item["documentation"] = markdown(documentation)
	}
	return item
}

// complete handles textDocument/completion. It offers the keywords that the grammar allows at the cursor, and the
// declared names of a suitable kind. After `require` it also offers the measures. In a comment it offers nothing.
func (s *server) complete(d *document, params *requestParams) (any, error) {
	// Work with the text before the word that is being typed.
	before := strings.Join(d.lines(), "\n")[:byteOffset(d.lines(), params.Position)]
	before = string(typed.Normalized([]byte(before)))
	before = before[:len(before)-len(trailingName().FindString(before))]
	currentLine := before[strings.LastIndexByte(before, '\n')+1:]

	items := []object{}
	if strings.ContainsRune(currentLine, '#') { // in a comment
		return items, nil
	}
	if afterRequire().MatchString(currentLine) {
		for _, m := range append(model.Measures(), model.RPO) {
			items = append(items, completionItem(string(m), "measure", dsl.About(string(m)), propertyItem))
		}
	}
	qualifier := qualifierAtEnd(before)
	next := syntax.Continuation{Names: anyDependency} // after a qualifier such as "eu.", only a name can follow
	if qualifier == nil {
		next = syntax.Next(before)
	}
	for _, word := range next.Words {
		items = append(items, completionItem(word, "" /* detail */, dsl.About(word), keywordItem))
	}
	if next.Names == "" { // No declared name can come next.
		return items, nil
	}

	line, column := d.lineAndColumn(params.Position)
	// Use the newest version of the document whose names are already indexed, to avoid waiting for a new index.
	names := d.lastIndexed().index().Visible(d.path, line, column, qualifier...)
	afterDetect := strings.HasSuffix(strings.TrimSpace(before), "detect")
	fits := func(kind string) bool { return qualifier != nil || kindFits(kind, next.Names, afterDetect) }
	return append(items, nameItems(names, fits)...), nil
}

// qualifierAtEnd returns the names in the qualifier that ends a text, without indexes, or nil if there is none. For
// example, "needs eu.zone[1]." gives "eu" and "zone".
func qualifierAtEnd(text string) []string {
	qualifier := trailingPath().FindString(text)
	if qualifier == "" {
		return nil
	}
	qualifier = anyIndex().ReplaceAllString(qualifier, "")
	return strings.Split(strings.TrimSuffix(qualifier, "."), ".")
}

// nameItems returns a completion item for each distinct name whose kind of declaration fits.
func nameItems(names []*dsl.Name, fits func(kind string) bool) []object {
	const maxDocumented = 200 // in a longer list, names come without their declarations
	var items []object
	seen := map[string]bool{}
	for _, n := range names {
		if !fits(n.Kind) || seen[n.Text] {
			continue
		}
		seen[n.Text] = true
		documentation := ""
		if len(names) <= maxDocumented {
			documentation = declarationBlock(n)
		}
		items = append(items, completionItem(n.Text, n.Kind, documentation, variableItem))
	}
	return items
}

// anyDependency is the kind of name that the grammar asks for where any dependency can appear.
const anyDependency = "part"

// kindFits reports whether a declaration of the given kind can appear where the grammar wants a name of the kind
// wanted. After the keyword `detect`, a detector can take the place of a param.
func kindFits(kind, wanted string, afterDetect bool) bool {
	switch {
	case kind == wanted:
		return true
	case wanted == anyDependency:
		return !notDependencies[kind]
	}
	return wanted == "param" && kind == "detector" && afterDetect
}
