package syntax

import (
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/participle/v2/ebnf"

	"nines/model/modeltest"
)

// TestCoreGrammarIsParsed checks that the parser accepts random statements of the grammar in the manual.
func TestCoreGrammarIsParsed(t *testing.T) {
	g := readCoreGrammar(t)
	random := rand.New(rand.NewPCG(1, 2))
	for range modeltest.Cases(500, 3000) {
		first := g.generate(g.rules["Statement"], random)
		second := g.generate(g.rules["Statement"], random)
		text := strings.Join(first, " ") + "\n" + strings.Join(second, " ")
		text = strings.NewReplacer(" . ", ".", " [ ", "[", " ]", "]").Replace(text)
		file, errs := Parse("random.nines", []byte(text))
		if len(errs) > 0 || len(file.Statements) != 2 {
			t.Fatalf("got %d statements and the errors %v for\n%s", len(file.Statements), errs, text)
		}
	}
}

// TestCoreGrammarCoversGuide checks that the grammar derives the models of `nines help language`, and that it rejects
// malformed models as the parser does.
func TestCoreGrammarCoversGuide(t *testing.T) {
	g := readCoreGrammar(t)
	for _, block := range findInPage(t, "../../cmd/internal/commands/help/language.md", "(?s)```nines.*?\n(.*?)```") {
		if !g.derives(block[1]) {
			t.Errorf("the grammar does not cover\n%s", block[1])
		}
	}
	for _, text := range []string{"service shop { needs }", "component db { fails every 1y", "system shop = a and"} {
		if _, errs := Parse("bad.nines", []byte(text)); len(errs) == 0 || g.derives(text) {
			t.Errorf("the parser or the grammar accepts %q", text)
		}
	}
}

// A coreGrammar holds the productions in the manual, and its examples of each kind of token.
type coreGrammar struct {
	rules    map[string]*ebnf.Expression
	examples map[string][]string
}

var coreTokens = map[string]*regexp.Regexp{
	"name":        regexp.MustCompile(`^[\pL_][\w-]*$`),
	"integer":     regexp.MustCompile(`^\d+$`),
	"duration":    regexp.MustCompile(`^([\d.]+[a-z]+)+$`),
	"probability": regexp.MustCompile(`^\d[\d.]*(%| nines)?$`),
	"hours":       regexp.MustCompile(`^\d+:\d\d-\d+:\d\d$`),
	"rate":        regexp.MustCompile(`^[\d.]+%?/[a-z]+$`),
}

func readCoreGrammar(t *testing.T) coreGrammar {
	const page = "../../docs/reference/grammar.md"
	parsed, err := ebnf.ParseString(findInPage(t, page, "(?s)```ebnf\n(.*?)```")[0][1])
	if err != nil {
		t.Fatal(err)
	}
	g := coreGrammar{rules: map[string]*ebnf.Expression{}, examples: map[string][]string{}}
	for _, p := range parsed.Productions {
		g.rules[p.Production] = p.Expression
	}
	for _, row := range findInPage(t, page, "`<(\\w+)>` \\| `(.*?)` \\|") {
		g.examples[row[1]] = strings.Split(row[2], "`, `")
	}
	return g
}

// findInPage returns the matches of pattern in a file, and fails the test if there are none.
func findInPage(t *testing.T, file, pattern string) [][]string {
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	matches := regexp.MustCompile(pattern).FindAllStringSubmatch(string(text), -1)
	if matches == nil {
		t.Fatalf("%s has no match for %q", file, pattern)
	}
	return matches
}

// body returns the expression of a group or of a named production.
func (g coreGrammar) body(term *ebnf.Term) *ebnf.Expression {
	if term.Group != nil {
		return term.Group.Expr
	}
	return g.rules[term.Name]
}

// generate returns the tokens of a random sentence of x.
func (g coreGrammar) generate(x *ebnf.Expression, random *rand.Rand) []string {
	var tokens []string
	for _, term := range x.Alternatives[random.IntN(len(x.Alternatives))].Terms {
		count := 1
		switch term.Repetition {
		case "?":
			count = random.IntN(2)
		case "*":
			count = random.IntN(3)
		}
		for range count {
			switch {
			case term.Literal != "":
				tokens = append(tokens, strings.Trim(term.Literal, `"`))
			case term.Token != "":
				examples := g.examples[term.Token]
				tokens = append(tokens, examples[random.IntN(len(examples))])
			default:
				tokens = append(tokens, g.generate(g.body(term), random)...)
			}
		}
	}
	return tokens
}

// derives reports whether text is a model of the grammar.
func (g coreGrammar) derives(text string) bool {
	text = regexp.MustCompile(`#.*`).ReplaceAllString(text, "")
	tokens := regexp.MustCompile(`\d[\w.%/:-]*( nines)?|[\w-]+|[<>]=|\S`).FindAllString(text, -1)
	return slices.Contains(g.match(g.rules["Model"], tokens, 0), len(tokens))
}

// match returns every index at which a sentence of x can end if it begins at tokens[start].
func (g coreGrammar) match(x *ebnf.Expression, tokens []string, start int) []int {
	var ends []int
	for _, sequence := range x.Alternatives {
		reached := []int{start}
		for _, term := range sequence.Terms {
			next := g.matchOnce(term, tokens, reached)
			switch term.Repetition {
			case "?":
				reached = append(reached, next...)
			case "*":
				for len(next) > 0 {
					reached = append(reached, next...)
					next = g.matchOnce(term, tokens, next)
				}
			default:
				reached = next
			}
		}
		ends = append(ends, reached...)
	}
	return ends
}

// matchOnce is like match for one occurrence of term, which can begin at any of starts.
func (g coreGrammar) matchOnce(term *ebnf.Term, tokens []string, starts []int) []int {
	var ends []int
	for _, i := range starts {
		switch {
		case term.Literal == "" && term.Token == "":
			ends = append(ends, g.match(g.body(term), tokens, i)...)
		case i == len(tokens):
		case term.Literal == `"`+tokens[i]+`"`, term.Token != "" && coreTokens[term.Token].MatchString(tokens[i]):
			ends = append(ends, i+1)
		}
	}
	slices.Sort(ends)
	return slices.Compact(ends)
}
