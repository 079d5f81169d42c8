package reach

import (
	"slices"
	"testing"

	"nines/cmd/internal/analyze/dials"
	"nines/cmd/internal/analyze/improve"
	"nines/model"
)

// TestSafePlans tries all pairs of some edits, in both orders. A plan may have the warnings that its fixes bring by
// themselves, but none that a dial brings.
func TestSafePlans(t *testing.T) {
	s := newSearch(t.Context(), optionsFor(t))
	defer s.stop(nil)
	type change struct {
		fix, dial step // two steps with the same edits
		isRisky   bool
	}
	var changes []change
	for _, d := range s.dials {
		for text, isRisky := range map[string]bool{"900d": true, "1h": false} { // The first gives a warning.
			if d.From.Source != "8h" {
				continue
			}
			edits := []model.Edit{{At: d.Rungs[0].Edits[0].At, Text: text}}
			if got := improve.AddedRisks(s.Rater, edits); (got > 0) != isRisky {
				t.Fatalf("%s adds %d risks", text, got)
			}
			turned := *d
			turned.Rungs = []dials.Rung{{Edits: edits}}
			changes = append(changes, change{fix: step{fix: &model.Improvement{Edits: edits}}, dial: step{dial: &turned}, isRisky: isRisky})
		}
	}
	if len(changes) != 4 {
		t.Fatalf("got %d changes of the two repair times", len(changes))
	}
	for _, a := range changes {
		for _, b := range changes {
			if a.fix.clashesWith(b.fix) {
				continue
			}
			if !s.isSafe(plan{a.fix, b.fix}) {
				t.Errorf("the fixes %v and %v are not safe together", a.fix.edits(), b.fix.edits())
			}
			if got := s.isSafe(plan{a.fix, b.dial}); got == b.isRisky {
				t.Errorf("the fix %v with the dial %v: safe is %v", a.fix.edits(), b.dial.edits(), got)
			}
			all := s.withAll(nil, []step{a.dial, b.dial})
			if slices.Contains(all, a.dial) == a.isRisky || slices.Contains(all, b.dial) == b.isRisky {
				t.Errorf("of the dials %v and %v, the safe ones have %v", a.dial.edits(), b.dial.edits(), all.edits())
			}
		}
	}
}
