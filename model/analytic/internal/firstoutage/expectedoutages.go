package firstoutage

import (
	"math"
	"slices"

	"nines/model/analytic/internal/process"
	"nines/model/analytic/internal/value"
	"nines/model/analytic/renewal"
)

// If parts age, or their repair times are not exponential, there is no Markov chain for the first outage. But each part
// can still be solved separately. That gives the frequency of outages at any time, and so the expected number N of
// outages during the mission. N bounds the probability of at least one outage:
//
//	N (1 - q) <= P(an outage) <= N
//
// Here q bounds the expected number of further outages after an outage. The lower bound follows from Bonferroni's
// inequality for the random number n of outages: P(n > 0) >= E(n) - E(n (n-1)/2).
//
// If lifetimes are exponential, the system regenerates whenever everything is fully operational. Bounds for longer
// times follow from these regeneration cycles.

// noteByOutages is the note on results whose bounds come from this method.
const noteByOutages = "the solver derived bounds from the expected number of outages"

// hasNonMarkovProcess reports whether t has a process that a plain Markov chain does not describe exactly. That is a
// single part whose distributions (laws) are not exponential, or a process with maintenance or inspections.
func (s *Solver) hasNonMarkovProcess(t *Target) bool {
	return slices.ContainsFunc(t.Processes, func(p process.Process) bool {
		c := s.chainOf(p)
		if c == nil {
			return false
		}
		// Phases names the distributions that the chain only approximates. Dates is set for maintenance or inspections.
		nonExponentialPart := c.Single && len(c.Phases) > 0
		return nonExponentialPart || c.Dates != nil
	})
}

// lifetimeByOutages bounds the lifetime of t by its expected number of outages. The bounds are wide if failures often
// overlap. It returns nil if the method does not apply.
func (s *Solver) lifetimeByOutages(t *Target, _ int) (*Lifetime, value.Reason) {
	anyGap := math.Inf(1)
	return s.boundByOutageCount(t, anyGap), notApplicable
}

// partProfiles holds bounds on the failures and repairs of the parts of a subsystem during the mission.
type partProfiles struct {
	parts      []renewal.Profile // by process; Hazards holds the highest failure rate into each value
	recoveries [][]renewal.Move  // by process: all moves out of its failed states

	ratesAreConstant bool    // all failure rates are constant, and there are no inspections
	failureRate      float64 // the sum of the highest failure rates
	residual         float64 // the sum of the mean residual repair times
	ownResidual      float64 // the sum of each part's failure rate times its own mean residual repair time
	load             float64 // the sum of each part's failure rate times its mean repair time
	variance         float64 // the sum of each part's failure rate times the second moment of its repair time
	operational      float64 // the share of time in which all parts are fully operational
}

// profileParts returns bounds on the failure rates and repair times of each process of t, with their totals. It returns
// nil if a process is not a single part, or if its failure rate or repair time is unbounded.
func (s *Solver) profileParts(t *Target) *partProfiles {
	all := &partProfiles{
		parts:            make([]renewal.Profile, len(t.Processes)),
		recoveries:       make([][]renewal.Move, len(t.Processes)),
		ratesAreConstant: true,
		operational:      1,
	}
	for i, p := range t.Processes {
		part := s.singlePart(p)
		if part == nil {
			return nil
		}
		automaton, values := part.Behaviour() // the part's state machine, and the value of each state
		profile, ok := renewal.NewProfile(automaton, s.At)
		if !ok {
			return nil
		}
		// NewProfile gives the failure rates by state. Add them up by value.
		hazards := make([]float64, len(p.LongRun().Pi))
		for state, rate := range profile.Hazards {
			hazards[values[state]] += rate
		}
		profile.Hazards = hazards
		all.parts[i] = profile

		rate := process.Sum(hazards)
		all.ratesAreConstant = all.ratesAreConstant && profile.Constant && !s.isDated(p)
		all.failureRate += rate
		all.residual += profile.Residual
		all.ownResidual += rate * profile.Residual
		all.load += rate * profile.RepairTime
		all.variance += rate * profile.Square
		all.operational *= profile.Operational
		for from := 1; from < len(automaton.States); from++ { // state 0 is fully operational
			for _, c := range automaton.States[from].Clocks { // the transitions out of this state
				all.recoveries[i] = append(all.recoveries[i], renewal.Move{From: values[from], To: values[c.To]})
			}
		}
	}
	return all
}

// overlappingFailures returns a bound on the expected number of further failures during one recovery. The recovery
// begins at an outage, and ends when the parts that were failed at that moment are back.
func (p *partProfiles) overlappingFailures() float64 {
	// Each part's repair overlaps with the failures of all parts but itself.
	return p.failureRate*p.residual - p.ownResidual
}

