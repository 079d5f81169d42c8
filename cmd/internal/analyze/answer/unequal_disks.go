package answer

import (
	"context"
	"fmt"
	"reflect"
	"slices"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/lists"
	"nines/model"
	"nines/model/dist"
)

// The solver only counts equal disks that wait for a crew, but must follow the order of unequal ones. That soon takes too
// many states, and a loss of data is too rare to simulate. So this file solves the store with equal disks: all like the
// best, and all like the worst. The range is an estimate, because an earlier failure also gets an earlier place in the queue.

const unequalDisksNote = "the range is between the best and the worst of the disks that share a crew"

// bracketStores gives each result that holds data the measures of data loss that it lacks, or knows less precisely. It does nothing
// unless unequal disks share a crew. A limit of the solver or the end of ctx leaves the results unchanged.
func (e Engines) bracketStores(ctx context.Context, sys *model.System, results []model.Result, q Question) error {
	groups := unequalDisks(sys)
	wantsData := q.Measures == nil || slices.ContainsFunc(q.Measures, model.Measure.OfData)
	if len(groups) == 0 || !wantsData {
		return nil
	}
	q.Causes = false
	q.Targets = nil
	for i := range results {
		if r := &results[i]; sys.StoresOf(r.Target) != nil && lacksDataLoss(r) {
			q.Targets = append(q.Targets, r.Target.Name)
		}
	}
	if q.Targets == nil {
		return nil
	}
	q.Measures = dataMeasures
	var cases [][]model.Result
	for _, equal := range []*model.System{
		withEqualDisks(sys, groups, harmonicMean, arithmeticMean),
		withEqualDisks(sys, groups, slices.Max, slices.Min),
		withEqualDisks(sys, groups, slices.Min, slices.Max),
	} {
		solved, _, err := e.solveTargets(ctx, equal, q)
		if err == nil {
			err = e.SolveMissionDurability(ctx, equal, solved, q)
		}
		if IsLimit(err) || ctx.Err() != nil {
			return nil
		}
		if err != nil {
			return err
		}
		cases = append(cases, solved)
	}
	for _, name := range q.Targets {
		r := judge.ResultOf(results, name)
		for _, m := range dataMeasures {
			v, known := spanOfCases(cases, name, func(r *model.Result) (model.Value, bool) { return r.Find(m) })
			if old, had := r.Find(m); known && (!had || Unranged(old) || absoluteWidth(v) < absoluteWidth(old)) {
				setMeasure(r, m, v)
			}
		}
		if v, known := spanOfCases(cases, name, durabilityOverMission); known && r.MissionDurability == nil {
			r.MissionDurability = &v
		}
		r.Absent = slices.DeleteFunc(r.Absent, func(a model.Absence) bool { return a.Measures != nil && len(a.Measures) == 0 })
		r.Conclude()
	}
	return nil
}

// judgeByEqualDisks decides the open requirements on data loss that lie outside the range of bracketStores.
func (d *decider) judgeByEqualDisks(ctx context.Context, verdicts []*model.Verdict) {
	for _, v := range verdicts {
		if v.Status != model.Undecided || !v.Requirement.Measure.OfData() || d.opts.SimulateAll {
			continue
		}
		q := d.question([]*model.Verdict{v})
		q.deciding = nil // They belong to d.sys, and not to its versions with equal disks.
		results := []model.Result{{
			Target: d.sys.Targets[v.Requirement.Target],
			Absent: []model.Absence{model.TooManyStates.Absence(slices.Clone(dataMeasures))},
		}}
		if d.engines.bracketStores(ctx, d.sys, results, q) != nil {
			continue // The simulation reports what is wrong with the model.
		}
		if judged := v.Requirement.Judge(&results[0]); judged.Status != model.Undecided {
			*v = judged
		}
	}
}

var dataMeasures = []model.Measure{model.Durability, model.DataLoss, model.MTTDL}

func lacksDataLoss(r *model.Result) bool {
	return slices.ContainsFunc(dataMeasures, func(m model.Measure) bool {
		v, known := r.Find(m)
		return known && isTooImprecise(v) || !known && isOpen(r, m)
	})
}

func durabilityOverMission(r *model.Result) (model.Value, bool) {
	if r.MissionDurability == nil {
		return model.Value{}, false
	}
	return *r.MissionDurability, true
}

