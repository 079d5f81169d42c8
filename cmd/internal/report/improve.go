package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/chart"
	"nines/cmd/internal/lists"
	"nines/cmd/internal/quantity"
	"nines/model"
)

// An Improved is the output of improve.
type Improved struct {
	Report
	Plans   []model.Plan
	Written string // the file that has the changes, "" for none
}

func (r *Improved) document(int) *document {
	d := &document{title: r.Model, file: r.File, about: r.headline(), notes: r.notes(func(model.Measure) bool { return true })}
	for i := range r.Plans {
		if p := &r.Plans[i]; p.Method() != model.Exact {
			d.about = append(r.words(), string(p.Method()))
			d.notes = append(d.notes, approximationNote(p))
		}
		if open := r.Plans[i].Open; open != nil {
			names := lists.Map(open, func(i model.Improvement) string { return chart.Clean(i.String()) })
			d.notes = append(d.notes, "not tried, since it is not known what it saves: "+strings.Join(lists.Few(names, maxNames), "; "))
		}
		summary := r.summary(&r.Plans[i])
		summary.after = nonEmpty(summary.after)
		d.tables = append(d.tables, summary, r.steps(&r.Plans[i]))
	}
	return d
}

// approximationNote says in what way the figures of a plan are not exact.
func approximationNote(p *model.Plan) string {
	note := "the downtime of " + chart.Clean(p.Target.Name) + " is " + string(p.Method())
	if p.Before.Bounded || p.After.Bounded {
		note += ", and told by its upper bound"
	}
	if why := cmp.Or(p.After.Note, p.Before.Note); why != "" {
		note += " (" + why + ")"
	}
	return note
}

// nonEmpty leaves out lines that are empty.
func nonEmpty(lines []string) []string {
	return lists.Filter(lines, func(line string) bool { return line != "" })
}

// yearlyDowntime returns the downtime in a year that an unavailability means for the target of a plan.
func yearlyDowntime(p *model.Plan, down float64) string {
	return quantity.Duration(down * p.Target.Year())
}

// summary says in a sentence what a plan takes.
func (r *Improved) summary(p *model.Plan) table {
	name, to, n := titled(p.Target)+":", quantity.ShortShare(model.ProbOf(p.Allowed).Not()), len(p.Steps)
	allowed := yearlyDowntime(p, p.Allowed) + " is allowed."
	becomes := fmt.Sprintf("%s of downtime a year becomes %s; %s", yearlyDowntime(p, p.Before.Most()), yearlyDowntime(p, p.After.Most()), allowed)
	if p.Priced && p.Reached && n > 0 {
		return r.priced(p, name, to, becomes)
	}
	switch {
	case p.Reached && n == 0:
		return table{caption: []string{name, to + " holds", "without a change."}, after: []string{fmt.Sprintf("It is down for %s a year; %s", yearlyDowntime(p, p.Before.Most()), allowed)}}
	case p.Reached && n == 1:
		return table{caption: []string{name, to + " takes 1 change."}, after: []string{becomes}}
	case p.Reached && p.Proven:
		return table{caption: []string{name, fmt.Sprintf("%s takes %d changes,", to, n), "and no fewer."}, after: []string{becomes}}
	case p.Reached:
		return table{caption: []string{name, fmt.Sprintf("%s takes %d changes;", to, n), "no fewer were found."}, after: []string{becomes}}
	case p.Breaks != nil:
		return table{
			caption: []string{name, "no changes reach " + to, "and keep what is required."},
			after:   []string{becomes, "These break " + chart.Clean(lists.Join(p.Breaks, maxNames)) + "."},
		}
	case !p.Proven && n > 0:
		return table{
			caption: []string{name, "no changes were found that reach " + to + "."},
			after:   []string{fmt.Sprintf("%s %s a year; %s", plural(n, "The best one leaves", "The best %d leave together"), yearlyDowntime(p, p.After.Most()), allowed), remainingCauses(p)},
		}
	case n == 0:
		return table{caption: []string{name, "no change is known that brings it nearer to " + to + "."}, after: []string{fmt.Sprintf("It is down for %s a year; %s", yearlyDowntime(p, p.Before.Most()), allowed), remainingCauses(p)}}
	}
	return table{
		caption: []string{name, "no changes reach " + to + "."},
		after:   []string{fmt.Sprintf("%s %s a year; %s", plural(n, "The only one that helps leaves", "All %d that help leave together"), yearlyDowntime(p, p.After.Most()), allowed), remainingCauses(p)},
	}
}

