package operations

import (
	"cmp"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"

	"nines/dsl/internal/diag"
	"nines/dsl/syntax"
	"nines/model"
	"nines/model/dist"
)

// A common cause turns a share of the failures of some parts into events that stop them all. If the parts fail at
// different rates, that is a share of the lowest rate. Each part keeps its total rate and its own repair times.

// ReadCommonCause reads a `common cause` statement.
func (b *Builder) ReadCommonCause(c *syntax.CommonCause) {
	errorsBefore := b.ErrorCount()
	share := b.EvalProbability(c.Share, "`common cause`")
	parts := b.distinctParts(c.Among)
	if b.ErrorCount() == errorsBefore {
		b.checkCommonCause(c, share, namedParts{name: listText(c.Among), parts: parts})
	}
}

// checkCommonCause checks a `common cause` (the beta-factor model) and adds it to b.shocks. It reports an error unless
// it covers at least two parts that fail alike. They must have either constant failure rates or a plain
// availability.
func (b *Builder) checkCommonCause(c *syntax.CommonCause, share model.Prob, among namedParts) {
	parts := among.parts
	if slices.ContainsFunc(parts, b.parts.IsInvalid) {
		return
	}
	if len(parts) < 2 {
		b.Report("E083", c.Span, "A `common cause` needs at least two components, but this one covers %d.", len(parts)).
			Help("Apply it to a component that has replicas, or list more components after `among`.")
		return
	}
	if b.nodes.ShareStartFailures(parts, b.Pos(c.Span)) {
		return
	}
	b.shareAssumedRepair(parts)
	first := &b.Sys.Parts[parts[0]]
	if one, other := b.unlikeParts(parts); one != nil {
		b.reportUnlikeParts(c, share, one, other)
		return
	}
	// The chance that a spare starts cannot have a common cause, but its outages can.
	isInStandby := slices.ContainsFunc(parts, func(part int) bool { return b.nodes.FailoverGroups[part] != nil })
	if isInStandby && !b.parts.EnsureRepairTimes(parts, "E066", b.Pos(c.Span), "For a `common cause` in a standby") {
		return
	}
	if first.Static == nil && len(first.Modes) == 0 {
		b.Report("E083", c.Span, "This `common cause` has no failures to apply to: `%s` never fails.", first.Name).
			Help("Give it a failure, such as `fails every 90d repair 1h`, or remove the `common cause`.")
		return
	}
	for _, part := range parts {
		p := &b.Sys.Parts[part]
		for _, m := range p.Modes {
			if _, constant := m.Every.(dist.Exponential); !constant {
				b.Report("E083", c.Span,
					"A `common cause` needs a constant failure rate, "+
						"but the failures of `%s` follow another distribution.", p.Name).
					Related(m.Pos, "this failure").
					Help("Use a plain time between failures, such as `fails every 90d`, or use a `shock` instead.")
				return
			}
		}
	}
	b.shocks = append(b.shocks, shock{
		at:            c,
		isCommonCause: true,
		name:          among.name,
		parts:         parts,
		commonShare:   share,
	})
}

// shareAssumedRepair gives all parts of a common cause the assumed repair time if one has it, so that they still fail
// alike. It reports whether it has changed a part.
func (b *Builder) shareAssumedRepair(parts []int) (changed bool) {
	if !slices.ContainsFunc(parts, func(part int) bool { return b.Sys.Parts[part].AssumedRepair }) {
		return false
	}
	for _, part := range parts {
		changed = changed || b.Sys.Parts[part].IsDrawn()
		b.Graph.EnsureRepairTime(part, 0)
	}
	return changed
}

// reportUnlikeParts reports a common cause that covers two parts with different failures.
func (b *Builder) reportUnlikeParts(c *syntax.CommonCause, share model.Prob, first, second *model.Part) {
	declaredName := func(p *model.Part) string { return p.Template[strings.LastIndex(p.Template, ".")+1:] }
	one, other := declaredName(first), declaredName(second)
	if one == other { // the same declaration with different params
		one, other = first.Name, second.Name
	}
	b.Report("E083", c.Span,
		"This `common cause` covers both `%s` and `%s`, but their failures differ too much.", one, other).
		Help("Name the one you mean: `common cause %s among %s`. "+
			"For an event that stops both, write its own rate, as in `%s`.",
			syntax.Written(c.Share), one, nearestShock(share, first, second, one+", "+other))
}

