package publish

import (
	"bytes"
	"cmp"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/build"
	"nines/cmd/internal/cli/flagtype"
	"nines/cmd/internal/input/load"
	"nines/cmd/internal/output/present"
	"nines/cmd/internal/words/shell"
)

// reportFlags holds the flags of `nines report`.
type reportFlags struct {
	cli.ModelFlags
	cli.OutputFlags
	cli.LimitFlags
	sampleFlags
	flags    *pflag.FlagSet // all flags of the command, from which commandLine reads their texts
	simulate bool           // add simulated distributions of downtime and outage length
	to       flagtype.Availability
	keep     []string // the names of what a plan must not change
}

// ReportCommand defines `nines report`.
func ReportCommand(p *cli.Program) *cobra.Command {
	f := &reportFlags{}
	c := &cobra.Command{
		Use:   "report FILE...",
		Short: "Write a self-contained HTML report",
		Long: `report writes one HTML page about a model. Its first screen is a summary for
managers: availability, downtime, time to failure, the largest causes and what
to do next. The details follow: requirements, causes of downtime, a plan to
reach the SLO, architecture diagrams, all services, risk over time, and inputs.

Several files are compared on one page, with the same service and base as in
nines eval. It says which designs meet their requirements, and shows the causes,
cost and diagram of each. With --to, it opens with the designs that meet that
target today or with a plan. A name in --keep must be in at least one design.

The page needs no network and no JavaScript, so you can email it or print it.

report exits with 0 even if a requirement is missed. Use nines check in CI.`,
		Example: `  nines report shop.nines -o shop.html
  nines report one-region.nines two-regions.nines --to 99.99% -o review.html
  nines report shop.nines --simulate --window 30d -o shop.html
  nines report --scenario "black friday" --system checkout -o checkout.html`,
		Args: cli.SomeModels,
	}
	f.ModelFlags.Bind(c)
	f.flags = c.Flags()
	f.flags.BoolVar(&f.simulate, "simulate", false, "add a typical year, and simulated distributions of downtime and outage length")
	f.flags.Var(&f.to, "to", "show the plan of nines improve that reaches the availability `P`, such as 99.99%")
	f.flags.StringArrayVar(&f.keep, "keep", nil,
		"make plans that leave the component, service or scenario `NAME` alone (repeatable)")
	f.sampleFlags.bind(c)
	f.LimitFlags.Bind(c)
	f.BindFile(c)
	cli.DeclareOnlyFormat(c, "html")
	c.PreRunE = p.PlanOutput
	c.RunE = func(_ *cobra.Command, files []string) error { return writeReport(p, files, f) }
	p.AllowDefaultModel(c, cli.DefaultModel{})
	return c
}

// writeReport builds the HTML report and writes it. If it is interrupted once the main results are known, it writes the
// page without the remaining parts.
func writeReport(p *cli.Program, files []string, f *reportFlags) error {
	if err := f.sampleFlags.check(); err != nil {
		return err
	}
	opts := present.PageOptions{Simulate: f.simulate, Runs: f.runs, Window: f.window.Seconds, Allowed: f.to.Complement(), Keep: f.keep}
	if len(load.GroupByModel(files)) > 1 {
		return writeReview(p, files, f, opts)
	}
	a, err := p.Load(files, &f.ModelFlags)
	if err != nil {
		return err
	}
	a.Limits = f.Limits
	a.Seed = f.seed
	defer p.ShowEarlyAnswer(a)()
	// After an interruption, there can be both an incomplete page and an error.
	page, pageErr := present.Page(p.Ctx, a, opts)
	if page == nil {
		return pageErr
	}
	page.Version = build.Version()
	page.Command = f.commandLine(files)
	var text bytes.Buffer
	if err := page.HTML(&text); err != nil {
		return err
	}
	return cmp.Or(p.Write(f.File, text.Bytes()), pageErr)
}

// writeReview builds the HTML report on several designs and writes it.
func writeReview(p *cli.Program, files []string, f *reportFlags, opts present.PageOptions) error {
	f.Components = true // as in eval
	designs, services, err := p.LoadDesigns(files, f.ModelFlags)
	if err != nil {
		return err
	}
	for _, d := range designs {
		d.Limits = f.Limits
		d.Seed = f.seed
	}
	review, err := present.Review(p.Ctx, designs, services, opts)
	if err != nil {
		return err
	}
	review.Version = build.Version()
	review.Command = f.commandLine(files)
	var text bytes.Buffer
	if err := review.HTML(&text); err != nil {
		return err
	}
	return p.Write(f.File, text.Bytes())
}

// commandLine returns the command that reproduces the page, without --output. File names and the values of flags are
// quoted for a shell.
func (f *reportFlags) commandLine(files []string) string {
	words := []string{"nines", "report"}
	for _, file := range files {
		words = append(words, shell.File(file))
	}
	words = append(words, f.flagWords("scenario", "set", "system", "at", "mission", "to", "keep")...)
	if f.simulate {
		words = append(words, "--simulate")
		words = append(words, f.flagWords("runs", "window")...)
	}
	words = append(words, f.flagWords("seed")...)
	return strings.Join(words, " ")
}

// flagWords returns the words "--NAME" and "VALUE" for each value of the named flags, quoted for a shell.
func (f *reportFlags) flagWords(names ...string) []string {
	var words []string
	for _, name := range names {
		for _, value := range flagtype.Values(f.flags, name) {
			words = append(words, "--"+name, shell.Word(value))
		}
	}
	return words
}
