package cmd

import (
	"nines/cmd/internal/report"
	"nines/montecarlo"
)

// falseAlarm is the chance that a verification finds a disagreement where there is
// none.
const falseAlarm = 0.001

// verify simulates the model and compares the results of a report with that. The intervals are so wide that all of
// them hold together with probability 1 - falseAlarm. Rare, long outages make a false alarm likelier (see
// montecarlo/METHODS.md), so after a disagreement a second simulation with another seed decides.
func (p *program) verify(r *report.Report, opts montecarlo.Options) error {
	figures := 0
	for _, result := range r.Results {
		figures += len(result.Measures)
	}
	opts.Confidence = 1 - falseAlarm/float64(max(1, figures))
	for range 2 {
		opts.Progress = p.simulationProgress("auto", stoppingRule{})
		found, err := montecarlo.Simulate(p.ctx, r.System, opts)
		if err != nil {
			return err
		}
		s := p.describeSimulation(found, opts)
		s.Error = falseAlarm
		r.Verify(found.Results, s)
		if disagreements, _ := r.Disagreements(); found.Partial || disagreements == 0 {
			break
		}
		opts.Seed++
	}
	return nil
}
