package analyze

import (
	"slices"

	"nines/model"
)

// removeRelief removes the causes with a negative share from a result. A failure can help, as when a caller stops
// sending load or a larger or faster spare takes over, but it is then no cause of downtime. The other causes shrink in
// proportion, so that they still add up to the downtime.
func removeRelief(r *model.Result) {
	helps := func(c model.Cost) bool { return c.Share < 0 }
	if !slices.ContainsFunc(r.Budget, helps) {
		return
	}
	var total, harm float64
	for _, c := range r.Budget {
		total += c.Share
		harm += max(0, c.Share)
	}
	r.Budget = slices.DeleteFunc(slices.Clone(r.Budget), helps)
	for i := range r.Budget {
		c := &r.Budget[i]
		for _, amount := range []*float64{&c.Share, &c.Down, &c.Low, &c.High} {
			*amount *= total / harm
		}
	}
}
