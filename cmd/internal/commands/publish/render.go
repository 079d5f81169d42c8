package publish

import (
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/output/render"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/output/report/checks"
	"nines/cmd/internal/output/report/diffs"
	"nines/cmd/internal/words/lists"
)

// RenderCommand defines `nines render`.
func RenderCommand(p *cli.Program) *cobra.Command {
	f := &cli.OutputsFlags{}
	c := &cobra.Command{
		Use:   "render RESULT.json",
		Short: "Convert a saved JSON result to another format",
		Long: `render reads a result that eval, simulate, check, diff or sweep wrote with
--format json, and writes it in another format without calculating it again.`,
		Example: `  nines render result.json
  nines render result.json --format markdown -o comment.md`,
		Args: cli.ExactArguments(1, "one JSON file", "Write `nines render RESULT.json`, or use - for standard input."),
	}
	// Offer the formats of all kinds of results. runRender checks later that the format suits the file.
	formats := slices.Concat(
		render.Formats(new(report.Report)), render.Formats(new(checks.Checks)), render.Formats(new(diffs.Diff)))
	f.Bind(c, lists.Unique(formats)...)
	all := c.Flags().Bool("all", false, cli.AllUsage)
	c.PreRunE = p.PlanOutput
	c.RunE = func(_ *cobra.Command, args []string) error { return runRender(p, args[0], f, *all) }
	return c
}

// runRender reads a saved JSON result and writes it to each output that f names. all is the value of --all, which
// expands a summary to the full result. It returns a usage error if the file is not a result that this version can
// read, or if that kind of result cannot be written in one of the formats.
func runRender(p *cli.Program, file string, f *cli.OutputsFlags, all bool) error {
	text, err := p.Files.Read(file)
	if err != nil {
		return err
	}
	outputs, err := f.Outputs()
	if err != nil {
		return err
	}
	result, err := render.Read(text, cli.DiagnosticRules())
	if err != nil {
		hint := "Use a file that eval, simulate, check, diff or sweep wrote with `--format json`."
		if errors.Is(err, render.ErrNewer) {
			hint = "Update nines."
		}
		return exit.Usage(hint, "Cannot render %s: %w.", file, err)
	}
	formats := render.Formats(result)
	for _, o := range outputs {
		if !slices.Contains(formats, o.Format) {
			return exit.Usage("Choose one of these formats: "+strings.Join(formats, ", ")+".",
				"The result in %s cannot be written as %s.", file, o.Format)
		}
	}
	if r, hasSummary := result.(interface{ ShowAll() }); hasSummary && all {
		r.ShowAll()
	}
	return p.PublishAll(outputs, result)
}
