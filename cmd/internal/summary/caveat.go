package summary

import (
	"slices"
	"strings"

	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// A Caveat is the doubt that every output shows beside its headline. The zero Caveat means that there is none.
type Caveat struct {
	Label       string             // "may be optimistic"
	Diagnostics []model.Diagnostic // the reasons
}

// CaveatOf returns the doubt that some diagnostics cast on the results of the services. Independent failures are a reason
// only if a service has more than nine nines, because the note may be about a dependency whose downtime is negligible.
func CaveatOf(diagnostics []model.Diagnostic, services ...Service) Caveat {
	return caveatOf(diagnostics, slices.ContainsFunc(services, func(s Service) bool {
		known := s.asPrinted(quantity.Brief)
		return ExceedsNineNines(&known.Result)
	}))
}

// CaveatIn is CaveatOf for the service of s.
func (s *Summary) CaveatIn(diagnostics []model.Diagnostic) Caveat {
	return caveatOf(diagnostics, s.manyNines)
}

func caveatOf(diagnostics []model.Diagnostic, manyNines bool) Caveat {
	if found := lists.Filter(diagnostics, isDisagreement); found != nil {
		return Caveat{Label: "may be wrong", Diagnostics: found}
	}
	codes := Optimistic(diagnostics)
	found := lists.Filter(diagnostics, func(d model.Diagnostic) bool {
		return slices.Contains(codes, d.Code) && (manyNines || d.Code != IndependenceCode)
	})
	if found == nil {
		return Caveat{}
	}
	return Caveat{Label: "may be optimistic", Diagnostics: found}
}

// isDisagreement reports whether d says that a fitted model does not reproduce its data.
func isDisagreement(d model.Diagnostic) bool { return d.Code == "W195" }

// Phrase returns a text such as "may be optimistic: see N232", or "".
func (c Caveat) Phrase() string {
	var reasons []string
	for _, d := range c.Diagnostics {
		if d.Code == IndependenceCode {
			reasons = append(reasons, "assumes independent failures")
		} else {
			reasons = append(reasons, "see "+d.Code)
		}
	}
	if reasons == nil {
		return ""
	}
	return c.Label + ": " + strings.Join(lists.Unique(reasons), ", ")
}

// Sentence returns the Phrase as a sentence, or "".
func (c Caveat) Sentence() string {
	if c.Diagnostics == nil {
		return ""
	}
	return UpperFirst(c.Phrase()) + "."
}
