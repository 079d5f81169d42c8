package plots

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/verdict"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// This file finds the limits that a chart may draw. A limit appears only on an axis of its own measure.

// An objective is the availability SLO that a chart shows for a service. It is zero if the service has none.
type objective struct {
	Allowed float64 // the share of requests that may fail
	Year    float64 // the seconds of a year in which downtime counts
	Window  float64 // the seconds for which the model states a downtime; 0 if it states an availability

	IsTarget bool // see Design.HasTarget
}

// onAverage is the window of an SLO on the long-run average.
const onAverage = 0

// objectiveOf returns what q allows, if it is an SLO of the service for windows of the given length.
func objectiveOf(sys *model.System, q *model.Requirement, service string, window float64) objective {
	t := &sys.Targets[q.Target]
	own := float64(onAverage)
	if q.Confidence.P > 0 {
		own = q.Window
	}
	if allowed, isSLO := q.ErrorBudget(t); isSLO && t.Name == service && own == window {
		return objective{Allowed: allowed, Year: t.Year(), Window: statedWindow(q, allowed)}
	}
	return objective{}
}

// strictestSLO returns the strictest SLO of a service for windows of the given length.
func strictestSLO(sys *model.System, service string, window float64) (strictest objective) {
	if sys == nil { // A plan can be drawn without its model.
		return objective{}
	}
	for _, q := range sys.Requirements {
		if slo := objectiveOf(sys, &q, service, window); slo.exists() && (!strictest.exists() || slo.Allowed < strictest.Allowed) {
			strictest = slo
		}
	}
	return strictest
}

// averageSLO returns the limit on the average downtime of a service. The budget of a window is no such limit.
func averageSLO(sys *model.System, service string) objective {
	return strictestSLO(sys, service, onAverage)
}

// windowSLO returns the SLO that gives a window its error budget.
func windowSLO(sys *model.System, service string, window float64) objective {
	return cmp.Or(strictestSLO(sys, service, window), averageSLO(sys, service))
}

// A limit is the threshold of a requirement that is no SLO.
type limit struct {
	text   string
	bound  model.Value // with the period that the measure refers to, if it has one
	within float64     // the seconds within which the share bound of all cases must end
	isMin  bool        // the measure must be at least bound
}

// isMissedBy reports whether v lies on the wrong side of l.
func (l limit) isMissedBy(v model.Value) bool {
	value, bound := onAxis(v).Value, onAxis(l.bound).Value
	isMin := l.isMin != v.Measure.NearOne()
	return !quantity.Same(value, bound) && (value < bound) == isMin
}

// strictestLimit returns the strictest of the limits that have the direction of the first.
func strictestLimit(limits []limit) limit {
	strictest := limits[0]
	for _, l := range limits {
		if l.isMin == strictest.isMin && l.isMissedBy(strictest.bound) {
			strictest = l
		}
	}
	return strictest
}

// limitsOver returns the limits of a service on the measure of v, for the same period.
func limitsOver(sys *model.System, service string, v model.Value) []limit {
	isSamePeriod := func(l limit) bool { return cmp.Or(l.bound.At, model.Year) == cmp.Or(v.At, model.Year) }
	return lists.Filter(limitsOn(sys, service, v.Measure), isSamePeriod)
}

// limitsOn returns the limits on the measure m of a service.
func limitsOn(sys *model.System, service string, m model.Measure) (limits []limit) {
	for _, q := range sys.Requirements {
		isOtherKind := judge.IsSLO(sys, &q) || q.Confidence.P > 0 || q.Survives != nil
		if q.Measure != m || sys.Targets[q.Target].Name != service || isOtherKind {
			continue
		}
		bound := model.Share(m, q.Bound) // converts the threshold to a model.Value, whatever the unit
		bound.At = q.At
		if m.TakesTime() {
			bound.At = cmp.Or(q.At, sys.Mission)
		}
		if m.Unit() == verdict.SecondsPerYearUnit {
			bound.Value *= model.Year / cmp.Or(q.Window, model.Year)
		}
		limits = append(limits, limit{text: summary.RequirementText(q.Text, service), bound: bound, within: q.Within, isMin: q.AtLeast})
	}
	return limits
}

