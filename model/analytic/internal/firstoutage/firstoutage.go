// Package firstoutage finds how long a target stays up from when everything is as new: the mean time
// to the first outage, and the chance of none until a mission ends.
//
// A target is a function of independent processes. It is first divided: what it cannot do without is in series, and
// so is what remains in independent parts. Each of these is given to the methods, one file each, until one answers; the product of the curves is that of
// the target. Where its bounds are wide, methods that hold for all of it narrow them.
package firstoutage

import (
	"context"
	"math"
	"slices"

	"nines/model/analytic/coupled"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/internal/value"
	"nines/model/analytic/mdd"
	"nines/model/analytic/renewal"
	"nines/model/dist"
)

// A Target is up as long as a function of independent processes holds.
type Target struct {
	*mdd.Diagram
	Processes []process.Process // its variables

	// Alike finds which of some processes can change places without a difference to the target.
	Alike func([]process.Process) coupled.Symmetry

	// Domain says whether others stand in a process; such variables come first.
	Domain func(process.Process) bool
}

// An Outage is what is known of the first one.
type Outage struct {
	Known  bool
	Why    value.Reason // where it is not, or where the mean is not
	Basis  value.Basis
	Never  bool // it may stay up for ever
	Mean   value.Interval
	End    value.Chance // of none until the mission ends
	HasEnd bool         // that is known
}

// The work is counted in transitions looked at. With two million it takes about a second for all targets together.
const (
	AllTargets = 1.5     // what may be spent in all, times MaxStates
	oneTarget  = 0.5     // on one target
	PerNode    = 20      // the price of a node of the structure or the diagram
	perState   = 50      // the price of a state, beside its transitions
	slowGrowth = 3       // of the work, from step to step
	little     = 100_000 // what is spent though the bounds agree
)

// Gaps of bounds, relative for times and absolute for probabilities.
const (
	closeTime   = 2e-5 // relative: four digits are known, which is enough to look no further
	closeChance = 1e-5
	narrowGap   = 1e-3 // relative, for any
)

// A Solver works on the targets of one system, and remembers what they have in common.
type Solver struct {
	Context   context.Context
	At        float64 // s; the end of the mission
	Rare      bool    // it is the failure by then that counts, however small
	MaxStates int
	Work      int             // what is left of it
	Waiting   int             // targets that have not had their share
	Without   map[string]bool // methods that are left out, by name

	lifetimes map[string]*Lifetime // of subsystems, by their kind
}

// Allowance is what the next target may spend.
func (s *Solver) Allowance() int {
	return min(int(oneTarget*float64(s.MaxStates)), s.Work/max(s.Waiting+1, 1))
}

// Series is the outage of a target that is up while all processes have their first values, where each leaves it at the constant rate given.
func (s *Solver) Series(rate float64) Outage {
	return Outage{Known: true, Mean: value.Exactly(1 / rate), HasEnd: true, End: value.Exponential(rate, s.At)}
}

// First bounds the first outage of a target within some work.
func (s *Solver) First(t *Target, allowance int) Outage {
	rest, singleRate, ageing := s.withoutSinglePoints(t)
	if rest.Never() {
		return Outage{Known: true, HasEnd: true, End: value.Certainly(0, 1)}
	}
	if slices.ContainsFunc(rest.Processes, s.isDated) {
		return s.firstByDates(rest, singleRate, ageing, allowance)
	}
	b := s.inSeries(rest, rest.factors(), singleRate, ageing, allowance)
	// Bounds may be narrow already, or open what no number of outages tells: a small reliability.
	small := func(i value.Interval) bool { return i.High-i.Low <= narrowGap*i.Low }
	narrow := b.HasEnd && small(b.Mean) && (!s.Rare && (b.End.Up.Low < 0.5 || small(b.End.Up)) || small(b.End.Down))
	if b.Known && len(ageing) == 0 && len(rest.Processes) > 0 && !narrow && !s.Without["outages"] {
		if whole := s.countOutages(rest, b.Mean.High/b.Mean.Low-1); whole != nil && whole.cycles != nil {
			// The mean is one over the sum of the rates of both, that of cycles with an outage
			// being over all time and not only that when all is fully operational.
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
			b.Basis.Note = fromOutages
		}
	}
	if b.Known && !math.IsInf(b.Mean.Low, 1) && math.IsInf(b.Mean.High, 1) && len(ageing) == 0 {
		if _, joint := s.boundByStates(rest, singleRate, allowance); joint.Known && joint.Basis.Sound() {
			b.Mean, b.Why = b.Mean.Intersect(joint.Mean), joint.Why
		}
	}
	return b
}

// factors are the independent parts of a target that must all be up.
func (t *Target) factors() []*Target {
	var all []*Target
	for _, f := range t.Factors() {
		all = append(all, &Target{f.Diagram, t.Processes[f.From:f.To], t.Alike, t.Domain})
	}
	return all
}

