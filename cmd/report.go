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
	"nines/cmd/internal/summary"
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
		Short: "Write a self-contained HTML report",
		Long: `report writes one HTML page about a model. Its first screen is a summary for
managers: availability, downtime, time to failure, the largest causes and the
best fixes. The details follow: requirements, causes of downtime, a plan to
reach the SLO, architecture diagrams, all services, risk over time, and inputs.

The page needs no network and no JavaScript, so you can email it or print it.

report exits with 0 even if a requirement is missed. Use nines check in CI.`,
		Example: `  nines report shop.nines -o shop.html
  nines report shop.nines --simulate --window 30d -o shop.html
  nines report --scenario "black friday" --system checkout -o checkout.html`,
		Args: oneModel,
	}
	f.modelFlags.bind(c)
	f.flags = c.Flags()
	f.flags.BoolVar(&f.simulate, "simulate", false, "add simulated distributions of downtime and outage length")
	f.sampleFlags.bind(c)
	f.limitFlags.bind(c)
	f.bindFile(c)
	c.RunE = func(_ *cobra.Command, files []string) error { return p.writeReport(files, f) }
	return c
}

// writeReport builds the HTML report and writes it. If it is interrupted once the main results are known, it writes the
// page without the remaining parts.
func (p *program) writeReport(files []string, f *reportFlags) error {
	if err := f.sampleFlags.check(); err != nil {
		return err
	}
	sys, diagnostics, err := p.load(files, &f.modelFlags)
	if err != nil {
		return err
	}
	s := &reportPage{program: p, reportFlags: f, files: files, sys: sys, page: &report.Page{}}
	steps := []struct {
		activity string
		do       func() error
	}{
		{"evaluating", s.addResults},
		{"checking requirements", s.addVerdicts},
		{"looking for causes", s.addCauses},
		{"ranking fixes", s.addFixes},
		{"looking for a plan", s.addPlans},
		{"drawing the architecture", s.addGraphs},
		{"comparing services and scenarios", s.addOverview},
		{"calculating the risk over time", s.addTimeCharts},
		{"simulating", s.addSimulation},
	}
	var interrupted error
	for _, step := range steps {
		p.showProgress("report: " + step.activity)
		err := step.do()
		if errors.Is(err, context.Canceled) && s.page.Explained != nil {
			s.noteOmission("This report is incomplete, because nines was interrupted while %s.", step.activity)
			interrupted = err
			break
		}
		if err != nil {
			return err
		}
	}
	s.page.Answer.Diagnostics = append(diagnostics, s.page.Answer.Diagnostics...)
	s.page.Version = version()
	s.page.Command = s.commandLine()
	s.addSource()
	var text bytes.Buffer
	if err := s.page.HTML(&text); err != nil {
		return err
	}
	return cmp.Or(p.write(f.file, text.Bytes()), interrupted)
}

// A reportPage gathers the content of the HTML report.
type reportPage struct {
	*program
	*reportFlags
	files   []string
	sys     *model.System
	page    *report.Page
	results []model.Result // the results behind page.Answer
}

// report returns a report without results.
func (s *reportPage) report() report.Report {
	r := s.newReport("report", s.files, &s.modelFlags, s.sys)
	r.Selected = len(s.systems) > 0
	r.Timed = s.timed()
	return r
}

// addResults evaluates every service and chooses the headline, as eval does.
func (s *reportPage) addResults() error {
	opts := s.options(s.systems)
	opts.At = s.at.seconds
	opts.Budget = true
	opts.Progress = s.answered
	found, err := s.answer(s.sys, "auto", answer.Options{Options: opts, Seed: s.seed})
	if err != nil {
		return err
	}
	s.results = found.Results
	order := s.byInterest()
	slices.SortStableFunc(s.results, func(a, b model.Result) int { return order[a.Target.Name] - order[b.Target.Name] })
	r := s.report()
	s.page.Answer = &r
	r.SetResults(s.results)
	r.Diagnostics = found.Notes
	if found.Simulation != nil {
		r.SetSimulation(s.describeSimulation(found.Simulation, montecarlo.Options{Seed: s.seed, Confidence: answer.Confidence}))
	}
	if r.FaultTree {
		return nil
	}
	r.Diagnostics = append(r.Diagnostics, independenceNote(s.sys, s.results)...)
	r.SetHeadline(s.systems)
	simulated, err := answer.TimeToFailure(s.ctx, s.sys, s.results, summary.Choose(s.sys, s.systems), s.seed)
	r.SetSimulatedMTTF(simulated, s.seed)
	return err
}

