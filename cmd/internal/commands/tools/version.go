package tools

import (
	"fmt"
	"runtime"

	"github.com/spf13/cobra"

	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/build"
)

// VersionCommand defines `nines version`.
func VersionCommand(p *cli.Program) *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the version",
		Args:  cli.NoArguments,
		Run: func(*cobra.Command, []string) {
			fmt.Fprintf(p.Stdout, "nines %s\n%s %s/%s\n",
				build.Version(), runtime.Version(), runtime.GOOS, runtime.GOARCH)
		},
	}
}
