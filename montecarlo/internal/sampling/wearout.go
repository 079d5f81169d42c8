package sampling

import (
	"cmp"
	"math"
	"slices"

	"nines/model/dist"
	"nines/montecarlo/internal/engine"
	"nines/montecarlo/internal/random"
)

// This file forces the failures of components that age, by conditioning on their ages. A component of the age a fails
// within the time t with the probability 1 - S(a+t)/S(a), where S is the survival function of its life. So a branch
// first draws how long a state would last without a failure. It then calculates the probability of any failure in that
// time, and draws the first failure given that there is one. No weight is negative, and no hazard rate must be bounded.
//
// That takes work for each component in each state, and is not needed while a branch is short beside a smooth life.
// Until then, the component is forced at its mean rate, and fireForced corrects for its age. In a mission, a life that
// fails young is never smooth enough for that.

// shortShare is the number of failures that a module of old components may expect in a branch that counts as short. It
// limits the negative weights of fireForced, and the error of engine.Rule.Hazard.
const shortShare = 1.0 / 8

// maxHazard replaces the infinite hazard rate at the very end of a bounded life. It is per second.
const maxHazard = 1e50

// agingPlan says when branches begin to condition on the ages in each module.
type agingPlan struct {
	from           []float64 // by module: the seconds since the start of a branch, or +Inf
	modules        []int32   // those with a finite time, sorted by it
	hasYoungSpares bool
}

// planAging sets p.aging, p.freshAging and p.youngLives.
func (p *Plan) planAging(x *Sampler) {
	p.aging = p.agingPlanFor(x, false)
	p.freshAging = p.agingPlanFor(x, true)
}

// agingPlanFor returns the plan for the branches of a mission if isFresh is set, and otherwise for the steady state.
func (p *Plan) agingPlanFor(x *Sampler, isFresh bool) agingPlan {
	a := agingPlan{from: slices.Repeat([]float64{math.Inf(1)}, len(p.Modules))}
	byRule := map[int32]float64{}
	for i := 0; i < len(x.Modules) && p.HasAging; i++ {
		m := &x.Modules[i]
		if _, known := byRule[m.Rule]; !known {
			byRule[m.Rule] = a.conditionsFrom(x, m)
			for _, timer := range x.Details[m.Initial].Timers {
				if isFresh && failsYoung(timer.Law) {
					byRule[m.Rule] = 0
					p.youngLives = append(p.youngLives, timer.Law)
				}
			}
		}
		if a.from[i] = byRule[m.Rule]; !math.IsInf(a.from[i], 1) {
			a.modules = append(a.modules, int32(i))
		}
	}
	slices.SortStableFunc(a.modules, func(i, j int32) int { return cmp.Compare(a.from[i], a.from[j]) })
	return a
}

// aging returns the plan for the present branch. Only the branches of a mission have a deadline.
func (x *Sampler) aging() *agingPlan {
	if x.branches.deadline > 0 {
		return &x.P.freshAging
	}
	return &x.P.aging
}

// failsYoung reports whether the earliest failures of a life come at several times its mean rate, as with a Weibull
// shape below about 0.85. The weights of fireForced then have a heavy tail in a new system.
func failsYoung(life dist.Law) bool {
	const earliest, severalTimes = 1e-3, 3
	return engine.HasDensity(life) && life.Hazard(life.Quantile(earliest))*life.Mean() > severalTimes
}

// conditionsFrom returns the seconds after which a branch conditions on the ages in m, or +Inf if nothing ages there.
func (a *agingPlan) conditionsFrom(x *Sampler, m *engine.ModuleState) float64 {
	initial := &x.Details[m.Initial]
	if r := x.P.Rules[m.Rule]; r.IsIndependentComponent() && initial.WearOutRate > 0 {
		return shortShare * r.MeanLife() // Its unknown age smooths its hazard rate.
	}
	if x.P.Rules[m.Rule].Renews() { // The mean rates are only estimates.
		a.hasYoungSpares = true
		return 0
	}
	rate := 0.0 // of the module's failures, if all its components are old
	for _, timer := range initial.Timers {
		switch {
		case engine.Memoryless(timer.Law) || !engine.HasDensity(timer.Law):
		case timer.Speed < 1:
			a.hasYoungSpares = true
			rate = math.Inf(1)
		case !x.HasUsableHazard(timer.Law):
			rate = math.Inf(1)
		default:
			rate += max(1/timer.Mean(), timer.Hazard(timer.SurvivalQuantile(1e-3)))
		}
	}
	return shortShare / rate
}

// startAgingSets gives random ages to the interacting components, for branches that follow no warm-up.
func (x *Sampler) startAgingSets() {
	for i, module := range x.P.aging.modules {
		if !x.P.Rules[x.Modules[module].Rule].IsIndependentComponent() {
			x.StartTimers(module)
			x.StartAged(x.P.aging.modules[i : i+1])
			x.MergeTimers()
		}
	}
}

