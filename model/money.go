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
	money := r.Target.Money
	if money == nil {
		return
	}
	runningCost := Value{Measure: RunningCost, Value: money.Running * Month, Method: Exact}
	if len(money.Unknown) > 0 {
		runningCost.Note = "the cost leaves out " + JoinNames(money.Unknown) + ", for which the model gives no price"
	}
	if money.Priced {
		r.addIfMissing(runningCost)
	}

	// Target.DowntimeCosts is per second. Hours.Share is the share of the week in which the service is meant to be up.
	costOfMonthDown := r.Target.DowntimeCosts * Month * r.Target.Hours.Share()
	unavailability, known := r.Find(Unavailability)
	if !known || costOfMonthDown == 0 {
		return
	}
	r.addIfMissing(monthlyCost{perUnavailability: costOfMonthDown}.value(DowntimeCost, unavailability))
	if money.Priced {
		cost := monthlyCost{fixed: runningCost.Value, perUnavailability: costOfMonthDown}
		total := cost.value(TotalCost, unavailability)
		if total.Note == "" {
			total.Note = runningCost.Note
		}
		r.addIfMissing(total)
	}
}

// addIfMissing appends v to r.Values, unless r already has a value of its measure.
func (r *Result) addIfMissing(v Value) {
	if _, found := r.Find(v.Measure); !found {
		r.Values = append(r.Values, v)
	}
}

// A monthlyCost is the cost fixed + unavailability * perUnavailability.
type monthlyCost struct{ fixed, perUnavailability float64 }

// value returns the cost at the given unavailability as a value of the measure m, with the same method and note.
func (c monthlyCost) value(m Measure, unavailability Value) Value {
	v := unavailability
	v.Measure = m
	v.Value = c.fixed + unavailability.Value*c.perUnavailability
	v.Complement = Estimate{}
	if v.Bounded {
		v.Low = c.fixed + unavailability.Low*c.perUnavailability
		v.High = c.fixed + unavailability.High*c.perUnavailability
	}
	return v
}
