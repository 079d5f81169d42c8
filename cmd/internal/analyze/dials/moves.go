package dials

import (
	"cmp"
	"slices"
	"strings"

	"nines/model"
)

// This file describes a turned dial as a fix, and relates dials to the causes of downtime.

// Fix returns the change that turns d to one of its rungs.
func (d *Dial) Fix(rung int) model.Improvement {
	r := d.Rungs[rung]
	fix := model.Improvement{
		Subject:   model.Event{Pos: r.Edits[0].At},
		Change:    cmp.Or(d.change, model.Moved),
		Edits:     r.Edits,
		AddsSpare: d.FirstSpare,
		Move: &model.Move{
			What:       d.What,
			Owners:     d.Owners,
			Mode:       d.mode,
			From:       d.From.Source,
			To:         r.To.Source,
			FromWords:  d.From.Words,
			ToWords:    r.To.Words,
			Raises:     r.Raises,
			IsGoal:     d.Rank >= Goal,
			LowersRate: d.Rank == FailureRate,
		},
	}
	if d.Owners != nil {
		fix.Subject.Name = d.Owners[0]
	}
	switch added := rung + 1; {
	case d.Stride > 0 && added == 1:
		fix.Change = model.OneMore
	case d.Stride > 0:
		fix.Change = model.TwoMore
		fix.Added = added
	}
	return fix
}

// IsNear reports whether d belongs to the subject of a cause, to something around it, or to a caller that watches it.
func (d *Dial) IsNear(cause model.Cost) bool {
	subject := model.Unindexed(cause.Subject())
	contains := func(name string) bool { return strings.HasPrefix(subject+".", model.Unindexed(name)+".") }
	return d.Owners == nil && cause.Cause == model.DeploysCause || slices.ContainsFunc(slices.Concat(d.Owners, d.Users, d.Watched), contains)
}

// reduces reports whether d is a number behind a cause for which the other fixes have no edit.
func (d *Dial) reduces(cause model.Cost) bool {
	// The time until a caller fails over counts for the component that has failed.
	isWait := d.cause == model.TakeoverCause && d.Watched != nil && cause.Cause == model.ComponentCause
	return (isWait || d.cause == cause.Cause) && !d.Removes && !d.CutsTail && d.IsNear(cause)
}

// FixesFor returns the fixes that make a number behind some causes about twice as good, the least effort first. They
// are not rated.
func FixesFor(all []*Dial, causes []model.Cost) (fixes []model.Improvement) {
	const factor = 2
	for _, d := range all {
		var affected []model.Event
		for _, c := range causes {
			if d.reduces(c) {
				affected = append(affected, model.Event{Name: c.Name, Cause: c.Cause})
			}
		}
		if affected == nil {
			continue
		}
		rung := slices.IndexFunc(d.Rungs, func(r Rung) bool { return float32(r.Factor) >= factor })
		if rung < 0 {
			rung = len(d.Rungs) - 1
		}
		fix := d.Fix(rung)
		fix.Change = model.Moved // Outside a plan, the other kinds halve their number exactly.
		fix.Parts = 1
		fix.Affects = affected
		fixes = append(fixes, fix)
	}
	slices.SortStableFunc(fixes, func(a, b model.Improvement) int { return a.Rank() - b.Rank() })
	return fixes
}
