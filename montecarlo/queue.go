package montecarlo

import (
	"math"
)

// An entry of the queue is a moment at which something happens to one of the
// things that have a schedule of their own.
type entry struct {
	time float64 // s
	what int32
}

// A queue holds entries, the earliest first: a binary heap.
// Its order among entries of the same time depends on nothing but the calls.
type queue []entry

// next is the time of the first entry, +Inf if there is none.
func (q queue) next() float64 {
	if len(q) == 0 {
		return math.Inf(1)
	}
	return q[0].time
}

func (q *queue) push(e entry) {
	h := append(*q, e)
	for i := len(h) - 1; i > 0 && h[i].time < h[(i-1)/2].time; i = (i - 1) / 2 {
		h[i], h[(i-1)/2] = h[(i-1)/2], h[i]
	}
	*q = h
}

// pop takes the first entry out.
func (q *queue) pop() {
	last := len(*q) - 1
	h := (*q)[:last]
	if last > 0 {
		h[0] = (*q)[last]
	}
	for i, first := 0, 0; ; i = first {
		for child := 2*i + 1; child < min(2*i+3, last); child++ {
			if h[child].time < h[first].time {
				first = child
			}
		}
		if first == i {
			break
		}
		h[i], h[first] = h[first], h[i]
	}
	*q = h
}

// eventsPerCheck is how many events pass between two looks at the context.
const eventsPerCheck = 1 << 14

// timeEpsilon is the relative difference of two times that count as the same one:
// what rounding may part.
const timeEpsilon = 1e-13
