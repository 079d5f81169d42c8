package summary

import (
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// IsSinglePoint reports whether an event that makes requests fail by itself is a single point of failure. It is if the
// requests keep failing until it is repaired. An interruption that ends with detection or a failover does not count.
func IsSinglePoint(e model.Event) bool {
	isFailover := e.Cause == model.TakeoverCause || e.Cause == model.ReducedServiceCause
	return !isFailover && e.How != model.Lost.String() && e.Subject() == e.Name
}

// PossibleSingles returns the events of x that make requests fail by themselves, except those that never occur.
func PossibleSingles(x *model.Explanation) []model.Single {
	return lists.Filter(x.Singles, func(s model.Single) bool { return s.Probability != 0 || s.Outages > 0 })
}

// SinglePoints returns the single points of failure in x.
func SinglePoints(x *model.Explanation) []model.Single {
	return lists.Filter(PossibleSingles(x), func(s model.Single) bool { return IsSinglePoint(s.Event) })
}

// CountSinglePoints returns how many of the causes in x are due to a single point of failure, and the largest share of
// the requests that one of these makes fail.
func CountSinglePoints(x *model.Explanation, causes ...model.Cost) (count int, failing float64) {
	type key struct{ name, cause string }
	impacts := map[key]float64{}
	for _, s := range SinglePoints(x) {
		k := key{name: s.Name, cause: s.Cause}
		impacts[k] = max(impacts[k], s.Failing)
	}
	for _, c := range causes {
		impact, isSingle := impacts[key{name: c.Subject(), cause: c.Cause}]
		easesWithDetection := c.Subject() != c.Name && impact < 1-model.UpTolerance
		if isSingle && !easesWithDetection {
			count++
			failing = max(failing, impact)
		}
	}
	return count, failing
}
