package cmd

import (
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/output/report"
	"nines/cmd/internal/words/lists"
)

// renderCommand defines `nines render`.
func (p *program) renderCommand() *cobra.Command {
	f := &outputsFlags{}
	c := &cobra.Command{
		Use:   "render RESULT.json",
		Short: "Convert a saved JSON result to another format",
		Long: `render reads a result that eval, simulate, check, diff or sweep wrote with
--format json, and writes it in another format without calculating it again.`,
		Example: `  nines render result.json
  nines render result.json --format markdown -o comment.md`,
		Args: exactArguments(1, "one JSON file", "Write `nines render RESULT.json`, or use - for standard input."),
	}
	// Offer the formats of all kinds of results. p.render checks later that the format suits the file.
	formats := slices.Concat(
		report.Formats(new(report.Report)), report.Formats(new(report.Checks)), report.Formats(new(report.Diff)))
	f.bind(c, lists.Unique(formats)...)
	all := c.Flags().Bool("all", false, allUsage)
	c.RunE = func(_ *cobra.Command, args []string) error { return p.render(args[0], f, *all) }
	return c
}

// render reads a saved JSON result and writes it to each output that f names. all is the value of --all, which expands
// a summary to the full result. It returns a usage error if the file is not a result that this version can read, or if
// that kind of result cannot be written in one of the formats.
func (p *program) render(file string, f *outputsFlags, all bool) error {
	text, err := p.files.Read(file)
	if err != nil {
		return err
	}
	outputs, err := f.outputs()
	if err != nil {
		return err
	}
	result, err := report.Read(text, diagnosticRules())
	if err != nil {
		hint := "Use a file that eval, simulate, check, diff or sweep wrote with `--format json`."
		if errors.Is(err, report.ErrNewer) {
			hint = "Update nines."
		}
		return usageError(hint, "Cannot render %s: %w.", file, err)
	}
	formats := report.Formats(result)
	for _, o := range outputs {
		if !slices.Contains(formats, o.format) {
			return usageError("Choose one of these formats: "+strings.Join(formats, ", ")+".",
				"The result in %s cannot be written as %s.", file, o.format)
		}
	}
	if r, hasSummary := result.(interface{ ShowAll() }); hasSummary && all {
		r.ShowAll()
	}
	return p.publishAll(outputs, result)
}