// knowsAges reports whether the ages in a module with wear-out failures are known. A branch of the steady state does not
// know the age of an independent component at first.
func (x *Sampler) knowsAges(module int32) bool { return len(x.Modules[module].Timers) > 0 }

// isConditioned reports whether a failure is forced by conditioning at the present time of a branch.
func (x *Sampler) isConditioned(module, transitionID int32) bool {
	return x.Transitions[transitionID].IsWearOut && x.Now >= x.aging().from[module]
}

// forcingRate returns the rate at which a failure is forced at the present time of a branch.
func (x *Sampler) forcingRate(module, transitionID int32) float64 {
	if x.isConditioned(module, transitionID) {
		return x.rateNow(module, transitionID)
	}
	return x.Transitions[transitionID].Rate
}

// Hazard returns the current rate, per second, of the wear-out failure with the given clock in a module. The result is
// 0 if the clock is not running as a wear-out failure. If the age of the component is unknown, the rate is averaged
// over its steady-state ages.
func (x *Sampler) Hazard(module, clock int32) float64 {
	m := &x.Modules[module]
	if r := x.Tables[m.Rule].Rule; r.IsIndependentComponent() && !x.knowsAges(module) {
		return r.Hazard(clock, x.Now)
	}
	for i := range m.Timers {
		if t := &m.Timers[i]; t.Clock == clock && t.IsWearOut {
			return t.Speed * x.Details[m.State].Timers[i].Hazard(t.AgeAt(x.Origin+x.Now))
		}
	}
	return 0
}

// A life is a running wear-out failure that is forced by conditioning.
type life struct {
	module, clock int32
	timer         *engine.StateTimer
	age           float64 // in seconds

	logSurvival float64 // at that age, or NaN until expose needs it
	exposure    float64 // its cumulative hazard in the present state; set by expose
	hazard      float64 // its present rate; set by failureRates
}

// listLives sets x.branches.lives, and draws the ages that are needed but not known. meanRate is the total mean rate of
// the failures that are conditioned, which the rates of the pools include. next is the time at which the list may grow,
// or +Inf.
func (x *Sampler) listLives() (meanRate, next float64) {
	b := &x.branches
	b.lives = b.lives[:0]
	plan := x.aging()
	for _, module := range plan.modules {
		if from := plan.from[module]; x.Now < from {
			return meanRate, from
		}
		m := &x.Modules[module]
		state := &x.Details[m.State]
		if state.WearOutRate > 0 && !x.knowsAges(module) {
			x.RevealAge(module)
		}
		meanRate += state.WearOutRate
		for i := range m.Timers {
			if t := &m.Timers[i]; t.IsWearOut && t.Speed > 0 {
				b.lives = append(b.lives, life{
					module:      module,
					clock:       t.Clock,
					timer:       &state.Timers[i],
					age:         t.AgeAt(x.Origin + x.Now),
					logSurvival: math.NaN(),
				})
			}
		}
	}
	return meanRate, math.Inf(1)
}

// constantRate returns what is left of a total failure rate without the result of listLives.
func constantRate(total, meanRate float64) float64 {
	const rounding = 1e-12
	if total-meanRate < rounding*total {
		return 0
	}
	return total - meanRate
}

// countAgingState is countState for a state with the lives of listLives.
func (x *Sampler) countAgingState(s *segment, limit float64) {
	stay, ratio := x.drawLongStay(s, limit)
	constant := 0.0 // the exposure to the failures with constant rates
	if s.forcedRate > 0 {
		constant = s.forcedRate * stay
	}
	exposure := constant + x.expose(stay)
	failure, survival := -math.Expm1(-exposure), math.Exp(-exposure)
	seconds := 0.0
	if failure > 0 {
		first := min(stay, x.drawFirstFailure(failure, s.forcedRate, constant))
		seconds = failure * first
		x.offerMoment(s, &moment{now: x.Now + first, isDrawn: true}, math.Abs(s.weight)*s.noFailure*ratio*failure)
	}
	if survival > 0 {
		seconds += survival * stay
	}
	x.spendInSegment(s, ratio*seconds)
}

// drawLongStay draws the seconds until the next free event of s, but at most limit, and returns the likelihood ratio.
//
// The time in the state and the probability of a rare failure both grow in proportion to the stay. So a draw that is
// biased in the same way adds no variance. For a young spare the probability grows faster, so some draws favor the cube.
func (x *Sampler) drawLongStay(s *segment, limit float64) (stay, ratio float64) {
	rate := s.freeRate
	if rate == 0 {
		return limit, 1
	}
	_, meanFailureRate := x.TotalRates(&x.P.Pools.All)
	biased := biasStrength(meanFailureRate / (meanFailureRate + rate))
	byCube := 0.0
	if x.P.aging.hasYoungSpares && rate*limit > neverWinsAfter {
		byCube = 0.3 * biased
	}
	mean, eventChance := holdingTime(rate, limit)
	y := x.Stream.Rng.ExpFloat64() // a multiple of 1/rate
	if u := x.Stream.Float64(); u < byCube {
		y += x.Stream.Rng.ExpFloat64() + x.Stream.Rng.ExpFloat64() + x.Stream.Rng.ExpFloat64()
	} else if u < biased { // Add the time before a random moment of the state.
		y -= math.Log1p(-x.Stream.Float64() * eventChance)
	}
	stay = min(limit, y/rate)
	return stay, 1 / (1 - biased + (biased-byCube)*stay/mean + byCube*y*y*y/6)
}

