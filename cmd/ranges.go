package cmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/lists"
	"nines/cmd/internal/quantity"
	"nines/cmd/internal/report"
	"nines/cmd/internal/uncertainty"
	"nines/model"
	"nines/model/analytic"
)

// addRanges adds to each value its range over the sampled params. It returns a note if that fails.
func (p *program) addRanges(files []string, f *modelFlags, sys *model.System, results []model.Result, opts analytic.Options) []model.Diagnostic {
	names := uncertainty.Params(sys)
	if names == nil {
		return nil
	}
	choices, err := p.evaluateChoices(files, f, opts, uncertainty.Choices(names))
	if err != nil {
		return []model.Diagnostic{unknownRange(err)}
	}
	loose := removeLoose(choices)
	uncertainty.Spread(results, choices)
	if loose {
		return []model.Diagnostic{{
			Severity: model.Note,
			Code:     "N224",
			Summary:  "The likely range of some results is unknown: for some values of the params, the solver has only wide bounds.",
			Help:     "Try the ends of a param's range one at a time, with `--set NAME=VALUE`.",
		}}
	}
	return nil
}

// removeLoose removes the values that are known only within wide bounds, which would distort a range or a sensitivity.
// It reports whether there were any.
func removeLoose(choices [][]model.Result) (removed bool) {
	for _, results := range choices {
		for i := range results {
			r := &results[i]
			if u, _ := r.Find(model.Unavailability); quantity.Loose(u) {
				r.Values = nil
				removed = true
			}
		}
	}
	return removed
}

// addSensitivity adds to results their unavailability with each param at either end of its range.
func (p *program) addSensitivity(files []string, f *modelFlags, sys *model.System, results []*model.Result, opts analytic.Options) []model.Diagnostic {
	names := uncertainty.Params(sys)
	if names == nil {
		return nil
	}
	var ends []uncertainty.Choice
	for _, name := range names {
		ends = append(ends, uncertainty.Choice{name: uncertainty.Low}, uncertainty.Choice{name: uncertainty.High})
	}
	found, err := p.evaluateChoices(files, f, opts, ends)
	if err != nil {
		return []model.Diagnostic{unknownRange(err)}
	}
	removeLoose(found)
	for _, r := range results {
		for k, name := range names {
			low, lowKnown := uncertainty.Of(r.Target, found[2*k]).Find(model.Unavailability)
			high, highKnown := uncertainty.Of(r.Target, found[2*k+1]).Find(model.Unavailability)
			param := slices.IndexFunc(sys.Params, func(p model.Param) bool { return p.Declared == name })
			if lowKnown && highKnown && low.Value != high.Value {
				r.Sensitivity = append(r.Sensitivity, model.Sensitivity{Param: sys.Params[param], Low: low.Value, High: high.Value})
			}
		}
		slices.SortStableFunc(r.Sensitivity, func(a, b model.Sensitivity) int {
			return cmp.Compare(math.Abs(b.High-b.Low), math.Abs(a.High-a.Low))
		})
	}
	return nil
}

// addUncertainty adds to the explained results their ranges and their sensitivity to each param with a range.
func (p *program) addUncertainty(files []string, f *modelFlags, r *report.Explained, limits *limitFlags) []model.Diagnostic {
	var names []string
	var explained []*model.Result
	var results []model.Result // with the same values
	for i := range r.Explanations {
		x := &r.Explanations[i]
		names, explained, results = append(names, x.Target.Name), append(explained, &x.Result), append(results, x.Result)
	}
	if names == nil {
		return nil
	}
	var notes []model.Diagnostic
	opts := limits.options(names)
	if uncertainty.Quick(r.System) {
		notes = p.addRanges(files, f, r.System, results, opts)
		r.SetResults(results)
	} else {
		notes = rangesLeftOut(r.System, "Run `nines eval --ranges` to calculate it.")
	}
	return append(notes, p.addSensitivity(files, f, r.System, explained, opts)...)
}

