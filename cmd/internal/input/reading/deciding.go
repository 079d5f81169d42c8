package reading

import (
	"slices"

	"nines/dsl"
	"nines/model"
)

// This file hands the patterns that decide to the compiler. They then take the route of its own readings, so every verdict
// allows for them.

// The doubts that those patterns raise.
var (
	hardUses = model.Reading{
		Reason: "`uses` may mean a hard dependency",
		Help:   "Write `needs` for a hard dependency, or `optional` for a soft one.",
	}
	oneSplit = model.Reading{
		Reason: "shares after `hits` that add up to 100% may be a split of the traffic",
		Help:   "For a split, write them as in `needs mix(60% a, 40% b)`. Otherwise add `# nines: ignore " + general + "`.",
	}
	inSomeDomain = model.Reading{
		Only:   survivesAny,
		Reason: "a component without a place may be in one of those failure domains",
		Help:   "Place it with `in`. If it is in none of them, declare it as `external`.",
	}
	keptAge = model.Reading{
		Only:   isLongRun,
		Reason: "a failure that depends on age may keep that age when another failure is repaired",
		Help:   "To keep the age, move that failure to a separate component. Otherwise add `# nines: ignore " + general + "`.",
	}
	inPeak = model.Reading{
		Reason: "a maintenance without a start time may fall in the peak hours",
		Help:   "Add the time at which it starts before `for`, such as `02:00`.",
	}
	staysOnSpare = model.Reading{
		Reason: "a standby without `returns` may stay on its spare",
		Help:   "If it fails back, add `returns`. Otherwise replace `fails to start` with `succeeds` in the standby, which counts for failovers in both directions.",
	}
)

func survivesAny(q *model.Requirement, _ float64) bool {
	return q.Survives != nil && q.Survives.Count < len(q.Survives.Parts)
}

// isLongRun selects the requirements that depend only on the mean time to each failure.
func isLongRun(q *model.Requirement, _ float64) bool {
	return q.Survives == nil && !q.Measure.DependsOnStart()
}

// deciding returns e for a pattern that raises the given doubt.
func (e Effect) deciding(doubt model.Reading) Effect {
	e.Decides = &doubt
	return e
}

// DecidesOn reports whether the verdict on q must also hold in r. mission is that of the system.
func (r Reading) DecidesOn(q *model.Requirement, mission float64) bool {
	return r.Compile != nil || r.Decides != nil && (r.Decides.Only == nil || r.Decides.Only(q, mission))
}

// Deciding is for dsl.Options.Readings. It returns a reading for each pattern that decides, in which all statements with
// that pattern have their other meaning. It concerns every target, because those that it does not change cost nothing.
func Deciding(src *dsl.Source, sys *model.System) (kinds []dsl.Rereading) {
	f := newFinder(src, sys, nil)
	for pattern, row := range table {
		if row.effect.Decides == nil {
			continue
		}
		kind := dsl.Rereading{Reading: *row.effect.Decides}
		found := f.appendFound(nil, pattern)
		for _, r := range found {
			if r.Change != nil {
				kind.Changes = append(kind.Changes, r.Change)
			} else {
				kind.Edits = append(kind.Edits, r.Edits)
			}
		}
		if found != nil {
			kind.At = f.firstBelow(found)
			for t := range sys.Targets {
				kind.Targets = append(kind.Targets, t)
			}
		}
		kinds = append(kinds, kind)
	}
	return kinds
}

// firstBelow returns a position for each target: that of the first of found in the declaration of something that it needs,
// or else that of the first.
func (f *finder) firstBelow(found []Reading) (positions []model.Pos) {
	first := map[int]int{} // by node: an index of found
	var visit func(node int) int
	visit = func(node int) int {
		if i, isKnown := first[node]; isKnown {
			return i
		}
		first[node] = len(found)
		at := f.sys.Nodes[node].Pos
		if p := f.partOf(node); p != nil {
			at = p.Pos
		}
		if s := f.declaredAt[at]; s != nil {
			if i := slices.IndexFunc(found, func(r Reading) bool { return contains(s, r.Note.Pos) }); i >= 0 {
				first[node] = i
			}
		}
		for _, child := range f.sys.Dependencies(node) {
			first[node] = min(first[node], visit(child))
		}
		return first[node]
	}
	for _, t := range f.sys.Targets {
		positions = append(positions, found[visit(t.Node)%len(found)].Note.Pos)
	}
	return positions
}
