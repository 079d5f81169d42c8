package cmd

import (
	"bytes"
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/report"
)

// help writes what a command is for and how it is used, in 80 columns.
func help(c *cobra.Command, _ []string) {
	var b strings.Builder
	use := c.UseLine()
	if !c.Runnable() {
		use = c.CommandPath() + " COMMAND [flags]"
	}
	fmt.Fprintf(&b, "%s\n\n  %s\n", cmp.Or(c.Long, c.Short), use)
	if c.Example != "" {
		fmt.Fprintf(&b, "\nExamples:\n%s\n", c.Example)
	}
	if c.HasAvailableSubCommands() {
		b.WriteString("\nCommands:\n")
		for _, sub := range c.Commands() {
			if sub.IsAvailableCommand() || sub.Name() == "help" {
				fmt.Fprintf(&b, "  %-*s  %s\n", sub.NamePadding(), sub.Name(), sub.Short)
			}
		}
	}
	const slack = 5 // pflag leaves so much free at the end of a line
	fmt.Fprintf(&b, "\nFlags:\n%s\n", strings.TrimSuffix(c.Flags().FlagUsagesWrapped(report.DefaultWidth+slack), "\n"))
	fmt.Fprint(c.OutOrStdout(), b.String())
}

// manual returns the page for man, with the help of every command.
func manual(root *cobra.Command) []byte {
	var b bytes.Buffer
	plain := strings.NewReplacer(`\`, `\e`, "-", `\-`, "\n.", "\n\\&.", "\n'", "\n\\&'")
	fmt.Fprintf(&b, ".TH NINES 1\n.SH NAME\nnines \\- %s\n.SH DESCRIPTION\n%s\n", plain.Replace(root.Short), plain.Replace(root.Long))
	for _, c := range root.Commands() {
		if !c.IsAvailableCommand() {
			continue
		}
		var text strings.Builder
		c.SetOut(&text)
		help(c, nil)
		fmt.Fprintf(&b, ".SH %s\n.nf\n%s.fi\n", strings.ToUpper(c.CommandPath()), plain.Replace(text.String()))
	}
	return b.Bytes()
}