// hazards returns, for each value of process i, the highest rate at which the part fails into that value.
func (p *partProfiles) hazards(i int) []float64 { return p.parts[i].Hazards }

// worstDistribution returns a pessimistic distribution of the values of process i. At no time after an outage is the
// part more likely to be failed than in this distribution. The probability of being failed is the highest failure rate
// times the mean repair time, capped at 1.
func (p *partProfiles) worstDistribution(i int) []float64 {
	rate := process.Sum(p.hazards(i))
	failed := min(1, rate*p.parts[i].RepairTime)
	// Divide the probability of being failed among the values, in proportion to their failure rates.
	values := process.Scaled(p.hazards(i), failed/max(rate, math.SmallestNonzeroFloat64))
	values[0] = 1 - failed // value 0 means that the part works
	return values
}

// boundByOutageCount bounds the lifetime of t by its expected number of outages. It returns nil in any of these cases:
//
//   - A process of t is not a single part.
//   - A repair can take t down.
//   - The relative gap between the bounds would exceed maxGap.
//   - The bounds cannot be computed.
//
// The result has a reliability curve only if all failure rates are constant and there are no inspections. Otherwise it
// describes just the end of the mission.
func (s *Solver) boundByOutageCount(t *Target, maxGap float64) *Lifetime {
	parts := s.profileParts(t)
	if parts == nil || parts.overlappingFailures() > maxGap {
		return nil
	}
	// Preserved reports whether none of the given moves can take t down.
	if !t.Preserved(func(i int) []renewal.Move { return parts.recoveries[i] }) {
		return nil
	}
	expected, countKnown := s.expectedOutages(t)
	if !countKnown && !parts.ratesAreConstant {
		return nil
	}
	// laterRate bounds how often later outages begin. It counts the failures that take t down, and all failures that
	// occur while t is down already.
	outageRate := t.Losses(parts.worstDistribution, parts.hazards)
	unavailability := t.Prob(parts.worstDistribution).Q
	laterRate := outageRate + parts.failureRate*unavailability
	further := min(1, parts.overlappingFailures()+laterRate*s.At) // q in the formula at the top of the file

	// down bounds the probability of an outage. Bracket takes the lower bound, the best estimate and the upper bound.
	down := value.Bracket(0, 0, 1)
	if countKnown {
		low := max(expected.peakUnavailability, expected.count*(1-further))
		down = value.Bracket(low, expected.count*(1-further/2), min(1, expected.count))
	}
	if !parts.ratesAreConstant {
		return &Lifetime{Basis: value.Basis{Note: noteByOutages}, End: value.Chance{Up: down.Complement(), Down: down}}
	}
	return s.lifetimeByCycles(t, parts, down)
}

// lifetimeByCycles bounds the time to the first outage of t by its regeneration cycles. A cycle is the period between
// two returns to the state in which all parts are fully operational. All parts must have constant failure rates. The
// argument down holds the known bounds on the probability of an outage during the mission, which the result narrows.
func (s *Solver) lifetimeByCycles(t *Target, parts *partProfiles, down value.Interval) *Lifetime {
	// Further failures prolong a repair. As with the busy period of a queue, this divides both the residual repair time
	// and the number of overlapping failures by 1-load.
	residual := math.Inf(1)
	overlapping := math.Inf(1)
	if parts.load < 1 {
		residual = parts.residual / (1 - parts.load)
		overlapping = parts.overlappingFailures() / (1 - parts.load)
	}
	// high and low bound the rate of cycles with an outage. The rate is measured on a clock that runs only while all
	// parts are fully operational. The upper bound assumes that no cycle has a second outage.
	high := t.steadyOutageRate() / parts.operational
	low := high * max(0, 1-overlapping)
	cycles := &regenerationCycles{
		rate:        value.Bracket(low, (low+high)/2, high),
		operational: parts.operational,
		residual:    residual,
	}
	reliability := func(at float64) value.Interval {
		upper := parts.reliabilityUpperBound(low, at)
		return value.Bracket(math.Exp(-high*at), math.Exp(-cycles.rate.Best*at), upper)
	}
	up := reliability(s.At)
	downLow := max(down.Low, up.Complement().Low)
	downHigh := min(down.High, -math.Expm1(-high*s.At))
	down = value.Bracket(downLow, down.Best, downHigh)
	return &Lifetime{
		End:     value.Chance{Up: down.Complement().Intersect(up), Down: down},
		Curve:   curveOf(reliability),
		Scale:   1 / high,
		Fastest: parts.failureRate,
		Basis:   value.Basis{Note: noteByOutages},
		cycles:  cycles,
	}
}

