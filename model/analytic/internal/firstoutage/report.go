package firstoutage

import (
	"math"
	"slices"

	"nines/model"
	"nines/model/analytic/coupled"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/internal/result"
	"nines/model/analytic/internal/structure"
	"nines/model/analytic/internal/value"
	"nines/model/bdd"
)

// A Reporter adds the mean time to failure and the reliability to the report of each target (a service or system).
// The embedded Structure holds the decision diagram of the targets.
type Reporter struct {
	*structure.Structure
	solver           *Solver
	outageByFunction map[bdd.Ref]Outage // cached results, by structure function
}

// NewReporter returns a Reporter for the targets of s. missionEnd is the time, in seconds, for which it calculates the
// reliability. totalTargets is the number of targets that share the work budget, including the targets of s.
func NewReporter(s *structure.Structure, missionEnd float64, totalTargets int) *Reporter {
	maxStates := s.StatesUntilOutage()
	work := int(workForAllTargets * float64(maxStates))
	// A structure that is split into independent modules took less work for its availability, so allow more here.
	if s.Modules != nil {
		work *= 2
	}
	solver := &Solver{
		Context:   s.Ctx,
		At:        missionEnd,
		Work:      work * len(s.Roots) / totalTargets,
		Waiting:   len(s.Roots), // the targets that are still to be solved
		cache:     s.Cache,
		lifetimes: map[string]*Lifetime{},
	}
	return &Reporter{Structure: s, solver: solver, outageByFunction: map[bdd.Ref]Outage{}}
}

// Add adds the mean time to the first outage and the reliability to the report of t, or the reasons for their absence.
// It also notes a warning if t mixes repairable parts with parts that have only a failure probability. If q asks only
// to decide requirements, Add may stop at wider bounds.
func (r *Reporter) Add(t *structure.Target, q result.Request) {
	o, decides := r.quickOutage(t, q)
	if !decides {
		o = r.meanOverStaticParts(t)
	}
	o.addTo(t.Report, model.MTTF, model.Reliability, r.solver.At)
	if text := r.drawnOnceWarning(t); text != "" {
		t.Remark(text, model.MTTF, model.Reliability)
	}
}

// quickOutage tries to bound the first outage of t with a small part of the work budget. It starts with little work
// and adds more until the bounds are within 10 % of each other and decide the requirements of q. decides reports
// whether it succeeded. It does not try if q.Deciding is nil. Nor does it try if the system is divided into submodels,
// since their error is added later.
func (r *Reporter) quickOutage(t *structure.Target, q result.Request) (o Outage, decides bool) {
	wantsFullPrecision := q.Deciding == nil
	hasSubmodels := r.Division != nil
	if wantsFullPrecision || hasSubmodels {
		return o, false
	}
	fullWork := r.solver.Work / max(1, r.solver.Waiting)
	const (
		growth   = 8   // each attempt gets this many times the work of the one before
		maxRatio = 1.1 // of an upper bound to its lower bound
	)
	// Stop while an attempt is still small compared with the target's full share of the work.
	for work := cheapStep / 4; growth*work < fullWork; work *= growth {
		quick := NewReporter(r.Structure, r.solver.At, 1) // its budget is replaced below
		quick.solver.Work = work
		quick.solver.Waiting = 1
		o = quick.meanOverStaticParts(t)
		found := result.New(t.Target)
		o.addTo(found, model.MTTF, model.Reliability, r.solver.At)
		narrow := o.Known && o.Mean.High <= maxRatio*o.Mean.Low && o.End.Down.High <= maxRatio*o.End.Down.Low
		if narrow && q.IsDecidedBy(&found.Result, model.MTTF, model.Reliability) {
			r.solver.Waiting--
			return o, true
		}
	}
	return o, false
}

