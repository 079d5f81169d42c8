package integration_test

import (
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"nines/cmd"
	"nines/cmd/internal/cli"
	"nines/cmd/internal/commands"
	"nines/cmd/internal/commands/help"
	"nines/dsl"
	"nines/dsl/syntax"
	"nines/model/dist"
)

// TestHelp checks that every command is listed in the top-level help and in the man page, and that all help fits in 80
// columns.
func TestHelp(t *testing.T) {
	overview := helpOutput(t, "--help")
	manual := helpOutput(t, "manual")
	pages := map[string]string{"--help": overview}
	for _, c := range commands.Root(cli.NewProgram(nil, io.Discard, io.Discard)).Commands() {
		if c.Hidden {
			continue
		}
		if !regexp.MustCompile(`(  |, )` + c.Name() + `(  |,|\n)`).MatchString(overview) {
			t.Errorf("nines --help does not list %s", c.Name())
		}
		if !strings.Contains(manual, "\n.SH NINES "+strings.ToUpper(c.Name())+"\n") {
			t.Errorf("the man page has no section for %s", c.Name())
		}
		pages[c.Name()] = helpOutput(t, c.Name(), "--help")
	}
	pages["help language"] = helpOutput(t, "help", "language")
	for _, word := range languageWords() {
		pages["help "+word] = help.KeywordHelp([]string{word})
	}
	for name, page := range pages {
		for line := range strings.SplitSeq(page, "\n") {
			if utf8.RuneCountInString(line) > 80 {
				t.Errorf("nines %s: wider than 80 columns: %s", name, line)
			}
		}
	}
}

// TestKeywordHelp checks that the help for each word of the language has the whole text that editors show.
func TestKeywordHelp(t *testing.T) {
	words := regexp.MustCompile(`[\pL\pN%]+`)
	for _, word := range languageWords() {
		got := words.FindAllString(help.KeywordHelp([]string{word}), -1)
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
	words := help.Keywords()
	for _, family := range dist.Families {
		words = append(words, family.Name)
	}
	for _, synonym := range syntax.Synonyms {
		word, _, _ := strings.Cut(synonym.Typed, " ")
		words = append(words, strings.ToLower(word))
	}
	return words
}

// helpOutput runs nines, expects it to succeed, and returns its standard output.
func helpOutput(t *testing.T, args ...string) string {
	t.Helper()
	var out strings.Builder
	if code := cmd.Run(args, nil, &out, io.Discard); code != 0 {
		t.Errorf("nines %v: exit code %d", args, code)
	}
	return out.String()
}
