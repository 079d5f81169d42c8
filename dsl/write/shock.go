package write

import (
	"reflect"
	"slices"
	"strconv"

	"nines/dsl/syntax"
	"nines/model"
	"nines/model/dist"
)

// This file writes the `shock` and `common cause` statements. Loading a model merges them into the failures of the
// affected components, so the writer must first separate them again.

// withoutShocks returns s with the failures of each part restored to what they were before shocks and common causes
// were applied. It is the inverse of ApplyShocks in the compiler, and does not modify s.
func withoutShocks(s *model.System) *model.System {
	isCommonCause := func(p model.Part) bool { return p.Kind == model.CommonCause }
	if len(s.Shocks) == 0 && !slices.ContainsFunc(s.Parts, isCommonCause) {
		return s
	}
	restored := *s
	restored.Parts = slices.Clone(s.Parts)
	for i := range restored.Parts {
		restored.Parts[i].Static = staticWithCommonCauses(s, i)
		restored.Parts[i].Modes = modesBeforeShocks(s, i)
	}
	return &restored
}

// staticWithCommonCauses returns the declared availability of a part, or nil if the part has failure rates instead.
// Loading the model moved some of the part's unavailability to its common causes, which are separate parts. This
// function adds that unavailability back.
func staticWithCommonCauses(s *model.System, part int) *model.Prob {
	p := &s.Parts[part]
	moved := 0.0
	for _, cause := range p.Causes {
		if s.Parts[cause].Kind == model.CommonCause {
			moved += s.Parts[cause].Static.Q
		}
	}
	if moved > 0 {
		q := roundTo15Digits(p.Static.Q + moved)
		return &model.Prob{P: 1 - q, Q: q}
	}
	return p.Static
}

// modesBeforeShocks returns the declared failure modes of a part.
//
// Loading a shock or common cause adds one mode to the part for each of its strikes (see [model.Strike]). A shock
// changes nothing else, so it is enough to leave out the added modes. A common cause has taken their rates from the
// declared modes, which get them back.
func modesBeforeShocks(s *model.System, part int) (declared []model.Mode) {
	type use struct{ shock, mode int }
	restored := map[use]bool{} // a common cause has taken from each mode once
	for index, m := range s.Parts[part].Modes {
		shock := s.ShockOf(part, index)
		if shock != model.None && !s.Shocks[shock].Common {
			continue
		}
		origin := len(declared)
		for i, other := range declared {
			other.Every = m.Every
			if shock != model.None && !restored[use{shock: shock, mode: i}] && reflect.DeepEqual(other, m) {
				origin = i
				break
			}
		}
		restored[use{shock: shock, mode: origin}] = true
		if origin == len(declared) {
			declared = append(declared, m)
		} else {
			declared[origin].Every = dist.Exponential{MeanTime: 1 / (1/declared[origin].Every.Mean() + 1/m.Every.Mean())}
		}
	}
	for u := range restored {
		if u.shock != model.None {
			declared[u.mode].Every = dist.Exponential{MeanTime: roundTo15Digits(declared[u.mode].Every.Mean())}
		}
	}
	return declared
}

// roundTo15Digits rounds x to 15 significant digits, which removes floating-point noise.
func roundTo15Digits(x float64) float64 {
	y, _ := strconv.ParseFloat(strconv.FormatFloat(x, 'g', 15, 64), 64)
	return y
}

// shockStatements returns the `common cause` and `shock` statements of the system. The common causes among parts that
// have only an availability come first, followed by one statement for each element of w.system.Shocks.
func (w *writer) shockStatements() []syntax.Statement {
	var list []syntax.Statement
	for i := range w.system.Parts {
		if w.system.Parts[i].Kind == model.CommonCause {
			list = append(list, w.staticCommonCause(i))
		}
	}
	for _, s := range w.system.Shocks {
		refs := w.partRefs(s.Parts)
		if s.Common { // a common cause among parts with failure rates is stored as a shock
			list = append(list, &syntax.CommonCause{Share: probability(s.Share), Among: refs})
		} else {
			list = append(list, &syntax.Shock{
				Hits:   refs,
				Each:   probability(s.Each),
				Every:  w.timeExpr(s.Strikes[0].Every, s.Pos, s.Name),
				Repair: w.timeExpr(s.Repair, s.Pos, s.Name),
			})
		}
	}
	return list
}

// staticCommonCause returns the statement for a common cause among parts that have only an availability. The system
// stores such a cause as a part of its own, whose index is cause.
func (w *writer) staticCommonCause(cause int) *syntax.CommonCause {
	parts := w.system.Parts
	var affected []int
	lowest := 1.0
	for i := range parts {
		if slices.Contains(parts[i].Causes, cause) {
			affected = append(affected, i)
			lowest = min(lowest, parts[i].Static.Q)
		}
	}
	// The cause's unavailability (Q) is share times the lowest declared unavailability of an affected part.
	share := roundTo15Digits(parts[cause].Static.Q / lowest)
	return &syntax.CommonCause{Share: probability(model.ProbOf(share)), Among: w.partRefs(affected)}
}
