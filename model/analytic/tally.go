package analytic

import "nines/model"

// A tally adds up what each cause takes at several times.
type tally struct {
	costs []model.Cost
	index map[model.Cost]int // by a cost without its figures
}

func (t *tally) add(costs []model.Cost, weight float64) {
	if t.index == nil {
		t.index = map[model.Cost]int{}
	}
	for _, c := range costs {
		down := weight * c.Down
		c.Share, c.Down = 0, 0
		at, known := t.index[c]
		if !known {
			at = len(t.costs)
			t.index[c], t.costs = at, append(t.costs, c)
		}
		t.costs[at].Down += down
	}
}

// budget gives the causes their shares of the downtime of a year, the largest first.
func (t *tally) budget(downtime float64) []model.Cost {
	total := 0.0
	for _, c := range t.costs {
		total += c.Down
	}
	for k := range t.costs {
		c := &t.costs[k]
		c.Share = c.Down / total
		c.Down = c.Share * downtime
	}
	sortCosts(t.costs)
	return t.costs
}