// firstLimitOn returns the requirement of a service with the worst verdict on one of the measures, or nil.
func firstLimitOn(story summary.Story, service string, measures ...model.Measure) *model.Requirement {
	for _, v := range story.Verdicts {
		q := v.Requirement
		if story.System.Targets[q.Target].Name == service && q.Survives == nil && slices.Contains(measures, q.Measure) {
			return q
		}
	}
	return nil
}

// share writes a limit on a probability.
func (l limit) share() string {
	return quantity.ShortShare(model.Prob{P: l.bound.Value, Q: l.bound.Complement.Value})
}

// deadline names the time at which a limit on the reliability applies.
func (l limit) deadline() string { return l.share() + " required at " + quantity.Period(l.bound.At) }

// addReliabilityLimits marks the reliability that a service must have, and the time at which it must have it.
func addReliabilityLimits(g *chart.Curves, sys *model.System, c Course) {
	for _, l := range limitsOn(sys, c.Target.Name, model.Reliability) {
		if l.bound.At <= c.End() || quantity.Same(l.bound.At, c.End()) {
			g.Marks = lists.Unique(append(g.Marks, chart.Mark{Name: l.text, At: l.bound.Complement.Value}))
			g.XMarks = lists.Unique(append(g.XMarks, chart.Mark{Name: l.deadline(), At: l.bound.At}))
		}
	}
}

// recoveryMarks marks the time within which the outages of a service must end.
func recoveryMarks(sys *model.System, service string) (marks []chart.Mark) {
	for _, l := range limitsOn(sys, service, model.Recovered) {
		name := "RTO " + quantity.Period(l.within) + ", for " + l.share() + " of outages"
		marks = append(marks, chart.Mark{Name: name, At: l.within, Main: true})
	}
	return marks
}

// recoveryVerdict returns a sentence on the share of the outages of a service that end within its first RTO, or "".
func recoveryVerdict(story summary.Story, service string) string {
	for _, v := range story.About(service).Verdicts {
		q := v.Requirement
		if q.Measure == model.Recovered && q.Survives == nil && v.Value != nil {
			return fmt.Sprintf("The RTO of %s is %s: %s end in time.",
				quantity.Period(q.Within), verdict.StatusWord(v.Status), quantity.InProse(*v.Value))
		}
	}
	return ""
}

// outageVerdict returns a sentence on the first limit on the outages of a service, with its value unless that is
// drawn. It is "" if the service has an SLO or a miss, because the chart then names those.
func outageVerdict(d Design, service string, drawn model.Measure) string {
	story := d.Story.About(service)
	if averageSLO(d.System, service).exists() || story.Status() == model.Fail {
		return ""
	}
	for _, v := range story.Verdicts {
		focus := judge.FocusOn(v.Requirement)
		if focus.IsSet() && focus.Measure == drawn && v.Status == model.Pass {
			return inQuotes(story.TextOf(v.Requirement)) + " is met."
		}
		if focus.IsSet() && focus.Measure != drawn && v.Value != nil {
			value := summary.AfterText(*v.Value)
			if quantity.FormOf(*v.Value) == quantity.Quiet { // The last line gives only the accuracy of what is drawn.
				value = quantity.Approx(value)
			}
			return fmt.Sprintf("%s is %s (%s: %s).",
				inQuotes(story.TextOf(v.Requirement)), verdict.StatusWord(v.Status), summary.MeasureName(focus), value)
		}
	}
	return ""
}

