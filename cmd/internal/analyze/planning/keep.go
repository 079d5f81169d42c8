package planning

import (
	"nines/cmd/internal/analyze"
	"nines/cmd/internal/words/failure"
	"nines/cmd/internal/words/lists"
)

// KeptIn returns those names for Options.Keep that fit the model of a.
func KeptIn(a *analyze.Analyzer, keep []string) []string {
	return lists.Filter(keep, func(name string) bool { return checkKeep(a, []string{name}) == nil })
}

// CheckKeepAmong returns an error, with a suggestion, for the first name in keep that fits none of the designs.
func CheckKeepAmong(keep []string, designs ...*analyze.Analyzer) error {
	if len(designs) == 1 {
		return checkKeep(designs[0], keep)
	}
	for _, name := range keep {
		var fitting, known []string
		for _, a := range designs {
			fitting = append(fitting, KeptIn(a, []string{name})...)
			known = append(known, keepableNames(a)...)
		}
		if fitting == nil {
			return failure.Invalid(failure.DidYouMean(name, lists.Unique(lists.WithoutEmpty(known...))),
				"`--keep %s` does not name a component, service or scenario of any design.", name)
		}
	}
	return nil
}
