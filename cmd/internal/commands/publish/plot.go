package publish

import (
	"cmp"
	"fmt"
	"path/filepath"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/cli/flagtype"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/input/load"
	"nines/cmd/internal/output/present"
	"nines/cmd/internal/output/report/explained"
	"nines/cmd/internal/words/lists"
)

// plotFlags holds the flags of `nines plot`.
type plotFlags struct {
	cli.VariantFlags
	cli.PictureFlags
	cli.LimitFlags
	sampleFlags
	kind       flagtype.Choice // the kind of chart
	importance flagtype.Choice // the measure for `--kind importance`
	simulate   bool            // simulate the curves over time, even if they can be calculated
	hasWindow  bool            // --window is given
}

// PlotCommand defines `nines plot`.
func PlotCommand(p *cli.Program) *cobra.Command {
	f := &plotFlags{}
	kinds := ""
	for _, kind := range present.PlotKinds {
		f.kind.Options = append(f.kind.Options, kind.Name)
		kinds += fmt.Sprintf("\n  %-13s %s", kind.Name, kind.About)
	}
	c := &cobra.Command{
		Use:   "plot FILE...",
		Short: "Draw a chart as SVG, PNG or PDF",
		Long: `Draw a chart of one model, or compare several files or scenarios in one chart.

Choose the chart with --kind:` + kinds + `

The default is the chart that shows a missed requirement. Otherwise it is budget
for one main service, nines for several services or scenarios, and reliability
if components are never repaired. Most charts show the service that nines eval
summarizes, unless you select another with --system.

Curves over time end at --mission, and are simulated if they cannot be
calculated. The band around a simulated curve is its 95 % confidence interval.

With --size, the chart fills the picture and its text grows to match. If there
is no room for all rows, the chart shows the worst ones and counts the rest.
A PNG has two pixels for each unit of --size.

Without -o, the chart goes to a new file such as shop-nines.svg, or to standard
output if that is a pipe or a file.`,
		Example: `  nines plot shop.nines -o shop.svg
  nines plot shop.nines --kind budget --size 1280x720 -o slide.png
  nines plot shop.nines --scenario all --theme dark -o scenarios.pdf
  nines plot old.nines new.nines --kind reliability --mission 90d -o both.svg`,
		Args: flagtype.SomeModels,
	}
	flags := c.Flags()
	flags.Var(&f.kind, "kind", "the `KIND` of chart, from the list above")
	f.importance = flagtype.Choice{Value: "criticality", Options: explained.ImportanceMeasures()}
	flags.Var(&f.importance, "importance", "`MEASURE` for --kind importance: "+strings.Join(f.importance.Options, ", "))
	flags.BoolVar(&f.simulate, "simulate", false, "simulate the curves over time, even if they can be calculated")
	f.VariantFlags.Bind(c)
	f.sampleFlags.bind(c)
	f.LimitFlags.Bind(c)
	f.PictureFlags.Bind(c)
	c.RunE = func(c *cobra.Command, files []string) error {
		f.SetDefaultName(c, files[0], cmp.Or(f.kind.Value, "nines")) // sets the default file name, such as shop-nines.svg
		f.hasWindow = flags.Changed("window")
		return plot(p, files, f)
	}
	return c
}

// plot loads each model in each selected scenario, and writes one chart of them all, of the kind that --kind names.
func plot(p *cli.Program, files []string, f *plotFlags) error {
	if err := cmp.Or(f.InferFormat(), f.sampleFlags.check()); err != nil {
		return err
	}
	models, labels, err := loadVariants(p, files, &f.VariantFlags)
	if err != nil {
		return err
	}
	opts := present.PlotOptions{
		Options:    p.AnalysisOptions(&f.ModelFlags),
		Kind:       f.kind.Value,
		Importance: f.importance.Value,
		Simulate:   f.simulate,
		Mission:    f.Mission.Seconds,
		Runs:       f.runs,
		Window:     f.window.Seconds,
		HasWindow:  f.hasWindow,
	}
	opts.Limits = f.Limits
	opts.Seed = f.seed
	p.DropUndrawableTitles(&f.PictureFlags, models...)
	p.ShowProgress("calculating the chart")
	picture, err := present.Plot(p.Ctx, models, labels, opts)
	if err != nil {
		return err
	}
	return p.Draw(picture, &f.PictureFlags)
}

// loadVariants loads every model in every scenario that the flags ask for. The label of each variant names its
// scenario, its model, or both, whichever is needed to distinguish it from the others.
func loadVariants(p *cli.Program, files []string, f *cli.VariantFlags) (models []*compiled.Model, labels []string, err error) {
	groups := load.GroupByModel(files) // A model is one file, or the several files of a fault tree.
	titles := make([]string, len(groups))
	var groupOf []int // by variant
	for i, paths := range groups {
		scenarios, err := p.ExpandScenarios(paths[0], f.Scenarios)
		if err != nil {
			return nil, nil, err
		}
		for _, scenario := range scenarios {
			a, err := p.Load(paths, f.InScenario(scenario))
			if err != nil {
				return nil, nil, err
			}
			titles[i] = a.System.Title
			models = append(models, a.Model)
			groupOf = append(groupOf, i)
		}
	}
	for i, m := range models {
		scenario := m.Variant.Scenario
		label := cmp.Or(scenario, "as written")
		if len(groups) > 1 {
			label = shortName(groups[groupOf[i]][0], files)
			if canLabel(titles) {
				label = m.System.Title
			}
			if scenario != cli.NoScenario {
				label += ", " + scenario
			}
		}
		labels = append(labels, label)
	}
	return models, labels, nil
}

// canLabel reports whether the titles of some models tell them apart, and are short enough for the rows of a chart.
func canLabel(titles []string) bool {
	const maxLength = 40
	suits := func(title string) bool { return title != "" && utf8.RuneCountInString(title) <= maxLength }
	return len(lists.Unique(lists.Filter(titles, suits))) == len(titles)
}

// shortName returns the name of file without its folder and extension. It returns the whole path if another of the
// files has the same name.
func shortName(file string, files []string) string {
	namesakes := 0
	for _, other := range files {
		if filepath.Base(other) == filepath.Base(file) {
			namesakes++
		}
	}
	if namesakes > 1 {
		return file
	}
	return strings.TrimSuffix(filepath.Base(file), filepath.Ext(file))
}

// sampleFlags control the simulations behind the charts of plot and report.
type sampleFlags struct {
	runs   int // the minimum number of simulated runs
	seed   uint64
	window flagtype.Duration // the length of the periods in which downtime is counted
}

// bind adds --runs, --seed and --window to a command.
func (f *sampleFlags) bind(c *cobra.Command) {
	const day = 24 * 60 * 60 // in seconds
	f.window = flagtype.Duration{Seconds: 30 * day, Text: "30d"}
	c.Flags().IntVar(&f.runs, "runs", present.DefaultRuns, "simulate at least `N` runs")
	c.Flags().Uint64Var(&f.seed, "seed", 1, "use `N` as the random seed")
	c.Flags().Var(&f.window, "window", "count downtime in windows of length `T`")
}

// check returns an error if the flags ask for no runs.
func (f *sampleFlags) check() error {
	if f.runs < 1 {
		return exit.Usage(fmt.Sprintf("Leave the flag out to use %d runs.", present.DefaultRuns),
			"`--runs` must be at least 1.")
	}
	return nil
}