// addLifetimeLimits marks the mean time to failure that a service must have, and the times at which it must have some
// reliability, unless that would squeeze the curve.
func addLifetimeLimits(g *chart.Distribution, sys *model.System, service string) {
	add := func(name string, at float64) {
		if len(g.Above) > 0 && at <= farLimit*g.Above[len(g.Above)-1].X {
			g.Marks = append(g.Marks, chart.Mark{Name: name, At: at, Main: true})
		}
	}
	for _, l := range limitsOn(sys, service, model.MTTF) {
		add("required mean: "+quantity.Period(l.bound.Value), l.bound.Value)
	}
	for _, l := range limitsOn(sys, service, model.Reliability) {
		add(l.deadline(), l.bound.At)
	}
}

// farLimit is the multiple of the largest value beyond which a limit would squeeze the data.
const farLimit = 4

func (s objective) exists() bool { return s.Allowed > 0 }

func (s objective) isPercentage() bool { return s.Window == 0 }

// statedWindow returns the Window of the objective of q, which may be nil. An availability that a share of the windows
// must reach is compiled to a downtime, and can only be recognized by being a round number.
func statedWindow(q *model.Requirement, allowed float64) float64 {
	const digits, rounding = 4, 1e-4
	scaled := allowed * math.Pow(10, digits-math.Ceil(math.Log10(allowed)))
	isRound := math.Abs(scaled-math.Round(scaled)) < rounding
	if q == nil || q.Measure != model.Downtime || q.Confidence.P > 0 && isRound {
		return 0
	}
	return q.Window
}

// level returns what the SLO requires, such as "99.9 %" or "5 h per year".
func (s objective) level() string {
	if s.isPercentage() {
		return verdict.RequiredAvailability(s.Allowed)
	}
	period := cmp.Or(verdict.WindowName(s.Window), quantity.Window(s.Window))
	return limitText(s.budget().Value*s.Window/model.Year) + " per " + period
}

// noun returns "SLO" or "target".
func (s objective) noun() string {
	if s.IsTarget {
		return "target"
	}
	return summary.SLOGoal
}

// name returns a phrase such as "99.9 % SLO" or "SLO of 5 h per year".
func (s objective) name() string {
	if s.isPercentage() {
		return s.level() + " " + s.noun()
	}
	return "SLO of " + s.level()
}

// side says on which side of the SLO an availability lies, as in "above its 99.9 % SLO". For a downtime, that would mean
// the opposite.
func (s objective) side(isMet bool) string {
	met, missed := "within", "outside"
	if s.isPercentage() {
		met, missed = "above", "below"
	}
	if isMet {
		return met + " its " + s.name()
	}
	return missed + " its " + s.name()
}

// allowance returns a phrase such as "99.9 % SLO allows 8.77 h", for a chart of yearly downtimes.
func (s objective) allowance() string {
	if s.Window == model.Year {
		return "SLO allows " + limitText(s.budget().Value)
	}
	return s.name() + " allows " + timeText(s.budget())
}

// budget returns the downtime per year that the SLO allows.
func (s objective) budget() model.Value { return exactTime(s.Allowed * s.Year) }

// A lineSLO is the SLO of one line of a chart, and its position on the axis.
type lineSLO struct {
	objective
	Line string
	At   float64
}

// sloMarks returns a mark for each distinct SLO. A mark names its lines, unless it applies to all of them.
func sloMarks(all []lineSLO) []chart.Mark {
	var marks []chart.Mark
	for _, group := range lists.Group(all, func(s lineSLO) float64 { return s.At }) {
		if !group[0].exists() {
			continue
		}
		mark := chart.Mark{Name: "SLO " + group[0].level(), At: group[0].At}
		if len(group) == 1 && len(all) > 1 {
			mark.Line = group[0].Line
		}
		if len(group) < len(all) {
			var names []string
			for _, s := range group {
				names = append(names, s.Line)
			}
			mark.Name += " (" + lists.Join(names, maxNames) + ")"
		}
		marks = append(marks, mark)
	}
	return marks
}

// countsWholeYear reports whether a service has no service hours. Only then does an axis of nines give its downtime.
func countsWholeYear(sys *model.System, service string) bool {
	return !slices.ContainsFunc(sys.Targets, func(t model.Target) bool { return t.Name == service && t.Hours != nil })
}
