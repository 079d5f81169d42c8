package present

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strconv"
	"strings"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/input/compiled"
	"nines/cmd/internal/output/report/sweeps"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/summary"
	"nines/dsl"
	"nines/model"
)

// This file finds the values at which the verdicts of a sweep flip, by bisection. It tries only rounded values, so the
// value that is printed is one that was decided.

const (
	boundaryDigits = 3  // significant digits; for a share near 1, those of its complement
	maxBisections  = 30 // ends the search for a boundary at 0 or 100 %, which rounding never does
)

// A boundarySearch looks for the boundaries of one param.
type boundarySearch struct {
	base    *analyze.Analyzer
	param   string
	isCount bool
	prober  *analyze.Prober
}

// addBoundaries sets s.Boundaries for a sweep over one param. stories has an element for each point.
func addBoundaries(ctx context.Context, a *analyze.Analyzer, s *sweeps.Sweep, stories []summary.Story, p *analyze.Prober) {
	ctx, cancel := analyze.HalfTime(ctx)
	defer cancel()
	varied := s.Varied[0]
	s.Boundaries = flips(varied, s.Subjects.Services, stories)
	search := boundarySearch{base: a, param: varied.Name, prober: p}
	if s.Boundaries != nil {
		search.isCount = search.takesOnlyCounts(ctx, varied.Written)
	}
	for i := range s.Boundaries {
		b := &s.Boundaries[i]
		search.narrow(ctx, b, stories[slices.Index(varied.Written, b.Missed.Written)].About(b.Name))
	}
}

// flips returns the neighboring values of v of which one meets the requirements of a service, and the other does not.
func flips(v sweeps.Varied, services []string, stories []summary.Story) (found []sweeps.Boundary) {
	order := lists.Indexes(len(v.Values))
	slices.SortStableFunc(order, func(i, j int) int { return cmp.Compare(v.Values[i], v.Values[j]) })
	for _, service := range services {
		var statuses []model.Status
		for _, story := range stories {
			statuses = append(statuses, story.About(service).Status())
		}
		for k := 1; k < len(order); k++ {
			met, missed := order[k-1], order[k]
			if statuses[met] != model.Pass {
				met, missed = missed, met
			}
			if statuses[met] == model.Pass && statuses[missed] == model.Fail {
				found = append(found, sweeps.Boundary{
					Name:   service,
					Met:    sweeps.ParamValue{Value: v.Values[met], Written: v.Written[met]},
					Missed: sweeps.ParamValue{Value: v.Values[missed], Written: v.Written[missed]},
				})
			}
		}
	}
	return found
}

// takesOnlyCounts reports whether the values are plain numbers, and the model refuses a fraction between them.
func (search boundarySearch) takesOnlyCounts(ctx context.Context, values []string) bool {
	numbers, unit := ParseSameUnit(values...)
	if numbers == nil || unit != "" || slices.ContainsFunc(numbers, func(x float64) bool { return x != math.Trunc(x) }) {
		return false
	}
	const fraction = 0.0001 // A half would pass if the model doubles the param.
	_, err := search.compile(ctx, strconv.FormatFloat(slices.Min(numbers)+fraction, 'f', -1, 64))
	return err != nil
}

func (search boundarySearch) compile(ctx context.Context, value string) (*compiled.Model, error) {
	return compilePoint(ctx, search.base.Model, []SweptParam{{Name: search.param, Values: []string{value}}}, []int{0})
}

