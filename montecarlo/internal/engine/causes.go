package engine

import (
	"math"
	"slices"

	"nines/montecarlo/internal/stats"
)

// The causes of downtime come from the same runs as the downtime. Whenever a run spends time in a state in which
// requests fail, that loss is divided among the causes that are present (see shapley.go). This file adds up these
// charges over a run and over all runs, and turns the sums into a list with confidence intervals.
//
// Times in this file are weighted: seconds are multiplied by a likelihood ratio or by the level of traffic, where those
// apply.

// An Account collects the failed requests of one target that are due to one cause. For importance measures, it
// collects a gauge of one basic event instead (see presence.go).
type Account struct {
	Target int32
	Cause  int32 // index of causeTable.Culprits, or unexplained; for a basic event, its number
	Gauge  Gauge
}

// Unexplained is the cause of requests that fail although nothing has failed and nothing is overloaded.
const Unexplained = -1

// A charge is a loss that is attributed to one cause, such as "30 seconds of the shop's downtime are due to db".
type charge struct {
	Account

	// Amount is the downtime in seconds. In division.charges, it is the downtime per second spent in the state, which
	// is the share of requests that fail.
	Amount float64
}

// A division says how the failed requests of one state of the system are divided among the causes.
type division struct {
	charges []charge
	time    float64 // the weighted seconds that the run has spent in the state since the last flush
}

// visits lists the divisions of the states in which a run has spent time, in the order of their first visit.
type visits []*division

// spend records a weighted time in the state that d describes. On the first visit to the state, it appends d to v.
func (v *visits) spend(d *division, time float64) {
	if d.time == 0 && time != 0 {
		*v = append(*v, d)
	}
	d.time += time
}

// A causeLog collects the charges of the current run. The log is nil if the causes of downtime were not requested. On a
// nil log, the method mark returns 0, and discard and flush do nothing.
type causeLog struct {
	Divider *divider
	visited visits
	ledgers []bool   // by target: its Ledger makes its charges
	Charges []charge // of this run so far; an account may appear several times

	Roulette *Roulette // nil if every state is divided
	Presence *presence // if not nil, the log records basic events instead of causes
	Origins  *Origins  // if not nil, it takes the place of Divider
}

// divisionOf returns what each second in the present state, which has the given row, adds to the accounts. It may
// return nil if that is nothing.
func (x *Process) divisionOf(row int32) *division {
	if p := x.Answers.Causes.Presence; p != nil {
		return &p.visit(row).division
	}
	if o := x.Answers.Causes.Origins; o != nil {
		return o.divisionOf(x.Answers, row)
	}
	return x.causesIn(row)
}

// ResumeFrom tells l that the next event leaves the present state, although no time has passed in it. l may be nil.
func (l *causeLog) ResumeFrom(row int32) {
	if l != nil && l.Presence != nil {
		l.Presence.visit(row)
	}
}

// Mark returns the present length of the log, or 0 if l is nil. Pass the result to WeighSince or discard to select the
// charges that were added after this call.
func (l *causeLog) Mark() int {
	if l == nil {
		return 0
	}
	return len(l.Charges)
}

// Weigh multiplies the downtime of each charge in l.charges[from:to] by weight, a likelihood ratio.
func (l *causeLog) Weigh(from, to int, weight float64) {
	for i := from; i < to; i++ {
		l.Charges[i].Amount *= weight
	}
}

// WeighSince multiplies the downtime of the latest charges by weight. from is a result of l.Mark. l may be nil.
func (l *causeLog) WeighSince(from int, weight float64) { l.Weigh(from, l.Mark(), weight) }

// Discard removes the latest charges from the log. from is a result of l.Mark. l may be nil.
func (l *causeLog) Discard(from int) {
	if l != nil {
		l.Charges = l.Charges[:from]
	}
}

// flush appends the charges of each visited state to l.charges, multiplied by the time spent in that state. It then
// resets these times and the list of visited states.
func (l *causeLog) flush() {
	if l == nil {
		return
	}
	for _, d := range l.visited {
		for _, c := range d.charges {
			if !l.ledgers[c.Target] {
				l.Charges = append(l.Charges, charge{Account: c.Account, Amount: c.Amount * d.time})
			}
		}
		d.time = 0
	}
	l.visited = l.visited[:0]
}

