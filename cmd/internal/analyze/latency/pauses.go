package latency

import (
	"nines/model"
	"nines/model/dist"
)

// This file calculates the time of the requests that may wait for the end of a hang.

// paused is spreadOf for a step with Pauses. The hang is over when the first try of a call has ended, but each retry at
// a pool goes to another member, which may hang too.
func (t *timer) paused(step int, c choice, g grid, chosen map[int]spread) spread {
	tries := *t.steps[step].Tries
	later := t.tryOf(step, c, g, chosen)
	wait := g.hangLeft(tries.Pauses, tries.Timeout)
	inTime := 1 + pausedShare(tries.Pauses) // the weight of the waits that leave time for an answer
	answer := g.within(g.sum(wait, later.last), tries.Timeout, inTime)
	var rejection spread
	if tries.Rejected > 0 {
		rejection = g.within(g.hangLeft(tries.Pauses, tries.Pauses[0].Longest), tries.Timeout, inTime)
	}
	first := g.newTry(&tries, answer, rejection, spread{})
	if tries.Retry == 0 || tries.Needed > 0 {
		return first.repeated(g, &tries)
	}
	atOnce := min(1, first.atOnce(tries.Retry))
	tries.Retry--
	retried := g.sum(first.failure, later.repeated(g, &tries))
	return g.mix(g.mix(spread{}, answer, atOnce), retried, 1-atOnce)
}

// hangLeft returns the time that requests find left of a hang, up to longest. Those that meet no hang have the weight 1.
// By renewal theory, the time r then has the density P(hang > r) / Every.
func (g grid) hangLeft(pauses []model.Pause, longest float64) spread {
	cells := make([]float64, g.size())
	for _, p := range pauses {
		breaks := dist.Breaks(p.Lasts)
		for i := 1; i < len(cells) && g.timeOf(i-1) < longest; i++ {
			time, _ := dist.Integrate(p.Lasts.Survival, g.timeOf(i-1), min(g.timeOf(i), longest), breaks)
			if g.roundsUp {
				cells[i] += time / p.Every
			} else {
				cells[i-1] += time / p.Every
			}
		}
	}
	return spread{atoms: at(0, 1).atoms, cells: cells}
}

// pausedShare returns how many requests outwait a hang, for each request that meets none.
func pausedShare(pauses []model.Pause) float64 {
	share := 0.0
	for _, p := range pauses {
		time, _ := dist.Integrate(p.Lasts.Survival, 0, p.Longest, dist.Breaks(p.Lasts))
		share += time / p.Every
	}
	return share
}
