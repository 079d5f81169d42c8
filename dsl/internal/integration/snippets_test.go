package integration

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"nines/dsl"
	"nines/dsl/internal/diag"
	"nines/dsl/syntax"
	"nines/model"
	"nines/model/modeltest"
)

// Messages put model text in backticks, and users paste it. The tests in this file check that every such snippet is
// valid somewhere. A snippet is tried in each of snippetContexts, with its placeholders filled in and the names that
// it uses declared. If a test rejects a snippet that is valid, add the context or the filler that it needs.

// snippetContexts are the places where a snippet can go, marked by §.
var snippetContexts = []string{
	"§",
	"component it { § }",
	"service it { needs dep § }",
	"system it = §",
	"param it = §",
	"component it { fails every 90d § }",
	"component it { fails every 90d repair 1h § }",
	"component it { fails § repair 1h }",
	"component it { fails every § repair 1h }",
	"component it { fails silent every 90d repair 1h § }",
	"component it § { fails every 90d repair 1h }",
	"§ { fails every 90d repair 1h }",
	"service it { runs pod x 3 § }",
	"service it { runs pod x 3 § every 10s fall 3 }",
	"service it { runs § }",
	"service it { needs pod § }",
	"service it { needs § }",
	"service it { calls pod § }",
	"service it { runs pod x 3 maintenance every 30d for 1h § }",
	"service it { runs pod x 3 maintenance § for 1h }",
	"service it { runs pod x 3 maintenance every 30d for 1h rolling 2 § }",
	"service it { runs pod x 3 deploys 5/w § }",
	"service it { runs pod x 3 § bad 2% detect 4m rollback 6m }",
	"service it { needs pod hours § }",
	"component boot { fails every 90d repair 1h } service it { runs pod x 3 needs boot to start § }",
	"service it { needs dep § } service both { runs it x 50 }",
	"use \"file.nines\" §",
	"standby it { pod x 2 § }",
	"quorum it { pod x 3 § }",
	"store it { § }",
	"store it { disk x 3 § }",
	"store it { disk x 3 read 2 § }",
	"store it { disk x 3 write 2 § }",
	"cache it { pod x 1 hit 90% § }",
	"network it { § }",
	"network it { nodes a, b § }",
	"service it { needs pod } require §",
	"service it { needs pod } require it §",
	"service it { needs pod } require it survives §",
	"service it { needs pod } require it § 1h",
	"service it { needs pod } require it recovers within 1h §",
	"service it { needs pod } require it survives any component §",
	"service it { needs pod } require availability §",
	"service it { needs pod } require availability >= 99.9% §",
	"service it { needs pod } require downtime §",
	"service it { needs pod } require downtime <= §",
	"service it { needs pod } require downtime <= 1h/mo §",
	"service it { needs pod } require outages §",
	"component pod { fails every 90d repair 1h answers in 80ms } service NAME { needs pod } §",
	"standby db { pod x 2 lag 5s } §",
	"standby db { pod x 2 lag 5s } require §",
}

// placeholder matches a format verb, an UPPERCASE word or an ellipsis. It matches %% only to skip it.
var placeholder = regexp.MustCompile(`%%|%(\[\d\])?[.\d]*[sdqvgf]|\b[A-Z]+\b|\.\.\.`)

// fillers returns the texts that the placeholder hole, such as "%s" or "...", may represent in a snippet of model
// text. The index makes the names in one snippet distinct.
func fillers(hole string, index int) []string {
	name := fmt.Sprintf("name%d", index)
	switch {
	case hole == "%%":
		return []string{"%"}
	case hole == "...":
		return []string{
			name,
			"fails every 90d repair 1h",
			"1h",
			"1h, 2h",
			"nodes a, b",
			"pod x 1 hit 90% before db",
			"",
		}
	case hole[0] != '%':
		return []string{hole, "2", "1h", "5%"}
	case strings.HasSuffix(hole, "q"):
		return []string{`"title"`}
	case strings.ContainsAny(hole, "dgf"):
		return []string{"2"}
	}
	return []string{
		name, "2", "1h", "5%", "5/w", `"title"`,
		"component", "silent", "uniform", "min", "+", "during mon-fri", "succeeds 90%",
		"tolerates", "fails every 90d repair 1h", "2 of disk x 3", "availability",
	}
}

