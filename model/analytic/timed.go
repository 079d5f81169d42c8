package analytic

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"nines/model"
	"nines/model/markov"
)

// Diagrams know no time: they are of systems that are model.System.Timeless. Others are rewritten, see surrogate.go, and what goes by the week
// is added up over it, see weekly.go. A target for which neither holds is refused like one that is too large.

// A refusal is why there is no method for a target. It is a markov.ErrSize to callers, who have the same way out.
type refusal string

func (r refusal) Error() string      { return string(r) }
func (refusal) Is(target error) bool { return target == markov.ErrSize }

func refusef(format string, args ...any) error { return refusal(fmt.Sprintf(format, args...)) }

// refuse makes a refusal of an error that is no limit.
func refuse(err error) error {
	if ended(err) {
		return err
	}
	return refusal(err.Error())
}

// ended says whether a limit was reached, or the time is over.
func ended(err error) bool {
	return isLimit(err) || errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)
}

// errTimed is what a diagram says of a system that is not timeless.
const errTimed = refusal("it depends on how long outages last, or on the time of the week")

// timeless is a system in which all outages have lasted long enough, repairers are always there, and loads are at their highest.
func timeless(whole *model.System) *model.System {
	if whole.Timeless() {
		return whole
	}
	sys := *whole.Busiest()
	sys.Parts, sys.Nodes, sys.Targets = slices.Clone(sys.Parts), slices.Clone(sys.Nodes), slices.Clone(sys.Targets)
	for i := range sys.Nodes {
		if n := &sys.Nodes[i]; n.Kind == model.Tolerant {
			n.Kind = model.Series
		}
	}
	for i := range sys.Parts {
		if p := &sys.Parts[i]; p.Weekly() {
			p.Modes = slices.Clone(p.Modes)
			for k := range p.Modes {
				p.Modes[k].Shift = nil
			}
			p.Automaton = model.NewAutomaton(p.Modes)
		}
	}
	for i := range sys.Targets {
		t := &sys.Targets[i]
		t.Over, t.Hours, t.Traffic = 0, nil, nil
	}
	return &sys
}

// A timed answer is on its way to that on one target.
type timed struct {
	model.Result
	rewritten  model.Target
	surrogates []*surrogate
	weekly     bool
	refused    error
}

// sortOut says of each target how it is worked out.
func sortOut(ctx context.Context, whole *model.System, opts Options) (*rewriting, []*timed, error) {
	targets, err := choose(whole, opts.Targets)
	if err != nil {
		return nil, nil, err
	}
	w := newRewriting(ctx, whole, targets, opts)
	rewritten, _ := choose(w.sys, opts.Targets)
	all := make([]*timed, len(targets))
	for i, t := range rewritten {
		a := &timed{Result: model.Result{Target: targets[i]}, rewritten: t, weekly: !t.Timeless() || w.weekly(t)}
		var sharing []*surrogate
		if a.surrogates, sharing, a.refused = w.within(t); sharing != nil {
			a.refused = w.overlaps(ctx, t, a.surrogates, sharing, opts)
		}
		if a.refused != nil && !ended(a.refused) {
			return nil, nil, a.refused
		}
		all[i] = a
	}
	return w, all, nil
}

func namesOf(all []*timed, wanted func(*timed) bool) (list []string) {
	for _, a := range all {
		if wanted(a) {
			list = append(list, a.Target.Name)
		}
	}
	return list
}

