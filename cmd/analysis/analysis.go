// Package analysis gives Go programs the results of the nines command. It is meant for users, and it is the place to
// start.
//
// [Open] reads a model. Each of the following methods of [Model] then calculates what one command shows, with the same
// values, notes and verdicts:
//
//	Evaluate   nines eval            availability, time to failure and causes of downtime
//	Check      nines check           whether the requirements are met, and fixes for those that are missed
//	Explain    nines explain         single points of failure, cut sets and ranked fixes
//	Improve    nines improve         the changes that reach an availability target
//	Verify     nines eval --verify   a cross-check of the results by simulation
//
// All of them use the [Options] that were given to Open. The results are built from the types of package
// [nines/model]. Durations in them are in seconds.
//
// The same model and options give the same results on every machine, because work is limited by counting steps and
// not by the clock. The exceptions are [Options.SimulationTime] and a context with a deadline.
//
// The texts of notes and hints are those of the command, so some of them mention its flags.
//
// The module is named nines, so go get cannot fetch it. docs/how-to/go-library.md shows how to add it to your go.mod.
package analysis

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/input/load"
	"nines/model"
)

// A Model is a model that has been read and compiled. Several goroutines may call its methods. The calls run one after
// the other, and each of them uses all cores.
type Model struct {
	// System holds the components, services and requirements. Do not change it.
	System *model.System

	// Diagnostics holds the warnings and notes about the model's text.
	Diagnostics []model.Diagnostic

	mutex   sync.Mutex // held during an operation
	loaded  *compiled.Model
	options Options
	targets []string // Options.Services, with a name such as region.shop expanded to region[1].shop and so on
}

// Open reads the model in a file, and the files that it uses. The file may be in the nines language, or a fault tree in
// the Open-PSA or Galileo format. It may be gzipped, and encoded in UTF-8 or UTF-16.
//
// If the file cannot be read, the model has errors, or the options do not fit it, the error is an [*Error]. The names
// in Options.Keep and Options.Soften are checked later, by [Model.Improve].
func Open(ctx context.Context, file string, opts Options) (*Model, error) {
	return open(ctx, load.NewFiles(nil /* stdin */), file, opts)
}

// Parse is like [Open] for a model that is in memory. The argument file is the name that appears in diagnostics. The
// files that the model uses are read relative to it.
func Parse(ctx context.Context, file string, text []byte, opts Options) (*Model, error) {
	files := load.NewFiles(nil /* stdin */)
	if _, err := files.Add(file, bytes.Clone(text)); err != nil {
		return nil, publicError(err)
	}
	return open(ctx, files, file, opts)
}

// open implements Open and Parse. It checks the options, compiles the model, and selects its services.
func open(ctx context.Context, files *load.Files, file string, opts Options) (_ *Model, err error) {
	defer model.Catch(&err) // turns a panic into an error
	if err := opts.validate(); err != nil {
		return nil, err
	}
	// Copy these, so that the caller cannot change them later.
	opts.Keep = slices.Clone(opts.Keep)
	opts.Soften = maps.Clone(opts.Soften)
	variant := compiled.Variant{Set: maps.Clone(opts.Params), Scenario: opts.Scenario, Mission: opts.Mission.Seconds()}
	loaded, err := files.Open(ctx, []string{file}, variant)
	if err != nil {
		return nil, publicError(err)
	}
	if loaded.System == nil { // The model has errors.
		return nil, invalidModel(loaded.Diagnostics)
	}
	targets, err := loaded.Select(opts.Services)
	if err != nil {
		return nil, publicError(err)
	}
	return &Model{
		System:      loaded.System,
		Diagnostics: slices.Clone(loaded.Diagnostics),
		loaded:      loaded,
		options:     opts,
		targets:     targets,
	}, nil
}

// run runs one operation on a model. It turns a panic into an error, and converts errors for the caller.
// If ctx ends, it returns the context's error and no result.
func run[T any](ctx context.Context, m *Model, operation func(*analyze.Analyzer) (*T, error)) (_ *T, err error) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	defer model.Catch(&err)
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	result, err := operation(m.newAnalyzer())
	if ctx.Err() != nil { // The result would be incomplete.
		return nil, ctx.Err()
	}
	if err != nil {
		return nil, publicError(err)
	}
	return result, nil
}

// newAnalyzer returns an analyzer with the model's options. Each operation gets a new one with an empty cache, as each
// command does, so that its result does not depend on earlier operations.
func (m *Model) newAnalyzer() *analyze.Analyzer {
	a := &analyze.Analyzer{Model: m.loaded}
	a.Limits = analyze.NewLimits() // includes the empty cache
	a.MaxNodes = m.options.MaxNodes
	a.MaxStates = m.options.MaxStates
	a.Targets = m.targets
	a.AllWarnings = true
	a.At = m.options.Period.Seconds()
	a.Seed = cmp.Or(m.options.Seed, analyze.DefaultSeed)
	if m.options.Progress != nil {
		a.Observer = &observer{callback: m.options.Progress}
	}
	return a
}
