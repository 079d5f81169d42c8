package cmd

import (
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/lists"
	"nines/cmd/internal/report"
)

func (p *program) renderCommand() *cobra.Command {
	f := &outputsFlags{}
	c := &cobra.Command{
		Use:   "render RESULT.json",
		Short: "A result that was written as JSON, in another format",
		Long: `render writes a result of eval, simulate, check, diff or sweep that was kept as JSON as
these commands would have written it in another format.`,
		Example: `  nines render result.json
  nines render result.json --format markdown -o comment.md`,
		Args: arguments(1, 1, "one result", "write nines render RESULT.json, - for standard input"),
	}
	f.bind(c, lists.Unique(slices.Concat(report.Formats(new(report.Report)), report.Formats(new(report.Checks)), report.Formats(new(report.Diff))))...)
	c.RunE = func(_ *cobra.Command, args []string) error {
		file := args[0]
		text, err := p.read(file)
		if err != nil {
			return err
		}
		outputs, err := f.outputs([]string{file})
		if err != nil {
			return err
		}
		result, err := report.Read(text, rules())
		if errors.Is(err, report.ErrNewer) {
			return usageError("update nines", "cannot render %s: %w", file, err)
		}
		if err != nil {
			return usageError("give it what a command wrote with --format json", "cannot render %s: %w", file, err)
		}
		for _, o := range outputs {
			if !slices.Contains(report.Formats(result), o.format) {
				return usageError("there are "+strings.Join(report.Formats(result), ", "), "%s has no format %s", file, o.format)
			}
		}
		return p.publishAll(outputs, result)
	}
	return c
}