// evaluateTimed is Evaluate of a system that is not timeless.
func evaluateTimed(ctx context.Context, whole *model.System, opts Options) ([]model.Result, []model.Diagnostic, error) {
	opts.Cache = cmp.Or(opts.Cache, new(Cache))
	w, all, err := sortOut(ctx, whole, opts)
	if err != nil {
		return nil, nil, err
	}
	notes, err := w.evaluate(ctx, w.sys, all, opts)
	if err != nil {
		return nil, nil, err
	}
	// With all surrogates as bad as they may be.
	worse, sys := make([]*timed, len(all)), *w.sys
	sys.Parts = slices.Clone(sys.Parts)
	for i, a := range all {
		worse[i] = &timed{Result: model.Result{Target: a.Target}, rewritten: a.rewritten, weekly: a.weekly, refused: errTimed}
		for _, x := range a.surrogates {
			if a.refused == nil && (x.off != lasting{} || x.overlap != lasting{}) {
				x.fail(&sys, 1.25)
				worse[i].refused = nil
			}
		}
	}
	opts.Budget, opts.Progress = false, nil
	if _, err := w.evaluate(ctx, &sys, worse, opts); err != nil {
		return nil, nil, err
	}
	var results []model.Result
	var refused []*report
	open, kinds := map[string][]*timed{}, []string(nil) // by what is left open
	for i, a := range all {
		if worse[i].refused != errTimed {
			a.refused = cmp.Or(a.refused, worse[i].refused)
		}
		if a.refused != nil {
			r := unanswered(a.refused)
			r.Target, refused = a.Target, append(refused, r)
		} else if a.surrogates != nil {
			a.loosen(&worse[i].Result)
		}
		if a.refused == nil && a.leaveOpen(opts, whole) {
			what := list(a.Absent[len(a.Absent)-1].Measures, "or")
			if open[what] = append(open[what], a); len(open[what]) == 1 {
				kinds = append(kinds, what)
			}
		}
	}
	if len(refused) > 0 && len(refused) == len(all) {
		return nil, nil, all[0].refused
	}
	notes = append(notes, diagnostics(refused)...)
	for _, a := range all {
		if a.refused != nil {
			a.Result, refused = refused[0].Result, refused[1:]
		}
		results = append(results, a.Result)
	}
	for _, what := range kinds {
		who := list(shortened(namesOf(open[what], func(*timed) bool { return true })), "and")
		notes = append(notes, model.Diagnostic{
			Severity: model.Note, Code: reasons[byCalendar].code, Pos: open[what][0].Target.Pos,
			Summary: fmt.Sprintf("no %s for %s: %s", what, who, onlyLongRun),
		})
	}
	return results, notes, nil
}

const onlyLongRun = "it depends on the time of the week or the length of outages; `nines simulate` gives it"

// evaluate works out the targets that are not refused, in the rewritten system or one that is like it.
func (w *rewriting) evaluate(ctx context.Context, sys *model.System, all []*timed, opts Options) (notes []model.Diagnostic, err error) {
	plain := func(a *timed) bool { return a.refused == nil && !a.weekly }
	if opts.Targets = namesOf(all, plain); opts.Targets != nil {
		var results []model.Result
		if results, notes, err = Evaluate(ctx, timeless(sys), opts); err != nil && !ended(err) {
			return nil, err
		}
		for _, a := range all {
			switch {
			case !plain(a):
			case err != nil:
				a.refused = err
			default:
				results[0].Target = a.Target
				a.Result, results = results[0], results[1:]
			}
		}
	}
	for _, a := range all {
		if a.refused == nil && a.weekly {
			if a.Result, a.refused = overWeek(ctx, sys, a.rewritten, opts); a.refused != nil && !ended(a.refused) {
				return nil, a.refused
			}
			a.Target = w.whole.Targets[slices.IndexFunc(w.whole.Targets, func(t model.Target) bool { return t.Name == a.rewritten.Name })]
		}
	}
	return notes, nil
}

const (
	prolonged  = "how long outages that overlap last is estimated"
	fromOnset  = "outages that are not tolerated are taken to come as in the long run"
	mostUnsure = 0.1 // relative: of what is told of the time since the start
)

// loosen says what the figures of a target with surrogates may be off by, given those where these are at their worst; without any
// they are exact in the long run.
func (a *timed) loosen(worse *model.Result) {
	small := func(v model.Value) float64 {
		if v.Measure.NearOne() {
			return v.Complement.Value
		}
		return v.Value
	}
	off := func(m model.Measure) (by, share float64) {
		v, _ := a.Find(m)
		if other, known := worse.Find(m); known {
			by = math.Abs(small(other) - small(v))
		}
		return by, by / max(small(v), math.SmallestNonzeroFloat64)
	}
	_, time := off(model.TimeUp)
	_, rate := off(model.Outages)
	var early, clustered, lost, lostEarly float64 // outages, and per second; shares, and times s
	for _, x := range a.surrogates {
		often, share := x.whole.rate+x.partly.rate+x.off.rate, x.whole.share+x.partly.share+x.off.share
		early, clustered, lost, lostEarly = early+often*x.settles, clustered+often*x.clusters, lost+share, lostEarly+share*x.settles
	}
	var kept []model.Value
	for _, v := range a.Values {
		by, _ := off(v.Measure)
		note := prolonged
		switch table, _ := v.Measure.Column(); {
		case v.Measure.Basis() != v.Measure || !a.Target.Defines(v.Measure):
			continue
		case v.Measure == model.MeanOutage:
			by = v.Value * (time + rate)
		case table == model.FromNew:
			missed := 2 * (early + clustered*cmp.Or(v.At, v.Value)) // outages until then
			switch note = fromOnset; v.Measure {
			case model.MTTF, model.Reliability:
				by += missed * v.Value
			case model.Failures:
				by += missed + 2*v.Value*lost
			default:
				by += 2 * lostEarly / v.At
			}
			if !(by <= mostUnsure*small(v)) {
				continue
			}
		}
		kept = append(kept, widened(v, by, note))
	}
	if a.Values = kept; a.Target.Over > 0 {
		a.Budget, a.Absent = nil, slices.DeleteFunc(a.Absent, func(x model.Absence) bool { return !x.Limit && !a.Target.Defines(x.Measures[0]) })
	}
	a.Conclude()
}