// variants returns the texts that result from filling in the placeholders of a snippet in every way, up to 2,000
// texts.
func variants(snippet string) []string {
	const limit = 2000
	texts := []string{""}
	done := 0
	for i, at := range placeholder.FindAllStringIndex(snippet, -1) {
		var longer []string
		for _, text := range texts {
			for _, filler := range fillers(snippet[at[0]:at[1]], i) {
				longer = append(longer, text+snippet[done:at[0]]+filler)
			}
		}
		texts = longer[:min(len(longer), limit)]
		done = at[1]
	}
	for i := range texts {
		texts[i] += snippet[done:]
	}
	return texts
}

// A snippetVerdict says how far a snippet got in the context that suits it best.
type snippetVerdict int

const (
	snippetInvalid snippetVerdict = iota
	snippetParses                 // whether it loads depends on the rest of the user's model
	snippetLoads
)

// judgeSnippet tries the variants of a snippet in each of snippetContexts, the places in a model where it could go,
// and returns whether the best attempt loads, only parses, or is invalid. For an invalid snippet, it also returns the
// reason. A panic while loading makes the snippet invalid.
func judgeSnippet(snippet string) (snippetVerdict, string) {
	// A snippet without values, such as "up at", may only name a construct. It need not be complete.
	phrase := !strings.ContainsAny(snippet, "0123456789{")
	texts := variants(snippet)
	if phrase {
		for _, rest := range []string{"1h", "name", "every 90d"} {
			texts = append(texts, texts[0]+" "+rest)
		}
	}
	const enough = 8 // variants after which parsing is good enough, to keep the test quick
	best := snippetInvalid
	reason := "it is a syntax error in every context"
	for tried, text := range texts {
		for _, context := range snippetContexts {
			src := strings.Replace(context, "§", text, 1)
			if _, errs := syntax.Parse("", []byte(src)); len(errs) > 0 {
				continue
			}
			problems := loadWithDeclarations(src)
			if len(problems) == 0 {
				return snippetLoads, ""
			}
			if problems[0].Code == panicCode {
				return snippetInvalid, fmt.Sprintf("%q causes a panic: %s", src, problems[0].Summary)
			}
			if i := slices.IndexFunc(problems, blamesSnippet); i >= 0 && !phrase {
				reason = fmt.Sprintf("%q gives %s: %s", src, problems[i].Code, problems[i].Summary)
				continue
			}
			best = snippetParses
		}
		if best == snippetParses && tried >= enough {
			break
		}
	}
	return best, reason
}

// blamesSnippet reports whether a problem is in the snippet itself, and not in the declarations guessed for it.
func blamesSnippet(d model.Diagnostic) bool {
	return !slices.Contains([]string{"E021", "E022", "E023", "E024", "E025", "E071"}, d.Code)
}

// panicCode marks the problem that loadWithDeclarations returns if loading panics.
const panicCode = "panic"

// loadWithDeclarations loads a one-line model, after declaring the names that are unknown in it. It returns the errors.
func loadWithDeclarations(src string) (problems []model.Diagnostic) {
	opts := dsl.Options{
		Open: func(_, name string) (dsl.File, error) {
			return dsl.File{Name: name, Text: []byte("param replicas = 3 service api { fails every 90d repair 1h }")}, nil
		},
	}
	text := src + "\ncomponent spare { fails every 90d repair 1h } system other = spare\n"
	if strings.Contains(src, "require") {
		text = src + "\n" // a second system would make the subject of a requirement ambiguous
	}
	defer func() {
		if cause := recover(); cause != nil {
			problems = []model.Diagnostic{{Code: panicCode, Summary: fmt.Sprint(cause)}}
		}
	}()
	declared := map[string]bool{}
	for {
		_, list := dsl.Load("snippet.nines", []byte(text), opts)
		problems = nil
		count := len(declared)
		for _, d := range list {
			if !d.IsError() && d.Code != "W121" { // W121 is a malformed "# nines:" comment
				continue
			}
			problems = append(problems, d)
			if d.Code != "E021" || d.Pos.Line != 1 {
				continue
			}
			at := diag.ByteOffset([]byte(src), 1, d.Pos.Column)
			name := namePrefix.FindString(src[at:])
			if name != "" && !declared[name] {
				declared[name] = true
				text += guessDeclaration(src[:at], name, src[at+len(name):]) + "\n"
			}
		}
		if len(declared) == count {
			return problems
		}
	}
}

