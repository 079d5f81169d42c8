package history

import "nines/model"

// reviewTotals warns of a table whose counts could all be readings of two counters. Such counts rise in most rows, and
// fall only at a rare restart. The failed requests never rise by more than the total does. A rising load can look the
// same, so this is no error. Without failed requests, nothing tells the two apart, and the share is 0 either way.
func (r *seriesReader) reviewTotals(s *Series) {
	// These are chosen, not derived.
	const (
		leastRises      = 4
		risesPerRestart = 10
		skew            = 1.1 // allows for counters that are not read at the same instant
	)
	var steps, rises, restarts int
	var last Sample
	hasLastingFailures := false
	for _, x := range s.Samples {
		if x.Requests == 0 { // a gap
			continue
		}
		failed, failedBefore := x.Requests*x.Failed, last.Requests*last.Failed
		more, moreFailed := x.Requests-last.Requests, failed-failedBefore
		rounding := 1e-9 * failed
		last = x
		steps++
		switch {
		case more < 0:
			restarts++
		case moreFailed < -rounding || moreFailed > skew*more+rounding:
			return
		case more > 0:
			rises++
			hasLastingFailures = hasLastingFailures || failedBefore > 0
		}
	}
	if hasLastingFailures && rises >= leastRises && 2*rises > steps && restarts*risesPerRestart <= rises {
		r.Report(model.Warning, "W150", r.cellPos(&r.counts[len(r.counts)-1], totalColumn),
			"If they are, subtract the counts of each row from those of the next, or export `increase(...)` of each counter.",
			"The counts look like running totals, but each row is read as the requests of one interval.")
	}
}
