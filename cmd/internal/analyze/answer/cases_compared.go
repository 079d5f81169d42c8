package answer

import (
	"cmp"
	"context"
	"slices"

	"nines/cmd/internal/judge"
	"nines/model"
)

// CompareCases compares each case of the results of sys with the same case of an earlier version, old. was has the results
// of that version. The comparisons are listed by target.
func (e Engines) CompareCases(
	ctx context.Context, old *model.System, was []model.Result, sys *model.System, results []model.Result,
) map[string][]judge.CaseEffect {
	all := map[string][]judge.CaseEffect{}
	for k, c := range sys.Cases {
		partner := partnerOf(c, old.Cases)
		var inPartner []model.Result
		if partner != model.None {
			inPartner = inCase(old, partner, was)
		}
		// The partner cannot change the other targets, so they keep their old results.
		earlier := slices.Concat(inPartner, was)

		var before, after []model.Result // those that are simulated in either version
		for _, r := range inCase(sys, k, results) {
			same := judge.ResultOf(earlier, r.Target.Name)
			if judge.IsSimulated(same) || judge.IsSimulated(&r) {
				before = append(before, *same)
				after = append(after, r)
				continue
			}
			all[r.Target.Name] = append(all[r.Target.Name], judge.CaseEffect{Before: *same, After: r, Paired: (*Effect)(nil).Change})
		}
		effects := make([]*Effect, len(after))
		if oldSys := systemOfPartner(old, partner); after != nil && c.System != nil && oldSys != nil {
			for i, effect := range e.NewBaseline(oldSys, before).Anchor(ctx, systemOf(c, sys), after) {
				effects[i] = &effect
				after[i] = effect.Result
			}
		}
		for i, r := range after {
			all[r.Target.Name] = append(all[r.Target.Name], judge.CaseEffect{Before: before[i], After: r, Paired: effects[i].Change})
		}
	}
	return all
}

// partnerOf returns the index of the case of an earlier version that has the assumptions of c, or model.None for that
// version as it was compiled. If it lacks the repair time of c, it gets the next longer one, whose failovers cost less.
func partnerOf(c model.Case, earlier []model.Case) int {
	if !slices.ContainsFunc(earlier, func(old model.Case) bool { return old.Variant == c.Variant }) {
		c.Variant = ""
	}
	repairOf := func(c model.Case) float64 { return cmp.Or(c.Repair, model.UsualRepair) }
	partner, repair := model.None, 0.0
	for k, old := range append([]model.Case{{}}, earlier...) {
		isCloser := repair < repairOf(c) || repairOf(c) <= repairOf(old) && repairOf(old) < repair
		if old.Variant == c.Variant && isCloser {
			partner, repair = k-1, repairOf(old)
		}
	}
	return partner
}

// systemOfPartner returns the system for a result of partnerOf, or nil if the compiler could not build it.
func systemOfPartner(old *model.System, partner int) *model.System {
	switch {
	case partner == model.None:
		return old
	case old.Cases[partner].System == nil:
		return nil
	}
	return systemOf(old.Cases[partner], old)
}
