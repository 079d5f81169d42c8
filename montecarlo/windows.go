package montecarlo

import (
	"cmp"
	"math"
	"slices"

	"nines/model"
	"nines/montecarlo/internal/engine"
	"nines/montecarlo/internal/stats"
)

// This file estimates distributions rather than means: the downtime per window, the lengths of outages, and the time to
// failure. A window is a period of a fixed length, such as the 30 days of an SLO. Each run of a study of windows
// simulates consecutive windows.

// budgets are the error budgets of the usual availability goals, from 99 % to 99.99 %, as shares of the requests.
var budgets = [...]float64{0.01, 0.005, 0.001, 0.0005, 0.0001}

// maxWindowsPerRun limits the memory that a run of windows takes.
const maxWindowsPerRun = 1 << 12

// setWindows prepares s to simulate windows of length seconds. If runs need a warm-up, each run gets several windows,
// so that the warm-up does not dominate the cost. Together these windows take about as many events as the warm-up.
func (s *study) setWindows(length float64) {
	s.windowLength = length
	s.limits = make([][]limit, len(s.totals))
	s.records = make([]record, len(s.totals))
	s.windowsPerRun = 1
	if s.program.WarmUpEvents > 0 {
		warmUpWindows := math.Ceil(s.program.WarmUpEvents / s.program.EventRate() / length)
		s.windowsPerRun = int(max(1, min(warmUpWindows, maxWindowsPerRun)))
	}
}

// shareWithin estimates the share of windows whose downtime meets the limit with index i. The interval is binomial, for
// an effective number of windows that allows for the correlation within a run.
func (r *record) shareWithin(i int, confidence float64) stats.Estimate {
	d := &r.downtimes
	// Windows of the same run are correlated, so they tell less than as many independent windows would. Use the number
	// of independent windows that would give the same variance. StudentFactor lowers that number further if the
	// variance itself is estimated from few runs.
	trials := d.EffectiveTrials(&r.met[i], d.StudentFactor(confidence))
	successes := d.Share(r.met[i].Count) * trials
	return stats.BinomialEstimate(successes, trials, confidence)
}

// medianHalfWidth returns the half-width of the confidence interval for the median of n independent values, as a share
// of the values rather than in their unit. For example, 0.01 means from the 49th to the 51st percentile.
func medianHalfWidth(n int64, confidence float64) float64 {
	return stats.BinomialEstimate(float64(n)/2, float64(n), confidence).HalfWidth()
}

// addDistributions adds to f the distributions that study s has found for its target t. A study of windows gives the
// distributions of downtime and outages. A study of lives, which runs until the first outage, gives the distribution of
// the time to failure (see addLifetimes).
func (f *finding) addDistributions(s *study, t int, confidence float64) {
	hasMTTF := s.program.Scopes[t].HasMTTF
	switch {
	case s.kind == stats.Windows:
		f.Spread.Windows = append(f.Spread.Windows, s.summarizeWindows(t, &f.Target, confidence))
		if hasMTTF && f.Target.Hours == nil { // the event log ignores opening hours
			f.addOutages(s, t, confidence)
		}
	case hasMTTF:
		f.addLifetimes(s, t, confidence)
	}
}

// summarizeWindows returns the distributions of the downtime and the outages per window, from the study of windows s.
// It also says how often each limit on downtime is met. t is the index of target in the study.
func (s *study) summarizeWindows(t int, target *model.Target, confidence float64) model.Windows {
	r := &s.records[t]
	found := s.sample(t, confidence)
	openTime := s.windowLength * target.Hours.Share() // the time within the target's opening hours
	// The sample estimates the odds p/(1-p) that a request fails. The share p of the open time is the downtime.
	meanDowntime := found.FailedOdds().MapIncreasing(stats.ShareOfOdds).Times(openTime)
	meanOutages := found.Rate(stats.OutageCount, stats.SimulatedTime).Times(openTime)
	w := model.Windows{
		Length:   s.windowLength,
		Downtime: r.downtimes.Distribution(meanDowntime, confidence, s.windowLength),
		Outages:  r.outageCounts.Distribution(meanOutages, confidence, math.Inf(1)),
	}
	for i, l := range s.limits[t] {
		met := r.shareWithin(i, confidence)
		result := model.Limit{
			Requirement: l.from,
			Downtime:    l.time,
			Met:         met.Public(),
			Missed:      met.MapDecreasing(stats.Complement).Public(),
		}
		// The usual budgets come first among the limits, so i is also an index of budgets.
		if l.from == nil {
			result.Availability = 1 - budgets[i]
		}
		w.Limits = append(w.Limits, result)
	}
	return w
}