// How much a service interests the reader of a report. The most interesting come first.
const (
	firstService      = iota // see summary.First
	headlineService          // the other members of a comparison
	requiredService          // it has a requirement
	otherService             // a system, or a service that no other depends on
	dependencyService        // it is explained only on request
)

// byInterest returns the rank of each service and system by its name.
func (s *reportPage) byInterest() map[string]int {
	ranks := map[string]int{}
	needed := s.sys.Needed()
	for _, t := range s.sys.Targets {
		ranks[t.Name] = otherService
		if t.Kind == "service" && needed[t.Node] {
			ranks[t.Name] = dependencyService
		}
	}
	for _, q := range s.sys.Requirements {
		ranks[s.sys.Targets[q.Target].Name] = requiredService
	}
	for _, name := range summary.Choose(s.sys, s.systems) {
		ranks[name] = headlineService
	}
	ranks[summary.First(s.sys, s.systems)] = firstService
	return ranks
}

// addVerdicts decides the requirements, as check does.
func (s *reportPage) addVerdicts() error {
	check := report.Check{Report: s.report()}
	flags := &decideFlags{limitFlags: s.limitFlags, confidence: decideConfidence, seed: s.seed}
	verdicts, err := s.decide(s.ctx, &check, s.systems, flags, s.editableText(s.files, &s.modelFlags))
	if err != nil {
		return err
	}
	check.SetVerdicts(verdicts)
	s.page.Required = report.NewChecks([]report.Check{check}, nil)
	return nil
}

// maxExplained is the number of services for which a report lists the causes of downtime.
const maxExplained = 8

// addCauses explains the most interesting services, and adds the likely ranges of their results.
func (s *reportPage) addCauses() error {
	order := s.byInterest()
	f := &explainFlags{modelFlags: s.modelFlags, limitFlags: s.limitFlags, cuts: defaultCuts}
	f.systems = nil
	for _, r := range s.results {
		if order[r.Target.Name] != dependencyService && len(f.systems) < maxExplained {
			f.systems = append(f.systems, r.Target.Name)
		}
	}
	if len(f.systems) < len(s.results) {
		s.noteOmission("The causes are listed for %d of the %d services. To see those of another one, add `--system NAME`.",
			len(f.systems), len(s.results))
	}
	explained := &report.Explained{Report: s.report()}
	explained.Each = true
	explained.Complete = true
	s.page.Explained = explained
	notes, err := f.explain(s.ctx, explained, s.editableText(s.files, &s.modelFlags))
	if err != nil {
		return s.omitIfUnknown(err, "The causes of downtime are missing")
	}
	for _, note := range notes {
		if note.Code == summary.SimulatedCode { // it says why fixes are missing; the results have the other notes already
			s.noteOmission("%s %s", note.Summary, note.Help)
		}
	}
	slices.SortStableFunc(explained.Explanations, func(a, b model.Explanation) int {
		return order[a.Target.Name] - order[b.Target.Name]
	})
	notes = s.addUncertainty(s.files, &s.modelFlags, explained, &s.limitFlags)
	s.page.Answer.Diagnostics = append(s.page.Answer.Diagnostics, notes...)
	s.page.CopyRanges()
	return nil
}

// noteOmission adds a note on what the page leaves out.
func (s *reportPage) noteOmission(format string, args ...any) {
	s.page.Omitted = append(s.page.Omitted, fmt.Sprintf(format, args...))
}

