//go:build unix

package integration_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/disk"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/cli/flagtype"
	"nines/cmd/internal/commands"
	"nines/model/modeltest"
)

const guardedModel = `use "used.nines" as lib
param db-fails   =   30d
param db-repair = 1h
component db { fails every db-fails repair db-repair }
service shop { needs db, lib.dns }
`

// guardedFiles are the inputs of writers. The test adds those that nines must generate.
var guardedFiles = map[string]string{
	"shop.nines":   guardedModel,
	"typo.nines":   strings.Replace(guardedModel, "service", "servce", 1),
	"used.nines":   "component dns { fails every 1y repair 1m }\n",
	"other.nines":  "service mail { fails every 1y repair 1h }\n",
	"log.csv":      "component,start,duration\ndb,2025-02-01 10:00,30m\ndb,2025-05-01 10:00,50m\ndb,2025-09-01 10:00,20m\n",
	"fan.csv":      "hours,state\n100,failed\n200,running\n",
	"compose.yaml": "services:\n  web: { image: web }\n",
	"main.tf":      `resource "aws_db_instance" "orders" { multi_az = true }`,
	"tree.dft":     `toplevel "T"; "T" or "A" "B"; "A" lambda=0.1; "B" lambda=0.1;`,
	"figures.csv":  "key,value,what,use\nour.node,30d,a node,component n { fails every value }\n",
}

// A writer is one way to make nines write a file.
type writer struct {
	line       string // OUT stands for the file
	reads      string // its inputs, separated by spaces
	edits      string // the input that it changes in place, if the line has no OUT
	replaces   cli.Replaceable
	isProgress bool // the file is saved during the work, and is complete at any time
}

const bothModels = "shop.nines used.nines"

var writers = []writer{
	{line: "init OUT", replaces: cli.NoFile},
	{line: "eval shop.nines --output OUT", reads: bothModels},
	{line: "explain shop.nines --output OUT", reads: bothModels},
	{line: "improve shop.nines --to 99.9% --output OUT", reads: bothModels},
	{line: "improve shop.nines --to 99.9% --write OUT", reads: bothModels, replaces: cli.AnyFile},
	{line: "improve shop.nines --to 99.9% --plot OUT", reads: bothModels},
	{line: "check shop.nines --output OUT", reads: bothModels},
	{line: "check shop.nines --output junit:OUT", reads: bothModels},
	{line: "check typo.nines --fix", edits: "typo.nines"},
	{line: "import compose . --output OUT", reads: "compose.yaml", replaces: cli.NoFile},
	{line: "import terraform . --output OUT", reads: "main.tf", replaces: cli.NoFile},
	{line: "import terraform . --update cloud.nines --output OUT", reads: "main.tf", replaces: cli.AnyFile},
	{line: "import galileo tree.dft --output OUT", reads: "tree.dft", replaces: cli.AnyFile},
	{line: "import compose . --update shop.nines", edits: "shop.nines"},
	{line: "known --output OUT", reads: "figures.csv", replaces: cli.AnyFile},
	{line: "fit log.csv --output OUT", reads: "log.csv", replaces: cli.OwnModel},
	{line: "fit log.csv --update shop.nines --output OUT", reads: "log.csv used.nines", replaces: cli.OwnModel},
	{line: "fit log.csv --update shop.nines --output ./shop.nines", edits: "shop.nines"},
	{line: "fit log.csv --update shop.nines", edits: "shop.nines"},
	{line: "fit fan.csv --plot OUT", reads: "fan.csv"},
	{line: "replay shop.nines log.csv --runs 2 --output OUT", reads: bothModels + " log.csv"},
	{line: "replay shop.nines log.csv --runs 2 --chart OUT", reads: bothModels + " log.csv"},
	{line: "diff other.nines shop.nines --output OUT", reads: bothModels + " other.nines"},
	{line: "sweep shop.nines --vary db-repair=1h,2h --output OUT", reads: bothModels},
	{line: "sweep shop.nines --vary db-repair=1h,2h --plot OUT", reads: bothModels},
	{line: "simulate shop.nines --runs 20 --output OUT", reads: bothModels},
	{line: "simulate shop.nines --story --trace OUT", reads: bothModels},
	{line: "simulate shop.nines --runs 20 --shard 1/2 --output OUT", reads: bothModels},
	{line: "simulate shop.nines --runs 20 --checkpoint OUT", reads: bothModels, isProgress: true},
	{line: "merge shop.part --output OUT", reads: bothModels + " shop.part"},
	{line: "report shop.nines --output OUT", reads: bothModels},
	{line: "plot shop.nines --output OUT", reads: bothModels},
	{line: "graph shop.nines --output OUT", reads: bothModels},
	{line: "render result.json --output OUT", reads: "result.json"},
	{line: "export openpsa shop.nines --output OUT", reads: bothModels},
	{line: "fmt shop.nines --write", edits: "shop.nines"},
	{line: "nines 99% --output OUT"},
}