// addCases finds for each requirement the share of the sampled param values for which it holds. If wanted is above 0,
// that share decides the verdict, and a requirement without one is undecided.
func (p *program) addCases(files []string, f *modelFlags, sys *model.System, verdicts []model.Verdict, opts analytic.Options, wanted float64) []model.Diagnostic {
	names := uncertainty.Params(sys)
	groups := map[float64][]*model.Verdict{}
	for i := range verdicts {
		v := &verdicts[i]
		if names == nil || v.Requirement.Survives != nil {
			continue
		}
		if wanted > 0 {
			v.Status, v.Reason, v.Remedy, v.Together = model.Undecided, "the chance that it is met, given the ranges of the params, could not be calculated", nil, nil
		}
		if v.Requirement.Confidence.P == 0 {
			groups[v.Requirement.At] = append(groups[v.Requirement.At], v)
		}
	}
	for _, at := range slices.Sorted(maps.Keys(groups)) {
		opts.At, opts.Targets, opts.Measures = at, nil, nil
		for _, v := range groups[at] {
			opts.Targets = append(opts.Targets, sys.Targets[v.Requirement.Target].Name)
			opts.Measures = append(opts.Measures, v.Requirement.Measure)
		}
		opts.Targets = lists.Unique(opts.Targets)
		cases, err := p.evaluateChoices(files, f, opts, uncertainty.Choices(names))
		if err != nil {
			return []model.Diagnostic{unknownRange(err)}
		}
		for _, v := range groups[at] {
			held, known := 0, 0
			for _, results := range cases {
				switch v.Requirement.Judge(uncertainty.Of(sys.Targets[v.Requirement.Target], results)).Status {
				case model.Pass:
					held, known = held+1, known+1
				case model.Fail:
					known++
				}
			}
			if known < len(cases) {
				continue
			}
			share := float64(held) / float64(known)
			if v.Cases, v.Wanted = &share, wanted; wanted > 0 {
				v.Status, v.Open, v.Reason = model.Fail, false, ""
				if share >= wanted {
					v.Status = model.Pass
				}
			}
		}
	}
	return nil
}

// addDiffRanges adds the range of each change of downtime, evaluating both versions for the same sampled params.
func (p *program) addDiffRanges(d *report.Diff, was, is *report.Side, f *diffFlags) {
	names := uncertainty.Params(was.System, is.System)
	if names == nil || was.File == "" || !uncertainty.Quick(was.System) || !uncertainty.Quick(is.System) {
		return
	}
	choices := uncertainty.Choices(names)
	before, err := p.evaluateChoices([]string{was.File}, &f.modelFlags, f.options(f.systems), choices)
	if err != nil {
		return
	}
	after, err := p.evaluateChoices([]string{is.File}, &f.modelFlags, f.options(f.systems), choices)
	if err != nil {
		return
	}
	removeLoose(before)
	removeLoose(after)
	for i := range after[0] {
		name := after[0][i].Target.Name
		k := slices.IndexFunc(before[0], func(r model.Result) bool { return r.Target.Name == name })
		if k < 0 {
			continue
		}
		var changes []float64
		for c := range choices {
			u, known := before[c][k].Find(model.Downtime)
			v, still := after[c][i].Find(model.Downtime)
			if !known || !still {
				break
			}
			changes = append(changes, v.Value-u.Value)
		}
		if len(changes) == len(choices) {
			d.AddRange(name, uncertainty.RangeOf(changes))
		}
	}
}

// rangesLeftOut notes that the ranges of the params were not propagated, if there are any.
func rangesLeftOut(sys *model.System, help string) []model.Diagnostic {
	if uncertainty.Params(sys) == nil {
		return nil
	}
	return []model.Diagnostic{{Severity: model.Note, Code: "N224", Summary: "The likely range of the result is not shown: some params have ranges, and sampling them is slow for this model.", Help: help}}
}

func unknownRange(err error) model.Diagnostic {
	return model.Diagnostic{
		Severity: model.Note,
		Code:     "N224",
		Summary:  "The likely range of the result is unknown: " + strings.TrimSuffix(err.Error(), ".") + ".",
		Help:     "Narrow or remove the ranges of some params.",
	}
}

// evaluateChoices evaluates a model once for each choice of param values: its unavailability, or the measures of opts.
func (p *program) evaluateChoices(files []string, f *modelFlags, opts analytic.Options, choices []uncertainty.Choice) ([][]model.Result, error) {
	if len(choices) == 0 {
		return nil, errors.New("more than 1,000 params have ranges")
	}
	opts.Budget, opts.Progress, opts.Cache = false, nil, &analytic.Cache{}
	if opts.Measures == nil {
		opts.LongRun, opts.Measures = true, []model.Measure{model.Unavailability}
	}
	results := make([][]model.Result, len(choices))
	err := p.parallel(p.ctx, len(choices), func(ctx context.Context, i int) error {
		flags := *f
		flags.choice = choices[i]
		sys, diagnostics := p.parse(files, &flags)
		if err := ctx.Err(); err != nil {
			return err
		}
		if sys == nil {
			return fmt.Errorf("some values within the ranges of the params make the model invalid. %s", diagnostics[0].Summary)
		}
		var err error
		results[i], _, err = analytic.Evaluate(ctx, sys, opts)
		return err
	})
	return results, err
}
