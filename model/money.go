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

// addMoney adds these monthly costs to r.Values:
//
//   - the running cost, if the model gives at least one price
//   - the downtime cost, if the model gives a cost of downtime and r has the unavailability
//   - the total cost, if both of the above are available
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

	costPerSecondDown := r.Target.DowntimeCosts
	shareInService := r.Target.Hours.Share() // downtime outside the service hours costs nothing
	costOfMonthDown := costPerSecondDown * Month * shareInService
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