// maxRateRatio limits how much the failure rates under one common cause may differ. Beyond it, a share of the lowest rate
// would be far less than the written share of the others. It was chosen, not derived.
const maxRateRatio = 3

// unlikeParts returns two of the parts that do not fail alike, or nil.
func (b *Builder) unlikeParts(parts []int) (one, other *model.Part) {
	var declarations []*model.Part
	for _, part := range parts {
		p := &b.Sys.Parts[part]
		for _, earlier := range declarations {
			if !failAlike(earlier, p) {
				return earlier, p
			}
		}
		isSame := func(q *model.Part) bool {
			return reflect.DeepEqual(p.Modes, q.Modes) && reflect.DeepEqual(p.Static, q.Static)
		}
		if !slices.ContainsFunc(declarations, isSame) {
			declarations = append(declarations, p)
		}
	}
	return nil, nil
}

// nearestShock returns the statement that stops the named parts a and b at a share of their lowest failure rate. If
// they have no repaired failures, its times are only an example.
func nearestShock(share model.Prob, a, b *model.Part, names string) string {
	every, repair := "3y", "1h"
	longest := 0.0
	for _, m := range slices.Concat(a.Modes, b.Modes) {
		isFinite := m.Starts == nil && m.Repair != nil && m.Every.Mean()/share.P+m.Repair.Mean() < math.Inf(1)
		if isFinite && m.Every.Mean() > longest {
			longest = m.Every.Mean()
			every = diag.SecondsText(longest / share.P)
			repair = diag.SecondsText(m.Repair.Mean())
		}
	}
	return fmt.Sprintf("shock every %s hits %s each 100%% repair %s", every, names, repair)
}

// failAlike reports whether two parts have the same kinds of failure, at similar rates.
func failAlike(a, b *model.Part) bool {
	areSimilar := func(x, y float64) bool { return max(x, y) <= maxRateRatio*min(x, y) }
	if a.Static != nil || b.Static != nil {
		return a.Static != nil && b.Static != nil && areSimilar(a.Static.Q, b.Static.Q)
	}
	if !slices.Equal(modeKinds(a), modeKinds(b)) {
		return false
	}
	for i, match := range matchModes(a.Modes, b.Modes) {
		if match != model.None && !areSimilar(a.Modes[i].Every.Mean(), b.Modes[match].Every.Mean()) {
			return false
		}
	}
	return true
}

// modeKinds returns the sorted kinds of the failure modes of p. Failures to start have no rate to share.
func modeKinds(p *model.Part) (kinds []int) {
	for _, m := range p.Modes {
		if m.Starts == nil {
			kinds = append(kinds, int(m.Kind))
		}
	}
	slices.Sort(kinds)
	return kinds
}

// commonFailures matches the declared modes of the parts of s. Each result lists one mode of each part, and has the
// longest of their times to failure.
func commonFailures(s shock, declared map[int]model.Part) []model.Strike {
	first := declared[s.parts[0]].Modes
	failures := make([]model.Strike, len(first))
	for _, part := range s.parts {
		modes := declared[part].Modes
		for i, match := range matchModes(first, modes) {
			if match == model.None {
				continue
			}
			f := &failures[i]
			f.Modes = append(f.Modes, match)
			if every := modes[match].Every; f.Every == nil || every.Mean() > f.Every.Mean() {
				f.Every = every
			}
		}
	}
	return slices.DeleteFunc(failures, func(f model.Strike) bool { return f.Modes == nil })
}

// matchModes returns the index in others of the counterpart of each of modes, or None for a failure to start. Both must have
// the same modeKinds. It pairs modes of one kind, first by their names, and then those with the most similar times.
func matchModes(modes, others []model.Mode) []int {
	type pair struct {
		mode, other int
		distance    float64
	}
	logMean := func(law dist.Law) float64 {
		if law == nil {
			return 0
		}
		return math.Log1p(law.Mean())
	}
	const otherName = 1e6 // more than any distance between times
	var pairs []pair
	for i, a := range modes {
		for k, b := range others {
			distance := math.Abs(logMean(a.Every)-logMean(b.Every)) + math.Abs(logMean(a.Repair)-logMean(b.Repair)) +
				math.Abs(logMean(a.Detect)-logMean(b.Detect)) + math.Abs(a.Loses.P-b.Loses.P)
			if a.Name != b.Name {
				distance += otherName
			}
			if a.Kind == b.Kind && a.Starts == nil && b.Starts == nil {
				pairs = append(pairs, pair{mode: i, other: k, distance: distance})
			}
		}
	}
	slices.SortStableFunc(pairs, func(a, b pair) int { return cmp.Compare(a.distance, b.distance) })
	matches := slices.Repeat([]int{model.None}, len(modes))
	for _, p := range pairs {
		if matches[p.mode] == model.None && !slices.Contains(matches, p.other) {
			matches[p.mode] = p.other
		}
	}
	return matches
}

