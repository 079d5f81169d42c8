package dsl

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"nines/dsl/internal/lower"
	"nines/model"
	"nines/model/derive"
	"nines/model/dynamics"
)

// This file builds the cases of the shortcuts that the compiler has taken; see lower.Shortcut and model.Case.

// withCases returns the model that b has compiled as it was written, with its assumed repair times and its cases.
func (src *Source) withCases(b *builder, opts Options) *builder {
	b = src.withAssumedRepairs(b, opts)
	src.addCases(b, opts)
	return b
}

// withAssumedRepairs returns the model compiled with a usual repair time for the parts that need one. It returns b itself
// if there are none, or if the model would then have an error.
func (src *Source) withAssumedRepairs(b *builder, opts Options) *builder {
	if len(b.Graph.Unrepaired) == 0 {
		return b
	}
	assumed := lower.Assumptions{Unrepaired: map[string]bool{}, Repair: cmp.Or(opts.Repair, model.UsualRepair)}
	for name := range b.Graph.Unrepaired {
		assumed.Unrepaired[name] = true
	}
	repaired := src.compiled(opts, assumed)
	if repaired == nil || repaired.HasErrors() {
		return b
	}
	maps.Copy(repaired.Graph.Unrepaired, b.Graph.Unrepaired)
	repaired.Graph.Take(lower.MissingRepairTime, model.None, "")
	repaired.Graph.NoteAssumedRepairs()
	return repaired
}

// A variation is one way to compile a model.
type variation struct {
	src  *Source
	opts Options
	lower.Assumptions

	differsBy func(lower.Shortcut) bool // selects the shortcuts that it is a case of; nil for the usual variation
	key       model.Case                // has its Repair and Variant
}

// variations lists the usual way to compile b, and then all combinations of the cases of its shortcuts. Those that
// change only one assumption come before any combination with it.
func (src *Source) variations(b *builder, opts Options) []variation {
	all := []variation{{src: src, opts: opts, Assumptions: b.Graph.Assumed}}
	vary := func(differsBy func(lower.Shortcut) bool, changes ...func(*variation)) {
		if !slices.ContainsFunc(b.Graph.Taken, func(t lower.Taken) bool { return differsBy(t.Shortcut) }) {
			return
		}
		for _, v := range all {
			for _, change := range changes {
				changed := v
				changed.differsBy = differsBy
				change(&changed)
				all = append(all, changed)
			}
		}
	}
	isAnd := func(s lower.Shortcut) bool { return s == lower.AndBeforeComma }
	isRepair := func(s lower.Shortcut) bool { return s == lower.MissingRepairTime }
	vary(isAnd, func(v *variation) {
		v.src, v.opts = src.edited(b.lint.Groupings, opts)
		v.key.Variant = "grouped"
	})

	var repairs []func(*variation)
	if b.Graph.Assumed.Unrepaired != nil && opts.Repair == 0 {
		equal := lower.RepairCases(slices.Max(slices.Collect(maps.Values(b.Graph.Unrepaired))))
		var unequal []map[string]float64
		mixes, _ := b.Graph.RepairMixes()
		for _, mix := range mixes {
			if times := slices.Compact(slices.Sorted(maps.Values(mix))); len(times) > 1 {
				unequal = append(unequal, mix)
			} else if len(times) == 1 && !slices.Contains(equal, times[0]) {
				equal = append(equal, times[0])
			}
		}
		for _, seconds := range equal {
			repairs = append(repairs, func(v *variation) {
				v.Repair = seconds
				v.key.Repair = seconds
			})
		}
		for _, mix := range unequal {
			repairs = append(repairs, func(v *variation) {
				v.Mix = mix
				v.key.Repair = slices.Max(slices.Collect(maps.Values(mix)))
				v.key.Variant += fmt.Sprint(" ", mix)
			})
		}
	}
	vary(isRepair, repairs...)

	var leans []func(*variation)
	needsLean := func(s lower.Shortcut) bool {
		return !isAnd(s) && !isRepair(s) && (s.Needs(lower.Best) || s.Needs(lower.Worst))
	}
	for _, lean := range []lower.Lean{lower.Best, lower.Worst} {
		if slices.ContainsFunc(b.Graph.Taken, func(t lower.Taken) bool { return needsLean(t.Shortcut) && t.Needs(lean) }) {
			leans = append(leans, func(v *variation) {
				v.Lean = lean
				v.key.Variant += fmt.Sprint(" lean ", lean)
			})
		}
	}
	vary(needsLean, leans...)
	return all
}

