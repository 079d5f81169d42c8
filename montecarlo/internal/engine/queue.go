package engine

import "math"

// A wearEntry is the next wear-out failure of a module, that is, its next failure whose rate depends on age.
type wearEntry struct {
	time   float64 // seconds since the start of the run
	module int32
}

// A wearHeap is a binary heap of entries, the earliest first. The order of entries with equal times is deterministic.
type wearHeap []wearEntry

// next returns the time of the earliest entry, or +Inf if the queue is empty.
func (q wearHeap) next() float64 {
	if len(q) == 0 {
		return math.Inf(1)
	}
	return q[0].time
}

// push adds e to the queue.
func (q *wearHeap) push(e wearEntry) {
	*q = append(*q, e)
	q.moveUp(len(*q)-1, e)
}

// moveUp stores e in the binary min-heap q, whose index i is vacant. It moves the vacancy up past every ancestor with a
// later time than e, and puts e there.
func (q wearHeap) moveUp(i int, e wearEntry) {
	for i > 0 {
		parent := (i - 1) / 2
		if q[parent].time <= e.time {
			break
		}
		q[i] = q[parent]
		i = parent
	}
	q[i] = e
}

// pop removes the earliest entry. The queue must not be empty.
//
// It moves the gap at the root all the way down, and fills it with the last entry. That entry is usually late, so it
// seldom moves up again.
func (q *wearHeap) pop() {
	h := *q
	last := len(h) - 1
	e := h[last]
	*q = h[:last]
	if last == 0 {
		return
	}
	h[last].time = math.Inf(1) // takes the place of a missing right child
	gap := 0
	for child := 1; child < last; child = 2*gap + 1 {
		// Choose the earlier child. Adding 0 or 1 compiles without a branch, which the CPU would mispredict half of the
		// time.
		right := 0
		if h[child+1].time < h[child].time {
			right = 1
		}
		child += right
		h[gap] = h[child]
		gap = child
	}
	h.moveUp(gap, e)
}

// eventsPerCheck is the number of simulated events between two checks of whether the context has ended.
const eventsPerCheck = 1 << 14

// TimeEpsilon is the relative difference up to which two times count as the same moment, to allow for rounding.
const TimeEpsilon = 1e-13
