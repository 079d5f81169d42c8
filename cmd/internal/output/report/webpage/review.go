package webpage

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/layout"
	"nines/cmd/internal/output/report"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/safe"
	"nines/model"
)

// A Review is the content of the HTML report on several designs. The first is the base of the comparison.
type Review struct {
	Designs []Design
	Table   *report.Designs
	Charts  []chart.Picture
	Version string // of nines
	Command string // the command line that reproduces the page
}

// A Design is the part of a Review that is about one model.
type Design struct {
	*Page
	Services []string // those that are compared
}

// HTML writes the review: a conclusion, a table and the chart, and then a section for each design. With a target, the
// table is that of the plans, and the table of eval starts the details.
func (r *Review) HTML(w io.Writer) error {
	tables := r.Table.Tables()
	v := &pageData{Page: &Page{Version: r.Version, Command: r.Command}, shades: map[chart.Shade]bool{}}
	v.Title = fmt.Sprintf("%d designs for %s", len(r.Designs), r.subject())
	v.Subtitle = strings.Join(tables[0].InputPhrases(), " · ")
	v.Summary = firstScreen{Conclusion: r.conclusion(), Footnote: predictionNotice}
	var table []block
	for _, t := range tables {
		table = append(table, comparisonBlocks(t, r.Designs)...)
	}
	if r.hasTarget() {
		v.addSection("today", "All designs today", table)
		var misses []fact
		for _, sentence := range tables[0].ScenarioMisses() { // Each table has them all.
			misses = append(misses, fact{Label: "Today", Text: sentence})
		}
		table = append(r.planBlocks(), block{Facts: misses})
	} else {
		v.Summary.Conclusion.ActionLabel = "For a plan for each design:"
		v.Summary.Conclusion.Action = r.targetAdvice(tables)
	}
	v.Summary.Comparison = slices.Concat(table, r.caveats(), v.figures(r.Charts))
	for i, d := range r.Designs {
		own := &pageData{Page: d.Page, shades: v.shades}
		own.addSection(fmt.Sprint("design-", i+1), d.title(), own.designBlocks())
		v.Sections = append(v.Sections, own.Sections...)
	}
	return v.write(w)
}

// subject names the compared services.
func (r *Review) subject() string {
	var labels []string
	for _, row := range r.Table.Rows {
		i := slices.IndexFunc(r.Designs, func(d Design) bool { return slices.Contains(d.Services, row.Compared) })
		labels = append(labels, r.Designs[i].Answer.ServiceLabel(row.Compared))
	}
	return lists.And(lists.Unique(labels))
}

func (d Design) file() string { return report.FileName(d.Answer.File) }

// title names the file, as the table does, and then the model.
func (d Design) title() string {
	return strings.Join(lists.WithoutEmpty(d.file(), safe.Text(d.Answer.Model)), ": ")
}

// designBlocks returns the section of a review on one design.
func (v *pageData) designBlocks() []block {
	v.explained = v.Explained.WithCopiesMerged()
	blocks := slices.Concat(v.perService(v.causes), v.modelNotes())
	if plan := v.wholePlan(); plan != nil {
		blocks = slices.Concat(blocks, []block{{Head: v.planTitle()}}, plan)
	}
	return slices.Concat(
		blocks,
		v.architecture(),
		v.perService(v.distributions),
		folded("Requirements", v.requirements()),
		folded("Data loss", v.dataLoss()),
		folded("Inputs and assumptions", v.inputTables()),
		folded("How the results were calculated", v.solverDetails()),
	)
}

// caveats returns the doubts about the comparison, and those that each design has beside its own headline.
func (r *Review) caveats() []block {
	var cautions []string
	for _, d := range r.Designs {
		caveat := summary.CaveatOf(d.Answer.Diagnostics, d.Answer.HeadlineServices()...)
		for _, reason := range caveat.Diagnostics {
			cautions = append(cautions, d.file()+" "+caveat.Label+". "+safe.Text(reason.Summary))
		}
	}
	return append(tableBlocks(layout.Notes(r.Table.Diagnostics)), block{Text: cautions})
}

// goals returns the requirements by which the conclusion judges d: the target, or else the SLOs of the compared services,
// or else their other requirements. Those of the model also include every requirement that is not safely met. onlySLOs is
// true if all goals limit the downtime of the compared services.
func (d Design) goals() (_ []report.Requirement, onlySLOs bool) {
	if d.Target != nil {
		return d.Target, true
	}
	sys := d.Story.System
	var own []model.Verdict
	for _, name := range d.Services {
		own = append(own, d.Story.About(name).Verdicts...)
	}
	if own == nil {
		return nil, false
	}
	slos := lists.Filter(own, func(v model.Verdict) bool { return judge.IsSLO(sys, v.Requirement) })
	if slos != nil {
		own = slos
	}
	others := lists.Filter(d.Story.Verdicts, func(v model.Verdict) bool {
		return !slices.ContainsFunc(own, func(w model.Verdict) bool { return w.Requirement == v.Requirement })
	})
	unmet := lists.Filter(report.NewRequirements(others, sys), func(q report.Requirement) bool { return d.statusOf(&q) != model.Pass })
	return append(report.NewRequirements(own, sys), unmet...), slos != nil && len(unmet) == 0
}

