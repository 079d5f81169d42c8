package cmd

import (
	"errors"
	"runtime/debug"

	"github.com/spf13/cobra"

	"nines/cmd/internal/load"
	"nines/cmd/internal/lsp"
	"nines/dsl"
)

// lspCommand defines `nines lsp`.
func (p *program) lspCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "lsp",
		Short: "Run the language server for your editor",
		Long: `Run the language server. It shows errors as you type, completes and renames
names, formats models, and shows availability when you hover over a name.

You do not run this command yourself. Configure your editor to start
"nines lsp" for *.nines files. It uses the Language Server Protocol on standard
input and output. Setup instructions for common editors are in the nines
repository, in docs/how-to/editor.md.`,
		Args: noArguments,
		RunE: func(*cobra.Command, []string) error {
			debug.SetMemoryLimit(editorMemory)
			// The server calls newOpener for each version of a document, and reads the files that the model uses
			// through the result. A new Files has nothing cached, so it sees their current texts.
			newOpener := func() func(from, name string) (dsl.File, error) { return load.NewFiles(nil).OpenUsed }
			err := lsp.Serve(p.stdin, p.stdout, newOpener)
			if errors.Is(err, lsp.ErrNoShutdown) {
				return &exitError{code: exitUnmet} // the protocol asks for exit code 1 after an exit without a shutdown
			}
			return err
		},
	}
}

// editorMemory is the soft memory limit of the language server, in bytes.
const editorMemory = 128 << 20
