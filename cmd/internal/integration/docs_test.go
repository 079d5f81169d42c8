package integration_test

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/dsl"
	"nines/model/modeltest"
)

// TestManual runs each page of the manual from top to bottom in an empty folder, as a reader would. UPDATE=1 writes the
// output of the commands into the pages. docs/development.md describes the kinds of code block.
func TestManual(t *testing.T) {
	for _, page := range markdownFiles(t) {
		isGuide := page == "README.md" || strings.HasPrefix(page, "docs/") || strings.HasPrefix(page, "examples/")
		if !isGuide && page != "dsl/codes.md" && page != "dsl/spellings.md" {
			continue
		}
		t.Run(page, func(t *testing.T) {
			t.Parallel()
			file := filepath.Join(repo, page)
			r := &pageReader{t: t, page: page, folder: t.TempDir()}
			r.runs = page == "README.md" || modeltest.Long()
			if page != "README.md" {
				copyExamples(t, r.folder)
			}
			text := read(t, file)
			compare(t, file, text, r.follow(text))
		})
	}
}

// A pageReader follows one page of the manual.
type pageReader struct {
	t        *testing.T
	page     string
	folder   string
	runs     bool // whether the commands of console blocks are run
	exitCode int  // of the last command
}

// follow goes through the code blocks of a page, and returns the page with the current output of its commands.
func (r *pageReader) follow(text string) string {
	lines := strings.Split(text, "\n")
	var out []string
	for i := 0; i < len(lines); i++ {
		out = append(out, lines[i])
		indent, info, isFence := strings.Cut(lines[i], "```")
		if !isFence || strings.TrimSpace(indent) != "" {
			continue
		}
		length := slices.Index(lines[i+1:], indent+"```")
		if length < 0 {
			r.t.Fatalf("%s:%d: the code block has no end", r.page, i+1)
		}
		var body []string
		for _, line := range lines[i+1 : i+1+length] {
			body = append(body, strings.TrimPrefix(line, indent))
		}
		for _, line := range r.block(fmt.Sprintf("%s:%d", r.page, i+1), strings.Fields(info), body) {
			if line != "" {
				line = indent + line
			}
			out = append(out, line)
		}
		i += length + 1
		out = append(out, lines[i])
	}
	return strings.Join(out, "\n")
}

var diagnosticCode = regexp.MustCompile(`^[EWN][0-9]{3}$`)

// block checks one code block, and returns the lines that it should have. info holds the words after the opening
// fence: the language, and perhaps a file name and the expected diagnostic codes. A block with a file name is saved.
// Then a nines block is loaded, an sh block has its flags checked, and a console block is run if r.runs is set. Only
// running a block changes its lines. at is the position for error messages.
func (r *pageReader) block(at string, info, body []string) []string {
	if len(info) == 0 {
		return body
	}
	name := ""
	var codes []string
	for _, word := range info[1:] {
		if diagnosticCode.MatchString(word) {
			codes = append(codes, word)
		} else {
			name = word
		}
	}
	text := strings.Join(body, "\n") + "\n"
	name, appends := strings.CutPrefix(name, ">>")
	if appends || info[0] == "diff" && name != "" {
		if !r.runs {
			return body // A command may have to write the file first.
		}
		if old := read(r.t, filepath.Join(r.folder, name)); appends {
			text = old + text
		} else {
			text = r.patched(at, old, body)
		}
	}
	if name != "" {
		r.save(name, text)
	}
	switch info[0] {
	case "nines":
		r.load(at, name, text, codes)
	case "sh":
		r.checkFlags(at, text)
	case "console":
		if r.runs {
			return r.play(at, body)
		}
	}
	return body
}

// patched returns a text with the "-" lines of a diff block replaced by its "+" lines.
func (r *pageReader) patched(at, text string, diff []string) string {
	sides := map[byte]string{}
	for _, line := range diff {
		sides[line[0]] += line[1:] + "\n"
	}
	if strings.Count(text, sides['-']) != 1 {
		r.t.Errorf("%s: the file does not have the removed lines exactly once", at)
	}
	return strings.Replace(text, sides['-'], sides['+'], 1)
}

// save writes a file below the page's folder, and creates its subfolders.
func (r *pageReader) save(name, text string) {
	file := filepath.Join(r.folder, name)
	err := os.MkdirAll(filepath.Dir(file), 0o777)
	if err == nil {
		err = os.WriteFile(file, []byte(text), 0o666)
	}
	if err != nil {
		r.t.Fatal(err)
	}
}

