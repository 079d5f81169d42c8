package montecarlo

// divisionsPerPeriod is about the number of new states that a roulette chooses in each period, for each target.
const divisionsPerPeriod = 32

// A roulette limits the work for the causes of downtime. Episodes meet very many states, and dividing a new one costs
// as much as a thousand events. So a new state is divided only with a probability in proportion to its loss.
type roulette struct {
	stream
	stay    float64   // the weighted seconds for which the present state will last
	lost    []float64 // by target: the downtime in the warm-up
	periods float64   // of the warm-up; 0 until it is over
}

// spin returns 0 to pass over the present state, and otherwise the probability with which it was chosen. r may be nil.
func (r *roulette) spin(row *answerRow) (chance float64) {
	if r == nil {
		return 1
	}
	for i := range row.targets {
		t := row.targets[i].target
		loss := r.stay * row.targets[i].failingWithLostCalls()
		if r.periods == 0 {
			r.lost[t] += loss
		} else if loss > 0 {
			chance = max(chance, divisionsPerPeriod*r.periods*loss/r.lost[t])
		}
	}
	if r.Float64() >= chance {
		return 0
	}
	return min(1, chance)
}
