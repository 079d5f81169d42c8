package engine

import (
	"math"

	"nines/model"
	"nines/montecarlo/internal/random"
	"nines/montecarlo/internal/stats"
)

// This file draws the next event of a pool of modules and fires it, without any bias. A plain run steps through all
// modules, and a warm-up through the modules of one set of interacting components. Rare-event simulation steps through
// the modules of its idle path.

// A Pool merges the failures of some modules into one Poisson stream, so that drawing the next failure does not need a
// search. It knows only the failure rates of the modules' initial states. DrawFailure corrects for later changes.
type Pool struct {
	Modules []int32
	pick    random.Alias // draws an index of modules
	Rate    float64      // the total failure rate of the modules in their initial states
}

// NewPool returns the pool of the given modules, which draws a module in proportion to its initial failure rate.
func (x *Process) NewPool(modules []int32) Pool {
	rates := make([]float64, len(modules))
	for i, module := range modules {
		rates[i] = x.States[x.Modules[module].Initial].failureRate
	}
	p := Pool{Modules: modules, Rate: random.Sum(rates)}
	if p.Rate > 0 {
		p.pick = random.NewAlias(rates)
	}
	return p
}

// Step advances to the next event of the modules in p and fires it, but advances by at most maxTime seconds. It stores
// the elapsed time in x.LastStay. Modules outside p must be in their initial state or suspended.
//
// It returns false if no event occurred within maxTime, or if the context has ended. If maxTime is +Inf and nothing
// more can happen, no time passes.
func (x *Process) Step(p *Pool, maxTime float64) bool {
	if x.TableBytes >= x.TableLimit {
		x.resetTables()
	}
	if x.Keys != nil {
		return x.stepTimers(maxTime)
	}
	// stay is the time until the next exponential event. It is a multiple of its mean, which is 1 / the total rate.
	// Normally that multiple is random. With x.UsesMeanStays it is 1, except that a run may begin partway through a
	// state. x.stayLeft is then the share of that first stay which remains.
	recoveryRate, failureRate := x.TotalRates(p)
	multiple := x.stayLeft
	x.stayLeft = 1
	if !x.UsesMeanStays {
		multiple = x.Stream.Rng.ExpFloat64()
	}
	stay := multiple / (failureRate + recoveryRate)
	x.LastStay = stay
	if len(x.TimedModules) > 0 { // a timer or a wear-out failure may end the state sooner
		x.LastStay = min(stay, x.NextExpiry-x.Now, max(0, x.NextWear()-x.Now))
	}
	switch {
	case x.LastStay > maxTime || x.LastStay > math.MaxFloat64: // the next event comes too late, or never
		x.LastStay = maxTime
		if math.IsInf(maxTime, 1) {
			x.LastStay = 0
		}
		x.Now += x.LastStay
		return false
	case len(x.TimedModules) > 0 && x.LastStay == x.NextExpiry-x.Now: // a timer expires first
		x.ExpireTimers()
	case x.LastStay < stay: // a wear-out failure comes first
		x.Now += x.LastStay
		x.WearOut()
	default:
		x.Now += stay
		// Choose between a recovery and a failure in proportion to their rates.
		u := x.Stream.Float64() * (failureRate + recoveryRate)
		if u < recoveryRate {
			x.FireRecovery(u)
		} else {
			module, transitionID := x.DrawFailure(p, failureRate)
			if !x.Transitions[transitionID].IsWearOut { // a wear-out failure is fired by its timer instead
				x.Fire(module, transitionID)
			}
		}
	}
	if len(x.TimedModules) > 0 {
		x.ExpireDueTimers()
	}
	return x.MayContinue()
}

// The current failure rate is normally calculated by subtracting from the initial rate. If the result falls below
// cancellationLimit times the initial rate, it has lost too many digits, and is added up module by module instead.
const cancellationLimit = 1e-3

// TotalRates returns the current total rates, per second, of the exponential recoveries and of the failures in p. It
// also updates x.excessRate for DrawFailure. Modules outside p must be in their initial state or suspended.
func (x *Process) TotalRates(p *Pool) (recovery, failure float64) {
	failure = p.Rate
	x.excessRate = 0
	// Start from the initial rates, and correct them for the few modules that are recovering or have a changed failure
	// rate. x.Perturbed lists those modules. rateDeficit is a module's initial failure rate minus its current rate.
	for i := range x.Perturbed {
		m := &x.Perturbed[i]
		recovery += m.recoveryRate
		failure -= m.rateDeficit
		if failsFaster := m.rateDeficit < 0; failsFaster {
			x.excessRate -= m.rateDeficit
		}
	}
	if failure <= cancellationLimit*p.Rate {
		failure = x.sumFailureRates(p)
	}
	return recovery, failure
}

// sumFailureRates adds up the current failure rates of the modules in p, one by one.
func (x *Process) sumFailureRates(p *Pool) float64 {
	total := 0.0
	for _, module := range p.Modules {
		total += x.States[x.Modules[module].State].failureRate
	}
	return total
}

// Suspend keeps the current states of modules from affecting TotalRates, until they are resumed or change state.
func (x *Process) Suspend(modules []int32) {
	for _, module := range modules {
		if i := x.Modules[module].perturbedIndex; i >= 0 {
			x.Perturbed[i].recoveryRate = 0
			x.Perturbed[i].rateDeficit = 0
		}
	}
}

// Resume undoes suspend, so that the rates of modules count again.
func (x *Process) Resume(modules []int32) {
	for _, module := range modules {
		x.setState(module, x.Modules[module].State)
	}
}

