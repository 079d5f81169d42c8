package commands

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/commands/help"
	"nines/cmd/internal/input/load"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/safe"
)

// addDefaultModel lets c run without a model argument, by using the only model file in the current folder. A folder
// with no models or several then gives a usage error. It does nothing for commands that read no model, and diff gets
// the default only with --against.
func addDefaultModel(p *cli.Program, c *cobra.Command) {
	var omitted func(args []string) bool // reports whether the model is missing from args
	about := "Without FILE, nines uses the only *.nines file in the current folder."
	switch c.Name() {
	case "check", "eval", "explain", "fmt", "graph", "improve", "plot", "report", "simulate", "sweep", "watch":
		omitted = func(args []string) bool { return len(args) == 0 }
	case "export": // The first argument is the format.
		omitted = func(args []string) bool { return len(args) == 1 }
	case "diff":
		omitted = func(args []string) bool { return len(args) == 0 && c.Flag("against").Value.String() != "" }
		about = "With --against and no file, nines uses the only *.nines file in the current\nfolder."
	default:
		return
	}
	// Mark FILE as optional in the usage line.
	c.Use = strings.NewReplacer(" FILE...", " [FILE...]", " FILE", " [FILE]").Replace(c.Use)
	c.Annotations = map[string]string{help.DefaultModelHelp: about}

	d := &defaultModel{stderr: p.Stderr, omitted: omitted, ownArgs: c.Args, ownRun: c.RunE}
	c.Args = d.checkArgs
	c.RunE = d.run
}

// A defaultModel wraps the functions Args and RunE of one command, which cobra calls in this order. The first
// wrapper looks for the default model, and the second adds it to the arguments.
type defaultModel struct {
	stderr  io.Writer
	omitted func(args []string) bool // reports whether the model is missing from args

	// The command's own functions.
	ownArgs cobra.PositionalArgs
	ownRun  func(c *cobra.Command, args []string) error

	found []string // the default model, or nothing if the user named a model
}

// checkArgs validates the arguments. If they name no model, it sets d.found, and returns an error unless the current
// folder has exactly one model.
func (d *defaultModel) checkArgs(c *cobra.Command, args []string) error {
	if !d.omitted(args) {
		return d.ownArgs(c, args)
	}
	// Report errors in the other arguments first, with a placeholder for the model.
	if err := d.ownArgs(c, slices.Concat(args, []string{"model" + load.Extension})); err != nil {
		return err
	}
	d.found = help.ModelsInFolder()
	if len(d.found) != 1 {
		return noDefaultModel(c, args, d.found)
	}
	return nil
}

// run calls the command's RunE with the default model added. It first tells the user the name of that model, unless
// the command prints the name anyway.
func (d *defaultModel) run(c *cobra.Command, args []string) error {
	if len(d.found) > 0 && !printsModelName(c) {
		name := safe.Text(d.found[0]) // without control characters
		fmt.Fprintf(d.stderr, "Using %s, the only model in this folder.\n", name)
	}
	return d.ownRun(c, slices.Concat(args, d.found))
}

// noDefaultModel returns the error to show when the current folder does not have exactly one model.
func noDefaultModel(c *cobra.Command, args, models []string) error {
	command := strings.Join(append([]string{c.CommandPath()}, args...), " ")
	if against := c.Flag("against"); against != nil {
		command += " --against " + against.Value.String()
	}
	if len(models) == 0 {
		hint := fmt.Sprintf("Run `nines init` to create one, or give its path: `%s FILE`.", command)
		return exit.Usage(hint, "There is no model (*%s file) in this folder.", load.Extension)
	}
	hint := fmt.Sprintf("Name the one you want, such as `%s %s`.", command, models[0])
	if c.Name() == "check" {
		hint = "Name the one you want, or run `nines check .` to check them all."
	}
	const listed = 10 // the most names in the message
	return exit.Usage(hint, "This folder has %d models: %s.", len(models), lists.Join(models, listed))
}

// printsModelName reports whether c is about to print a text or JSON report to standard output. Those reports start
// with the name of the model file.
func printsModelName(c *cobra.Command) bool {
	format := c.Flag("format")
	if format == nil || c.Flags().Changed("output") {
		return false
	}
	return format.Value.String() == "text" || format.Value.String() == "json"
}
