package model

import (
	"cmp"
	"slices"
)

// The values that the changes Canary and Automate assume.
const (
	CanaryShare   = 0.1  // of the requests
	AutomaticStep = 60.0 // the seconds that it takes to detect a failure, or to switch, if no person is involved
)

// ToleranceFactor is the factor by which the change TolerateLonger lengthens a `tolerates`.
const ToleranceFactor = 4

// AllowsCanary reports whether a canary would help against the bad deploys d, and is possible. A service that runs a
// single instance cannot give a new release only some of its requests.
func (s *System) AllowsCanary(d *Deploys) bool {
	service := Unindexed(s.Nodes[d.Service].Name)
	instances := 0 // in all copies of the service
	for i := range s.Parts {
		p := &s.Parts[i]
		if p.Kind != Component || p.Owner == None || s.Nodes[p.Owner].Pos != s.Nodes[d.Service].Pos {
			continue
		}
		if Unindexed(s.Nodes[p.Owner].Name) == service {
			instances++
		}
	}
	return d.Hits.P > CanaryShare && instances != 1
}

// ManualSteps reports whether detection and switching take so long that they probably wait for a person. The switch
// to a cold spare does not count, because it includes the time to start the spare.
func (w *Waiting) ManualSteps() (detects, switches bool) {
	const manual = 10 * 60 // seconds: about the least time in which a paged person acts
	return w.By == "" && w.Detect != nil && w.Detect.Mean() >= manual, w.Rate > 0 && w.Switch.Mean() >= manual
}

// A ChangeKind says what a change asks of a team. The kinds are in the order in which a team would try them.
type ChangeKind int

const (
	SettingChange    ChangeKind = iota + 1 // another setting or process, such as a canary or a faster failover
	RedundancyChange                       // more of what the team already runs, such as another replica
	ProductChange                          // the product depends less on one of its dependencies
	VendorChange                           // a second vendor for a third-party component
)

// Kind returns the kind of the change. A scenario counts as a setting, because its author has already considered it.
func (c Change) Kind() ChangeKind {
	switch c {
	case OneMore, TwoMore, CopyEach, ShareVolume, SpreadOut, AddDomain, AddSite, AddRepairer, Capacity:
		return RedundancyChange
	case Optional, Tolerate, TolerateLonger:
		return ProductChange
	case Fallback:
		return VendorChange
	}
	return SettingChange
}

// IsWish reports whether the change names only a result, such as half the repair time, and not a thing to do.
func (c Change) IsWish() bool {
	return c == HalfRepair || c == HalfDetect || c == HalfBad || c == HalfRate || c == HalfFailed
}

// Rank orders changes for advice, the lowest first. It follows their kinds, except that a wish comes after every other
// change that a team can make to its own system.
func (c Change) Rank() int {
	if c.IsWish() {
		return 2*int(RedundancyChange) + 1
	}
	return 2 * int(c.Kind())
}

// IsWish is like Change.IsWish, but also knows whether a number that moves is a setting.
func (i Improvement) IsWish() bool {
	if i.Move != nil {
		return i.Move.IsGoal
	}
	return i.Change.IsWish()
}

// Rank is the rank of the change, except that a larger capacity ranks like a wish, and so after more replicas.
func (i Improvement) Rank() int {
	switch {
	case i.Change == Capacity || i.IsWish():
		return HalfRepair.Rank()
	case i.Change.IsWish(): // It moves a setting.
		return Moved.Rank()
	}
	return i.Change.Rank()
}

// Softens reports whether the change makes a service depend less on one of its dependencies. Such a change alters what
// the product does, so only its owner can tell whether the change is acceptable.
func (c Change) Softens() bool { return c.Kind() == ProductChange }

// AddFix inserts an evaluated fix into x.Softenings if it softens a dependency, and otherwise into x.Improvements.
// Both lists are sorted by the unavailability that remains after a fix, the lowest first. Equally good fixes stay in
// the order in which they were added.
func (x *Explanation) AddFix(fix Improvement) {
	list := &x.Improvements
	if fix.Change.Softens() {
		list = &x.Softenings
	}
	at := len(*list)
	// Move ahead of the fixes that leave a higher unavailability. Comparing as float32 ignores rounding errors.
	for at > 0 && float32((*list)[at-1].Unavailability) > float32(fix.Unavailability) {
		at--
	}
	*list = slices.Insert(*list, at, fix)
}

// LikelySaving guesses the share of the downtime that the fix saves, given the causes of that downtime. Use it only to
// choose which fixes to evaluate first.
//
// The guess is the total share of the causes in i.Affects. Some changes, such as halving the repair time or tolerating
// short outages, do not remove a cause completely. For them the guess is half of that total.
func (i Improvement) LikelySaving(causes []Cost) float64 {
	affectedShare := i.AffectedShare()
	share := 0.0
	for _, cost := range causes {
		share += affectedShare(cost)
	}
	switch i.Change {
	case HalfRepair, HalfDetect, HalfCheck, HalfBad, HalfRate, HalfFailed, HalfOften, Tolerate, TolerateLonger:
		return share / 2
	}
	return share
}

// AffectedShare returns a function that gives the share of the downtime that a cause has and that i can change.
func (i Improvement) AffectedShare() func(Cost) float64 {
	type causeKey struct{ name, kind string }
	affected := map[causeKey]bool{}
	for _, e := range i.Affects {
		affected[causeKey{name: e.Name, kind: e.Cause}] = true
	}
	return func(cost Cost) float64 {
		direct := causeKey{name: cost.Name, kind: cost.Cause}
		// A fix of "db" also affects the cause "db: not noticed", whose Subject is "db".
		component := causeKey{name: cost.Subject(), kind: cost.Cause}
		if !affected[direct] && !affected[component] {
			return 0
		}
		return cost.Share * cost.shareOfMode(i.Subject.Detail)
	}
}

// RankByCauses sorts fixes by their LikelySaving, the largest first.
func RankByCauses(fixes []Improvement, causes []Cost) {
	type ranked struct {
		fix    Improvement
		saving float64
	}
	list := make([]ranked, len(fixes))
	for k, fix := range fixes {
		list[k] = ranked{fix: fix, saving: fix.LikelySaving(causes)}
	}
	// Comparing as float32 ignores rounding errors.
	slices.SortStableFunc(list, func(a, b ranked) int { return cmp.Compare(float32(b.saving), float32(a.saving)) })
	for k := range list {
		fixes[k] = list[k].fix
	}
}
