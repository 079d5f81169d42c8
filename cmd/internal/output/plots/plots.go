// Package plots turns results into charts. It decides what a chart shows and says, and package chart draws it.
//
// It reads the results of the engines, and takes services, causes and their labels from package summary. Red always
// means a miss or a failure.
package plots

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/verdict"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/safe"
	"nines/model"
)

// A Design is one of the models that a chart shows: a file, or one of its scenarios.
type Design struct {
	File      string // the name of its model, which the scenarios of that model share
	Name      string
	Source    []string // for the last line of a chart: the title of the model, its file and what the user has set
	System    *model.System
	FaultTree bool
	Story     summary.Story // see verdict.WithRisks
	HasTarget bool          // System and Story have the target of `report --to` in place of the requirements

	// Each kind of chart needs only some of these.
	Results     []model.Result
	Explanation *model.Explanation
	Focused     *judge.Focused          // set if Explanation is about another loss than the downtime
	Changes     map[string]*model.Value // by service: its yearly downtime minus that in the first design
	Simulation  *Simulation             // behind curves and distributions; nil if they were calculated
}

// A Simulation describes the runs behind a chart.
type Simulation struct {
	Runs       int
	Seed       uint64
	Confidence float64
}

func namesIn(list ...Design) *summary.Names {
	var systems []*model.System
	for _, d := range list {
		systems = append(systems, d.System)
	}
	return summary.NamesIn(systems...)
}

// An outcome is the steady state of one service in one design.
type outcome struct {
	system     *model.System
	design     string
	target     model.Target
	down       model.Value // the unavailability
	downtime   model.Value // per year, within the service hours
	slo        objective
	status     model.Status // the worst verdict on the requirements of the service; "" if it has none
	goal       string       // see summary.Story.Goal
	tally      string       // see tallyOf
	misses     int          // the number of requirements of any service that the design misses
	sloStatus  model.Status // the verdict on slo or, if there is none, the worst on an SLO for windows
	isAboutSLO bool         // status is the verdict on slo
	change     *model.Value // see Design.Changes
	result     model.Result
}

// outcomes returns those of the services whose unavailability is known.
func (d Design) outcomes() []outcome {
	var list []outcome
	for _, r := range d.Results {
		down, known := r.Find(model.Unavailability)
		if !known {
			continue
		}
		downtime, known := r.Find(model.Downtime)
		if !known {
			downtime = quantity.Derived(down, model.Downtime, down.Value*r.Target.Year())
		}
		name := r.Target.Name
		own := d.Story.About(name)
		o := outcome{
			system:    d.System,
			design:    d.Name,
			target:    r.Target,
			down:      down,
			downtime:  downtime,
			slo:       averageSLO(d.System, name),
			status:    own.Status(),
			goal:      own.Goal(),
			tally:     tallyOf(d.Story),
			misses:    len(d.Story.Missed()),
			sloStatus: sloStatus(own, name),
			isAboutSLO: slices.ContainsFunc(own.Verdicts, func(v model.Verdict) bool {
				return v.Status == own.Status() && objectiveOf(d.System, v.Requirement, name, onAverage).exists()
			}),
			change: d.Changes[name],
			result: r,
		}
		if d.HasTarget {
			o.slo.IsTarget = true
			o.goal = o.slo.noun()
			o.tally = ""
		}
		list = append(list, o)
	}
	return list
}

// sloStatus returns outcome.sloStatus, given the story about the service.
func sloStatus(own summary.Story, service string) (status model.Status) {
	for _, v := range own.Verdicts { // The worst comes first.
		if objectiveOf(own.System, v.Requirement, service, onAverage).exists() {
			return v.Status
		}
		if judge.IsSLO(own.System, v.Requirement) {
			status = cmp.Or(status, v.Status)
		}
	}
	return status
}

// judgedBySLO returns o without the verdicts on other measures than the availability.
func (o outcome) judgedBySLO() outcome {
	o.status = o.sloStatus
	o.goal = summary.SLOGoal
	o.isAboutSLO = o.status != "" && o.slo.exists()
	return o
}

// endsDown is the predicate for a service that has no long run.
const endsDown = "ends up down for good"

// availability returns the availability with the error of the unavailability.
func (o outcome) availability() model.Value {
	v := o.down.AsPrinted()
	v.Measure = model.Availability
	v.Complement = model.Estimate{Value: 1 - v.Value, Low: 1 - v.High, High: 1 - v.Low}
	return v.Not()
}