// edited returns the source with edits applied, and options that apply them to the files that it uses.
func (src *Source) edited(edits []model.Edit, opts Options) (*Source, Options) {
	apply := func(name string, text []byte) []byte {
		return Apply(text, slices.DeleteFunc(slices.Clone(edits), func(e model.Edit) bool { return e.At.File != name }))
	}
	if open := opts.Open; open != nil {
		opts.Open = func(from, name string) (File, error) {
			file, err := open(from, name)
			file.Text = apply(file.Name, file.Text)
			return file, err
		}
	}
	return Parse(src.main.Name, apply(src.main.Name, src.main.Text)), opts
}

// addCases sets the Cases of b.Sys, and marks the targets that they can change.
func (src *Source) addCases(b *builder, opts Options) {
	if b.Graph.Taken == nil {
		return
	}
	sys := b.Sys
	var usual []derive.Fingerprint
	assumes := make([]model.Assumption, len(sys.Targets))
	differsInLoad := make([]bool, len(sys.Targets))
	differsOtherwise := make([]bool, len(sys.Targets)) // than in repair times
	add := func(c model.Case, other *model.System, differsBy func(lower.Shortcut) bool, isFor func(target int) bool) {
		if usual == nil {
			usual = derive.Fingerprints(sys)
		}
		c.System = other
		var prints []derive.Fingerprint
		if other != nil {
			prints = derive.Fingerprints(other)
		}
		changesLoad := differsBy == nil || slices.ContainsFunc(b.Graph.Taken, func(t lower.Taken) bool {
			why := t.Why()
			return differsBy(t.Shortcut) && (why == model.ExcessLoad || why == model.MissingLoad || why == model.SimplifiedRequests)
		})
		for i := range sys.Targets {
			if isFor(i) && (other == nil || prints[i] != usual[i]) {
				c.Targets = append(c.Targets, i)
				differsInLoad[i] = differsInLoad[i] || changesLoad
				differsOtherwise[i] = differsOtherwise[i] || c.Repair == 0
				if assumes[i] == (model.Assumption{}) {
					assumes[i] = b.assumptionOf(&sys.Targets[i], differsBy)
				}
			}
		}
		if c.Targets != nil {
			sys.Cases = append(sys.Cases, c)
		}
	}
	var valid []variation
	var graphs []*lower.Graph // of valid
	for i, v := range src.variations(b, opts) {
		other := b
		if i > 0 {
			other = v.src.compiled(v.opts, v.Assumptions)
		}
		switch {
		case other != nil && !other.HasErrors():
			valid = append(valid, v)
			graphs = append(graphs, other.Graph)
			if i > 0 {
				add(v.key, other.Sys, v.differsBy, func(i int) bool { return !b.repeatsEqualTimes(v.Mix, &sys.Targets[i]) })
			}
		case v.src == src: // A reading that is no valid model is no case.
			add(v.key, nil, v.differsBy, func(i int) bool { return b.firstTaken(&sys.Targets[i], v.differsBy) != nil })
		}
	}
	if len(b.Graph.Unrepaired) > 0 {
		isRepair := func(s lower.Shortcut) bool { return s == lower.MissingRepairTime }
		if b.Graph.Assumed.Unrepaired == nil { // They could not be assumed.
			add(model.Case{}, nil, isRepair, func(i int) bool { return b.unrepairedBelow(&sys.Targets[i]) != nil })
		} else if _, unbounded := b.Graph.RepairMixes(); unbounded != nil && opts.Repair == 0 {
			add(model.Case{Repair: model.LongestRepair, Variant: " unequal"}, nil, isRepair, func(i int) bool {
				return slices.ContainsFunc(b.unrepairedBelow(&sys.Targets[i]), func(name string) bool { return slices.Contains(unbounded, name) })
			})
		}
	}
	for k, v := range valid {
		v.key.Variant += " flawless"
		for _, best := range graphs[k].BestCases() {
			best.System.Cases = nil
			if dynamics.Validate(best.System) != nil {
				best.System = nil
			}
			add(v.key, best.System, nil, func(i int) bool {
				t := &sys.Targets[i]
				return t.Approximated && !t.Error.Known && slices.Contains(best.Targets, i)
			})
		}
	}
	outageRate := b.Graph.OutageRate()
	for i, a := range assumes {
		if t := &sys.Targets[i]; a != (model.Assumption{}) {
			isTolerated := func(node int) bool { return b.unrepairedBelow(&model.Target{Node: node}) != nil }
			if starts := b.firstTaken(t, func(s lower.Shortcut) bool { return s == lower.UnknownStarts }); starts != nil {
				a = model.Assumption{Why: starts.Why(), Help: starts.Help} // Its cases are the widest.
			}
			a.LongRunOnly = b.firstTaken(t, func(s lower.Shortcut) bool { return s.Why() == model.RenewingHang }) != nil
			unrepaired := b.unrepairedBelow(t)
			a.Repairs = unrepaired != nil
			a.OnlyRepairs = a.Repairs && !differsOtherwise[i]
			a.SeveralRepairs = len(unrepaired) > 1
			a.Tolerates = a.Repairs && slices.ContainsFunc(derive.TolerantNodes(sys, *t), isTolerated)
			if a.Loads = differsInLoad[i]; a.Loads {
				a.Degrades = b.Graph.CanBeDegraded(t)
				a.OutageRate = outageRate
			}
			t.Assumes = a
			if !t.Approximated {
				t.Approximate(a.Why, false)
				t.Error.Known = true // The cases have all of it.
			}
		}
	}
}

