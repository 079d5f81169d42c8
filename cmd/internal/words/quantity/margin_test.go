package quantity

import (
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"nines/model"
)

func TestHasMarginAgreesWithTheText(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, m := range model.Measures() {
		for range 300 {
			x := 0.45 * math.Pow(10, -14*random.Float64())
			below := x * math.Pow(10, -8*math.Pow(random.Float64(), 4))
			above := below * (0.6 + 0.6*random.Float64())
			if m.NearOne() && x >= Tiny && below < 1e-12 { // Rounding decides on the shape of such an interval.
				continue
			}
			v := model.Value{Measure: m, Method: model.Simulated, Bounded: true, Value: x, Low: x - below, High: x + above}
			v.Complement = model.Estimate{Value: 1 - v.Value, Low: 1 - v.High, High: 1 - v.Low}
			if m.NearOne() && (x < Tiny || random.IntN(4) > 0) {
				v = v.Not()
				v.Measure = m
			}
			if text := Full.InProse(v); HasMargin(v) != strings.Contains(text, SimulatedSign) {
				t.Fatalf("HasMargin is %v for %s, which is written %q: %+v", HasMargin(v), m, text, v)
			}
		}
	}
}
