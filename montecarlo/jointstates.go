package montecarlo

import (
	"math"
	"slices"
	"sort"

	"nines/model"
	"nines/model/dist"
)

// This file builds the tables of states and transitions as a process meets them. A rule gives the states of a module,
// which is an independent state machine. A clock is a pending transition. A timer is a clock whose time is not
// exponential, and a wear-out failure is a timer that branches can force by its hazard rate.

// A jointTable indexes the states of a rule that a process has met.
type jointTable struct {
	*rule
	index   stateIndex
	initial int32
}

// A jointState is a state of a module, with everything that is needed to draw its next event.
//
// Its transitions are consecutive in process.transitions. The failures come first, then the other exponential
// transitions, and then the scheduled ones. Each of these three ranges is sorted by clock.
type jointState struct {
	recoveryRate float64 // the total rate of the exponential transitions other than failures
	failureRate  float64 // the total rate of the failures, counting wear-out failures at their mean rate
	rateDeficit  float64 // the failure rate of the initial state minus failureRate
	key          uint64  // a hash of everything in the state that the targets can depend on
	first        int32   // the index of its first transition
	failures     int32   // the number of failures
	others       int32   // the number of other exponential transitions
	scheduled    int32   // the number of timers, and of clocks that belong to other modules
	busy         int32   // 1 if a recovery is under way, else 0
	slackTaken   int32   // what a module in this state takes from its counter of slack; see slack.go
	uneven       bool    // one of the other exponential transitions is much rarer than the rest
	drawable     bool    // its failures form an alias table; that is left undone until one of them is drawn
	expanded     bool    // its transitions have been listed; until then only key is set
}

// A jointDetail holds the parts of a state that are rarely needed, so that jointState stays small.
type jointDetail struct {
	joint       model.Joint
	timers      []stateTimer
	failedParts []int32 // the parts that are not fully operational
	leads       []int32 // by group: the cached result of leader; nil until it is needed
	loss        lossState
}

// leader returns the first active member of a group in a state of rule r, as an index of r.set.Parts. It returns -1 if
// there is none. Parts that belong to several groups are ignored. The result is cached with the state.
func (x *process) leader(r *rule, state int32, group int) int32 {
	s := &x.details[state]
	if s.leads == nil {
		s.leads = slices.Repeat([]int32{-1}, len(r.set.Groups))
		// Go backward, so that the first active member is written last. Only parts with a role in exactly one group
		// count.
		for i := len(r.set.Parts) - 1; i >= 0; i-- {
			if roles := r.set.Ties[i].Roles; len(roles) == 1 && r.set.Role(s.joint, i)&model.Active != 0 {
				s.leads[roles[0].Group] = int32(i)
			}
		}
	}
	return s.leads[group]
}

// A stateTimer describes a timer that runs in a state.
type stateTimer struct {
	dist.Law
	clock int32
	speed float64
	shift *model.Shift // the working hours of a repair, or nil
	wears bool         // it is a wear-out failure
	tail  *tail        // not nil for a recovery time with a heavy tail
}

// A transition is the firing of a clock in a state. The failures of a state form one alias table, and its other
// exponential transitions form another.
type transition struct {
	column
	rate  float64
	clock int32
	to    int32 // the index of the next state, or notAsked, or a reference to a fork if that state is random
	wears bool  // it is a wear-out failure, which a plain run fires by its timer and not by its rate
}

// Special values of transition.to.
const (
	notAsked  int32 = -1 // the next state has not been calculated yet
	firstFork int32 = -2 // the next state is random: firstFork-i refers to process.forks[i]
)

// maxTableBytes is the approximate limit on the memory of a process's tables. The limit is lower, down to an eighth, if
// there are many subsystems.
const maxTableBytes = 1 << 25

// resetTables empties the tables of states to free their memory. It keeps the initial and the current state of each
// module.
func (x *process) resetTables() {
	x.syncStructure()
	joints := map[int]model.Joint{}
	for i := range x.modules {
		if m := &x.modules[i]; m.state != m.initial {
			joints[i] = x.details[m.state].joint
		}
	}
	x.fillTables()
	for i := range x.modules {
		m := &x.modules[i]
		// Only the modules that were away from their initial state need to look up their state again.
		if joint, away := joints[i]; away {
			m.state = x.state(m.rule, joint)
			if !x.states[m.state].expanded {
				x.expand(m.rule, m.state)
			}
		}
		// The evaluators have already seen this state, so only its index has changed.
		m.synced = m.state
	}
}