// reliabilityUpperBound bounds the reliability at the time at, in seconds, from above. cycleRate is a lower bound on
// the rate of cycles with an outage, per second of being fully operational.
//
// The time spent fully operational is the elapsed time minus the time in repair. By Cantelli's inequality, the time in
// repair exceeds its mean by x with a probability of at most variance/(variance+x²). Every x gives a bound, so the best
// of several is used.
func (p *partProfiles) reliabilityUpperBound(cycleRate, at float64) float64 {
	variance := p.variance * at
	bound := 1.0
	for x := math.Sqrt(variance); x < at && p.variance > 0; x *= 1.5 {
		repairsTakeLonger := variance / (variance + x*x)
		operationalTime := max(0, at-p.load*at-x)
		bound = min(bound, repairsTakeLonger+math.Exp(-cycleRate*operationalTime))
	}
	return bound
}

// steadyOutageRate returns how often per second, in the steady state, the failure of a fully operational process takes
// t down.
func (t *Target) steadyOutageRate() float64 {
	failures := func(i int) []float64 { // the frequency of moves from value 0 to each other value
		steady := t.Processes[i].LongRun()
		rates := make([]float64, len(steady.Pi))
		for _, m := range steady.Moves {
			if m.From == 0 {
				rates[m.To] += m.Rate
			}
		}
		return rates
	}
	return t.Losses(t.steadyDistribution, failures)
}

// steadyDistribution returns the steady-state probabilities of the values of t.Processes[i].
func (t *Target) steadyDistribution(i int) []float64 { return t.Processes[i].LongRun().Pi }

// regenerationCycles describes the regeneration cycles of a subsystem. A cycle lasts from one moment at which
// everything is fully operational to the next.
type regenerationCycles struct {
	rate        value.Interval // cycles with an outage that begin per second of being fully operational
	operational float64        // the share of time in which everything is fully operational
	residual    float64        // a bound on the mean time from an outage to the end of its cycle, in seconds
}

// meanTimeToOutage bounds the mean time to the first outage, in seconds. The subsystem is in series with single points
// of failure, whose total failure rate is singleRate. The mean is 1/(singleRate + the rate of cycles with an outage).
func (c *regenerationCycles) meanTimeToOutage(singleRate float64) value.Interval {
	shortest := 1 / (singleRate + c.rate.High)
	longest := math.Inf(1)
	// low and high are rates over all time, not only over the time in which everything is fully operational.
	if low := c.rate.Low * c.operational; low > 0 {
		// A cycle with an outage counts only if no single point of failure fails before that cycle ends.
		longest = 1 / (singleRate + low*max(0, 1-singleRate*c.residual))
		if singleRate == 0 {
			high := c.rate.High * c.operational
			shortest = max(shortest, (1-high*c.residual)/high)
		}
	}
	return value.Bracket(shortest, (shortest+longest)/2, longest)
}

// An outageCount describes the outages of a target during the mission.
type outageCount struct {
	count              float64 // the expected number of outages
	peakUnavailability float64 // the highest point unavailability, a lower bound on the probability of an outage
}

// expectedOutages counts the outages of t during the mission. known is false if the transient solutions are not
// available.
func (s *Solver) expectedOutages(t *Target) (expected outageCount, known bool) {
	// Collect the kinks, the times at which the solution is not smooth. They start with the dates of maintenance and
	// inspections. AllDates returns nil if following these dates would take too long.
	kinks := process.AllDates(s.Context, t.Processes, s.At)
	fastest := 0.0
	for _, p := range t.Processes {
		more, kinksKnown := p.Kinks(s.At)
		if kinks == nil || !kinksKnown {
			return outageCount{}, false
		}
		fastest += s.chainOf(p).Fastest
		kinks = append(kinks, more...)
	}
	// Integrate the outage frequency over the mission. The schedule holds the times and weights of a quadrature. A
	// course is the transient solution of one process at those times, with its failure frequencies in Leaving.
	schedule := renewal.NewSchedule(s.At, fastest, renewal.OscillatingRatio, kinks)
	courses := s.transientSolutions(t, schedule.Times, withFrequencies)
	if courses == nil {
		return outageCount{}, false
	}
	for k, weight := range schedule.Weights {
		values := func(i int) []float64 { return courses[i].Values[k] }
		failures := func(i int) []float64 { return courses[i].Leaving[k] }
		unavailability := t.Prob(values).Q
		expected.peakUnavailability = max(expected.peakUnavailability, unavailability)
		if weight > 0 {
			// The weights sum to 1, and Losses is the frequency of outages at this time.
			expected.count += weight * s.At * t.Losses(values, failures)
		}
	}
	return expected, true
}
