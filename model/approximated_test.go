package model

import "testing"

// TestApproximateTwice checks that, of the reasons that could hide failures, the latest with the widest reach stays.
func TestApproximateTwice(t *testing.T) {
	for _, c := range []struct {
		first            Approximation
		firstPessimistic bool
		second, want     Approximation
	}{
		{first: TimeoutShares, second: SharedWait, want: SharedWait},
		{first: SharedWait, second: TimeoutShares, want: SharedWait},
		{first: SharedWait, second: SharedDetection, want: SharedDetection},
		{first: MissingLoad, second: SharedWait, want: MissingLoad},
		{first: ExcessLoad, firstPessimistic: true, second: TimeoutShares, want: TimeoutShares},
	} {
		var target Target
		target.Approximate(c.first, c.firstPessimistic)
		target.Approximate(c.second, false)
		if target.Approximation != c.want || target.Pessimistic {
			t.Errorf("%+v: got %v, pessimistic: %v", c, target.Approximation, target.Pessimistic)
		}
	}
}

// TestSoftError checks that the error of soft dependencies adds to the target's own, but only for the time degraded.
func TestSoftError(t *testing.T) {
	known := ApproximationError{Known: true, Omitted: Harm{Time: 0.25}}
	for _, c := range []struct {
		name               string
		target             Target
		softKnown, isKnown bool
		time               float64
	}{
		{"only the soft error", Target{}, true, true, 0.5},
		{"both", Target{Approximated: true, Error: known}, true, true, 0.75},
		{"its own is unknown", Target{Approximated: true}, true, false, 0},
		{"the soft one is unknown", Target{Approximated: true, Error: known}, false, false, 0},
	} {
		c.target.DegradedBy = &SoftError{Why: SharedWait, Known: c.softKnown, Time: 0.5}
		got := c.target.For(Degraded)
		if !got.Approximates(Degraded) || got.Error.Known != c.isKnown || c.isKnown && got.Error.Omitted.Time != c.time {
			t.Errorf("%s: got %+v", c.name, got.Error)
		}
		if other := c.target.For(TimeUp); other.Approximated != c.target.Approximated || other.Error != c.target.Error {
			t.Errorf("%s: the time up has the error %+v", c.name, other.Error)
		}
	}
}
