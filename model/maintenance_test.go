package model

import (
	"slices"
	"testing"

	"nines/model/dist"
)

// TestMisses has hours on Mondays from 9:00 to 17:00.
func TestMisses(t *testing.T) {
	const hour = 3600
	hours := NewHours(Span{From: 9 * hour, To: 17 * hour})
	for _, c := range []struct {
		every, first float64 // in hours
		want         bool
	}{
		{24, 24, true},
		{24, 10, false},
		{168, 34, true},
		{168, 16, false},
		{48, 0, true},
		{48, 58, false}, // The seventh round is on a Monday.
		{12, 6, true},
		{12, 34, false},
		{56, 0, true},
		{5, 0, false}, // It drifts.
		{170, 0, false},
		{6, 2, true}, // One round instead of two.
		{6, 4, false},
	} {
		m := Maintenance{Every: c.every * hour, First: c.first * hour}
		if got := m.Misses(hours); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}

// TestUnannounced has two maintenances of an aging part. The second is never announced.
func TestUnannounced(t *testing.T) {
	for _, c := range []struct {
		announced, renews bool
		maintenances      int
		causes            []int
	}{
		{false, false, 2, []int{1, 2}},
		{false, true, 2, []int{1, 2}},
		{true, false, 1, []int{2}},
		{true, true, 2, []int{2}},
	} {
		s := &System{
			Parts: []Part{NewPart("pump", Mode{Every: dist.Fixed{Time: Year}}), NewPart("work"), NewPart("other work")},
			Maintenances: []Maintenance{
				{Takes: []int{0}, Slots: []int{1}, Announced: c.announced, Renews: c.renews},
				{Takes: []int{0}, Slots: []int{2}},
			},
		}
		s.Parts[0].Causes = []int{1, 2}
		got := s.Unannounced()
		if len(got.Maintenances) != c.maintenances || got.Maintenances[0].Announced || !slices.Equal(got.Parts[0].Causes, c.causes) {
			t.Errorf("%+v: got %+v and the causes %v", c, got.Maintenances, got.Parts[0].Causes)
		}
		if (got == s) == c.announced || s.Maintenances[0].Announced != c.announced || !slices.Equal(s.Parts[0].Causes, []int{1, 2}) {
			t.Errorf("%+v: the original has changed, or was copied in vain", c)
		}
	}
}
