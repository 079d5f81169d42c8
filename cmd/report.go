package cmd

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"nines/cmd/internal/answer"
	"nines/cmd/internal/chart"
	"nines/cmd/internal/diagram"
	"nines/cmd/internal/graph"
	"nines/cmd/internal/improve"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/quantity"
	"nines/cmd/internal/report"
	"nines/dsl"
	"nines/model"
	"nines/model/analytic"
	"nines/montecarlo"
)

type reportFlags struct {
	modelFlags
	outputFlags
	limitFlags
	sampleFlags
	flags    *pflag.FlagSet
	simulate bool
}

func (p *program) reportCommand() *cobra.Command {
	f := &reportFlags{}
	c := &cobra.Command{
		Use:   "report FILE",
		Short: "One self-contained HTML page with all of it",
		Long: `report writes one page that tells all that nines knows of a model: the answer, the
requirements with their verdicts, the architecture, charts, where the downtime comes
from, single points of failure and cut sets, what to change first, the way to the next
nine, and what all of it rests on. The page needs no network and no scripts, and can be
printed.

It exits with 0 also if a requirement fails: nines check is for CI.`,
		Example: `  nines report shop.nines -o shop.html
  nines report shop.nines --simulate --window 30d -o shop.html
  nines report shop.nines --scenario "black friday" --system checkout -o checkout.html`,
		Args: oneModel,
	}
	f.modelFlags.bind(c)
	f.flags = c.Flags()
	f.flags.BoolVar(&f.simulate, "simulate", false, "also simulate how downtime and outages are spread")
	f.sampleFlags.bind(c)
	f.limitFlags.bind(c)
	f.bindFile(c)
	c.RunE = func(_ *cobra.Command, files []string) error {
		if err := f.sampleFlags.check(); err != nil {
			return err
		}
		sys, diagnostics, err := p.load(files, &f.modelFlags)
		if err != nil {
			return err
		}
		s := &reportPage{p, f, files, sys, &report.Page{}, nil}
		var interrupted error
		// What cannot be computed is left out, and the page says so.
		for _, step := range []struct {
			what string
			do   func() error
		}{{"evaluating", s.answer}, {"looking for changes", s.addPlans}, {"drawing", s.draw}, {"comparing systems and scenarios", s.addOverview}, {"following measures over time", s.addTimeCharts}, {"simulating", s.addSimulation}} {
			p.showProgress("report: " + step.what)
			err := step.do()
			if errors.Is(err, context.Canceled) && s.page.Explained != nil && s.page.Required != nil { // it tells what is known
				s.noteOmission("it was interrupted while %s", step.what)
				interrupted = err
				break
			}
			if err != nil {
				return err
			}
		}
		s.page.Answer.Diagnostics = append(diagnostics, s.page.Answer.Diagnostics...)
		s.addSource()
		var text bytes.Buffer
		if err := s.page.HTML(&text); err != nil {
			return err
		}
		return cmp.Or(p.write(f.file, text.Bytes()), interrupted)
	}
	return c
}

// A reportPage gathers the content of the HTML report.
type reportPage struct {
	*program
	*reportFlags
	files   []string
	sys     *model.System
	page    *report.Page
	results []model.Result // of the engine, for page.Answer
}

// report returns a report without results.
func (s *reportPage) report() report.Report {
	r := s.newReport("report", s.files, &s.modelFlags, s.sys)
	r.Selected, r.Timed = len(s.systems) > 0, s.timed()
	return r
}

// maxExplained is how many systems or services a page explains in full.
const maxExplained = 8

// answer evaluates all measures, decides the requirements, and explains up to maxExplained targets.
func (s *reportPage) answer() error {
	r := s.report()
	opts := s.options(s.systems)
	opts.At, opts.Budget, opts.Progress = s.at.seconds, true, s.answered
	found, err := s.program.answer(s.sys, "auto", answer.Options{Options: opts, Seed: s.seed})
	if err != nil {
		return err
	}
	report.SortAsked(s.sys, found.Results, func(r *model.Result) string { return r.Target.Name })
	r.SetResults(found.Results)
	s.results, r.Diagnostics, s.page.Answer = found.Results, found.Notes, &r
	m := report.Check{Report: s.report()}
	verdicts, err := s.decide(s.ctx, &m, s.systems, &decideFlags{limitFlags: s.limitFlags, confidence: decideConfidence, seed: s.seed}, s.editableText(s.files, &s.modelFlags))
	if err != nil {
		return err
	}
	m.SetVerdicts(verdicts)
	s.page.Required = report.NewChecks([]report.Check{m}, nil)
	f := &explainFlags{modelFlags: s.modelFlags, limitFlags: s.limitFlags, cuts: defaultCuts}
	names, helpers := f.explainedTargets(s.sys)
	f.systems = names[:min(len(names), maxExplained)]
	if all := len(names) + len(helpers); len(f.systems) < all {
		s.noteOmission("%d of %d are explained, --system NAME picks others", len(f.systems), all)
	}
	s.page.Explained = &report.Explained{Report: s.report()}
	if _, err = f.explain(s.ctx, s.page.Explained, s.editableText(s.files, &s.modelFlags)); err == nil {
		r.Diagnostics = append(r.Diagnostics, s.addUncertainty(s.files, &s.modelFlags, s.page.Explained, &s.limitFlags)...)
	}
	return s.omitIfUnknown(err, "why it is down is not known")
}