// Within bounds the first outage of t using only the states with at most limit simultaneous failures. It also reports
// whether those were all the states. If limit is 0, the solver chooses the method as usual. Tests compare both cases
// with an enumeration of the states.
func (r *Reporter) Within(t *structure.Target, limit int) (o Outage, complete bool) {
	if limit == 0 {
		return r.outage(t, t.Up), true
	}
	whole := r.toProcessFunction(t.Up, r.Support(t.Up), t.Target.Node)
	rest, singles := r.solver.withoutSinglePoints(whole)
	p, err := r.solver.newProductChain(rest, singles.rate)
	if err != nil {
		return Outage{}, false
	}
	p.workAllowed = 10_000_000 // ample for a test
	o = p.boundWithin(limit)
	return o, o.Known && p.absorbed.unresolved() == 0
}

// addTo adds two measures to r. The mean time to the outage is added as the measure mean. The probability of no outage
// until missionEnd, in seconds, is added as the measure survival.
//
// A measure that is not known is recorded as omitted, with the reason. The mean is also omitted if the target may never
// fail, or if a bound of the mean is infinite.
func (o Outage) addTo(r *result.Report, mean, survival model.Measure, missionEnd float64) {
	switch {
	case !o.Known:
		r.Omit(o.Why, mean, survival)
		return
	case o.Never:
		r.Omit(model.MayNeverFail, mean)
	case math.IsInf(o.Mean.Low, 1):
		r.Omit(model.TooLong, mean)
	case math.IsInf(o.Mean.High, 1):
		r.Omit(o.Why, mean)
	default:
		r.Add(mean, o.Mean, o.Basis)
	}
	if o.HasEnd {
		r.AddChance(survival, missionEnd, o.End, o.Basis)
	} else {
		r.Omit(model.TooManyStates, survival)
	}
}

// outage returns the time to the first outage of t, given its structure function up. That function is t.Up, in which
// the caller may have fixed the states of the components that have only a failure probability.
//
// outage widens the bounds if the Markov chain of a group of interacting parts is truncated. It also records in the
// result's Basis any effect that the calculation neglects.
func (r *Reporter) outage(t *structure.Target, up bdd.Ref) Outage {
	o := r.solve(t, up)
	if t.Truncation != nil && o.Known {
		o.widenForTruncation(t.Truncation, r.solver.At)
	}
	if note := r.Neglected(t); note != "" {
		o.Basis.Leaves = note // the note on what the calculation leaves out
	}
	return o
}

// widenForTruncation lowers the lower bounds of o to allow for the states that a truncated Markov chain leaves out. cut
// describes those states, and missionEnd is in seconds.
//
// A truncated chain is optimistic. It treats the target as up while the limit on failures is exceeded, and as new
// afterward. So the upper bounds of o already hold. For the lower bounds, exceeding the limit counts as an outage too,
// which happens no earlier than after an exponential time. Such outages are positively correlated with the real ones.
// So the probability that neither occurs is at least the product of the two probabilities.
func (o *Outage) widenForTruncation(cut *structure.Truncation, missionEnd float64) {
	// The truncated chain never fails, but the full one may, as soon as the limit is exceeded.
	if o.Never {
		o.Never = false
		o.Why = model.TooManyStates
		o.Mean = value.Interval{Low: 1 / cut.Entered, Best: math.Inf(1), High: math.Inf(1)}
	}
	// cut.Share bounds the share of time beyond the limit, and cut.Entered how often per second the limit is exceeded.
	o.Mean.Low *= 1 - cut.Share              // nothing fails beyond the limit, so that time does not count
	o.Mean.Low /= 1 + cut.Entered*o.Mean.Low // adds cut.Entered to the failure rate, 1/o.Mean.Low
	// Make the same two corrections to the probabilities at the end of the mission.
	up := math.Pow(o.End.Up.Low, 1/(1-cut.Share))
	down := min(1, o.End.Down.High/(1-cut.Share))
	within := value.Exponential(cut.Entered, missionEnd) // Up is the probability that the limit is never exceeded
	o.End.Up.Low = up * within.Up.Low
	o.End.Down.High = min(1, down+up*within.Down.High)
	o.Basis.Note = structure.TruncationNote
}

