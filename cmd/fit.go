package cmd

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"nines/cmd/internal/lists"
	"nines/dsl"
	"nines/dsl/draft"
	"nines/dsl/syntax"
	"nines/model"
	"nines/model/figures"
	"nines/model/history"
)

func (p *program) fitCommand() *cobra.Command {
	var out outputFlags
	var from, to time.Time
	var known []string
	units := map[string]int{}
	dates, decimal := choice{"", []string{history.DayFirst, history.MonthFirst}}, choice{"", []string{history.Comma, history.Point}}
	deploys, update := 0, ""
	c := &cobra.Command{
		Use:   "fit INCIDENTS.csv",
		Short: "How often things fail and for how long, from past incidents",
		Long: `fit reads a table of incidents and tells how often each component fails and how
long that lasts, as params to paste into a model, each with the range in which it
lies with 90 %. The columns are component, start, end or duration, and if you like
cause, and hits, the share of the requests that failed. What PagerDuty, Jira, Opsgenie,
Statuspage, ServiceNow and spreadsheets export has others, which are known too. An
incident without an end still lasts; a component without a start was watched and has
not failed.

Say with --from when the watching began. Otherwise it begins with the first
incident, which then does not count. A name that stands for several, as 50 pumps, was
watched as often: --units says so, or the model that is updated. A service of an
imported model, whose params are about all services, gets params of its own.

The ranges are those of Jeffreys' prior. The chi-square bounds of handbooks are wider.`,
		Example: `  nines fit incidents.csv --from 2025-01-01 --to 2026-01-01
  nines fit incidents.csv --from 2025-01-01 --deploys 412 --update shop.nines
  nines fit incidents.csv --from 2025-01-01 --units pump=50
  nines fit incidents.csv --known db=host.node`,
		Args: arguments(1, 1, "one table", "write nines fit INCIDENTS.csv, - for standard input"),
	}
	out.bindFile(c)
	c.Flags().Func("from", "the watching began on `DATE`", dateFlag(&from))
	c.Flags().Func("to", "the watching ended on `DATE` (default with the last incident)", dateFlag(&to))
	c.Flags().IntVar(&deploys, "deploys", 0, "there were `N` deploys; incidents whose cause is a deploy tell how many were bad")
	c.Flags().StringArrayVar(&known, "known", nil, "begin with a figure of nines known, `COMPONENT=KEY` (repeatable)")
	c.Flags().Func("units", "`COMPONENT=N`: the name stands for N of them (repeatable; default as many as the model has)", unitsFlag(units))
	c.Flags().Var(&dates, "dates", "`ORDER` of dates as 03/04/2025, if no other date tells: "+strings.Join(dates.options, ", "))
	c.Flags().Var(&decimal, "decimal", "`SIGN` before the decimals of numbers as 2,400, if no other number tells: "+strings.Join(decimal.options, ", "))
	c.Flags().StringVar(&update, "update", "", "give params of these names in the model `FILE` the new values")
	c.RunE = func(_ *cobra.Command, args []string) error {
		text, err := p.readTable(args[0])
		if err != nil {
			return err
		}
		counted, err := p.unitsOf(units, update)
		if err != nil {
			return err
		}
		incidents, problems := history.Read(args[0], text, history.Reading{Dates: dates.value, Decimal: decimal.value, Units: counted})
		if incidents == nil {
			return p.refuse(args, problems...)
		}
		p.showDiagnostics(problems, model.Note)
		for _, name := range slices.Sorted(maps.Keys(units)) {
			if !slices.ContainsFunc(incidents.Components, func(c string) bool { return strings.EqualFold(c, name) }) {
				return usageError(didYouMean(name, incidents.Components), "--units %s: there is no component %s", name, name)
			}
		}
		options := history.Options{From: from, To: to, Deploys: deploys}
		if options.Known, err = p.priors(known, incidents.Components, update); err != nil {
			return err
		}
		fit, err := incidents.Fit(options)
		if err != nil {
			return usageError("", "%s: %w", args[0], err)
		}
		lines, params := draft.History(fit)
		if update == "" {
			return p.write(out.file, lines)
		}
		return p.updateParams(update, out.file, params, fit)
	}
	return c
}

