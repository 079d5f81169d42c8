package engine

import (
	"fmt"
	"strings"
	"testing"

	"nines/montecarlo/internal/simtest"
)

// TestCheapRowsShareMemory checks that many subsystems share the memory for rows that are quick to calculate, and that
// emptying the caches changes no result. Rows with shares of requests are kept.
func TestCheapRowsShareMemory(t *testing.T) {
	for clause, wantsTrim := range map[string]bool{"": true, "deploys 1/d bad 50% detect 1h rollback 1h hits 25%": false} {
		var text strings.Builder
		for i := range 40 {
			fmt.Fprintf(&text, "service s%d { fails every 1d repair 2h  %s }\n", i, clause)
		}
		alone := compiled(t, simtest.Load(t, text.String()))
		alone.P.Subsystems = fewClusters
		shared := NewProcess(alone.P)
		for _, x := range []*Process{alone, shared} {
			for run := range uint64(2) {
				x.Stream.Start(1, 2, run)
				x.BeginRun(FromSteadyState)
				x.RunFor(50 * simtest.Day)
				x.FinishRun()
			}
			x.TrimAnswers()
		}
		if trimmed := len(shared.Answers.Rows) < len(alone.Answers.Rows); trimmed != wantsTrim {
			t.Errorf("%q: kept %d of %d rows", clause, len(shared.Answers.Rows), len(alone.Answers.Rows))
		}
		if shared.Sums[0] != alone.Sums[0] {
			t.Errorf("%q: got %v, want %v", clause, shared.Sums[0], alone.Sums[0])
		}
	}
}
