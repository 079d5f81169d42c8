package plots

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/summary"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// A section holds the outcomes of one service, in the designs that have it.
type section struct {
	label    string
	outcomes []outcome
	isMain   bool

	hasSubstitute bool // a design lacks the service, and shows another one
}

func (s section) name() string { return s.outcomes[0].target.Name }

// labelSections labels each section, and merges those of the copies of a service if their outcomes are alike.
func labelSections(sections []section, names *summary.Names) []section {
	isAlike := func(a, b outcome) bool {
		return a.design == b.design && a.slo == b.slo && a.status == b.status && overlap(dotOf(a.down), dotOf(b.down))
	}
	var labeled []section
	for _, copies := range lists.Group(sections, func(s section) string { return model.Unindexed(s.name()) }) {
		firstAlike := func(s section) int {
			return slices.IndexFunc(copies, func(other section) bool {
				return s.isMain == other.isMain && slices.EqualFunc(s.outcomes, other.outcomes, isAlike)
			})
		}
		for _, alike := range lists.Group(copies, firstAlike) {
			if first := alike[0]; len(alike) > 1 && len(alike) == len(copies) && names.BareTitle(first.name()) != "" {
				first.label = fmt.Sprintf("%s (each of %d)", names.Label(model.Unindexed(first.name())), len(alike))
				labeled = append(labeled, first)
				continue
			}
			var members []string
			for _, s := range alike {
				members = append(members, s.name())
			}
			if joint := model.JointName(members); joint != "" {
				members = []string{joint}
			}
			for i, name := range members {
				alike[i].label = names.Label(name)
				labeled = append(labeled, alike[i])
			}
		}
	}
	return labeled
}

func labelsOf(sections []section) string {
	var labels []string
	for _, s := range sections {
		labels = append(labels, s.label)
	}
	return lists.And(lists.Few(lists.Unique(labels), maxNames))
}

// change returns the yearly downtime of o minus that of the first outcome, and whether its sign is known.
func (s section) change(o outcome) (change model.Value, isClear bool) {
	base := s.outcomes[0].downtime
	if o.change != nil {
		change = *o.change
	} else {
		c := judge.Compare(base, o.downtime, nil)
		change = exactTime(c.Value)
		if base.Method != model.Exact || o.downtime.Method != model.Exact {
			change.Method = model.Approximate
			change.Bounded = c.Low < c.High
			change.Low, change.High = c.Low, c.High
		}
	}
	mayBeZero := change.Bounded && change.Low <= 0 && change.High >= 0
	return change, !mayBeZero && math.Abs(change.Value) > judge.Rounding*base.Value
}

func (s section) varies() bool {
	return s.redefinition() != "" || slices.ContainsFunc(s.outcomes, s.differs)
}

// redefinition returns a setting that gives the downtime different meanings in the designs, or "".
func (s section) redefinition() (setting string) {
	for _, o := range s.outcomes {
		setting = cmp.Or(setting, s.redefinitionIn(o))
	}
	return setting
}

// redefinitionIn returns the setting that keeps the downtime of o from being compared with the first, or "".
func (s section) redefinitionIn(o outcome) string {
	scope := func(o outcome) judge.Scope { return judge.Scope{System: o.system, Target: &o.target} }
	return judge.Redefinition(model.Downtime, scope(s.outcomes[0]), scope(o))
}

// differs reports whether the change of o is clear.
func (s section) differs(o outcome) bool {
	_, isClear := s.change(o)
	return isClear
}

// sizeOf returns the absolute value of a change. An imprecise one gets a mark instead of its range.
func sizeOf(change model.Value) model.Value {
	if change.Value < 0 {
		change.Value = -change.Value
		change.Low, change.High = -change.High, -change.Low
	}
	if isRough(change) {
		return roughTime(change.Value)
	}
	return change
}

// changeText returns a text such as "7.88 h less".
func (s section) changeText(o outcome) string {
	switch change, isClear := s.change(o); {
	case o.design == s.outcomes[0].design:
		return ""
	case s.redefinitionIn(o) != "":
		return "not comparable"
	case !isClear && change.Method == model.Exact:
		return "no change"
	case !isClear && s.differsAsPrinted(o):
		return "ranges overlap"
	case !isClear:
		return "no change beyond the error"
	case change.Value < 0:
		return timeText(sizeOf(change)) + " less"
	default:
		return timeText(sizeOf(change)) + " more"
	}
}

