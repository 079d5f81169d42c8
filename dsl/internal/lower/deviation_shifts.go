package lower

import (
	"math"

	"nines/model"
	"nines/model/dist"
)

// This file finds the most that a deviation can add to one outage. See model.Harm.Shift.

// shift returns the most seconds by which d can prolong an outage of the target.
func (e exposure) shift(sys *model.System, d deviation) float64 {
	seconds := max(d.longest, 2*d.seconds) + e.tail
	for _, w := range e.failovers {
		seconds += longestSwitch(sys, w)
	}
	return seconds
}

// longestOf returns the seconds that a time practically never exceeds. A nil law means a time of 0.
func longestOf(law dist.Law) float64 {
	const never = 1e-9
	if law == nil {
		return 0
	}
	return law.SurvivalQuantile(never)
}

// longestDelay returns the longest time that the settings h, which may be nil, need to notice a failure. A health check
// takes at most twice its mean time.
func longestDelay(h *model.Health, mean float64) float64 {
	if h == nil {
		return 2 * mean
	}
	return max(2*mean, longestOf(h.Detect))
}

// longestSwitch is like switchTime, for the longest time instead of the mean.
func longestSwitch(sys *model.System, w *model.Waiting) float64 {
	if w.Succeeds.Q > 0 && w.Else == nil { // It may wait for a repair.
		return math.Inf(1)
	}
	seconds := longestOf(w.Switch)
	if w.Succeeds.Q > 0 {
		seconds += longestOf(w.Else)
	}
	if w.Reduced != nil {
		seconds += longestOf(sys.Parts[w.Reduced.Timer].Modes[0].Repair)
	}
	return seconds
}

// longestFault is like faultLength, for the longest time instead of the mean.
func longestFault(m model.Mode) float64 {
	if m.Repair == nil || m.Shift != nil {
		return math.Inf(1)
	}
	return longestOf(m.Detect) + longestOf(m.Repair)
}
