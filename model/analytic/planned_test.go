package analytic_test

import (
	"errors"
	"math"
	"strings"
	"testing"

	"nines/model"
	"nines/model/analytic"
	"nines/model/markov"
	"nines/model/modeltest"
)

// TestPlannedInGroups compares the time lost to announced maintenance of standbys and quorums with the downtime that the
// same maintenance adds if it is not announced. The two differ by the failovers that the maintenance avoids, which is a
// few percent here.
func TestPlannedInGroups(t *testing.T) {
	groups := []string{
		"standby a { pg x 2 switch 2m }",
		"standby a { pg x 2 switch 2m returns }",
		"quorum a { pg x 3 elect 2m }",
	}
	for t, group := range modeltest.Rows(t, 1, groups) {
		text := "component pg { fails every 10d repair 4h }\n" + group +
			"\nmaintenance p { takes a every 1w for 2h announced }  system s = a"
		find := func(text string, m model.Measure) float64 {
			results := evaluateAll(t, parse(t, text), analytic.Options{LongRun: true})
			v, _ := results[0].Find(m)
			return v.Value
		}
		got := find(text, model.Planned)
		want := find(strings.Replace(text, "announced", "", 1), model.Downtime) - find(text, model.Downtime)
		if !(math.Abs(got/want-1) < 0.1) {
			t.Errorf("%s: planned is %g s, and the work adds %g s", group, got, want)
		}
	}
}

// TestPlannedInLumpedCells has so many pairs in one maintenance that each gets its own lumped chain. A pair is down if
// one member fails during the turn of the other, and stays down until the turn or the repair ends.
func TestPlannedInLumpedCells(t *testing.T) {
	results := byName(t, `component pg { fails every 1000h repair 1h }
		pool a { pg x 2 }  pool b { pg x 2 }  pool c { pg x 2 }  pool d { pg x 2 }
		maintenance m { takes a, b, c, d every 1000h for 1h announced }
		system s = a and b and c and d`, analytic.Options{LongRun: true})
	const turns, failuresPerTurn, overlap = 8 * model.Year / (1000 * 3600), 0.001, 1800
	measure(t, results["s"], model.Planned, turns*failuresPerTurn*overlap, 0.01)
}

// TestPlannedOutOfWork checks that a model with announced maintenance gives results or markov.ErrWork under every work
// limit.
func TestPlannedOutOfWork(t *testing.T) {
	sys := parse(t, `component pg { fails every 10d repair 4h }
standby a { pg x 2 switch 2m }
maintenance p { takes a every 1w for 2h announced }
system s = a`)
	answered := 0
	for work := int64(1000); work < 1e8; work *= 2 {
		if _, _, err := analytic.Evaluate(t.Context(), sys, analytic.Options{LongRun: true, Work: work}); err == nil {
			answered++
		} else if !errors.Is(err, markov.ErrWork) {
			t.Errorf("after %d steps: %v", work, err)
		}
	}
	if answered == 0 {
		t.Error("there is never an answer")
	}
}
