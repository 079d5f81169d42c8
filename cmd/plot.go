package cmd

import (
	"cmp"
	"fmt"
	"path/filepath"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/input/load"
	"nines/cmd/internal/output/present"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/words/lists"
)

// plotFlags holds the flags of `nines plot`.
type plotFlags struct {
	variantFlags
	pictureFlags
	limitFlags
	sampleFlags
	kind       choice // the kind of chart
	importance choice // the measure for `--kind importance`
	simulate   bool   // simulate the curves over time, even if they can be calculated
	hasWindow  bool   // --window is given
}

// plotCommand defines `nines plot`.
func (p *program) plotCommand() *cobra.Command {
	f := &plotFlags{}
	kinds := ""
	for _, kind := range present.PlotKinds {
		f.kind.options = append(f.kind.options, kind.Name)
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
		Args: someModels,
	}
	flags := c.Flags()
	flags.Var(&f.kind, "kind", "the `KIND` of chart, from the list above")
	f.importance = choice{value: "criticality", options: report.ImportanceMeasures()}
	flags.Var(&f.importance, "importance", "`MEASURE` for --kind importance: "+strings.Join(f.importance.options, ", "))
	flags.BoolVar(&f.simulate, "simulate", false, "simulate the curves over time, even if they can be calculated")
	f.variantFlags.bind(c)
	f.sampleFlags.bind(c)
	f.limitFlags.bind(c)
	f.pictureFlags.bind(c)
	c.RunE = func(c *cobra.Command, files []string) error {
		f.setDefaultName(c, files[0], cmp.Or(f.kind.value, "nines")) // sets the default file name, such as shop-nines.svg
		f.hasWindow = flags.Changed("window")
		return p.plot(files, f)
	}
	return c
}

// plot loads each model in each selected scenario, and writes one chart of them all, of the kind that --kind names.
func (p *program) plot(files []string, f *plotFlags) error {
	if err := cmp.Or(f.inferFormat(), f.sampleFlags.check()); err != nil {
		return err
	}
	models, labels, err := p.loadVariants(files, &f.variantFlags)
	if err != nil {
		return err
	}
	opts := present.PlotOptions{
		Options:    p.analysisOptions(&f.modelFlags),
		Kind:       f.kind.value,
		Importance: f.importance.value,
		Simulate:   f.simulate,
		Mission:    f.mission.seconds,
		Runs:       f.runs,
		Window:     f.window.seconds,
		HasWindow:  f.hasWindow,
	}
	opts.Limits = f.limits
	opts.Seed = f.seed
	p.dropUndrawableTitles(&f.pictureFlags, models...)
	p.showProgress("calculating the chart")
	picture, err := present.Plot(p.ctx, models, labels, opts)
	if err != nil {
		return err
	}
	return p.draw(picture, &f.pictureFlags)
}

// loadVariants loads every model in every scenario that the flags ask for. The label of each variant names its
// scenario, its model, or both, whichever is needed to distinguish it from the others.
func (p *program) loadVariants(files []string, f *variantFlags) (models []*compiled.Model, labels []string, err error) {
	groups := load.GroupByModel(files) // A model is one file, or the several files of a fault tree.
	titles := make([]string, len(groups))
	var groupOf []int // by variant
	for i, paths := range groups {
		scenarios, err := p.expandScenarios(paths[0], f.scenarios)
		if err != nil {
			return nil, nil, err
		}
		for _, scenario := range scenarios {
			a, err := p.load(paths, f.inScenario(scenario))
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
			if scenario != noScenario {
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
