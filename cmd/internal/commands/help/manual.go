package help

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/cli"
)

// manualCommand defines the hidden command `nines manual`.
func manualCommand(p *cli.Program) *cobra.Command {
	return &cobra.Command{
		Use:    "manual",
		Short:  "Print the man page",
		Hidden: true,
		RunE:   func(c *cobra.Command, _ []string) error { return p.Write(cli.Stdio, manual(c.Root())) },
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
		printUsage(c, nil)
		section(strings.ToUpper(c.CommandPath()), text.String())
	}
	return b.Bytes()
}