// narrow moves the two values of b toward each other. story has the verdicts on its service at b.Missed.
//
// The other requirements are met on both sides and may be costly, so they are decided only at the end.
func (search boundarySearch) narrow(ctx context.Context, b *sweeps.Boundary, story summary.Story) {
	unmet := func(sys *model.System) (requirements []*model.Requirement) {
		for _, v := range story.Verdicts {
			if q := sys.Restated(v.Requirement, story.System); q != nil && v.Status != model.Pass {
				requirements = append(requirements, q)
			}
		}
		return requirements
	}
	rows := *b
	var met *analyze.Analyzer // of b.Met, once that has moved
	decide := func(m *compiled.Model) model.Status {
		a := &analyze.Analyzer{Model: m, Options: search.base.Options}
		a.Targets = []string{b.Name}
		status := search.prober.Status(ctx, a, unmet(m.System))
		if status == model.Pass {
			met = a
		}
		return status
	}
	b.Rough = !search.bisect(ctx, b, decide)
	// An even quorum is worse than the odd one below it, so a count may pass again just beyond a miss.
	for search.isCount && !b.Rough && math.Abs(b.Missed.Value-rows.Missed.Value) > 1 && !search.prober.IsSpent() {
		beyond := 2*b.Missed.Value - b.Met.Value
		text := strconv.Itoa(int(beyond))
		if m, err := search.compile(ctx, text); err != nil || decide(m) != model.Pass {
			break
		}
		b.Met = sweeps.ParamValue{Value: beyond, Written: text}
		b.Missed = rows.Missed
		b.Rough = !search.bisect(ctx, b, decide)
	}
	if met == nil {
		return
	}
	decided := unmet(met.System)
	others := slices.DeleteFunc(met.Requirements(), func(q *model.Requirement) bool { return slices.Contains(decided, q) })
	if len(others) > 0 && search.prober.Status(ctx, met, others) != model.Pass {
		b.Met = rows.Met
		b.Rough = true
	}
}

// bisect halves the range of b again and again, and reports whether no rounded value is left in it.
func (search boundarySearch) bisect(ctx context.Context, b *sweeps.Boundary, decide func(*compiled.Model) model.Status) bool {
	for range maxBisections {
		low, high := b.Met, b.Missed
		if low.Value > high.Value {
			low, high = high, low
		}
		text := search.halfway(low, high)
		if text == low.Written || text == high.Written {
			return true
		}
		if text == "" || search.prober.IsSpent() {
			return false
		}
		m, err := search.compile(ctx, text)
		if err != nil {
			return false
		}
		i := slices.IndexFunc(m.System.Params, func(p model.Param) bool { return p.Name == search.param })
		middle := sweeps.ParamValue{Value: m.System.Params[i].Value, Written: text}
		if middle.Value <= low.Value || middle.Value >= high.Value {
			return true
		}
		switch decide(m) {
		case model.Pass:
			b.Met = middle
		case model.Fail:
			b.Missed = middle
		default:
			return false
		}
	}
	return false
}

// halfway writes a rounded value in the middle of two others, in their unit if they share one. It returns "" if they are
// expressions, whose unit it cannot tell.
func (search boundarySearch) halfway(low, high sweeps.ParamValue) string {
	ends, unit := plainNumbers(low.Written, high.Written)
	if ends == nil {
		if _, err := dsl.Duration(high.Written); err == nil {
			return quantity.RoundedLiteral(middleOf(low.Value, high.Value), boundaryDigits)
		}
		known := low // whose unit is used
		if low.Value == 0 {
			known = high
		}
		if ends, unit = plainNumbers(known.Written); ends == nil {
			return ""
		}
		ends = []float64{ends[0] * low.Value / known.Value, ends[0] * high.Value / known.Value}
	}
	x := middleOf(ends[0], ends[1])
	if search.isCount {
		return strconv.FormatFloat(math.Round(x), 'f', 0, 64)
	}
	size := x
	if whole := map[string]float64{"": 1, "%": 100}[strings.TrimSpace(unit)]; x < whole && ends[1] <= whole {
		size = min(x, whole-x)
	}
	step := math.Pow(10, math.Floor(math.Log10(size))+1-boundaryDigits)
	const exactDigits = 15 // hides the rounding error of the product
	return strconv.FormatFloat(math.Round(x/step)*step, 'g', exactDigits, 64) + unit
}

// plainNumbers is like ParseSameUnit, but also returns nil for values with a further number, such as 1h30m.
func plainNumbers(texts ...string) (numbers []float64, unit string) {
	numbers, unit = ParseSameUnit(texts...)
	if strings.ContainsAny(unit, "0123456789") {
		return nil, ""
	}
	return numbers, unit
}

// middleOf returns the mean of two numbers, or their geometric mean if they are an order of magnitude apart.
func middleOf(low, high float64) float64 {
	if low > 0 && high > 10*low {
		return math.Sqrt(low * high)
	}
	return (low + high) / 2
}
