package integration_test

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"nines/cmd"
	"nines/model/modeltest"
)

// readmeModel is the example that the README shows. It has no header, and it misses its SLO on purpose.
const readmeModel = "shop.nines"

// examplesWithHeaders returns the paths of the examples in folder, except readmeModel.
func examplesWithHeaders(t *testing.T, folder string) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(folder, "*.nines"))
	if err != nil || len(files) == 0 {
		t.Fatalf("%d examples, %v", len(files), err)
	}
	return slices.DeleteFunc(files, func(file string) bool { return filepath.Base(file) == readmeModel })
}

// TestReadmeModel checks that the README's first command runs the model that the README shows.
func TestReadmeModel(t *testing.T) {
	readme := read(t, repo+"/README.md")
	if !strings.Contains(readme, "go run ./cmd/nines eval examples/"+readmeModel) {
		t.Errorf("README.md does not run examples/%s", readmeModel)
	}
	if block := "```nines " + readmeModel + "\n" + read(t, repo+"/examples/"+readmeModel) + "```\n"; !strings.Contains(readme, block) {
		t.Errorf("README.md lacks this block:\n%s", block)
	}
}

// TestExamples runs the commands in the header of every example, and compares their output with the header. With
// UPDATE=1 it rewrites the header.
func TestExamples(t *testing.T) {
	t.Chdir(repo)
	for _, file := range examplesWithHeaders(t, "examples") {
		t.Run(filepath.Base(file), func(t *testing.T) {
			if filepath.Base(file) != "webshop.nines" {
				modeltest.SkipUnlessLong(t)
			}
			is, should := refreshExample(t, file)
			for tries := 0; is != should && tries < 3 && os.Getenv("UPDATE") != ""; tries++ {
				compare(t, file, is, should)
				is, should = refreshExample(t, file) // The output may have line numbers, which have just changed.
			}
			compare(t, file, is, should)
		})
	}
}

// refreshExample returns the text of an example as it is, and with the current output of the commands in its header.
func refreshExample(t *testing.T, file string) (is, should string) {
	t.Helper()
	text := read(t, file)
	lines := strings.Split(text, "\n")
	from, to := header(lines)
	if command := "# $ nines eval " + file; from == to {
		if os.Getenv("UPDATE") == "" {
			t.Fatalf("the header has no line `%s`", command)
		}
		lines = slices.Insert(lines, to, "#", command)
		from = to + 1
		to += 2
	}
	var session []string
	for _, line := range lines[from:to] {
		session = append(session, strings.TrimPrefix(strings.TrimPrefix(line, "#"), " "))
	}
	var commented []string
	for _, line := range play(t, session) {
		commented = append(commented, strings.TrimRight("# "+line, " "))
	}
	return text, splice(lines, from, to, commented)
}

// TestExamplesHold checks that the examples meet their requirements, and that they miss the commented-out requirements
// that are marked "fails".
func TestExamplesHold(t *testing.T) {
	modeltest.SkipUnlessLong(t)
	files := examplesWithHeaders(t, repo+"/examples")
	code, stdout, stderr := run(append([]string{"check"}, files...)...)
	if code != 0 || strings.Contains(stdout, "nothing is required") {
		t.Errorf("exit code %d\n%s%s", code, stdout, stderr)
	}
	would := regexp.MustCompile(`(?m)^# (require .*)  # fails: .+$`)
	tried := 0
	for _, file := range files {
		text := read(t, file)
		for _, match := range would.FindAllStringSubmatch(text, -1) {
			failing := filepath.Join(t.TempDir(), filepath.Base(file))
			onlyThis := strings.ReplaceAll(text, "\nrequire ", "\n# require ") + match[1] + "\n"
			if err := os.WriteFile(failing, []byte(onlyThis), 0o666); err != nil {
				t.Fatal(err)
			}
			if code, stdout, stderr := run("check", failing); code != 1 {
				t.Errorf("%s: `%s` has the exit code %d\n%s%s", file, match[1], code, stdout, stderr)
			}
			tried++
		}
	}
	if tried < 5 {
		t.Errorf("%d requirements would fail", tried)
	}
}

