package diffs

import (
	"slices"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/output/report"
	"nines/model"
)

// A focusChange is the change of a measure of outages, such as the MTTF.
type focusChange struct {
	judge.Focus
	was, is model.Value
	name    string // of the service, or of its view that the limit is about
}

// focusChangeOf returns the change behind the first missed limit on the outages of a service. It is nil if no such value
// has clearly changed, or if the service misses an SLO. Either version may be the one that misses.
func (d *Diff) focusChangeOf(service *resultChange) *focusChange {
	var first *focusChange
	for _, c := range d.Requirements {
		isMissed := func(q *report.Requirement) bool { return q != nil && q.Status == model.Fail }
		if c.Before == nil || c.now() == nil || !isMissed(c.Before) && !isMissed(c.now()) || !d.countsFor(c, service) {
			continue
		}
		if _, isSLO := c.now().ErrorBudget(service.After); isSLO && d.headlineMeasure() == model.Availability {
			return nil
		}
		old, was := c.Before.Focus()
		focus, is := c.now().Focus()
		isComparable := focus.IsSet() && focus == old && !c.OtherLife && !service.isRedefined(focus.Measure)
		if first == nil && isComparable && judge.Compare(was.Value, is.Value, nil).Trend.Moved() {
			first = &focusChange{Focus: focus, was: was.Value, is: is.Value, name: c.Name}
		}
	}
	return first
}

// limitedViews returns the limited measures of outages in the views of a service, such as its count of long outages.
// With --all it returns none, because each view then has its own table.
func (d *Diff) limitedViews(service *resultChange) (changes []focusChange) {
	for _, c := range d.Requirements {
		if d.Complete || c.Before == nil || c.now() == nil || c.Name == service.Name || !d.countsFor(c, service) {
			continue
		}
		old, was := c.Before.Focus()
		focus, is := c.now().Focus()
		isListed := func(f focusChange) bool { return f.name == c.Name && f.Focus == focus }
		if focus.IsSet() && focus == old && !c.OtherLife && c.Before.Name == c.Name && !slices.ContainsFunc(changes, isListed) {
			changes = append(changes, focusChange{Focus: focus, was: was.Value, is: is.Value, name: c.Name})
		}
	}
	return changes
}

// countsFor reports whether a requirement is about a service or one of its views.
func (d *Diff) countsFor(c requirementChange, service *resultChange) bool {
	isView := func(r resultChange) bool { return r.Name == c.Name && r.ViewOf == service.Name }
	return c.Name == service.Name || slices.ContainsFunc(d.Results, isView)
}

// worsening returns the relative rise of the loss, in the unit of [Diff.worsening]: a missed limit outweighs any change
// in the downtime of another service, unless that is as large a share of the year.
func (c *focusChange) worsening() float64 {
	was, is := c.Loss(c.was).Value, c.Loss(c.is).Value
	return model.Year * (is - was) / max(was, is)
}
