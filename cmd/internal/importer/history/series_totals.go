package history

// reviewTotals refuses a table whose counts could all be readings of two counters. Such counts rise several times, and
// fall only at a rare restart. The failed requests never rise by more than the total does. A rising load can look the
// same, so the user can confirm the counts by choosing their column. If the same share fails in all rows, both readings
// give that share.
func (r *seriesReader) reviewTotals(s *Series) {
	if r.options.Columns[Total] != "" {
		return
	}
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
	if !hasLastingFailures || !sharesDiffer || rises < leastRises || restarts*risesPerRestart > rises {
		return
	}
	r.invalid(r.cellPos(&r.counts[len(r.counts)-1], totalColumn),
		"Subtract the counts of each row from those of the next, or export `increase(...)` of each counter. "+
			"If each row already counts only its own interval, confirm that with "+quote(r.totalFlag)+".",
		"The counts seem to be running totals, because they keep rising.")
}
