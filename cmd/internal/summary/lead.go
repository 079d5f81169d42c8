package summary

import (
	"cmp"
	"slices"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/written"
	"nines/model"
)

// A standing is the reason why a service comes before others. The lowest leads.
type standing int

const (
	markedAsEntry standing = iota
	missesSLO
	headlineMisses
	losesData // it uses a store or standby that misses a limit on data loss
	dependencyMisses
	headlineWithSLO
	headlineWithRequirement
	inHeadline
	dependency
)

// A rank is the place of a service or a requirement in a story.
type rank struct {
	standing standing
	severity float64 // the share of the error budget that is used or, without an SLO, the unavailability
}

func (a rank) compare(b rank) int {
	// Single precision keeps rounding errors from reordering equal services.
	return cmp.Or(cmp.Compare(a.standing, b.standing), cmp.Compare(float32(b.severity), float32(a.severity)))
}

// rankOf returns the rank that a requirement with the given status gives to its service. An SLO that is not decided
// counts as missed if the average downtime exceeds its budget.
func (s Story) rankOf(q *model.Requirement, status model.Status) rank {
	t := &s.System.Targets[q.Target]
	allowed, isSLO := q.ErrorBudget(t)
	used := 0.0
	if r := s.ResultOf(t.Name); r != nil && isSLO {
		used = 1 // An unknown downtime comes before every SLO that is known to be met.
		if down, known := r.Find(model.Unavailability); known {
			used = down.Value / allowed
		}
	}
	isOverBudget := used > 1 && !nearlyEqual(used, 1)
	isHeadline := slices.Contains(s.Headline, s.ServiceOf(q))
	switch {
	case isSLO && (status == model.Fail || status != model.Pass && isOverBudget):
		return rank{standing: missesSLO, severity: used}
	case status == model.Fail && isHeadline:
		return rank{standing: headlineMisses}
	case status == model.Fail:
		return rank{standing: dependencyMisses}
	case isSLO && isHeadline:
		return rank{standing: headlineWithSLO, severity: used}
	case isHeadline:
		return rank{standing: headlineWithRequirement}
	}
	return rank{standing: dependency, severity: used}
}

// serviceRanks returns the rank of each service to show.
func (s Story) serviceRanks(selected []string) map[string]rank {
	ranks := map[string]rank{}
	raise := func(name string, r rank) {
		isSelected := len(selected) == 0 || slices.Contains(selected, name)
		if old, known := ranks[name]; isSelected && (!known || r.compare(old) < 0) {
			ranks[name] = r
		}
	}
	for _, t := range judge.TargetsNamed(s.System, s.Headline) {
		r := rank{standing: inHeadline}
		if t.Entry && len(s.Headline) == 1 {
			r.standing = markedAsEntry
		}
		if result := s.ResultOf(t.Name); result != nil && len(s.Headline) > FewServices {
			down, _ := result.Find(model.Unavailability)
			r.severity = down.Value
		}
		raise(t.Name, r)
	}
	statuses := map[*model.Requirement]model.Status{}
	for _, v := range s.Verdicts {
		statuses[v.Requirement] = v.Status
	}
	for i := range s.System.Requirements {
		q := &s.System.Requirements[i]
		raise(s.ServiceOf(q), s.rankOf(q, statuses[q]))
		raise(s.System.Targets[q.Target].Name, rank{standing: dependency})
	}
	// The downtime of a database says nothing about its data, so such a miss counts for the service that users call.
	var losing []string
	for i := range s.System.Requirements {
		q := &s.System.Requirements[i]
		users := s.usersOfData(q)
		if len(users) == 0 {
			continue
		}
		raise(users[0], rank{standing: dependency})
		if statuses[q] == model.Fail {
			losing = append(losing, slices.MinFunc(users, func(a, b string) int { return ranks[a].compare(ranks[b]) }))
		}
	}
	for _, name := range losing {
		raise(name, rank{standing: losesData})
	}
	return ranks
}

// usersOfData returns the headline services that depend on the data that q protects, or else the first top-level service
// that does. There are none if q is not about data.
func (s Story) usersOfData(q *model.Requirement) []string {
	if !q.IsAboutLoss() && !q.Measure.OfData() {
		return nil
	}
	sys := judge.AsWritten(s.System)
	store := s.ServiceOf(q)
	views := lists.Filter(sys.Targets, func(t model.Target) bool { return t.Name == store || judge.ViewOf(sys, t) == store })
	needsIt := func(t model.Target) bool {
		below := sys.Below(t.Node)
		return slices.ContainsFunc(views, func(view model.Target) bool { return below[view.Node] })
	}
	if users := lists.Filter(judge.TargetsNamed(sys, s.Headline), needsIt); users != nil {
		return judge.NamesOf(users)
	}
	top := judge.TopLevel(sys, judge.Foreground(sys, judge.WithoutCalledStores(sys, judge.HeadlineCandidates(sys))))
	users := lists.Filter(top, needsIt)
	return judge.NamesOf(users[:min(1, len(users))])
}

// Contenders returns the targets whose downtime decides which service leads. It returns nil if no downtime does.
func Contenders(sys *model.System, selected []string) []string {
	headline := judge.Choose(sys, selected)
	targets := judge.TargetsNamed(sys, headline)
	if len(targets) == 1 && (len(selected) > 0 || targets[0].Entry) {
		return nil
	}
	var names []string
	for _, q := range sys.Requirements {
		name := sys.Targets[q.Target].Name
		if judge.IsSLO(sys, &q) && (len(selected) == 0 || slices.Contains(selected, name)) {
			names = append(names, name)
		}
	}
	if len(headline) > FewServices && len(judge.WithRequirements(sys, targets)) == 0 {
		names = append(names, headline...)
	}
	names = lists.Unique(names)
	if len(headline) == 1 && slices.Equal(names, headline) {
		return nil
	}
	return names
}

// areAlternatives reports whether the headline services are alternative designs. They are taken for the parts of one
// design if one is public, if two depend on the same service, or if the model has an `slo` statement.
func areAlternatives(sys *model.System, headline []model.Target) bool {
	isPublic := func(t model.Target) bool { return t.Public || t.Entry }
	isSLOStatement := func(q model.Requirement) bool { return written.RequirementOf(q.Text).IsSLO }
	return !slices.ContainsFunc(headline, isPublic) && !shareService(judge.AsWritten(sys), headline) &&
		!slices.ContainsFunc(sys.Requirements, isSLOStatement)
}

// shareService reports whether two of the targets depend on the same service.
func shareService(sys *model.System, targets []model.Target) bool {
	needed := make([]bool, len(sys.Targets))
	for _, t := range targets {
		below := sys.Below(t.Node)
		for i := range sys.Targets {
			if other := &sys.Targets[i]; other.Kind != model.ServiceTarget || !below[other.Node] {
				continue
			}
			if needed[i] {
				return true
			}
			needed[i] = true
		}
	}
	return false
}
