package history

import "nines/model"

// reviewTotals warns of a table whose counts could all be readings of two counters. Such counts rise several times, and
// fall only at a rare restart. The failed requests never rise by more than the total does. A rising load can look the
// same, so this is no error. If the same share fails in all rows, both readings give that share.
//
// But no load makes the failures rise, and then repeat exactly in many rows. Such a table is refused, unless its rows have
// ends, which say that they are intervals.
func (r *seriesReader) reviewTotals(s *Series) {
	// These are chosen, not derived.
	const (
		leastRises      = 4
		risesPerRestart = 10
		leastRepeats    = 10
		skew            = 1.1 // allows for counters that are not read at the same instant
	)
	var rises, restarts, repeats int
	var last Sample
	var hasLastingFailures, haveFailuresRisen, sharesDiffer bool
	for _, x := range s.Samples {
		if x.Requests == 0 { // a gap
			continue
		}
		failed, failedBefore := x.Requests*x.Failed, last.Requests*last.Failed
		more, moreFailed := x.Requests-last.Requests, failed-failedBefore
		rounding := 1e-9 * failed
		sharesDiffer = sharesDiffer || last.Requests > 0 && x.Failed != last.Failed
		haveFailuresRisen = haveFailuresRisen || last.Requests > 0 && moreFailed > rounding
		last = x
		switch {
		case more < 0:
			restarts++
		case moreFailed < -rounding || moreFailed > skew*more+rounding:
			return
		case more > 0:
			rises++
			hasLastingFailures = hasLastingFailures || failedBefore > 0
			if haveFailuresRisen && failedBefore > 0 && moreFailed <= rounding {
				repeats++
			}
		}
	}
	if !hasLastingFailures || !sharesDiffer || rises < leastRises || restarts*risesPerRestart > rises {
		return
	}
	const help = "If they are, subtract the counts of each row from those of the next, or export `increase(...)` of each counter."
	at := r.cellPos(&r.counts[len(r.counts)-1], totalColumn)
	if repeats >= leastRepeats && r.endColumn == nil {
		r.invalid(at, help+" If each row counts only its own interval, add a column `end`.",
			"The counts seem to be running totals, because `total` keeps rising while `failed` stays the same in %d rows.", repeats)
		return
	}
	r.Report(model.Warning, "W150", at, help,
		"The counts look like running totals, but each row is read as the requests of one interval.")
}