func byDowntime(a, b outcome) int { return cmp.Compare(a.downtime.Value, b.downtime.Value) }

// best returns the outcome with the least downtime and those that cannot be told from it, the fewest misses first.
func (s section) best() []outcome {
	sorted := slices.SortedStableFunc(slices.Values(s.outcomes), byDowntime)
	least, beatsFirst := s.change(sorted[0])
	tied := lists.Filter(sorted, func(o outcome) bool {
		change, isClear := s.change(o)
		if !beatsFirst {
			return !isClear
		}
		const negligible = 0.005 // of the downtime; it hardly shows in three digits
		isClose := o.downtime.Value <= (1+negligible)*sorted[0].downtime.Value
		return isClear && change.Value*least.Value > 0 && (isClose || overlap(dotOf(change), dotOf(least)))
	})
	if beatsFirst {
		slices.SortStableFunc(tied, func(a, b outcome) int { return cmp.Compare(a.misses, b.misses) })
	}
	return tied
}

// finding says which design is best, and by how much. The section must vary.
func (s section) finding(namesService bool) string {
	if setting := s.redefinition(); setting != "" {
		return "The options cannot be ranked by the downtime of " + s.label + ", because they differ in " + inQuotes(setting) + "."
	}
	best := s.best()
	winner, rival := best[0], s.outcomes[0]
	change, beatsFirst := s.change(winner)
	if !beatsFirst {
		winner = s.outcomes[0]
		rival = slices.MinFunc(lists.Filter(s.outcomes, s.differs), byDowntime)
		change, _ = s.change(rival)
	}
	amount := timeText(sizeOf(change))
	isKnown := !summary.HasUnknownDowntime(winner.result) && !summary.HasUnknownDowntime(rival.result)
	if share := math.Abs(change.Value) / rival.downtime.Value; isKnown && share >= 0.01 && share < 0.995 {
		amount += " (" + summary.WholePercent(share) + ")"
	}
	rank := "is the most available"
	switch {
	case len(s.outcomes) == 2 && (winner.misses > 0 || winner.status == model.Undecided):
		rank = "is more available"
	case len(s.outcomes) == 2:
		rank = "is better"
	case len(best) == 2:
		other := best[0]
		if other.design == winner.design {
			other = best[1]
		}
		rank = "ties with " + inQuotes(other.design) + " as the most available"
	case len(best) > 2:
		rank = "is among the most available"
	}
	if namesService && !s.hasSubstitute {
		rank += " for " + s.label
	}
	text := fmt.Sprintf("%s %s, with %s less downtime per year than %s", inQuotes(winner.design), rank, amount, inQuotes(rival.design))
	switch {
	case winner.misses > 0 && winner.tally != "":
	case winner.status == "":
		return text + "."
	case winner.status == model.Pass:
		return text + ", and meets the " + winner.goal + "."
	}
	if winner.tally != "" {
		return text + ", but " + winner.tally + " requirements."
	}
	return text + ", but " + summary.StatusVerb(winner.status) + " the " + winner.goal + "."
}

// differsAsPrinted reports whether the downtime of o clearly differs from the first, if missing repair times are the usual ones.
func (s section) differsAsPrinted(o outcome) bool {
	base := s.outcomes[0].downtime
	return cmp.Or(base.Usual, o.downtime.Usual) != nil && judge.Compare(base.AsPrinted(), o.downtime.AsPrinted(), nil).Trend.Moved()
}

// tieFinding returns the finding on a service that does not vary.
func (s section) tieFinding() string {
	first := s.outcomes[0]
	if len(s.outcomes) == 1 {
		return "With " + inQuotes(first.design) + ", " + s.label + " " + first.available() + "."
	}
	if slices.ContainsFunc(s.outcomes, s.differsAsPrinted) {
		return summary.RangesOverlap
	}
	return "No option makes a measurable difference to the total downtime of " + s.label + "."
}