// highestAvailability returns the highest declared availability among the parts of s, which must all be static.
func highestAvailability(s shock, declared map[int]model.Part) model.Prob {
	best := slices.MinFunc(s.parts, func(a, b int) int { return cmp.Compare(declared[a].Static.Q, declared[b].Static.Q) })
	return *declared[best].Static
}

// keepIndependentFailures removes from the failure rates or the unavailability of each part what its common causes take
// over. common is the result of commonShares. Each part gets its own copy of its modes, but keeps its Automaton.
func (b *Builder) keepIndependentFailures(common map[int]model.Prob, declared map[int]model.Part) {
	// A part that fails more often than another keeps more than the complement of its common share.
	type partMode struct{ part, mode int }
	keptShare := map[partMode]float64{}
	keptDown := map[int]float64{} // by static part
	for _, s := range b.shocks {
		if !s.isCommonCause {
			continue
		}
		if declared[s.parts[0]].Static != nil {
			lowest := highestAvailability(s, declared).Q
			for _, part := range s.parts {
				keptDown[part] += s.commonShare.P * (declared[part].Static.Q - lowest)
			}
		}
		for _, f := range commonFailures(s, declared) {
			for k, part := range s.parts {
				ratio := declared[part].Modes[f.Modes[k]].Every.Mean() / f.Every.Mean()
				keptShare[partMode{part: part, mode: f.Modes[k]}] += s.commonShare.P * (1 - ratio)
			}
		}
	}
	for part, share := range common {
		p := &b.Sys.Parts[part]
		if was := p.Static; was != nil {
			p.Static = &model.Prob{P: was.P + share.P*was.Q - keptDown[part], Q: share.Q*was.Q + keptDown[part]}
		}
		p.Modes = nil
		for i, m := range declared[part].Modes {
			independent := share.Q + keptShare[partMode{part: part, mode: i}]
			if m.Starts != nil {
				independent = 1
			}
			if share.P > 0 {
				m.Every = dist.Exponential{MeanTime: m.Every.Mean() / independent}
			}
			if independent > 0 {
				p.Modes = append(p.Modes, m)
			}
		}
	}
}

// addStaticCommonCause applies the common cause s to parts that have an availability but no repair time. It adds a new
// part that takes them all down. The new part gets the common share of their lowest unavailability.
func (b *Builder) addStaticCommonCause(s shock, declared map[int]model.Part) {
	availability := highestAvailability(s, declared)
	up, down := availability.P, availability.Q
	common, independent := s.commonShare.P, s.commonShare.Q
	joint := model.NewStaticPart(s.name, model.Prob{P: up + independent*down, Q: common * down})
	joint.Kind = model.CommonCause
	joint.Pos = b.Pos(s.at.Extent())
	cause := b.parts.AddParts(&joint, 1, s.at)
	for _, part := range s.parts {
		// The Causes of a part take it down.
		b.Sys.Parts[part].Causes = append(b.Sys.Parts[part].Causes, cause.First)
	}
}

// addCommonCause adds the common cause s to the system. Every part gets a copy of each of its declared modes, which s
// triggers in all parts at once.
func (b *Builder) addCommonCause(s shock, declared map[int]model.Part) {
	joint := model.Shock{
		Name:   s.name,
		Common: true,
		Parts:  s.parts,
		Pos:    b.Pos(s.at.Extent()),
		Each:   model.Prob{P: 1}, // every event hits all the parts
		Share:  s.commonShare,
	}
	for _, f := range commonFailures(s, declared) {
		strike := model.Strike{Every: thinned(f.Every, s.commonShare)}
		for k, part := range s.parts {
			mode := declared[part].Modes[f.Modes[k]]
			mode.Every = strike.Every
			p := &b.Sys.Parts[part]
			strike.Modes = append(strike.Modes, len(p.Modes))
			p.Modes = append(p.Modes, mode)
		}
		joint.Strikes = append(joint.Strikes, strike)
	}
	b.Sys.Shocks = append(b.Sys.Shocks, joint)
}