const (
	outFile     = "out.svg" // The extension suits the commands that draw.
	earlierText = "An earlier result.\n"
)

// target returns the file that w changes. If that is not an input, it creates the file.
func (w writer) target(t *testing.T) string {
	if w.edits != "" {
		return w.edits
	}
	writeTestFile(t, outFile, earlierText)
	return outFile
}

// atWrite is a context that calls a function when the command begins to write, and from then on has its error.
type atWrite struct {
	context.Context
	p       *cli.Program
	happens func() error
	mutex   sync.Mutex
	err     error
}

func (c *atWrite) Err() error {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.p.Writing.TryLock() {
		c.p.Writing.Unlock()
	} else {
		c.err = c.happens()
	}
	return c.err
}

// expect runs w, and checks its exit code and its message. meanwhile may be nil; see atWrite.
func (w writer) expect(t *testing.T, wantCode int, wantMessage string, meanwhile func() error) {
	t.Helper()
	var stderr bytes.Buffer
	p := cli.NewProgram(nil, io.Discard, &stderr)
	root := commands.Root(p)
	start := root.PersistentPreRunE
	root.PersistentPreRunE = func(c *cobra.Command, args []string) error {
		err := start(c, args)
		if meanwhile != nil {
			p.Ctx = &atWrite{Context: p.Ctx, p: p, happens: sync.OnceValue(meanwhile)}
		}
		return err
	}
	root.SetArgs(strings.Fields(strings.ReplaceAll(w.line, "OUT", outFile)))
	code := p.Run(root.Execute)
	if code != wantCode || !regexp.MustCompile(wantMessage).Match(stderr.Bytes()) {
		t.Errorf("exit %d, want %d and %q:\n%s", code, wantCode, wantMessage, &stderr)
	}
}

