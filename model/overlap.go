package model

// MayOverlap reports whether rounds of the maintenances with the indexes a and b can be under way together, if every
// round takes stretch times as long as a slow one. Only a Dated round overlaps others. Waits for repairs do not count.
func (s *System) MayOverlap(a, b int, stretch float64) bool {
	first, second := &s.Maintenances[a], &s.Maintenances[b]
	if a == b || first.Inspects || second.Inspects || (!first.Dated && !second.Dated) {
		return false
	}
	if _, known := commonPeriod([]Maintenance{*first, *second}); !known {
		return true
	}
	// The distances between their starts differ by multiples of step.
	step := gcd(milliseconds(first.Every), milliseconds(second.Every))
	gap := (milliseconds(second.First-first.First)%step + step) % step
	return gap < milliseconds(stretch*s.slowRound(a)) || step-gap < milliseconds(stretch*s.slowRound(b))
}

// slowRound returns the seconds from the time at which maintenance k is due to its end, if it is slow and waits for
// every round that may come before it.
func (s *System) slowRound(k int) (seconds float64) {
	work := []int{k}
	if !s.Maintenances[k].Dated {
		work = s.queuedWork()
	}
	for _, m := range work {
		length := s.roundLength(&s.Maintenances[m], noticeableShare)
		seconds += length.usual + length.extra
	}
	return seconds
}