// noteOmission says what is not on the page.
func (s *reportPage) noteOmission(format string, args ...any) {
	s.page.Omitted = append(s.page.Omitted, fmt.Sprintf(format, args...))
}

// omitIfUnknown turns an error that only means "no answer" into a note on the page, and returns any other.
func (s *reportPage) omitIfUnknown(err error, what string) error {
	var f *exitError
	if answer.IsLimit(err) || errors.Is(err, graph.ErrLarge) || errors.As(err, &f) && f.code == exitUndecided {
		s.noteOmission("%s: %v", what, s.describeError(err))
		return nil
	}
	return err
}

// explainedNames names what is explained.
func (s *reportPage) explainedNames() []string {
	return lists.Map(s.page.Explained.Explanations, func(x model.Explanation) string { return x.Target.Name })
}

// addPlans looks for the changes with which the first targets meet their requirements, or reach the next nine.
func (s *reportPage) addPlans() error {
	text := s.editableText(s.files, &s.modelFlags)
	if text == nil {
		return nil
	}
	s.page.Improved = &report.Improved{Report: s.report()}
	names := s.explainedNames()
	for _, name := range names[:min(len(names), maxPlanned)] {
		plan, err := improve.Find(s.ctx, s.sys, name, improve.Options{Options: s.options(nil), Text: text, Next: true, Quick: true})
		switch {
		case err == nil:
			s.page.Improved.Plans = append(s.page.Improved.Plans, *plan)
		case errors.Is(err, improve.ErrLong) || answer.IsLimit(err):
			s.noteOmission("nines improve finds the way of %s to the next nine, which takes longer", name)
		case !errors.Is(err, improve.ErrUnknown):
			return err
		}
	}
	return nil
}

// addSimulation simulates what is explained.
func (s *reportPage) addSimulation() error {
	if !s.simulate || s.explainedNames() == nil {
		return nil
	}
	opts := montecarlo.Options{
		Runs: s.runs, Seed: s.seed, Confidence: plotConfidence, At: s.at.seconds, Windows: []float64{s.window.seconds}, Targets: s.explainedNames(),
	}
	if s.window.seconds != model.Year {
		opts.Windows = append(opts.Windows, model.Year)
	}
	found, err := montecarlo.Simulate(s.ctx, s.sys, opts)
	if err != nil {
		return err
	}
	if found.Partial {
		return s.ctx.Err()
	}
	r := s.report()
	r.SetResults(found.Results)
	r.SetSimulation(s.describeSimulation(found, opts))
	s.page.Simulated = &r
	return nil
}

// maxSourceShown is how long a model may be to be shown on the page, in bytes.
const maxSourceShown = 256 << 10

// addSource adds the text and the statements of the model, and the command line that reproduces the page, quoted for a
// shell and without --output.
func (s *reportPage) addSource() {
	words := append([]string{"nines", "report"}, s.files...)
	for _, name := range [...]string{"scenario", "set", "system", "at", "mission", "simulate", "runs", "window", "seed"} {
		if !s.simulate && (name == "simulate" || name == "runs" || name == "window") {
			continue
		}
		for _, value := range flagValues(s.flags, name) {
			if strings.ContainsAny(value, " \t\"'$&|<>;()*?[]#~\\!{}`") {
				value = "'" + strings.ReplaceAll(value, "'", `'\''`) + "'"
			}
			if words = append(words, "--"+name); name != "simulate" {
				words = append(words, value)
			}
		}
	}
	s.page.Version, s.page.Command = version(), strings.Join(words, " ")
	text := s.sources[s.files[0]]
	switch {
	case len(s.files) > 1:
	case len(text) > maxSourceShown:
		s.noteOmission("the text of the model, %d KiB, is not shown", len(text)>>10)
	default:
		s.page.Source = text
	}
	if s.page.Answer.FaultTree {
		return
	}
	first := map[string]*model.Part{} // of those declared by a name
	for i := range s.sys.Parts {
		if p := &s.sys.Parts[i]; first[p.Template] == nil {
			first[p.Template] = p
		}
	}
	for _, d := range s.declarations(s.files[0]) {
		to := report.Declared{Kind: d.Kind, Name: d.Name, Text: d.Text, Said: d.Said, Pos: d.Pos}
		if p := first[d.Name]; (d.Kind == "component" || d.Kind == "domain") && p != nil {
			if p.Static != nil || p.Automaton.Repairable() && !p.Weekly() {
				to.Alone = quantity.Share(model.ProbOf(analytic.Down(p)).Not())
			}
		}
		s.page.Declared = append(s.page.Declared, to)
	}
}