// addLifetimes adds to f the distribution of the time to failure of target t in the study of lives s. It does nothing
// if no life has ended, or if some life can never end.
func (f *finding) addLifetimes(s *study, t int, confidence float64) {
	r := &s.records[t]
	// addLife records a life that can never end as censored at +Inf.
	isEndless := func(b stats.Bin) bool { return math.IsInf(b.High, 1) }
	if r.ended.Count <= 0 || slices.ContainsFunc(r.censored.Sorted(), isEndless) {
		return
	}
	numLives := r.ended.Count + r.censored.Count
	mean := s.sample(t, confidence).MeanLife()
	spread := stats.KaplanMeier(&r.ended, &r.censored).Summarize(numLives, mean, confidence, math.Inf(1))
	spread.Cut = int(r.censored.Count)
	f.Spread.FirstFailure = &spread
}

// addOutages adds to f the distribution of the outage lengths of target t in the study of windows s, and what began and
// ended the outages. It does nothing if there were no outages, or if f already has these results from a study with at
// least as many outages.
func (f *finding) addOutages(s *study, t int, confidence float64) {
	r := &s.records[t]
	found := s.sample(t, confidence)
	n := r.outage.Count
	// nonzero[downTime] is the number of runs with any downtime.
	if n == 0 || found.Nonzero[stats.DownTime] == 0 {
		return
	}
	if earlier := f.Spread.Outage; earlier != nil && int64(earlier.Count) >= n {
		return
	}
	// The mean length is the total downtime divided by the number of outages.
	hits := found.EffectiveRuns(stats.OutageCount)
	mean := found.Ratio(stats.UnitVector(stats.DownTime), stats.UnitVector(stats.OutageCount), hits, stats.VarianceOfCounts)
	spread := r.outage.Distribution(mean, confidence, math.Inf(1))
	f.Spread.Outage = &spread
	f.Spread.Causes = nil
	share := func(k int64) model.Estimate {
		return stats.BinomialEstimate(float64(k), float64(n), confidence).Public()
	}
	// Merge the counts by name, because one dependency can appear as two subjects. With `tolerates`, one subject begins
	// the outage when the tolerated time runs out, and another ends it when the dependency recovers.
	byName := map[model.Cause]causeCount{}
	for subject, count := range r.causes {
		if subject == model.None {
			continue
		}
		var c model.Cause
		c.Name, c.Kind = s.program.SubjectName(subject)
		byName[c] = causeCount{begins: byName[c].begins + count.begins, ends: byName[c].ends + count.ends}
	}
	for c, count := range byName {
		c.Begins = share(count.begins)
		c.Ends = share(count.ends)
		f.Spread.Causes = append(f.Spread.Causes, c)
	}
	slices.SortFunc(f.Spread.Causes, func(a, b model.Cause) int {
		return cmp.Or(
			cmp.Compare(b.Begins.Value, a.Begins.Value),
			cmp.Compare(b.Ends.Value, a.Ends.Value),
			cmp.Compare(a.Kind, b.Kind),
			cmp.Compare(a.Name, b.Name),
		)
	})
}

