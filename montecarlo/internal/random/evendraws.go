package random

// An EvenDraws spreads the first random numbers of the episodes of one source evenly (a Kronecker sequence). Each
// period has its own random shifts, so periods stay independent.
type EvenDraws struct {
	Shifts, Point uint64
	Left          []uint64 // the unused part of evenSteps
}

// At returns a uniform number in (0, 1).
func (d *EvenDraws) At(step uint64) float64 {
	return (float64((Mix(d.Shifts+step)+d.Point*step)>>12) + 0.5) * 0x1p-52
}

func (d *EvenDraws) Next() float64 {
	step := d.Left[0]
	d.Left = d.Left[1:]
	return d.At(step)
}
