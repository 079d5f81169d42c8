package present

import (
	"context"
	"slices"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/analyze/planning"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/output/report/webpage"
	"nines/cmd/internal/output/verdict"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// Review calculates the content of the HTML report on several designs. It compares the given services or, if that is nil,
// the analyze.ComparedService. It sets the Evaluation of each design.
func Review(ctx context.Context, designs []analyze.Design, services []string, opts PageOptions) (*webpage.Review, error) {
	ctx, stop := context.WithCancel(ctx) // ends the work on other cores
	defer stop()
	builders, err := decideDesigns(ctx, designs, opts)
	if err != nil {
		return nil, err
	}
	if services == nil {
		services = []string{analyze.ComparedService(ctx, designs)}
	}
	review := &webpage.Review{}
	var reports []report.Report
	for i, b := range builders {
		b.compared = services
		page, err := b.build(ctx, report.FileName(b.Name())+", ", []pageStep{
			{"checking requirements", b.addComparedVerdicts},
			{"summarizing", b.addResults},
			{"looking for causes", b.addComparedCauses},
			{"looking for a plan", b.addTargetPlan},
			{"drawing the architecture", b.addDependencies},
			{"simulating", b.addSimulation},
		})
		if err != nil {
			return nil, err
		}
		designs[i].Evaluation = &analyze.Evaluation{Results: b.results, Verdicts: b.verdicts, Subjects: page.Story.Subjects}
		review.Designs = append(review.Designs, webpage.Design{Page: page, Services: b.shown})
		reports = append(reports, *page.Answer)
	}
	if review.Table, err = compareDesigns(ctx, designs, reports, services); err != nil {
		return nil, err
	}
	review.Charts, err = designCharts(ctx, builders, services, review.Table.Tables())
	return review, err
}

// A designBuilder gathers the part of a review that is about one design.
type designBuilder struct {
	pageBuilder
	decision *analyze.Decision
	compared []string // the services of the review
	shown    []string // those services, with the design's own lead in place of any that it lacks
}

// decideDesigns returns a builder for each design. It has decided the requirements, on which the compared service depends.
func decideDesigns(ctx context.Context, designs []analyze.Design, opts PageOptions) (builders []*designBuilder, err error) {
	var analyzers []*analyze.Analyzer
	for _, d := range designs {
		analyzers = append(analyzers, d.Analyzer)
	}
	if err := planning.CheckKeepAmong(opts.Keep, analyzers...); err != nil {
		return nil, err
	}
	for _, a := range analyzers {
		b := &designBuilder{pageBuilder: pageBuilder{Analyzer: a, opts: opts, page: &webpage.Page{}, risks: a.StartRisks(ctx)}}
		a.Progress().Begin(report.FileName(a.Name()) + ", evaluating")
		if err := b.evaluate(ctx); err != nil {
			return nil, err
		}
		if b.decision, err = b.decide(ctx); err != nil {
			return nil, err
		}
		builders = append(builders, b)
	}
	return builders, nil
}

// addComparedVerdicts adds the verdicts, decides the target, and makes the page lead with the first compared service.
func (b *designBuilder) addComparedVerdicts(ctx context.Context) error {
	lead := b.page.Story.Lead
	if lead == "" {
		return analyze.NothingToCompare(b.Name())
	}
	for _, name := range b.compared {
		if !slices.Contains(compiled.TargetNames(b.System.Targets), name) {
			name = lead
		}
		b.shown = lists.Unique(append(b.shown, name))
	}
	b.page.Story = b.LeadWith(b.shown[0])
	b.page.Lead = b.shown[0]
	b.addVerdicts(ctx, b.decision)
	return b.addTarget(ctx, b.shown)
}

func (b *designBuilder) addComparedCauses(ctx context.Context) error {
	noFixes := []string{}
	return b.addCauses(ctx, b.shown, noFixes)
}

func (b *designBuilder) addDependencies(ctx context.Context) error {
	return b.omitIfUnknown(b.addGraph(ctx, GraphOptions{View: DependsView}), "The architecture diagram is missing")
}

// designCharts returns the chart of `nines plot` for several files, from the results and changes in the tables. There is none
// unless every design has a yearly downtime.
func designCharts(ctx context.Context, builders []*designBuilder, services []string, tables []*report.Report) ([]chart.Picture, error) {
	p := &plot{}
	p.Targets = services
	for i, b := range builders {
		if b.endsDown() {
			return nil, nil
		}
		v := newVariant(report.FileName(b.Name()), b.Analyzer, true /* isCompared */)
		v.Results = b.results
		v.Story = verdict.WithRisks(b.page.Story)
		if b.page.Target != nil { // The chart marks the target, as the conclusion does.
			v.HasTarget = true
			v.Story = verdict.WithRisks(b.onTarget)
			v.System = b.onTarget.System
		}
		v.Changes = map[string]*model.Value{}
		for _, t := range tables {
			v.Changes[t.Scenarios[i].Name] = t.Scenarios[i].DowntimeChange()
		}
		p.variants = append(p.variants, v)
	}
	g, err := p.availabilityChart(ctx)
	if g == nil {
		return nil, err
	}
	return []chart.Picture{g}, nil
}
