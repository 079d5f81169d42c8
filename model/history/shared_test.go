package history

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

// TestGroups compares the fitted downtime of each component and each pair with a count of their minutes. Only the first
// four components ever fail together.
func TestGroups(t *testing.T) {
	const minutes, related = 1_000_000, 4
	random := rand.New(rand.NewPCG(1, 1))
	text := "component,start,minutes\n"
	down := map[int]int{} // by minute: a bit for each related component
	for row := range 3000 {
		start := random.IntN(minutes)
		length := 30 + random.IntN(60)
		names := fmt.Sprint("other", row%20)
		if row < 200 {
			names = ""
			for _, k := range random.Perm(related)[:1+random.IntN(related)] {
				names += fmt.Sprint("c", k, ";")
				for m := range length {
					down[start+m] |= 1 << k
				}
			}
		}
		text += fmt.Sprintf("%s,%d,%d\n", names, 60*start, length)
	}
	h, _ := Read("", []byte(text), Reading{})
	f, err := h.Fit(Options{From: Origin, CanShare: func(string) bool { return true }})
	if err != nil || len(f.Groups) > 11+3 { // the sets of two or more among four, and a few by chance
		t.Fatalf("%v, %+v", err, f.Groups)
	}
	for a := range related {
		for b := range a + 1 {
			var got, want float64
			for _, bits := range down {
				want += float64(bits>>a&(bits>>b)&1) / minutes
			}
			if own := f.Components[slices.Index(h.Components, fmt.Sprint("c", a))]; a == b {
				got = own.Repair.Value / own.Every.Value
			}
			for _, g := range f.Groups {
				if slices.Contains(g.Members, fmt.Sprint("c", a)) && slices.Contains(g.Members, fmt.Sprint("c", b)) {
					got += g.Repair / g.Every
				}
			}
			if math.Abs(got/want-1) > 0.03 {
				t.Errorf("c%d and c%d: got %g, want %g", a, b, got, want)
			}
		}
	}
}