// Spend records that the run has spent a weighted time in the present state. If causes are wanted, it also counts the
// time toward the causes of the requests that fail in that state.
//
// row selects the entry of x.Answers.Rows for the present state. That entry says how well each target serves requests.
func (x *Process) Spend(row int32, time float64) {
	x.Answers.spend(row, time)
	if x.Answers.Causes != nil {
		x.chargeTime(row, time)
	}
}

// chargeTime counts a weighted time toward the causes of the requests that fail in the present state. row is the index
// of the state's entry in x.Answers.Rows, as for spend. It does nothing if no request fails for a target whose causes
// are wanted.
func (x *Process) chargeTime(row int32, time float64) {
	if d := x.divisionOf(row); d != nil {
		x.Answers.Causes.visited.spend(d, time)
	}
}

// ledgerCharges holds the charges of a target that counts only certain hours or only long outages. The target's
// [Ledger] decides which time counts, and calls these methods:
//
//  1. add, while an outage lasts
//  2. enter, once the outage is known to count
//  3. close, at the end of the run
//
// If every outage counts, addEntered takes the place of the first two.
type ledgerCharges struct {
	open    []charge // of the present outage, which has not lasted long enough yet
	entered []charge // of the outages that have lasted long enough to count

	latest     *division // of the latest call of addEntered
	latestTime float64   // the weighted seconds in latest that entered lacks
}

// addEntered charges a weighted time that is known to count. d may be nil. Most stays have the same division as the
// one before, so it charges such a series at its end.
func (l *ledgerCharges) addEntered(d *division, target int32, time float64) {
	if d != l.latest {
		l.add(l.latest, target, l.latestTime)
		l.enter(1)
		l.latest = d
		l.latestTime = 0
	}
	l.latestTime += time
}

// add charges a weighted time in seconds, spent in the state with division d, to the present outage. d may be nil.
func (l *ledgerCharges) add(d *division, target int32, time float64) {
	if d == nil {
		return
	}
	for _, c := range d.charges {
		if c.Target != target {
			continue
		}
		if c.Gauge == TimePresent { // it counts with or without an outage
			l.entered = addCharge(l.entered, c.Account, c.Amount*time)
		} else {
			l.open = addCharge(l.open, c.Account, c.Amount*time)
		}
	}
}

// enter moves the charges of the present outage to l.entered, because the outage has lasted long enough to count.
func (l *ledgerCharges) enter(weight float64) {
	for _, c := range l.open {
		l.entered = addCharge(l.entered, c.Account, weight*c.Amount)
	}
	l.open = l.open[:0]
}

// close moves the charges of the outages that count from l.entered to log, and multiplies them by scale.
func (l *ledgerCharges) close(log *causeLog, scale float64) {
	for _, c := range l.entered {
		log.Charges = append(log.Charges, charge{Account: c.Account, Amount: c.Amount * scale})
	}
	l.entered = l.entered[:0]
}

// addCharge adds amount to the charge on the account to, and returns list. It appends a charge if list has none on that
// account. The search is linear, so list should be short.
func addCharge(list []charge, to Account, amount float64) []charge {
	for i := range list {
		if list[i].Account == to {
			list[i].Amount += amount
			return list
		}
	}
	return append(list, charge{Account: to, Amount: amount})
}

// accountSums holds the statistics of one account over many runs. Below, x is the account's downtime in one run, and L
// is the length of that run.
type accountSums struct {
	Sum, sumOfSquares, sumOfCubes float64 // Σx, Σx² and Σx³
	withLength                    float64 // ΣxL
	peak                          float64 // the largest x
	runs                          int     // the number of runs in which x is not 0
}

// merge adds the sums of other runs.
func (s *accountSums) merge(other accountSums) {
	s.Sum += other.Sum
	s.sumOfSquares += other.sumOfSquares
	s.sumOfCubes += other.sumOfCubes
	s.withLength += other.withLength
	s.peak = max(s.peak, other.peak)
	s.runs += other.runs
}

// CauseSums holds the sums of the accounts that have been charged.
type CauseSums map[Account]accountSums

// AddRun totals the charges of a finished run by account, and adds each total to all as one observation. It skips
// totals of 0. sums holds the run's other statistics by target, of which only the length is used.
func (all CauseSums) AddRun(charges []charge, sums []stats.Vector) {
	totals := make(map[Account]float64)
	for _, c := range charges {
		totals[c.Account] += c.Amount
	}
	all.AddTotals(totals, sums)
}

