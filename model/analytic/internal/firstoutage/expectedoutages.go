package firstoutage

import (
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic/internal/lists"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/internal/value"
	"nines/model/analytic/renewal"
)

// If parts age, or their repair times are not exponential, the first outage has no Markov chain. But the frequency of
// outages at any time follows from each part by itself, and so does the expected number N of outages by then. It bounds
// the probability of at least one:
//
//	N (1 - q) <= P(an outage) <= N,
//
// where q bounds the expected number of further outages after one (Bonferroni's inequality:
// P(n > 0) >= E(n) - E(n (n-1)/2)).
//
// If lives are exponential the system regenerates whenever everything is fully operational, and bounds for longer times
// follow from these cycles.

// hasOtherLaws reports whether t has a single part whose laws would need a phase-type approximation, or a process with planned work or
// inspections.
func (s *Solver) hasOtherLaws(t *Target) bool {
	return slices.ContainsFunc(t.Processes, func(p process.Process) bool {
		c := s.chain(p)
		return c != nil && (c.Single && len(c.Phases) > 0 || c.Dates != nil)
	})
}

// lifetimeByOutages bounds the first outage by the expected number of outages. The bounds are wide if failures often overlap.
func (s *Solver) lifetimeByOutages(t *Target, _ int) (*Lifetime, value.Reason) {
	return s.countOutages(t, math.Inf(1)), value.Present
}

// countOutages bounds the lifetime of t by its expected number of outages. It returns nil if a process of t is not a single part, if a
// repair can take t down, if the relative gap between the bounds would exceed worth, or if the bounds cannot be computed.
func (s *Solver) countOutages(t *Target, worth float64) *Lifetime {
	all, back := make([]renewal.Profile, len(t.Processes)), make([][]renewal.Move, len(t.Processes))
	failing, rest, itself, busy, square, operational, constant := 0.0, 0.0, 0.0, 0.0, 0.0, 1.0, true
	for i, p := range t.Processes {
		one := s.singlePart(p)
		if one == nil {
			return nil
		}
		a, values := one.Behaviour()
		u, ok := renewal.NewProfile(a, s.At)
		if !ok {
			return nil
		}
		hazards := make([]float64, len(p.LongRun().Pi))
		for state, rate := range u.Hazards {
			hazards[values[state]] += rate
		}
		u.Hazards = hazards
		all[i] = u
		rate := process.Sum(u.Hazards)
		failing, rest, itself, constant = failing+rate, rest+u.Residual, itself+rate*u.Residual, constant && u.Constant && !s.isDated(p)
		busy, square, operational = busy+rate*u.RepairTime, square+rate*u.Square, operational*u.Operational
		for j, state := range a.States[1:] {
			back[i] = append(back[i], lists.Map(state.Clocks, func(c model.Clock) renewal.Move { return renewal.Move{From: values[j+1], To: values[c.To]} })...)
		}
	}
	cluster := failing*rest - itself // expected failures of other parts before the parts that are failed at an outage have recovered
	if cluster > worth || !t.Preserved(func(i int) []renewal.Move { return back[i] }) {
		return nil
	}
	count, least, counts := s.expectedOutages(t)
	if !counts && !constant {
		return nil
	}
	// An upper bound on the probability that a part is failed, at any time after an outage.
	failed := func(i int) []float64 {
		p := min(1, process.Sum(all[i].Hazards)*all[i].RepairTime)
		values := process.Scaled(all[i].Hazards, p/max(process.Sum(all[i].Hazards), math.SmallestNonzeroFloat64))
		values[0] = 1 - p
		return values
	}
	again := t.Losses(failed, func(i int) []float64 { return all[i].Hazards }) + failing*t.Prob(failed).Q
	follow := min(1, cluster+again*s.At)
	down := value.Bracket(max(least, count*(1-follow)), count*(1-follow/2), min(1, count))
	if !counts {
		down = value.Bracket(0, 0, 1)
	}
	if !constant {
		return &Lifetime{Basis: value.Basis{Note: noteByOutages}, End: value.Chance{Up: down.Complement(), Down: down}}
	}
	// A regeneration cycle has outages in proportion to its length, and at most cluster more after the first.
	if busy < 1 {
		rest, cluster = rest/(1-busy), cluster/(1-busy)
	} else {
		rest, cluster = math.Inf(1), math.Inf(1)
	}
	high := t.Losses(func(i int) []float64 { return t.Processes[i].LongRun().Pi }, func(i int) []float64 {
		rates := make([]float64, len(t.Processes[i].LongRun().Pi)) // the long-run frequency of moves from value 0 to each other value
		for _, m := range t.Processes[i].LongRun().Moves {
			if m.From == 0 {
				rates[m.To] += m.Rate
			}
		}
		return rates
	}) / operational
	low := high * max(0, 1-cluster)
	l := &Lifetime{Basis: value.Basis{Note: noteByOutages}, Scale: 1 / high, Fastest: failing, cycles: &regenerationCycles{rate: value.Bracket(low, (low+high)/2, high), operational: operational, residual: rest}}
	up := func(t float64) value.Interval {
		// Cantelli's inequality bounds the probability that all repairs together exceed their mean time by more than x.
		// The rest of t is spent fully operational.
		most := 1.0
		for x := math.Sqrt(square * t); x < t && square > 0; x *= 1.5 {
			most = min(most, square*t/(square*t+x*x)+math.Exp(-low*max(0, t-busy*t-x)))
		}
		return value.Bracket(math.Exp(-high*t), math.Exp(-l.cycles.rate.Best*t), most)
	}
	l.Curve = curveOf(up)
	by := up(s.At)
	down = value.Bracket(max(down.Low, by.Complement().Low), down.Best, min(down.High, -math.Expm1(-high*s.At)))
	l.End = value.Chance{Up: down.Complement().Intersect(by), Down: down}
	return l
}

// regenerationCycles describes the regeneration cycles of a subsystem, which last from one moment at which everything is fully
// operational to the next.
type regenerationCycles struct {
	rate        value.Interval // 1/s; the rate at which cycles with an outage begin, while everything is fully operational
	operational float64        // the share of the time that everything is fully operational
	residual    float64        // s; a bound on the mean time from an outage to the end of its cycle
}

// expectedOutages returns count, the expected number of outages of t during the mission, and down, its highest point unavailability. down
// is a lower bound on the probability of an outage. known is false if the transient solutions are not available.
func (s *Solver) expectedOutages(t *Target) (count, down float64, known bool) {
	kinks := process.AllDates(s.Context, t.Processes, s.At)
	quickest := 0.0
	for _, p := range t.Processes {
		more, smooth := p.Kinks(s.At)
		if kinks == nil || !smooth {
			return 0, 0, false
		}
		quickest += s.chain(p).Fastest
		kinks = append(kinks, more...)
	}
	plan := renewal.NewSchedule(s.At, quickest, renewal.OscillatingRatio, kinks)
	courses := s.courses(t, plan.Times, true)
	if courses == nil {
		return 0, 0, false
	}
	for k, share := range plan.Weights {
		down = max(down, t.Prob(func(i int) []float64 { return courses[i].Values[k] }).Q)
		if share > 0 {
			count += share * s.At * t.Losses(func(i int) []float64 { return courses[i].Values[k] }, func(i int) []float64 { return courses[i].Leaving[k] })
		}
	}
	return count, down, true
}

const noteByOutages = "the solver derived bounds from the expected number of outages"
