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
		if err := cmp.Or(f.checkFile(files), f.sampleFlags.check()); err != nil {
			return err
		}
		sys, diagnostics, err := p.load(files, &f.modelFlags)
		if err != nil {
			return err
		}
		s := &reportPage{p, f, files, sys, &report.Page{}, nil}
		var interrupted error
		// a thing that cannot be known is left out, and the page says so
		for _, step := range []struct {
			what string
			do   func() error
		}{{"evaluating", s.answer}, {"looking for changes", s.plan}, {"drawing", s.draw}, {"comparing systems and scenarios", s.compare}, {"following measures over time", s.follow}, {"simulating", s.sample}} {
			p.watch("report: " + step.what)
			err := step.do()
			if errors.Is(err, context.Canceled) && s.page.Explained != nil && s.page.Required != nil { // it tells what is known
				s.leave("it was interrupted while %s", step.what)
				interrupted = err
				break
			}
			if err != nil {
				return err
			}
		}
		s.page.Answer.Diagnostics = append(diagnostics, s.page.Answer.Diagnostics...)
		s.quote()
		var text bytes.Buffer
		if err := s.page.HTML(&text); err != nil {
			return err
		}
		return cmp.Or(p.write(f.file, text.Bytes()), interrupted)
	}
	return c
}

// A reportPage gathers what a page tells of a model.
type reportPage struct {
	*program
	*reportFlags
	files   []string
	sys     *model.System
	page    *report.Page
	results []model.Result // of the engine, for page.Answer
}

// report is one of nothing yet.
func (s *reportPage) report() report.Report {
	r := s.newReport("report", s.files, &s.modelFlags, s.sys)
	r.Selected, r.Timed = len(s.systems) > 0, s.timed()
	return r
}

// mostExplained is how many systems or services a page explains in full.
const mostExplained = 8

// answer works out all measures, decides the requirements, and explains the systems as
// far as there is room.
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
	verdicts, err := s.decide(s.ctx, &m, s.systems, &decideFlags{limitFlags: s.limitFlags, confidence: decideConfidence, seed: s.seed}, s.text(s.files, &s.modelFlags))
	if err != nil {
		return err
	}
	m.SetVerdicts(verdicts)
	s.page.Required = report.NewChecks([]report.Check{m}, nil)
	f := &explainFlags{modelFlags: s.modelFlags, limitFlags: s.limitFlags, cuts: defaultCuts}
	names, helpers := f.explained(s.sys)
	f.systems = names[:min(len(names), mostExplained)]
	if all := len(names) + len(helpers); len(f.systems) < all {
		s.leave("%d of %d are explained, --system NAME picks others", len(f.systems), all)
	}
	s.page.Explained = &report.Explained{Report: s.report()}
	if _, err = f.explain(s.ctx, s.page.Explained, s.text(s.files, &s.modelFlags)); err == nil {
		r.Diagnostics = append(r.Diagnostics, s.addDoubt(s.files, &s.modelFlags, s.page.Explained, &s.limitFlags)...)
	}
	return s.without(err, "why it is down is not known")
}

// leave says what is not on the page.
func (s *reportPage) leave(format string, args ...any) {
	s.page.Left = append(s.page.Left, fmt.Sprintf(format, args...))
}

// without leaves something out that cannot be known.
func (s *reportPage) without(err error, what string) error {
	var f *failure
	if answer.IsLimit(err) || errors.Is(err, graph.ErrLarge) || errors.As(err, &f) && f.code == exitUndecided {
		s.leave("%s: %v", what, s.reason(err))
		return nil
	}
	return err
}

// explained names what is explained.
func (s *reportPage) explained() []string {
	return lists.Map(s.page.Explained.Explanations, func(x model.Explanation) string { return x.Target.Name })
}

// plan looks for the way of the first systems to what is required of them, or to the next nine.
func (s *reportPage) plan() error {
	text := s.text(s.files, &s.modelFlags)
	if text == nil {
		return nil
	}
	s.page.Improved = &report.Improved{Report: s.report()}
	names := s.explained()
	for _, name := range names[:min(len(names), mostPlanned)] {
		plan, err := improve.Find(s.ctx, s.sys, name, improve.Options{Options: s.options(nil), Text: text, Next: true, Quick: true})
		switch {
		case err == nil:
			s.page.Improved.Plans = append(s.page.Improved.Plans, *plan)
		case errors.Is(err, improve.ErrLong) || answer.IsLimit(err):
			s.leave("nines improve finds the way of %s to the next nine, which takes longer", name)
		case !errors.Is(err, improve.ErrUnknown):
			return err
		}
	}
	return nil
}

