package uncertainty

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"

	"nines/model"
)

// A surface predicts the unavailability of a target at any point. The downtimes of different causes add up, but within
// one cause, inputs such as a failure rate and a repair time multiply. So the logarithm of each cause is a sum of one
// parabola for each param.
type surface struct {
	causes []causeSurface
	floor  float64 // is added to each cause, so that a cause may be 0
}

type causeSurface struct {
	atMedians    float64
	slope, curve []float64 // by param
}

// floorShare is surface.floor as a share of the unavailability at the medians.
const floorShare = 1e-4

// fit returns the surface through the results for the medians and the ends.
func (d *Design) fit(known []model.Result) surface {
	s := surface{floor: floorShare * unavailability(&known[0]).Value}
	causes := byCause(known[:d.firstCheck()])
	if unavailability(&known[0]).Method == model.Simulated {
		causes = joinMinor(causes, known)
	}
	for _, amounts := range causes {
		c := causeSurface{atMedians: math.Log(amounts[0] + s.floor)}
		for k := range d.params {
			low, high := d.Ends(k)
			atLow, atHigh := math.Log(amounts[low]+s.floor), math.Log(amounts[high]+s.floor)
			c.slope = append(c.slope, (atHigh-atLow)/2)
			c.curve = append(c.curve, (atHigh+atLow)/2-c.atMedians)
		}
		s.causes = append(s.causes, c)
	}
	return s
}

func (s surface) at(p point) float64 {
	total := 0.0
	for _, c := range s.causes {
		log := c.atMedians
		for k, score := range p {
			log += score * (c.slope[k] + score*c.curve[k])
		}
		total += max(0, math.Exp(log)-s.floor)
	}
	return min(1, total)
}

// byCause returns the unavailability by cause, and then by result. Unless all results have causes, the total is the
// only cause.
func byCause(results []model.Result) (amounts [][]float64) {
	type key struct{ name, kind string }
	index := map[key]int{}
	lacksCauses := slices.ContainsFunc(results, func(r model.Result) bool { return len(r.Budget) == 0 })
	for i, r := range results {
		if lacksCauses {
			r.Budget = []model.Cost{{Share: 1}}
		}
		whole := 0.0 // above 1 if a cause lowers a load, which gives it a negative share
		for _, c := range r.Budget {
			whole += max(0, c.Share)
		}
		for _, c := range r.Budget {
			cause := key{name: c.Name, kind: c.Cause}
			if _, seen := index[cause]; !seen {
				index[cause] = len(amounts)
				amounts = append(amounts, make([]float64, len(results)))
			}
			amounts[index[cause]][i] += max(0, c.Share) / whole * unavailability(&r).Value
		}
	}
	return amounts
}

// minorShare is the share of the downtime below which a simulated cause is mostly noise. It was chosen, not derived.
const minorShare = 0.05

// joinMinor merges the causes from byCause that are minor in all results. The noise of such a cause would look like an
// effect of every param, and these effects would multiply in the corners.
func joinMinor(causes [][]float64, results []model.Result) (major [][]float64) {
	minor := make([]float64, len(causes[0]))
	for _, amounts := range causes {
		isMajor := false
		for i, amount := range amounts {
			isMajor = isMajor || amount >= minorShare*unavailability(&results[i]).Value
		}
		if isMajor {
			major = append(major, amounts)
		} else {
			floats.Add(minor, amounts)
		}
	}
	return append(major, minor)
}

func unavailability(r *model.Result) model.Value {
	v, _ := r.Find(model.Unavailability)
	return v
}