func (s *Solver) isDated(p process.Process) bool {
	c, err := p.Chain(s.Context)
	return err == nil && c != nil && c.Dates != nil
}

// withoutSinglePoints takes out of a target what it cannot do without, as long as it is
// up: processes that leave their first value at a constant rate, of which the sum is
// given, and parts that age, by the laws of their failures.
func (s *Solver) withoutSinglePoints(t *Target) (rest *Target, rate float64, ageing [][]dist.Law) {
	single := t.Essential()
	rest = &Target{Alike: t.Alike, Domain: t.Domain}
	for i, p := range t.Processes {
		if single[i] {
			h := 0.0
			if c, err := p.Chain(s.Context); c != nil && err == nil {
				h = c.Leaving()
			}
			rate += h
			single[i] = h > 0
			if one := s.single(p); h == 0 && one != nil {
				if laws := one.Failures(); laws != nil {
					single[i], ageing = true, append(ageing, laws)
				}
			}
		}
		if !single[i] {
			rest.Processes = append(rest.Processes, p)
		}
	}
	rest.Diagram = t.Without(single)
	return rest, rate, ageing
}

// single is a process as a part by itself, nil where it is none, or changes at dates though nothing has failed.
func (s *Solver) single(p process.Process) process.Single {
	one, is := p.(process.Single)
	if c, err := p.Chain(s.Context); !is || err != nil || c.Dates != nil && !c.Dates.Still {
		return nil
	}
	return one
}

// inSeries bounds the first outage of a target that is up as long as each of
// some independent things is: single points that fail at the rate singleRate, parts that age, and
// subsystems with redundancy.
func (s *Solver) inSeries(whole *Target, parts []*Target, singleRate float64, ageing [][]dist.Law, allowance int) Outage {
	if len(ageing) == 0 && len(parts) == 1 && s.methodsFor(parts[0])[0] == Method(states{}) {
		_, b := s.boundByStates(parts[0], singleRate, allowance)
		return b
	}
	b := Outage{Known: true, Why: value.Ages, HasEnd: true, End: value.Certainly(1, 0), Never: true}
	var lives []*Lifetime
	if singleRate > 0 {
		curve := pointwise(func(t float64) value.Interval { return value.Exactly(math.Exp(-singleRate * t)) })
		lives = append(lives, &Lifetime{End: value.Exponential(singleRate, s.At), Scale: 1 / singleRate, Fastest: singleRate, Curve: curve})
	}
	for _, failures := range ageing {
		lives = append(lives, s.firstOf(failures))
	}
	// Those that are alike have the same one; what may be spent is divided among those that can be better.
	kinds, open := make([]string, len(parts)), map[string]bool{}
	for i, part := range parts {
		kinds[i] = s.kindOf(part)
		if l := s.lifetimes[kinds[i]]; l == nil || l.Better > 0 {
			open[kinds[i]] = true
		}
	}
	for i, part := range parts {
		l, most := s.lifetimes[kinds[i]], allowance/max(len(open), 1)
		if l == nil || l.Better > 0 && most >= l.Better {
			before, why := s.Work, value.Present
			if l, why = s.lifetimeOf(part, most); l == nil {
				return Outage{Why: why}
			}
			if l.Curve != nil {
				l.Curve = remembered(l.Curve)
			}
			if s.lifetimes == nil {
				s.lifetimes = map[string]*Lifetime{}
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
		b.Mean = meanOf(lives)
	}
	return b
}

// firstOf is the lifetime of a part that ages: until the first failure repairs play no role.
func (s *Solver) firstOf(failures []dist.Law) *Lifetime {
	_, failed := dist.RaceAt(failures, s.At)
	l := &Lifetime{End: value.Certainly(dist.RaceSurvival(failures, s.At), process.Sum(failed)), Scale: dist.Race(failures).Mean}
	l.Curve = pointwise(func(t float64) value.Interval { return value.Exactly(dist.RaceSurvival(failures, t)) })
	for _, law := range failures {
		l.Kinks = append(l.Kinks, dist.Breaks(law)...)
	}
	return l
}

// courses are those of the processes of a target, nil where one is not known: phases tell nothing of how a life begins.
func (s *Solver) courses(t *Target, times []float64, rates bool) []*process.Course {
	known, all := map[*process.Chain]*process.Course{}, make([]*process.Course, len(t.Processes))
	for i, p := range t.Processes {
		c, err := p.Chain(s.Context)
		if err != nil {
			return nil
		}
		if known[c] == nil {
			h, err := p.Course(s.Context, times, rates)
			if err != nil || !h.Exact && (c.Ageing || s.single(p) != nil) {
				return nil
			}
			known[c] = h
		}
		all[i] = known[c]
	}
	return all
}

// reversed turns moves round for mdd.Diagram.Preserved.
func reversed(moves []renewal.Move) []mdd.Move {
	var all []mdd.Move
	for _, m := range moves {
		all = append(all, mdd.Move{From: m.To, To: m.From})
	}
	return all
}
