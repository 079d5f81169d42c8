package summary

import (
	"math"

	"nines/model"
)

// HasPrice reports whether the cost of a step is its price. A scenario that adds no running cost still takes effort.
func HasPrice(s model.Step) bool {
	return !math.IsNaN(s.Cost) && (s.Cost != 0 || s.Change != model.Adopt)
}

// IsPurchase reports whether a change costs money every month, whether or not the model gives the price.
func IsPurchase(c model.Change) bool {
	return c.Adds() || c == model.Capacity || c == model.AddSite || c == model.AllHours
}
