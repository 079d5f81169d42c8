package ingest

import (
	"cmp"
	"fmt"

	"nines/cmd/internal/cli"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/input/prometheus"
	"nines/cmd/internal/output/report/listings"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/safe"
	"nines/dsl/draft"
	"nines/model/encoding/topology"
	"nines/model/history"
)

// importPrometheus writes or updates a model from the metrics of the server at an address. It compares the
// model's downtime with the observed one.
func importPrometheus(p *cli.Program, address string, f *importFlags) error {
	output := f.output.File
	var text []byte
	var existing *compiled.Model
	if f.update != "" {
		var err error
		text, err = readImported(p, f.update)
		if err != nil {
			return err
		}
		p.Files.Texts[f.update] = text
		existing = compileImported(p, f.update, text)
	}
	m, err := measure(p, address, &f.server, existing)
	if err != nil {
		return err
	}
	m.Traffic.Calls = nil // makes room for the solver
	outages := m.History()
	var withAllServices []byte
	if f.update != "" {
		withAllServices, _ = draft.Update(text, m.Topology)
	}
	canShare := draft.CanShare(withAllServices, outages.Components, true /* monitored */)
	fit, err := outages.Fit(history.Options{From: m.Traffic.From, To: m.Traffic.To(), CanShare: canShare})
	if err != nil {
		return err
	}
	var changes []string
	if f.update == "" {
		text = draft.NewMonitored(m.Topology, fit)
	} else {
		text, changes = draft.UpdateMonitored(text, m.Topology, fit)
	}
	a := agreementWithMetrics(m)
	a.Diagnostics = m.Diagnostics
	a.Remarks = describeCalls(m.Topology)
	text = checkAgreement(p, a, cmp.Or(f.update, output), draft.WithOrigin(text, m.Source, fit, m.Assumed))
	if err := p.Ctx.Err(); err != nil {
		return err
	}
	if err := writeImported(p, f, text, changes); err != nil {
		return err
	}
	showAgreement(p, a, f.update, output)
	return nil
}

// agreementWithMetrics returns what a model of some metrics must reproduce. Only the entry services are decisive,
// because any other service gets no requests while its callers are down.
func agreementWithMetrics(m *prometheus.Measurement) *agreement {
	a := &agreement{
		Measured: listings.Measured{Source: m.Source, Monitored: true, From: m.Traffic.From, To: m.Traffic.To()},
		help:     "Run `nines explain MODEL` to see where its downtime comes from.",
	}
	hasGuesses := false
	for _, s := range m.Services {
		row := listings.MeasuredRow{Name: s.Name, Decisive: m.IsEntry(s.Name), Outages: len(s.Outages), Downtime: s.Downtime()}
		if s.Minutes > 0 {
			row.Observed = new(min(s.Unavailability, 1))
		}
		a.Rows = append(a.Rows, row)
		hasGuesses = hasGuesses || s.Outages == nil
	}
	if hasGuesses {
		a.help += " Services without outages keep their guessed failures, so a longer period with `--from DATE` may help."
	}
	return a
}

// describeCalls returns the remarks about the dependencies that an import has found.
func describeCalls(t *topology.Topology) []string {
	const listed = 8
	var hard, partial, soft int
	var unknown []string
	for _, s := range t.Services {
		for _, c := range s.Calls {
			switch {
			case c.Optional:
				soft++
			case !c.Measured:
				unknown = append(unknown, s.Name+" → "+c.To)
			case c.Hits == 1:
				hard++
			default:
				partial++
			}
		}
	}
	lines := []string{fmt.Sprintf("Dependencies: %d hard, %d partial, %d soft and %d unknown.",
		hard, partial, soft, len(unknown))}
	if unknown != nil {
		lines = append(lines, "An unknown call is imported as hard for the requests that may need it: "+
			safe.Text(lists.Join(unknown, listed))+".")
	}
	return append(lines, "The period cannot show rare disasters, such as the loss of a zone. Add those yourself.")
}
