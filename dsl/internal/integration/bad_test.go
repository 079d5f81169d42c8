package integration

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"nines/dsl"
	"nines/model"
	"nines/model/modeltest"
)

// The files in testdata/bad hold models that must get errors, warnings or notes. Lines of `---` separate the models.
// The diagnostics that a line must get follow it, each in this form:
//
//	### COLUMN CODE PART OF THE SUMMARY | PART OF THE HELP
//
// The help is optional. A final `=> TEXT` gives the line after Fix has applied the suggested edits. These lines set
// options:
//
//	#! set NAME=VALUE
//	#! scenario TITLE
//	#! file NAME DURATION,...
//
// A diagnostic without a position in the file is expected on such a line, in column 0. Files that the model uses follow
// it, each after a line `--- NAME`. A slow model has the line `#! long`, which leaves it to the long tier.

// expectation matches one expected diagnostic.
var expectation = regexp.MustCompile(`###\s*(\d+) ([EWN]\d{3}) ([^#|]*)(?:\|([^#]*))?`)

// expected describes a diagnostic that a case must get. Message and help are substrings.
type expected struct {
	file                string // "" for the model
	line, column        int
	code, message, help string
}

// A fixedLine is the expected text of a line after Fix.
type fixedLine struct {
	line int // from 1
	text string
}

// A badCase is one model with its expected diagnostics and fixes.
type badCase struct {
	name   string
	src    string
	want   []expected
	fixed  []fixedLine
	opts   dsl.Options
	isSlow bool
}

// badCases returns the faulty models in testdata/bad with their expected diagnostics, followed by generated ones that
// are too long to keep in a file.
func badCases(t testing.TB) []badCase {
	files, err := filepath.Glob("../../../testdata/bad/*.nines")
	if err != nil || len(files) == 0 {
		t.Fatalf("no cases: %v", err)
	}
	var cases []badCase
	for _, file := range files {
		src, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		line := 1
		for _, text := range strings.Split(string(src), "---\n") {
			if c := readBad(fmt.Sprintf("%s:%d", filepath.Base(file), line), text); !c.isSlow || modeltest.Long() {
				cases = append(cases, c)
			}
			line += strings.Count(text, "\n") + 1
		}
	}
	return append(cases, longCases()...)
}

// longCases returns generated cases that are too long to keep in a file.
func longCases() []badCase {
	deep := strings.Repeat("series(", 201) + "a" + strings.Repeat(")", 201)
	return []badCase{
		{
			name: "long name",
			src:  "param " + strings.Repeat("a", 300) + " = 1",
			want: []expected{{line: 1, column: 7, code: "E004", message: "300 bytes"}},
		},
		{
			name: "deep",
			src:  "component a { never fails }\nsystem s = " + deep,
			want: []expected{{line: 2, column: 12 + 200*7 + 6, code: "E005", message: "200"}},
		},
		{name: "many", src: strings.Repeat(";\n", 300), want: manyErrors()},
	}
}

// manyErrors returns the diagnostics for 300 invalid lines: 200 errors, and one that says that there are more.
func manyErrors() []expected {
	var list []expected
	for i := range 200 {
		list = append(list, expected{line: i + 1, column: 1, code: "E001", message: ";"})
	}
	return append(list, expected{line: 201, column: 1, code: "E016", message: "more than 200"})
}

// readBad parses the text of one case into the model, its options and its expectations.
func readBad(name, text string) badCase {
	c := badCase{name: name}
	files := map[string]string{}
	texts := strings.Split("\n"+text, "\n--- ")
	if len(texts) > 1 {
		c.opts.Open = func(_, name string) (dsl.File, error) {
			if text, ok := files[name]; ok {
				return dsl.File{Name: name, Text: []byte(text)}, nil
			}
			return dsl.File{}, errors.New("no such file")
		}
	}
	for _, text := range texts {
		file, text, _ := strings.Cut(text, "\n")
		var src []string
		for i, line := range strings.Split(text, "\n") {
			at := i + 1
			if option, ok := strings.CutPrefix(line, "#! "); ok {
				c.applyOption(option)
				at = 0
			}
			if before, annotation, ok := strings.Cut(line, "###"); ok {
				annotation, fixed, hasFix := strings.Cut(annotation, " => ")
				line = before + "###" + annotation
				if hasFix {
					c.fixed = append(c.fixed, fixedLine{line: at, text: fixed})
				}
			}
			for _, m := range expectation.FindAllStringSubmatch(line, -1) {
				column, _ := strconv.Atoi(m[1])
				c.want = append(c.want, expected{
					file:    file,
					line:    at,
					column:  column,
					code:    m[2],
					message: strings.TrimSpace(m[3]),
					help:    strings.TrimSpace(m[4]),
				})
			}
			code, _, _ := strings.Cut(line, "###")
			src = append(src, code)
		}
		files[file] = strings.Join(src, "\n")
	}
	c.src = files[""]
	return c
}

