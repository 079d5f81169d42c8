package summary

import (
	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/written"
	"nines/model"
)

// RequirementText returns the text of a requirement without the keyword `require`, and with the target's full name as
// its subject. The subject as written is not the full name in a copy of a service or in an imported file.
func RequirementText(text, target string) string {
	owner := model.ParseName(target).Owner() // without a suffix such as " over 5m", which the text has already
	return written.RequirementOf(text).About(owner)
}

// ExampleRequirement returns a requirement on the headline measure of the first headline service, or "" if there is none.
func ExampleRequirement(sys *model.System) string {
	headline := judge.TargetsNamed(sys, judge.Choose(sys, nil))
	if len(headline) == 0 {
		return ""
	}
	if f := judge.FactsOf(sys, headline[0]); f.Unrepaired != nil && !f.Repaired {
		return "require " + headline[0].Name + ".reliability >= 99%"
	}
	return "require " + headline[0].Name + ".availability >= 99.9%"
}
