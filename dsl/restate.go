package dsl

import (
	"cmp"
	"slices"
	"strings"

	"nines/dsl/internal/inspect"
	"nines/dsl/internal/lower"
	"nines/dsl/internal/rewrite"
	"nines/dsl/internal/symbols"
	"nines/dsl/internal/units"
	"nines/dsl/syntax"
	"nines/model"
)

// This file compiles a model with the requirements of an earlier version.

// LoadWithRequirementsOf compiles src with the requirements of an earlier version of the model in place of its own.
// Both versions must load without errors. In these requirements, params have their earlier values, and all other names
// refer to the declarations of src. The requirements keep their positions in the earlier version.
//
// The system lacks the requirements that do not apply to src, such as those on a service that is gone. The diagnostics
// are their errors. The system is nil if a version has errors, or if a context is canceled.
func (src *Source) LoadWithRequirementsOf(earlier *Source, earlierOpts, opts Options) (*model.System, []model.Diagnostic) {
	old := earlier.compiled(earlierOpts, lower.Assumptions{})
	if old == nil || old.HasErrors() {
		return nil, nil
	}
	restated := newRestatement(old)
	opts = opts.readingFilesOnce()
	opts.prepare = func(b *builder) {
		b.Earlier = restated.eval
		b.declare.Restate = func(statements []syntax.Statement, usedAs string) []syntax.Statement {
			return restated.replaceRequirements(statements, old.declare.BeforeCopies[usedAs])
		}
		for _, file := range old.FilesInReadOrder() {
			b.Include(file)
		}
	}
	var problems []model.Diagnostic
	for {
		b := src.compiled(opts, lower.Assumptions{})
		if b == nil {
			return nil, nil
		}
		// Some requirements make the whole model invalid, such as a limit on costs without prices. Retry without them.
		rejectedBefore := len(restated.rejected)
		for _, d := range b.Diagnostics() {
			if d.IsError() {
				problems = append(problems, d.Diagnostic)
			}
			if d.Severity == model.Error {
				restated.rejected[d.Pos] = true
			}
		}
		if !b.HasErrors() {
			b = src.withCases(b, opts)
			src.addReadings(b, opts, 0)
			return b.Sys, problems
		}
		if len(restated.rejected) == rejectedBefore {
			return nil, problems
		}
	}
}

// A restatement holds the earlier version whose requirements a builder reads.
type restatement struct {
	old      *builder
	spaces   map[string]*symbols.Namespace // of old, by prefix; a prefix without indexes gives the first copy
	rejected map[model.Pos]bool            // the requirements to leave out
}

func newRestatement(old *builder) *restatement {
	r := &restatement{old: old, spaces: map[string]*symbols.Namespace{}, rejected: map[model.Pos]bool{}}
	for _, s := range slices.Backward(old.Statements) {
		r.spaces[s.In.Prefix] = s.In
		r.spaces[model.Unindexed(s.In.Prefix)] = s.In
	}
	return r
}

// replaceRequirements returns the statements of a file or domain with the requirements of earlier, its statements in
// the earlier version, in place of their own.
func (r *restatement) replaceRequirements(statements, earlier []syntax.Statement) []syntax.Statement {
	inside := map[string][]syntax.Statement{}
	for _, domain := range syntax.OfType[*syntax.Component](earlier) {
		inside[domain.Name.Text] = domain.Inside
	}
	var list []syntax.Statement
	for _, s := range statements {
		switch s := s.(type) {
		case *syntax.Require:
		case *syntax.Component:
			list = append(list, rewrite.WithInside(s, r.replaceRequirements(s.Inside, inside[s.Name.Text])))
		default:
			list = append(list, s)
		}
	}
	for _, q := range syntax.OfType[*syntax.Require](earlier) {
		if !r.rejected[r.old.Pos(q.Span)] {
			list = append(list, r.withSubject(q))
		}
	}
	return list
}

// withSubject returns q with the subject that it had in the earlier version, where it may have been implied.
func (r *restatement) withSubject(q *syntax.Require) *syntax.Require {
	if q.Subject != nil || inspect.OmitsMeasure(q) {
		return q
	}
	for _, compiled := range r.old.Sys.Requirements {
		if compiled.Pos != r.old.Pos(q.Span) {
			continue
		}
		fullName := model.ParseName(r.old.Sys.Targets[compiled.Target].Name).Declared
		name := &syntax.Name{Span: q.Span, Text: fullName[strings.LastIndexByte(fullName, '.')+1:]}
		named := *q
		named.Subject = name.Ref()
		return &named
	}
	return q
}

// eval returns the value that q had in the earlier version of the namespace in.
func (r *restatement) eval(q syntax.Quantity, in *symbols.Namespace) units.Quantity {
	r.old.Here = cmp.Or(r.spaces[in.Prefix], r.spaces[model.Unindexed(in.Prefix)], r.old.Root)
	return r.old.Eval(q)
}