// load checks that a model raises exactly the errors and warnings that its block names.
func (r *pageReader) load(at, name, text string, codes []string) {
	open := func(from, used string) (dsl.File, error) {
		used = path.Join(path.Dir(from), used)
		source, err := os.ReadFile(filepath.Join(r.folder, used))
		return dsl.File{Name: used, Text: source}, err
	}
	_, diagnostics := dsl.Load(name, []byte(text), dsl.Options{Open: open})
	var got []string
	for _, d := range diagnostics {
		if d.Code[0] != 'N' {
			got = append(got, d.Code)
		}
	}
	want := slices.DeleteFunc(codes, func(code string) bool { return code[0] == 'N' })
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(slices.Compact(got), slices.Compact(want)) {
		r.t.Errorf("%s: the model raises %v, want %v\n%+v", at, got, want, diagnostics)
	}
}

// checkFlags checks that the nines commands in a block that is not run have valid command names and flags.
func (r *pageReader) checkFlags(at, text string) {
	for line := range strings.Lines(strings.ReplaceAll(text, "\\\n", " ")) {
		words := fields(strings.TrimSpace(line))
		if len(words) < 2 || words[0] != "nines" || strings.HasPrefix(words[1], "-") {
			continue
		}
		code, help, _ := run(words[1], "--help")
		if code != 0 {
			r.t.Errorf("%s: there is no command %s", at, words[1])
		}
		for _, word := range words[2:] {
			if word == "|" || word == "#" || word == "&&" {
				break
			}
			flag, _, _ := strings.Cut(word, "=")
			if strings.HasPrefix(flag, "--") && !regexp.MustCompile(regexp.QuoteMeta(flag)+`\b`).MatchString(help) {
				r.t.Errorf("%s: nines %s has no flag %s", at, words[1], flag)
			}
		}
	}
}

