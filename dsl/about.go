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
		// Typed is the wording that the user writes, and Read is what the parser reads in its place.
		word, _, _ := strings.Cut(synonym.Typed, " ")
		if help[word] == "" && synonym.Read != "" {
			help[word] = synonymCode(synonym.Typed) + ": Another way to write " + synonymCode(synonym.Read) + "."
		}
	}
	for _, family := range dist.Families { // the probability distributions, such as lognormal
		help[family.Name] = "`" + family.Usage() + "`: " + family.About
	}
	for line := range strings.Lines(keywordTables) {
		if !strings.HasPrefix(line, "| `") { // not a table row about keywords
			continue
		}
		cells := strings.Split(strings.TrimPrefix(line, "| "), " | ")
		keywords, meaning := cells[0], cells[1]
		for word := range strings.SplitSeq(keywords, ", ") {
			help[strings.Trim(word, "`")] = keywords + ": " + meaning
		}
	}
	return help
})

// synonymCode formats one side of a synonym as Markdown code, with "..." for each placeholder.
func synonymCode(pattern string) string {
	// A pattern has "_" for a placeholder, and spaces between all its tokens. Remove the spaces around punctuation.
	tidy := strings.NewReplacer(
		"_ / _", ".../...",
		"_", "...",
		" ( ", "(",
		" )", ")",
		" , ", ", ",
	)
	return "`" + tidy.Replace(pattern) + "`"
}

// About returns the help text for a word of the language, in Markdown. It returns "" for any other word.
func About(word string) string { return wordHelp()[word] }