// namePrefix matches a name at the start of a text.
var namePrefix = regexp.MustCompile(`^[\pL_][\pL\pN_-]*`)

// guessDeclaration returns a declaration that suits a name, judging by the text before and after it.
func guessDeclaration(before, name, after string) string {
	const fails = " { fails every 90d repair 1h }"
	words := strings.Fields(before)
	switch previous := words[len(words)-1]; {
	case previous == "require":
		return "service " + name + fails
	case previous == "in" && strings.HasPrefix(after, " {"):
		return "domain " + name + fails
	case previous == "in" || previous == "nodes" && !strings.HasPrefix(after, ","):
		return "domain " + name + "[3]" + fails
	case previous == "over" || strings.HasPrefix(after, " connected"):
		return "component end1, end2" + fails +
			" network " + name + " { nodes end1, end2 link end1 - end2 never fails delay 1ms }"
	case previous == "calls":
		return "component " + name + " { fails every 90d repair 1h answers in 80ms }"
	case previous == "crew" || previous == "by":
		return "crew " + name + " x 1"
	case previous == "=" && words[0] == "param":
		return "param " + name + " = 3"
	case strings.HasPrefix(after, " x "):
		return "component " + name + " { fails every 90d repair 1h loses data }"
	case previous == "of" || previous == "any" || previous == "among" || strings.HasPrefix(after, "["):
		return "component " + name + "[12]" + fails
	}
	return "component " + name + fails
}

var (
	backticks = regexp.MustCompile("`([^`\n]*)`")
	command   = regexp.MustCompile(`^nines |(^| )--?[a-z%]| \| `)
	lowercase = regexp.MustCompile(`[a-z][a-z_]*`)
)

// snippetsIn returns the texts in backticks that have more than one word and are not shell commands.
func snippetsIn(message string) []string {
	var snippets []string
	for _, match := range backticks.FindAllStringSubmatch(message, -1) {
		words := strings.Fields(match[1])
		if len(words) > 1 && !command.MatchString(match[1]) {
			snippets = append(snippets, strings.Join(words, " "))
		}
	}
	return snippets
}

// checkSnippets fails the test for each snippet that judgeSnippet finds invalid. origins maps each snippet to the
// place it comes from. At least minimum snippets must load, so that a broken collector cannot make the test pass.
func checkSnippets(t *testing.T, origins map[string]string, minimum int) {
	t.Helper()
	counts := map[snippetVerdict]int{}
	for snippet, origin := range origins {
		verdict, reason := judgeSnippet(snippet)
		counts[verdict]++
		switch verdict {
		case snippetInvalid:
			t.Errorf("%s suggests `%s`, but %s", origin, snippet, reason)
		case snippetParses:
			t.Logf("only parses: `%s`", snippet)
		}
	}
	t.Logf("%d snippets load, and %d more parse", counts[snippetLoads], counts[snippetParses])
	if counts[snippetLoads] < minimum {
		t.Errorf("only %d snippets load, want at least %d", counts[snippetLoads], minimum)
	}
}

// TestSnippetJudgeRejectsBadSuggestions checks that judgeSnippet finds snippets invalid that do not parse, or that
// parse but do not load. This shows that the other snippet tests can fail.
func TestSnippetJudgeRejectsBadSuggestions(t *testing.T) {
	for i, snippet := range []string{
		"pool web { all of cell x 4 }",
		"runs %d %s",
		"afr 2",
		">= 99.95% over 5m",
		"a else b or c covers 50%",
		"deploys 2/d outage 20s",
		"service NAME { fails sometimes }",
		"# nines: silence W119",
		// These parse, but do not load.
		"availability 99.9 repair 1h",
		"fails every 5% repair 1h",
		"runs 5 of pod x 3",
		"availability >= 99.9% with 95%",
	} {
		if i%8 > 0 && !modeltest.Long() {
			continue
		}
		if verdict, _ := judgeSnippet(snippet); verdict != snippetInvalid {
			t.Errorf("`%s` is accepted", snippet)
		}
	}
}

// A wrongModel is a test case with the diagnostics that it gives.
type wrongModel struct {
	badCase
	diagnostics []model.Diagnostic
	loads       bool
}

// loadedWrongModels caches the result of wrongModels, because a few of the models are large.
var loadedWrongModels []wrongModel

