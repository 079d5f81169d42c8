package firstoutage

import (
	"fmt"
	"math"

	"nines/model/analytic/coupled"
	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/internal/method"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/internal/value"
	"nines/model/analytic/renewal"
	"nines/model/dist"
	"nines/model/markov"
)

// lifetimeByDates solves the joint Markov chain of all processes. It is for targets in which planned work or inspections change the state of
// a process at fixed times.
func (s *Solver) lifetimeByDates(t *Target, _ int) (*Lifetime, value.Reason) {
	b := s.passageByDates(t, 0)
	if !b.Known {
		return nil, b.Why
	}
	return &Lifetime{End: b.End, Basis: b.Basis}, value.Present
}

const (
	maxDatedStates = 5000 // the most states that the joint chain may have
	maxPeriods     = 4    // common periods within which independent subsystems must settle
)

// firstByDates finds the first outage of a target with planned work or inspections. rest, singleRate and ageing are the results of
// withoutSinglePoints. It solves the joint chain of rest if the chain is small enough, and otherwise each independent subsystem separately,
// dividing the work allowance among them.
func (s *Solver) firstByDates(rest *Target, singleRate float64, ageing [][]dist.Law, allowance int) Outage {
	factors := rest.seriesSubsystems()
	b := Outage{Known: true, Why: model.DependsOnDates, HasEnd: true, End: value.Exponential(singleRate, s.At), Mean: value.Interval{High: math.Inf(1)}}
	if len(ageing) == 0 && !method.Off(s.Context)["dates"] {
		if joint := s.passageByDates(rest, singleRate); joint.Known || len(factors) == 1 && joint.Why != model.Aging {
			return joint
		}
		b.Mean = s.meanByDates(factors, singleRate)
	}
	for _, failures := range ageing {
		b.End = b.End.And(s.ageingLifetime(failures).End)
	}
	for _, f := range factors {
		l, why := s.lifetimeOf(f, allowance/len(factors))
		if l == nil {
			return Outage{Why: why}
		}
		b.End, b.Basis = b.End.And(l.End), b.Basis.And(l.Basis)
	}
	return b
}

// meanByDates returns the mean time to the first outage of the independent subsystems in factors, in series with each other and with a
// component that fails at the constant rate. It integrates the product of their reliabilities. Once the transients have died out, the
// product falls by the same ratio in each common period, so the remaining integral is a geometric series. It returns [0, +Inf] if it cannot
// find the mean.
func (s *Solver) meanByDates(factors []*Target, rate float64) value.Interval {
	unknown := value.Interval{High: math.Inf(1)}
	var all []*datedChain
	var works []model.Maintenance
	for _, f := range factors {
		c, _ := s.chainByDates(f)
		if c == nil || len(c.phases) > 0 {
			return unknown
		}
		all, works = append(all, c), append(works, c.works...)
	}
	calendar, _ := model.NewCalendar(works)
	dates := lists.FlatMap(all, func(c *datedChain) []float64 { return coupled.Dates(c.shifts, c.period, calendar.Period) })
	one := renewal.NewSchedule(calendar.Period, 0, renewal.SmoothRatio, process.Distinct(dates))
	times := lists.FlatMap(lists.Range(maxPeriods), func(k int) []float64 {
		return lists.Map(one.Times, func(t float64) float64 { return t + float64(k)*calendar.Period })
	})
	up := lists.Map(times, func(t float64) float64 { return math.Exp(-rate * t) })
	for _, c := range all {
		k := 0
		if c.Follow(nil, c.period, c.shifts, times, c.opts, func(m markov.Moment) {
			_, out := c.down.Split(m.Prob)
			up[k] *= out
			k++
		}) != nil {
			return unknown
		}
	}
	mean, last, share := 0.0, 0.0, 0.0 // the integral so far, that over the last period, and its ratio to the one before
	for k := range maxPeriods {
		before, was := last, share
		last = 0
		for i, w := range one.Weights {
			last += w * calendar.Period * up[k*len(one.Times)+i]
		}
		if mean += last; k > 0 {
			share = last / before
		}
		if off := (math.Abs(share-was) + value.Rounding) / (1 - share); k > 1 && off < value.OneNumber/4 {
			rest := last * share / (1 - share)
			return value.Bracket(mean+rest*(1-off), mean+rest, mean+rest*(1+off))
		}
	}
	return unknown
}

