package montecarlo

import "nines/model"

// An evenDraws spreads the first random numbers of the episodes of one source evenly (a Kronecker sequence). Each
// period has its own random shifts, so periods stay independent.
type evenDraws struct {
	shifts, point uint64
	left          []uint64 // the unused part of evenSteps
}

// evenSteps holds the fractional parts of the golden ratio and of the roots of some primes, times 2^64.
var evenSteps = [...]uint64{0x9e3779b97f4a7c15, 0xbb67ae8584caa73b, 0xa54ff53a5f1d36f1, 0x510e527fade682d1,
	0x9b05688c2b3e6c1f, 0x5be0cd19137e2179, 0xcbbb9d5dc1059ed8, 0x629a292a367cd507, 0x9159015a3070dd17,
	0x67332667ffc00b31, 0x8eb44a8768581511, 0xdb0c2e0d64f98fa7}

// The steps for the time of the week and for the week.
const timeStep, weekStep = 0x6a09e667f3bcc908, 0x47b5481dbefa4fa4

// at returns a uniform number in (0, 1).
func (d *evenDraws) at(step uint64) float64 {
	return (float64((mix(d.shifts+step)+d.point*step)>>12) + 0.5) * 0x1p-52
}

func (d *evenDraws) next() float64 {
	step := d.left[0]
	d.left = d.left[1:]
	return d.at(step)
}

// occursEvenly is stream.occurs with the even draws of the episode, while they last.
func (x *process) occursEvenly(p model.Prob) bool {
	if len(x.even.left) == 0 || p.P == 0 || p.Q == 0 {
		return x.stream.occurs(p)
	}
	return x.even.next() >= p.Q
}