// wrongModels returns the cases of testdata/bad and of the parser's own table of errors.
func wrongModels(t *testing.T) []wrongModel {
	if loadedWrongModels != nil {
		return loadedWrongModels
	}
	src, err := os.ReadFile("../../syntax/testdata/errors.nines")
	if err != nil {
		t.Fatal(err)
	}
	cases := badCases(t)
	for i, text := range strings.Split(string(src), "---\n") {
		cases = append(cases, readBad(fmt.Sprintf("errors.nines, part %d", i), text))
	}
	for _, c := range cases {
		sys, list := dsl.Load("bad.nines", []byte(c.src), c.opts)
		loadedWrongModels = append(loadedWrongModels, wrongModel{badCase: c, diagnostics: list, loads: sys != nil})
	}
	return loadedWrongModels
}

// TestSnippetsInDiagnostics checks that the model text in backticks in the diagnostics of all invalid test models is
// valid in some context. It skips text that only quotes the model.
func TestSnippetsInDiagnostics(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	origins := map[string]string{}
	for _, c := range wrongModels(t) {
		source := strings.Join(strings.Fields(c.src), " ")
		for _, d := range c.diagnostics {
			for _, snippet := range snippetsIn(d.Summary + "\n" + d.Help) {
				if !strings.Contains(source, snippet) { // otherwise it quotes the user
					origins[snippet] = d.Code + " in " + c.name
				}
			}
		}
	}
	checkSnippets(t, origins, 150)
}

// TestSnippetsInSource checks that the model text in backticks in the string literals of all Go files, except tests,
// is valid in some context. This covers the messages that no test model triggers, and those of other packages.
func TestSnippetsInSource(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	keywords := syntax.Words()
	origins := map[string]string{}
	files := token.NewFileSet()
	compiler := strings.Fields("dsl syntax diag rewrite inspect " +
		"units symbols eval resolve declare parts nodes operations require lint")
	err := filepath.WalkDir("../../..", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		file, err := parser.ParseFile(files, path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		// Other packages also quote foreign formats and other programs, which do not use our keywords.
		onlyModels := slices.Contains(compiler, file.Name.Name)
		ast.Inspect(file, func(n ast.Node) bool {
			text, ok := stringTemplate(n)
			for _, snippet := range snippetsIn(text) {
				fixed := placeholder.ReplaceAllString(snippet, "")
				words := lowercase.FindAllString(fixed, -1)
				isKeyword := func(word string) bool { return slices.Contains(keywords, word) }
				hasKeyword := slices.ContainsFunc(words, isKeyword)
				if hasKeyword || onlyModels && len(words) > 0 {
					origins[snippet] = files.Position(n.Pos()).String()
				}
			}
			return !ok
		})
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	checkSnippets(t, origins, 150)
}

// stringTemplate returns the text of a string literal, or of a concatenation that includes one. Operands that are not
// literals appear as %s.
func stringTemplate(n ast.Node) (string, bool) {
	switch n := n.(type) {
	case *ast.BasicLit:
		if n.Kind == token.STRING {
			text, err := strconv.Unquote(n.Value)
			return text, err == nil
		}
	case *ast.BinaryExpr:
		if n.Op == token.ADD {
			left, leftOK := stringTemplate(n.X)
			right, rightOK := stringTemplate(n.Y)
			return left + right, leftOK || rightOK
		}
	}
	return "%s", false
}

// TestEditsRemoveTheirDiagnostics applies each edit that a diagnostic of wrongModels suggests, one at a time, and
// loads the result. The same diagnostic must not appear at the same position again.
func TestEditsRemoveTheirDiagnostics(t *testing.T) {
	count := 0
	for _, c := range wrongModels(t) {
		for i, d := range c.diagnostics {
			if d.Edit.At.Line == 0 || i > 0 && len(c.diagnostics) > 100 { // one of very many alike is enough
				continue
			}
			count++
			_, after := dsl.Load("bad.nines", dsl.Apply([]byte(c.src), []model.Edit{d.Edit}), c.opts)
			for _, left := range after {
				samePlace := left.Pos.Line == d.Pos.Line && left.Pos.Column == d.Pos.Column
				if samePlace && left.Code == d.Code && left.Summary == d.Summary {
					t.Errorf("%s: the edit %q leaves %s on line %d: %s",
						c.name, d.Edit.Text, d.Code, d.Pos.Line, d.Summary)
				}
			}
		}
	}
	if count < 40 {
		t.Errorf("only %d edits were checked, want at least 40", count)
	}
}