// omitIfUnknown turns an error that only means "no answer" into a note on the page, and returns any other error.
// consequence is a sentence without its period.
func (s *reportPage) omitIfUnknown(err error, consequence string) error {
	var f *exitError
	if answer.IsLimit(err) || errors.Is(err, graph.ErrLarge) || errors.As(err, &f) && f.code == exitUndecided {
		s.noteOmission("%s: %s.", consequence, strings.TrimSuffix(s.describeError(err).Error(), "."))
		return nil
	}
	return err
}

// explainedNames returns the names of the explained services, the most interesting first.
func (s *reportPage) explainedNames() []string {
	return lists.Map(s.page.Explained.Explanations, func(x model.Explanation) string { return x.Target.Name })
}

// addFixes picks the best fixes for the headline service, and calculates what they reach together.
func (s *reportPage) addFixes() error {
	headline := summary.Choose(s.sys, s.systems)
	list := s.page.Explained.Explanations
	if s.page.Answer.FaultTree || len(headline) != 1 || len(list) == 0 || list[0].Target.Name != headline[0] {
		return nil
	}
	fixes := &s.page.Fixes
	fixes.List = improve.Best(&list[0], report.MaxFixes)
	text := engineText(s.editableText(s.files, &s.modelFlags))
	var err error
	fixes.Together, err = improve.Together(s.ctx, &list[0], fixes.List, text, s.options(nil))
	return err
}

// maxReportPlans is the number of services for which a report looks for a plan.
const maxReportPlans = 2

// addPlans looks for the changes with which the first services reach their SLO, or else the next nine.
func (s *reportPage) addPlans() error {
	text := s.editableText(s.files, &s.modelFlags)
	if text == nil {
		return nil
	}
	s.page.Improved = &report.Improved{Report: s.report()}
	names := s.explainedNames()
	for _, name := range names[:min(len(names), maxReportPlans)] {
		plan, err := improve.Find(s.ctx, s.sys, name, improve.Options{Options: s.options(nil), Text: text, Next: true, Quick: true})
		switch {
		case err == nil:
			s.page.Improved.Plans = append(s.page.Improved.Plans, *plan)
		case errors.Is(err, improve.ErrLong) || answer.IsLimit(err):
			s.noteOmission("There is no plan for %s, because the search would take too long. Run `nines improve` to get one.", name)
		case !errors.Is(err, improve.ErrUnknown):
			return err
		}
	}
	return nil
}