// fillTables empties the tables of states, and adds the initial state of each rule with its transitions. It also sets
// x.tableLimit, the size at which the tables are emptied again.
func (x *process) fillTables() {
	x.states = x.states[:0]
	x.details = x.details[:0]
	x.transitions = x.transitions[:0]
	x.forks = x.forks[:0]
	x.tableBytes = 0
	for i := range x.tables {
		t := &x.tables[i]
		t.index.reset()
		t.initial = x.state(int32(i), t.start())
		x.expand(int32(i), t.initial)
	}
	x.tableLimit = x.tableBytes + max(maxTableBytes/8, maxTableBytes/max(1, x.p.subsystems/4))
}

// state returns the index in x.states of the state s of rule r. It adds the state, without its transitions, if it is
// new.
func (x *process) state(r int32, s model.Joint) int32 {
	t := &x.tables[r]
	i, known := t.index.findOrAdd(s, x.details)
	if known {
		return i
	}
	x.tableBytes += 200 + 2*len(s) // a rough size of the entries below
	x.states = append(withRoom(x.states, 1), jointState{key: t.key(s)})
	x.details = append(withRoom(x.details, 1), jointDetail{joint: s, failedParts: t.failedParts(s)})
	return i
}

// withRoom returns table with enough capacity to append the number of elements in more. When it must grow the table, it
// doubles it, because append alone would copy a large table too often.
func withRoom[T any](table []T, more int) []T {
	if len(table)+more <= cap(table) {
		return table
	}
	// Unlike slices.Grow, make does not touch memory that is fresh from the system, so the unused room costs nothing.
	return append(make([]T, 0, 2*len(table)+more), table...)
}

// expand lists the transitions and timers of the state with index i, which belongs to rule r, and calculates its rates.
func (x *process) expand(r, i int32) {
	t := &x.tables[r]
	joint := x.details[i].joint
	// x.drafts holds three reusable buffers.
	failures := x.drafts[0][:0]
	others := x.drafts[1][:0]
	scheduled := x.drafts[2][:0]
	timers := make([]stateTimer, 0, 32) // on the stack, so that only a list of the right size is allocated
	s := &x.states[i]
	healthySingle := t.laws != nil && joint[0] == 0 // an independent component that is fully operational
	x.running = t.running(joint, x.running)
	for k, c := range x.running {
		way := transition{clock: int32(c.Clock), to: notAsked}
		if t.isSharedClock(c.Clock) { // the module of a shared failure domain fires it
			scheduled = append(scheduled, way)
			continue
		}
		fails := t.isFailure(joint, c.Clock)
		if !fails {
			s.busy = 1
		}
		// Read an exponential distribution's mean directly, which is faster than a call through the interface.
		exponential, isExponential := c.Law.(dist.Exponential)
		mean := exponential.MeanTime
		if !isExponential {
			mean = c.Law.Mean()
		}
		way.rate = c.Speed / mean
		needsTimer := !isExponential || !(mean > 0) || c.Shift != nil
		if needsTimer {
			timer := stateTimer{Law: c.Law, clock: int32(c.Clock), speed: c.Speed, shift: c.Shift}
			if fails {
				timer.wears = x.hasUsableHazard(c.Law)
			} else {
				timer.tail = x.tailOf(c.Law)
			}
			timers = append(timers, timer)
			if !timer.wears {
				scheduled = append(scheduled, way)
			}
			// Some timers are also listed as failures with a rate, so that branches can force them.
			way.wears = timer.wears || healthySingle
			if !way.wears {
				continue
			}
			if healthySingle { // its mean rate allows for the competing failure modes
				// t.first is the race between the failure modes: the chance that mode k wins, over the mean time to
				// any failure.
				way.rate = t.first.Win[k] / t.first.Mean
			}
		}
		if !(way.rate > 0) { // the clock is paused
			continue
		}
		if fails {
			failures = append(failures, way)
		} else {
			others = append(others, way)
		}
	}
	x.details[i].timers = append(x.details[i].timers, timers...)
	s.first = int32(len(x.transitions))
	s.failures = int32(len(failures))
	s.others = int32(len(others))
	s.scheduled = int32(len(scheduled))
	s.slackTaken = t.slackTaken(joint)
	s.expanded = true
	s.failureRate = totalRate(failures)
	s.recoveryRate = totalRate(others)
	x.makeAlias(others)
	// A transition is rare if its share of the total rate is below seldomWins.
	s.uneven = slices.ContainsFunc(others, func(way transition) bool { return way.rate < seldomWins*s.recoveryRate })
	// Ignore a difference that is only rounding.
	if initial := &x.states[t.initial]; math.Abs(initial.failureRate-s.failureRate) > 1e-12*initial.failureRate {
		s.rateDeficit = initial.failureRate - s.failureRate
	}
	x.transitions = withRoom(x.transitions, len(x.running))
	x.transitions = append(x.transitions, failures...)
	x.transitions = append(x.transitions, others...)
	x.transitions = append(x.transitions, scheduled...)
	x.drafts = [3][]transition{failures, others, scheduled}
	x.tableBytes += 40 * len(x.running)  // a rough size of the transitions
	x.nextCheck -= int64(len(x.running)) // listing a clock takes about as long as an event
}

