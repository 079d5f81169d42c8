package montecarlo

import (
	"bytes"
	"testing"

	"nines/montecarlo/internal/stats"
)

// TestStoredStatistics checks that saved sums have the layout of release 1.7, where the outages at opening of a split
// study are in the twelfth of 14 places, and that they are read back whole.
func TestStoredStatistics(t *testing.T) {
	const places, shared = 14, 11
	for own, s := range map[int]*study{stats.TransitLossAtEnd: {}, stats.OpeningOutageCount: {split: &split{}}} {
		var sums, released stats.Moments
		for run := range 2 { // The moments of two runs have no rounding errors.
			var x stats.Vector
			for i := range places {
				x[i] = float64((i + 2) * (run*run + i))
			}
			released.Add(&x)
			x[shared], x[own] = x[own], x[shared]
			sums.Add(&x)
		}

		var want, got coder
		want.numbers(new(int), new(int), &released.Runs)
		for i := range places {
			m := &released
			want.numbers(&m.Mean[i], &m.Cubes[i], &m.Peak[i], &m.Nonzero[i], &m.BelowLength[i], m.Comoments[i][i:places])
		}
		(&block{sums: []stats.Moments{sums}}).code(&got, 1, s.storedStatistics())
		var read block
		read.code(&coder{data: want.data, decoding: true}, 1, s.storedStatistics())
		if m := read.sums[0]; m.Mean != sums.Mean || m.Comoments != sums.Comoments {
			t.Errorf("statistic %d: read %v, want %v", own, m, sums)
		}
		if !bytes.Equal(got.data, want.data) {
			t.Errorf("statistic %d: the layout has changed", own)
		}
	}
}
