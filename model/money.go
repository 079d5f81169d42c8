package model

// Month is a twelfth of a year, s. What things cost is told by the month.
const Month = Year / 12

// Money says what a system costs, in one currency.
type Money struct {
	Currency string   // "EUR"; "" if nobody says
	Running  float64  // per second, in total
	Unknown  []string // components without a price, if others have one
	Priced   bool     // at least one price is given, even if it is 0
}

// addMoney adds the measures of cost.
func (r *Result) addMoney() {
	m, rate := r.Target.Money, r.Target.DowntimeCosts*Month*r.Target.Hours.Share()
	if m == nil {
		return
	}
	add := func(v Value) {
		if _, done := r.Find(v.Measure); !done {
			r.Values = append(r.Values, v)
		}
	}
	cost := Value{Measure: RunningCost, Value: m.Running * Month, Method: Exact}
	if len(m.Unknown) > 0 {
		cost.Note = "the cost leaves out " + JoinNames(m.Unknown) + ", for which the model gives no price"
	}
	if m.Priced {
		add(cost)
	}
	u, known := r.Find(Unavailability)
	if !known || rate == 0 {
		return
	}
	scaled := func(of Measure, plus float64) Value {
		v := u
		v.Measure, v.Value, v.Complement = of, plus+u.Value*rate, Estimate{}
		if v.Bounded {
			v.Low, v.High = plus+u.Low*rate, plus+u.High*rate
		}
		return v
	}
	add(scaled(DowntimeCost, 0))
	if m.Priced {
		total := scaled(TotalCost, cost.Value)
		if total.Note == "" {
			total.Note = cost.Note
		}
		add(total)
	}
}
