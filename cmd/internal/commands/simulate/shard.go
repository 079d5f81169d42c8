package simulate

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"nines/cmd/internal/cli"
	"nines/cmd/internal/cli/exit"
)

// A shard is one of several jobs among which a simulation is split, as given by --shard. index counts from 1, and
// count is 0 if the flag is not set.
type shard struct{ index, count int }

// Set parses the value of --shard, such as "3/10" for the third of ten shards. "auto/10" takes the index from the
// environment of a job array, and "auto" takes the count from there too.
func (s *shard) Set(text string) error {
	indexText, countText, _ := strings.Cut(text, "/")
	if indexText == "auto" {
		return s.setFromEnvironment(countText)
	}
	index, indexErr := strconv.Atoi(indexText)
	count, countErr := strconv.Atoi(countText)
	if indexErr != nil || countErr != nil || index < 1 || index > count {
		return exit.Usage("For the third of ten shards, write `--shard 3/10`.", "Expected I/N, with I between 1 and N.")
	}
	*s = shard{index: index, count: count}
	return nil
}

// A jobArray names the environment variables with which a batch system numbers its jobs.
type jobArray struct {
	index string // the index of this job
	first string // the index of the first job; "" if that is always 0
	step  string // the step between indexes; "" if that is always 1
	count string // the number of jobs
}

var jobArrays = []jobArray{
	// An indexed Job of Kubernetes. Kubernetes does not set the count, but the manifest can.
	{index: "JOB_COMPLETION_INDEX", count: "JOB_COMPLETIONS"},
	{
		index: "SLURM_ARRAY_TASK_ID",
		first: "SLURM_ARRAY_TASK_MIN",
		step:  "SLURM_ARRAY_TASK_STEP",
		count: "SLURM_ARRAY_TASK_COUNT",
	},
	{index: "AWS_BATCH_JOB_ARRAY_INDEX", count: "AWS_BATCH_JOB_ARRAY_SIZE"},
}

// setFromEnvironment sets the shard from the environment variables of a Kubernetes, Slurm or AWS Batch job array.
// countText is the number of shards that the user gave, or "" to use the number of jobs. It returns an error if the
// process is not in a job array, if the number of shards is unknown, or if the index is invalid or out of range.
func (s *shard) setFromEnvironment(countText string) error {
	i := slices.IndexFunc(jobArrays, func(a jobArray) bool { return os.Getenv(a.index) != "" })
	if i < 0 {
		return exit.Usage("Set JOB_COMPLETION_INDEX, SLURM_ARRAY_TASK_ID or AWS_BATCH_JOB_ARRAY_INDEX, "+
			"or number the shard yourself, as in `--shard 3/10`.",
			"This process is not part of a Kubernetes, Slurm or AWS Batch job array.")
	}
	array := jobArrays[i]
	index, indexErr := environmentInt(array.index)
	first, firstErr := environmentInt(array.first)
	step, stepErr := environmentInt(array.step)
	if err := cmp.Or(indexErr, firstErr, stepErr); err != nil {
		return err
	}
	count, err := strconv.Atoi(cmp.Or(countText, os.Getenv(array.count)))
	if err != nil {
		return exit.Usage(fmt.Sprintf("Set %s to the number of jobs, or give it as in `--shard auto/10`.", array.count),
			"%s is set, but the number of shards is unknown.", array.index)
	}
	step = max(1, step) // an unset variable gave 0
	// Number the jobs from 1. For example, the Slurm array 10-30:10 has the indexes 10, 20 and 30, which become 1 to 3.
	*s = shard{index: (index-first)/step + 1, count: count}
	if s.index < 1 || s.index > count {
		return exit.Usage("Make the number of shards equal to the number of jobs in the array.",
			"%s is %d, which is out of range for %d jobs numbered from %d.", array.index, index, count, first)
	}
	return nil
}

// environmentInt returns the number in an environment variable, or 0 if the variable is not set.
func environmentInt(name string) (int, error) {
	text := os.Getenv(name)
	if text == "" {
		return 0, nil
	}
	n, err := strconv.Atoi(text)
	if err != nil {
		return 0, exit.Usage(exit.NoHint, "The environment variable %s is %q, which is not a number.", name, text)
	}
	return n, nil
}

// writeShard runs one shard of a simulation and saves its state in a part file, which `nines merge` later combines with
// those of the other shards. It prints the name of that file. Without -o, the name is like shop.3-of-10.part.
func (s *simulation) writeShard() error {
	r := s.record() // the model and the flags, which merge needs
	opts := s.options(s.analyzer.System)
	// The empty StoppingRule means that there is no precision goal or time limit to show progress toward.
	opts.Progress = s.SimulationProgress(s.progressMode.Value, cli.StoppingRule{})
	state, err := s.analyzer.SimulateShard(s.Ctx, opts, s.shard.index-1, s.shard.count) // counts shards from 0
	if err != nil {
		return err
	}
	file := s.File
	if file == cli.Stdio { // -o names no file
		base := filepath.Base(s.analyzer.Paths[0])
		stem := strings.TrimSuffix(base, filepath.Ext(base))
		file = fmt.Sprintf("%s.%d-of-%d.part", stem, s.shard.index, s.shard.count)
	}
	r.Shard = s.shard.index
	r.Shards = s.shard.count
	r.State = state
	if err := s.Write(file, r.Bytes()); err != nil {
		return err
	}
	fmt.Fprintln(s.Stdout, file)
	return nil
}
