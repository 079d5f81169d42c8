package syntax

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
)

// TestErrors checks that each line of testdata/errors.nines has exactly the errors listed after "###" on it.
func TestErrors(t *testing.T) {
	src, err := os.ReadFile("testdata/errors.nines")
	if err != nil {
		t.Fatal(err)
	}
	line := 1 // where the current model starts in the file
	total := 0
	for file := range strings.SplitSeq(string(src), "---\n") {
		_, errs := Parse("errors.nines", []byte(file))
		want := expectations(file)
		for _, e := range errs {
			got := describe(e)
			if !want[e.Pos.Line][got] {
				t.Errorf("line %d: unexpected error: %s", line+e.Pos.Line-1, got)
			}
			delete(want[e.Pos.Line], got)
		}
		for n, texts := range want {
			for text := range texts {
				t.Errorf("line %d: missing error: %s", line+n-1, text)
			}
		}
		total += len(errs)
		line += strings.Count(file, "\n") + 1
	}
	if total < 40 {
		t.Errorf("%d errors, want at least 40", total)
	}
}

// expectations returns the set of the errors that are listed after "###", by line number.
func expectations(file string) map[int]map[string]bool {
	want := map[int]map[string]bool{}
	for i, line := range strings.Split(file, "\n") {
		want[i+1] = map[string]bool{}
		for _, text := range strings.Split(line, "  ### ")[1:] {
			want[i+1][text] = true
		}
	}
	return want
}

// describe formats e in the notation of testdata/errors.nines.
func describe(e Error) string {
	text := fmt.Sprintf("%d %s %s", e.Pos.Column, e.Code, e.Message)
	if e.Help != "" {
		text += " | " + e.Help
	}
	if e.Other != nil {
		text += fmt.Sprintf(" @ %d:%d", e.Other.Pos.Line, e.Other.Pos.Column)
	}
	return text
}

// sentences matches one line of full sentences.
var sentences = regexp.MustCompile("^[A-Z`][^\n]*[.?]$")

// TestErrorStyle checks that every message and help is in full sentences, and that every error has a
// valid range.
func TestErrorStyle(t *testing.T) {
	src, err := os.ReadFile("testdata/errors.nines")
	if err != nil {
		t.Fatal(err)
	}
	for file := range strings.SplitSeq(string(src), "---\n") {
		_, errs := Parse("errors.nines", []byte(file))
		for _, e := range errs {
			if !sentences.MatchString(e.Message) || !sentences.MatchString(e.Help) {
				t.Errorf("%v: the message and its help %q must be full sentences on one line", e, e.Help)
			}
			if e.End.Offset < e.Pos.Offset || e.End.Line < e.Pos.Line {
				t.Errorf("%v: ends at %v", e, e.End)
			}
		}
	}
}

// TestRecovery checks that the statements and clauses around an error are still parsed.
func TestRecovery(t *testing.T) {
	f, errs := Parse("f", []byte(`
component a { fails every 2y repair 4h  fails evry 3d  never fails }
componet b { never fails }
service c { needs a; needs b uses a }
param d = 3
service e { needs a
component f { never fails }
param g = = 3
system h = a`))
	if len(errs) != 5 {
		t.Errorf("%d errors, want 5: %v", len(errs), errs)
	}
	var got []string
	for _, s := range f.Statements {
		got = append(got, flatText(s))
	}
	want := []string{
		"component a\t{ fails\tevery 2y\trepair 4h fails never fails }",
		"service c\t{ needs a needs b uses a }",
		"param d\t= 3",
		"service e\t{ needs a }",
		"component f\t{ never fails }",
		"system h\t= a",
	}
	if strings.Join(got, "\n") != strings.Join(want, "\n") {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// TestTooManyErrors checks that parsing stops after maxErrors errors, with a last error that says so.
func TestTooManyErrors(t *testing.T) {
	_, errs := Parse("f", []byte(strings.Repeat("x\n param a = 1\n", 300)))
	if len(errs) != maxErrors+1 {
		t.Fatalf("%d errors, want %d", len(errs), maxErrors+1)
	}
	last := errs[maxErrors]
	const want = "The rest of the file was not read, because it has more than 200 errors."
	if last.Code != codeTooMany || last.Message != want {
		t.Errorf("last error: %s %v", last.Code, last)
	}
}

// TestEveryKeywordHasAnExample checks that the help for an error can show an example of every statement
// and clause.
func TestEveryKeywordHasAnExample(t *testing.T) {
	for keyword := range statements {
		if examples[keyword] == "" {
			t.Errorf("the statement %s has no example", keyword)
		}
	}
	for _, rules := range bodyRules {
		for keyword := range rules {
			if examples[clauseExampleKey(keyword)] == "" {
				t.Errorf("the clause %s has no example", keyword)
			}
		}
	}
}

// TestAmbiguousMistakes checks that no edit is offered for text that could mean two things, or whose correction
// would have to invent or drop a value.
func TestAmbiguousMistakes(t *testing.T) {
	for _, src := range []string{
		"require s.availability over 30d >= 99.95%",
		"require s.downtime <= 43m downtime over 30d",
		"require s.downtime <= 43m counting downtime over 30d",
		"require s.outages <= 4 outages over 1y",
		"component a { fails every 30d 1h }",
		"component a { fails every 5M }",
		"component a { fails every 5mn }",
		"component a { fails every 1h30sek }",
		"component a { capacity 600rpm }",
		"component a { navailability 1% }",
		"component a { fails every 1y repair 4h during business hours }",
		"component a { fails every 1y start 15s }",
		"standby s { a, b fallback 30m }",
		"service s {\n needs a, b\n fallback c\n}",
		"param half = 6 // 2",
	} {
		_, errs := Parse("f", []byte(src))
		if len(errs) == 0 {
			t.Errorf("%s: no error", src)
		}
		for _, e := range errs {
			if e.Edit != (Edit{}) {
				t.Errorf("%s: offers the edit %q", src, e.Edit.Text)
			}
		}
	}
}

// TestMisplacedStatementAtEndOfBatch puts more and more params before a service that contains a `let`, so that the
// `let` moves across the boundary between two batches of the parser. At every position there must be exactly one
// error, about the `let`, and no statement may be lost.
func TestMisplacedStatementAtEndOfBatch(t *testing.T) {
	const service = "service s {\n  needs a\n  let t = a\n  needs b\n  up at 90%\n}\nparam last = 1"
	for n := range defaultBatchSize / 4 {
		f, errs := Parse("f", []byte(strings.Repeat("param p = 1\n", n)+service))
		if len(errs) != 1 || errs[0].Message != "`let` is not allowed inside a service." {
			t.Errorf("after %d params: got %v", n, errs)
		}
		if len(f.Statements) != n+3 {
			t.Errorf("after %d params: got %d statements, want %d", n, len(f.Statements), n+3)
		}
	}
}