// solve returns the time to the first outage of t, given its structure function up. It decrements r.solver.Waiting, and
// deducts the work that it spends from the solver's budget.
//
// Constant functions and series systems with constant failure rates have closed forms. Any other function goes to the
// solver, with a share of the remaining work. The result is not Known if that share is too small even to convert the
// function for the solver.
func (r *Reporter) solve(t *structure.Target, up bdd.Ref) Outage {
	r.solver.Waiting--
	switch up {
	case bdd.True:
		return Outage{Known: true, Never: true, HasEnd: true, End: value.Certainly(1, 0)}
	case bdd.False:
		return Outage{Known: true, HasEnd: true, End: value.Certainly(0, 1)}
	}
	if rate := r.seriesRate(up); rate > 0 {
		end := value.Exponential(rate, r.solver.At)
		return Outage{Known: true, Mean: value.Exactly(1 / rate), HasEnd: true, End: end}
	}
	blocks := r.Support(up)
	fairShare := r.solver.Work / max(r.solver.Waiting+1, 1) // Waiting no longer counts this target
	allowance := min(int(workPerTarget*float64(r.StatesUntilOutage())), fairShare)
	conversionCost := workPerNode * (len(blocks) + r.M.Size(up))
	if conversionCost > allowance {
		return Outage{Why: model.TooManyStates}
	}
	r.solver.Work -= conversionCost
	return r.solver.First(r.toProcessFunction(up, blocks, t.Target.Node), allowance)
}

// seriesRate returns the total failure rate, per second, if the given structure function is a series of blocks with
// constant failure rates. A block is an independent component or group. It returns 0 for any other function.
func (r *Reporter) seriesRate(up bdd.Ref) (total float64) {
	for up != bdd.True {
		b := r.BlockOf[r.M.Top(up)]  // the first block that up depends on
		given := r.Cases(up, b, nil) // what remains of up for each value of b
		ifWorking, ifFailed := given[0], given[1:]
		survivesFailure := slices.ContainsFunc(ifFailed, func(f bdd.Ref) bool { return f != bdd.False })
		if survivesFailure {
			return 0
		}
		c := r.ChainOf(b)
		// Leaving is the constant failure rate of the block, or 0 if it has none.
		if c == nil || c.Leaving() == 0 {
			return 0
		}
		total += c.Leaving()
		up = ifWorking
	}
	return total
}

// toProcessFunction converts a structure function of the given blocks into a Target, the form that the solver takes.
// Each block becomes a process, which describes how the block changes over time. root is the target's node in the
// system, and is used to find interchangeable parts.
func (r *Reporter) toProcessFunction(up bdd.Ref, blocks []*structure.Block, root int) *Target {
	t := &Target{Diagram: r.ByBlocks(up, blocks), Processes: make([]process.Process, len(blocks))}
	partOf := map[process.Process]int{}
	for i, b := range blocks {
		t.Processes[i] = r.ProcessOf(b)
		if part := b.SinglePart(); part != model.None {
			partOf[t.Processes[i]] = part
		}
	}
	// Where the system refers to each part decides which parts are interchangeable.
	const withSoftDependencies = false
	references := coupled.References(r.Sys, []int{root}, withSoftDependencies)
	t.Alike = func(some []process.Process) coupled.Symmetry {
		local := map[int]int{} // by part: its index in some
		for i, p := range some {
			if part, known := partOf[p]; known {
				local[part] = i
			}
		}
		// The constant function adds no further distinction between the parts.
		return coupled.NewSymmetry(r.Sys, local, func(int) string { return "" }, references)
	}
	t.Domain = func(p process.Process) bool {
		part, known := partOf[p]
		return known && containsParts(r.Sys, part)
	}
	return t
}

// containsParts reports whether some part of sys is directly inside domain. A part can name its failure domain in
// either of the fields Place and Causes.
func containsParts(sys *model.System, domain int) bool {
	isDomain := sys.Parts[domain].Kind == model.Domain
	return slices.ContainsFunc(sys.Parts, func(p model.Part) bool {
		return p.Place == domain || (isDomain && slices.Contains(p.Causes, domain))
	})
}
