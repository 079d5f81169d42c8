package help

import (
	"context"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/flagtype"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/input/load"
	"nines/dsl"
)

// addCompletionCommand adds cobra's completion command, changed so that an unknown shell is an error.
func addCompletionCommand(root *cobra.Command) {
	root.SetCompletionCommandGroupID(OtherCommands)
	root.InitDefaultCompletionCmd()
	c, _, err := root.Find([]string{"completion"})
	if err != nil {
		panic(err)
	}
	c.Use = "completion SHELL"
	c.Short = "Print a tab completion script for your shell"
	c.Long = `Print a script that completes commands, flags and service names in your shell.
To see how to install it, add --help after the name of the shell.`
	c.Example = `  source <(nines completion bash)
  nines completion zsh --help`
	c.RunE = func(c *cobra.Command, args []string) error {
		if len(args) == 0 {
			return c.Help()
		}
		return unknownCommand(c, args[0])
	}
}

// addCompletions registers shell completion for the flags of c. If c takes a FILE and does not complete its arguments
// itself, the shell offers model files for them.
func addCompletions(c *cobra.Command) {
	if c.ValidArgsFunction == nil && strings.Contains(c.Use, "FILE") {
		c.ValidArgsFunction = cli.CompleteFile
	}
	c.Flags().VisitAll(func(f *pflag.Flag) { completeFlag(c, f) })
}

// completeFlag registers shell completion for a flag of c. A flag with fixed choices offers those, and --system and
// --scenario offer the names that the model declares. It does nothing for other flags.
func completeFlag(c *cobra.Command, flag *pflag.Flag) {
	words, isChoice := flag.Value.(*flagtype.Choice) // A choice is a flag that accepts only certain words.
	switch {
	case isChoice:
		complete := cobra.FixedCompletions(words.Options, cobra.ShellCompDirectiveNoFileComp)
		c.RegisterFlagCompletionFunc(flag.Name, complete)
	case flag.Name == "system":
		c.RegisterFlagCompletionFunc(flag.Name, completeFromModel(systemNames))
	case flag.Name == "scenario":
		c.RegisterFlagCompletionFunc(flag.Name, completeFromModel(scenarioNames))
	}
}

// completeFromModel returns a completion function that offers the names that namesIn finds in the files of a model.
// The model is the one on the command line, or else the only one in the current folder.
func completeFromModel(namesIn func(files []string) []string) cobra.CompletionFunc {
	return func(c *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
		files := cli.ModelArguments(c, args)
		if len(files) == 0 {
			files = load.ModelsInFolder()
			if len(files) != 1 {
				return nil, cobra.ShellCompDirectiveNoFileComp
			}
		}
		return namesIn(files), cobra.ShellCompDirectiveNoFileComp
	}
}

// scenarioNames returns the scenarios that the first of files declares, or nil if that file cannot be read.
func scenarioNames(files []string) []string {
	text, err := os.ReadFile(files[0])
	if err != nil {
		return nil
	}
	return dsl.Scenarios(files[0], text)
}

// systemNames returns the systems and services of the model in files, or nil if the model cannot be loaded.
func systemNames(files []string) []string {
	emptyStdin := strings.NewReader("") // so that the shell never waits for input
	m, err := load.NewFiles(emptyStdin).Open(context.Background(), files, compiled.Variant{})
	if err != nil || m.System == nil {
		return nil
	}
	return compiled.TargetNames(m.System.Targets)
}
