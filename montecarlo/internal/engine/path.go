package engine

import (
	"math"

	"nines/model"
	"nines/montecarlo/internal/random"
	"nines/montecarlo/internal/stats"
)

// This file simulates events in order, without any bias. The events belong to modules, which are the independent state
// machines of a system (see [module]). A plain run simulates all modules, and a warm-up simulates the modules of one
// set of interacting components.
//
// Rare-event simulation uses this file for its idle path. That is the history of the system while no recovery is under
// way. At regular moments of the path, it forces a failure, follows the consequences, and undoes them. Such a detour
// is a branch (see branches.go).

// A Pool merges the failures of some modules into one Poisson stream, so that drawing the next failure does not need a
// search. It knows only the failure rates of the modules' initial states. drawFailure corrects for later changes.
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
// the elapsed time in x.lastStay. Modules outside p must be in their initial state or suspended.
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
	// Normally that multiple is random. With x.usesMeanStays it is 1, except that a run may begin partway through a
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
	// This equals x.mayContinue(), but avoids the call while no check of the context is due.
	return (x.Events < x.nextCheck && !x.Stopped) || x.MayContinue()
}

// The current failure rate is normally calculated by subtracting from the initial rate. If the result falls below
// cancellationLimit times the initial rate, it has lost too many digits, and is added up module by module instead.
const cancellationLimit = 1e-3

