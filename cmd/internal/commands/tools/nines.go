package tools

import (
	"strings"

	"github.com/spf13/cobra"

	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/flagtype"
	"nines/cmd/internal/output/render"
	"nines/cmd/internal/output/report/listings"
)

// NinesCommand defines `nines nines`.
func NinesCommand(p *cli.Program) *cobra.Command {
	var out cli.OutputFlags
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
		Args:    cli.OneOrMoreArguments("a value to convert", flagtype.AvailabilityHint),
		PreRunE: p.PlanOutput,
		RunE: func(_ *cobra.Command, args []string) error {
			a, err := flagtype.ParseAvailability(strings.Join(args, " "))
			if err != nil {
				return err
			}
			return p.Publish(listings.NewEquivalents(a), &out)
		},
	}
	out.Bind(c, render.Formats(new(listings.Equivalents))...)
	return c
}
