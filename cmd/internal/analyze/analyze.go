// Package analyze calculates everything that nines reports about a loaded model. The commands and the public package
// analysis both call it, so they give the same results.
//
// An Analyzer pairs a model with the options that all operations share. Its main methods are Evaluate, Check, Explain,
// Improve and Verify. They get values from package answer, verdicts from package verdict, fixes from package improve
// and notes from package pitfall. They return typed results and print nothing. Package present turns those results
// into reports.
package analyze

import (
	"fmt"
	"slices"

	"nines/cmd/internal/analyze/answer"
	"nines/cmd/internal/input/load"
	"nines/cmd/internal/words/failure"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/summary"
	"nines/model"
	"nines/model/analytic"
)

// An Analyzer runs operations on a model that has no errors.
type Analyzer struct {
	*load.Model
	Options
}

// Options are the settings that all operations share. The zero value works.
type Options struct {
	Limits
	Targets  []string // the services and systems to report, as returned by load.Model.Select; nil means all
	At       float64  // the period in seconds for reliability and similar measures; 0 means the mission time
	Seed     uint64   // of the simulations
	Workers  int      // the number of cores that simulate requirements; 0 means all
	Observer Observer // receives the progress; may be nil
	Timeout  string   // the time limit of the context as the user wrote it, for messages
}

// Limits bound the size of the solver's calculations. A limit of 0 means the solver's default.
type Limits struct {
	MaxNodes  int // of a decision diagram
	MaxStates int // of a Markov chain

	cache *analytic.Cache // the solver's intermediate results; may be nil
}

// NewLimits returns the solver's default limits, with an empty cache. All copies of the result share that cache, so
// one operation can reuse the intermediate results of another.
func NewLimits() Limits {
	return Limits{cache: new(analytic.Cache)}
}

// Solver returns solver options that use the limits and the cache of l. The options select the named services and
// systems, or all of them if targets is nil.
func (l Limits) Solver(targets []string) analytic.Options {
	return analytic.Options{Targets: targets, MaxNodes: l.MaxNodes, MaxStates: l.MaxStates, Cache: l.cache}
}

// IsLimit reports whether err means that the solver or the simulator stopped at one of its limits.
func IsLimit(err error) bool { return answer.IsLimit(err) }

// Timed reports whether the user has asked about a particular period, by setting At or overriding the mission time.
func (a *Analyzer) Timed() bool { return a.At > 0 || a.Variant.Mission > 0 }

// Headline returns the names of the services and systems that appear in the summary at the top of a report. The user
// selects them with a.Targets. Without a selection, Headline normally picks top-level services and systems, and prefers
// those that have a requirement (see summary.Choose).
func (a *Analyzer) Headline() []string { return summary.Choose(a.System, a.Targets) }

// isSelected reports whether a.Targets contains the named service or system. An empty a.Targets selects every name.
func (a *Analyzer) isSelected(name string) bool {
	return len(a.Targets) == 0 || slices.Contains(a.Targets, name)
}

// MainTargets returns selected if it is not nil. Otherwise it returns the names of the systems or, if there are none,
// of all services.
func MainTargets(sys *model.System, selected []string) []string {
	if selected != nil {
		return selected
	}
	var systems []string
	for _, t := range sys.Targets {
		if t.Kind == "system" {
			systems = append(systems, t.Name)
		}
	}
	if systems != nil {
		return systems
	}
	return load.TargetNames(sys.Targets)
}

// OnlyHeadline is like [Analyzer.Headline], for output that can show only one service or system. It returns an error
// unless there is exactly one. subject names the output in the error message, as in "The blocks view".
func OnlyHeadline(sys *model.System, selected []string, subject string) (string, error) {
	headline := summary.Choose(sys, selected)
	names := MainTargets(sys, headline) // without a headline, the systems or else all services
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

// resultOf returns the result for the named target, or nil if there is none.
func resultOf(results []model.Result, name string) *model.Result {
	for i := range results {
		if results[i].Target.Name == name {
			return &results[i]
		}
	}
	return nil
}