// priced returns the summary of a plan that has prices.
func (r *Improved) priced(p *model.Plan, name, to, becomes string) table {
	t := table{caption: []string{name, to + " takes " + plural(len(p.Steps), "1 change", "%d changes")}, after: []string{becomes}}
	end := "."
	if !p.Proven {
		end = "; nothing cheaper was found."
	}
	if p.Cost == 0 {
		t.caption[1] += " and no money" + end
	} else {
		t.caption = append(t.caption, "and "+r.money(math.Abs(p.Cost))+" a month "+map[bool]string{true: "more", false: "less"}[p.Cost > 0]+end)
	}
	if now := p.Target.Money.Running * model.Month; p.Cost != 0 {
		t.after = append(t.after, fmt.Sprintf("All that has a price then costs %s a month, not %s.", r.money(now+p.Cost), quantity.Money(now)))
	}
	work := len(lists.Filter(p.Steps, func(s model.Step) bool { return math.IsNaN(s.Cost) }))
	if work > 0 && work < len(p.Steps) {
		unpriced := plural(work, "1 of the changes is work, and has no price.", "%d of the changes are work, and have no price.")
		if slices.ContainsFunc(p.Steps, func(s model.Step) bool { return math.IsNaN(s.Cost) && s.Change.Adds() }) {
			unpriced = plural(work, "1 of the changes has no price.", "%d of the changes have no price.")
		}
		t.after = append(t.after, fmt.Sprintf("Money alone gets to %s: %s", quantity.Share(model.ProbOf(p.Bought).Not()), unpriced))
	}
	return t
}

// inOneLine tells the steps of a plan.
func inOneLine(p *model.Plan) string {
	return strings.Join(lists.Map(p.Steps, func(s model.Step) string { return chart.Clean(s.String()) }), "; ")
}

// money writes an amount in the currency of the file.
func (r *Improved) money(x float64) string {
	return strings.TrimSpace(quantity.Money(x) + " " + r.currency())
}

func (r *Report) currency() string {
	if r.System == nil || len(r.System.Targets) == 0 {
		return ""
	}
	if money := r.System.Targets[0].Money; money != nil {
		return money.Currency
	}
	return ""
}

// remainingCauses names the largest causes of the downtime that a plan leaves.
func remainingCauses(p *model.Plan) string {
	const most = 3
	list, _ := budgetLines(p.Left, false)
	names := lists.Map(list[:min(len(list), most)], func(c budgetLine) string {
		return c.label() + " " + yearlyDowntime(p, c.Share*p.After.Most())
	})
	if names == nil {
		return ""
	}
	return "In the way: " + strings.Join(names, ", ") + "."
}

// steps returns the changes, each with what it saves after those above it.
func (r *Improved) steps(p *model.Plan) table {
	t := table{align: "lrrrrl", head: []string{"", "SAVES", "LEAVES", cmp.Or(r.currency(), "COST") + "/MO", "PAYS FROM", ""}}
	needed := false
	for _, s := range p.Steps {
		mark := ""
		if p.Reached {
			mark = "  "
		}
		if s.Needed {
			mark, needed = "● ", true
		}
		cost, pays := stepPrice(p, &s)
		t.rows = append(t.rows, []string{mark + chart.Clean(s.String()), quantity.Duration(s.Saved), yearlyDowntime(p, s.Unavailability), cost, pays, r.place(s.Subject.Pos)})
	}
	if needed {
		t.after = append(t.after, "● no way around it: without this one no other changes are enough")
	}
	flag := ""
	if r.Command == "improve" {
		flag = " (--takeover)"
	}
	t.after = append(t.after, adviceAssumptions(lists.Map(p.Steps, func(s model.Step) model.Improvement { return s.Improvement }), flag)...)
	if p.Reached && len(p.Steps) > 4 {
		half := len(p.Steps) / 2
		t.after = append(t.after, fmt.Sprintf("The first %d reach %s.", half, quantity.Share(model.ProbOf(p.Steps[half-1].Unavailability).Not())))
	}
	switch with := plural(len(p.Steps), "it.", "them."); {
	case len(p.Steps) == 0 || r.Command != "improve":
	case r.Written != "":
		t.after = append(t.after, chart.Clean(r.Written)+" has the model with "+with)
	case p.Reached:
		t.after = append(t.after, "--write FILE writes the model with "+with)
	}
	return t.dropEmptyColumns()
}

// stepPrice writes the monthly cost of a step, and the cost of an hour of downtime from which it pays off.
func stepPrice(p *model.Plan, s *model.Step) (cost, pays string) {
	switch {
	case !p.Priced:
		return "", ""
	case math.IsNaN(s.Cost) && s.Change.Adds():
		return "unknown", ""
	case math.IsNaN(s.Cost):
		return "work", ""
	case s.Cost < 0:
		return "-" + quantity.Money(-s.Cost), ""
	case s.Saved > 0:
		pays = quantity.Money(threeDigits(s.PaysFrom())) + "/h"
	}
	return "+" + quantity.Money(s.Cost), pays
}

