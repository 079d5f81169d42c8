package dsl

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

	"nines/model"
)

// The files of testdata/bad hold models that must be refused or warned of, cut
// by lines of `---`. Behind `###` stands what is expected on the line: the
// column, the code and a part of the message, and behind a `|` a part of the
// help; several one after the other. Behind a `=>` stands how the line reads when the edits are made, and then it loads.
// A line
//
//	#! set NAME=VALUE     or     #! scenario TITLE     or     #! file NAME DURATION,...
//
// gives options; what is nowhere in the file is expected there, in column 0. Other
// files that the model uses follow it, each behind a line `--- NAME`.
var expectation = regexp.MustCompile(`###\s*(\d+) ([EWN]\d{3}) ([^#|]*)(?:\|([^#]*))?`)

type expected struct {
	file                string // "" for the model
	line, column        int
	code, message, help string
}

// mended is how a line reads afterwards.
type mended struct {
	line int // from 1
	text string
}

// badCase is one model of a file.
type badCase struct {
	name string
	src  string
	want []expected
	then []mended
	opts Options
}

func badCases(t testing.TB) []badCase {
	files, err := filepath.Glob("../testdata/bad/*.nines")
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
			cases = append(cases, readBad(fmt.Sprintf("%s:%d", filepath.Base(file), line), text))
			line += strings.Count(text, "\n") + 1
		}
	}
	return append(cases, longCases()...)
}

// longCases are beyond what a file of cases should hold.
func longCases() []badCase {
	deep := strings.Repeat("series(", 201) + "a" + strings.Repeat(")", 201)
	return []badCase{
		{name: "long name", src: "param " + strings.Repeat("a", 300) + " = 1", want: []expected{{"", 1, 7, "E004", "300 bytes", ""}}},
		{name: "deep", src: "component a { never fails }\nsystem s = " + deep, want: []expected{{"", 2, 12 + 200*7 + 6, "E005", "200", ""}}},
		{name: "many", src: strings.Repeat(";\n", 300), want: manyErrors()},
	}
}

// manyErrors returns those of three hundred lines of nonsense.
func manyErrors() []expected {
	var list []expected
	for i := range 200 {
		list = append(list, expected{"", i + 1, 1, "E001", ";", ""})
	}
	return append(list, expected{"", 201, 1, "E016", "more than 200", ""})
}

// readBad takes the expectations out of a model.
func readBad(name, text string) badCase {
	c := badCase{name: name}
	files, texts := map[string]string{}, strings.Split("\n"+text, "\n--- ")
	if len(texts) > 1 {
		c.opts.Open = func(_, name string) (File, error) {
			if text, ok := files[name]; ok {
				return File{name, []byte(text)}, nil
			}
			return File{}, errors.New("no such file")
		}
	}
	for _, text := range texts {
		file, text, _ := strings.Cut(text, "\n")
		var src []string
		for i, line := range strings.Split(text, "\n") {
			at := i + 1
			if option, ok := strings.CutPrefix(line, "#! "); ok {
				c.option(option)
				at = 0
			}
			if before, said, ok := strings.Cut(line, "###"); ok {
				said, now, mends := strings.Cut(said, " => ")
				if line = before + "###" + said; mends {
					c.then = append(c.then, mended{at, now})
				}
			}
			for _, m := range expectation.FindAllStringSubmatch(line, -1) {
				column, _ := strconv.Atoi(m[1])
				c.want = append(c.want, expected{file, at, column, m[2], strings.TrimSpace(m[3]), strings.TrimSpace(m[4])})
			}
			code, _, _ := strings.Cut(line, "###")
			src = append(src, code)
		}
		files[file] = strings.Join(src, "\n")
	}
	c.src = files[""]
	return c
}

func (c *badCase) option(text string) {
	text, _, _ = strings.Cut(text, "###")
	word, rest, _ := strings.Cut(strings.TrimSpace(text), " ")
	name, value, _ := strings.Cut(rest, "=")
	switch word {
	case "set":
		if c.opts.Set == nil {
			c.opts.Set = map[string]string{}
		}
		c.opts.Set[name] = value
	case "scenario":
		c.opts.Scenario = rest
	case "file":
		name, lines, _ := strings.Cut(rest, " ")
		c.opts.Open = func(_, wanted string) (File, error) {
			if wanted == name {
				return File{name, []byte(strings.ReplaceAll(lines, ",", "\n"))}, nil
			}
			return File{}, errors.New("no such file")
		}
	default:
		panic("unknown option " + word)
	}
}

func (e expected) matches(d model.Diagnostic) bool {
	return (e.file == "" || d.Pos.File == e.file) && d.Pos.Line == e.line && d.Pos.Column == e.column && d.Code == e.code &&
		strings.Contains(d.Summary, e.message) && strings.Contains(d.Help, e.help)
}

func TestBad(t *testing.T) {
	cases := badCases(t)
	if len(cases) < 60 {
		t.Errorf("%d cases", len(cases))
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			sys, got := Load("bad.nines", []byte(c.src), c.opts)
			if refused := slices.ContainsFunc(got, func(d model.Diagnostic) bool { return d.Severity == model.Error }); refused != (sys == nil) {
				t.Errorf("refused %v, system %v", refused, sys != nil)
			}
			for _, d := range got {
				if (d.Second.Line > 0) != (d.Label != "") {
					t.Errorf("%s: second place %v, %q", d.Code, d.Second, d.Label)
				}
			}
			edited(t, c.src, got, c.opts)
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

// What is mended reads as the case says, and has no mistakes where all of its are mended.
func TestFix(t *testing.T) {
	count := 0
	for _, c := range badCases(t) {
		if c.then == nil {
			continue
		}
		t.Run(c.name, func(t *testing.T) {
			text, _ := Fix("bad.nines", []byte(c.src), c.opts)
			lines := strings.Split(string(text), "\n")
			for _, m := range c.then {
				if got := strings.TrimSpace(lines[m.line-1]); got != m.text {
					t.Errorf("line %d reads %q, want %q", m.line, got, m.text)
				}
			}
			errors := slices.DeleteFunc(slices.Clone(c.want), func(e expected) bool { return e.code[0] != 'E' })
			if _, left := Load("bad.nines", text, c.opts); len(errors) == len(c.then) && slices.ContainsFunc(left, func(d model.Diagnostic) bool { return d.Code[0] == 'E' }) {
				t.Errorf("mended, and still wrong: %+v\n%s", left, text)
			}
		})
		count++
	}
	if count < 10 {
		t.Errorf("%d cases", count)
	}
}

// Every code that is explained is exercised by a case, but for notes,
// which the engines give, and those of other formats.
func TestCodes(t *testing.T) {
	foreign := regexp.MustCompile(`^(E1|W1[56])`)
	tried := map[string]bool{}
	for _, c := range badCases(t) {
		for _, e := range c.want {
			tried[e.code] = true
		}
	}
	var ids []string
	for _, c := range Codes() {
		ids = append(ids, c.ID)
		if c.Title == "" || c.Text == "" || Explain(c.ID) == nil {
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
