package publish

import (
	"github.com/spf13/cobra"

	"nines/cmd/internal/cli/exit"
	"nines/cmd/internal/cli/flagtype"
	"nines/cmd/internal/output/present"
)

// sampleFlags control the simulations behind the charts of plot and report.
type sampleFlags struct {
	runs   int // the minimum number of simulated runs
	seed   uint64
	window flagtype.Duration // the length of the periods in which downtime is counted
}

// bind adds --runs, --seed and --window to a command.
func (f *sampleFlags) bind(c *cobra.Command) {
	const day = 24 * 60 * 60 // in seconds
	f.window = flagtype.Duration{Seconds: 30 * day, Text: "30d"}
	c.Flags().IntVar(&f.runs, "runs", present.DefaultRuns, "simulate at least `N` runs")
	c.Flags().Uint64Var(&f.seed, "seed", 1, "use `N` as the random seed")
	c.Flags().Var(&f.window, "window", "count downtime in windows of length `T`")
}

// check returns an error if the flags ask for no runs.
func (f *sampleFlags) check() error {
	if f.runs < 1 {
		return exit.Usage("Leave the flag out, and nines chooses the number of runs.", "`--runs` must be at least 1.")
	}
	return nil
}
