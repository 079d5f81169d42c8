package model

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

// TestHours builds random weekly hours, and compares Hours.Open, Hours.Until and Shift.End, with and without on-call,
// with counting the hours one by one. It also checks that Others is the complement of the hours.
func TestHours(t *testing.T) {
	const hour = 3600.0
	r := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		var spans []Span
		var open [168]bool
		for range 1 + r.IntN(4) {
			from, length := r.IntN(168), 1+r.IntN(30)
			spans = append(spans, Span{float64(from) * hour, float64(from+length) * hour})
			for k := range length {
				open[(from+k)%168] = true
			}
		}
		h := NewHours(spans...)
		if !h.valid() || math.Abs(h.Share()+h.Others().Share()-1) > 1e-12 {
			t.Fatalf("%v and the others %v", h, h.Others())
		}
		start, length := r.IntN(1000), 1+r.IntN(300)
		end, begin := start, start
		for left := length; left > 0; end++ {
			if open[end%168] {
				left--
			}
		}
		for !open[begin%168] {
			begin++
		}
		at, takes := float64(start)*hour, float64(length)*hour
		if got := (&Shift{Hours: h}).End(at, takes); got != float64(end)*hour || h.Until(got)-h.Until(at) != takes {
			t.Errorf("%v: %d hours from %d on end at %g, want %d", h, length, start, got/hour, end)
		}
		if got := (&Shift{Hours: h, OnCall: true}).End(at, takes); got != float64(begin+length)*hour {
			t.Errorf("%v: on call %d hours from %d on end at %g, want %d", h, length, start, got/hour, begin+length)
		}
		if h.Open(at) != open[start%168] || h.Others().Open(at) == h.Open(at) {
			t.Errorf("%v: open at %d: %v", h, start, h.Open(at))
		}
	}
}

func TestHoursBegin(t *testing.T) {
	for _, c := range []struct {
		hours *Hours
		want  float64
	}{
		{nil, 0},
		{NewHours(Span{0, Week}), 0},
		{NewHours(Span{10, 20}), 10},
		{NewHours(Span{0, 20}, Span{30, 40}), 0},
		{NewHours(Span{10, 20}, Span{30, Week}), 10},
		{NewHours(Span{30, 40}, Span{50, Week + 20}), 30},
	} {
		if got := c.hours.Begin(); got != c.want {
			t.Errorf("%v: got %g, want %g", c.hours, got, c.want)
		}
	}
}

func TestHoursFrom(t *testing.T) {
	for start, want := range map[float64][]Span{
		0:  {{10, 30}},
		4:  {{6, 26}},
		15: {{0, 15}, {Week - 5, Week}},
		40: {{Week - 30, Week - 10}},
	} {
		if got := NewHours(Span{10, 30}).From(start).Spans; !slices.Equal(got, want) {
			t.Errorf("from %g: got %v, want %v", start, got, want)
		}
	}
}
