package simulate

import (
	"cmp"

	"nines/cmd/internal/cli"
	"nines/cmd/internal/output/report/events"
)

// The values of --story.
const (
	storyFirst = "first"
	storyWorst = "worst"
)

// JoinStoryValue returns a copy of args in which "--story worst" has become "--story=worst". The value of that flag is
// optional, so the flag parser would otherwise take it for an argument.
//
// The result is never nil, because cobra reads os.Args if it is given nil.
func JoinStoryValue(args []string) []string {
	joined := []string{}
	for _, arg := range args {
		last := len(joined) - 1
		followsStoryFlag := last >= 0 && joined[last] == "--story"
		if followsStoryFlag && (arg == storyFirst || arg == storyWorst) {
			joined[last] += "=" + arg
		} else {
			joined = append(joined, arg)
		}
	}
	return joined
}

// defaultStoryRuns is the number of runs from which `--story worst` chooses without --runs.
const defaultStoryRuns = 1000

// writeTimeline writes the events of one run: as CSV to the file of --trace, and to the output if --story is set. The
// run is the first one or, with `--story worst`, the worst of --runs runs (defaultStoryRuns without that flag).
func (s *simulation) writeTimeline() error {
	opts := s.options(s.analyzer.System)
	// Story returns the worst of opts.Runs runs. To get the first run, simulate only one.
	if s.story.Value == storyWorst {
		opts.Runs = cmp.Or(opts.Runs, defaultStoryRuns)
	} else {
		opts.Runs = 1
	}
	story, err := s.analyzer.WorstRun(s.Ctx, opts)
	if err != nil {
		return err
	}
	r := events.NewStory(s.analyzer.Name(), s.analyzer.System.Title, s.seed, story)
	if s.trace != "" {
		if err := s.PublishAll([]cli.Output{{Format: "csv", File: s.trace}}, r); err != nil {
			return err
		}
	}
	if s.story.Value == "" {
		return nil
	}
	return s.Publish(r, &s.OutputFlags)
}
