package cmd

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"nines/cmd/internal/answer"
	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/report"
	"nines/cmd/internal/uncertainty"
	"nines/dsl"
	"nines/model"
	"nines/model/analytic"
)

// Kinds of charts that are told apart where they are drawn.
const (
	firstOutageKind = "first-outage"
	importanceKind  = "importance"
	downtimeKind    = "downtime"
	outagesKind     = "outages"
)

// plots are the kinds of charts; the first is drawn where none is asked for. To
// add one, write its row.
var plots = [...]struct {
	kind, about string
	draw        func(p *program, ctx context.Context, variants []report.Variant, f *plotFlags) (chart.Picture, error)
}{
	{"nines", "availability of every system and service, an axis of nines", (*program).ninesPicture},
	{"reliability", "probability of no outage until a time, up to the mission", overTime(model.Reliability)},
	{"availability", "probability of being up at a time, up to the mission", overTime(model.PointAvailability)},
	{firstOutageKind, "time to the first outage: survival, and when it comes", (*program).firstOutage},
	{"budget", "where the downtime comes from", (*program).causes},
	{importanceKind, "what matters most", (*program).causes},
	{"ranges", "which params with ranges decide how sure the downtime is", (*program).ranges},
	{"cost", "what a month costs with its downtime, in each scenario", (*program).costs},
	{downtimeKind, "downtime in windows of --window, and the budgets that it is held to", (*program).distributions},
	{outagesKind, "how long outages last", (*program).distributions},
}

func overTime(m model.Measure) func(*program, context.Context, []report.Variant, *plotFlags) (chart.Picture, error) {
	return func(p *program, ctx context.Context, variants []report.Variant, f *plotFlags) (chart.Picture, error) {
		return p.timeCurves(ctx, variants, f, m)
	}
}

type plotFlags struct {
	variantFlags
	pictureFlags
	limitFlags
	sampleFlags
	kind       choice
	importance choice
	simulate   bool
	steps      int // over time; 0: the usual number
}

func (p *program) plotCommand() *cobra.Command {
	f := &plotFlags{kind: choice{value: plots[0].kind}}
	kinds := ""
	for _, plot := range plots {
		f.kind.among = append(f.kind.among, plot.kind)
		kinds += fmt.Sprintf("\n  %-13s %s", plot.kind, plot.about)
	}
	c := &cobra.Command{
		Use:   "plot FILE...",
		Short: "Charts, as SVG, PNG or PDF",
		Long: `plot draws a chart of one model, or of several files or scenarios side by side.
The kinds:` + kinds + `
The last two are simulated, and those over time where no method is exact or with
--simulate; bands are intervals at 95 %.`,
		Example: `  nines plot shop.nines -o shop.svg
  nines plot shop.nines --kind budget --theme dark -o budget.png
  nines plot shop.nines --scenario all --kind nines -o scenarios.pdf
  nines plot before.nines after.nines --kind reliability --mission 90d -o both.svg`,
		Args: someModels,
	}
	flags := c.Flags()
	flags.Var(&f.kind, "kind", "`KIND`: "+strings.Join(f.kind.among, ", "))
	f.importance = choice{"criticality", report.ImportanceMeasures()}
	flags.Var(&f.importance, "importance", "`MEASURE` of the kind importance: "+strings.Join(f.importance.among, ", "))
	flags.BoolVar(&f.simulate, "simulate", false, "simulate reliability and availability also where there is an exact answer")
	f.variantFlags.bind(c)
	f.sampleFlags.bind(c)
	f.limitFlags.bind(c)
	f.pictureFlags.bind(c)
	c.RunE = func(_ *cobra.Command, files []string) error {
		if err := cmp.Or(f.checkFile(files), f.findFormat(), f.sampleFlags.check()); err != nil {
			return err
		}
		variants, err := p.variants(files, f)
		if err != nil {
			return err
		}
		picture, err := plots[slices.Index(f.kind.among, f.kind.value)].draw(p, p.ctx, variants, f)
		if err != nil {
			return err
		}
		return p.draw(picture, &f.pictureFlags)
	}
	return c
}

