package quantity

import "nines/model"

// HasMargin reports whether a value of the form Simulated is written as an estimate and a margin, as in "5.03 ± 0.19".
// The others are written as one or both bounds, or as a plain number.
func HasMargin(v model.Value) bool {
	m := v.Measure
	isProbability := m.Unit() == probabilityUnit
	if m == model.Nines || m.Unit() == moneyUnit || (Narrow(v) && !isProbability) {
		return false
	}
	if m.NearOne() {
		q := v.Not()
		if !Bounded(q) || isWide(q.Low, q.High) {
			return false
		}
		if q.Value < Tiny { // It is written as 1 - q.
			v = q
		}
	}
	return Bounded(v) && !isWide(v.Low, v.High) && !isAsymmetric(v.Value-v.Low, v.High-v.Value)
}