// livesPerEvent is the number of lives that take as long to expose as one event takes to simulate.
const livesPerEvent = 3

// expose calculates the exposure of each life in the next stay seconds, and returns the total.
func (x *Sampler) expose(stay float64) (total float64) {
	lives := x.branches.lives
	distinct := 0
	for i := range lives {
		l := &lives[i]
		switch {
		case i > 0 && l.timer == lives[i-1].timer && l.age == lives[i-1].age: // replicas in a new system
			l.logSurvival = lives[i-1].logSurvival
			l.exposure = lives[i-1].exposure
		default:
			distinct++
			if math.IsNaN(l.logSurvival) {
				l.logSurvival = l.timer.LogSurvival(l.age)
			}
			l.exposure = math.Inf(1)
			if !math.IsInf(l.logSurvival, -1) { // Rounding can carry a bounded life to its end.
				l.exposure = max(0, l.logSurvival-l.timer.LogSurvival(l.age+l.timer.Speed*stay))
			}
		}
		total += l.exposure
	}
	x.Events += int64(distinct / livesPerEvent)
	return total
}

// drawFirstFailure returns the seconds until the first failure, given that there is one in the stay of expose, which has
// the probability chance. The failures with constant rates have the given total rate and exposure.
//
// Laid end to end, the exposures of all sources form a line on which failures are a Poisson process with the rate 1.
func (x *Sampler) drawFirstFailure(chance, rate, exposure float64) float64 {
	first := math.Inf(1)
	next := -math.Log1p(-x.Stream.Float64() * chance) // counted from the start of the present source
	if next < exposure {
		first = next / rate
		next = x.Stream.Rng.ExpFloat64()
	} else {
		next -= exposure
	}
	for i := range x.branches.lives {
		if l := &x.branches.lives[i]; next < l.exposure {
			first = min(first, max(0, ageAt(l.timer.Law, l.logSurvival-next)-l.age)/l.timer.Speed)
			next = x.Stream.Rng.ExpFloat64()
		} else {
			next -= l.exposure
		}
	}
	return first
}

// ageAt returns the age at which the logarithm of the survival function of law has the given value.
func ageAt(law dist.Law, logSurvival float64) float64 {
	if logSurvival > -math.Ln2 {
		return law.Quantile(-math.Expm1(logSurvival))
	}
	return law.SurvivalQuantile(max(math.Exp(logSurvival), math.SmallestNonzeroFloat64))
}

// failureRates holds the total rates of the failures that can be forced at the present moment.
type failureRates struct {
	pooled   float64 // of all failures, counting each wear-out failure at its mean rate
	constant float64 // the same without the failures that are conditioned
	hazards  float64 // the true rate of those
}

// failureRates returns the present rates, and sets the hazard of each of x.branches.lives.
func (x *Sampler) failureRates() (r failureRates) {
	_, r.pooled = x.TotalRates(&x.P.Pools.All)
	meanRate, _ := x.listLives()
	r.constant = constantRate(r.pooled, meanRate)
	for i := range x.branches.lives {
		l := &x.branches.lives[i]
		l.hazard = min(l.timer.Speed*l.timer.Hazard(l.age), maxHazard)
		r.hazards += l.hazard
	}
	return r
}

// drawByRate draws a failure in proportion to forcingRate. r must be the latest result of failureRates. The transition is
// engine.NoTransition if nothing can fail.
func (x *Sampler) drawByRate(r failureRates) (module, transitionID int32) {
	if r.hazards > 0 {
		if u := x.Stream.Float64() * (r.hazards + r.constant); u < r.hazards {
			lives := x.branches.lives
			l := &lives[random.DrawBy(len(lives), u, func(i int) float64 { return lives[i].hazard })]
			return l.module, x.FailureByClock(x.Modules[l.module].Rule, x.Modules[l.module].State, l.clock)
		}
	}
	const minAcceptance = 1.0 / 16
	for r.constant > minAcceptance*r.pooled {
		if module, transitionID = x.DrawFailure(&x.P.Pools.All, r.pooled); !x.isConditioned(module, transitionID) {
			return module, transitionID
		}
	}
	// The pool would hardly ever give a constant rate, so search all failures.
	transitionID = engine.NoTransition
	u := x.Stream.Float64() * r.constant
	for m := range int32(len(x.Modules)) {
		first, count := x.FailuresNow(m)
		for id := first; id < first+count && u >= 0; id++ {
			if !x.isConditioned(m, id) {
				module, transitionID = m, id
				u -= x.Transitions[id].Rate
			}
		}
	}
	return module, transitionID
}
