package result

import (
	"math"

	"nines/model"
	"nines/model/analytic/internal/value"
)

const reliefNote = "the solver ignores that a service passes on less load while one of its replicas has failed"

// A Relief limits the effect of the failures of callers that the solver has left out of the loads behind them.
type Relief struct {
	Requests      float64 // the share of the failed requests that may really succeed
	Time          float64 // the share of the time down in which the target may really be up
	Interruptions float64 // how often per second an outage may really pause

	// A load causes a complete outage only if requests of a higher priority take all the capacity.
	Starved       float64 // the share of the complete outages that may really be partial
	StarvedPauses float64 // the further complete outages per second that their pauses may add
}

// AllowForRelief widens the values of r by x. It must be called before Conclude.
func (r *Report) AllowForRelief(x Relief) {
	if x == (Relief{}) {
		return
	}
	r.Basis = r.Basis.And(value.Basis{Note: reliefNote, Estimated: true})
	length, _ := r.Find(model.MeanOutage)
	fewer := 1 - x.Time
	more := 1 + x.Interruptions*length.Value // each pause adds an outage
	for i := range r.Values {
		switch v := &r.Values[i]; v.Measure {
		case model.Availability, model.Unavailability, model.PointAvailability, model.IntervalAvailability:
			stretch(v, 1-x.Requests, 1)
		case model.Nines:
			if v.Value > 0 {
				stretch(v, 1, 1-math.Log10(1-x.Requests)/v.Value)
			}
		case model.WrongShare:
			stretch(v, 1, 1+x.Requests)
		case model.TimeUp, model.Reliability:
			stretch(v, fewer, 1)
		case model.Degraded:
			stretch(v, fewer, 1/fewer)
		case model.CompleteOutages:
			if v.Value > 0 {
				stretch(v, 1-x.Starved, 1+x.StarvedPauses*model.Year/v.Value)
			}
		case model.Outages:
			stretch(v, fewer, more)
		case model.MTBF, model.MeanUp, model.MeanOutage:
			stretch(v, fewer/more, 1/fewer)
		case model.MTTF:
			stretch(v, 1, 1/fewer)
		}
	}
}

// stretch multiplies the bounds of v by two factors. For a probability near 1, they apply to its complement.
func stretch(v *model.Value, low, high float64) {
	hasUnknownError := v.Method != model.Exact && !v.Bounded
	isZero := !v.Bounded && v.Value == 0 && !v.Measure.NearOne()
	if low == high || hasUnknownError || isZero {
		return
	}
	AsEstimate(v, reliefNote)
	if c := &v.Complement; v.Measure.NearOne() {
		v.Low = max(0, v.Low-(high-1)*c.High)
		v.High = min(1, v.High+(1-low)*c.Low)
		c.Low *= low
		c.High = min(1, c.High*high)
		return
	}
	v.Low *= low
	v.High *= high
	if isProbability(v.Measure) {
		v.High = min(1, v.High)
	}
}
