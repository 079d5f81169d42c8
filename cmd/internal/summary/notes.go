package summary

import (
	"cmp"
	"slices"
	"strings"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/shell"
	"nines/model"
)

// Codes of notes that get special treatment.
const (
	IndependenceCode = "N217" // a result with very many nines relies on failures being independent
	MissingCallsCode = "N232" // an imported model lacks some dependencies
)

const (
	simulateHint = "Estimate it with `nines simulate`."
	verifyHint   = "To cross-check by simulation, run `nines eval --verify`."
)

// hints maps the code of a note to advice on which command or flag to try. The solver and the simulator write the
// notes, but cannot give this advice because they do not know the command line.
var hints = map[string]string{
	"N204": simulateHint, // bad deploys are too complex for results over time
	"N209": simulateHint, // there are too many states for the time to failure
	"N215": simulateHint, // components age
	"N219": simulateHint, // only long-run averages were calculated
	"N220": simulateHint, // a measure depends on too many dates, or on the time of the week

	"N207": "Run `nines explain` to see which failures matter.",   // the downtime cannot be divided among causes
	"N216": "Check the model for extremely large or small times.", // rounding errors prevent a result

	// The simulation has too little data for a reliable value.
	"N221": "Allow more time with `--timeout`, or run `nines simulate --time 1m`.",
	"N222": "Simulate more runs, for example with `nines simulate --runs 100000`.",
	"N223": "Simulate for longer, for example with `nines simulate --time 1m`.",

	model.NoAnswerCode:   simulateHint,
	model.EstimateCode:   verifyHint,
	model.SimplifiedCode: verifyHint,
}

// WithHint returns d with its Help set to the command-line advice for its code, such as to run `nines simulate`. It
// returns d unchanged if d already has a Help, or if there is no advice for the code.
func WithHint(d model.Diagnostic) model.Diagnostic {
	d.Help = cmp.Or(d.Help, hints[d.Code])
	return d
}

// Optimistic returns the distinct codes of the notes which say that a result may be too good. Such a result relies on
// independent failures (IndependenceCode), or its imported model lacks dependencies (MissingCallsCode).
// It returns none if the model disagrees with its data, because that warning says in which direction it is off.
func Optimistic(diagnostics []model.Diagnostic) []string {
	if slices.ContainsFunc(diagnostics, isDisagreement) {
		return nil
	}
	var codes []string
	for _, d := range diagnostics {
		if d.Code == IndependenceCode || d.Code == MissingCallsCode {
			codes = append(codes, d.Code)
		}
	}
	return lists.Unique(codes)
}

// WorthActingOn returns the notes that a reader might act on, for an output that shows the given values. It leaves out
// the notes that appear on many correct models. Only the complete output and `nines check` print those.
func WorthActingOn(notes []model.Diagnostic, shown []Shown) []model.Diagnostic {
	a := AccuracyOf(shown)
	return slices.DeleteFunc(WithoutHarmless(WithoutMinor(notes), shown), func(d model.Diagnostic) bool {
		switch d.Code {
		case IndependenceCode: // the headline says it, if it concerns the headline
			return true
		case "N301", "N308": // they restate what a statement means
			return true
		case judge.SimulatedCode, model.BoundsCode, model.EstimateCode: // they name a method, and the values show its error
			return !a.Unknown && !a.Bounded
		}
		return false
	})
}

// WithoutMinor returns a copy of list without the diagnostics about things that the author probably intends.
func WithoutMinor(list []model.Diagnostic) []model.Diagnostic {
	return lists.Filter(list, func(d model.Diagnostic) bool { return !d.Minor })
}

// WithoutHarmless returns a copy of notes. It leaves out the compiler's notes on approximations, if these have little
// effect on the downtimes that are shown, and all other values state their error.
func WithoutHarmless(notes []model.Diagnostic, shown []Shown) []model.Diagnostic {
	mayMatter := len(shown) == 0 || slices.ContainsFunc(shown, func(v Shown) bool {
		_, isAffected := model.ApproximationOf(v.Note)
		isDowntime := v.Measure == model.Availability || v.Measure.Basis() == model.Unavailability
		return (isAffected || v.Assumed) && (isDowntime || v.Simplified)
	})
	return slices.DeleteFunc(slices.Clone(notes), func(d model.Diagnostic) bool { return d.Approximates && !mayMatter })
}