// maxGraphNodes is the size of the largest graph that a page shows.
const maxGraphNodes = 2000

// draw draws the architecture, and its failure domains if there are any.
func (s *reportPage) draw() error {
	views := []string{dependsView}
	if slices.ContainsFunc(s.sys.Parts, func(p model.Part) bool { return p.Kind == model.Domain }) {
		views = append(views, domainsView)
	}
	for _, view := range views {
		f := &graphFlags{modelFlags: s.modelFlags, limitFlags: s.limitFlags, view: choice{value: view}, explanations: s.page.Explained.Explanations}
		g, caption, err := f.graph(s.ctx, s.sys, s.files)
		if err == nil && len(g.Nodes) > maxGraphNodes {
			s.noteOmission("the architecture of %d things is too large for a page, nines graph draws it", len(g.Nodes))
			continue
		}
		var picture chart.Picture
		if err == nil {
			picture, err = diagram.New(g, caption)
		}
		if err == nil {
			s.page.Graphs = append(s.page.Graphs, picture)
		} else if err := s.omitIfUnknown(err, "the architecture is not drawn"); err != nil {
			return err
		}
	}
	return nil
}

// plotFlags ask for charts of some targets.
func (s *reportPage) plotFlags(targets []string) *plotFlags {
	chosen := variantFlags{modelFlags: modelFlags{systems: targets}}
	return &plotFlags{variantFlags: chosen, limitFlags: s.limitFlags, steps: coarseSteps, sampleFlags: sampleFlags{runs: plotRuns, seed: s.seed}}
}

// maxOverviewTargets is how many systems and services a chart of all shows.
const maxOverviewTargets = 60

// addOverview draws the availability of all targets. Without --scenario it compares all scenarios of the file.
func (s *reportPage) addOverview() error {
	once := func(x model.Explanation) bool { return x.At > 0 }
	if s.page.Answer.FaultTree || len(s.page.Answer.Results) > maxOverviewTargets || slices.ContainsFunc(s.page.Explained.Explanations, once) {
		return nil // the long run tells nothing
	}
	variants := []report.Variant{{Name: cmp.Or(s.scenario, "as written"), Explained: &report.Explained{Report: s.report()}}}
	variants[0].Results = s.page.Answer.Results
	for _, name := range dsl.Scenarios(s.files[0], s.sources[s.files[0]]) {
		if s.scenario != "" {
			break
		}
		flags := s.inScenario(name)
		sys, _, err := s.open(s.files, flags)
		if err != nil {
			return err
		}
		if sys == nil {
			s.noteOmission("scenario %s is not compared: the model is wrong in it", name)
			continue
		}
		r := s.newReport("report", s.files, flags, sys)
		variants = append(variants, report.Variant{Name: name, Explained: &report.Explained{Report: r}})
	}
	if len(variants) == 1 && len(s.page.Answer.Results) < 2 {
		return nil
	}
	picture, err := s.ninesPicture(s.ctx, variants, s.plotFlags(s.systems))
	if err != nil {
		return s.omitIfUnknown(err, "the systems are not compared")
	}
	s.page.Overview = append(s.page.Overview, picture)
	return nil
}

// addTimeCharts shows the measures that depend on time.
func (s *reportPage) addTimeCharts() error {
	for _, m := range []model.Measure{model.Reliability, model.PointAvailability} {
		targets := slices.DeleteFunc(s.explainedNames(), func(name string) bool {
			return !slices.ContainsFunc(s.results, func(r model.Result) bool {
				v, known := r.Find(m)
				return known && v.Method != model.Simulated && !v.Estimated && r.Target.Name == name // `nines plot` simulates each time
			})
		})
		if len(targets) == 0 {
			continue
		}
		v := report.Variant{Explained: &report.Explained{Report: s.report()}}
		picture, err := s.timePicture(s.ctx, []report.Variant{v}, s.plotFlags(targets), m)
		if err == nil {
			s.page.TimeCharts = append(s.page.TimeCharts, picture)
		} else if err := s.omitIfUnknown(err, fmt.Sprintf("the %s over time is not known", m)); err != nil {
			return err
		}
	}
	return nil
}
