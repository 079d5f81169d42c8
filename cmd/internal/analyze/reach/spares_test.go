package reach

import (
	"slices"
	"testing"
)

// TestFewSpares checks on the edited model that a group gets at most mostSpares replicas beyond its base, and that a
// step within that limit, or of another kind, stays as it is.
func TestFewSpares(t *testing.T) {
	s := newSearch(t.Context(), optionsFor(t))
	defer s.stop(nil)
	size := func(p plan) int { return len(s.load(p).Parts) }
	groups := 0
	for _, d := range s.dials {
		if (step{dial: d}).addsReplicas() {
			groups++
		}
		for _, base := range []plan{nil, {{dial: d}}} {
			for rung := range min(len(d.Rungs), 2*mostSpares+1) {
				p := plan{{dial: d, rung: rung}}
				got := p.withFewSpares(base)
				if !p[0].addsReplicas() {
					if !slices.Equal(got, p) {
						t.Errorf("%s went from rung %d to %d", d.What, rung, got[0].rung)
					}
				} else if want := min(size(p), size(base)+mostSpares); size(got) != want {
					t.Errorf("%s at rung %d gives %d parts, want %d", d.What, rung, size(got), want)
				}
			}
		}
	}
	if groups != 3 {
		t.Errorf("the model has dials for %d groups", groups)
	}
}
