package analyze

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/failure"
	"nines/model"
)

// A SweptParam is a param and the values that it takes in turn.
type SweptParam struct {
	Name   string
	Values []string // written as in a model file
	Log    bool     // the values are evenly spaced on a logarithmic scale
}

// CompilePoint compiles the model for one point of a sweep. choice has the index of the value of each param.
func (a *Analyzer) CompilePoint(ctx context.Context, params []SweptParam, choice []int) (*compiled.Model, error) {
	variant := a.Variant
	variant.Set = map[string]string{}
	maps.Copy(variant.Set, a.Variant.Set)
	for k, p := range params {
		variant.Set[p.Name] = p.Values[choice[k]]
	}
	point := a.Compile(ctx, variant)
	if point.System != nil {
		return point, nil
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	err := failure.Invalid("Change `--vary` to leave that value out.",
		"The model is not valid with %s.", DescribePoint(params, choice))
	isNoError := func(d model.Diagnostic) bool { return d.Severity != model.Error }
	err.Diagnostics = slices.DeleteFunc(point.Diagnostics, isNoError)
	return nil, err
}

// DescribePoint returns the values of the params at one point of a sweep, as in "pods = 2 and zones = 3".
func DescribePoint(params []SweptParam, choice []int) string {
	var assignments []string
	for k, p := range params {
		assignments = append(assignments, p.Name+" = "+p.Values[choice[k]])
	}
	return strings.Join(assignments, " and ")
}

// MainTargets returns the targets that the story needs. It returns nil if there are no others, or if the story of one of the
// points of a sweep needs different ones.
func (a *Analyzer) MainTargets(points []*compiled.Model) []string {
	mainOf := func(m *compiled.Model) []string {
		point := &Analyzer{Model: m, Options: a.Options}
		needed := slices.Concat(point.Services(), summary.Contenders(m.System, a.Targets))
		for _, q := range point.Requirements() {
			needed = append(needed, m.System.Targets[q.Target].Name)
		}
		main, _ := partition(compiled.TargetNames(m.System.Targets), needed)
		return main
	}
	main := mainOf(a.Model)
	differs := func(m *compiled.Model) bool { return !slices.Equal(mainOf(m), main) }
	if len(main) == len(a.System.Targets) || slices.ContainsFunc(points, differs) {
		return nil
	}
	return main
}

// NoiseCanMislead reports whether two points have different values of one of the measures, whose order the noise of a
// simulation leaves open. Only then does Align help. It narrows the differences, but can widen the values.
func (a *Analyzer) NoiseCanMislead(points []*Analyzer, measures []model.Measure) bool {
	for _, q := range a.System.Requirements { // Their values can get columns too.
		if !slices.Contains(measures, q.Measure) {
			measures = append(slices.Clip(measures), q.Measure)
		}
	}
	type column struct {
		target  string
		measure model.Measure
	}
	values := map[column][]model.Estimate{}
	isSimulated := map[column]bool{}
	for _, point := range points {
		for _, r := range point.knownResults() {
			for _, m := range measures {
				if v, known := r.Find(m); known {
					c := column{r.Target.Name, m}
					values[c] = append(values[c], v.Bounds())
					isSimulated[c] = isSimulated[c] || v.Method == model.Simulated
				}
			}
		}
	}
	for c, list := range values {
		slices.SortFunc(list, func(x, y model.Estimate) int { return cmp.Compare(x.Low, y.Low) })
		for i := 1; isSimulated[c] && i < len(list); i++ {
			if list[i] != list[i-1] && list[i].Low <= list[i-1].High {
				return true
			}
		}
	}
	return false
}
