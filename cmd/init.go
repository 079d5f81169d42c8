package cmd

import (
	_ "embed"
	"os"

	"github.com/spf13/cobra"
)

//go:embed starter.nines
var starter []byte

func (p *program) initCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "init [FILE]",
		Short: "Write a first model, with comments, to be changed",
		Long:  "init writes a small model with comments, into model.nines or another file that there is not yet.",
		Example: `  nines init
  nines init shop.nines
  nines init -`,
		Args: arguments(0, 1, "at most one file", "write nines init FILE"),
		RunE: func(_ *cobra.Command, args []string) error {
			file := "model.nines"
			if len(args) > 0 {
				file = args[0]
			}
			if file == stdio {
				return p.write(file, starter)
			}
			if _, err := os.Lstat(file); err == nil {
				return usageError("give it another name, as in nines init first.nines", "%s is there already", file)
			} else if !os.IsNotExist(err) {
				return usageError("", "cannot write %s: %v", file, withoutPath(err))
			}
			if err := p.write(file, starter); err != nil {
				return err
			}
			_, err := p.stdout.Write([]byte("wrote " + file + "; look at it, then: nines eval " + file + "\n"))
			return err
		},
	}
}
