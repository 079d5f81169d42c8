package cmd

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/report"
	"nines/montecarlo"
)

func (p *program) mergeCommand() *cobra.Command {
	out := &outputFlags{}
	c := &cobra.Command{
		Use:   "merge PART...",
		Short: "Join the parts of a simulation that was shared out",
		Long: `merge joins the parts that nines simulate --shard has written into one result,
the same as that of one simulation of all runs.`,
		Example: `  nines simulate shop.nines --runs 1000000 --shard 1/2
  nines simulate shop.nines --runs 1000000 --shard 2/2
  nines merge shop.*.part`,
		Args: arguments(1, math.MaxInt, "the parts of a simulation", "nines simulate --shard 1/10 writes one"),
	}
	out.bind(c, report.Formats(new(report.Report))...)
	c.RunE = func(_ *cobra.Command, files []string) error {
		parts, err := readParts(files)
		if err != nil {
			return err
		}
		first := parts[0]
		f := newSimulateFlags(&cobra.Command{})
		for name, values := range first.Flags {
			for _, value := range values {
				if err := f.flags.Set(name, value); err != nil {
					return err
				}
			}
		}
		f.outputFlags, p.sources = *out, first.Texts
		sys, diagnostics, err := p.load(first.Files, &f.modelFlags)
		if err != nil {
			return err
		}
		var found *montecarlo.Report
		if former := slices.IndexFunc(parts, func(part *record) bool { return part.otherVersion }); former >= 0 {
			fmt.Fprintf(p.stderr, "parts of another nines, %s: their simulation is done anew, that version only joins them\n", chart.Clean(parts[former].Version))
			found, err = montecarlo.Simulate(p.ctx, sys, f.options(sys))
		} else {
			found, err = montecarlo.Merge(p.ctx, sys, f.options(sys), lists.Map(parts, func(part *record) []byte { return part.state }))
		}
		if err != nil {
			return err
		}
		return (&simulation{p, f, first.Files, sys, diagnostics}).present(found)
	}
	return c
}

// readParts reads all parts of a simulation, whatever their order.
func readParts(files []string) ([]*record, error) {
	var parts []*record
	from := map[int]string{}
	for _, file := range files {
		r, err := readRecord(file)
		switch {
		case err != nil:
			return nil, err
		case r.Shard == 0:
			return nil, usageError("nines simulate --resume goes on from it", "%s is a checkpoint, expected a part", file)
		case from[r.Shard] != "":
			return nil, usageError("", "%s and %s are both part %d", from[r.Shard], file, r.Shard)
		}
		from[r.Shard] = file
		if parts = append(parts, r); r.Shards != parts[0].Shards {
			return nil, usageError("", "%s is one of %d parts, %s one of %d", files[0], parts[0].Shards, file, r.Shards)
		}
		if what := parts[0].difference(r); what != "" {
			return nil, usageError("merge the parts of one simulation alone", "%s and %s are of different simulations: %s", files[0], file, what)
		}
	}
	var missing []string
	for i := 1; i <= parts[0].Shards; i++ {
		if from[i] == "" {
			missing = append(missing, strconv.Itoa(i))
		}
	}
	const listed = 10
	if missing != nil {
		return nil, usageError("nines simulate --shard makes them", "of %d parts there is no %s", parts[0].Shards, lists.Join(missing, listed))
	}
	return parts, nil
}
