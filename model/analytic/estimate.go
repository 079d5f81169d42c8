package analytic

import (
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/cells"
)

const estimated = "estimated: what interacts in time is worked out in parts"

// loosen says of what begins at the start that it is estimated, if cells have images of what they share.
func (r *report) loosen(d *cells.Division) {
	if !d.Images {
		return
	}
	by := max(rateOff, d.Clusters)
	for i := range r.Values {
		v := &r.Values[i]
		if !slices.Contains(sinceStart[:], v.Measure) {
			continue
		}
		if !v.Bounded {
			v.Low, v.High, v.Complement.Low, v.Complement.High = v.Value, v.Value, v.Complement.Value, v.Complement.Value
		}
		v.Method, v.Bounded, v.Estimated, v.Note = model.Approximate, true, true, estimated
		switch c := &v.Complement; v.Measure {
		case model.MTTF:
			v.Low, v.High = v.Low*(1-by), v.High*(1+by)
		case model.Reliability: // as if outages began so much more often, or more seldom
			v.Low, v.High = math.Pow(v.Low, 1+by), math.Pow(v.High, 1-by)
			c.Low, c.High = -math.Expm1((1-by)*math.Log1p(-c.Low)), -math.Expm1((1+by)*math.Log1p(-c.High))
		default:
			c.Low, c.High = c.Low*(1-d.Error), min(1, c.High*(1+d.Error))
			v.Low, v.High = 1-c.High, 1-c.Low
		}
	}
}