// sample simulates what is explained.
func (s *reportPage) sample() error {
	if !s.simulate || s.explained() == nil {
		return nil
	}
	opts := montecarlo.Options{
		Runs: s.runs, Seed: s.seed, Confidence: plotConfidence, At: s.at.seconds, Windows: []float64{s.window.seconds}, Targets: s.explained(),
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
	r.SetSimulation(s.simulated(found, opts))
	s.page.Simulated = &r
	return nil
}

// mostQuoted is how long a model may be to be shown on the page, in bytes.
const mostQuoted = 256 << 10

// quote tells what the model says, and the command line that makes the page, but for
// where it goes, each word as a shell expects it.
func (s *reportPage) quote() {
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
	case len(text) > mostQuoted:
		s.leave("the text of the model, %d KiB, is not shown", len(text)>>10)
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

// mostDrawn is how many things the pictures of an architecture on a page show.
const mostDrawn = 2000

// draw draws the architecture, and its failure domains if there are any.
func (s *reportPage) draw() error {
	views := []string{dependsView}
	if slices.ContainsFunc(s.sys.Parts, func(p model.Part) bool { return p.Kind == model.Domain }) {
		views = append(views, domainsView)
	}
	for _, view := range views {
		f := &graphFlags{modelFlags: s.modelFlags, limitFlags: s.limitFlags, view: choice{value: view}, known: s.page.Explained.Explanations}
		g, caption, err := f.graph(s.ctx, s.sys, s.files)
		if err == nil && len(g.Nodes) > mostDrawn {
			s.leave("the architecture of %d things is too large for a page, nines graph draws it", len(g.Nodes))
			continue
		}
		var picture chart.Picture
		if err == nil {
			picture, err = diagram.New(g, caption)
		}
		if err == nil {
			s.page.Drawn = append(s.page.Drawn, picture)
		} else if err := s.without(err, "the architecture is not drawn"); err != nil {
			return err
		}
	}
	return nil
}

// plotFlags ask for charts of some targets.
func (s *reportPage) plotFlags(targets []string) *plotFlags {
	chosen := variantFlags{modelFlags: modelFlags{systems: targets}}
	return &plotFlags{variantFlags: chosen, limitFlags: s.limitFlags, steps: fewSteps, sampleFlags: sampleFlags{runs: plotRuns, seed: s.seed}}
}

// mostDots is how many systems and services a chart of all shows.
const mostDots = 60

// compare shows the nines of all systems and services, in every scenario that
// the file can be read in if the model is taken as written and has some.
func (s *reportPage) compare() error {
	once := func(x model.Explanation) bool { return x.At > 0 }
	if s.page.Answer.FaultTree || len(s.page.Answer.Results) > mostDots || slices.ContainsFunc(s.page.Explained.Explanations, once) {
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
			s.leave("scenario %s is not compared: the model is wrong in it", name)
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
		return s.without(err, "the systems are not compared")
	}
	s.page.Overview = append(s.page.Overview, picture)
	return nil
}

// follow shows the measures that depend on time.
func (s *reportPage) follow() error {
	for _, m := range []model.Measure{model.Reliability, model.PointAvailability} {
		targets := slices.DeleteFunc(s.explained(), func(name string) bool {
			return !slices.ContainsFunc(s.results, func(r model.Result) bool {
				v, known := r.Find(m)
				return known && v.Method != model.Simulated && !v.Estimated && r.Target.Name == name // `nines plot` simulates each time
			})
		})
		if len(targets) == 0 {
			continue
		}
		v := report.Variant{Explained: &report.Explained{Report: s.report()}}
		picture, err := s.timeCurves(s.ctx, []report.Variant{v}, s.plotFlags(targets), m)
		if err == nil {
			s.page.Courses = append(s.page.Courses, picture)
		} else if err := s.without(err, fmt.Sprintf("the %s over time is not known", m)); err != nil {
			return err
		}
	}
	return nil
}
