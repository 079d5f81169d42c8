// Package analyze calculates everything that nines reports about a compiled model. Every command, the watch page and
// the public package analysis get their results from an [Analyzer], so they cannot contradict each other.
//
// An Analyzer calculates results, causes, verdicts and fixes on demand, and reuses what it has calculated. It
// gets values and verdicts from package answer, fixes from package improve and notes from package pitfall. It returns
// typed results and prints nothing. Package planning makes plans from them, and package present makes reports.
package analyze

import (
	"context"
	"fmt"
	"slices"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/failure"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// An Analyzer is the analysis of a model that has no errors. Its options must not change after its first operation. It
// is not safe for concurrent use.
type Analyzer struct {
	*compiled.Model
	Options

	memory memory
	added  []*model.Requirement // by Requiring
}

// Options are the settings that all operations share. The zero value works.
type Options struct {
	Limits
	Targets  []string // the services and systems to report, as returned by compiled.Model.Select; nil means all
	At       float64  // the period in seconds for reliability and similar measures; 0 means the mission time
	Seed     uint64   // of the simulations
	Workers  int      // the number of cores that simulate; 0 means all
	Observer Observer // receives the progress; may be nil
	Timeout  string   // the time limit of the context as the user wrote it, for messages

	// AllWarnings lets a fix also list the warnings on names that it leaves unused, as programs expect. People read those
	// as a risk of the design.
	AllWarnings bool

	// Typing limits the effort, so that the answers can follow each keystroke. A value may then be less precise or
	// absent, and a requirement undecided.
	Typing bool
}

// DefaultSeed is the seed of the simulations unless the user chooses another.
const DefaultSeed = answer.DefaultSeed

// Limits are the user's bounds on the size of the solver's calculations.
type Limits = answer.Limits

// NewLimits returns the default limits, with an empty cache that all copies of the result share.
func NewLimits() Limits { return answer.NewLimits() }

// engines returns the engines with the settings of o.
func (o Options) engines() answer.Engines {
	engines := answer.Engines{Limits: o.Limits, Seed: o.Seed, Workers: o.Workers}
	if o.Typing {
		return engines.WhileTyping()
	}
	return engines
}

// IsLimit reports whether err means that the solver or the simulator stopped at one of its limits.
func IsLimit(err error) bool { return answer.IsLimit(err) }

// ErrNodes is the limit that MaxNodes raises.
var ErrNodes = answer.ErrNodes

// HalfTime returns a context with half of the time that ctx has left, for results that an output can do without.
func HalfTime(ctx context.Context) (context.Context, context.CancelFunc) { return answer.HalfTime(ctx) }

// Requirements returns the requirements on the selected services and systems.
func (a *Analyzer) Requirements() []*model.Requirement {
	return answer.Requirements(a.System, a.Targets)
}

// Timed reports whether the user has asked about a particular period, by setting At or overriding the mission time.
func (a *Analyzer) Timed() bool { return a.At > 0 || a.Variant.Mission > 0 }

// Headline returns the selected services and systems, or else those that users call; see judge.Choose.
func (a *Analyzer) Headline() []string { return judge.Choose(a.System, a.Targets) }

// Displayed returns the targets whose results the default text output needs, or nil for all.
func (a *Analyzer) Displayed() []string { return summary.Displayed(a.System, a.Targets) }

// Recorded returns the targets whose entries come first in JSON; see judge.Recorded.
func (a *Analyzer) Recorded() []string { return judge.Recorded(a.System, a.Targets) }

// Watched returns the headline services, after any system below them that programs expect; see judge.Watched.
func (a *Analyzer) Watched() []string {
	return lists.Unique(slices.Concat(judge.Watched(judge.AsWritten(a.System), a.Targets), a.Headline()))
}

// Expected returns the services whose entries and plans programs rely on, and then any other headline service.
func (a *Analyzer) Expected() []string {
	watched := judge.Watched(a.System, a.Targets)
	return lists.Unique(slices.Concat(watched, judge.ChooseAsCompiled(a.System, a.Targets), a.Headline()))
}

// isSelected reports whether a.Targets contains the named service or system. An empty a.Targets selects every name.
func (a *Analyzer) isSelected(name string) bool {
	return len(a.Targets) == 0 || slices.Contains(a.Targets, name)
}

// OnlyHeadline returns the service or system for an output that can show only one: the only one that programs expect
// (see judge.Watched), or else the only one in the headline. subject names the output in the error message, as in
// "The blocks view".
func OnlyHeadline(sys *model.System, selected []string, subject string) (string, error) {
	names := judge.Watched(sys, selected)
	if len(names) != 1 {
		names = judge.ChooseAsCompiled(sys, selected)
	}
	if len(names) != 1 {
		names = judge.Choose(sys, selected)
	}
	if len(names) == 0 {
		return "", failure.Invalid("Add a `service` to the model.",
			"%s shows one system or service, but there are none.", subject)
	}
	if len(names) > 1 {
		const listed = 10 // the most names in the hint
		hint := fmt.Sprintf("Select one with `--system NAME`: %s.", lists.Join(names, listed))
		return "", failure.Invalid(hint, "%s shows one system or service, but there are %d.", subject, len(names))
	}
	return names[0], nil
}
