package present

import (
	"context"
	"slices"
	"strconv"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/plots"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/failure"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/shell"
	"nines/model"
)

// drawYear draws a typical simulated year of one service.
func (p *plot) drawYear(ctx context.Context) (chart.Picture, error) {
	if len(p.variants) > 1 {
		return nil, p.cannotCompare("Give one file and at most one `--scenario`, or use `--kind downtime` to compare them.")
	}
	if p.HasWindow && p.Window != judge.UsualWindow {
		return nil, failure.Invalid("Leave out `--window`, or use `--kind downtime`.",
			"`--kind year` has windows of 30 d, but got %s.", quantity.Period(p.Window))
	}
	service, err := p.onlyTarget(p.variants[0])
	if err != nil {
		return nil, err
	}
	runs := 0
	if p.HasRuns {
		runs = p.Runs
	}
	return yearChart(ctx, p.variants[0].analysis, service, runs)
}

// yearChart draws a typical one of some simulated years of a service. If runs is 0, the analysis chooses their number.
func yearChart(ctx context.Context, a *analyze.Analyzer, service string, runs int) (chart.Picture, error) {
	if err := needsRepairTimes(a.System, service); err != nil {
		return nil, err
	}
	i := slices.IndexFunc(a.System.Targets, func(t model.Target) bool { return t.Name == service })
	if facts := judge.FactsOf(a.System, a.System.Targets[i]); len(facts.Unrepaired) > 0 && !facts.Repaired {
		return nil, failure.NoResult("Use `--kind reliability` to see how long it lasts.",
			"There is no typical year to draw, because %s is never repaired.", service)
	}
	year, err := a.TypicalYear(ctx, service, runs)
	if err != nil {
		return nil, err
	}
	d := designOf(a, nil)
	if year.Downtime == 0 {
		found, err := a.Results(ctx, analyze.Question{Targets: []string{year.Target.Name}, LongRun: true})
		if err == nil {
			d.Results = found.Results
		} else if !analyze.IsLimit(err) || ctx.Err() != nil {
			return nil, err
		}
	}
	return plots.Year(d, year, storyCommand(a, service, runs)), nil
}

// storyCommand returns the command that prints the timeline of the year in yearChart.
func storyCommand(a *analyze.Analyzer, service string, runs int) string {
	in := report.NewInput(a.Name(), a.Variant.Scenario, a.Variant.Set, a.System)
	in.GivenMission = summary.YearLength
	in.Paths = a.Paths
	words := []string{"--story", "typical"}
	// The lead can depend on the mission, so name the service unless there is no other.
	if a.Targets != nil || len(a.Services()) > 1 {
		words = append(words, "--system", shell.Word(service))
	}
	if runs > 0 {
		words = append(words, "--runs", strconv.Itoa(runs))
	}
	if a.Seed != 1 {
		words = append(words, "--seed", strconv.FormatUint(a.Seed, 10))
	}
	return in.Suggest("simulate", words...)
}
