// Package commands lists the commands of nines, and runs the one that a command line names.
//
// Each package below it holds one group of commands. A command reads its flags, calls package analyze or present,
// writes the result and picks the exit code. No group imports another. The code that they share is in package cli.
package commands

import (
	"context"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/build"
	"nines/cmd/internal/commands/compare"
	"nines/cmd/internal/commands/core"
	"nines/cmd/internal/commands/help"
	"nines/cmd/internal/commands/ingest"
	"nines/cmd/internal/commands/publish"
	"nines/cmd/internal/commands/simulate"
	"nines/cmd/internal/commands/tools"
)

// Run runs nines and returns its exit code. args does not include the program name. Canceling ctx interrupts the
// command.
func Run(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	p := cli.NewProgram(stdin, stdout, stderr)
	p.Ctx = ctx
	root := Root(p)
	root.SetArgs(simulate.JoinStoryValue(args))
	return p.Run(func() error { return help.ExplainCobraError(root.ExecuteC()) })
}

const rootHelp = `nines predicts the availability of a distributed system. You describe its
components, how often they fail and what depends on what in a small model file.
nines calculates the uptime, the time to failure and the causes of downtime,
analytically (eval) or by Monte Carlo simulation (simulate).`

// takeFileLists are the commands that accept several files, such as those of one fault tree. The commands that also
// search folders expand patterns as they search.
var takeFileLists = []string{"eval", "explain", "sweep", "simulate", "merge", "report", "plot", "graph", "export"}

// Root returns the top-level command with all its subcommands.
func Root(p *cli.Program) *cobra.Command {
	root := &cobra.Command{
		Use:               "nines",
		Short:             "Predict the availability of a distributed system",
		Long:              rootHelp,
		Version:           build.Version(),
		PersistentPreRunE: p.Start,
		SilenceErrors:     true,
		SilenceUsage:      true,
	}
	p.Bind(root)
	root.Flags().BoolP("version", "v", false, "print the version")

	addGroup(root, help.CoreCommands,
		core.InitCommand(p), core.EvalCommand(p), core.ExplainCommand(p),
		core.ImproveCommand(p), core.CheckCommand(p), core.WatchCommand(p))
	addGroup(root, "Import a system", ingest.ImportCommand(p))
	addGroup(root, "Get and check failure rates", ingest.KnownCommand(p), ingest.FitCommand(p), ingest.ReplayCommand(p))
	addGroup(root, "Compare designs", compare.DiffCommand(p), compare.SweepCommand(p))
	addGroup(root, "Run simulations", simulate.Command(p), simulate.MergeCommand(p))
	addGroup(root, "Share results",
		publish.ReportCommand(p), publish.PlotCommand(p), publish.GraphCommand(p),
		publish.RenderCommand(p), publish.ExportCommand(p))
	addGroup(root, "Edit models", tools.FmtCommand(p), help.ExplainCodeCommand(p), tools.LSPCommand(p))
	addGroup(root, help.OtherCommands, tools.NinesCommand(p), tools.VersionCommand(p))
	for _, c := range root.Commands() {
		if slices.Contains(takeFileLists, c.Name()) {
			cli.ExpandPatterns(c)
		}
	}
	help.Install(p, root)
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