// Believable corresponds to nine nines. If the unavailability or the yearly chance of data loss is smaller than this,
// a note warns that the result relies on failures being independent.
const Believable = 1e-9

// ExceedsNineNines reports whether the unavailability or the chance of data loss of r is above zero, but too small to
// be believable.
func ExceedsNineNines(r *model.Result) bool {
	for _, m := range []model.Measure{model.Unavailability, model.DataLoss} {
		if v, _ := r.Find(m); v.Value > 0 && v.Value < Believable {
			return true
		}
	}
	return false
}

// AbsenceNotes explains the measures that results lack, but only those for which wanted returns true, and that its Life
// lacks too. A result that has no values at all is always explained.
func AbsenceNotes(results []model.Result, wanted func(service string, m model.Measure) bool) []model.Diagnostic {
	var lacking []model.Result
	for _, r := range results {
		filtered := model.Result{Target: r.Target}
		for _, a := range r.Absent {
			var measures []model.Measure
			for _, m := range a.Measures {
				if _, inLife := r.Life.Find(m); wanted(r.Target.Name, m) && !inLife {
					measures = append(measures, m)
				}
			}
			a.Measures = measures
			hasNoValuesAtAll := a.Limit
			if hasNoValuesAtAll || len(a.Measures) > 0 {
				filtered.Absent = append(filtered.Absent, a)
			}
		}
		lacking = append(lacking, filtered)
	}
	return model.AbsenceDiagnostics(lacking)
}

// ValueNotes explains the approximations and assumptions behind the values that are shown. Values with the same
// explanation share a note. A value that is quiet, or correct to the digits printed, needs none.
func ValueNotes(shown []Shown) []model.Diagnostic {
	var explained []Shown
	for _, v := range asPrinted(shown) {
		isUnmarked := v.Form() == quantity.Plain || v.Form() == quantity.Quiet
		hasOwnNote := v.RestsOnAssumedRepairs() // N342
		if v.NoteCode() != "" && !hasOwnNote && (v.Method == model.Exact || !isUnmarked) {
			explained = append(explained, v)
		}
	}
	type explanation struct{ code, note string }
	explanationOf := func(v Shown) explanation { return explanation{code: v.NoteCode(), note: v.Note} }
	var notes []model.Diagnostic
	isNoted := map[string]bool{} // by service: an earlier note is about approximate values
	for _, same := range lists.Group(explained, explanationOf) {
		isFurther := slices.ContainsFunc(same, func(v Shown) bool { return isNoted[v.Service] })
		notes = append(notes, valueNote(same, isFurther))
		for _, v := range same {
			isNoted[v.Service] = isNoted[v.Service] || v.Method == model.Approximate
		}
	}
	return notes
}

// valueNote returns one note for values that have the same code and the same explanation. An example is "The
// availability of shop is known only within bounds: ...". The code decides the wording. values must not be empty.
// A further note on a service names its measures, because their marks do not tell it from the first.
func valueNote(values []Shown, isFurther bool) model.Diagnostic {
	var services []string
	var measures []model.Measure
	for _, v := range values {
		services = append(services, v.Service)
		measures = append(measures, v.Measure)
	}
	services = lists.Unique(services)
	measures = lists.Unique(measures)
	// Name the measures if there are few, or if the values are exact, simulated or unknown and so have no "≈".
	subject := "The values marked " + marksOf(values) + " for " + model.JoinNames(services)
	hasUnknown := slices.ContainsFunc(values, func(v Shown) bool { return v.Form() == quantity.Unknown })
	if len(measures) <= 2 || values[0].Method != model.Approximate || hasUnknown || isFurther {
		subject = "The " + measureNames(measures) + " of " + model.JoinNames(services)
	}
	verb, estimatePhrase := " is", " is an estimate"
	if len(measures) > 1 {
		verb, estimatePhrase = " are", " are estimates"
	}
	cause := values[0].Note
	note := model.Diagnostic{Severity: model.Note, Code: values[0].NoteCode()}
	switch note.Code {
	case model.BoundsCode:
		note.Summary = subject + verb + " known only within bounds: " + cause + ". The true value is inside the bounds."
		note.Help = "For another estimate, run `nines simulate --system " + shell.Word(services[0]) + "`."
	case model.EstimateCode:
		note.Summary = subject + estimatePhrase + " that could be somewhat too high or too low: " + cause + "."
	case model.SimplifiedCode:
		note.Summary = subject + verb + " approximate, with an unknown error: " + cause + "."
	default:
		note.Summary = subject + " may be misleading: " + cause + "."
		note.Pos = values[0].Pos
	}
	if why, ok := model.ApproximationOf(cause); ok {
		if note.Code == model.SimplifiedCode { // the error may be known, but too large to print as a range
			note.Summary = subject + verb + " approximate, and may be far off: " + cause + "."
		} else {
			note.Summary = subject + verb + " given from the best to the worst case: " + cause + "."
		}
		advice := why.Diagnostic()
		note.Help = "A simulation has the same error. " + strings.ToUpper(advice[:1]) + advice[1:] +
			" shows its cause."
	}
	return note
}

