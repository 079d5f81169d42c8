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
		for i := 1; i < len(cells) && g.timeOf(i-1) < longest; i++ {
			time := timeBetween(p.Lasts, g.timeOf(i-1), min(g.timeOf(i), longest))
			if g.roundsUp {
				cells[i] += time / p.Every
			} else {
				cells[i-1] += time / p.Every
			}
		}
	}
	return spread{atoms: at(0, 1).atoms, cells: cells}
}

// timeBetween returns the mean time that a hang spends between two ages. Over most cells of a grid, its survival function
// is nearly a straight line. Simpson's rule is then as good as adaptive integration, and far quicker.
func timeBetween(lasts dist.Law, from, to float64) float64 {
	const mostDrop = 0.01 // of the survival function, as a share of its value
	first := lasts.Survival(from)
	last := lasts.Survival(to)
	if first-last <= mostDrop*first {
		return (to - from) * (first + 4*lasts.Survival((from+to)/2) + last) / 6
	}
	time, _ := dist.Integrate(lasts.Survival, from, to, dist.Breaks(lasts))
	return time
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
