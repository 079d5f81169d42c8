package dsl

import (
	_ "embed"
	"strings"
	"sync"

	"nines/dsl/syntax"
	"nines/model/dist"
)

// keywordTables is the source of the help text in editors and of docs/reference/keywords.md. Each table row has three
// cells: keywords, their meaning, and a link to the manual.
//
//go:embed keywords.md
var keywordTables string

// wordHelp maps each word of the language to its help text. If a word is both a synonym and a keyword, the keyword's
// text wins.
var wordHelp = sync.OnceValue(func() map[string]string {
	help := map[string]string{}
	for _, synonym := range syntax.Synonyms {
		word, _, _ := strings.Cut(synonym.Typed, " ")
		if help[word] == "" && synonym.Read != "" {
			help[word] = synonymCode(synonym.Typed) + ": Another way to write " + synonymCode(synonym.Read) + "."
		}
	}
	for _, family := range dist.Families {
		help[family.Name] = "`" + family.Usage() + "`: " + family.About
	}
	for line := range strings.Lines(keywordTables) {
		if !strings.HasPrefix(line, "| `") {
			continue
		}
		cells := strings.Split(strings.TrimPrefix(line, "| "), " | ")
		for word := range strings.SplitSeq(cells[0], ", ") {
			help[strings.Trim(word, "`")] = cells[0] + ": " + cells[1]
		}
	}
	return help
})

// synonymCode formats one side of a synonym as Markdown code, with "..." for each placeholder.
func synonymCode(pattern string) string {
	tidy := strings.NewReplacer("_ / _", ".../...", "_", "...", " ( ", "(", " )", ")", " , ", ", ")
	return "`" + tidy.Replace(pattern) + "`"
}

// About returns the help text for a word of the language, in Markdown. It returns "" for any other word.
func About(word string) string { return wordHelp()[word] }
