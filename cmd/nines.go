package cmd

import (
	"cmp"
	"math"
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/report"
	"nines/dsl"
	"nines/model"
)

func (p *program) ninesCommand() *cobra.Command {
	var out outputFlags
	c := &cobra.Command{
		Use:   "nines VALUE",
		Short: "Availability as nines and downtime, and back",
		Long:  "nines turns an availability or a downtime per period into the other.",
		Example: `  nines nines 99.95%
  nines nines 3.5 nines
  nines nines 20m/mo
  nines nines 43m/30d`,
		Args: arguments(1, math.MaxInt, "a value", ninesHint),
		RunE: func(_ *cobra.Command, args []string) error {
			a, err := parseAvailability(strings.Join(args, " "))
			if err != nil {
				return err
			}
			return p.publish(report.NewEquivalents(a), &out)
		},
	}
	out.bind(c, report.Formats(new(report.Equivalents))...)
	return c
}

const ninesHint = `write it like 99.95%, "3.5 nines", 20m/mo or 43m/30d`

// parseAvailability reads a probability, a percentage with or without its sign, or a downtime per period.
func parseAvailability(text string) (model.Prob, error) {
	if down, period, rate := strings.Cut(text, "/"); rate {
		seconds, err := dsl.Duration(strings.TrimSpace(down))
		if period = strings.TrimSpace(period); strings.IndexAny(period, "0123456789") != 0 {
			period = "1" + period
		}
		length, err2 := dsl.Duration(period)
		if err = cmp.Or(err, err2); err != nil {
			return model.Prob{}, usageError(ninesHint, "%s: %w", text, err)
		}
		if !(seconds <= length && length > 0) {
			return model.Prob{}, usageError(ninesHint, "%s is more than all the time there is", text)
		}
		return model.ProbOf(seconds / length).Not(), nil
	}
	p, err := dsl.Probability(text)
	if err == nil {
		return p, nil
	}
	percent, bare := dsl.Probability(text + "%")
	switch {
	case bare != nil:
		return p, usageError(ninesHint, "%s: %w", text, err)
	case percent.P < 0.5:
		return p, usageError(ninesHint, "%s: expected a unit, as in %s%% or \"%s nines\"", text, text, text)
	}
	return percent, nil
}
