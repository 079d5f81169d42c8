package lsp

import (
	"regexp"
	"strings"
	"sync"

	"nines/dsl"
	"nines/dsl/syntax"
	"nines/model"
)

var (
	trailingName = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`[\pL_][\pL\pN\pM_-]*$`) })                           // a part of a name
	trailingPath = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`((?:[\pL_][\pL\pN\pM_-]*(?:\[[^\]\[]*\])?\.)+)$`) }) // the path to it
	afterRequire = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`\brequire\s+(?:[^\s()]*\.)?$`) })
	indexes      = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`\[[^\]]*\]`) })
)

// notInStructures are the kinds of names that cannot stand in a structure.
var notInStructures = map[string]bool{"param": true, "network": true, "detector": true, "crew": true, "maintenance": true, "cache": true}

// The kinds of the protocol for what is offered.
const (
	keywordItem  = 14
	variableItem = 6
	propertyItem = 10
)

// complete lists the words that the grammar allows at a place, and the names of the right kind.
func (s *server) complete(d *document, at *requestParams) (any, error) {
	before := d.text[:offset(d.lines(), at.Position)]
	before = before[:len(before)-len(trailingName().FindString(before))]
	items := []object{}
	offer := func(label, detail, about string, kind int) {
		item := object{"label": label, "kind": kind}
		if detail != "" {
			item["detail"] = detail
		}
		if about != "" {
			item["documentation"] = markdown(about)
		}
		items = append(items, item)
	}
	row := strings.LastIndexByte(before, '\n') + 1
	if strings.ContainsRune(before[row:], '#') {
		return items, nil
	}
	if afterRequire().MatchString(before[row:]) {
		for _, m := range model.Measures() {
			offer(string(m), "measure", dsl.About(string(m)), propertyItem)
		}
	}
	var path []string
	next := syntax.Continuation{Names: "part"}
	if m := trailingPath().FindString(before); m != "" {
		path = strings.Split(strings.TrimSuffix(indexes().ReplaceAllString(m, ""), "."), ".")
	} else {
		next = syntax.Next(before)
	}
	for _, word := range next.Words {
		offer(word, "", dsl.About(word), keywordItem)
	}
	if next.Names == "" {
		return items, nil
	}
	const few = 200 // names that are shown with their declarations
	names, seen := d.lastIndexed().index().Visible(d.path, at.Position.Line+1, column(line(d.lines(), at.Position.Line+1), at.Position.Character), path...), map[string]bool{}
	for _, n := range names {
		fits := n.Kind == next.Names || path != nil || next.Names == "part" && !notInStructures[n.Kind] || next.Names == "param" && n.Kind == "detector" && strings.HasSuffix(strings.TrimSpace(before), "detect")
		if fits && !seen[n.Text] {
			seen[n.Text] = true
			about := ""
			if len(names) <= few {
				about = "```nines\n" + shorten(n.String()) + "\n```"
			}
			offer(n.Text, n.Kind, about, variableItem)
		}
	}
	return items, nil
}
