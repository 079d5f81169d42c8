package cmd

import (
	"runtime/debug"

	"github.com/spf13/cobra"

	"nines/cmd/internal/lsp"
	"nines/dsl"
)

func (p *program) lspCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "lsp",
		Short: "Serve an editor: mistakes, names and figures while one types",
		Long: `lsp speaks the Language Server Protocol on standard input and output. Editors start it by
themselves; cmd/internal/lsp/editors says how to tell them.`,
		Args: noArguments,
		RunE: func(*cobra.Command, []string) error {
			debug.SetMemoryLimit(editorMemory)
			return lsp.Serve(p.stdin, p.stdout, func() func(from, name string) (dsl.File, error) {
				return newProgram(nil, nil, nil).openBeside
			})
		},
	}
}

// editorMemory is the soft memory limit of the language server.
const editorMemory = 128 << 20
