package dials

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"nines/cmd/internal/words/lists"
	"nines/dsl/syntax"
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

// tellApart makes those dials of the statement s that would have the same label name their clause, such as a link.
// Further clauses of the same name get a number, as in `nines explain`.
func tellApart(own []*Dial, s syntax.Statement) {
	label := func(d *Dial) [2]string { return [2]string{d.What, d.mode} }
	use := func(d *Dial) model.Pos { return d.Use }
	for _, alike := range lists.Group(own, label) {
		if len(lists.UniqueBy(alike, use)) == 1 {
			continue
		}
		for _, d := range alike {
			d.mode = strings.Join(lists.WithoutEmpty(clauseName(s, d.Use), d.mode), ", ")
		}
	}
	for _, alike := range lists.Group(own, label) {
		for i, ofClause := range lists.Group(alike, use)[1:] {
			for _, d := range ofClause {
				d.mode = strings.Join(lists.WithoutEmpty(d.mode, strconv.Itoa(i+2)), ": ")
			}
		}
	}
}

// clauseName returns what the clause of s at a position is about, in the words of `nines explain`, or "".
func clauseName(s syntax.Statement, at model.Pos) string {
	var link, subject string
	eachNode(s, func(n syntax.Node) {
		if !isInside(at, n.Extent().ModelPos()) {
			return
		}
		switch n := n.(type) {
		case *syntax.Link:
			link = "link " + syntax.Written(n.From) + " - " + syntax.Written(n.To)
		case *syntax.Partition:
			subject = syntax.Written(n.Node)
		case *syntax.Fails:
			subject = string(n.Mode)
		case *syntax.Need:
			subject = syntax.Written(n.X)
		}
	})
	return strings.Join(lists.WithoutEmpty(link, subject), ", ")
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
