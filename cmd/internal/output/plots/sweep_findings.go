package plots

import (
	"cmp"
	"math"
	"slices"

	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// This file finds what a sweep shows: where the requirements are met, and where a further change stops helping.

// finding says with which values the service of l meets its requirements. If no value is known to, it
// gives the range of the measure. note is a further sentence, or "".
func (s *Sweep) finding(l series, label string) (finding, note string) {
	options := l.service.Options
	first, last, isRange := l.passingRange()
	switch {
	case l.service.Cheapest >= 0:
		return cheapestFinding(options, l.service.Cheapest, label, s.Currency)
	case len(s.Params) == 1 && isRange && first < last:
		return label + " meets its " + options[0].Goal + " with " + l.steps[first].Name + " to " + l.steps[last].written + ".", ""
	case slices.ContainsFunc(options, func(o summary.Option) bool { return o.Status == model.Pass }):
		return summary.OptionsFinding(options, label), ""
	}
	var all []reading
	for _, o := range options {
		if v, known := o.Result.Find(s.Measure); known && quantity.Finite(v.Value) {
			all = append(all, readingOf(o.Name, v, valueText(v)))
		}
	}
	allMiss := len(lists.Filter(options, summary.Option.Misses)) == len(options)
	if missesDiffer := len(summary.VerdictNotes(options, model.Fail, len(options))) > 1; allMiss && missesDiffer {
		note = "No option meets all requirements."
	}
	return rangeFinding(label, all), note
}

// passingRange returns the first and the last step that meet the SLO. isRange is true if all steps between them meet
// it, and some other step does not.
func (l series) passingRange() (first, last int, isRange bool) {
	met := lists.Filter(lists.Indexes(len(l.steps)), func(i int) bool { return l.steps[i].Status == model.Pass })
	if len(met) == 0 {
		return 0, 0, false
	}
	first, last = met[0], met[len(met)-1]
	return first, last, last-first+1 == len(met) && len(met) < len(l.steps)
}

// verticalMarks marks where the lines reach their SLOs, and the turning point of subject. A mark names its lines, unless
// it applies to all. If the marks would crowd the chart, only those of subject remain.
func (s *Sweep) verticalMarks(all []series, subject series) []chart.Mark {
	const maxMarks = 3
	var marks []chart.Mark
	linesOf := map[chart.Mark][]string{}
	turn, _ := s.turningPoint(subject)
	for _, l := range all {
		own := s.crossings(l)
		if mark, found := s.turningPoint(l); found && mark == turn {
			own = append(own, mark)
		}
		for _, m := range own {
			marks = append(marks, m)
			linesOf[m] = append(linesOf[m], l.label)
		}
	}
	marks = lists.Unique(marks)
	if len(marks) > maxMarks {
		marks = lists.Filter(marks, func(m chart.Mark) bool { return slices.Contains(linesOf[m], subject.label) })
	}
	for i, m := range marks {
		if len(linesOf[m]) < len(all) {
			marks[i].Name += " (" + lists.Join(linesOf[m], maxNames) + ")"
		}
	}
	return marks
}

// crossings marks the calculated values from which, and up to which, l meets its SLO. If the limit may lie between two
// calculated values, the mark names both.
func (s *Sweep) crossings(l series) (marks []chart.Mark) {
	first, last, isRange := l.passingRange()
	if !isRange {
		return nil
	}
	goal := l.steps[first].Goal
	if len(s.Services) == 1 && goal != summary.SLOGoal && slices.ContainsFunc(l.steps, sweepStep.MissesOthers) {
		goal = "own " + goal
	}
	if first == last {
		return []chart.Mark{l.steps[first].mark(goal + " met at")}
	}
	limit := func(words string, met, next sweepStep) chart.Mark {
		if s.Params[0].Axis.Whole && math.Abs(met.point.X-next.point.X) == 1 {
			return met.mark(words)
		}
		mark := met.mark(goal + " met at")
		if next.Status == model.Fail {
			mark.Name += ", missed at " + next.written
			if !next.isMissed {
				mark.Name += " on another measure"
			}
		}
		return mark
	}
	if first > 0 {
		marks = append(marks, limit(goal+" met from", l.steps[first], l.steps[first-1]))
	}
	if last < len(l.steps)-1 {
		marks = append(marks, limit(goal+" met up to", l.steps[last], l.steps[last+1]))
	}
	return marks
}

// mark returns a vertical mark, in which the value of the param follows words.
func (step sweepStep) mark(words string) chart.Mark {
	return chart.Mark{Name: words + " " + step.written, At: step.point.X}
}

// badness returns a number that grows as the result gets worse, with its interval. Its size is in proportion to the
// harm or the benefit, so an availability and its nines count by the unavailability.
func (step sweepStep) badness() chart.Dot {
	d := onAxis(step.value)
	switch m := step.value.Measure; {
	case m == model.Nines:
		return chart.Dot{Value: math.Pow(10, -d.Value), Low: math.Pow(10, -d.High), High: math.Pow(10, -d.Low)}
	case m.MoreIsBetter() && !m.NearOne():
		return chart.Dot{Value: -d.Value, Low: -d.High, High: -d.Low}
	}
	return d
}

// text writes the value of a step for a sentence.
func (step sweepStep) text() string {
	switch {
	case !quantity.Finite(step.value.Value):
		return "unlimited"
	case step.value.Measure == model.Nines:
		return quantity.InProse(step.value) + " nines"
	}
	return valueText(step.value)
}

// turningPoint returns a mark for the value beyond which l hardly improves, or gets worse again. found is
// false if there is no such value, or if the intervals are too wide to tell.
func (s *Sweep) turningPoint(l series) (mark chart.Mark, found bool) {
	const (
		little   = 0.05 // of the best result, and of the whole improvement
		minShare = 0.2  // of the axis that a level stretch covers; the end of any line is near its best result
	)
	byBadness := func(a, b sweepStep) int { return cmp.Compare(a.badness().Value, b.badness().Value) }
	bestStep := slices.MinFunc(l.steps, byBadness)
	best := bestStep.badness()
	worst := slices.MaxFunc(l.steps, byBadness).badness()
	if !quantity.Finite(worst.Value-best.Value) || overlap(best, worst) {
		return chart.Mark{}, false
	}
	tolerance := little * min(math.Abs(best.Value), worst.Value-best.Value)
	isNearBest := func(i int) bool {
		d := l.steps[i].badness()
		isPrecise := d.High-d.Low <= 4*little*math.Abs(best.Value)
		return d.Value-best.Value <= tolerance && isPrecise && l.steps[i].Status == bestStep.Status
	}
	near := lists.Filter(lists.Indexes(len(l.steps)), isNearBest)
	if len(near) == 0 {
		return chart.Mark{}, false
	}
	first, last, end := near[0], near[len(near)-1], len(l.steps)-1
	length := func(from, to int) float64 {
		if s.Params[0].Axis.Log {
			return math.Log(l.steps[to].point.X / l.steps[from].point.X)
		}
		return l.steps[to].point.X - l.steps[from].point.X
	}
	isLevel := last-first+1 == len(near) && length(first, last) >= minShare*length(0, end)
	isWorse := func(i int) bool {
		d := l.steps[i].badness()
		return d.Value-best.Value > tolerance && !overlap(d, best)
	}
	switch {
	case isLevel && last == end && isWorse(0):
		return l.steps[first].mark("little gain above"), true
	case isLevel && first == 0 && isWorse(end):
		return l.steps[last].mark("little gain below"), true
	case isWorse(0) && isWorse(end):
		return bestStep.mark("best near"), true
	}
	return chart.Mark{}, false
}