// statusOf returns the verdict on q, which may be judge.AtRisk.
func (d Design) statusOf(q *report.Requirement) model.Status {
	if q.Status == model.Pass && d.Answer.RowOf(q).AtRisk() {
		return judge.AtRisk
	}
	return q.Status
}

// hasUnchecked reports whether d is judged by its own requirements, and one of them has an error.
func (d Design) hasUnchecked() bool { return d.Target == nil && d.uncheckedSentence() != "" }

// metWithPlan is the verdict on a design that needs its plan to meet the target.
const metWithPlan model.Status = "met with its plan"

// standings has the verdicts on a design in the order of the conclusion, from the best to the worst.
var standings = []struct {
	status    model.Status
	one, many string // the predicate with a place for the goal, for one design and for several
	class     string // see statusClass
}{
	{model.Pass, "meets %s", "meet %s", "pass"},
	{judge.AtRisk, "is at risk of missing %s", "are at risk of missing %s", "risk"},
	{metWithPlan, "can meet %s with its plan", "can meet %s with their plans", ""},
	{model.Undecided, "may miss %s", "may miss %s", "undecided"},
	{model.Fail, "misses %s", "miss %s", "fail"},
}

// standing returns the index in standings of the worst verdict on the goals of d, or -1 if it has none.
func (d Design) standing() int {
	worst := -1
	goals, _ := d.goals()
	for _, q := range goals {
		status := d.statusOf(&q)
		if status != model.Fail && d.hasUnchecked() {
			status = model.Undecided
		}
		if q.Status != model.Pass && d.statusWithPlan() == model.Pass {
			status = metWithPlan
		}
		for i, s := range standings {
			if s.status == status {
				worst = max(worst, i)
			}
		}
	}
	return worst
}

// sharedGoal names the goal of the designs that have any, as in "the SLO of 99.9 %". It is "" if their goals differ.
func (r *Review) sharedGoal() string {
	var names []string
	for _, d := range r.Designs {
		if d.hasUnchecked() {
			return ""
		}
		goals, onlySLOs := d.goals()
		for _, q := range goals {
			switch {
			case d.Target != nil:
				names = append(names, "the target of "+goalOf(&q))
			case onlySLOs && q.LimitsAverage():
				names = append(names, "the "+sloName(&q))
			default:
				names = append(names, "“"+q.DisplayText()+"”")
			}
		}
	}
	if names = lists.Unique(names); len(names) == 1 {
		return names[0]
	}
	return ""
}

// conclusion says in one sentence which designs meet their goals, and which can with their plans.
func (r *Review) conclusion() *conclusion {
	files := map[int][]string{} // by standing
	for _, d := range r.Designs {
		files[d.standing()] = append(files[d.standing()], d.file())
	}
	if len(files[-1]) == len(r.Designs) {
		return &conclusion{Verdict: "No SLO is set for " + r.subject() + ".", Reason: "There is no target to compare the designs with."}
	}
	c := &conclusion{}
	shared := r.sharedGoal()
	var clauses []string
	opening := ""
	for i, s := range standings {
		subject, verb, goal := lists.And(files[i]), s.many, "their own requirements"
		switch len(files[i]) {
		case 0:
			continue
		case 1:
			verb, goal = s.one, "its own requirements"
		case len(r.Designs):
			subject, verb, goal = "every design", s.one, "its own requirements"
			c.Class = s.class // A sentence with several verdicts has no color.
		}
		switch {
		case s.status == metWithPlan && clauses == nil:
			opening = "no design " + r.meetsToday() + " " + shared + " today, but "
			goal = "it"
		case s.status == model.Pass && r.hasTarget():
			goal = shared + " today"
		case shared != "" && clauses == nil:
			goal = shared
		case shared != "":
			goal = "it"
		}
		clauses = append(clauses, subject+" "+fmt.Sprintf(verb, goal))
	}
	sentence := strings.Join(lists.WithoutEmpty(clauses[0], strings.Join(clauses[1:], ", and ")), ", while ")
	c.Verdict = keepPercent("For " + r.subject() + ", " + opening + sentence + ".")
	if files[-1] != nil {
		c.Reason = "No SLO is set in " + lists.Or(files[-1]) + "."
	}
	for _, d := range r.Designs {
		if unchecked := d.uncheckedSentence(); unchecked != "" {
			c.Reason = strings.TrimSpace(c.Reason + " In " + d.file() + ", " + unchecked)
		}
	}
	return c
}