var guards = map[string]func(t *testing.T, w writer){
	"an input stays": func(t *testing.T, w writer) {
		for input := range strings.FieldsSeq(w.reads) {
			before := contentOf(t, input)
			must(t, os.Symlink(input, outFile))
			w.expect(t, exit.CodeInvalid, "would overwrite|already exists", nil)
			wantContent(t, input, before)
			must(t, os.Remove(outFile))
		}
	},
	"another model stays": func(t *testing.T, w writer) {
		if w.edits != "" {
			return
		}
		const namesake = "component vm { fails every 1y repair 1h }\nservice shop { needs vm }\n"
		writeTestFile(t, "mine.nines", namesake)
		must(t, os.Symlink("mine.nines", outFile))
		if w.replaces == cli.AnyFile {
			w.expect(t, exit.CodeOK, "is in mine.nines.bak", nil)
			wantContent(t, "mine.nines.bak", namesake)
			return
		}
		w.expect(t, exit.CodeInvalid, "overwrite a model|already exists", nil)
		wantContent(t, "mine.nines", namesake)
	},
	"a model with another extension gets a backup": func(t *testing.T, w writer) {
		if w.edits != "" || w.replaces == cli.NoFile || w.replaces == cli.OwnModel {
			return
		}
		writeTestFile(t, outFile, guardedModel)
		for range 3 {
			w.expect(t, exit.CodeOK, "", nil)
		}
		wantContent(t, outFile+".bak", guardedModel)
		if disk.HasContent(outFile + "-2.bak") {
			t.Error("the backups pile up")
		}
	},
	"a model that is saved meanwhile stays": func(t *testing.T, w writer) {
		file := w.edits
		if w.replaces == cli.NoFile || w.replaces == cli.OwnModel {
			file = outFile
		}
		if file == "" {
			return
		}
		saved := guardedFiles["other.nines"]
		w.expect(t, exit.CodeInvalid, "changed after|already exists|overwrite a model", func() error {
			return os.WriteFile(file, []byte(saved), 0o666)
		})
		wantContent(t, file, saved)
	},
	"a log grows": func(t *testing.T, w writer) {
		if w.edits != "" {
			return
		}
		writeTestFile(t, "log", earlierText)
		log, err := os.OpenFile("log", os.O_WRONLY|os.O_APPEND, 0)
		must(t, err)
		defer log.Close()
		must(t, os.Symlink(fmt.Sprint("/dev/fd/", log.Fd()), outFile))
		w.expect(t, exit.CodeOK, "", nil)
		if added, kept := strings.CutPrefix(contentOf(t, "log"), earlierText); !kept || added == "" {
			t.Errorf("kept the log: %v, added %.80q", kept, added)
		}
	},
	"the mode and the owner stay": func(t *testing.T, w writer) {
		if w.replaces == cli.NoFile {
			return
		}
		file := w.target(t)
		if os.Geteuid() == 0 {
			must(t, os.Chown(file, 1234, 5678))
		}
		must(t, os.Chmod(file, 0o664))
		describe := func() string {
			info, err := os.Stat(file)
			must(t, err)
			owner := info.Sys().(*syscall.Stat_t)
			return fmt.Sprint(info.Mode(), owner.Uid, owner.Gid)
		}
		want := describe()
		before := contentOf(t, file)
		w.expect(t, exit.CodeOK, "", nil)
		if got := describe(); got != want || contentOf(t, file) == before {
			t.Errorf("got %s, want %s and a new content", got, want)
		}
	},
	"a signal":  func(t *testing.T, w writer) { w.expectStop(t, context.Canceled, exit.CodeInterrupted) },
	"a timeout": func(t *testing.T, w writer) { w.expectStop(t, context.DeadlineExceeded, exit.CodeUndecided) },
}

// expectStop stops w at the last moment, when the command itself no longer notices.
func (w writer) expectStop(t *testing.T, reason error, code int) {
	stop := func() error { return reason }
	switch {
	case w.replaces == cli.NoFile:
		w.expect(t, code, "", stop)
	case strings.HasPrefix(w.line, "check ") && w.edits == "" && code != exit.CodeInterrupted: // It has all its verdicts.
		file := w.target(t)
		w.expect(t, exit.CodeOK, "time ran out", stop)
		if contentOf(t, file) == earlierText {
			t.Error("the earlier result is still there")
		}
	case w.isProgress:
		w.target(t)
		w.expect(t, code, "", stop)
		writer{line: w.line + " --resume OUT"}.expect(t, exit.CodeOK, "^$", nil)
	default:
		file := w.target(t)
		before := contentOf(t, file)
		w.expect(t, code, "", stop)
		wantContent(t, file, before)
		if got := disk.HasContent(file + ".partial"); got != (w.edits == "") {
			t.Errorf("there is a partial file: %v", got)
		}
	}
}

