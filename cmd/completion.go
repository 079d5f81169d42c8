package cmd

import (
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"nines/cmd/internal/lists"
	"nines/dsl"
)

// completeFile offers model files to the shell.
func completeFile(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	return lists.Map(extensions(), func(e string) string { return strings.TrimPrefix(e, ".") }), cobra.ShellCompDirectiveFilterFileExt
}

// completeFlag offers to the shell what a flag may be: one of some words, or what the
// model on the command line declares.
func completeFlag(c *cobra.Command, flag *pflag.Flag) {
	word, isWord := flag.Value.(*choice)
	if !isWord && flag.Name != "system" && flag.Name != "scenario" {
		return
	}
	c.RegisterFlagCompletionFunc(flag.Name, func(c *cobra.Command, files []string, _ string) (values []string, _ cobra.ShellCompDirective) {
		if c.Name() == "export" && len(files) > 0 { // a format comes first
			files = files[1:]
		}
		switch {
		case isWord:
			values = word.options
		case len(files) == 0:
		case flag.Name == "scenario":
			if src, err := os.ReadFile(files[0]); err == nil {
				values = dsl.Scenarios(files[0], src)
			}
		default:
			if sys, _, _ := newProgram(strings.NewReader(""), io.Discard, io.Discard).load(files, &modelFlags{}); sys != nil {
				values = targetNames(sys.Targets)
			}
		}
		return values, cobra.ShellCompDirectiveNoFileComp
	})
}
