package cmd

import (
	"bytes"
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/output/report"
)

// helpCommand replaces cobra's help command with one that fails for an unknown command.
func helpCommand() *cobra.Command {
	return &cobra.Command{
		Use:     "help [COMMAND]",
		Short:   "Show the help for a command",
		GroupID: otherCommands,
		RunE: func(c *cobra.Command, args []string) error {
			topic, _, err := c.Root().Find(args)
			if err != nil {
				return explainCobraError(c.Root(), err)
			}
			return topic.Help()
		},
	}
}

// help prints the description, usage, examples, subcommands and flags of a command in 80 columns.
func help(c *cobra.Command, _ []string) {
	c.InitDefaultHelpFlag() // This also adds the inherited flags, which are missing unless c is the running command.
	var b strings.Builder
	use := c.UseLine()
	if !c.Runnable() {
		use = c.CommandPath() + " COMMAND [flags]"
	}
	fmt.Fprintf(&b, "%s\n\nUsage:\n  %s\n", cmp.Or(c.Long, c.Short+"."), use)
	if text := c.Annotations[defaultModelHelp]; text != "" {
		fmt.Fprintf(&b, "\n%s\n", text)
	}
	if c.Example != "" {
		fmt.Fprintf(&b, "\nExamples:\n%s\n", c.Example)
	}
	b.WriteString(commandList(c))
	const wrapWidth = report.DefaultWidth + 1 // pflag never uses the last column
	fmt.Fprintf(&b, "\nFlags:\n%s", c.Flags().FlagUsagesWrapped(wrapWidth))
	if !c.HasParent() {
		b.WriteString("\nRun `nines COMMAND --help` for the flags and examples of a command.\n")
	}
	fmt.Fprint(c.OutOrStdout(), b.String())
}

// commandList lists the visible subcommands of c with their short descriptions, under the titles of their groups. It
// returns "" if there are none.
func commandList(c *cobra.Command) string {
	if !c.HasAvailableSubCommands() {
		return ""
	}
	groups := c.Groups()
	if len(groups) == 0 {
		groups = []*cobra.Group{{Title: "Commands"}}
	}
	var b strings.Builder
	for _, group := range groups {
		fmt.Fprintf(&b, "\n%s:\n", group.Title)
		for _, sub := range c.Commands() {
			if sub.GroupID == group.ID && !sub.Hidden {
				fmt.Fprintf(&b, "  %-*s  %s\n", sub.NamePadding(), sub.Name(), sub.Short)
			}
		}
	}
	return b.String()
}

// manualCommand defines the hidden command `nines manual`.
func (p *program) manualCommand() *cobra.Command {
	return &cobra.Command{
		Use:    "manual",
		Short:  "Print the man page",
		Hidden: true,
		RunE:   func(c *cobra.Command, _ []string) error { return p.write(stdio, manual(c.Root())) },
	}
}

// roffEscaper escapes text for roff, the language of man pages.
var roffEscaper = strings.NewReplacer(
	`\`, `\e`,
	"-", `\-`,
	// A line that starts with . or ' would be a command, so it gets the zero-width character \& in front.
	"\n.", "\n"+`\&.`,
	"\n'", "\n"+`\&'`,
)

// manual returns the man page: the description of nines, the list of commands, and the help of each command.
func manual(root *cobra.Command) []byte {
	var b bytes.Buffer
	// .TH gives the title of the page, and .SH starts a section. Lines between .nf and .fi are printed as they are.
	section := func(title, text string) {
		fmt.Fprintf(&b, ".SH %s\n.nf\n%s\n.fi\n", title, roffEscaper.Replace(strings.TrimSpace(text)))
	}
	fmt.Fprintf(&b, ".TH NINES 1\n.SH NAME\nnines \\- %s\n", roffEscaper.Replace(root.Short))
	section("DESCRIPTION", root.Long)
	section("COMMANDS", commandList(root))
	for _, c := range root.Commands() {
		if !c.IsAvailableCommand() {
			continue
		}
		var text strings.Builder
		c.SetOut(&text)
		help(c, nil)
		section(strings.ToUpper(c.CommandPath()), text.String())
	}
	return b.Bytes()
}