// measureNames lists measures by the names that sentences use for them.
func measureNames(measures []model.Measure) string {
	var names []string
	for _, m := range measures {
		names = append(names, m.Called())
	}
	return model.JoinNames(names)
}

// marksOf returns the marks that approximate values carry in the output: "≈", and also "<" and ">" if any is a bound.
func marksOf(values []Shown) string {
	if slices.ContainsFunc(values, func(v Shown) bool { return v.Form().IsBound() }) {
		return quantity.ApproxSign + ", < or >"
	}
	return quantity.ApproxSign
}

// Ranked drops duplicate notes and sorts the others by how much they matter. The first note of each code comes before
// all notes that repeat a code. Within these two groups, notes which say that a result may be wrong come first, then
// those about missing values, then those about approximations.
func Ranked(notes []model.Diagnostic) []model.Diagnostic {
	var firsts, repeats []model.Diagnostic
	seen := map[string]bool{}
	for _, note := range lists.Unique(notes) {
		if seen[note.Code] {
			repeats = append(repeats, note)
		} else {
			firsts = append(firsts, note)
		}
		seen[note.Code] = true
	}
	byRank := func(a, b model.Diagnostic) int { return cmp.Compare(rankOf(a.Code), rankOf(b.Code)) }
	slices.SortStableFunc(firsts, byRank)
	slices.SortStableFunc(repeats, byRank)
	return append(firsts, repeats...)
}

// The ranks of notes. Those of a lower rank are listed first.
const (
	wrongResultRank = iota // the result may be too good, or is missing altogether
	otherRank
	missingValueRank
	approximationRank
)

// rankOf returns the rank of the notes with a code.
func rankOf(code string) int {
	switch code {
	case MissingCallsCode, IndependenceCode, model.NoAnswerCode:
		return wrongResultRank
	case model.BoundsCode, model.EstimateCode, model.SimplifiedCode, judge.SimulatedCode:
		return approximationRank
	}
	if model.IsAbsenceCode(code) {
		return missingValueRank
	}
	return otherRank
}

// The codes of two warnings of the compiler.
const (
	UnusedCode    = "W101" // a component or a failure domain has no effect
	NoTargetsCode = "W125" // the model has no service, system or store
)

// WithoutImplied returns the diagnostics that a person needs to read. In a file without any service, it goes without
// saying that each component is unused.
func WithoutImplied(list []model.Diagnostic) []model.Diagnostic {
	hasNoTargets := map[string]bool{}
	for _, d := range list {
		hasNoTargets[d.Pos.File] = hasNoTargets[d.Pos.File] || d.Code == NoTargetsCode
	}
	return lists.Filter(list, func(d model.Diagnostic) bool { return d.Code != UnusedCode || !hasNoTargets[d.Pos.File] })
}

// OnceEach returns list without the repetitions of a note on an approximation, which the compiler gives for each declaration
// that it names.
func OnceEach(list []model.Diagnostic) []model.Diagnostic {
	return lists.UniqueBy(list, func(d model.Diagnostic) model.Diagnostic {
		if d.Approximates {
			return model.Diagnostic{Code: d.Code, Summary: d.Summary, Pos: model.Pos{File: d.Pos.File}}
		}
		return d
	})
}
