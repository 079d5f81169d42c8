package help

import (
	"fmt"

	"github.com/spf13/cobra"

	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/words/failure"
	"nines/dsl"
)

// ExplainCodeCommand defines `nines explain-code`.
func ExplainCodeCommand(p *cli.Program) *cobra.Command {
	return &cobra.Command{
		Use:   "explain-code [CODE]",
		Short: "Explain the code of an error, warning or note",
		Long: `Explain the code of an error, warning or note, such as the W103 in
"warning[W103]". Without CODE, list all codes.`,
		Example: `  nines explain-code W103
  nines explain-code`,
		Args: cli.OptionalArgument("one code", "Give one code at a time, as in `nines explain-code W103`."),
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			return codeIDs(), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 {
				for _, c := range dsl.Codes() {
					fmt.Fprintf(p.Stdout, "%s  %s\n", c.ID, c.Title)
				}
				return nil
			}
			code := dsl.Explain(args[0])
			if code == nil {
				hint := failure.NearestOr("Run `nines explain-code` to list all codes.", args[0], codeIDs())
				return exit.Usage(hint, "There is no code `%s`.", args[0])
			}
			fmt.Fprintf(p.Stdout, "%s: %s\n\n%s\n", code.ID, code.Title, code.Text)
			return nil
		},
	}
}

// codeIDs returns all diagnostic codes, such as "W103".
func codeIDs() []string {
	var ids []string
	for _, code := range dsl.Codes() {
		ids = append(ids, code.ID)
	}
	return ids
}