// Chart shows how the downtime falls with each step of a plan.
func (r *Improved) Chart(p *model.Plan) *chart.Fall {
	g := &chart.Fall{
		From: chart.Bar{Length: p.Before.Most(), Text: yearlyDowntime(p, p.Before.Most())}, To: chart.Bar{Length: p.After.Most(), Text: yearlyDowntime(p, p.After.Most())},
		Goal: chart.Bar{Length: p.Allowed, Text: quantity.ShortShare(model.ProbOf(p.Allowed).Not()) + " allows " + yearlyDowntime(p, p.Allowed)},
	}
	g.Head, g.Below = strings.TrimSuffix(strings.Join(r.summary(p).caption, " "), "."), "downtime a year, and what each change saves after those above it"
	g.Source = r.source(methodOf([]model.Value{p.Before, p.After}))
	for _, s := range p.Steps {
		text := quantity.Duration(s.Saved)
		switch cost, _ := stepPrice(p, &s); {
		case cost == "":
		case !math.IsNaN(s.Cost):
			text += " · " + strings.TrimSpace(cost+" "+r.currency()) + "/mo"
		case s.Change.Adds():
			text += " · price unknown"
		default:
			text += " · " + cost
		}
		g.Steps = append(g.Steps, chart.Drop{Name: chart.Clean(s.String()), Text: text, To: s.Unavailability, Needed: s.Needed})
	}
	return g
}

// threeDigits leaves three digits.
func threeDigits(x float64) float64 {
	if x == 0 {
		return 0
	}
	unit := math.Pow(10, math.Floor(math.Log10(x))-2)
	return math.Round(x/unit) * unit
}

// The JSON of improve: a report, and after its members the plans.
type (
	jsonImproved struct {
		Report
		Plans []plan `json:"plans"`
	}
	plan struct {
		Name           string       `json:"name"`                                // of the system or service
		To             float64      `json:"to" schema:"probability"`             // availability that is wanted
		Allowed        float64      `json:"allowed" schema:"probability"`        // unavailability
		Before         float64      `json:"before" schema:"probability"`         // unavailability as it is
		Unavailability float64      `json:"unavailability" schema:"probability"` // with all changes
		Method         model.Method `json:"method" schema:"method"`              // of these two
		Reached        bool         `json:"reached"`
		Proven         bool         `json:"proven"`         // fewer are not enough
		Cost           *float64     `json:"cost,omitempty"` // more a month with all changes; absent where prices do not count
		Changes        []step       `json:"changes"`
		InTheWay       []left       `json:"in_the_way,omitempty"` // what the downtime comes from that is left
	}
	step struct {
		Change         model.Change `json:"change" schema:"change"`
		Text           string       `json:"text"`
		Subject        string       `json:"subject"`
		Where          string       `json:"where,omitempty"`
		Needed         bool         `json:"needed"`                              // without it no other changes are enough
		Saved          float64      `json:"saved"`                               // seconds of downtime per year, after the changes before it
		Unavailability float64      `json:"unavailability" schema:"probability"` // with the changes so far
		Cost           *float64     `json:"cost,omitempty"`                      // more a month; absent for work, which has no price
		PaysFrom       *float64     `json:"pays_from,omitempty"`                 // what an hour of downtime must cost for it to pay
		Edits          []edit       `json:"edits"`
	}
	left struct {
		Name     string  `json:"name"`
		Cause    string  `json:"cause" schema:"cause"`
		Downtime float64 `json:"downtime" schema:"amount"` // seconds per year
	}
)

func newSteps(p *model.Plan) []step {
	return nonNil(lists.Map(p.Steps, func(s model.Step) step {
		return step{s.Change, s.String(), s.Subject.Name, s.Where, s.Needed, s.Saved, s.Unavailability, ifFinite(s.Cost), ifFinite(s.PaysFrom()), newEdits(s.Edits)}
	}))
}

func (r *Improved) json() string {
	out := jsonImproved{Report: r.Report, Plans: []plan{}}
	for _, p := range r.Plans {
		to := plan{
			Name: p.Target.Name, To: 1 - p.Allowed, Allowed: p.Allowed, Before: p.Before.Value, Unavailability: p.After.Value, Method: p.Method(),
			Reached: p.Reached, Proven: p.Proven, Changes: newSteps(&p),
		}
		if p.Priced {
			to.Cost = &p.Cost
		}
		for _, c := range p.Left {
			if !math.IsNaN(c.Down) {
				to.InTheWay = append(to.InTheWay, left{c.Name, c.Cause, c.Down})
			}
		}
		out.Plans = append(out.Plans, to)
	}
	return toJSON(out)
}