// repeatsEqualTimes reports whether mix gives all parts of t the shortest repair time, or all the longest.
func (b *builder) repeatsEqualTimes(mix map[string]float64, t *model.Target) bool {
	if mix == nil {
		return false
	}
	var times []float64
	for _, name := range b.unrepairedBelow(t) {
		times = append(times, mix[name])
	}
	return times == nil || slices.Max(times) == model.ShortestRepair || slices.Min(times) == model.LongestRepair
}

// assumptionOf returns why t has a case of the selected shortcuts. Without a selection, that is its own approximation.
func (b *builder) assumptionOf(t *model.Target, isSelected func(lower.Shortcut) bool) model.Assumption {
	if isSelected == nil {
		return model.Assumption{Why: t.Approximation, Help: t.Approximation.Help()}
	}
	if isSelected(lower.MissingRepairTime) {
		names := model.JoinAssumed(b.unrepairedBelow(t))
		return model.Assumption{Why: model.AssumedRepair, Help: "Give " + names + " `fails every ... repair ...` in place of the availability."}
	}
	taken := b.firstTaken(t, isSelected)
	if taken == nil { // It changes a load on t from elsewhere.
		taken = &b.Graph.Taken[slices.IndexFunc(b.Graph.Taken, func(t lower.Taken) bool { return isSelected(t.Shortcut) })]
	}
	return model.Assumption{Why: taken.Why(), Help: taken.Help}
}

// firstTaken returns the first of the selected shortcuts that t may depend on, or nil.
func (b *builder) firstTaken(t *model.Target, isSelected func(lower.Shortcut) bool) *lower.Taken {
	below := b.Sys.Below(t.Node)
	for i, taken := range b.Graph.Taken {
		if isSelected(taken.Shortcut) && (taken.Node == model.None || below[taken.Node]) {
			return &b.Graph.Taken[i]
		}
	}
	return nil
}

// unrepairedBelow returns the declared names of the parts that need a repair time and can affect t.
func (b *builder) unrepairedBelow(t *model.Target) (names []string) {
	for _, part := range derive.RelevantParts(b.Sys, []model.Target{*t}) {
		name := b.Sys.Parts[part].Name
		if _, isNeeded := b.Graph.Unrepaired[name]; isNeeded && !slices.Contains(names, model.Unindexed(name)) {
			names = append(names, model.Unindexed(name))
		}
	}
	return names
}