// addSimulation simulates the distributions of the explained services, if --simulate asks for them.
func (s *reportPage) addSimulation() error {
	if !s.simulate || s.explainedNames() == nil {
		return nil
	}
	opts := montecarlo.Options{
		Runs:       s.runs,
		Seed:       s.seed,
		Confidence: plotConfidence,
		At:         s.at.seconds,
		Windows:    []float64{s.window.seconds},
		Targets:    s.explainedNames(),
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

// commandLine returns the command that reproduces the page, quoted for a shell and without --output.
func (s *reportPage) commandLine() string {
	words := append([]string{"nines", "report"}, s.files...)
	for _, name := range [...]string{"scenario", "set", "system", "at", "mission", "simulate", "runs", "window", "seed"} {
		if !s.simulate && (name == "simulate" || name == "runs" || name == "window") {
			continue
		}
		for _, value := range flagValues(s.flags, name) {
			if strings.ContainsAny(value, " \t\"'$&|<>;()*?[]#~\\!{}`") {
				value = "'" + strings.ReplaceAll(value, "'", `'\''`) + "'"
			}
			words = append(words, "--"+name)
			if name != "simulate" {
				words = append(words, value)
			}
		}
	}
	return strings.Join(words, " ")
}

// maxSourceShown is the size in bytes of the largest model whose text a report includes.
const maxSourceShown = 256 << 10

// addSource adds the text and the statements of the model.
func (s *reportPage) addSource() {
	text := s.sources[s.files[0]]
	switch {
	case len(s.files) > 1:
	case len(text) > maxSourceShown:
		s.noteOmission("The model source is not included, because it is too large (%d KiB).", len(text)>>10)
	default:
		s.page.Source = text
	}
	if s.page.Answer.FaultTree {
		return
	}
	first := map[string]*model.Part{} // the first replica of each declared component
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

// maxGraphNodes is the number of nodes in the largest diagram that a report includes.
const maxGraphNodes = 2000

// addGraphs draws the dependencies, and the failure domains if there are any.
func (s *reportPage) addGraphs() error {
	views := []string{dependsView}
	if slices.ContainsFunc(s.sys.Parts, func(p model.Part) bool { return p.Kind == model.Domain }) {
		views = append(views, domainsView)
	}
	headline := summary.Choose(s.sys, s.systems) // the colors show its causes of downtime
	explanations := lists.Filter(s.page.Explained.Explanations, func(x model.Explanation) bool {
		return slices.Contains(headline, x.Target.Name)
	})
	for _, view := range views {
		f := &graphFlags{
			modelFlags:   s.modelFlags,
			limitFlags:   s.limitFlags,
			view:         choice{value: view},
			explanations: explanations,
		}
		g, caption, err := f.graph(s.ctx, s.sys, s.files)
		if err == nil && len(g.Nodes) > maxGraphNodes {
			s.noteOmission("An architecture diagram is missing, because it would have %d nodes. Run `nines graph` to draw it.", len(g.Nodes))
			continue
		}
		var picture chart.Picture
		if err == nil {
			picture, err = diagram.New(g, caption)
		}
		if err == nil {
			s.page.Graphs = append(s.page.Graphs, picture)
		} else if err := s.omitIfUnknown(err, "An architecture diagram is missing"); err != nil {
			return err
		}
	}
	return nil
}

// plotFlags returns the flags for a chart of the named services.
func (s *reportPage) plotFlags(targets []string) *plotFlags {
	chosen := variantFlags{modelFlags: modelFlags{systems: targets}}
	return &plotFlags{
		variantFlags: chosen,
		limitFlags:   s.limitFlags,
		steps:        coarseSteps,
		sampleFlags:  sampleFlags{runs: plotRuns, seed: s.seed},
	}
}

// maxOverviewTargets is the number of services above which a report does not evaluate every scenario for a chart.
const maxOverviewTargets = 60

// addOverview charts the availability of all services. Without --scenario it compares all scenarios of the file.
func (s *reportPage) addOverview() error {
	isMission := slices.ContainsFunc(s.page.Explained.Explanations, func(x model.Explanation) bool { return x.At > 0 })
	if s.page.Answer.FaultTree || isMission || len(s.page.Answer.Results) > maxOverviewTargets {
		return nil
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
			s.noteOmission("The chart of all services leaves out the scenario %q, because the model has errors in it.", name)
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
		return s.omitIfUnknown(err, "The chart of all services is missing")
	}
	s.page.Overview = append(s.page.Overview, picture)
	return nil
}

// addTimeCharts charts the measures that depend on time. It leaves out services for which every point of the curve would
// need a simulation.
func (s *reportPage) addTimeCharts() error {
	headline := summary.Choose(s.sys, s.systems) // each point of a curve costs an evaluation
	for _, m := range []model.Measure{model.Reliability, model.PointAvailability} {
		targets := slices.DeleteFunc(s.explainedNames(), func(name string) bool {
			return !slices.Contains(headline, name) || !slices.ContainsFunc(s.results, func(r model.Result) bool {
				v, known := r.Find(m)
				return known && v.Method != model.Simulated && !v.Estimated && r.Target.Name == name
			})
		})
		if len(targets) == 0 {
			continue
		}
		v := report.Variant{Explained: &report.Explained{Report: s.report()}}
		picture, err := s.timePicture(s.ctx, []report.Variant{v}, s.plotFlags(targets), m)
		if err == nil {
			s.page.TimeCharts = append(s.page.TimeCharts, picture)
		} else if err := s.omitIfUnknown(err, "The chart of the "+m.Called()+" over time is missing"); err != nil {
			return err
		}
	}
	return nil
}