// TotalRates returns the current total rates, per second, of the exponential recoveries and of the failures in p. It
// also updates x.excessRate for drawFailure. Modules outside p must be in their initial state or suspended.
func (x *Process) TotalRates(p *Pool) (recovery, failure float64) {
	failure = p.Rate
	x.excessRate = 0
	// Start from the initial rates, and correct them for the few modules that are recovering or have a changed failure
	// rate. x.perturbed lists those modules. rateDeficit is a module's initial failure rate minus its current rate.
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

// Suspend keeps the current states of modules from affecting totalRates, until they are resumed or change state.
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
// rate is the total failure rate from the latest call of totalRates, which must have been for p.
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

// BuildPools fills p.pools.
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

// planRebase sets p.rebaseAfter, the time after which a process resets its clock so that rounding does not lose the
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

// Reset puts every module back in its initial state, stops all timers, and sets the time to 0. It also empties the
// caches if they have grown too large.
func (x *Process) Reset() {
	x.InBranch = false
	x.Undos = x.Undos[:0]
	x.savedTimers = x.savedTimers[:0]
	for i := range x.Modules {
		if m := &x.Modules[i]; m.State != m.Initial {
			x.setState(int32(i), m.Initial)
		}
	}
	if x.TableBytes >= x.TableLimit {
		x.resetTables()
	}
	x.TrimAnswers()
	x.Now = 0
	x.Origin = 0
	x.StartInWeek = 0
	x.tolerance = x.P.minTolerance
	x.NextExpiry = math.Inf(1)
	x.stayLeft = 1
	x.modulesWithTimers = x.modulesWithTimers[:0]
	x.wearQueue = x.wearQueue[:0]
	for _, module := range x.TimedModules {
		m := &x.Modules[module]
		m.Timers = m.Timers[:0]
		m.inTimerList = false
		m.nextWearOut = math.Inf(1)
	}
}

// biasedStaticsShare is the share of the steady-state runs in which static parts are drawn with a bias toward being
// down. A static part has only a probability of being up.
const biasedStaticsShare = 0.25

// DrawStaticStates draws each static part as up or down. It returns the likelihood ratio of the draw, by which the
// results of the run must be multiplied.
//
// If mayBias is set, it biases a share of the draws (biasedStaticsShare) so that about one part is down. Otherwise it
// draws with the true probabilities, and returns 1.
func (x *Process) DrawStaticStates(mayBias bool) float64 {
	if len(x.P.StaticParts) == 0 {
		return 1
	}
	biasedShare := 0.0
	if mayBias {
		biasedShare = biasedStaticsShare
	}
	useBias := x.Stream.Float64() < biasedShare
	// The bias raises each part's probability of being down to at least minDown. It skips parts that are never down.
	minDown := 1 / float64(1+len(x.P.StaticParts))
	biasedOverTrue := 1.0 // the probability of this draw with the bias, divided by its true probability
	for _, i := range x.P.StaticParts {
		up := *x.P.Sys.Parts[i].Static // P is the probability of being up, and Q of being down
		biasedUp := up
		if mayBias && 0 < up.Q && up.Q < minDown {
			biasedUp = model.Prob{P: 1 - minDown, Q: minDown}
		}
		condition := model.Up
		if isUp := x.Stream.OccursBiased(up, biasedUp, useBias, &biasedOverTrue); !isUp {
			condition = model.Down
		}
		x.SetStaticPart(i, condition)
	}
	// The draws come from a mixture of the true and the biased distribution. So the likelihood ratio is
	// true / ((1 - biasedShare) * true + biasedShare * biased), whichever of the two was used this time.
	return 1 / (1 - biasedShare + biasedShare*biasedOverTrue)
}

// SetStaticPart sets the condition of a static part in all evaluators, and updates x.stateHash.
func (x *Process) SetStaticPart(part int, condition model.Condition) {
	// The hash is the sum of each state times an odd factor. The offset keeps the part's factor apart from the factors
	// of modules.
	const offset = 1 << 40
	factor := random.Mix(uint64(part)+offset) | 1
	previous := x.StaticCondition(part)
	x.stateHash += (uint64(condition) - uint64(previous)) * factor
	for _, ev := range x.Answers.Evaluators {
		ev.SetPart(part, condition)
	}
}

// StaticCondition returns the condition that was drawn for a static part.
func (x *Process) StaticCondition(part int) model.Condition {
	return x.Answers.Evaluators[MainEvaluator].OwnCondition[part]
}

// The values of the parameter untilIdle of warmUp.
const (
	MustEndIdle = true
	mayEndBusy  = false
)

// WarmUp brings the given sets of interacting components to their steady state. It simulates each set alone, because
// one set may need a million times longer than another. If untilIdle is set, it repeats a set's warm-up until that ends
// with no recovery under way. Call mergeTimers afterward.
func (x *Process) WarmUp(sets []int, untilIdle bool) {
	for _, set := range sets {
		x.StartSet(set)
		x.runWarmUp(set)
		for untilIdle && x.NumRecovering > 0 && x.MayContinue() {
			x.runWarmUp(set)
		}
		x.parkSet(set)
	}
	for _, set := range sets {
		x.Resume(x.P.Pools.SetPools[set].Modules)
	}
}

// runWarmUp simulates a set for between once and twice its planned warm-up time. The random length keeps components
// with fixed times from always ending at the same point of their cycle.
func (x *Process) runWarmUp(set int) {
	pool := &x.P.Pools.SetPools[set]
	x.Rebase()
	left := x.P.WarmUps[set].Time * (1 + x.Stream.Float64())
	for x.Step(pool, left) {
		left -= x.LastStay
	}
}

// parkSet makes the end of a set's warm-up the time 0 of the run. It suspends the set and unlists its timers, so that
// the next set warms up alone.
func (x *Process) parkSet(set int) {
	modules := x.P.Pools.SetPools[set].Modules
	// rebase makes the present moment x.origin, and ordinary timers count from there. Wear-out timers count from the
	// start of the run, which is about to move to the present moment too. So they must be shifted here.
	x.Rebase()
	for _, module := range modules {
		m := &x.Modules[module]
		m.ShiftWearOuts(x.Origin)
		m.nextWearOut = math.Inf(1)
		m.inTimerList = false
	}
	// Keep the time of the week in step with the set's maintenance calendar.
	if len(x.P.Sets[set].Maintenances) > 0 {
		x.StartInWeek += x.Origin
	}
	x.Origin = 0
	x.NextExpiry = math.Inf(1)
	x.modulesWithTimers = x.modulesWithTimers[:0]
	x.wearQueue = x.wearQueue[:0]
	x.Suspend(modules)
}

// StartSet prepares a set for its warm-up. It starts the timers at a random date of the maintenance calendar. If
// x.startMembers names active members for the set's standbys, it makes them active. If the warm-up was cut short, it
// also gives the components random ages.
func (x *Process) StartSet(set int) {
	modules := x.P.Pools.SetPools[set].Modules
	for _, module := range modules {
		x.startTimersAtRandomDate(module)
	}
	for _, a := range x.StartMembers {
		if int(x.P.Modules[a.Module].Set) == set {
			x.Assign(a)
		}
	}
	if x.P.WarmUps[set].cut { // the warm-up is too short for the components to age
		for _, module := range modules {
			x.startAged(module)
		}
	}
}

// startAged gives each healthy component of a module an age drawn from the steady state that it would have by itself,
// and redraws its timers. A warm-up that is shorter than a lifetime could not make a new component old.
func (x *Process) startAged(module int32) {
	m := &x.Modules[module]
	if len(m.Timers) == 0 {
		return
	}
	// A component has one timer for each failure mode, and they all share its age. So draw an age only when the loop
	// reaches another component.
	previousPart := int32(model.None)
	age := 0.0
	for i := range m.Timers {
		t := &m.Timers[i]
		part := x.PartOf(module, t.Clock)
		if part == model.None || t.Speed == 0 { // the timer belongs to a group or a shock, or is paused
			continue
		}
		healthyAge := x.P.Parts[part].ages[0] // state 0 is fully operational
		if healthyAge == nil {                // the component's age does not matter
			continue
		}
		if part != previousPart {
			previousPart = part
			age = healthyAge.draw(&x.Stream)
		}
		t.Age = age
		t.remaining = drawAged(x.Details[m.State].Timers[i].Law, age, &x.Stream)
		t.expiry = x.Now + t.remaining/t.Speed
	}
	x.findNextExpiry()
	x.ScheduleWear(module)
}

// MergeTimers rebuilds the list of timers and the queue of wear-out failures from all modules. That lets modules which
// were started or warmed up separately run together.
func (x *Process) MergeTimers() {
	if len(x.TimedModules) == 0 {
		return
	}
	x.modulesWithTimers = x.modulesWithTimers[:0]
	x.wearQueue = x.wearQueue[:0]
	for _, module := range x.TimedModules {
		if m := &x.Modules[module]; len(m.Timers) > 0 {
			m.inTimerList = false
			m.nextWearOut = math.Inf(1)
			x.listTimers(module)
			x.ScheduleWear(module)
		}
	}
	x.findNextExpiry()
}

// StartTimers starts the timers of a module in its current state. A maintenance calendar starts at its beginning.
func (x *Process) StartTimers(module int32) {
	if m := &x.Modules[module]; m.Timed {
		x.UpdateTimers(module, m.State, m.State, NoClock)
	}
}

// startTimersAtRandomDate is like startTimers, but first moves the module to a random moment of its maintenance
// calendar, if it has one. The module must be in its initial state.
func (x *Process) startTimersAtRandomDate(module int32) {
	m := &x.Modules[module]
	set := x.Tables[m.Rule].Set
	if !m.Timed || set == nil || set.Calendar().Dues == nil {
		x.StartTimers(module)
		return
	}
	period := set.Calendar().Period
	at := x.Stream.Float64() * period
	joint, untilNextDate := set.StartAt(at)
	if x.P.Weekly {
		// The calendar's period need not be whole weeks. The same moment of the calendar then falls on a different
		// time of the week in each period. So let a random number of periods pass before the run starts.
		const maxPeriods = 1 << 20
		periodsPassed := float64(x.Stream.Rng.IntN(maxPeriods))
		x.StartInWeek = math.Mod(periodsPassed*period, model.Week) + at
	}
	x.GoTo(module, x.StateID(m.Rule, joint))
	x.StartTimers(module)
	if untilNextDate >= 0 {
		m.Timers[len(m.Timers)-1].expiry = x.Now + untilNextDate // the calendar's timer is the last one
		x.findNextExpiry()
	}
}

// CountFailovers adds weight to the failover count in x.sums of each target in x.pendingFailovers, and clears that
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

// A race is biased if one contestant wins it with a lower probability than rareWinChance.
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
