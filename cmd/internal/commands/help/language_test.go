package help

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"nines/dsl"
	"nines/dsl/syntax"
	"nines/model/dist"
)

// TestKeywordExamples checks that the help for each keyword has an example: code that is more than one word. The help
// for a distribution shows its arguments instead.
func TestKeywordExamples(t *testing.T) {
	for _, word := range keywords() {
		about := dsl.About(word)
		hasExample := false
		for i, piece := range strings.Split(about, "`") {
			if isCode := i%2 == 1; isCode && strings.ContainsAny(piece, " (") {
				hasExample = true
			}
		}
		if !hasExample {
			t.Errorf("add an example for `%s` to dsl/keywords.md: %s", word, about)
		}
	}
}

// TestKeywordHelpWidth checks that the help for each word of the language fits in 80 columns.
func TestKeywordHelpWidth(t *testing.T) {
	for _, word := range languageWords() {
		for line := range strings.SplitSeq(keywordHelp([]string{word}), "\n") {
			if utf8.RuneCountInString(line) > 80 {
				t.Errorf("nines help %s: wider than 80 columns: %s", word, line)
			}
		}
	}
}

// TestKeywordHelp checks that the help for each word of the language has the whole text that editors show.
func TestKeywordHelp(t *testing.T) {
	words := regexp.MustCompile(`[\pL\pN%]+`)
	for _, word := range languageWords() {
		got := words.FindAllString(keywordHelp([]string{word}), -1)
		for _, want := range words.FindAllString(dsl.About(word), -1) {
			if !slices.Contains(got, want) && want != "or" { // "or" can stand between two examples
				t.Errorf("the help for `%s` lacks the word %q", word, want)
			}
		}
		if len(got) == 0 {
			t.Errorf("`%s` has no help", word)
		}
	}
}

// languageWords returns the keywords, the measures, the distributions and the first words of alternative spellings.
func languageWords() []string {
	words := keywords()
	for _, family := range dist.Families {
		words = append(words, family.Name)
	}
	for _, synonym := range syntax.Synonyms {
		word, _, _ := strings.Cut(synonym.Typed, " ")
		words = append(words, strings.ToLower(word))
	}
	return words
}
