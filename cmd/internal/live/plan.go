package live

import (
	"context"
	"fmt"
	"math"
	"slices"

	"nines/cmd/internal/improve"
	"nines/cmd/internal/quantity"
	"nines/dsl"
	"nines/dsl/edit"
	"nines/model"
	"nines/model/analytic"
)

// A Plan is the changes that together meet the requirement of a target, or reach the next nine. It takes longer than an
// Answer, so the page asks for it afterwards. Without a Title there is nothing to show.
type Plan struct {
	Title   string  `json:"title"` // "What reaches 99.99 %"
	Says    string  `json:"says"`
	Allowed float64 `json:"allowed"` // share of the downtime as it is
	Steps   []Step  `json:"steps"`
	Edits   []Edit  `json:"edits"` // of all steps
}

// A Step is one change of a Plan.
type Step struct {
	Change
	Price  string  `json:"price"` // "420 EUR a month more", "work"; "" where prices do not count
	Needed bool    `json:"needed"`
	Leaves float64 `json:"leaves"` // share of the downtime as it is
}

// PlanOf plans for a target of the text of a file. Open is as that of Of.
func PlanOf(ctx context.Context, file string, text []byte, target string, open func(from, name string) (dsl.File, error)) (shown Plan) {
	shown.Steps = []Step{}
	var fault error
	defer model.Catch(&fault) // the answer has told of it
	opts := dsl.Options{Context: ctx, Open: open}
	sys, _ := dsl.Load(file, text, opts)
	if sys == nil || !slices.ContainsFunc(sys.Targets, func(t model.Target) bool { return t.Name == target }) {
		return shown
	}
	p, err := improve.Find(ctx, sys, target, improve.Options{
		Options: analytic.Options{MaxNodes: maxNodes, MaxStates: maxStates, Cache: new(analytic.Cache)}, Text: edit.New(file, text, opts), Next: true, Quick: true,
	})
	if err != nil || len(p.Steps) == 0 {
		return shown
	}
	shown.Title, shown.Says = "The way to "+quantity.ShortShare(model.ProbOf(p.Allowed).Not()), planSummary(p)
	shown.Allowed, shown.Edits = p.Allowed/p.Before.Value, editsIn(file, p.Edits())
	for _, s := range p.Steps {
		step := Step{Change: newChange(file, s.Improvement), Needed: s.Needed, Leaves: s.Unavailability / p.Before.Value}
		switch {
		case !p.Priced:
		case !math.IsNaN(s.Cost):
			step.Price = monthly(p, s.Cost)
		case s.Change.Adds():
			step.Price = "price unknown"
		default:
			step.Price = "work"
		}
		shown.Steps = append(shown.Steps, step)
	}
	return shown
}

// planSummary tells what a plan takes, and what it leaves.
func planSummary(p *model.Plan) string {
	changes := fmt.Sprintf("these %d changes", len(p.Steps))
	if len(p.Steps) == 1 {
		changes = "this change"
	}
	if p.Priced && p.Cost != 0 {
		changes += " and " + monthly(p, p.Cost)
	}
	text := fmt.Sprintf("With %s it is down %s a year; %s is allowed.", changes, quantity.Duration(p.After.Value*p.Target.Year()), quantity.Duration(p.Allowed*p.Target.Year()))
	switch {
	case p.Breaks != nil:
		return text + " But that breaks " + p.Breaks[0] + "."
	case !p.Reached:
		return "No changes were found that reach it. " + text
	}
	return text
}

// monthly returns a price, "420 EUR a month more".
func monthly(p *model.Plan, cost float64) string {
	amount := quantity.Money(math.Abs(cost))
	if currency := p.Target.Money.Currency; currency != "" {
		amount += " " + currency
	}
	if cost < 0 {
		return amount + " a month less"
	}
	return amount + " a month more"
}

// newChange tells of a change with what is assumed of it.
func newChange(file string, i model.Improvement) Change {
	text := i.String()
	switch {
	case i.Change == model.Fallback:
		text += ", as available as it is"
	case i.Takeover > 0:
		text += ", taking over after " + quantity.Duration(i.Takeover)
	case i.Change == model.OneMore && i.Parts == 1:
		text += ", taking over at once"
	}
	return Change{text, quantity.Duration(i.Saved), editsIn(file, i.Edits)}
}

// editsIn converts edits for the page; it returns none if one of them is in another file.
func editsIn(file string, edits []model.Edit) []Edit {
	list := []Edit{}
	for _, e := range edits {
		if e.At.File != file {
			return []Edit{}
		}
		list = append(list, Edit{place(file, e.At), e.Text})
	}
	return list
}
