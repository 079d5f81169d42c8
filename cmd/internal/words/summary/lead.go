package summary

import (
	"cmp"
	"slices"
	"strings"

	"nines/cmd/internal/words/lists"
	"nines/model"
)

// Lead returns the name of the service that every output starts with, or "" if the model has none. The first of these
// rules that applies decides:
//  1. The user has selected one service, or has marked one as the entry of an imported model.
//  2. An SLO is missed. The service that uses the largest share of its error budget leads.
//  3. A headline service has an SLO. The service that is closest to missing it leads.
//  4. A headline service has another requirement. The first such service leads.
//  5. The first headline service leads or, if there are many, the least available.
//
// An SLO that verdicts does not decide counts as missed if the average downtime in results exceeds its budget.
// [Contenders] names the results that Lead needs.
func Lead(sys *model.System, selected []string, results []model.Result, verdicts []model.Verdict) string {
	headline := targetsNamed(sys, Choose(sys, selected))
	if len(headline) == 0 {
		return ""
	}
	lead := headline[0].Name
	if isUsersChoice(headline, selected) {
		return lead
	}
	if name := worstSLO(sys, selected, results, verdicts); name != "" {
		return name
	}
	if required := withRequirements(sys, headline); len(required) > 0 {
		return required[0].Name
	}
	if names := namesOf(headline); len(names) > FewServices {
		worst := 0.0
		for _, r := range results {
			down, _ := r.Find(model.Unavailability)
			if slices.Contains(names, r.Target.Name) && down.Value > worst && !nearlyEqual(down.Value, worst) {
				lead = r.Target.Name
				worst = down.Value
			}
		}
	}
	return lead
}

// First returns the service that leads while no result is known.
func First(sys *model.System, selected []string) string { return Lead(sys, selected, nil, nil) }

// isUsersChoice reports whether the headline is a single service that the user has named.
func isUsersChoice(headline []model.Target, selected []string) bool {
	return len(headline) == 1 && (len(selected) > 0 || headline[0].Entry)
}

// Contenders returns the targets whose results decide which service leads, if the user has selected none. It returns
// nil if the model alone decides.
func Contenders(sys *model.System) []string {
	headline := Choose(sys, nil)
	var names []string
	for _, q := range sys.Requirements {
		t := &sys.Targets[q.Target]
		if _, isSLO := q.ErrorBudget(t); isSLO {
			names = append(names, t.Name)
		}
	}
	targets := targetsNamed(sys, headline)
	if len(headline) > FewServices && len(withRequirements(sys, targets)) == 0 {
		names = append(names, headline...)
	}
	names = lists.Unique(names)
	if isUsersChoice(targets, nil) || slices.Equal(names, []string{First(sys, nil)}) {
		return nil
	}
	return names
}

// Compares reports whether an output starts with a table of the headline services instead of the lead. It does if the
// user has selected several, or if they are alternative designs. They are taken for the parts of one design if one is
// public, if two depend on the same service, if the model has an `slo` statement, or if an SLO is missed.
func Compares(sys *model.System, selected []string, verdicts []model.Verdict) bool {
	headline := targetsNamed(sys, Choose(sys, selected))
	if len(headline) < 2 || len(selected) > 0 {
		return len(headline) > 1
	}
	isPublic := func(t model.Target) bool { return t.Public || t.Entry }
	isSLOStatement := func(q model.Requirement) bool { return strings.HasPrefix(q.Text, "slo ") }
	missesSLO := func(v model.Verdict) bool {
		_, isSLO := v.Requirement.ErrorBudget(&sys.Targets[v.Requirement.Target])
		return isSLO && v.Status == model.Fail
	}
	return !slices.ContainsFunc(headline, isPublic) && !shareService(sys, headline) &&
		!slices.ContainsFunc(sys.Requirements, isSLOStatement) && !slices.ContainsFunc(verdicts, missesSLO)
}

// shareService reports whether two of the targets depend on the same service.
func shareService(sys *model.System, targets []model.Target) bool {
	needed := make([]bool, len(sys.Targets))
	for _, t := range targets {
		below := sys.Below(t.Node)
		for i := range sys.Targets {
			if other := &sys.Targets[i]; other.Kind != "service" || !below[other.Node] {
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

// worstSLO applies the rules 2 and 3 of Lead. It returns "" if neither applies.
func worstSLO(sys *model.System, selected []string, results []model.Result, verdicts []model.Verdict) string {
	statuses := map[*model.Requirement]model.Status{}
	for _, v := range verdicts {
		statuses[v.Requirement] = v.Status
	}
	type candidate struct {
		name string
		used float64 // of the error budget
	}
	var missed, others []candidate
	headline := Choose(sys, selected)
	for i := range sys.Requirements {
		q := &sys.Requirements[i]
		t := sys.Targets[q.Target]
		allowed, isSLO := q.ErrorBudget(&t)
		k := slices.IndexFunc(results, func(r model.Result) bool { return r.Target.Name == t.Name })
		if !isSLO || k < 0 {
			continue
		}
		down, known := results[k].Find(model.Unavailability)
		c := candidate{name: t.Name, used: down.Value / allowed}
		if !known { // It comes before every SLO that is known to be met.
			c.used = 1
		}
		if len(selected) == 0 {
			c.name = cmp.Or(ViewOf(sys, t), t.Name)
		}
		isOverBudget := c.used > 1 && !nearlyEqual(c.used, 1)
		switch {
		case statuses[q] == model.Fail || statuses[q] != model.Pass && isOverBudget:
			missed = append(missed, c)
		case slices.Contains(headline, c.name):
			others = append(others, c)
		}
	}
	for _, list := range [][]candidate{missed, others} {
		if len(list) > 0 {
			return slices.MaxFunc(list, func(a, b candidate) int { return cmp.Compare(a.used, b.used) }).name
		}
	}
	return ""
}
