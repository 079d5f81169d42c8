package simulate

import (
	"fmt"
	"maps"

	"github.com/spf13/cobra"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/build"
	"nines/cmd/internal/input/record"
	"nines/cmd/internal/output/render"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/words/safe"
)

// MergeCommand defines `nines merge`.
func MergeCommand(p *cli.Program) *cobra.Command {
	out := &cli.OutputFlags{}
	c := &cobra.Command{
		Use:   "merge PART...",
		Short: "Combine the shards of a simulation into one result",
		Long: `Combine the shards of a simulation that you split across several machines.

Each run of "nines simulate --shard I/N" writes one part file. Give merge all N
of them, in any order. The result is the same as if one machine had done all
the runs. The part files contain the model, so you do not need it here.`,
		Example: `  nines simulate shop.nines --runs 1000000 --shard 1/2
  nines simulate shop.nines --runs 1000000 --shard 2/2
  nines merge shop.*.part`,
		Args: cli.OneOrMoreArguments("the part files of a simulation",
			"Create them with `nines simulate --runs RUNS --shard I/N`."),
	}
	out.Bind(c, render.Formats(new(report.Report))...)
	c.PreRunE = p.PlanOutput
	c.RunE = func(_ *cobra.Command, files []string) error { return merge(p, files, out) }
	return c
}

// merge runs `nines merge`. It combines the part files of a simulation and writes the result. The model and the flags
// come from the part files. It returns an error if shards are missing or do not belong together.
//
// If another build of nines wrote any of the files, merge tells the user and runs the whole simulation again.
func merge(p *cli.Program, files []string, out *cli.OutputFlags) error {
	parts, err := record.ReadParts(files)
	if err != nil {
		return err
	}

	for file := range parts[0].Texts { // the model, if this machine has it
		p.Files.MarkInput(file)
	}

	// Restore the flags and the model of the simulation. All parts have the same ones.
	first := parts[0]
	f, err := restoreFlags(first.Flags)
	if err != nil {
		return err
	}
	f.OutputFlags = *out
	maps.Copy(p.Files.Texts, first.Texts) // p.Load then finds the model in this cache and does not read the disk
	a, err := p.Load(first.Files, &f.ModelFlags)
	if err != nil {
		return err
	}

	s := &simulation{Program: p, simulateFlags: f, analyzer: a}
	found, err := s.combine(parts)
	if err != nil {
		return err
	}
	return s.writeResult(found)
}

// restoreFlags returns the flags of simulate, set to the values that a part file has recorded for each name.
func restoreFlags(recorded map[string][]string) (*simulateFlags, error) {
	// Bind the flags to a throwaway command, so that they can be parsed as on the command line.
	f := newSimulateFlags(&cobra.Command{})
	for name, values := range recorded {
		for _, value := range values {
			if err := f.flags.Set(name, value); err != nil {
				return nil, err
			}
		}
	}
	return f, nil
}

// combine returns the result of the simulation whose shards are in parts. If another build of nines wrote any part,
// it tells the user and runs the whole simulation again.
func (s *simulation) combine(parts []*record.Record) (*analyze.Simulated, error) {
	opts := s.options(s.analyzer.System)
	var states [][]byte
	for _, part := range parts {
		if !part.IsFrom(build.Name()) {
			fmt.Fprintf(s.Stderr, "The part files are from another version of nines (%s), "+
				"so the whole simulation runs again.\nTo avoid that, write and merge them all with the same binary.\n",
				safe.Text(part.Version))
			return s.analyzer.Simulate(s.Ctx, opts)
		}
		states = append(states, part.State)
	}
	return s.analyzer.MergeShards(s.Ctx, opts, states)
}