// DrawFailure draws the next failure in p in proportion to the current rates, and returns its module and transition.
// rate is the total failure rate from the latest call of TotalRates, which must have been for p.
func (x *Process) DrawFailure(p *Pool, rate float64) (module, transitionID int32) {
	// The pool draws a module by its initial rate. Two corrections turn that into a draw by the current rates:
	//
	//   - If a module's rate has fallen, say to a third, only a third of its draws are accepted (thinning).
	//   - If a module's rate has risen, the pool lacks the excess. x.excessRate is the total excess of all modules. It
	//     gets its own share of the draws.
	const minAcceptance = 1.0 / 16
	for accepted := false; !accepted; {
		switch {
		case rate <= p.Rate*minAcceptance: // thinning would reject most draws, so search all modules
			rateOf := func(i int) float64 { return x.States[x.Modules[p.Modules[i]].State].failureRate }
			module = p.Modules[random.DrawBy(len(p.Modules), x.Stream.Float64()*rate, rateOf)]
			accepted = true
		case x.excessRate > 0 && x.Stream.Float64()*(p.Rate+x.excessRate) < x.excessRate: // draw from the excess
			excessOf := func(i int) float64 { return -x.Perturbed[i].rateDeficit }
			module = x.Perturbed[random.DrawBy(len(x.Perturbed), x.Stream.Float64()*x.excessRate, excessOf)].Module
			accepted = true
		default: // draw from the pool, and accept with the probability current rate / initial rate
			module = p.Modules[p.pick.Draw(&x.Stream)]
			s := &x.States[x.Modules[module].State]
			rejected := s.rateDeficit > 0 && x.Stream.Float64()*(s.failureRate+s.rateDeficit) >= s.failureRate
			accepted = !rejected
		}
	}
	s := &x.States[x.Modules[module].State]
	if !s.hasFailureAlias { // the alias table of the state's failures is built on first use
		first, count := x.FailuresNow(module)
		x.makeAlias(x.Transitions[first : first+count])
		s.hasFailureAlias = true
	}
	return module, x.DrawTransition(s.firstFailure, s.NumFailures)
}

// pools holds the pools of a program that every kind of run uses.
type pools struct {
	All      Pool   // all modules
	ageless  Pool   // the modules other than independent components that age; see aging.go
	someAge  bool   // there are such components
	SetPools []Pool // by set: its modules
}

// BuildPools fills p.Pools.
func (p *Program) BuildPools(x *Process) {
	var all []int32
	bySet := map[int32][]int32{}
	for i := range p.Modules {
		all = append(all, int32(i))
		if set := p.Modules[i].Set; set != model.None {
			bySet[set] = append(bySet[set], int32(i))
		}
	}
	p.Pools.SetPools = nil
	for set := range p.Sets {
		p.Pools.SetPools = append(p.Pools.SetPools, x.NewPool(bySet[int32(set)]))
	}
	p.Pools.All = x.NewPool(all)
	p.planAging(x)
}

// planRebase sets p.RebaseAfter, the time after which a process resets its clock so that rounding does not lose the
// shortest stays. It is 100,000 times the shortest positive mean of any distribution, or +Inf if there is none.
func (p *Program) planRebase() {
	p.RebaseAfter = math.Inf(1)
	for _, r := range p.Rules {
		for _, l := range r.everyLaw() {
			if l != nil && l.Mean() > 0 {
				// The clock stays below 100,000 times the shortest mean, so a stay of that length keeps about 11
				// digits.
				p.RebaseAfter = min(p.RebaseAfter, 1e5*l.Mean())
			}
		}
	}
}

// biasedStaticsShare is the share of the steady-state runs in which static parts are drawn with a bias toward being
// down. A static part has only a probability of being up.
const biasedStaticsShare = 0.25

// The values of the parameter untilIdle of warmUp.
const (
	MustEndIdle = true
	mayEndBusy  = false
)

// CountFailovers adds weight to the failover count in x.Sums of each target in x.PendingFailovers, and clears that
// list.
func (x *Process) CountFailovers(weight float64) {
	for _, t := range x.PendingFailovers {
		x.Sums[t][stats.FailoverCount] += weight
	}
	x.PendingFailovers = x.PendingFailovers[:0]
}

// drawRecovering returns the module that recovers next, chosen in proportion to the recovery rates. u must be uniform
// between 0 and the total recovery rate.
func (x *Process) drawRecovering(u float64) int32 {
	return x.Perturbed[random.DrawBy(len(x.Perturbed), u, func(i int) float64 { return x.Perturbed[i].recoveryRate })].Module
}

// FireRecovery fires the next exponential event other than a failure, such as a repair or a detection. u must be
// uniform between 0 and the total rate of these events. In a branch, it favors a module's rare transitions and updates
// the likelihood ratio.
func (x *Process) FireRecovery(u float64) {
	module := x.drawRecovering(u)
	s := &x.States[x.Modules[module].State]
	if !s.hasRareRecovery || !x.InBranch {
		x.Fire(module, x.DrawTransition(s.FirstRecovery, s.NumRecoveries))
		return
	}
	x.Fire(module, x.Bias.DrawRecovery(s))
}

// A race is biased if one contestant wins it with a lower probability than RareWinChance.
const RareWinChance = 0.02

// stepTimers is step for a process with keys, whose caller fires the incidents.
func (x *Process) stepTimers(maxTime float64) bool {
	untilTimer := x.NextExpiry - x.Now
	untilWearOut := max(0, x.NextWear()-x.Now)
	x.LastStay = min(untilTimer, untilWearOut, maxTime)
	switch x.LastStay {
	case untilTimer:
		x.ExpireTimers()
	case untilWearOut:
		x.Now += untilWearOut
		x.WearOut()
		x.ExpireDueTimers()
	default:
		x.Now += maxTime
		return false
	}
	return x.MayContinue()
}
