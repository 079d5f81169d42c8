package verdict

import (
	"strconv"

	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// RequiredAvailability writes the availability of an SLO that allows some unavailability. A percentage that a user could
// have typed keeps its digits, whatever the rounding error of allowed.
func RequiredAvailability(allowed float64) string {
	const digits = 14 // few enough to hide rounding errors
	percent := strconv.FormatFloat(100*(1-allowed), 'g', digits, 64)
	if len(percent) < digits && allowed >= quantity.Tiny {
		return percent + " %"
	}
	return quantity.ShortShare(model.ProbOf(allowed).Not())
}
