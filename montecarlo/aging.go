package montecarlo

import "math"

// This file has a faster simulation loop for systems with independent components that age. The failure of such a
// component is a wear-out failure: its time is not exponential, so a timer fires it.
//
// The general loop (process.advance) also includes wear-out failures in the Poisson stream of failures, at their mean
// rates, and ignores them when it draws them. Only rare-event simulation needs them there. The loop in this file leaves
// aging components out of that stream.
//
// A module is one of the independent state machines of the system, and a rule defines its transitions. A pool is a set
// of modules from which failures are drawn. A way is an index of process.transitions.

// ages reports whether r is the rule of an independent component whose failures are all wear-out failures. Each must
// have a distribution that is not exponential and has a usable hazard rate, and no shock may hit the component.
func (x *process) ages(r *rule) bool {
	if r.laws == nil || len(r.set.Shocks) > 0 {
		return false
	}
	for _, law := range r.laws {
		if memoryless(law) || !x.hasUsableHazard(law) {
			return false
		}
	}
	return true
}

// planAging sets p.branching.ageless to the pool of the modules of x that do not age, and p.branching.someAge to
// whether any module ages.
func (p *program) planAging(x *process) {
	var ageless []int32
	for i := range x.modules {
		if !x.modules[i].ages {
			ageless = append(ageless, int32(i))
		}
	}
	p.branching.ageless = x.newPool(ageless)
	p.branching.someAge = len(ageless) < len(x.modules)
}

// agelessRates returns the total recovery rate of all modules, and the total failure rate of those in the pool
// ageless, which do not age. Both are per second. Like totalRates, it also sets x.excessRate.
func (x *process) agelessRates(ageless *pool) (recovery, failure float64) {
	// Start from the rate with all modules in their initial states, and correct it for those in x.away, which are not.
	failure = ageless.rate
	x.excessRate = 0
	for i := range x.away {
		a := &x.away[i]
		recovery += a.recoveryRate
		if !a.ages {
			failure -= a.rateDeficit
			x.excessRate += max(0, -a.rateDeficit)
		}
	}
	if failure <= 1e-3*ageless.rate { // the subtraction has lost too many digits
		failure = x.sumFailureRates(ageless)
	}
	return recovery, failure
}

// runAging continues the plain run until x.elapsed reaches end. It is a faster form of the loop over advance, for runs
// without ledgers or an event log.
func (x *process) runAging(end float64) {
	ageless := &x.p.branching.ageless
	// mayContinue is slow, so call it only when its periodic check is due or the run has been stopped.
	for (x.events < x.nextCheck && !x.stopped) || x.mayContinue() {
		if x.tableBytes >= x.tableLimit {
			x.resetTables()
		}
		x.rebaseIfDue()

		// Find the time until the next exponential event, wear-out failure and other timer.
		recoveryRate, failureRate := x.agelessRates(ageless)
		rate := recoveryRate + failureRate
		toRandom := math.Inf(1)
		if rate > 0 {
			toRandom = x.stream.rng.ExpFloat64() / rate
		}
		toWear := x.nextWear() - x.now
		toExpiry := x.nextExpiry - x.now
		stay := toRandom // the time in the current state: the shortest of the three
		if toWear < stay {
			stay = max(0, toWear)
		}
		if toExpiry < stay {
			stay = toExpiry
		}
		if left := end - x.elapsed; stay > left {
			x.spend(x.row, left)
			x.now += left
			x.elapsed = end
			return
		}
		x.spend(x.row, stay)
		x.elapsed += stay

		switch {
		case stay == toExpiry:
			x.expireTimers()
		case stay < toRandom:
			x.now += stay
			x.wearOut()
		default:
			x.now += stay
			x.fireRandom(ageless, recoveryRate, failureRate)
		}
		x.expireDueTimers()
		if x.visible || x.timeDependent { // what the targets deliver may have changed
			x.observe()
		}
	}
}

// fireRandom fires a recovery, or a failure in the given pool, in proportion to their rates.
func (x *process) fireRandom(p *pool, recoveryRate, failureRate float64) {
	u := x.stream.Float64() * (failureRate + recoveryRate)
	if u >= recoveryRate && failureRate > 0 {
		// A wear-out failure is fired by its timer instead.
		if module, way := x.drawFailure(p, failureRate); !x.transitions[way].wears {
			x.fire(module, way)
		}
		return
	}
	module := x.away[0].module // if only one module is away, it is the one that recovers
	if len(x.away) > 1 {
		module = x.drawRecovering(u)
	}
	s := &x.states[x.modules[module].state]
	x.fireQuickly(module, x.drawTransition(s.firstOther, s.others))
}

// fireQuickly makes a module, one of the system's state machines, take the transition x.transitions[way]. It has the
// same effect as fire, but is faster for the usual transitions of a component that ages.
func (x *process) fireQuickly(module, way int32) {
	to := x.transitions[way].to // negative if the next state is random or not yet known
	mayShortcut := to >= 0 && x.modules[module].ages && !x.inBranch && x.log == nil && x.states[to].expanded
	if mayShortcut {
		if updated := x.updateWearTimer(module, x.details[to].timers); updated {
			x.events++
			x.setState(module, to)
			return
		}
	}
	x.fire(module, way)
}

// updateWearTimer is a shortcut of updateTimers for the most common changes of a component that ages: its only timer, a
// wear-out failure, ends or starts. timers lists those of the new state. It reports false, and does nothing, in any
// other case.
func (x *process) updateWearTimer(module int32, timers []stateTimer) bool {
	m := &x.modules[module]
	switch {
	case len(timers) == 0 && len(m.timers) == 1 && m.wear <= math.MaxFloat64: // a finite m.wear means a wear-out timer
		m.timers = m.timers[:0]
		m.wear = math.Inf(1)
		return true
	case len(timers) == 1 && len(m.timers) == 0 && timers[0].wears: // the component begins a new life
		now := x.origin + x.now
		life := timers[0].Sample(x.stream.rng)
		m.timers = append(m.timers, timer{
			clock:     timers[0].clock,
			wears:     true,
			speed:     1,
			expiry:    now + life,
			remaining: life,
			since:     now,
		})
		m.wear = now + life
		x.wearQueue.push(entry{time: m.wear, module: module})
		return true
	}
	return false
}