// TestWriteGuards runs every command that writes against every guard.
func TestWriteGuards(t *testing.T) {
	inputs := t.TempDir()
	t.Chdir(inputs)
	for name, text := range guardedFiles {
		writeTestFile(t, name, text)
	}
	for _, line := range []string{
		"eval shop.nines --format json -o result.json",
		"simulate shop.nines --runs 20 --shard 1/1 -o shop.part",
		"import terraform . -o cloud.nines",
	} {
		writer{line: line}.expect(t, exit.CodeOK, "", nil)
	}
	for _, w := range writers {
		for name, guard := range guards {
			t.Run(w.line+": "+name, func(t *testing.T) {
				if !strings.HasPrefix(w.line, "check ") { // This command both writes and edits files.
					modeltest.SkipUnlessLong(t)
				}
				t.Chdir(t.TempDir())
				must(t, os.CopyFS(".", os.DirFS(inputs)))
				guard(t, w)
			})
		}
	}
}

// TestWritesAreDeclared checks that each command declares its flags to PlanWrites, which finds a missing folder before
// any input is read.
func TestWritesAreDeclared(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, w := range writers {
		if hasFlag := strings.Contains(w.line, " --"); !hasFlag || w.edits != "" {
			continue
		}
		t.Run(w.line, func(t *testing.T) {
			w.line = strings.Replace(w.line, "OUT", "missing/OUT", 1)
			w.expect(t, exit.CodeInvalid, "the folder missing does not exist", nil)
		})
	}
}

// TestInputsAreDeclared checks that each flag of cli.DeclareInput gives its file to PlanWrites, which refuses to
// replace it before any input is read.
func TestInputsAreDeclared(t *testing.T) {
	for _, c := range commands.Root(cli.NewProgram(nil, io.Discard, io.Discard)).Commands() {
		c.Flags().VisitAll(func(flag *pflag.Flag) {
			if _, isInput := flag.Annotations["input"]; !isInput {
				return
			}
			must(t, flag.Value.Set("input.txt"))
			if got := flagtype.Values(c.Flags(), flag.Name); !slices.Contains(got, "input.txt") {
				t.Errorf("`%s --%s input.txt` declares the inputs %q", c.Name(), flag.Name, got)
			}
		})
	}
}

// TestWritersAreListed keeps a new command or flag from avoiding the guards or their test.
func TestWritersAreListed(t *testing.T) {
	for _, c := range commands.Root(cli.NewProgram(nil, io.Discard, io.Discard)).Commands() {
		c.Flags().VisitAll(func(flag *pflag.Flag) {
			_, isInput := flag.Annotations["input"] // set by cli.DeclareInput
			if value, _ := pflag.UnquoteUsage(flag); value != "FILE" || isInput {
				return
			}
			uses := func(w writer) bool {
				words := strings.Fields(w.line)
				return words[0] == c.Name() && slices.Contains(words, "--"+flag.Name)
			}
			if !slices.ContainsFunc(writers, uses) {
				t.Errorf("add `%s --%s` to writers and to its PlanWrites, or call cli.DeclareInput", c.Name(), flag.Name)
			}
		})
	}
	writes := regexp.MustCompile(
		`\b(os\.(WriteFile|Create|OpenFile|Rename|Remove|Truncate)\w*|ReplaceFile|AppendToStream|CreateNumbered)\(`)
	guardFiles := []string{
		"cmd/internal/cli/disk/disk.go", "cmd/internal/cli/output_guard.go", "cmd/internal/cli/output_backup.go",
	}
	notInProgram := []string{
		"cmd/page/main.go", // writes the static site
		"cmd/internal/output/report/reporttest/reporttest.go", // updates the expected output of tests
	}
	for _, file := range codeBelow(t, "cmd") {
		if slices.Contains(notInProgram, file) {
			continue
		}
		if call := writes.FindString(read(t, repo+"/"+file)); call != "" && !slices.Contains(guardFiles, file) {
			t.Errorf("%s calls %s), but must use Program.Write or Program.Edit", file, call)
		}
	}
}
