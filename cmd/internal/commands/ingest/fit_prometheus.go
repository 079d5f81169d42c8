package ingest

import (
	"nines/cmd/internal/cli"
	"nines/cmd/internal/input/compiled"
	"nines/dsl/draft"
	"nines/model"
	"nines/model/history"
)

// fitServer runs `nines fit` on the own outages of the services that the server at an address monitors.
func fitServer(p *cli.Program, address string, f *fitFlags) error {
	var existing *compiled.Model
	if f.update != "" {
		a, err := p.Load([]string{f.update}, &cli.ModelFlags{})
		if err != nil {
			return err
		}
		existing = a.Model
	}
	m, err := measure(p, address, &f.ServerFlags, existing)
	if err != nil {
		return err
	}
	p.ShowDiagnostics(m.Diagnostics, model.Note)
	outages := m.History()
	priors, err := priors(p, f.known, outages.Components, f.update)
	if err != nil {
		return err
	}
	fit, err := outages.Fit(history.Options{
		From:     m.Traffic.From,
		To:       m.Traffic.To(),
		Known:    priors,
		Forecast: f.forecast,
		CanShare: draft.CanShare(p.Files.Texts[f.update], outages.Components, true /* monitored */),
	})
	if err != nil {
		return err
	}
	a := agreementWithMetrics(m)
	errorShares := map[string]float64{}
	for i, s := range m.Services {
		if s.Uptime == 0 {
			continue
		}
		errorShares[s.Name] = s.Errors
		if f.update == "" { // the output has no dependencies
			down := s.Downtime() / (s.Uptime + s.Downtime())
			a.Rows[i].Observed = new(down + (1-down)*s.Errors)
			a.Rows[i].Decisive = true
		}
	}
	text, changes, err := fittedModel(p, f.update, fit)
	if err != nil {
		return err
	}
	text, errorChanges := draft.WithErrors(text, errorShares)
	return writeFitted(p, f, a, draft.WithOrigin(text, m.Source, fit, m.Assumed), append(changes, errorChanges...))
}
