package engine

import (
	"math"

	"nines/model"
	"nines/model/dist"
)

// This file draws the durations and outcomes of an injected episode. The first draws favor long times and rare
// outcomes. Each multiplies Process.Weight by its likelihood ratio, which is at most 1.5, so the results stay unbiased.

// drawInEpisode returns the time of a new timer while x has even draws left.
func (x *Process) drawInEpisode(s *StateTimer) float64 {
	if _, fixed := s.Law.(dist.Fixed); fixed || s.isWearOut {
		return s.Draw(x.Stream.Rng)
	}
	survival := x.Even.Next()
	if x.Even.LongTimes > 0 && x.Weight > 0 {
		// The time multiplied by its weight is 0 at both ends of the draw, so even draws average it well.
		x.Even.LongTimes--
		root := math.Sqrt(survival)
		survival *= root
		x.Weight *= 1.5 * root
	}
	return s.SurvivalQuantile(survival)
}

// OccursEvenly is Stream.Occurs with the even draws of the episode, while they last.
func (x *Process) OccursEvenly(p model.Prob) bool {
	if len(x.Even.Left) == 0 || p.P == 0 || p.Q == 0 {
		return x.Stream.Occurs(p)
	}
	drawn := p
	if favored := math.Sqrt(min(p.P, p.Q)); favored < 0.5 && x.Even.RareOutcomes > 0 && x.Weight > 0 {
		x.Even.RareOutcomes--
		drawn = model.Prob{P: favored, Q: 1 - favored}
		if p.Q < p.P {
			drawn = drawn.Not()
		}
	}
	if x.Even.Next() >= drawn.Q {
		x.Weight *= p.P / drawn.P
		return true
	}
	x.Weight *= p.Q / drawn.Q
	return false
}