// nines returns a text such as "3.28", or "" for a service that is never down.
func (o outcome) nines() string {
	if o.down.Value == 0 {
		return ""
	}
	return quantity.InProse(quantity.InNines(o.availability()))
}

// available returns a predicate such as "is 99.948 % available (3.28 nines)".
func (o outcome) available() string {
	if summary.EndsDown(o.system, o.result) {
		return endsDown
	}
	text := "is " + quantity.InProse(o.availability()) + " available"
	if nines := o.nines(); nines != "" {
		text += " (" + nines + " nines)"
	}
	return text
}

// verdict returns a text such as "misses 99.9 %" or "missed", and "" if the service has no requirement.
func (o outcome) verdict() string {
	switch {
	case !o.isAboutSLO:
		return verdict.StatusWord(o.status)
	case o.slo.isPercentage():
		return briefVerdict(o.status, o.slo.level())
	}
	return briefVerdict(o.status, "≤ "+o.slo.level()) // "misses 5 h per year" would read as the excess
}

// briefVerdict returns a text for a column, such as "meets 99.9 %" or "99.9 % at risk".
func briefVerdict(status model.Status, goal string) string {
	if status == judge.AtRisk {
		return goal + " " + verdict.AtRiskWord
	}
	return summary.StatusVerb(status) + " " + goal
}

// tallyOf counts the worst verdicts, as in "misses 1 of 3". It is "" unless there are several requirements.
func tallyOf(s summary.Story) string {
	if len(s.Verdicts) < 2 {
		return ""
	}
	worst := lists.Filter(s.Verdicts, func(v model.Verdict) bool { return v.Status == s.Status() })
	return fmt.Sprintf("%s %d of %d", summary.StatusVerb(s.Status()), len(worst), len(s.Verdicts))
}

// verdictColumn returns the heading of the column of verdicts, or nil if no service has a requirement.
func verdictColumn(outcomes []outcome) []string {
	switch {
	case !slices.ContainsFunc(outcomes, func(o outcome) bool { return o.status != "" }):
		return nil
	case slices.ContainsFunc(outcomes, func(o outcome) bool { return o.goal != summary.SLOGoal }):
		return []string{"requirements"}
	}
	return []string{summary.SLOGoal}
}

// missTones is the legend of a chart that colors the services by their verdicts.
var missTones = map[chart.Tone]string{chart.Alarming: "misses its SLO"}

// JointStory returns the story that a chart of the designs tells. If the miss of a later design changes the subject, the
// chart is about the service that has the requirement, as a diff is.
func JointStory(list []Design) summary.Story {
	var stories []summary.Story
	for _, d := range list {
		stories = append(stories, d.Story)
	}
	joint := summary.Joint(stories)
	if ComparesFiles(list) {
		joint.Lead = summary.ComparedService(stories)
	} else if missed := joint.Missed(); missed != nil && joint.Lead != stories[0].Lead {
		joint.Lead = joint.ServiceOf(missed[0].Requirement)
		joint.Services = lists.Unique(append([]string{joint.Lead}, joint.Services...))
	}
	return joint
}

// Alert returns the first footnote of any chart of the designs: which requirements they miss. For one design,
// it begins with a miss of a measure that the chart is about.
func Alert(list []Design, topics ...model.Measure) string {
	if len(list) == 1 {
		story := list[0].Story
		isTopic := func(v model.Verdict) bool {
			return v.Status == model.Fail && v.Requirement.Survives == nil && slices.Contains(topics, v.Requirement.Measure)
		}
		story.Verdicts = slices.Clone(story.Verdicts)
		slices.SortStableFunc(story.Verdicts, func(v, w model.Verdict) int { return trueFirst(isTopic(v), isTopic(w)) })
		missed := lists.Unique(textsOf(story, model.Fail))
		if len(missed) == 0 {
			return ""
		}
		story.Verdicts = story.Verdicts[:1]
		return strings.TrimSpace(verdict.Misses(story, timeText) + " " + listing("Also missed: ", missed[1:]))
	}
	return verdict.Among(leadOptions(list), model.Fail, maxNames)
}

// listing returns a sentence in which some requirements follow lead, or "" if there are none.
func listing(lead string, requirements []string) string {
	const maxListed = 12 // More would leave no room for the chart.
	var quoted []string
	for _, text := range lists.Unique(requirements) {
		quoted = append(quoted, inQuotes(safe.Text(text)))
	}
	if quoted == nil {
		return ""
	}
	return lead + lists.And(lists.Few(quoted, maxListed)) + "."
}

