package operations

import (
	"fmt"
	"slices"
	"strings"

	"nines/dsl/internal/eval"
	"nines/dsl/internal/inspect"
	"nines/dsl/internal/lower"
	"nines/dsl/syntax"
	"nines/model"
	"nines/model/dist"
)

// A shock holds a statement that makes parts fail together, which is either a `shock` or a `common cause`. The Builder
// reads all these statements before ApplyShocks changes any part.
type shock struct {
	at            syntax.Node
	isCommonCause bool // it is a common cause
	name          string
	parts         []int

	commonShare model.Prob // for a common cause: the share of the failures of its parts that are common (beta)

	// For a shock.
	hitChance model.Prob // the probability that one shock hits a given part
	every     dist.Law   // the time between shocks
	repair    dist.Law   // the repair time after a shock; nil if there is none
}

// hasEffect reports whether s can make any part fail.
func (s shock) hasEffect() bool {
	if s.isCommonCause {
		return s.commonShare.P != 0
	}
	return s.hitChance.P != 0
}

// distinctParts returns the parts that refs name, in order and without duplicates.
func (b *Builder) distinctParts(refs []*syntax.Ref) []int {
	if refs == nil {
		b.FailWithoutMessage() // the parser has reported the missing list
	}
	// b.inList marks the parts that are already in the result. It is reused between calls, so it is cleared below.
	if more := len(b.Sys.Parts) - len(b.inList); more > 0 {
		b.inList = append(b.inList, make([]bool, more)...)
	}
	var parts []int
	for _, ref := range refs {
		for _, part := range b.nodes.PartsOf(ref) {
			if !b.inList[part] {
				parts = append(parts, part)
			}
			b.inList[part] = true
		}
	}
	for _, part := range parts {
		b.inList[part] = false
	}
	return parts
}

// listText joins the first four references with commas, and counts the rest.
func listText(refs []*syntax.Ref) string {
	const most = 4
	var names []string
	for _, ref := range refs {
		names = append(names, inspect.RefText(ref))
	}
	if more := len(names) - most; more > 0 {
		names = append(names[:most], fmt.Sprintf("%d more", more))
	}
	return strings.Join(names, ", ")
}

// ReadShock checks a `shock`, an event that takes down several parts at once, and adds it to b.shocks. It reports an
// error if one of the parts is static, that is, has an availability but no repair time.
func (b *Builder) ReadShock(s *syntax.Shock) {
	errorsBefore := b.ErrorCount()
	t := shock{
		at:        s,
		name:      listText(s.Hits),
		parts:     b.distinctParts(s.Hits),
		hitChance: model.Prob{P: 1},
		every:     b.parts.TimeToFailure(s.Every, s.At),
		repair:    b.EvalTime(s.Repair, "`repair`", eval.NonZero),
	}
	if s.Each != nil {
		t.hitChance = b.EvalProbability(s.Each, "`each`")
	}
	if b.ErrorCount() > errorsBefore {
		return
	}
	if !b.parts.EnsureRepairTimes(t.parts, "E066", b.Pos(s.Span), "To add a `shock`") {
		return
	}
	for _, part := range t.parts {
		lower.DropPerfectAvailability(&b.Sys.Parts[part])
	}
	b.shocks = append(b.shocks, t)
}

// ApplyShocks adds all common causes and shocks in b.shocks to the system, and changes the failure modes of their parts
// to match. A common cause replaces a share of each part's independent failures. A shock adds new failures. It changes
// nothing if commonShares reports an error.
func (b *Builder) ApplyShocks() {
	common, ok := b.commonShares()
	if !ok {
		return
	}
	for slices.ContainsFunc(b.shocks, func(s shock) bool { return s.isCommonCause && b.shareAssumedRepair(s.parts) }) {
		// A later statement may have given a repair time to a part of an earlier common cause.
	}
	original := make(map[int]model.Part, len(common))
	for part := range common {
		original[part] = b.Sys.Parts[part]
	}
	b.keepIndependentFailures(common, original)
	for _, s := range b.shocks {
		if !s.hasEffect() {
			continue
		}
		switch {
		case !s.isCommonCause:
			b.addShock(s)
		case original[s.parts[0]].Static != nil:
			b.addStaticCommonCause(s, original)
		default:
			b.addCommonCause(s, original)
		}
	}
	// The modes have changed, so rebuild the state machines.
	for part := range common {
		if p := &b.Sys.Parts[part]; p.Static == nil {
			p.Automaton = model.NewAutomaton(p.Modes)
		}
	}
}

// commonShares returns, for each part in b.shocks, the share of its failures that have a common cause. That is the sum
// over its `common cause` statements, or 0 if it has none. If a sum exceeds 100%, it reports an error and returns
// false.
func (b *Builder) commonShares() (map[int]model.Prob, bool) {
	common := map[int]model.Prob{}
	for _, s := range b.shocks {
		for _, part := range s.parts {
			share, seenBefore := common[part]
			switch {
			case s.isCommonCause && seenBefore: // the shares of several common causes add up
				share = model.Prob{P: share.P + s.commonShare.P, Q: share.Q - s.commonShare.P}
			case s.isCommonCause:
				share = s.commonShare
			case !seenBefore:
				share = model.Prob{Q: 1} // 0%, because a shock replaces none of the part's own failures
			}
			if share.P > 1 {
				b.Report("E083", s.at.Extent(),
					"The common causes of `%s` add up to more than 100%% of its failures.", b.Sys.Parts[part].Name).
					Help("Lower their percentages so that the sum is at most 100%%.")
				return nil, false
			}
			common[part] = share
		}
	}
	return common, true
}

// addShock adds the `shock` statement s to the system, and gives each of its parts a failure mode that s triggers.
func (b *Builder) addShock(s shock) {
	at := b.Pos(s.at.Extent())
	mode := model.Mode{
		Kind:   model.FailStop,
		Every:  thinned(s.every, s.hitChance),
		Repair: s.repair,
		Loses:  model.ProbOf(0),
		Pos:    at,
	}
	// A strike is the stream of events that triggers one mode in each part.
	strike := model.Strike{Every: s.every, Modes: b.addModeToAll(s.parts, mode)}
	b.Sys.Shocks = append(b.Sys.Shocks, model.Shock{
		Name:    s.name,
		Parts:   s.parts,
		Pos:     at,
		Each:    s.hitChance,
		Repair:  s.repair,
		Strikes: []model.Strike{strike},
	})
}

// thinned returns the time between events if only a share of them is kept. For example, keeping 10% of daily events
// gives a mean of 10 days. The result is exponential, even if the original time is not.
func thinned(every dist.Law, share model.Prob) dist.Law {
	return dist.Exponential{MeanTime: every.Mean() / share.P}
}

// addModeToAll appends mode to the failure modes of each of parts, and returns the index that it has in each.
func (b *Builder) addModeToAll(parts []int, mode model.Mode) []int {
	var indexes []int
	for _, part := range parts {
		p := &b.Sys.Parts[part]
		indexes = append(indexes, len(p.Modes))
		p.Modes = append(p.Modes, mode)
	}
	return indexes
}