// A datedChain is the joint Markov chain of a subsystem with the down state absorbing, and the jumps it makes at fixed times of each
// period.
type datedChain struct {
	*markov.Space[string]
	down   markov.Set
	shifts []markov.Shift
	period float64
	works  []model.Maintenance // the planned work and inspections that cause the shifts
	phases []string
	opts   markov.Options
}

// passageByDates finds the first outage of subsystem t, in series with a component that fails at the constant rate, from the joint chain of
// t.
func (s *Solver) passageByDates(t *Target, rate float64) Outage {
	c, why := s.chainByDates(t)
	if c == nil {
		return Outage{Why: why}
	}
	p, err := c.PeriodicPassage(c.period, c.shifts, c.down, rate, []float64{s.At}, c.opts)
	if err != nil {
		return Outage{Why: model.DependsOnDates}
	}
	return Outage{Known: true, Mean: value.Exactly(p.Mean), Never: math.IsInf(p.Mean, 1), HasEnd: true, End: value.Certainly(p.Out[0], p.In[0]), Basis: value.Basis{Phases: c.phases}}
}

// chainByDates builds the joint chain of a subsystem, or returns the reason why it cannot. Processes move one at a
// time, except those that one date shifts together.
func (s *Solver) chainByDates(t *Target) (*datedChain, value.Reason) {
	p, err := s.newProductChain(t, 0)
	if err != nil {
		return nil, model.DependsOnDates
	}
	each := float64(len(t.Processes) * len(t.Processes)) // the work for one state: a sort after the move of each process
	p.opts.MaxStates, p.workAllowed = int(min(maxDatedStates, process.MostDated/10/each+1)), math.MaxInt
	chain := &datedChain{opts: p.opts}
	for _, c := range p.components {
		if chain.phases = append(chain.phases, c.Phases...); c.Ageing { // phases misjudge how rarely a young part fails
			return nil, model.Aging
		}
		if c.Dates != nil {
			chain.works = append(chain.works, c.Dates.Works...)
		}
	}
	calendar, _ := model.NewCalendar(chain.works)
	chain.period = calendar.Period
	chain.Space, chain.shifts, err = markov.ExplorePeriodic(p.start(), p.transitions, p.jumps(chain.period), p.opts)
	if err != nil || process.TooStiff(chain.Chain, 4*chain.period) {
		return nil, model.DependsOnDates
	}
	chain.down = chain.Where(func(name string) bool { return name == stateDown })
	return chain, value.Present
}

// A componentShift is the shift of one component's own chain.
type componentShift struct {
	component int
	rows      []markov.Row
}

// jumps lists the times of planned work and inspections within period, the common period of all components, each with its effect on the
// joint state.
func (p *productChain) jumps(period float64) (jumps []markov.Jump[string]) {
	var dates []float64
	for _, c := range p.components {
		if c.Dates != nil {
			dates = append(dates, c.Dates.Until(period)...)
		}
	}
	for _, date := range process.Distinct(dates) {
		var shifts []componentShift
		kind := ""
		for i, c := range p.components {
			for n := 0; c.Dates != nil && n < len(c.Dates.Shifts); n++ {
				if shift := c.Dates.Shifts[n]; math.Abs(math.Remainder(date-shift.At, c.Dates.Period)) < process.SameDate {
					shifts, kind = append(shifts, componentShift{i, shift.Rows}), kind+fmt.Sprint(i, n, " ")
				}
			}
		}
		jumps = append(jumps, markov.Jump[string]{At: date, Kind: kind, Next: func(name string, emit func(string, float64)) {
			if name == stateDown {
				emit(name, 1)
				return
			}
			p.setState(name)
			p.applyShifts(shifts, 1, emit)
		}})
	}
	return jumps
}

// applyShifts calls emit for each state that applying all of shifts to the current state can lead to, with weight times its probability.
// The current state is left unchanged.
func (p *productChain) applyShifts(shifts []componentShift, weight float64, emit func(string, float64)) {
	if len(shifts) == 0 {
		emit(p.stateName(), weight)
		return
	}
	i := shifts[0].component
	from := p.currentState[i]
	row := shifts[0].rows[from]
	for k, to := range row.To {
		p.currentState[i] = int(to)
		p.applyShifts(shifts[1:], weight*row.Prob[k], emit)
	}
	p.currentState[i] = from
}