func unitsFlag(into map[string]int) func(string) error {
	return func(s string) error {
		name, digits, _ := strings.Cut(s, "=")
		n, err := strconv.Atoi(strings.TrimSpace(digits))
		if err != nil || n < 1 || n > 1e9 || name == "" {
			return usageError("write it like --units pump=50", "expected component=number, got %s", s)
		}
		into[strings.TrimSpace(name)] = n
		return nil
	}
}

// unitsOf returns a function for the number of units behind a component name: as given by --units, else as in the
// model, else 1.
func (p *program) unitsOf(given map[string]int, file string) (func(component string) int, error) {
	counts := map[string]int{}
	plain := func(name string) string { return strings.ToLower(syntax.NameFor(name)) }
	if file != "" {
		text, err := p.read(file)
		if err != nil {
			return nil, err
		}
		if sys, _ := dsl.Load(file, text, p.dslOptions()); sys != nil {
			for _, part := range sys.Parts {
				counts[plain(part.Template)]++
			}
		}
	}
	for name, n := range given {
		counts[plain(name)] = n
	}
	return func(component string) int { return max(counts[plain(component)], 1) }, nil
}

// priors turns the COMPONENT=KEY pairs of --known into priors.
func (p *program) priors(pairs, components []string, beside string) (map[string]history.Prior, error) {
	if pairs == nil {
		return nil, nil
	}
	list, err := p.knownFigures(beside)
	if err != nil {
		return nil, err
	}
	priors := map[string]history.Prior{}
	for _, pair := range pairs {
		name, key, found := strings.Cut(pair, "=")
		i := slices.IndexFunc(list, func(f figures.Figure) bool { return f.Key == key })
		switch {
		case !found:
			return nil, usageError("write it like --known db=host.node", "--known %s: expected component=key", pair)
		case !slices.Contains(components, name):
			return nil, usageError(didYouMean(name, components), "--known %s: there is no component %s", pair, name)
		case i < 0:
			keys := lists.Map(list, func(f figures.Figure) string { return f.Key })
			return nil, usageError(nearestOr("nines known lists them", key, keys), "--known %s: there is no figure %s", pair, key)
		}
		f := &list[i]
		text, mistake := draft.Figure(f)
		if mistake != nil {
			return nil, p.refuse([]string{list[i].Pos.File}, *mistake)
		}
		sys, _ := dsl.Load("", text, dsl.Options{})
		if len(sys.Parts) != 1 || len(sys.Parts[0].Modes) != 1 || sys.Parts[0].Bought {
			return nil, usageError("take one with `fails every`", "--known %s: %s does not say how often something fails", pair, key)
		}
		mode := &sys.Parts[0].Modes[0]
		prior := history.Prior{Every: mode.Every.Mean()}
		if f.Low != "" {
			prior.Low, _ = dsl.Duration(f.Low) // it was loaded with the figure, or is no interval
			prior.High, _ = dsl.Duration(f.High)
		}
		if mode.Repair != nil {
			prior.Repair = mode.Repair.Mean()
		}
		priors[name] = prior
	}
	return priors, nil
}

// updateParams writes fitted values into the params of a model, and lists the changes and the data behind them.
func (p *program) updateParams(from, to string, params []draft.Param, fit *history.Fit) error {
	text, err := p.readForUpdate(from)
	if err != nil {
		return err
	}
	if releases := draft.Releases(text, fit); releases != nil {
		params = append(params, *releases)
	}
	updated, measured := draft.Measured(text, fit)
	updated, changes, absent := draft.Set(updated, params)
	changes = append(measured, changes...)
	if len(absent) == len(params) {
		return usageError("without --update nines fit prints them to paste", "%s has no param %s", from, strings.Join(absent, ", "))
	}
	if absent != nil {
		changes = append(changes, "it has no param "+strings.Join(absent, ", "))
	}
	if len(changes) > 0 {
		changes = append(draft.Exposures(fit), changes...)
	}

	return p.writeUpdated(from, to, updated, changes)
}

// dateFlag reads a date on the command line.
func dateFlag(into *time.Time) func(string) error {
	return func(s string) (err error) {
		if *into, err = history.Time(s); err != nil {
			return usageError("write it like 2026-03-14", "%w", err)
		}
		return nil
	}
}
