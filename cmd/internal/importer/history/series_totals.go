package history

import "nines/model"

// reviewTotals warns of a table whose counts could all be readings of two counters. Such counts rise several times, and
// fall only at a rare restart. The failed requests never rise by more than the total does. A rising load can look the
// same, so this is no error. If the same share fails in all rows, both readings give that share.
func (r *seriesReader) reviewTotals(s *Series) {
	// These are chosen, not derived.
	const (
		leastRises      = 4
		risesPerRestart = 10
		skew            = 1.1 // allows for counters that are not read at the same instant
	)
	var rises, restarts int
	var last Sample
	var hasLastingFailures, sharesDiffer bool
	for _, x := range s.Samples {
		if x.Requests == 0 { // a gap
			continue
		}
		failed, failedBefore := x.Requests*x.Failed, last.Requests*last.Failed
		more, moreFailed := x.Requests-last.Requests, failed-failedBefore
		rounding := 1e-9 * failed
		sharesDiffer = sharesDiffer || last.Requests > 0 && x.Failed != last.Failed
		last = x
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
	if hasLastingFailures && sharesDiffer && rises >= leastRises && restarts*risesPerRestart <= rises {
		r.Report(model.Warning, "W150", r.cellPos(&r.counts[len(r.counts)-1], totalColumn),
			"If they are, subtract the counts of each row from those of the next, or export `increase(...)` of each counter.",
			"The counts look like running totals, but each row is read as the requests of one interval.")
	}
}
