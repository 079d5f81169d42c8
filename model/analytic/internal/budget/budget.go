// Package budget divides the unavailability of a target among its causes, by the Shapley value. METHODS.md in this folder has the formula.
package budget

import (
	"cmp"
	"slices"

	"nines/model"
	"nines/model/analytic/coupled"
	"nines/model/analytic/internal/lists"
	"nines/model/analytic/internal/longrun"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/internal/value"
	"nines/model/analytic/renewal"
)

// Add writes the down time budget into the report of each target of l. The unavailability is divided separately in each scenario, and the results
// are summed.
func Add(l *longrun.Solution) {
	situations := l.Situations
	if l.HasCells { // fewer scenarios will do for shares
		largest := slices.MaxFunc(l.Targets, func(a, b *structure.Target) int { return cmp.Compare(a.Down, b.Down) }).Down
		of, _ := l.ByEvents(longrun.Events-1, 0.03*max(largest, 1e-15))
		situations = []*longrun.Situation{of}
	}
	d := NewDivider(l.Structure)
	for _, of := range situations {
		failing := lists.Filter(of.Targets, func(t *structure.Target) bool { return t.Down > 0 })
		shares := lists.Map(failing, func(t *structure.Target) Share { return Share{t, t.Down, NewTally(l.Sys, t.Target)} })
		w, scenarios := l.Walk(of)
		for s := range scenarios {
			for i := range shares {
				if of.Blocks != nil {
					shares[i].Down = w.Prob(shares[i].Of.Right).Q
				}
			}
			d.Divide(shares, s)
		}
		for _, share := range shares {
			share.Tally.Report(share.Of.Report, share.Of.Down*model.Year)
		}
	}
}

// A Tally adds up the unavailability of one target by cause.
type Tally struct {
	sys             *model.System
	ownerOfOwnParts int                    // the owner of the target's own parts: its service, or model.None for a system
	costs           value.Sums[model.Cost] // keyed by a model.Cost whose Share and Down are not yet set
	Incomplete      bool                   // some of the unavailability could not be divided
}

// NewTally returns an empty tally.
func NewTally(sys *model.System, t model.Target) *Tally {
	if sys.Nodes[t.Node].Kind == model.Service && t.Kind == "service" {
		return &Tally{sys: sys, ownerOfOwnParts: t.Node}
	}
	return &Tally{sys: sys, ownerOfOwnParts: model.None}
}

func (t *Tally) add(cause model.Event, owner int, share float64) {
	t.costs.Add(model.Cost{Name: cause.Name, Cause: cause.Cause, Own: owner == t.ownerOfOwnParts, Pos: cause.Pos, Title: cause.Title}, share)
}

func (t *Tally) addFailures(part int, share float64) {
	t.add(structure.PartEvent(t.sys, part), t.sys.Parts[part].Owner, share)
}

// AddPart adds share, the unavailability due to the independent part. Planned work on the part is listed separately, in proportion to its share
// of the part's own down time.
func (t *Tally) AddPart(part int, share float64) {
	p, own := &t.sys.Parts[part], 1.0
	if slices.ContainsFunc(p.Modes, func(m model.Mode) bool { return m.Round != nil }) {
		pi := renewal.LongRun(&p.Automaton).Pi
		for i := range pi {
			if work := coupled.WorkIn(p, i); work != nil {
				t.add(structure.WorkEvent(work.Name, work.Pos), model.None, share*pi[i]/structure.Failed(pi))
				own -= pi[i] / structure.Failed(pi)
			}
		}
	}
	t.addFailures(part, max(0, own)*share)
}

// Report sets r.Budget to the causes, the largest first, each with its share of downtime. If the tally is Incomplete it notes the budget as
// absent instead.
func (t *Tally) Report(r *result.Report, downtime float64) {
	if t.Incomplete {
		r.Omit(model.Unattributed, result.Budget)
		return
	}
	total := process.Sum(t.costs.Totals)
	r.Budget = t.costs.Keys
	for i, x := range t.costs.Totals {
		r.Budget[i].Share, r.Budget[i].Down = x/total, x/total*downtime
	}
	slices.SortStableFunc(r.Budget, func(a, b model.Cost) int {
		return cmp.Or(result.Descending(a.Share, b.Share), result.ComparePositions(a.Pos, b.Pos), result.CompareNames(a.Name, b.Name))
	})
}