// variantFlags are those of commands that read models in several scenarios.
type variantFlags struct {
	modelFlags
	scenarios []string
}

func (f *variantFlags) bind(c *cobra.Command) {
	f.bindModel(c)
	f.bindMission(c)
	c.Flags().StringArrayVar(&f.scenarios, "scenario", nil, "apply the scenario `NAME` (repeatable); all: as written and in every scenario")
}

// sampleFlags say how distributions are simulated.
type sampleFlags struct {
	runs   int
	seed   uint64
	window duration
}

// plotRuns are enough for a smooth picture.
const plotRuns = 2000

func (f *sampleFlags) bind(c *cobra.Command) {
	f.window = duration{30 * 86400, "30d"}
	c.Flags().IntVar(&f.runs, "runs", plotRuns, "simulate `N` runs")
	c.Flags().Uint64Var(&f.seed, "seed", 1, "seed `N` of the random numbers")
	c.Flags().Var(&f.window, "window", "length `T` of the windows that downtime is counted in")
}

func (f *sampleFlags) check() error {
	if f.runs < 1 {
		return wrong("leave the flag out for the default", "--runs expects a number above zero")
	}
	return nil
}

// variants reads every file in every scenario that is wanted.
func (p *program) variants(files []string, f *plotFlags) ([]report.Variant, error) {
	var list []report.Variant
	several := len(models(files)) > 1
	for _, file := range models(files) {
		scenarios, err := p.scenarios(file[0], f.scenarios)
		if err != nil {
			return nil, err
		}
		for _, scenario := range scenarios {
			flags := f.inScenario(scenario)
			sys, diagnostics, err := p.load(file, flags)
			if err != nil {
				return nil, err
			}
			r := &report.Explained{Report: p.newReport("plot", file, flags, sys)}
			r.Diagnostics = diagnostics
			name := cmp.Or(scenario, "as written") // what tells it apart: the scenario, the file, or both
			if several {
				name = file[0]
				same := func(other string) bool { return filepath.Base(other) == filepath.Base(name) }
				if i := slices.IndexFunc(files, same); !slices.ContainsFunc(files[i+1:], same) {
					name = strings.TrimSuffix(filepath.Base(name), filepath.Ext(name))
				}
				if scenario != "" {
					name += ", " + scenario
				}
			}
			list = append(list, report.Variant{Name: name, Explained: r})
		}
	}
	return list, nil
}

// models tells the files of one fault tree from several models.
func models(files []string) [][]string {
	if oneFaultTree(files) {
		return [][]string{files}
	}
	return lists.Map(files, func(file string) []string { return []string{file} })
}

// everyScenario is what --scenario calls all of them.
const everyScenario = "all"

// scenarios lists those to apply to a model, "" for none.
func (p *program) scenarios(file string, names []string) ([]string, error) {
	text, err := p.read(file)
	if err != nil {
		return nil, err
	}
	var list []string
	for _, name := range names {
		all := dsl.Scenarios(file, text)
		if name == everyScenario && !slices.Contains(all, name) {
			list = append(append(list, ""), all...)
		} else {
			list = append(list, name)
		}
	}
	if list == nil {
		return []string{""}, nil
	}
	return list, nil
}

// ninesPicture draws the availability of every target.
func (p *program) ninesPicture(ctx context.Context, variants []report.Variant, f *plotFlags) (chart.Picture, error) {
	if err := p.evaluateVariants(ctx, variants, f, func(report.Variant) ([]string, error) { return f.systems, nil }); err != nil {
		return nil, err
	}
	known := func(r report.Result) bool { _, ok := r.Measures[model.Unavailability]; return ok }
	if !slices.ContainsFunc(variants, func(v report.Variant) bool { return slices.ContainsFunc(v.Results, known) }) {
		return nil, unknown("no availability is known")
	}
	return report.NinesChart(variants), nil
}

