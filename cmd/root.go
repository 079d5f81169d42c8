// Package cmd is the command line: a file for each command, what they share beside
// them. Results go to standard output, progress and diagnostics to standard
// error.
package cmd

import (
	"context"
	"fmt"
	"io"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"nines/dsl"
	"nines/model"
)

// program is one run of nines.
type program struct {
	stdin          io.Reader
	stdout, stderr io.Writer
	noColor        bool
	sources        map[string][]byte // texts of the files read, for diagnostics
	gzipped        map[string]bool   // files that gzip has made smaller
	lineEndings    map[string]string // of each file, if they are not \n
	parsed         map[string]*dsl.Source
	importNotes    map[string][]model.Diagnostic // what draft.Unknown says of each that is parsed
	revisions      map[string]string             // of files read from git, named REVISION:FILE
	allowedFolders map[string]string             // for each used model, the folder that its own uses must stay in

	timeout      duration
	maxMemory    memory
	ctx          context.Context // of the command
	end          func()          // frees what ctx takes
	abandoned    context.Context // ends when a command does not stop in time, or takes too much memory
	abandon      context.CancelCauseFunc
	writing      sync.Mutex // held while a result is written
	progressLine atomic.Pointer[progress]
}

func newProgram(stdin io.Reader, stdout, stderr io.Writer) *program {
	p := &program{
		stdin: stdin, stdout: stdout, stderr: stderr, sources: map[string][]byte{}, gzipped: map[string]bool{}, lineEndings: map[string]string{}, parsed: map[string]*dsl.Source{}, importNotes: map[string][]model.Diagnostic{}, revisions: map[string]string{}, allowedFolders: map[string]string{},
		ctx: context.Background(), end: func() {},
	}
	p.abandoned, p.abandon = context.WithCancelCause(p.ctx)
	return p
}

// ballastSize is the size of an allocation that is never touched and so takes no memory. It raises the collector's next
// goal, so that small models never collect garbage, which saves a fifth of the time.
const ballastSize = 64 << 20

var ballast = sync.OnceValue(func() []byte { return make([]byte, ballastSize) })

// Run returns the whole program; args leave out its name. It returns the exit code.
func Run(args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	defer runtime.KeepAlive(ballast())
	out := &standardOutput{Writer: stdout}
	p := newProgram(stdin, out, stderr)
	defer func() { p.end() }()
	root := p.root()
	args = append([]string{}, args...)   // nil would mean os.Args
	for i := len(args) - 1; i > 0; i-- { // the value of --story may follow after a space, though it may be left out
		if args[i-1] == "--story" && (args[i] == "first" || args[i] == "worst") {
			args = slices.Replace(args, i-1, i+1, args[i-1]+"="+args[i])
		}
	}
	root.SetArgs(args)
	err := p.runGuarded(func() error {
		called, err := root.ExecuteC()
		switch {
		case out.failed != nil:
			return out.failed
		case err != nil && strings.HasPrefix(err.Error(), `unknown command "`): // cobra's, not ours
			return unknownCommand(called, err)
		}
		return err
	})
	p.progressLine.Load().end()
	if err == nil {
		return 0
	}
	return p.printError(err)
}

func (p *program) root() *cobra.Command {
	root := &cobra.Command{
		Use:   "nines",
		Short: "Availability of distributed systems, from a description of their parts",
		Long: `nines computes the availability of distributed systems from a description of
their parts: how each fails and is repaired, and what needs what.`,
		Example: `  nines eval shop.nines
  nines simulate shop.nines --until 1%
  nines nines 99.95%`,
		Version: version(),
		PersistentPreRunE: func(c *cobra.Command, _ []string) (err error) {
			c.Flags().Visit(func(f *pflag.Flag) {
				if f.Value.Type() == "int" && strings.HasPrefix(f.Value.String(), "-") {
					err = usageError("leave the flag out for the default", "--%s expects a number above zero, or 0", f.Name)
				}
			})
			p.startLimits()
			return err
		},
		SilenceErrors: true,
		SilenceUsage:  true,
	}
	root.SetIn(p.stdin)
	root.SetOut(p.stdout)
	root.SetErr(p.stderr)
	flags := root.PersistentFlags()
	flags.BoolVar(&p.noColor, "no-color", false, "no colours, on a terminal either")
	flags.Var(&p.timeout, "timeout", "give up after the time `T`")
	flags.Func("max-memory", "give up where it takes more than `SIZE`, as in 1GiB", p.maxMemory.Set)
	root.SetFlagErrorFunc(flagFailure)
	root.SetHelpFunc(help)
	root.SetHelpCommand(&cobra.Command{ // cobra's, with an error for a command that does not exist
		Use:   "help [COMMAND]",
		Short: "Explain a command",
		RunE: func(c *cobra.Command, args []string) error {
			about, _, err := c.Root().Find(args)
			if err != nil {
				return unknownCommand(c.Root(), err)
			}
			about.InitDefaultHelpFlag()
			return about.Help()
		},
	})
	root.AddCommand(
		p.evalCommand(), p.simulateCommand(), p.mergeCommand(), p.explainCommand(), p.improveCommand(), p.sweepCommand(), p.plotCommand(), p.graphCommand(),
		p.checkCommand(), p.diffCommand(), p.reportCommand(), p.renderCommand(), p.explainCodeCommand(), p.fmtCommand(), p.lspCommand(), p.initCommand(), p.watchCommand(), p.importCommand(),
		p.exportCommand(), p.knownCommand(), p.fitCommand(), p.ninesCommand(), &cobra.Command{
			Use:   "version",
			Short: "Print the version",
			Args:  noArguments,
			Run: func(*cobra.Command, []string) {
				fmt.Fprintf(p.stdout, "nines %s\n%s %s/%s\n", version(), runtime.Version(), runtime.GOOS, runtime.GOARCH)
			},
		},
	)
	root.AddCommand(&cobra.Command{
		Use:    "manual",
		Short:  "The manual page, for packages",
		Hidden: true,
		RunE:   func(*cobra.Command, []string) error { return p.write(stdio, manual(root)) },
	})
	for _, c := range root.Commands() {
		if c.ValidArgsFunction == nil && strings.Contains(c.Use, "FILE") {
			c.ValidArgsFunction = completeFile
		}
		c.Flags().VisitAll(func(f *pflag.Flag) { completeFlag(c, f) })
	}
	root.InitDefaultCompletionCmd()
	completion, _, err := root.Find([]string{"completion"})
	if err != nil {
		panic(err)
	}
	completion.Short, completion.Long = "Completions for bash, zsh, fish or powershell", ""
	completion.RunE = func(c *cobra.Command, args []string) error { // an unknown shell is an error, not a help page
		if len(args) == 0 {
			return c.Help()
		}
		return unknownCommand(c, fmt.Errorf("unknown command %q", args[0]))
	}
	return root
}

// version returns the one that Go stamped into the binary.
func version() string {
	info, ok := debug.ReadBuildInfo()
	if !ok || info.Main.Version == "" {
		return "(devel)"
	}
	return info.Main.Version
}