// textsOf returns the requirements on which the story has the given verdict.
func textsOf(story summary.Story, status model.Status) (texts []string) {
	for _, v := range story.Verdicts {
		if v.Status == status {
			texts = append(texts, story.TextOf(v.Requirement))
		}
	}
	return texts
}

// Doubt names the requirements that are undecided or at risk, which a reader of the Alert would take to be met.
func Doubt(list []Design) string {
	options := leadOptions(list)
	text := verdict.Among(options, model.Undecided, maxNames)
	if risks := verdict.Among(options, judge.AtRisk, maxNames); risks != "" {
		text += " " + risks + " Your ranges allow a miss."
	}
	return strings.TrimSpace(text)
}

// Assumption returns the sentences on the missing repair times that a chart of the designs assumes, or "".
func Assumption(list []Design) string {
	var stories []summary.Story
	for _, d := range list {
		stories = append(stories, d.Story)
	}
	return safe.Text(summary.Assumption(stories...))
}

func leadOptions(list []Design) (options []summary.Option) {
	for _, d := range list {
		o := d.Story.Option(inQuotes(d.Name), d.Story.Lead)
		for _, v := range d.Story.Verdicts {
			if v.Value != nil {
				o.SetValue(d.Story.TextOf(v.Requirement), verdict.NewWriter(&v, d.Story.System).Amount())
			}
		}
		options = append(options, o)
	}
	return options
}

// WithVerdicts adds all misses of the story to the caption of a blast radius. covering has the verdicts on the pictured
// failure. Its misses come first, and the requirements that it meets are named.
func WithVerdicts(k chart.Caption, story, covering summary.Story) chart.Caption {
	if textsOf(covering, model.Undecided) == nil {
		k.Doubt = listing("Undecided for the design as a whole: ", textsOf(story, model.Undecided))
	} else {
		k.Doubt = Doubt([]Design{{Story: story}})
	}
	if covering.Missed() == nil { // The misses are no result of the pictured failure.
		k.Alert = listing("As designed, the model misses ", textsOf(story, model.Fail))
	} else {
		requirement := func(v model.Verdict) *model.Requirement { return v.Requirement }
		story.Verdicts = lists.UniqueBy(slices.Concat(covering.Missed(), story.Missed()), requirement)
		k.Alert = Alert([]Design{{Story: story}})
	}
	return k.WithNote(listing("The model meets ", textsOf(covering, model.Pass)))
}

// dotOf converts a value to a dot of a chart, with its interval if that can be shown.
func dotOf(v model.Value) chart.Dot {
	d := chart.Dot{Value: v.Value}
	if quantity.Bounded(v) {
		d.Low, d.High = v.Low, v.High
	}
	return d
}

// extentOf returns the bounds of the interval of d, or its value twice if it has none.
func extentOf(d chart.Dot) (low, high float64) {
	if d.Low < d.High {
		return d.Low, d.High
	}
	return d.Value, d.Value
}

// overlap reports whether two values could be equal, given their intervals and rounding errors.
func overlap(a, b chart.Dot) bool {
	const rounding = 1e-9
	aLow, aHigh := extentOf(a)
	bLow, bHigh := extentOf(b)
	return max(aLow, bLow)-min(aHigh, bHigh) <= rounding*math.Abs(a.Value)
}

// keepBest returns the Narrower of a chart that has a facet for the Explanation of each design. It draws the first
// design and the most available of the others.
func keepBest(list []Design, draw func([]Design) *chart.Table) func(n int) *chart.Table {
	return func(n int) *chart.Table {
		sorted := slices.Clone(list)
		slices.SortStableFunc(sorted[1:], func(a, b Design) int { return cmp.Compare(a.Explanation.Down, b.Explanation.Down) })
		return withNote(draw(sorted[:n]), notShown(len(list)-n, "option")+".")
	}
}

// withNote adds a sentence to the notes of g and of its shorter versions.
func withNote(g *chart.Table, sentence string) *chart.Table {
	noted := *g
	noted.Caption = g.WithNote(sentence)
	noted.Shorter = func(n int) *chart.Table { return withNote(g.Shorter(n), sentence) }
	return &noted
}

// keepFirst lets g drop its last rows if it has no room for them. noun is what a row shows, and omitted counts the rows
// that are missing already.
func keepFirst(g chart.Table, noun string, omitted int) *chart.Table {
	g.Shorter = func(n int) *chart.Table {
		short := g
		short.Rows = g.Rows[:n]
		if count := omitted + len(g.Rows) - n; count > 0 {
			short.Caption = g.WithNote(notShown(count, noun) + ".")
		}
		return &short
	}
	return g.Shorter(len(g.Rows))
}
