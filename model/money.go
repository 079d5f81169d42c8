package model

// Month is a twelfth of a year, in seconds. Costs are reported per month.
const Month = Year / 12

// Money holds the running cost of a system, in one currency.
type Money struct {
	Currency string   // such as "EUR"; "" if the model names none
	Running  float64  // the total cost per second
	Unknown  []string // the components without a price, if others have one
	Priced   bool     // at least one price is given, even if it is 0
}

// addMoney adds up to three monthly costs to r.Values. The running cost needs at least one price. The downtime cost
// needs the unavailability and a cost of downtime. The total cost needs both of these costs.
//
// It keeps values that are already there, and does nothing if r.Target.Money is nil.
func (r *Result) addMoney() {
	m := r.Target.Money
	// rate is the cost of being down for a whole month. Target.DowntimeCosts is per second. Hours.Share is the share of
	// the week in which the service is meant to be up.
	rate := r.Target.DowntimeCosts * Month * r.Target.Hours.Share()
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
	// downtimeCost returns the monthly cost of the downtime plus a fixed amount, as a value of the given measure.
	downtimeCost := func(measure Measure, plus float64) Value {
		v := u
		v.Measure = measure
		v.Value = plus + u.Value*rate
		v.Complement = Estimate{}
		if v.Bounded {
			v.Low = plus + u.Low*rate
			v.High = plus + u.High*rate
		}
		return v
	}
	add(downtimeCost(DowntimeCost, 0))
	if m.Priced {
		total := downtimeCost(TotalCost, cost.Value)
		if total.Note == "" {
			total.Note = cost.Note
		}
		add(total)
	}
}
