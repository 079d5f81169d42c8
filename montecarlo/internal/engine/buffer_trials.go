package engine

// This file lets the planner run the buffers on their own, while it moves all other modules by hand.

// BuffersReached reports whether the dependency of some `recovers in`, and that of some `tolerates`, fails more
// requests in the row to than in the row from.
func (x *Process) BuffersReached(from, to int32) (tail, tolerance bool) {
	for i, b := range x.P.Buffers {
		if x.Answers.Rows[to].unanswered[i] > x.Answers.Rows[from].unanswered[i] {
			tail = tail || b.tail
			tolerance = tolerance || !b.tail
		}
	}
	return tail, tolerance
}

// AdvanceBuffers brings the buffers up to x.Now. It returns the current row, and the time of their next change or the
// given limit, whichever is earlier.
func (x *Process) AdvanceBuffers(limit float64) (row int32, until float64) {
	// The present state comes first, so that an outage of exactly the tolerated length does no harm.
	x.recordBufferShares(x.CurrentRow())
	for _, b := range x.P.Buffers {
		for x.bufferExpiry(&b) <= x.Now {
			x.exhaustBuffer(b.Module)
		}
	}
	row = x.CurrentRow()
	x.recordBufferShares(row)
	for _, b := range x.P.Buffers {
		limit = min(limit, x.bufferExpiry(&b))
	}
	return row, limit
}

// bufferExpiry returns the time at which the next timer of b expires. b must have a history.
func (x *Process) bufferExpiry(b *buffer) float64 {
	timers := x.Modules[b.Module].Timers
	if b.tail || len(timers) == 1 {
		return timers[0].expiry
	}
	return timers[1].expiry
}

// RevertExceptBuffers puts all modules but the buffers back as they were when x.Undos had keep entries. Unlike
// RollBack, this is a further change, which can be undone.
func (x *Process) RevertExceptBuffers(keep int) {
	saved := x.savedTimers
	for i := len(x.Undos) - 1; i >= keep; i-- {
		entry := x.Undos[i]
		if x.P.bufferOf(entry.Module) == nil {
			x.SaveUndo(entry.Module)
			x.restore(&entry, saved)
		}
		if entry.timers != noSavedTimers {
			saved = saved[:entry.timers]
		}
	}
}
