package main

import (
	"os"
	"slices"
	"strings"
	"testing"
)

func TestExitCodes(t *testing.T) {
	for _, test := range []struct {
		before, after int
		want          string
	}{
		{before: 1, after: 1},
		{before: 2, after: 0},
		{before: 3, after: 1},
		{before: 1, after: 0, want: "exit 1 -> 0"},
		{before: 0, after: 3, want: "exit 0 -> 3"},
		{before: 3, after: 2, want: "exit 3 -> 2"},
		{before: 0, after: exitKilled, want: "over 4 times as slow"},
	} {
		if got := regression(outcome{code: test.before}, outcome{code: test.after}); got != test.want {
			t.Errorf("%+v: got %q", test, got)
		}
	}
}

func TestLostFields(t *testing.T) {
	for _, test := range []struct{ before, after, want string }{
		{before: `{"a": 1, "low": 1, "b": null}`, after: `{"a": 2, "c": 1}`},
		{before: `{"a": 1, "b": true}`, after: `{"a": "1"}`, want: ".a; .b:bool"},
		{before: `{"fixes": [{"name": "a"}]}`, after: `{"fixes": [{"name": "b"}]}`},
		{before: `{"results": [{"name": "a"}]}`, after: `{"results": [{"name": "b"}]}`, want: ".results[a].name:text"},
		{before: `{"plans": [{"name": "a"}]}`, after: `{"plans": [{"name": "b"}]}`, want: ".plans[a].name:text"},
		{
			before: `{"points": [{"results": [{"name": "a"}]}]}`,
			after:  `{"points": [{"results": [{"name": "b"}]}]}`,
			want:   ".points[].results[a].name:text",
		},
		{before: "a,b,c\nx,1,2\n", after: "a,b,new,c\ny,1,2,3\n", want: "column 3 c; row x"},
		{before: "Some text, with, commas\n", after: ""},
	} {
		if got := strings.Join(lostFields(test.before, test.after), "; "); got != test.want {
			t.Errorf("%+v: got %q", test, got)
		}
	}
}

func TestWrittenFiles(t *testing.T) {
	after := func(code int, names ...string) outcome {
		folder := t.TempDir()
		for _, name := range names {
			writeFile(folder, name, "")
		}
		return outcome{code: code, files: filesIn(folder)}
	}
	for _, test := range []struct {
		before, after outcome
		want          string
	}{
		{before: after(exitOK, "a", ".git/b"), after: after(exitOK, "a", ".git/c")},
		{before: after(exitOK, "a", "sub/b"), after: after(exitOK, "a", ".c"), want: "other files: -sub/b +.c"},
		{before: after(exitRefused), after: after(exitOK, "a")},
	} {
		if got := regression(test.before, test.after); got != test.want {
			t.Errorf("%+v: got %q", test, got)
		}
	}
}

func TestFindInputs(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFile(".", "a.md", "# Title\n```nines a.nines\ncomponent a {}\nsystem s = a\n```\n")
	writeFile(".", "b.txtar", "exec nines\n-- sub/log.csv --\nb\n-- want.txt --\nc\n")
	writeFile(".", "c_test.go", "package c // `\n"+`var a, b = "other", "component c {}\nsystem s = c"`)
	writeFile(".", "d.nines", "d")
	writeFile(".", "e_test.go", "package e\n"+`var e = "services:\n  web: {}"`)
	writeFile(".", "f.tf", `resource "aws_instance" "f" {}`)
	writeFile(".", "other.yaml", "jobs:")
	writeFile(".", "same.nines", "d")
	var got []string
	for _, in := range findInputs([]string{"."}, t.TempDir()) {
		got = append(got, in.origin)
		if readFile(in.file) != in.text {
			t.Errorf("%s does not hold the text of %s", in.file, in.origin)
		}
	}
	want := []string{"a.md:2", "b.txtar:sub/log.csv", "c_test.go:2", "d.nines", "e_test.go:2", "f.tf"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// TestVerdict compares shell scripts that take the place of the two programs.
func TestVerdict(t *testing.T) {
	program := func(script string) string {
		file := writeFile(t.TempDir(), "nines", "#!/bin/sh\n"+script)
		exitOnError(os.Chmod(file, 0o777))
		return file
	}
	const answers = `echo '{"a": 1}'`
	for _, test := range []struct {
		released, candidate, accepted string
		passes                        bool
	}{
		{released: answers, candidate: answers, passes: true},
		{released: answers, candidate: "echo {}"},
		{released: answers, candidate: "echo {}", accepted: "b55ca6a5 check\n173e91d0 eval\n", passes: true},
		{released: "exit 2", candidate: "exit 2"},
	} {
		work := t.TempDir()
		c := &comparison{
			released:  program(test.released),
			candidate: program(test.candidate),
			known:     readAccepted(writeFile(work, "accepted", test.accepted)),
			work:      work,
		}
		c.compareInputs(findInputs([]string{writeFile(work, "a.nines", "a")}, work))
		if err := c.verdict(); (err == nil) != test.passes {
			t.Errorf("%+v: got the verdict %v", test, err)
		}
	}
}

// TestImports compares shell scripts whose drafts hold nothing but their downtime.
func TestImports(t *testing.T) {
	program := func(first, updated string) string {
		file := writeFile(t.TempDir(), "nines", `#!/bin/sh
case "$4" in
-o) echo '`+first+`' >"$5" ;;
--update) echo '`+updated+`' >"$5" ;;
*) echo '{"results": [{"name": "shop", "measures": {"downtime": {'"$(cat "$4")"'}}}]}' ;;
esac`)
		exitOnError(os.Chmod(file, 0o777))
		return file
	}
	const same = `"value": 100`
	for _, test := range []struct {
		first, updated string
		findings       int
	}{
		{first: `"value": 200`, updated: `"value": 99.99999999999`},
		{first: `"value": 90, "low": 80, "high": 100`, updated: same},
		{first: `"value": 99.999`, updated: same, findings: 1},
		{first: same, updated: `"value": 0`, findings: 1},
	} {
		work := t.TempDir()
		c := &comparison{
			released:  program(same, same),
			candidate: program(test.first, test.updated),
			known:     map[string]bool{},
			work:      work,
		}
		c.compareInputs(findInputs([]string{writeFile(work, "compose.yaml", "services:\n")}, work))
		if c.findings != test.findings || c.compared.Load() != 2 {
			t.Errorf("%+v: got %d findings in %d commands", test, c.findings, c.compared.Load())
		}
	}
}
