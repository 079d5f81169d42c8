package tools

import (
	"errors"
	"runtime/debug"

	"github.com/spf13/cobra"

	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/editor/lsp"
	"nines/cmd/internal/input/load"
	"nines/dsl"
)

// LSPCommand defines `nines lsp`.
func LSPCommand(p *cli.Program) *cobra.Command {
	c := &cobra.Command{
		Use:   "lsp",
		Short: "Run the language server for your editor",
		Long: `Run the language server. It shows errors as you type, completes and renames
names, formats models, and shows availability when you hover over a name.

You do not run this command yourself. Configure your editor to start
"nines lsp" for *.nines files. It uses the Language Server Protocol on standard
input and output. Setup instructions for common editors are in the nines
repository, in docs/how-to/editor.md.`,
		Args: cli.NoArguments,
		RunE: func(*cobra.Command, []string) error {
			debug.SetMemoryLimit(languageServerMemory)
			err := lsp.Serve(p.Stdin, p.Stdout, newFileOpener)
			if errors.Is(err, lsp.ErrNoShutdown) {
				// The protocol asks for exit code 1 after an exit without a shutdown.
				return &exit.Error{Code: exit.CodeUnmet}
			}
			return err
		},
	}
	c.Flags().Bool("stdio", false, "has no effect; some editors always add it")
	return c
}

// newFileOpener returns a function that reads the files that `use` statements refer to. Each new function starts with
// an empty cache. The language server creates one for each version of a document, so it sees the current files.
func newFileOpener() func(from, name string) (dsl.File, error) {
	return load.NewFiles(nil /* stdin */).OpenUsed
}

// languageServerMemory is the soft memory limit of the language server, in bytes.
const languageServerMemory = 128 << 20