// play runs the commands of a console block, and returns them with their output.
func (r *pageReader) play(at string, session []string) []string {
	var out []string
	for i, line := range session {
		command, isCommand := strings.CutPrefix(line, "$ ")
		if !isCommand {
			if i == 0 {
				r.t.Errorf("%s: a console block must start with a command", at)
			}
			continue
		}
		if strings.HasSuffix(command, `\`) {
			r.t.Errorf("%s: a command must be on one line", at)
		}
		if i > 0 && session[i-1] == "" {
			out = append(out, "")
		}
		out = append(out, line)
		var output []string
		if text := strings.TrimRight(r.shell(at, command), "\n"); text != "" {
			output = strings.Split(text, "\n")
		}
		shown := shownOutput(session[i+1:])
		current, err := excerpt(shown, output)
		if err != nil {
			r.t.Errorf("%s: `%s`: %v\nEdit the block by hand. The whole output is:\n%s",
				at, command, err, strings.Join(output, "\n"))
			current = shown
		}
		out = append(out, current...)
	}
	return out
}

// shownOutput returns the lines before the next command, without empty lines at their end.
func shownOutput(lines []string) []string {
	end := 0
	for i, line := range lines {
		if strings.HasPrefix(line, "$ ") {
			break
		}
		if line != "" {
			end = i + 1
		}
	}
	return lines[:end]
}

// shell runs a command line with sh in the page's folder, and returns what a terminal of 80 columns would show. It
// keeps the exit code as $? for the next command. It fails the test if that code is above 3, or above 1 in README.md.
func (r *pageReader) shell(at, command string) string {
	skipUnlessUnix(r.t)
	c := exec.Command("sh", "-c", fmt.Sprintf("(exit %d); %s", r.exitCode, command))
	c.Dir = r.folder
	c.Env = []string{
		"PATH=" + programFolder(r.t) + string(filepath.ListSeparator) + os.Getenv("PATH"),
		"HOME=" + r.folder,
		"GOCOVERDIR=" + os.Getenv("GOCOVERDIR"), // for .ci/run unreached
		"GIT_CONFIG_NOSYSTEM=1",
		"GIT_AUTHOR_NAME=test", "GIT_AUTHOR_EMAIL=test@example.com",
		"GIT_COMMITTER_NAME=test", "GIT_COMMITTER_EMAIL=test@example.com",
	}
	if redirected := strings.Contains(command, " | ") || strings.Contains(command, " > "); !redirected {
		c.Env = append(c.Env, "TERMINAL=80")
	}
	output, err := c.CombinedOutput()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		r.t.Fatalf("%s: %v", at, err)
	}
	r.exitCode = c.ProcessState.ExitCode()
	const lastOrdinaryCode = 3 // higher ones mean a bug, or a command that does not exist
	if r.exitCode > lastOrdinaryCode || r.page == "README.md" && r.exitCode > 1 {
		r.t.Errorf("%s: `%s` exits with %d\n%s", at, command, r.exitCode, output)
	}
	return string(output)
}

// copyExamples copies the folder of examples, without its pictures, into another folder.
func copyExamples(t *testing.T, folder string) {
	err := fs.WalkDir(os.DirFS(repo), "examples", func(name string, d fs.DirEntry, err error) error {
		copied := filepath.Join(folder, name)
		switch {
		case err != nil:
			return err
		case d.IsDir():
			return os.Mkdir(copied, 0o777)
		case filepath.Base(filepath.Dir(name)) == "pictures":
			return nil
		}
		return os.WriteFile(copied, []byte(read(t, filepath.Join(repo, name))), 0o666)
	})
	if err != nil {
		t.Fatal(err)
	}
}

// TestCommandReference compares the command reference with the help of the commands. UPDATE=1 writes it.
func TestCommandReference(t *testing.T) {
	const file = repo + "/docs/reference/commands.md"
	_, overview, _ := run("--help")
	var b strings.Builder
	b.WriteString("# Commands\n\n<!-- Generated from --help. To update it, run: UPDATE=1 go test ./cmd/internal/integration -run TestCommandReference -->\n\n")
	b.WriteString("This page has the output of `nines --help` and of `nines COMMAND --help` for every command. The flags\n")
	b.WriteString("`--help`, `--max-memory`, `--no-color` and `--timeout` work everywhere, and are listed once, like the\n")
	b.WriteString("[shared flags](#shared-flags). If you omit an optional input model, nines uses the only `*.nines` file in the current folder. See also\n")
	b.WriteString("[file formats](file-formats.md), and [limits and exit codes](limits.md).\n\n")
	fmt.Fprintf(&b, "```text\n%s```\n", overview)
	_, completions, _ := run("__complete", "") // one line for each command, with its name and its description
	commands := regexp.MustCompile(`(?m)^([a-z-]+)\t(.+)$`).FindAllStringSubmatch(completions, -1)
	if len(commands) < 20 {
		t.Fatalf("found only %d commands in\n%s", len(commands), completions)
	}
	b.WriteString("\n| Command | Purpose |\n|---|---|\n")
	for _, command := range commands {
		fmt.Fprintf(&b, "| [`%[1]s`](#nines-%[1]s) | %[2]s |\n", command[1], command[2])
	}
	globalFlag := regexp.MustCompile(`(?m)^  (-h,|   ) --(help|max-memory|no-color|timeout) .*\n( {8,}.*\n)*`)
	const defaultModel = "Without FILE, nines uses the only *.nines file in the current folder.\n\n"
	var helps []string
	for _, command := range commands {
		_, help, _ := run(command[1], "--help")
		helps = append(helps, strings.Replace(globalFlag.ReplaceAllString(help, ""), defaultModel, "", 1))
	}
	shared := sharedFlags(helps)
	b.WriteString("\n## Shared flags\n\n| Flag | Meaning |\n|---|---|\n")
	for _, name := range slices.Sorted(maps.Keys(shared)) {
		fmt.Fprintf(&b, "| `%s` | %s |\n", shared[name].usage, shared[name].meaning)
	}
	for i, command := range commands {
		fmt.Fprintf(&b, "\n## nines %s\n\n%s", command[1], commandSection(helps[i], shared))
	}
	old, _ := os.ReadFile(file)
	compare(t, file, string(old), b.String())
}

// flagEntry matches the lines of one flag in a help text.
var flagEntry = regexp.MustCompile(`(?m)^  ((?:-\w,|   ) (--[a-z-]+)(?: \S+)?)  +(.*\n(?: {8,}.*\n)*)`)

type describedFlag struct{ name, usage, meaning string }

func parseFlagEntry(entry string) describedFlag {
	m := flagEntry.FindStringSubmatch(entry)
	return describedFlag{name: m[2], usage: strings.TrimSpace(m[1]), meaning: strings.Join(strings.Fields(m[3]), " ")}
}

// sharedFlags returns the most common description of each flag, if at least three commands have it. It leaves out
// --format and --all, whose meaning depends on the command.
func sharedFlags(helps []string) map[string]describedFlag {
	shared := map[string]describedFlag{}
	counts := map[describedFlag]int{}
	for _, entry := range flagEntry.FindAllString(strings.Join(helps, ""), -1) {
		f := parseFlagEntry(entry)
		counts[f]++
		if counts[f] >= 3 && counts[f] > counts[shared[f.name]] && f.name != "--format" && f.name != "--all" {
			shared[f.name] = f
		}
	}
	return shared
}

// commandSection returns the help of a command as Markdown, with only the names of the shared flags.
func commandSection(help string, shared map[string]describedFlag) string {
	var names []string
	help = flagEntry.ReplaceAllStringFunc(help, func(entry string) string {
		f := parseFlagEntry(entry)
		if shared[f.name] != f {
			return entry
		}
		names = append(names, "`"+f.name+"`")
		return ""
	})
	onlyHeading := regexp.MustCompile(`^(Flags|Less common flags|Limits):$`)
	sections := slices.DeleteFunc(strings.Split(strings.TrimSpace(help), "\n\n"), onlyHeading.MatchString)
	text := "```text\n" + strings.Join(sections, "\n\n") + "\n```\n"
	if names != nil {
		text += "\n[Shared flags](#shared-flags): " + strings.Join(names, ", ") + "\n"
	}
	return text
}