// hasUsableHazard reports whether failures with the distribution l can be forced by their hazard rate. It caches the
// results of the function of the same name.
func (x *process) hasUsableHazard(l dist.Law) bool {
	if !isComparable(l) { // a list of observed times, which has no hazard
		return false
	}
	if _, found := x.usableHazards[l]; !found {
		x.usableHazards[l] = hasUsableHazard(l)
	}
	return x.usableHazards[l]
}

// totalRate returns the sum of the rates of all.
func totalRate(all []transition) float64 {
	total := 0.0
	for i := range all {
		total += all[i].rate
	}
	return total
}

// makeAlias sets the columns of all so that they form an alias table, which draws a transition by its rate in constant
// time.
func (x *process) makeAlias(all []transition) {
	// If all rates are equal, the zero columns already give a uniform draw.
	if slices.ContainsFunc(all, func(way transition) bool { return way.rate != all[0].rate }) {
		x.rates = x.rates[:0]
		for i := range all {
			x.rates = append(x.rates, all[i].rate)
		}
		for i, c := range x.aliases.build(x.rates) {
			all[i].column = c
		}
	}
}

// transitionOf returns the index of the transition for clock among the count transitions from index first on, or -1 if
// there is none. These transitions must be sorted by clock.
func (x *process) transitionOf(first, count, clock int32) int32 {
	i, found := sort.Find(int(count), func(i int) int { return int(clock - x.transitions[int(first)+i].clock) })
	if found {
		return first + int32(i)
	}
	return -1
}

// successor returns the state that module m reaches by the transition way. If that state is random, it is drawn.
// Otherwise it is cached in the transition.
func (x *process) successor(m *moduleState, way int32) int32 {
	t := &x.tables[m.rule]
	joint := x.details[m.state].joint
	w := &x.transitions[way]
	if w.to == notAsked {
		// Calculate the next state. next asks for the outcome of each step that has a probability, such as a failover.
		// The state is random if any of these steps can go both ways.
		var questions []model.Prob
		random := false
		next := t.next(joint, int(w.clock), func(p model.Prob) bool {
			questions = append(questions, p)
			if p.P > 0 && p.Q > 0 {
				random = true
			}
			return p.P > 0
		})
		if !random {
			w.to = x.state(m.rule, next)
			return w.to
		}
		w.to = x.addFork(questions[0])
	}
	// In a branch that is steered toward data loss, a failure that may destroy copies has a bias of its own.
	if f := x.p.focus; f != nil && x.inBranch && f.roles[m.rule][w.clock] == destructive {
		return x.state(m.rule, x.drawLosses(t.set, joint, int(w.clock)))
	}
	return x.drawOutcome(m, way)
}