// AddTotals is AddRun for charges that are totaled already.
func (all CauseSums) AddTotals(totals map[Account]float64, sums []stats.Vector) {
	for to, x := range totals {
		if x == 0 {
			continue
		}
		s := all[to]
		s.merge(accountSums{
			Sum:          x,
			sumOfSquares: x * x,
			sumOfCubes:   x * x * x,
			withLength:   x * sums[to.Target][stats.SimulatedTime],
			peak:         x,
			runs:         1,
		})
		all[to] = s
	}
}

// Merge adds the sums of other runs, account by account.
func (all CauseSums) Merge(other CauseSums) {
	for to, more := range other {
		s := all[to]
		s.merge(more)
		all[to] = s
	}
}

// sampleOf returns the sample that the account's target would have if this account were its only downtime. whole is the
// target's real sample. The methods that give a confidence interval for a target then also give one for the account.
//
// The result has only two statistics: the account's downtime (stats.UnservedTime), and the length of a run
// (stats.SimulatedTime).
func (s accountSums) sampleOf(whole stats.Sample) stats.Sample {
	n := whole.Runs
	mean := s.Sum / n
	m := stats.Moments{Runs: n}
	m.Mean[stats.SimulatedTime] = whole.Mean[stats.SimulatedTime]
	m.Comoments[stats.SimulatedTime][stats.SimulatedTime] = whole.Comoments[stats.SimulatedTime][stats.SimulatedTime]
	m.Mean[stats.UnservedTime] = mean
	// Convert the raw sums to sums over the deviations from the means. With L for the length of a run:
	//
	//	Σ(x-mean)²         = Σx² - mean·Σx
	//	Σ(x-mean)(L-meanL) = ΣxL - meanL·Σx
	//	Σ(x-mean)³         = Σx³ - 3·mean·Σx² + 2·mean²·Σx
	m.Comoments[stats.UnservedTime][stats.UnservedTime] = max(0, s.sumOfSquares-mean*s.Sum)
	m.Comoments[stats.SimulatedTime][stats.UnservedTime] = s.withLength - whole.Mean[stats.SimulatedTime]*s.Sum
	m.Cubes[stats.UnservedTime] = s.sumOfCubes - 3*mean*s.sumOfSquares + 2*mean*mean*s.Sum
	m.Peak[stats.UnservedTime] = s.peak
	m.Nonzero[stats.UnservedTime] = s.runs
	// BelowLength counts the runs in which the target was not down the whole time. If there are none, stats.Sample.Odds
	// gives only a lower bound. Accounts do not keep this count, so assume that no account filled a whole run.
	m.BelowLength[stats.UnservedTime] = int(n)
	whole.Moments = &m
	whole.RareSpread = stats.Vector{} // The account of a rare event has few hits, which widen its interval.
	return whole
}

// TargetsForCauses returns the indexes of the named targets in p.
func (p *Program) TargetsForCauses(names []string) (targets []int32) {
	for t := range p.Sys.Targets {
		// A program that simulates whether a store loses its data has no downtime to divide.
		if !p.IsStoreData && slices.Contains(names, p.Sys.Targets[t].Name) {
			targets = append(targets, int32(t))
		}
	}
	return targets
}

// Interval returns the confidence interval of the account's downtime, in seconds per year. whole is the sample of the
// account's target, and year is the length of a year in seconds.
func (s accountSums) Interval(whole stats.Sample, year float64) (low, high float64) {
	own := s.sampleOf(whole)
	if s.Sum > 0 {
		// With p for the downtime as a share of all time, find the interval of the odds p/(1-p). Then convert it to p.
		share := own.Odds(stats.UnservedTime).MapIncreasing(stats.ShareOfOdds)
		return share.Low * year, math.Min(share.High, 1) * year
	}
	// The total is zero or negative, because a failure can also reduce downtime, for example under a `not`. The
	// interval for the odds needs a positive total, so use the mean plus or minus Student's t times its standard error.
	downtime := stats.UnitVector(stats.UnservedTime)
	standardError := math.Sqrt(own.Variance(&downtime)) // of the account's mean downtime per run
	half := stats.StudentQuantile(own.Runs-1, 0.5+own.Confidence/2) * standardError
	scale := year / own.Mean[stats.SimulatedTime]
	return (own.Mean[stats.UnservedTime] - half) * scale, (own.Mean[stats.UnservedTime] + half) * scale
}
