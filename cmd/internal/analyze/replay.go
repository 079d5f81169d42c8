package analyze

import (
	"context"
	"slices"

	"nines/cmd/internal/analyze/replay"
	"nines/model"
)

// ReplayOptions say which faults to replay, and what was observed.
type ReplayOptions = replay.Options

// A Rename maps names in a fault log to a component of the model. It applies to the names that match its pattern.
type Rename = replay.Rename

// DefaultReplayRuns is the number of times that Replay runs a log by default.
const DefaultReplayRuns = replay.DefaultRuns

// Replay runs a log of real faults through the model, and compares the predicted outages with the observed ones. It
// does so for the service that the user has selected, or else for the model's main one. It returns an error unless
// there is exactly one such service.
func (a *Analyzer) Replay(ctx context.Context, o ReplayOptions) (*replay.Result, error) {
	name, err := OnlyHeadline(a.System, a.Targets, "A replay")
	if err != nil {
		return nil, err
	}
	target := slices.IndexFunc(a.System.Targets, func(t model.Target) bool { return t.Name == name })
	return replay.Run(ctx, a.System, a.System.Targets[target], o)
}