// widened is a value that may be off by so much more, as far as is estimated.
func widened(v model.Value, by float64, note string) model.Value {
	if by == 0 || v.Method != model.Exact && !v.Bounded {
		return v
	}
	if !v.Bounded {
		v.Low, v.High, v.Complement.Low, v.Complement.High, v.Note = v.Value, v.Value, v.Complement.Value, v.Complement.Value, note
	}
	v.Method, v.Bounded, v.Estimated = model.Approximate, true, true
	v.Low, v.High = max(0, v.Low-by), v.High+by
	if v.Measure.Unit() == "1" && v.Measure != model.Nines {
		v.High = min(1, v.High)
	}
	if c := &v.Complement; v.Measure.NearOne() {
		c.Low, c.High = max(0, c.Low-by), min(1, c.High+by)
	} else {
		*c = model.Estimate{}
	}
	return v
}

// leaveOpen notes the measures that are wanted, and that only a simulation gives. It says whether there are any.
func (a *timed) leaveOpen(opts Options, sys *model.System) bool {
	if a.surrogates == nil && !a.weekly {
		return false
	}
	var open []model.Measure
	wanted := slices.Concat(outageMeasures[:], []model.Measure{model.CompleteOutages})
	if !opts.LongRun {
		wanted = append(wanted, sinceStart[:]...)
	}
	if counted(sys, []model.Target{a.Target}, opts)(a.Target) {
		wanted = append(wanted, model.Failures)
	}
	if sys.StandbyOf(a.Target) != model.None {
		wanted = append(wanted, model.Takeovers)
	}
	for _, m := range wanted {
		_, known := a.Find(m)
		told := slices.ContainsFunc(a.Absent, func(x model.Absence) bool { return slices.Contains(x.Measures, m) })
		if !known && !told && opts.wants(m) && a.Target.Defines(m) && (m != model.CompleteOutages || opts.Measures != nil) {
			open = append(open, m)
		}
	}
	if open != nil {
		a.Absent = append(a.Absent, model.Absence{Measures: open, Why: onlyLongRun, Open: true})
	}
	return open != nil
}

// explainTimed is Explain of a system that is not timeless. What is tolerated is one event in it. What goes by the week, or counts
// long outages alone, has no explanation.
func explainTimed(ctx context.Context, whole *model.System, opts ExplainOptions) ([]model.Explanation, []model.Diagnostic, error) {
	opts.Cache = cmp.Or(opts.Cache, new(Cache))
	w, all, err := sortOut(ctx, whole, opts.Options)
	if err != nil {
		return nil, nil, err
	}
	var refused []*report
	for _, a := range all {
		if a.refused == nil && (a.weekly || a.Target.Over > 0) {
			a.refused = errTimed
		}
		if a.refused != nil {
			r := unanswered(a.refused)
			r.Target, refused = a.Target, append(refused, r)
		}
	}
	if opts.Targets = namesOf(all, func(a *timed) bool { return a.refused == nil }); opts.Targets == nil && refused != nil {
		return nil, nil, all[0].refused
	}
	found, notes, err := Explain(ctx, timeless(w.sys), opts)
	if err != nil {
		return nil, nil, err
	}
	figures := opts.Options
	figures.Targets, figures.LongRun, figures.Measures = namesOf(all, func(a *timed) bool { return a.refused == nil && a.surrogates != nil }), true, nil
	if figures.Targets != nil {
		results, _, err := evaluateTimed(ctx, whole, figures)
		if err != nil {
			return nil, nil, err
		}
		for _, r := range results {
			if i := slices.IndexFunc(found, func(x model.Explanation) bool { return x.Target.Name == r.Target.Name }); i >= 0 {
				found[i].Values = r.Values
			}
		}
	}
	return found, append(notes, diagnostics(refused)...), nil
}
