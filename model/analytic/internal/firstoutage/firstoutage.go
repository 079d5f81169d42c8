// Package firstoutage computes how long a target stays up from new: the mean time to the first outage (mttf), and the
// probability of no outage during a mission (reliability).
//
// A target is a function of independent processes. It is first divided into a series: its single points of failure, and
// the independent factors of the rest. Each factor goes to the methods in turn, one file each, until one answers; the
// target's reliability is the product. If its bounds are wide, methods for the whole target narrow them. METHODS.md has
// the formulas.
package firstoutage

import (
	"context"
	"math"
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/coupled"
	"nines/model/analytic/internal/method"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/internal/value"
	"nines/model/analytic/mdd"
	"nines/model/dist"
)

// A Target is a structure function of independent processes, given as a decision diagram. The target is up while the function is true.
type Target struct {
	*mdd.Diagram
	Processes []process.Process // the variables of the diagram

	// Alike returns the classes of the given processes that are interchangeable in the target.
	Alike func([]process.Process) coupled.Symmetry

	// Domain reports whether a process is a failure domain that contains other parts. Domains come first in Processes.
	Domain func(process.Process) bool
}

// An Outage holds what is known of a target's first outage.
type Outage struct {
	Known  bool
	Why    value.Reason // why it is not Known, or why the mean is unbounded
	Basis  value.Basis
	Never  bool // the target may stay up for ever
	Mean   value.Interval
	End    value.Chance // Up: no outage until the mission ends
	HasEnd bool         // End is known
}

// Work is counted in transitions visited. Two million take about a second.
const (
	workForAllTargets = 1.5     // the budget of all targets together, times the limit on states
	workPerTarget     = 0.5     // the budget of one target, times the limit on states
	workPerNode       = 20      // the price of a node of the structure or the diagram
	workPerState      = 50      // the price of a state, beside its transitions
	slowGrowth        = 3       // if a step costs at most this many times the last, the next doubles the failures followed
	cheapStep         = 100_000 // a step that costs less is taken even if the bounds are close enough
)

// Tolerances for the gap between a lower and an upper bound.
const (
	meanTolerance        = 2e-5 // relative, for the mean time: four digits
	reliabilityTolerance = 1e-5 // absolute, for the reliability
	narrowGap            = 1e-3 // relative; wider bounds are narrowed by counting outages
)

// A Solver finds the first outages of the targets of one system, and caches the subsystems that they share.
type Solver struct {
	Context context.Context
	At      float64 // s; the end of the mission
	Rare    bool    // the probability of an outage is wanted to relative accuracy, however small it is
	Work    int     // the remaining budget
	Waiting int     // the number of targets that have not had their share of Work

	lifetimes map[string]*Lifetime // of subsystems, by behaviourKey
}

// First returns bounds on the mean time to the first outage of t, which is not constant, and on its reliability. allowance is the most work
// it may spend.
func (s *Solver) First(t *Target, allowance int) Outage {
	rest, singleRate, ageing := s.withoutSinglePoints(t)
	if s.hasDates(rest) {
		return s.firstByDates(rest, singleRate, ageing, allowance)
	}
	b := s.inSeries(rest.seriesSubsystems(), singleRate, ageing, allowance)
	// Counting outages cannot help if the bounds are narrow already, or if only a small reliability is uncertain.
	small := func(i value.Interval) bool { return i.High-i.Low <= narrowGap*i.Low }
	narrow := b.HasEnd && small(b.Mean) && (!s.Rare && (b.End.Up.Low < 0.5 || small(b.End.Up)) || small(b.End.Down))
	if b.Known && len(ageing) == 0 && len(rest.Processes) > 0 && !narrow && !method.Off(s.Context)["outages"] {
		if whole := s.countOutages(rest, b.Mean.High/b.Mean.Low-1); whole != nil && whole.cycles != nil {
			// The mean is one over the sum of the single points' rate and the rate of cycles with an outage. The latter
			// is taken over all time here, not only the time when everything is fully operational.
			c := whole.cycles
			longest, least := math.Inf(1), 1/(singleRate+c.rate.High)
			if low := c.rate.Low * c.operational; low > 0 {
				longest = 1 / (singleRate + low*max(0, 1-singleRate*c.residual))
				if often := c.rate.High * c.operational; singleRate == 0 {
					least = max(least, (1-often*c.residual)/often)
				}
			}
			b.Mean = b.Mean.Intersect(value.Bracket(least, (least+longest)/2, longest))
			b.End = b.End.Intersect(whole.End.And(value.Exponential(singleRate, s.At)))
			b.Basis.Note = noteByOutages
		}
	}
	if b.Known && !math.IsInf(b.Mean.Low, 1) && math.IsInf(b.Mean.High, 1) && len(ageing) == 0 {
		if _, joint := s.boundByStates(rest, singleRate, allowance); joint.Known && joint.Basis.Sound() {
			b.Mean, b.Why = b.Mean.Intersect(joint.Mean), joint.Why
		}
	}
	return b
}

// seriesSubsystems splits a target into independent subsystems in series.
func (t *Target) seriesSubsystems() []*Target {
	return lists.Map(t.Factors(), func(f mdd.Factor) *Target { return &Target{f.Diagram, t.Processes[f.From:f.To], t.Alike, t.Domain} })
}

