package present

import (
	"context"
	"slices"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/output/report/webpage"
	"nines/cmd/internal/output/verdict"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// Review calculates the content of the HTML report on several designs. It compares the given services or, if that is nil,
// the lead of the first design. It sets the Evaluation of each design.
func Review(ctx context.Context, designs []analyze.Design, services []string, opts PageOptions) (*webpage.Review, error) {
	ctx, stop := context.WithCancel(ctx) // ends the work on other cores
	defer stop()
	review := &webpage.Review{}
	var builders []*designBuilder
	var reports []report.Report
	for i, d := range designs {
		b := &designBuilder{compared: services}
		b.pageBuilder = pageBuilder{Analyzer: d.Analyzer, opts: opts, page: &webpage.Page{}, risks: d.StartRisks(ctx)}
		page, err := b.build(ctx, report.FileName(d.Name())+", ", []pageStep{
			{"evaluating", b.evaluate},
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
		services = b.compared
		designs[i].Evaluation = &analyze.Evaluation{Results: b.results, Verdicts: b.verdicts, Subjects: page.Story.Subjects}
		review.Designs = append(review.Designs, webpage.Design{Page: page, Services: b.shown})
		builders = append(builders, b)
		reports = append(reports, *page.Answer)
	}
	var err error
	if review.Table, err = compareDesigns(ctx, designs, reports, services); err != nil {
		return nil, err
	}
	for _, d := range review.Designs {
		review.Table.SetTarget(d.Answer.File, d.Target)
	}
	review.Charts, err = designCharts(ctx, builders, services, review.Table.Tables())
	return review, err
}

// A designBuilder gathers the part of a review that is about one design.
type designBuilder struct {
	pageBuilder
	compared []string // the services of the review; nil until the first design has chosen its lead
	shown    []string // those services, with the design's own lead in place of any that it lacks
}

// addComparedVerdicts decides the requirements and the target, and makes the page lead with the first compared service.
func (b *designBuilder) addComparedVerdicts(ctx context.Context) error {
	decision, err := b.decide(ctx)
	if err != nil {
		return err
	}
	lead := b.page.Story.Lead
	if lead == "" {
		return analyze.NothingToCompare(b.Name())
	}
	if b.compared == nil {
		b.compared = []string{lead}
	}
	for _, name := range b.compared {
		if !slices.Contains(compiled.TargetNames(b.System.Targets), name) {
			name = lead
		}
		b.shown = lists.Unique(append(b.shown, name))
	}
	b.page.Story = b.LeadWith(b.shown[0])
	b.page.Lead = b.shown[0]
	b.addVerdicts(ctx, decision)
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
			v.Story = b.onTarget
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
