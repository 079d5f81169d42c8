package engine

import (
	"math"

	"nines/model"
	"nines/montecarlo/internal/random"
)

// This file prepares a process for a run. It resets the modules, draws the static parts, warms up the sets of
// interacting components, and starts the timers.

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
	slice := x.StaticsSlice
	useBias := slice.Occurs(&x.Stream, model.ProbOf(biasedShare))
	biasedOverTrue := 1.0 // the probability of this draw with the bias, divided by its true probability
	for _, i := range x.P.StaticParts {
		up := *x.P.Sys.Parts[i].Static // P is the probability of being up, and Q of being down
		biasedUp := up
		if mayBias {
			biasedUp = x.P.withBias(up)
		}
		drawn := up
		if useBias {
			drawn = biasedUp
		}
		if slice.Occurs(&x.Stream, drawn) {
			biasedOverTrue *= biasedUp.P / up.P
			x.SetStaticPart(i, model.Up)
		} else {
			biasedOverTrue *= biasedUp.Q / up.Q
			x.SetStaticPart(i, model.Down)
		}
	}
	// The draws come from a mixture of the true and the biased distribution. So the likelihood ratio is
	// true / ((1 - biasedShare) * true + biasedShare * biased), whichever of the two was used this time.
	return 1 / (1 - biasedShare + biasedShare*biasedOverTrue)
}

// withBias returns the probability of being up with which a static part is drawn in a biased draw, in which about one part
// is down. A part that is never down stays so.
func (p *Program) withBias(up model.Prob) model.Prob {
	minDown := 1 / float64(1+len(p.StaticParts))
	if 0 < up.Q && up.Q < minDown {
		return model.Prob{P: 1 - minDown, Q: minDown}
	}
	return up
}

// DrawnDown returns the probability that DrawStaticStates draws all the given static parts as down.
func (p *Program) DrawnDown(mayBias bool, parts ...int) float64 {
	plain, biased := 1.0, 1.0
	for _, part := range parts {
		up := *p.Sys.Parts[part].Static
		plain *= up.Q
		biased *= p.withBias(up).Q
	}
	if !mayBias {
		return plain
	}
	return (1-biasedStaticsShare)*plain + biasedStaticsShare*biased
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

// WarmUp brings the given sets of interacting components to their steady state. It simulates each set alone, because
// one set may need a million times longer than another. If untilIdle is set, it repeats a set's warm-up until that ends
// with no recovery under way. Call MergeTimers afterward.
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
		if x.P.WarmUps[set].Hastens {
			x.failPermanently(pool)
		}
	}
}

// parkSet makes the end of a set's warm-up the time 0 of the run. It suspends the set and unlists its timers, so that
// the next set warms up alone.
func (x *Process) parkSet(set int) {
	modules := x.P.Pools.SetPools[set].Modules
	// rebase makes the present moment x.Origin, and ordinary timers count from there. Wear-out timers count from the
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
// x.StartMembers names active members for the set's standbys, it makes them active. It also gives the components
// random ages.
func (x *Process) StartSet(set int) {
	modules := x.P.Pools.SetPools[set].Modules
	dates := make([]float64, len(modules))
	for i, module := range modules {
		dates[i] = x.startTimersAtRandomDate(module)
	}
	for _, a := range x.StartMembers {
		if int(x.P.Modules[a.Module].Set) == set {
			x.Assign(a)
		}
	}
	for i, module := range modules {
		x.startAged(module, dates[i])
	}
}

// StartAged gives each healthy component of some modules an age from the steady state that it would have by itself,
// and redraws its timers. The time must be 0. No warm-up could do that: components with regular lives that start
// together stay in step for thousands of lives. Maintenance calendars must be at their beginning.
func (x *Process) StartAged(modules []int32) {
	for _, module := range modules {
		x.startAged(module, 0)
	}
}

// startAged is StartAged for a module whose maintenance calendar is at the given date. No component gets older than its
// last renewal allows.
func (x *Process) startAged(module int32, date float64) {
	m := &x.Modules[module]
	if !x.P.HasAging || x.Tables[m.Rule].onlyTimers() || len(m.Timers) == 0 {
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
		endsLife := x.Tables[m.Rule].IsFailure(x.Details[m.State].Joint, int(t.Clock))
		if healthyAge == nil || !endsLife || !x.P.Sys.Parts[part].Ages() {
			continue
		}
		if part != previousPart {
			previousPart = part
			if x.Keys != nil {
				x.Stream.State = random.Mix(^x.Keys.Parts[part])
			}
			age = min(healthyAge.draw(&x.Stream), x.Tables[m.Rule].sinceRenewal(int(part), date))
		}
		t.Age = age
		t.remaining = drawAged(x.Details[m.State].Timers[i].Law, age, &x.Stream)
		t.expiry = x.Now + t.remaining/t.Speed
	}
	x.findNextExpiry()
	x.ScheduleWear(module)
}

// RevealAge starts the timers of a healthy independent component whose age a branch has not known so far. The component
// has kept working since the branch began at time 0, so its age is drawn from the steady state beyond x.Now.
func (x *Process) RevealAge(module int32) {
	m := &x.Modules[module]
	ages := x.P.Parts[x.P.Modules[module].Part].ages[0]
	age := ages.draw(&x.Stream)
	for age < x.Now {
		age = ages.draw(&x.Stream)
	}
	x.SaveUndo(module)
	timers := x.Details[m.State].Timers
	for i := range timers {
		expiry := math.Inf(1) // a wear-out failure occurs only if it is forced
		if !timers[i].isWearOut {
			expiry = x.Now + drawAged(timers[i].Law, age, &x.Stream)
		}
		m.addAgedTimer(&timers[i], age, expiry)
		m.Timers[i].Since = x.Origin + x.Now
	}
	x.listTimers(module)
	x.findNextExpiry()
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

// startTimersAtRandomDate is like StartTimers, but first moves the module to a random moment of its maintenance
// calendar, if it has one. The module must be in its initial state. The result is that moment, in seconds since
// the start of the calendar's period.
func (x *Process) startTimersAtRandomDate(module int32) (at float64) {
	m := &x.Modules[module]
	set := x.Tables[m.Rule].Set
	if !m.Timed || set == nil || set.Calendar().Dues == nil {
		x.StartTimers(module)
		return 0
	}
	period := set.Calendar().Period
	at = x.Stream.Float64() * period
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
	return at
}
