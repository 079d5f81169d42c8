// Package commands lists the commands of nines, and runs the one that a command line names.
//
// Each package below it holds one group of commands. A command reads its flags, calls package analyze or present,
// writes the result and picks the exit code. No group imports another. The code that they share is in package cli.
package commands

import (
	"context"
	"io"
	"runtime"
	"sync"

	"github.com/spf13/cobra"

	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/build"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/cli/flagtype"
	"nines/cmd/internal/commands/compare"
	"nines/cmd/internal/commands/core"
	"nines/cmd/internal/commands/help"
	"nines/cmd/internal/commands/ingest"
	"nines/cmd/internal/commands/publish"
	"nines/cmd/internal/commands/simulate"
	"nines/cmd/internal/commands/tools"
)

// ballast returns the allocation of ballastSize bytes. Only the first call makes it.
var ballast = sync.OnceValue(func() []byte { return make([]byte, cli.BallastSize) })

// Run runs nines and returns its exit code. args does not include the program name. Canceling ctx interrupts the command.
func Run(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	defer runtime.KeepAlive(ballast())
	out := &cli.StandardOutput{Writer: stdout}
	p := cli.NewProgram(stdin, out, stderr)
	p.Ctx = ctx
	defer func() { p.ReleaseContext() }() // a closure, because startLimits replaces the function later
	root := Root(p)
	root.SetArgs(joinStoryValue(args))
	err := p.RunGuarded(func() error {
		called, err := root.ExecuteC()
		if out.Failed != nil {
			return out.Failed
		}
		return p.Ending(help.ExplainCobraError(called, err))
	})
	p.EndProgressLine()
	if err == nil {
		return exit.OK
	}
	return p.PrintError(ingest.WithoutCredentials(p, err))
}

// joinStoryValue returns a copy of args in which "--story worst" has become "--story=worst". The value of that flag is
// optional, so the flag parser would otherwise take it for an argument.
//
// The result is never nil, because cobra reads os.Args if it is given nil.
func joinStoryValue(args []string) []string {
	joined := []string{}
	for _, arg := range args {
		last := len(joined) - 1
		followsStoryFlag := last >= 0 && joined[last] == "--story"
		if followsStoryFlag && (arg == simulate.StoryFirst || arg == simulate.StoryWorst) {
			joined[last] += "=" + arg
		} else {
			joined = append(joined, arg)
		}
	}
	return joined
}

const rootHelp = `nines predicts the availability of a distributed system. You describe its
components, how often they fail and what depends on what in a small model file.
nines calculates the uptime, the time to failure and the causes of downtime,
analytically (eval) or by Monte Carlo simulation (simulate).`

// Root returns the top-level command with all its subcommands.
func Root(p *cli.Program) *cobra.Command {
	root := &cobra.Command{
		Use:     "nines",
		Short:   "Predict the availability of a distributed system",
		Long:    rootHelp,
		Version: build.Version(),
		PersistentPreRunE: func(c *cobra.Command, args []string) error {
			p.StartLimits()
			p.WarnAboutOutput(c)
			if err := flagtype.RejectNegativeFlags(c); err != nil {
				return err
			}
			return p.PlanWrites(c, args)
		},
		SilenceErrors: true,
		SilenceUsage:  true,
	}
	root.SetIn(p.Stdin)
	root.SetOut(p.Stdout)
	root.SetErr(p.Stderr)
	flags := root.PersistentFlags()
	flags.BoolP("help", "h", false, "show this help")
	flags.BoolVar(&p.NoColor, "no-color", false, "turn off colored output")
	flags.Var(&p.Timeout, "timeout", "stop after `DURATION`, such as 30s")
	flags.Func("max-memory", "stop if memory use exceeds `SIZE`, such as 1GiB", p.MaxMemory.Set)
	root.Flags().BoolP("version", "v", false, "print the version")
	root.SetFlagErrorFunc(help.FlagFailure)
	root.SetHelpFunc(help.Help)

	addGroup(root, help.CoreCommands,
		core.InitCommand(p), core.EvalCommand(p), core.ExplainCommand(p), core.ImproveCommand(p), core.CheckCommand(p), core.WatchCommand(p))
	addGroup(root, "Import a system", ingest.ImportCommand(p))
	addGroup(root, "Get and check failure rates", ingest.KnownCommand(p), ingest.FitCommand(p), ingest.ReplayCommand(p))
	addGroup(root, "Compare designs", compare.DiffCommand(p), compare.SweepCommand(p))
	addGroup(root, "Run simulations", simulate.SimulateCommand(p), simulate.MergeCommand(p))
	addGroup(root, "Share results",
		publish.ReportCommand(p), publish.PlotCommand(p), publish.GraphCommand(p), publish.RenderCommand(p), publish.ExportCommand(p))
	addGroup(root, "Edit models", tools.FmtCommand(p), help.ExplainCodeCommand(p), tools.LSPCommand(p))
	addGroup(root, help.OtherCommands, tools.NinesCommand(p), tools.VersionCommand(p))
	root.AddCommand(help.ManualCommand(p))
	for _, c := range root.Commands() {
		addDefaultModel(p, c)
		help.AddCompletions(c)
	}
	root.SetHelpCommand(help.HelpCommand())
	help.AddCompletionCommand(root)
	return root
}

// The help lists commands in the order in which they are added, which is the order in which a new user needs them.
func init() { cobra.EnableCommandSorting = false }

// addGroup adds commands to root under a heading in the help.
func addGroup(root *cobra.Command, title string, commands ...*cobra.Command) {
	root.AddGroup(&cobra.Group{ID: title, Title: title})
	for _, c := range commands {
		c.GroupID = title
		root.AddCommand(c)
	}
}
