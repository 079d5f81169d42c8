package answer

import (
	"cmp"
	"context"
	"slices"

	"nines/cmd/internal/judge"
	"nines/model"
	"nines/model/derive"
)

// A variant is one version of a model in one of its cases, with some of its results.
type variant struct {
	sys     *model.System // nil if the compiler cannot build it
	results []model.Result
}

// inCase returns v in its case with the index k, or v itself for model.None.
func (v variant) inCase(k int) variant {
	if k == model.None {
		return v
	}
	other := variant{results: inCase(v.sys, k, v.results)}
	if c := v.sys.Cases[k]; c.System != nil {
		other.sys = systemOf(c, v.sys)
	}
	return other
}

// CompareCases compares each case of the results of sys with the same case of an earlier version, old. was has the results
// of that version. The comparisons are listed by target.
func (e Engines) CompareCases(
	ctx context.Context, old *model.System, was []model.Result, sys *model.System, results []model.Result,
) map[string][]judge.CaseEffect {
	all := map[string][]judge.CaseEffect{}
	before, after := variant{sys: old, results: was}, variant{sys: sys, results: results}
	for k, c := range sys.Cases {
		partner := before.inCase(partnerOf(c, old.Cases))
		partner.results = slices.Concat(partner.results, was) // It cannot change the other targets.
		e.compareVariants(ctx, partner, after.inCase(k), all)
	}
	// The cases that only the old version has still matter, unless the new one states the missing time.
	after.results = slices.DeleteFunc(slices.Clone(results), func(r model.Result) bool {
		return r.Target.Assumes.Repairs || statesRepair(old, sys, r.Target)
	})
	for k, c := range old.Cases {
		if c.Variant == "" && c.Repair > 0 {
			e.compareVariants(ctx, before.inCase(k), after, all)
		}
	}
	return all
}

// compareVariants adds to all the effect on each target for which both variants have a result.
func (e Engines) compareVariants(ctx context.Context, before, after variant, all map[string][]judge.CaseEffect) {
	var was, is []model.Result // those that need a paired simulation
	for _, r := range after.results {
		switch old := judge.ResultOf(before.results, r.Target.Name); {
		case old == nil:
		case (judge.IsSimulated(old) || judge.IsSimulated(&r)) && before.sys != nil && after.sys != nil:
			was = append(was, *old)
			is = append(is, r)
		default:
			all[r.Target.Name] = append(all[r.Target.Name], judge.CaseEffect{Before: *old, After: r, Paired: (*Effect)(nil).Change})
		}
	}
	if is == nil {
		return
	}
	for i, effect := range e.NewBaseline(before.sys, was).Anchor(ctx, after.sys, is) {
		name := effect.Result.Target.Name
		all[name] = append(all[name], judge.CaseEffect{Before: was[i], After: effect.Result, Paired: effect.Change})
	}
}

// statesRepair reports whether sys gives a repair time to a part of t for which its earlier version, old, assumed one.
func statesRepair(old, sys *model.System, t model.Target) bool {
	wasAssumed := map[string]bool{}
	for _, p := range old.Parts {
		wasAssumed[p.Name] = p.AssumedRepair
	}
	return slices.ContainsFunc(derive.RelevantParts(sys, []model.Target{t}), func(part int) bool {
		return wasAssumed[sys.Parts[part].Name] && sys.Parts[part].Modes != nil
	})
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
