package cmd

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/load"
)

// A command that is given no model uses the only model file in the current folder. This file adds that behavior by
// wrapping the functions of the commands, so each command can assume that its model is among the arguments.

// defaultModelHelp is the key of the annotation that describes the default model in a command's help.
const defaultModelHelp = "default-model-help"

// addDefaultModel lets c run without a model argument, by using the only model file in the current folder. A folder
// with no models or several then gives a usage error. It does nothing for commands that read no model, and diff gets
// the default only with --against.
func (p *program) addDefaultModel(c *cobra.Command) {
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
	c.Annotations = map[string]string{defaultModelHelp: about}

	// Cobra calls Args, PreRunE and RunE in this order. Args looks for the default model, and the other two add it to
	// their arguments.
	var found []string // the default model, or nothing if the user named a model
	validate := c.Args
	c.Args = func(c *cobra.Command, args []string) error {
		if !omitted(args) {
			return validate(c, args)
		}
		// Report errors in the other arguments first, with a placeholder for the model.
		if err := validate(c, slices.Concat(args, []string{"model" + load.Extension})); err != nil {
			return err
		}
		found = modelsInFolder()
		if len(found) != 1 {
			return noDefaultModel(c, args, found)
		}
		return nil
	}
	// PreRunE must see the model too, because it keeps --output from overwriting it.
	if prepare := c.PreRunE; prepare != nil {
		c.PreRunE = func(c *cobra.Command, args []string) error { return prepare(c, slices.Concat(args, found)) }
	}
	run := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		if len(found) > 0 && !printsModelName(c) {
			// chart.Clean replaces control characters in the name.
			fmt.Fprintf(p.stderr, "Using %s, the only model in this folder.\n", chart.Clean(found[0]))
		}
		return run(c, slices.Concat(args, found))
	}
}

// modelsInFolder returns the model files in the current folder, sorted by name. It skips hidden files, such as the
// lock files of editors, and does not search subfolders.
func modelsInFolder() []string {
	entries, _ := os.ReadDir(".") // A folder that cannot be listed has no default model.
	var files []string
	for _, entry := range entries {
		name := entry.Name()
		if strings.HasPrefix(name, ".") || !strings.EqualFold(filepath.Ext(name), load.Extension) {
			continue
		}
		if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() {
			files = append(files, name)
		}
	}
	return files
}

// noDefaultModel returns the error for a command without a model in a folder that has no models or several.
func noDefaultModel(c *cobra.Command, args, models []string) error {
	command := strings.Join(append([]string{c.CommandPath()}, args...), " ")
	if against := c.Flag("against"); against != nil {
		command += " --against " + against.Value.String()
	}
	if len(models) == 0 {
		hint := fmt.Sprintf("Run `nines init` to create one, or give its path: `%s FILE`.", command)
		return usageError(hint, "There is no model (*%s file) in this folder.", load.Extension)
	}
	hint := fmt.Sprintf("Name the one you want, such as `%s %s`.", command, models[0])
	if c.Name() == "check" {
		hint = "Name the one you want, or run `nines check .` to check them all."
	}
	const listed = 10 // the most names in the message
	return usageError(hint, "This folder has %d models: %s.", len(models), lists.Join(models, listed))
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
