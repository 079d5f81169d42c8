package lsp

import (
	"regexp"
	"strings"
	"sync"

	"nines/dsl"
	"nines/dsl/syntax"
	"nines/model"
)

// lazyRegexp returns a function that compiles pattern on first use, so that other commands start faster.
func lazyRegexp(pattern string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(pattern) })
}

var (
	// trailingName matches a partly typed name at the end of a text.
	trailingName = lazyRegexp(`[\pL_][\pL\pN\pM_-]*$`)
	// trailingPath matches a qualifier such as "eu.zone[1]." at the end of a text. That is one or more names, each
	// followed by an optional index in brackets and a dot.
	trailingPath = lazyRegexp(`((?:[\pL_][\pL\pN\pM_-]*(?:\[[^\]\[]*\])?\.)+)$`)
	// afterRequire matches a line that ends where the measure of a requirement goes: after "require " or
	// "require shop.".
	afterRequire = lazyRegexp(`\brequire\s+(?:[^\s()]*\.)?$`)
	// indexes matches an index such as "[1]".
	indexes = lazyRegexp(`\[[^\]]*\]`)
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
	before := d.text[:offset(d.lines(), params.Position)]
	before = before[:len(before)-len(trailingName().FindString(before))]
	currentLine := before[strings.LastIndexByte(before, '\n')+1:]

	items := []object{}
	if strings.ContainsRune(currentLine, '#') { // in a comment
		return items, nil
	}
	if afterRequire().MatchString(currentLine) {
		for _, m := range model.Measures() {
			items = append(items, completionItem(string(m), "measure", dsl.About(string(m)), propertyItem))
		}
	}
	// next says what can come next: keywords (Words), and declared names of one kind (Names). After a qualifier such as
	// "eu.", only a name can follow.
	var path []string // the names in the qualifier, without indexes: "eu.zone[1]." gives eu and zone
	next := syntax.Continuation{Names: anyDependency}
	if m := trailingPath().FindString(before); m != "" {
		qualifier := indexes().ReplaceAllString(m, "")
		path = strings.Split(strings.TrimSuffix(qualifier, "."), ".")
	} else {
		next = syntax.Next(before)
	}
	for _, word := range next.Words {
		items = append(items, completionItem(word, "", dsl.About(word), keywordItem))
	}
	if next.Names == "" {
		return items, nil
	}

	const maxDocumented = 200 // in a longer list, names come without their declarations
	line, column := d.lineAndColumn(params.Position)
	// Use the newest version of the document whose names are already indexed, to avoid waiting for a new index.
	names := d.lastIndexed().index().Visible(d.path, line, column, path...)
	afterDetect := strings.HasSuffix(strings.TrimSpace(before), "detect")
	seen := map[string]bool{}
	for _, n := range names {
		fits := path != nil || kindFits(n.Kind, next.Names, afterDetect) // after a qualifier, every name fits
		if !fits || seen[n.Text] {
			continue
		}
		seen[n.Text] = true
		documentation := ""
		if len(names) <= maxDocumented {
			documentation = declarationBlock(n)
		}
		items = append(items, completionItem(n.Text, n.Kind, documentation, variableItem))
	}
	return items, nil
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
