package answer

import (
	"context"
	"slices"

	"nines/cmd/internal/words/lists"
	"nines/model"
	"nines/model/derive"
)

// This file decides requirements in the other readings of a model; see model.Reading. It tries each kind of statement alone.
// Then it tries all kinds together, except those that favor the verdict. So the work grows with the number of kinds, and not
// with the number of their combinations.

// InReading returns the system of r, a reading of sys, or nil if the compiler cannot build it.
func InReading(sys *model.System, r model.Reading) *model.System {
	if other := r.Compile(); other != nil {
		return withMissionOf(sys, other)
	}
	return nil
}

// An openVerdict is a verdict with what the single readings have shown.
type openVerdict struct {
	*model.Verdict
	known    map[derive.Fingerprint]*model.Verdict // for each version of its target so far
	favoring []string                              // the Reason of each kind that alone moves its value away from the limit
	against  int                                   // the index in InReadings of the first other kind that changes its target, or model.None
}

// decideReadings sets InReadings in the verdicts on sys. A verdict that only several kinds together reverse is undecided in
// the first of them.
func (e Engines) decideReadings(ctx context.Context, sys *model.System, verdicts []model.Verdict, opts DecideOptions) {
	selected := selectVerdicts(verdicts, func(v *model.Verdict) bool {
		return v.Status != model.Undecided && len(sys.ReadingsOf(v.Requirement)) > 0
	})
	if selected == nil {
		return
	}
	prints := derive.Fingerprints(sys)
	var open []*openVerdict
	for _, v := range selected {
		known := map[derive.Fingerprint]*model.Verdict{prints[v.Requirement.Target]: v}
		open = append(open, &openVerdict{Verdict: v, known: known, against: model.None})
	}
	for _, r := range sys.Readings {
		concerned := lists.Filter(open, func(v *openVerdict) bool { return r.Concerns(v.Requirement, sys.Mission) })
		if len(concerned) == 0 {
			continue
		}
		for i, found := range e.decideInReading(ctx, sys, r.Compile(), concerned, opts) {
			v := concerned[i]
			if favors(found, v.Verdict) {
				v.favoring = append(v.favoring, r.Reason)
			} else if found != v.Verdict && v.against == model.None {
				v.against = len(v.InReadings)
			}
			v.InReadings = append(v.InReadings, found.Status)
		}
	}

	open = slices.DeleteFunc(open, func(v *openVerdict) bool {
		return slices.ContainsFunc(v.InReadings, func(s model.Status) bool { return s != v.Status })
	})
	for _, group := range lists.Group(open, func(v *openVerdict) *model.System { return v.inAllReadings(sys) }) {
		for i, found := range e.decideInReading(ctx, sys, group[0].inAllReadings(sys), group, opts) {
			if v := group[i]; found.Status != v.Status {
				v.InReadings[max(0, v.against)] = model.Undecided
			}
		}
	}
}

// inAllReadings returns sys with the other reading of each kind that concerns v and does not favor it. It returns nil if the
// compiler cannot build that.
func (v *openVerdict) inAllReadings(sys *model.System) *model.System {
	for other := sys; other != nil; {
		q := *v.Requirement
		q.Target = targetIn(other, sys, v.Requirement)
		i := slices.IndexFunc(other.Readings, func(r model.Reading) bool {
			return r.Concerns(&q, sys.Mission) && !slices.Contains(v.favoring, r.Reason)
		})
		if i < 0 {
			return other
		}
		other = other.Readings[i].Compile()
	}
	return nil
}

// favors reports whether found, a verdict in another reading, is clearly farther than v from being reversed.
func favors(found, v *model.Verdict) bool {
	if found.Status != v.Status || found.Value == nil || v.Value == nil || found.Value.Measure != v.Value.Measure {
		return false
	}
	own, other := v.Value.Bounds(), found.Value.Bounds()
	if isAboveLimit := v.Requirement.AtLeast == (v.Status == model.Pass); isAboveLimit {
		return other.Low > own.High
	}
	return other.High < own.Low
}

// decideInReading returns the settled verdicts of other, a reading of sys or nil, without its further readings. It calculates
// only the versions of a target that are new.
func (e Engines) decideInReading(ctx context.Context, sys, other *model.System, open []*openVerdict, opts DecideOptions) []*model.Verdict {
	found := slices.Repeat([]*model.Verdict{{Status: model.Undecided}}, len(open))
	if other == nil {
		return found
	}
	other = withMissionOf(sys, other)
	other.Readings = nil
	prints := derive.Fingerprints(other)
	var changed []int // indexes of open
	var requirements []*model.Requirement
	for i, v := range open {
		target := targetIn(other, sys, v.Requirement)
		if target == model.None { // It is a view that only the written model has.
			found[i] = v.Verdict
		} else if known, isKnown := v.known[prints[target]]; isKnown {
			found[i] = known
		} else {
			changed = append(changed, i)
			requirements = append(requirements, restated(v.Requirement, sys, other))
		}
	}
	if changed == nil {
		return found
	}
	opts.Known = nil
	opts = e.withOwnResults(ctx, other, requirements, opts)
	for k, v := range e.decideRestated(ctx, other, requirements, opts) {
		found[changed[k]] = &v
		open[changed[k]].known[prints[requirements[k].Target]] = &v
	}
	return found
}