func absoluteWidth(v model.Value) float64 {
	if v.Measure.NearOne() {
		v = v.Not()
	}
	return v.Bounds().High - v.Bounds().Low
}

// spanOfCases returns a target's value in the first case, with a range that covers all cases.
func spanOfCases(
	cases [][]model.Result, target string, find func(*model.Result) (model.Value, bool),
) (span model.Value, known bool) {
	for i, results := range cases {
		v, found := find(judge.ResultOf(results, target))
		if !found || Unranged(v) {
			return span, false
		}
		if v.Measure.NearOne() {
			v = v.Not()
		}
		if i == 0 {
			span = v
			span.Low, span.High = v.Value, v.Value
		}
		span.Low = min(span.Low, v.Bounds().Low)
		span.High = max(span.High, v.Bounds().High)
	}
	span.Method = model.Approximate
	span.Bounded = true
	span.Estimated = true
	span.Note = unequalDisksNote
	if span.Measure.NearOne() {
		span = span.Not()
		span.Low, span.High = 1-span.Complement.High, 1-span.Complement.Low
	}
	return span, true
}

// unequalDisks returns the groups of parts that share a store and a crew, and whose failures differ only in their mean
// times.
func unequalDisks(sys *model.System) (groups [][]int) {
	for _, crew := range sys.Crews {
		for _, store := range sys.Stores {
			groupOf := map[string]int{}
			for _, part := range store.Parts {
				if p := &sys.Parts[part]; !slices.Contains(crew.Parts, part) || p.Static != nil || p.Declared != nil {
					continue
				}
				key := failureShape(sys, part)
				if _, isKnown := groupOf[key]; !isKnown {
					groupOf[key] = len(groups)
					groups = append(groups, nil)
				}
				groups[groupOf[key]] = append(groups[groupOf[key]], part)
			}
		}
	}
	return lists.Filter(groups, func(group []int) bool {
		return slices.ContainsFunc(group, func(part int) bool {
			return !reflect.DeepEqual(sys.Parts[part].Automaton, sys.Parts[group[0]].Automaton)
		})
	})
}

// timesOf returns the time to failure of m, followed by the times that make up its outage.
func timesOf(m *model.Mode) []*dist.Law { return []*dist.Law{&m.Every, &m.Detect, &m.Repair} }

// failureShape returns a key for the failure modes of a part that leaves out the means of exponential times.
func failureShape(sys *model.System, part int) (key string) {
	for i, m := range sys.Parts[part].Modes {
		m.Name = ""
		m.Pos = model.Pos{}
		for _, law := range timesOf(&m) {
			if _, isExponential := (*law).(dist.Exponential); isExponential {
				*law = dist.Exponential{}
			}
		}
		key += fmt.Sprintf("%#v %d ", m, sys.ShockOf(part, i))
	}
	return key
}

// withEqualDisks returns a copy of sys in which the parts of each group fail alike. life chooses their mean time to
// failure, and outage their other mean times.
func withEqualDisks(sys *model.System, groups [][]int, life, outage func(means []float64) float64) *model.System {
	equal := *sys
	equal.Parts = slices.Clone(sys.Parts)
	for _, group := range groups {
		modes := slices.Clone(sys.Parts[group[0]].Modes)
		for i := range modes {
			for k, law := range timesOf(&modes[i]) {
				if _, isExponential := (*law).(dist.Exponential); !isExponential {
					continue
				}
				var means []float64
				for _, part := range group {
					means = append(means, (*timesOf(&sys.Parts[part].Modes[i])[k]).Mean())
				}
				choose := outage
				if k == 0 {
					choose = life
				}
				*law = dist.Exponential{MeanTime: choose(means)}
			}
		}
		for _, part := range group {
			equal.Parts[part].Modes = modes
			equal.Parts[part].Automaton = model.NewAutomaton(modes)
		}
	}
	return &equal
}

func arithmeticMean(times []float64) (mean float64) {
	for _, time := range times {
		mean += time / float64(len(times))
	}
	return mean
}

func harmonicMean(times []float64) float64 {
	rate := 0.0
	for _, time := range times {
		rate += 1 / time
	}
	return float64(len(times)) / rate
}
