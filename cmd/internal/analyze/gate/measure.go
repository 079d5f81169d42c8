package gate

import (
	"math"
	"slices"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// Measures returns the measures that a condition may name, which are all that the result of a service can have.
func Measures() []model.Measure { return append(model.Measures(), judge.LossMeasures...) }

// checkMeasure decides a condition on a measure for each service that is in both versions.
func (f *Finding) checkMeasure(changes *judge.Changes) {
	if slices.Contains(judge.LossMeasures, f.Measure) {
		f.checkProtections(changes)
	}
	for _, p := range changes.Pairs() {
		if p.HasNewHours() && changes.Redefinition(p, f.Measure) != "" {
			f.checkNewHours(changes, p)
		} else {
			f.checkPair(changes, p)
		}
	}
}

// checkPair decides a condition on a measure for one service.
func (f *Finding) checkPair(changes *judge.Changes, p judge.Pair) {
	name := p.After.Name
	watchesWorse := f.watchesDecrease() == f.Measure.MoreIsBetter()
	endsDown := watchesWorse && f.Measure.AssumesRepair() && changes.After.EndsDown(name)
	// If simulated lives are too rough to compare, the time to failure decides.
	if found, help := f.compareInReadings(changes, p); found == Unknown {
		f.addUnknown(name, help)
	} else if found != Imprecise || !endsDown || !judge.NeedsLife(f.Measure) {
		f.add(found, name)
	}
	if changes.Redefinition(p, f.Measure) != "" {
		f.add(Redefined, name)
	}
	failsSooner := Condition{Measure: model.MTTF, Direction: Drops}
	if endsDown && failsSooner.compare(changes, p) != False {
		f.add(Unrepaired, name)
	}
	was, is := changes.Before.Result(p.Before.Name), changes.After.Result(name)
	if watchesWorse && judge.BelongsInLife(is, f.Measure) && !judge.DescribesTheEnd(was, f.Measure) {
		f.add(EndsDown, name)
	}
	if help := changes.HiddenChange(p, f.Measure); help != "" {
		f.addUnknown(name, help)
	}
}

// checkProtections decides a condition on lost writes for the groups that have a `lag` or a `backup` in only one version.
// A first backup only limits what was lost before, but a first lag loses writes that used to be safe.
func (f *Finding) checkProtections(changes *judge.Changes) {
	for _, p := range protectionsOnlyIn(changes.Before, changes.After) {
		f.add(Unmatched, p.Name)
	}
	for _, p := range protectionsOnlyIn(changes.After, changes.Before) {
		existed := slices.ContainsFunc(changes.Before.System.Nodes, func(n model.Node) bool { return n.Name == p.Name })
		rpo, _ := changes.After.ValueOf(p.Name, model.RPO)
		if existed && p.Backup == 0 && rpo != nil && rpo.Value > 0 && !f.watchesDecrease() {
			f.add(True, p.Name)
		}
	}
}

// protectionsOnlyIn returns the protections of the selected targets of v that the other version lacks.
func protectionsOnlyIn(v, other *judge.Version) (only []model.Protection) {
	isProtected := func(name string) bool { return other.System.ProtectionOf(name) != nil }
	for _, p := range v.System.Protections {
		if v.Result(p.Name) != nil && !slices.ContainsFunc(judge.Counterparts(p.Name, other.System.Targets), isProtected) {
			only = append(only, p)
		}
	}
	return only
}

// compareInReadings is compare, but the result is also Unknown if another reading of the model contradicts it. help then
// says why. It tries each kind of statement alone, and then adds one kind after another to the first.
func (c Condition) compareInReadings(changes *judge.Changes, p judge.Pair) (_ Reason, help string) {
	return c.compareInKinds(changes, p, len(changes.InReadings))
}

// compareInKinds is compareInReadings for at most the given number of the kinds that concern p.
func (c Condition) compareInKinds(changes *judge.Changes, p judge.Pair, kinds int) (_ Reason, help string) {
	const because = "The condition is true in only some cases, because "
	found := c.compare(changes, p)
	switch {
	case found == Unknown && p.After.HasCases():
		return Unknown, because + p.After.Assumes.Why.Note() + ". " + p.After.Assumes.Help
	case found == Unknown:
		return Unknown, because + p.Before.Assumes.Why.Note() + " in the old version. Add it there, in a commit of its own."
	case found == Imprecise || p.Untouched:
		return found, ""
	}
	limit := judge.Limit(changes.After.System, p.After.Name, c.Measure)
	open := lists.Filter(changes.InReadings, func(r judge.Reading) bool { return r.Open.Concerns(limit, changes.After.System.Mission) })
	further := 1
	for _, r := range open[:min(kinds, len(open))] {
		reread := r.Changes()
		same, exists := reread.PairLike(p)
		if !exists {
			return Imprecise, ""
		}
		switch other, help := c.compareInKinds(reread, same, further); {
		case other == Unknown || other == Imprecise:
			return other, help
		case other != found:
			return Unknown, because + r.Open.Reason + ". " + r.Open.Help
		}
		further = 0
	}
	return found, ""
}

// compare says whether the measure of one service has changed by more than c allows: True, False or Imprecise. It is
// Unknown if that is true in only some of its cases.
func (c Condition) compare(changes *judge.Changes, p judge.Pair) Reason {
	m := c.Measure
	before, wasOpen := changes.Before.ValueInLife(p.Before.Name, m)
	after, isOpen := changes.After.ValueInLife(p.After.Name, m)
	switch {
	case p.Keeps(m), changes.Before.LacksInputsOf(m) && changes.After.LacksInputsOf(m):
		return False
	case before == nil && after == nil:
		// A missing measure may have changed without showing in the results. Only a headline service gets a simulation
		// to fill such gaps, so the others count only if not even their unavailability is precise.
		isHidden := (wasOpen || isOpen) && slices.Contains(changes.After.Headline, p.After.Name)
		if changes.Edited && (isHidden || onlyBounded(changes.Before, p.Before) || onlyBounded(changes.After, p.After)) {
			return Imprecise
		}
		return False
	case slices.Contains(judge.LossMeasures, m) && changes.Before.System.ProtectionOf(p.Before.Name) == nil:
		return False // see checkProtections
	case before == nil || after == nil || before.At != after.At || changes.InOtherCurrency(m) || changes.OverOtherLives(p, m):
		return Imprecise
	}
	cases := judge.CompareCases(p.InCases, m)
	if cases == nil {
		return c.compareValues(judge.Comparison{Before: *before, After: *after, Paired: p.Paired[m]}, p.Before, changes.Edited)
	}
	var found []Reason
	for _, values := range cases {
		found = append(found, c.compareValues(values, p.Before, changes.Edited))
	}
	if slices.Max(found) == True && slices.Min(found) != True {
		return Unknown
	}
	return slices.Max(found)
}

// compareValues is compare for one case of the old target t.
func (c Condition) compareValues(values judge.Comparison, t *model.Target, isEdited bool) Reason {
	before, after := values.Before, values.After
	change := judge.Compare(before, after, values.Paired)
	watched := change.Estimate
	if c.watchesDecrease() {
		watched = judge.Negated(watched)
	}
	leastAllowed, mostAllowed := c.allowedChange(before, t)
	// Even a small error must not hide a change beyond an amount that the user has named.
	isSimulated := before.Method == model.Simulated || after.Method == model.Simulated
	isNoisy := isSimulated && isEdited && (values.Paired != nil || c.MaxDowntime > 0)
	mayExceedAmount := leastAllowed > 0 && (isNoisy || watched.Value > leastAllowed)
	switch {
	case watched.Low > mostAllowed || math.IsInf(watched.Low, 1):
		return True
	case watched.High > leastAllowed && (change.Trend.Moved() || change.MayHide(c.Measure, isEdited) || mayExceedAmount):
		return Imprecise
	}
	return False
}

// watchesDecrease reports whether c is about a drop of its measure, rather than a rise.
func (c Condition) watchesDecrease() bool {
	return c.Direction == Drops || c.Direction == Worsens && c.Measure.MoreIsBetter()
}

// allowedChange returns how much c lets the measure of t change from old, in the unit of the measure. The result is a
// range, because old may be known only within bounds.
func (c Condition) allowedChange(old model.Value, t *model.Target) (least, most float64) {
	switch bounds := old.Bounds(); {
	case c.MaxRelative > 0:
		return c.MaxRelative * bounds.Low, c.MaxRelative * bounds.High
	case c.Measure == model.Downtime || c.Measure == model.Planned:
		return c.MaxDowntime, c.MaxDowntime
	}
	return c.MaxDowntime / t.Year(), c.MaxDowntime / t.Year()
}

// onlyBounded reports whether the unavailability of t is unknown or only bounded. Then a missing measure may exist, but
// could not be found.
func onlyBounded(version *judge.Version, t *model.Target) bool {
	v, _ := version.ValueOf(t.Name, model.Unavailability)
	return v == nil || v.Bounded
}