// TestNoFallback checks that testdata/no-fallback.nines is the web shop example without its fallback for the payment
// provider. With UPDATE=1 it rewrites the file.
func TestNoFallback(t *testing.T) {
	t.Chdir(repo)
	const file = "testdata/no-fallback.nines"
	lines := strings.Split(read(t, "examples/webshop.nines"), "\n")
	_, to := header(lines)
	text := strings.TrimLeft(strings.Join(lines[to:], "\n"), "\n")
	changed := strings.Replace(text, "  needs psp else orders-queue covers 80%  # take the order now, charge later\n", "  needs psp\n", 1)
	changed = regexp.MustCompile("(?m)^component orders-queue .*\n").ReplaceAllString(changed, "")
	if strings.Count(changed, "\n") != strings.Count(text, "\n")-1 {
		t.Fatal("the web shop has no such fallback any more")
	}
	old, _ := os.ReadFile(file)
	compare(t, file, string(old), changed)
}

// header returns the range of lines from the first command to the end of the comment that a file starts with.
func header(lines []string) (from, to int) {
	for to < len(lines) && strings.HasPrefix(lines[to], "#") {
		to++
	}
	for from < to && !strings.HasPrefix(lines[from], "# $ ") {
		from++
	}
	return from, to
}

// TestExamplesReadme checks that examples/README.md lists each example once, with the question that starts its header.
// It also checks that the header is short enough to leave room for the model.
func TestExamplesReadme(t *testing.T) {
	t.Chdir(repo + "/examples")
	index := read(t, "README.md")
	for _, file := range examplesWithHeaders(t, ".") {
		text := read(t, file)
		question, _, _ := strings.Cut(strings.TrimPrefix(text, "# "), "\n#\n")
		row := fmt.Sprintf("| [%s](%s) | %s |", strings.TrimSuffix(file, ".nines"), file,
			strings.ReplaceAll(question, "\n# ", " "))
		if n := strings.Count(index, row); n != 1 {
			t.Errorf("README.md has %d rows that start with %s", n, row)
		}
		const mostLines = 24 // one screen
		if from, to := header(strings.Split(text, "\n")); to-from > mostLines {
			t.Errorf("%s: the header has %d lines of output; select the answer with `| grep` or `| head`", file, to-from)
		}
	}
}

// play runs the commands in the header of an example, and returns them with their current standard output. session
// holds the lines of that header, in which a command starts with "$ ". A command can end in a filter, such as
// "| grep -A3 Causes".
func play(t *testing.T, session []string) []string {
	t.Helper()
	var out []string
	for i, line := range session {
		command, is := strings.CutPrefix(line, "$ ")
		if !is {
			continue
		}
		if i > 0 && session[i-1] == "" {
			out = append(out, "")
		}
		command, filter, _ := strings.Cut(command, " | ")
		var stdout string
		switch words := fields(command); {
		case words[0] != "nines":
			t.Errorf("only nines can be run here, not %q", command)
		case words[1] == "eval":
			stdout = rendered(t, words[1:])
		default:
			_, stdout, _ = run(words[1:]...)
		}
		if filter != "" {
			stdout = filtered(t, stdout, filter)
		}
		if stdout == "" {
			t.Errorf("`%s` prints nothing", line)
		}
		out = append(out, line)
		out = append(out, strings.Split(strings.TrimRight(stdout, "\n"), "\n")...)
	}
	return out
}

// filtered returns what a shell command prints if text is its input.
func filtered(t *testing.T, text, filter string) string {
	t.Helper()
	skipUnlessUnix(t)
	c := exec.Command("sh", "-c", filter)
	c.Stdin = strings.NewReader(text)
	output, err := c.Output()
	if err != nil {
		t.Errorf("%s: %v", filter, err)
	}
	return string(output)
}