// applyOption applies the text of a `#!` line to c.opts, the options for loading the test model. The line is
// `set NAME=VALUE`, `scenario TITLE`, or `file NAME LINES` with commas for line breaks. It panics on any other option.
func (c *badCase) applyOption(text string) {
	text, _, _ = strings.Cut(text, "###")
	word, rest, _ := strings.Cut(strings.TrimSpace(text), " ")
	name, value, _ := strings.Cut(rest, "=")
	switch word {
	case "set":
		if c.opts.Set == nil {
			c.opts.Set = map[string]string{}
		}
		c.opts.Set[name] = value
	case "long":
		c.isSlow = true
	case "scenario":
		c.opts.Scenario = rest
	case "file":
		name, lines, _ := strings.Cut(rest, " ")
		c.opts.Open = func(_, wanted string) (dsl.File, error) {
			if wanted == name {
				return dsl.File{Name: name, Text: []byte(strings.ReplaceAll(lines, ",", "\n"))}, nil
			}
			return dsl.File{}, errors.New("no such file")
		}
	default:
		panic("unknown option " + word)
	}
}

// matches reports whether d is the diagnostic that e describes.
func (e expected) matches(d model.Diagnostic) bool {
	samePlace := (e.file == "" || d.Pos.File == e.file) && d.Pos.Line == e.line && d.Pos.Column == e.column
	return samePlace && d.Code == e.code && strings.Contains(d.Summary, e.message) && strings.Contains(d.Help, e.help)
}

// isFatal reports whether d makes Load return no system.
func isFatal(d model.Diagnostic) bool { return d.Severity == model.Error }

// hasErrorCode reports whether the code of d starts with E. In a requirement, such a diagnostic is only a warning.
func hasErrorCode(d model.Diagnostic) bool { return d.IsError() }

// TestBad checks that each case gets exactly the expected diagnostics, and that the suggested edits work.
func TestBad(t *testing.T) {
	cases := wrongModels(t)[:len(badCases(t))] // the others are syntax errors, without expectations
	if len(cases) < 60 {
		t.Errorf("%d cases", len(cases))
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			if c.name == "many" {
				modeltest.SkipUnlessLong(t)
			}
			got := slices.Clone(c.diagnostics)
			if refused := slices.ContainsFunc(got, isFatal); refused == c.loads {
				t.Errorf("refused %v, system %v", refused, c.loads)
			}
			for _, d := range got {
				if (d.Second.Line > 0) != (d.Label != "") {
					t.Errorf("%s: second place %v, %q", d.Code, d.Second, d.Label)
				}
			}
			checkEdits(t, c.src, got, c.opts)
			for _, e := range c.want {
				i := slices.IndexFunc(got, e.matches)
				if i < 0 {
					t.Errorf("missing %d:%d %s %s | %s", e.line, e.column, e.code, e.message, e.help)
					continue
				}
				got = slices.Delete(got, i, i+1)
			}
			for _, d := range got {
				t.Errorf("surplus %d:%d %s %s | %s", d.Pos.Line, d.Pos.Column, d.Code, d.Summary, d.Help)
			}
		})
	}
}

// TestFix checks that Fix produces the expected lines, and that a model loads if all its errors have fixes.
func TestFix(t *testing.T) {
	count := 0
	for _, c := range badCases(t) {
		if c.fixed == nil {
			continue
		}
		t.Run(c.name, func(t *testing.T) {
			text, _ := dsl.Fix("bad.nines", []byte(c.src), c.opts)
			lines := strings.Split(string(text), "\n")
			for _, m := range c.fixed {
				if got := strings.TrimSpace(lines[m.line-1]); got != m.text {
					t.Errorf("line %d reads %q, want %q", m.line, got, m.text)
				}
			}
			errors := slices.DeleteFunc(slices.Clone(c.want), func(e expected) bool { return e.code[0] != 'E' })
			_, left := dsl.Load("bad.nines", text, c.opts)
			if len(errors) == len(c.fixed) && slices.ContainsFunc(left, hasErrorCode) {
				t.Errorf("mended, and still wrong: %+v\n%s", left, text)
			}
		})
		count++
	}
	if count < 10 {
		t.Errorf("%d cases", count)
	}
}

// TestCodes checks that the documented codes are sorted, and that each has a case. Notes are exempt, because the
// engines report some of them, and so are the codes for other file formats.
func TestCodes(t *testing.T) {
	// These are the codes for other file formats.
	foreign := regexp.MustCompile(`^(E1|W1[569]|W2)`)
	tried := map[string]bool{}
	for _, c := range badCases(t) {
		for _, e := range c.want {
			tried[e.code] = true
		}
	}
	var ids []string
	for _, c := range dsl.Codes() {
		ids = append(ids, c.ID)
		if c.Title == "" || c.Text == "" || dsl.Explain(c.ID) == nil {
			t.Errorf("%s has no title or text", c.ID)
		}
		if !tried[c.ID] && c.ID[0] != 'N' && !foreign.MatchString(c.ID) {
			t.Errorf("no case in testdata/bad gives %s", c.ID)
		}
	}
	if !slices.IsSorted(ids) || len(slices.Compact(slices.Clone(ids))) != len(ids) {
		t.Errorf("the codes are not in order: %v", ids)
	}
}