// costs draws what every variant costs, including the downtime of one target.
func (p *program) costs(ctx context.Context, variants []report.Variant, f *plotFlags) (chart.Picture, error) {
	err := p.evaluateVariants(ctx, variants, f, func(v report.Variant) ([]string, error) {
		targets, _ := f.explained(v.System)
		if _, err := f.only(v.System); len(targets) != 1 {
			return nil, err
		}
		if money := v.System.Targets[0].Money; money == nil || !money.Priced {
			return nil, &failure{exitUndecided, fmt.Errorf("nothing in %s has a price", v.File), "write `costs 420/mo` into a component"}
		}
		return targets, nil
	})
	if err != nil {
		return nil, err
	}
	return report.CostChart(variants), nil
}

// evaluateVariants gives every variant that has no results yet those of the long run, for the targets chosen for it.
func (p *program) evaluateVariants(ctx context.Context, variants []report.Variant, f *plotFlags, choose func(report.Variant) ([]string, error)) error {
	return p.parallel(ctx, len(variants), func(ctx context.Context, i int) error {
		v := variants[i]
		targets, err := choose(v)
		if err != nil || len(v.Results) > 0 {
			return err
		}
		opts := f.options(targets)
		opts.LongRun = true
		found, err := answer.Evaluate(ctx, v.System, answer.Options{Options: opts})
		if err == nil {
			v.SetResults(found.Results)
		}
		return err
	})
}

// causes explains one target of every variant.
func (p *program) causes(ctx context.Context, variants []report.Variant, f *plotFlags) (chart.Picture, error) {
	err := p.parallel(ctx, len(variants), func(ctx context.Context, i int) error {
		v := &variants[i]
		target, err := f.only(v.System)
		if err != nil {
			return err
		}
		opts := f.options([]string{target})
		opts.LongRun, opts.Work = true, 2*answer.Work(v.System)
		if v.Explanations, _, err = analytic.Explain(ctx, v.System, analytic.ExplainOptions{Options: opts}); err != nil {
			return err
		}
		v.SetResults([]model.Result{v.Explanations[0].Result})
		return nil
	})
	if err != nil {
		return nil, err
	}
	importance := f.kind.value == importanceKind
	for _, v := range variants {
		switch x := v.Explanations[0]; {
		case importance && len(x.Importance) == 0:
			return nil, unknown("no importance of %s to compare", x.Target.Name)
		case !importance && len(x.Budget) == 0:
			return nil, unknown("no downtime of %s to divide", x.Target.Name)
		}
	}
	if importance {
		return report.ImportanceChart(variants, f.importance.value), nil
	}
	return report.BudgetChart(variants), nil
}

// ranges draws what the downtime of a target may be, as far as the params are known.
func (p *program) ranges(_ context.Context, variants []report.Variant, f *plotFlags) (chart.Picture, error) {
	v := &variants[0]
	target, err := f.only(v.System)
	switch {
	case err != nil:
		return nil, err
	case len(variants) > 1:
		return nil, wrong("", "a chart of ranges is that of one model")
	case uncertainty.Params(v.System) == nil:
		return nil, wrong("write `param undo = 30m (10m to 90m)`", "no param of %s has a range", v.File)
	}
	flags := f.inScenario(v.Scenario)
	opts := f.options([]string{target})
	as, err := p.evaluateChoices([]string{v.File}, flags, opts, []uncertainty.Choice{nil})
	if err != nil {
		return nil, err
	}
	results := as[0]
	notes := append(p.addRanges([]string{v.File}, flags, v.System, results, opts),
		p.addSensitivity([]string{v.File}, flags, v.System, []*model.Result{&results[0]}, opts)...)
	if notes != nil {
		return nil, unknown("%s", notes[0].Summary)
	}
	return report.RangesChart(v, &results[0]), nil
}

