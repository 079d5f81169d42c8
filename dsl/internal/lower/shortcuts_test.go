package lower

import (
	"testing"

	"nines/model"
)

// Take marks a target only if neither compiled cases nor a formula bound the error.
func TestTake(t *testing.T) {
	type effect struct{ isMarked, isPessimistic, isSimplified, needsBest, needsWorst bool }
	for shortcut, want := range map[Shortcut]effect{
		idleSenders:       {needsBest: true},
		largeFailover:     {needsWorst: true},
		sharedFailover:    {needsBest: true, needsWorst: true},
		unappliedCheck:    {},
		borrowedDetection: {},
		rejectedByCallers: {isMarked: true, isPessimistic: true, isSimplified: true},
		longList:          {isMarked: true, isSimplified: true},
	} {
		g := newTestGraph()
		db := g.addLeaf(model.NewPart("db"))
		g.sys.Targets = []model.Target{{Node: g.addCaller("s", db)}}
		g.Take(shortcut, db, "")
		got := effect{
			isMarked:      g.sys.Targets[0].Approximated,
			isPessimistic: g.sys.Targets[0].Pessimistic,
			isSimplified:  g.simplified[db],
			needsBest:     shortcut.Needs(Best),
			needsWorst:    shortcut.Needs(Worst),
		}
		if got != want {
			t.Errorf("%s: got %+v, want %+v", shortcut, got, want)
		}
	}
}
