package cmd

import (
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/output/report"
	"nines/dsl"
	"nines/model"
)

// ninesCommand defines `nines nines`.
func (p *program) ninesCommand() *cobra.Command {
	var out outputFlags
	c := &cobra.Command{
		Use:   "nines VALUE",
		Short: "Convert between availability, nines and downtime",
		Long: `Convert between availability, nines and downtime. No model is needed.

VALUE is a percentage, a number of nines, or a downtime per period, such as
20m/mo for 20 minutes per month. The output shows the downtime that this allows
(the error budget) for periods from a day to a year.`,
		Example: `  nines nines 99.95%
  nines nines 3.5 nines
  nines nines 20m/mo
  nines nines 43m/30d`,
		Args: oneOrMoreArguments("a value to convert", ninesHint),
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

const ninesHint = "Write a value such as `99.95%`, `3.5 nines`, `20m/mo` or `43m/30d`."

// parseAvailability reads a probability, a number of nines, a percentage, or a downtime per period. A percentage may
// leave out the % sign if it is at least 50. A lower number could also mean nines, so it is an error.
func parseAvailability(text string) (model.Prob, error) {
	if strings.Contains(text, "/") {
		return parseDowntimePerPeriod(text)
	}
	p, err := dsl.Probability(text)
	if err == nil {
		return p, nil
	}
	asPercentage, err := dsl.Probability(text + "%")
	switch {
	case err != nil:
		return p, usageError(ninesHint, "`%s` is not an availability between 0%% and 100%%.", text)
	case asPercentage.P < 0.5:
		return p, usageError("Write `"+text+"%` or `"+text+" nines`.", "`%s` is ambiguous without a unit.", text)
	}
	return asPercentage, nil
}

// parseDowntimePerPeriod returns the availability that corresponds to a text such as "20m/mo" or "43m/30d".
func parseDowntimePerPeriod(text string) (model.Prob, error) {
	downtimeText, periodText, _ := strings.Cut(text, "/")
	periodText = strings.TrimSpace(periodText)
	startsWithDigit := strings.IndexAny(periodText, "0123456789") == 0
	if !startsWithDigit { // A unit without a number, such as "mo", means "1mo".
		periodText = "1" + periodText
	}
	downtime, downtimeErr := dsl.Duration(strings.TrimSpace(downtimeText))
	period, periodErr := dsl.Duration(periodText)
	if downtimeErr != nil || periodErr != nil {
		return model.Prob{}, usageError(ninesHint,
			"`%s` is not a downtime per period. Both sides need a time unit.", text)
	}
	if fits := period > 0 && downtime <= period; !fits {
		return model.Prob{}, usageError(ninesHint, "The downtime in `%s` does not fit in its period.", text)
	}
	return model.ProbOf(downtime / period).Not(), nil // 1 minus the share of downtime
}