// only is the one target of a picture that has room for one.
func (f *plotFlags) only(sys *model.System) (string, error) {
	return f.target(sys, fmt.Sprintf("a chart of %s is that", f.kind.value))
}

// unknown is the result where there is nothing to draw.
func unknown(format string, args ...any) error {
	return &failure{exitUndecided, fmt.Errorf(format, args...), "nines eval says why"}
}

// pictureFlags say how a picture is written, and where.
type pictureFlags struct {
	outputFlags
	theme choice
	size  pictureSize
}

// bind offers the formats of pictures and those of text that come beside them.
func (f *pictureFlags) bind(c *cobra.Command, beside ...string) {
	f.format = choice{"", append(chart.Formats(), beside...)}
	c.Flags().Var(&f.format, "format", "`FORMAT`: "+strings.Join(f.format.among, ", ")+" (default by the name of the file)")
	f.bindLook(c)
	f.bindFile(c)
}

// bindLook binds the flags that say how a picture looks.
func (f *pictureFlags) bindLook(c *cobra.Command) {
	f.theme = choice{chart.Themes()[0], chart.Themes()}
	c.Flags().Var(&f.theme, "theme", "`THEME`: "+strings.Join(chart.Themes(), ", "))
	c.Flags().Func("size", "make it `WIDTHxHEIGHT`, as in 800x450 (default what it takes)", f.size.Set)
}

// findFormat finds the format by the name of the file where none was given.
func (f *pictureFlags) findFormat() error {
	if f.format.value != "" {
		return nil
	}
	extension := strings.TrimPrefix(strings.ToLower(filepath.Ext(f.file)), ".")
	switch {
	case f.file == stdio:
		f.format.value = f.format.among[0]
	case slices.Contains(f.format.among, extension):
		f.format.value = extension
	default:
		return wrong("name it like "+strings.TrimSuffix(f.file, filepath.Ext(f.file))+".svg, or say --format", "the name %s tells no format, expected one of %s", f.file, strings.Join(f.format.among, ", "))
	}
	return nil
}

// draw writes a picture.
func (p *program) draw(picture chart.Picture, f *pictureFlags) error {
	var b bytes.Buffer
	err := chart.Write(&b, picture, chart.Options{Format: f.format.value, Theme: chart.ThemeOf(f.theme.value), Width: f.size.width, Height: f.size.height})
	switch {
	case errors.Is(err, chart.ErrEmpty) && f.size.width > 0:
		return wrong("give a larger --size, or none", "nothing can be shown in %gx%g", f.size.width, f.size.height)
	case errors.Is(err, chart.ErrEmpty):
		return unknown("%w", err)
	case err != nil:
		return wrong("give a smaller --size, or ask for less with --system", "%w", err)
	}
	if _, terminal := size(p.stdout); terminal && f.file == stdio && !utf8.Valid(b.Bytes()) {
		return wrong("-o FILE."+f.format.value+" writes it to a file", "a %s is nothing for a terminal", strings.ToUpper(f.format.value))
	}
	return p.write(f.file, b.Bytes())
}

// pictureSize is a width and a height, 0 for none given.
type pictureSize struct{ width, height float64 }

// Bounds of the sides of a picture.
const (
	smallestSide = 100
	largestSide  = 4000
)

func (a *pictureSize) Set(s string) error {
	width, height, _ := strings.Cut(s, "x")
	w, badWidth := strconv.Atoi(width)
	h, badHeight := strconv.Atoi(height)
	if badWidth != nil || badHeight != nil || min(w, h) < smallestSide || max(w, h) > largestSide {
		return wrong("write it like 800x450", "expected a width and a height from %d to %d", smallestSide, largestSide)
	}
	a.width, a.height = float64(w), float64(h)
	return nil
}
