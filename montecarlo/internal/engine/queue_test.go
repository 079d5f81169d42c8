package engine

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

// TestQueue checks that the event queue returns its times in sorted order.
func TestQueue(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		var q wearHeap
		var times []float64
		for i := range 1 + r.IntN(40) {
			times = append(times, float64(r.IntN(20)))
			q.push(wearEntry{time: times[i], module: int32(i)})
		}
		for range r.IntN(20) {
			slices.Sort(times)
			times[0] += float64(r.IntN(20))
			q.pop()
			q.push(wearEntry{time: times[0]})
		}
		slices.Sort(times)
		for _, want := range times {
			if got := q.next(); got != want {
				t.Fatalf("got %g, want %g", got, want)
			}
			q.pop()
		}
		if !math.IsInf(q.next(), 1) {
			t.Fatal("the queue is not empty")
		}
	}
}
