package dsl

import (
	_ "embed"
	"regexp"
	"strings"
	"sync"
)

//go:embed LANGUAGE.md
var reference string

var (
	codeSpan = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile("`([a-zA-Z_0-9]+)[^`]*`") })
	links    = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`\[([^\]]+)\]\([^)]*\)`) })
)

// wordRows maps each word of the language to the last table row of the reference that starts with it, which is its row in
// the list of words.
var wordRows = sync.OnceValue(func() map[string]string {
	rows := map[string]string{}
	for line := range strings.Lines(reference) {
		cells := strings.Split(strings.TrimSuffix(strings.TrimSpace(line), " |"), " | ")
		if !strings.HasPrefix(line, "| `") || len(cells) < 2 {
			continue
		}
		cells[0] = strings.TrimPrefix(cells[0], "| ")
		for _, m := range codeSpan().FindAllStringSubmatch(cells[0], -1) {
			rows[m[1]] = cells[0] + ": " + links().ReplaceAllString(strings.Join(cells[1:], "; "), "$1")
		}
	}
	return rows
})

// About tells what a word of the language means, in Markdown, "" for another word.
func About(word string) string { return wordRows()[word] }
