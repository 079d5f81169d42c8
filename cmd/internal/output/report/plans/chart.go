package plans

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/plots"
	"nines/cmd/internal/output/report/explained"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/cmd/internal/words/summary"
	"nines/model"
)

// Chart shows how the downtime falls with each step of a plan.
func (r *Improved) Chart(p *model.Plan) *chart.Table {
	words := plots.PlanWords{Outcome: r.outcome(p)}
	if p.SkippedVendors != nil && !summary.PlanNeedsProvider(p) { // One would shorten the plan.
		words.Outcome += " without another provider"
	}
	var changes []model.Improvement
	for _, s := range p.Steps {
		changes = append(changes, s.Improvement)
		words.Actions = append(words.Actions, explained.Action(&r.Report, s.Improvement))
		if p.Priced {
			words.Prices = append(words.Prices, r.priceLabel(p, &s))
		}
	}
	words.Assumed = explained.AdviceAssumptions(changes, explained.NoFlagHint)
	if p.Reached && p.Priced { // The chart has a column for the prices.
		words.Assumed = append(words.Assumed, priceCaveats(p)...)
	} else if p.Reached {
		words.Assumed = append(words.Assumed, r.searchRemarks(p)...)
	}
	var others []string
	for _, other := range r.Plans {
		if other.Target.Name != p.Target.Name && (other.Steps != nil || !other.Reached) {
			others = append(others, r.Names().Phrase(other.Target.Name))
		}
	}
	if others != nil {
		words.Assumed = append(words.Assumed, "Also short of a goal today, and not shown: "+model.JoinNames(others)+".")
	}
	g := plots.Plan(plots.Design{Source: r.Phrases(), System: r.System}, p, words)
	if p.StillMissed != nil {
		lead := "Missed with this plan: "
		if len(p.Steps) == 0 {
			lead = "Missed: "
		}
		g.Alert = lead + strings.Join(p.StillMissed, "; ") + "."
	}
	if p.MayStillMiss != nil {
		g.Doubt = "Undecided with this plan: " + strings.Join(p.MayStillMiss, "; ") + "."
	}
	return g
}

// WholeChart shows how far each requirement is from its limit, without and with r.Whole.
func (r *Improved) WholeChart() *chart.Table {
	const longest = 4 // the most multiples of a limit that a bar shows
	p := r.Whole
	g := &chart.Table{Columns: []string{"result"}, Limit: "the limit of the requirement"}
	g.Tones = map[chart.Tone]string{chart.Primary: "met", chart.Alarming: "missed", chart.Neutral: "undecided"}
	g.Head = r.wholeOutcome()
	if p.Changes != nil {
		g.Finding = summary.UpperFirst(strings.Join(r.WholeActions(), "; ")) + "."
	}
	g.Below = fmt.Sprintf("Shorter bars are better. Each is relative to its limit, and is cut off at %d times that.", longest)
	g.Caption = g.WithNote(strings.Join(r.assumptions(r.wholeFixes()), " "))
	g.Source = strings.Join(append(r.Phrases(), r.exactness()), " · ")
	rowOf := func(name string, v *model.Verdict, sys *model.System) chart.Row {
		row := chart.Row{Name: name, Texts: []string{briefResult(v, sys)}, Missed: v.Status == model.Fail}
		if v.Value != nil {
			tone := map[model.Status]chart.Tone{model.Fail: chart.Alarming, model.Undecided: chart.Neutral}[v.Status]
			row.Bars = []chart.Bar{{To: min(longest, math.Exp(judge.Distance(*v))), Tone: tone}}
			row.Limit = 1
		}
		return row
	}
	order := lists.Indexes(len(p.Before)) // the missed requirements first
	slices.SortStableFunc(order, func(a, b int) int {
		return cmp.Compare(max(0, judge.Distance(p.Before[b])), max(0, judge.Distance(p.Before[a])))
	})
	const rowsEach = 3
	g.Shorter = func(n int) *chart.Table {
		short := *g
		short.Rows = nil
		shown := order[:min(len(order), max(1, n/rowsEach))]
		for _, i := range shown {
			short.Rows = append(short.Rows, chart.Row{Name: r.requirementText(&p.Before[i]), Heading: true})
			short.Rows = append(short.Rows, rowOf("now", &p.Before[i], r.System))
			if p.Changes != nil {
				short.Rows = append(short.Rows, rowOf("with the plan", &p.After[i], p.System))
			}
		}
		if left := len(order) - len(shown); left > 0 {
			short.Caption = short.WithNote(quantity.Plural(left, "1 requirement is not shown.", "%d requirements are not shown."))
		}
		return &short
	}
	return g.Shorter(rowsEach * len(order))
}

// priceLabel returns the cost of a step in the chart of a plan that uses prices. A step without
// a price has an unknown price if it is a purchase, and otherwise costs engineering effort.
func (r *Improved) priceLabel(p *model.Plan, s *model.Step) string {
	switch {
	case summary.HasPrice(*s):
		cost, _ := stepPrice(p, s)
		return strings.TrimSpace(cost+" "+r.Currency()) + "/mo"
	case summary.IsPurchase(s.Change):
		return "price unknown"
	}
	return "engineering effort"
}
