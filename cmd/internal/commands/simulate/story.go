package simulate

import (
	"cmp"

	"nines/cmd/internal/cli"
	"nines/cmd/internal/output/report/events"
	"nines/model"
)

// The values of --story.
const (
	storyFirst   = "first"
	storyTypical = "typical"
	storyWorst   = "worst"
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
		if followsStoryFlag && (arg == storyFirst || arg == storyTypical || arg == storyWorst) {
			joined[last] += "=" + arg
		} else {
			joined = append(joined, arg)
		}
	}
	return joined
}

// defaultStoryRuns is the number of runs from which `--story worst` chooses without --runs.
const defaultStoryRuns = 1000

// chosenRun simulates the run that --story names, or else the first one.
func (s *simulation) chosenRun() (story *model.Story, isSteady bool, err error) {
	opts := s.options(s.analyzer.System)
	switch s.story.Value {
	case storyTypical:
		service, err := s.analyzer.OnlyLead(s.Ctx, "`--story typical`")
		if err != nil {
			return nil, false, err
		}
		story, err = s.analyzer.TypicalRun(s.Ctx, service, opts)
		return story, err == nil && s.analyzer.StartsSteady(service, story.Length), err
	case storyWorst:
		opts.Runs = cmp.Or(opts.Runs, defaultStoryRuns)
	default:
		opts.Runs = 1
	}
	story, err = s.analyzer.WorstRun(s.Ctx, opts)
	return story, false, err
}

// writeTimeline writes the events of one run: as CSV to the file of --trace, and to the output if --story is set.
func (s *simulation) writeTimeline() error {
	story, isSteady, err := s.chosenRun()
	if err != nil {
		return err
	}
	r := events.NewStory(s.analyzer.Name(), s.analyzer.System.Title, s.seed, story)
	r.Typical = s.story.Value == storyTypical
	r.Steady = isSteady
	r.Assumed = s.analyzer.System.AssumesRepairs()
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