// A record holds the individual observations of a target that distributions need, in quantile sketches. Times are in
// seconds. Merging the records of all batches gives the record of the study.
type record struct {
	downtimes    stats.QuantileSketch // the downtime of each window
	outageCounts stats.QuantileSketch // the number of outages that begin in each window
	met          []stats.Bin          // by limit: statistics of the number of windows that meet it; see addWindows
	outage       stats.QuantileSketch // the length of each outage
	causes       map[int32]causeCount // by subject: the number of a part, a service's deploys, a node or a shock
	ended        stats.QuantileSketch // the length of each life that ended
	censored     stats.QuantileSketch // the length of each life that was censored
}

// A causeCount counts the outages that one component or group began, and those that it ended.
type causeCount struct{ begins, ends int64 }

// merge adds the observations of other to r.
func (r *record) merge(other *record) {
	r.downtimes.Merge(&other.downtimes)
	r.outageCounts.Merge(&other.outageCounts)
	r.outage.Merge(&other.outage)
	r.ended.Merge(&other.ended)
	r.censored.Merge(&other.censored)
	for i := range other.met {
		if i == len(r.met) {
			r.met = append(r.met, stats.Bin{})
		}
		r.met[i].Add(&other.met[i])
	}
	for subject, count := range other.causes {
		r.addCauseCount(subject, count)
	}
}

// addCauseCount adds more to the counts of the outages that subject began and ended.
func (r *record) addCauseCount(subject int32, more causeCount) {
	if r.causes == nil {
		r.causes = map[int32]causeCount{}
	}
	count := r.causes[subject]
	count.begins += more.begins
	count.ends += more.ends
	r.causes[subject] = count
}

// A limit is a threshold that the downtime of each window is compared with.
type limit struct {
	time    float64            // seconds
	atLeast bool               // the downtime must be at least time, rather than at most
	from    *model.Requirement // nil for one of the usual budgets
}

// isMetBy reports whether downtime meets l. A downtime that misses l only by rounding meets it.
func (l limit) isMetBy(downtime float64) bool {
	if l.atLeast {
		return downtime >= l.time*(1-stats.SumTolerance)
	}
	return downtime <= l.time*(1+stats.SumTolerance)
}

// addWindows adds to r the windows and outages of target that log has recorded in one run, and counts the windows that
// meet each of limits. An outage that is not over counts as infinitely long.
func (r *record) addWindows(log *engine.EventLog, target int, limits []limit) {
	down := log.Downtimes[target]
	if r.met == nil {
		r.met = make([]stats.Bin, len(limits))
	}
	for i, l := range limits {
		met := int64(0)
		for _, d := range down {
			if l.isMetBy(d) {
				met++
			}
		}
		// Let C be this run's windows that meet the limit, and N all its windows. The sums of C, C² and C·N over the
		// runs give the variance of the share C/N.
		r.met[i].Add(&stats.Bin{Count: met, Square: met * met, Cross: met * int64(len(down))})
	}
	r.downtimes.Add(down...)
	r.outageCounts.Add(log.OutageCounts[target]...)
	log.Lengths = log.Lengths[:0]
	for _, o := range log.Done[target] {
		log.Lengths = append(log.Lengths, o.Duration)
		r.addCauseCount(o.BeganBy, causeCount{begins: 1})
		r.addCauseCount(o.EndedBy, causeCount{ends: 1})
	}
	if o := &log.Present[target]; o.IsRecorded() { // an outage is still in progress
		log.Lengths = append(log.Lengths, math.Inf(1))
		r.addCauseCount(o.BeganBy, causeCount{begins: 1})
	}
	r.outage.Add(log.Lengths...)
}

// addLife adds the length of the life l to r.ended if the target has failed, and to the censored lives r.censored
// otherwise. If endless is set, a target that is still alive can never fail, so its length is recorded as +Inf.
func (r *record) addLife(l *engine.Life, endless bool) {
	switch {
	case !l.Alive:
		r.ended.Add(l.Time)
	case endless:
		r.censored.Add(math.Inf(1))
	default:
		r.censored.Add(l.Time)
	}
}
