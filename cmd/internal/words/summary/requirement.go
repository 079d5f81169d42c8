package summary

import (
	"slices"

	"nines/cmd/internal/words/written"
	"nines/model"
)

// RequirementText returns the text of a requirement without the keyword `require`, and with the target's full name as
// its subject. The subject as written is not the full name in a copy of a service or in an imported file.
func RequirementText(text, target string) string {
	owner := model.ParseName(target).Owner() // without a suffix such as " over 5m", which the text has already
	return written.RequirementOf(text).About(owner)
}

// IsSLO reports whether q limits the availability or the downtime, on average or in a share of windows.
func IsSLO(sys *model.System, q *model.Requirement) bool {
	_, isSLO := q.ErrorBudget(&sys.Targets[q.Target])
	return isSLO
}

// appliesTo reports whether q is a requirement on the named service or on one of its views.
func appliesTo(sys *model.System, q *model.Requirement, service string) bool {
	t := sys.Targets[q.Target]
	return t.Name == service || ViewOf(sys, t) == service
}

func hasSLO(sys *model.System, service string) bool {
	return slices.ContainsFunc(sys.Requirements, func(q model.Requirement) bool {
		return IsSLO(sys, &q) && appliesTo(sys, &q, service)
	})
}

// ExampleRequirement returns a requirement on the headline measure of the first headline service, or "" if there is none.
func ExampleRequirement(sys *model.System) string {
	headline := targetsNamed(sys, Choose(sys, nil))
	if len(headline) == 0 {
		return ""
	}
	if f := FactsOf(sys, headline[0]); f.Unrepaired != nil && !f.Repaired {
		return "require " + headline[0].Name + ".reliability >= 99%"
	}
	return "require " + headline[0].Name + ".availability >= 99.9%"
}