// rendered returns what a terminal would show for a command. The text is rendered from the command's JSON, which must
// meet the schema.
func rendered(t *testing.T, command []string) string {
	t.Helper()
	_, result, stderr := run(append(command, "--format", "json")...)
	if err := meetsSchema([]byte(result)); err != nil {
		t.Errorf("%s: %v\n%s", command, err, stderr)
	}
	args := []string{"render", "-", "--no-color"}
	if slices.Contains(command, "--all") {
		args = append(args, "--all")
	}
	var out screen
	cmd.Run(args, strings.NewReader(result), &out, io.Discard)
	return out.String()
}

// A screen collects what a terminal of 80 columns would show.
type screen struct{ bytes.Buffer }

// TerminalColumns makes the program treat a screen as a terminal with 80 columns.
func (*screen) TerminalColumns() int { return 80 }

// run runs nines in this process with empty standard input.
func run(args ...string) (code int, stdout, stderr string) {
	var out, err bytes.Buffer
	code = cmd.Run(args, strings.NewReader(""), &out, &err)
	return code, out.String(), err.String()
}

// fields splits a command line at spaces outside of quotes.
func fields(line string) []string {
	var words []string
	var word strings.Builder
	var quote rune  // the open quotation mark, or 0
	quoted := false // the word has quotes, so it counts even if it is empty
	for _, r := range line + " " {
		switch {
		case quote == 0 && (r == '\'' || r == '"'):
			quote = r
			quoted = true
		case r == quote && quote != 0:
			quote = 0
		case r == ' ' && quote == 0:
			if word.Len() > 0 || quoted {
				words = append(words, word.String())
			}
			word.Reset()
			quoted = false
		default:
			word.WriteRune(r)
		}
	}
	return words
}

// read returns the content of a file, or fails the test.
func read(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// splice returns the text of lines with lines[from:to] replaced.
func splice(lines []string, from, to int, with []string) string {
	head := strings.Join(append(lines[:from:from], with...), "\n")
	return head + "\n" + strings.Join(lines[to:], "\n")
}

// compare fails the test if the text of a file is not the wanted one. With UPDATE=1 it rewrites the file instead.
func compare(t *testing.T, file, is, should string) {
	t.Helper()
	if is == should {
		return
	}
	if os.Getenv("UPDATE") == "" {
		t.Errorf("%s: -is +should (UPDATE=1 go test ./cmd/internal/integration -run %s writes it)\n%s", file, t.Name(), cmp.Diff(is, should))
	} else if err := os.WriteFile(file, []byte(should), 0o666); err != nil {
		t.Fatal(err)
	}
}

// TestFields checks that fields splits a command line at spaces and respects quotes.
func TestFields(t *testing.T) {
	got := fmt.Sprintf("%q", fields(`nines nines  "3.5 nines" 'a"b' ""`))
	if want := `["nines" "nines" "3.5 nines" "a\"b" ""]`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// TestClusterExamples checks that the examples for job arrays use only flags that exist.
func TestClusterExamples(t *testing.T) {
	_, help, _ := run("simulate", "--help")
	_, merge, _ := run("merge", "--help")
	files, err := filepath.Glob(repo + "/examples/cluster/*")
	if err != nil || len(files) != 4 {
		t.Fatalf("%d files, %v", len(files), err)
	}
	for _, file := range files {
		for line := range strings.Lines(read(t, file)) {
			_, command, found := strings.Cut(line, "nines")
			if !found || !strings.Contains(command, "simulate") && !strings.Contains(command, "merge") {
				continue
			}
			for _, word := range strings.Fields(strings.NewReplacer(",", " ", "]", " ", "'", " ").Replace(command)) {
				if strings.HasPrefix(word, "--") && !strings.Contains(help+merge, word+" ") {
					t.Errorf("%s: there is no %s", file, word)
				}
			}
		}
	}
}