// chain returns the chain of a process, or nil if it has none or cannot build it.
func (s *Solver) chain(p process.Process) *process.Chain {
	c, _ := p.Chain(s.Context)
	return c
}

// isDated reports whether planned work or inspections affect a process.
func (s *Solver) isDated(p process.Process) bool {
	c := s.chain(p)
	return c != nil && c.Dates != nil
}

// hasDates reports whether planned work or inspections affect any process of t.
func (s *Solver) hasDates(t *Target) bool { return slices.ContainsFunc(t.Processes, s.isDated) }

// withoutSinglePoints returns t without its single points of failure, as rest. rate is the total failure rate of the removed processes that
// fail at a constant rate. ageing has the competing failure laws of each removed part that ages. A single point of failure of neither kind
// stays in rest.
func (s *Solver) withoutSinglePoints(t *Target) (rest *Target, rate float64, ageing [][]dist.Law) {
	single := t.Essential()
	rest = &Target{Alike: t.Alike, Domain: t.Domain}
	for i, p := range t.Processes {
		if c := s.chain(p); single[i] && c != nil && c.Leaving() > 0 {
			rate += c.Leaving()
		} else if one := s.singlePart(p); single[i] && one != nil && one.Failures() != nil {
			ageing = append(ageing, one.Failures())
		} else {
			single[i], rest.Processes = false, append(rest.Processes, p)
		}
	}
	rest.Diagram = t.Without(single)
	return rest, rate, ageing
}

// singlePart returns p as a process.Single. It returns nil if p is not a single part or has no chain, or if scheduled events can change the
// part's state while it is up.
func (s *Solver) singlePart(p process.Process) process.Single {
	one, _ := p.(process.Single)
	if c := s.chain(p); c == nil || c.Dates != nil && !c.Dates.Still {
		return nil
	}
	return one
}

// inSeries bounds the first outage of a series system of independent elements: the redundant subsystems in parts, single points of failure
// with the total failure rate singleRate, and ageing parts with the failure laws in ageing. allowance is the most work it may spend.
func (s *Solver) inSeries(parts []*Target, singleRate float64, ageing [][]dist.Law, allowance int) Outage {
	if len(ageing) == 0 && len(parts) == 1 && len(s.methodsFor(parts[0])) == 1 { // only the Markov chain, which can take the single points along
		_, b := s.boundByStates(parts[0], singleRate, allowance)
		return b
	}
	b := Outage{Known: true, Why: model.Aging, HasEnd: true, End: value.Certainly(1, 0), Never: true}
	var lives []*Lifetime
	if singleRate > 0 {
		curve := curveOf(func(t float64) value.Interval { return value.Exactly(math.Exp(-singleRate * t)) })
		lives = append(lives, &Lifetime{End: value.Exponential(singleRate, s.At), Scale: 1 / singleRate, Fastest: singleRate, Curve: curve})
	}
	lives = append(lives, lists.Map(ageing, s.ageingLifetime)...)
	// Equal subsystems share one lifetime. The allowance is divided among the kinds whose bounds can still be improved.
	kinds, open := make([]string, len(parts)), map[string]bool{}
	for i, part := range parts {
		kinds[i] = s.behaviourKey(part)
		if l := s.lifetimes[kinds[i]]; l == nil || l.Better > 0 {
			open[kinds[i]] = true
		}
	}
	for i, part := range parts {
		l, most := s.lifetimes[kinds[i]], allowance/max(len(open), 1)
		if l == nil || l.Better > 0 && most >= l.Better {
			var why value.Reason
			before := s.Work
			if l, why = s.lifetimeOf(part, most); l == nil {
				return Outage{Why: why}
			}
			if l.Curve != nil {
				l.Curve = l.Curve.cached()
			}
			s.lifetimes[kinds[i]], allowance = l, allowance-(before-s.Work)
		}
		delete(open, kinds[i])
		lives = append(lives, l)
	}
	followed := true
	for _, l := range lives {
		b.End = b.End.And(l.End)
		b.Never = b.Never && l.Endless
		b.Basis = b.Basis.And(l.Basis)
		followed = followed && l.Curve != nil
	}
	b.Mean = value.Interval{High: math.Inf(1)}
	if followed && !b.Never {
		b.Mean = meanOfProduct(lives)
	}
	return b
}

// ageingLifetime returns the lifetime of an ageing single point of failure. Repairs play no role before its first failure.
func (s *Solver) ageingLifetime(failures []dist.Law) *Lifetime {
	_, failed := dist.RaceAt(failures, s.At)
	l := &Lifetime{End: value.Certainly(dist.RaceSurvival(failures, s.At), process.Sum(failed)), Scale: dist.Race(failures).Mean}
	l.Curve = curveOf(func(t float64) value.Interval { return value.Exactly(dist.RaceSurvival(failures, t)) })
	l.Kinks = lists.FlatMap(failures, dist.Breaks)
	return l
}

// courses returns the transient solution of each process of t at times, or nil if any is unknown. If rates is set, the solutions include
// failure frequencies. A phase-type approximation is rejected for a single part and for any time to failure, since it misjudges how rarely
// a young part fails.
func (s *Solver) courses(t *Target, times []float64, rates bool) []*process.Course {
	all := process.Courses(s.Context, t.Processes, times, rates)
	for i, course := range all {
		if p := t.Processes[i]; !course.Exact && (s.chain(p).Ageing || s.singlePart(p) != nil) {
			return nil
		}
	}
	return all
}
