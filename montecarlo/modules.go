package montecarlo

import (
	"math"
	"reflect"
	"slices"

	"nines/model"
	"nines/model/dist"
)

// This file divides a program, which is a compiled system, into independent state machines.
//
// A part is a component, a failure domain or a link. A set (model.Coupled) holds parts that interact in time, and its
// groups are its standbys and electing quorums. A model.Joint is the state of one state machine. A target is a system
// or service whose results are reported. A law is a probability distribution. A timer stores the expiry of a transition
// whose time is not exponential. A branch is a piece of rare-event simulation that forces failures.

// A module is a state machine that changes independently of the rest of the system, apart from the failure domains
// around it. It is a single component, the bad deploys of a service, or a set of components that interact in time.
// Each pending transition of a module, such as a failure or a repair, is called a clock and has a number.
type module struct {
	rule      int32      // an index of program.rules
	keyFactor uint64     // an odd number that multiplies the hash of its state in the hash of the system's state
	part      int32      // for a single component: its index in System.Parts; else model.None
	deploys   int32      // for bad deploys: their index in System.Deploys; else model.None
	set       int32      // the index in program.sets of the set that it belongs to, or model.None
	counter   int32      // the index in process.slack of the counter of its group's remaining redundancy; see slack.go
	followers []follower // for a shared failure domain: the modules with components inside it
}

// A follower is a module that keeps a copy of the state of a shared failure domain, which is a module of its own.
type follower struct {
	module int32
	part   int32 // the index of the domain in the follower's set
}

// clocksPerPart spaces the numbers of the clocks in a set. Part i of the set has the clocks from i*clocksPerPart on.
const clocksPerPart = 1 << 16

// A rule gives the states and transitions of a module. Identical independent components share one rule.
//
// For bad deploys, a state is a list of slots, each of which can hold one deploy. A slot is 0 if it is empty, and
// otherwise deployUndetected or deployRollingBack. If all times are exponential, the slots are sorted. Clock 0 is the
// next bad deploy, and clock i+1 is the next step of slot i.
type rule struct {
	set     *model.Coupled  // nil for bad deploys, a counted standby and a module that only holds timers
	counted *countedStandby // not nil for a standby whose members are counted
	shared  []bool          // by part of the set: it is a failure domain with a module of its own; may be nil
	deploys *model.Deploys
	planned bool // states are also evaluated without announced maintenance
	timed   bool // some clocks need timers
	graph   *graph

	// For an independent component: its failures while it is fully operational.
	clocks []int32
	laws   []dist.Law   // by index of clocks
	first  dist.Outcome // the probability that each of these clocks fires first, and the mean time until one does

	standbys [][]int32 // by group of the set: the targets that report its failovers; nil if there are none at all
}

// The phases of a bad deploy in its slot; see rule.
const (
	deployUndetected  = 1
	deployRollingBack = 2
)

// addModules divides the system into modules, and fills p.modules, p.rules and p.moduleOf. The sets of interacting
// components come first, then the independent components, and then the bad deploys that have a positive rate.
func (p *program) addModules() {
	for s := range p.sets {
		p.addSetModules(s)
	}
	p.addSingleModules()
	for d := range p.sys.Deploys {
		if deploys := &p.sys.Deploys[d]; deploys.Rate > 0 {
			p.addModule(module{part: model.None, deploys: int32(d), set: model.None}, &rule{deploys: deploys})
		}
	}

	p.moduleOf = slices.Repeat([]int32{model.None}, len(p.parts))
	for i := range p.modules {
		m := &p.modules[i]
		if m.part != model.None {
			p.moduleOf[m.part] = int32(i)
		} else if r := p.rules[m.rule]; r.counted != nil {
			for _, part := range r.counted.members {
				p.moduleOf[part] = int32(i)
			}
		} else if r.set != nil {
			for k, part := range r.set.Parts {
				// A shared domain has a module of its own, so skip the copies of it.
				if r.shared == nil || !r.shared[k] {
					p.moduleOf[part] = int32(i)
				}
			}
		}
	}
}

// addModule completes the new rule r, and appends it to p together with the module m that uses it.
func (p *program) addModule(m module, r *rule) {
	r.graph = p.graph
	r.planned = p.planned
	r.timed = r.hasMemory()
	if m.set == model.None && r.set != nil { // an independent component
		r.findFirstFailure()
	}
	r.findStandbys(p.sys)
	m.rule = int32(len(p.rules))
	m.keyFactor = p.nextKeyFactor()
	p.rules = append(p.rules, r)
	p.modules = append(p.modules, m)
}

// nextKeyFactor returns a pseudorandom odd number for the module that is added to p next. The hash of the system's
// state is the sum of the hashes of the modules' states, each multiplied by the module's factor.
func (p *program) nextKeyFactor() uint64 { return mix(uint64(len(p.modules))) | 1 }

// addSetModules adds the modules for p.sets[s]. That is normally one module. If the set consists of pieces that share
// only failure domains, each piece and each shared domain gets its own module.
func (p *program) addSetModules(s int) {
	set := p.sets[s]
	inSet := module{part: model.None, deploys: model.None, set: int32(s)}
	if p.counted[s] != nil {
		p.addModule(inSet, &rule{counted: p.counted[s]})
		return
	}
	domains, pieces := set.DivideAtDomains(p.sys.Targets)
	if pieces == nil {
		p.addModule(inSet, &rule{set: set})
		return
	}
	first := len(p.modules)
	for _, piece := range pieces {
		r := &rule{set: piece, shared: make([]bool, len(piece.Parts))}
		for _, d := range domains {
			if i := piece.Local(d); i != model.None {
				r.shared[i] = true
			}
		}
		p.addModule(inSet, r)
	}
	for _, d := range domains {
		m := inSet
		m.part = int32(d)
		for k, piece := range pieces {
			if i := piece.Local(d); i != model.None {
				m.followers = append(m.followers, follower{module: int32(first + k), part: int32(i)})
			}
		}
		p.addModule(m, &rule{set: model.Alone(p.sys, d)})
	}
}

// addSingleModules adds a module for each component that can fail over time and belongs to no set. Identical components
// share a rule, unless a shock strikes them. Interchangeable members of a group also share a keyFactor.
func (p *program) addSingleModules() {
	// A shock is a common cause that can fail several parts at once.
	struck := make([]bool, len(p.parts))
	for i := range p.sys.Shocks {
		for _, part := range p.sys.Shocks[i].Parts {
			struck[part] = true
		}
	}
	type class struct{ group, domain, firstAlike int32 }
	factors := map[class]uint64{}
	rules := map[int32]int32{}        // the index of a rule, by the first of its identical parts (firstAlike)
	latestByMean := map[float64]int{} // the latest part that has a rule of its own, by its mean cycle
	for i := range p.parts {
		at := &p.parts[i]
		// Skip the parts that belong to a set, have only a probability, have a single state, or represent maintenance.
		if at.coupled || at.static || len(p.statesOf(i)) < 2 || p.sys.Parts[i].Kind == model.PlannedWork {
			continue
		}
		m := module{part: int32(i), deploys: model.None, set: model.None}
		sharedRule, found := rules[at.firstAlike]
		// Parts from different templates can share a rule too, which keeps the tables small enough for the CPU's cache.
		if other, exists := latestByMean[at.cycle]; !found && exists && p.behaveAlike(i, other) {
			sharedRule, found = rules[p.parts[other].firstAlike], true
		}
		if found && !struck[i] {
			m.rule = sharedRule
			m.keyFactor = p.nextKeyFactor()
			p.modules = append(p.modules, m)
		} else {
			p.addModule(m, &rule{set: model.Alone(p.sys, i)})
			if !struck[i] {
				rules[at.firstAlike] = int32(len(p.rules) - 1)
				latestByMean[at.cycle] = i
			}
		}

		// Identical members of a group in the same domain are interchangeable if nothing else depends on them
		// (place.counted). They share a key factor, so that the hash of a state does not say which of them has failed.
		if place := &p.graph.places[i]; place.counted && len(place.causes) == 0 {
			added := &p.modules[len(p.modules)-1]
			key := class{group: place.group.node, domain: place.in, firstAlike: at.firstAlike}
			if factors[key] == 0 {
				factors[key] = added.keyFactor
			}
			added.keyFactor = factors[key]
		}
	}
}

// behaveAlike reports whether the independent components a and b can share a rule. They must have the same automaton,
// and neither they nor their failure modes may set any field outside a fixed list of harmless fields. The result is
// always false if p describes the data of a store, which is when p.sys.Behaviour is set.
func (p *program) behaveAlike(a, b int) bool {
	if p.sys.Behaviour != nil || !reflect.DeepEqual(p.sys.Parts[a].Automaton, p.sys.Parts[b].Automaton) {
		return false
	}
	for _, part := range []*model.Part{&p.sys.Parts[a], &p.sys.Parts[b]} {
		const partFields = "Name Title Kind Bought Template Group Owner Place Modes Automaton " +
			"Capacity Health Declared Pos"
		if !setsOnly(part, partFields) {
			return false
		}
		for i := range part.Modes {
			if !setsOnly(&part.Modes[i], "Name Kind Every Detect Repair Readmit Resync Loses Pos") {
				return false
			}
		}
	}
	return true
}

// findStandbys sets r.standbys to the targets of sys that report the failovers of each of the rule's groups.
func (r *rule) findStandbys(sys *model.System) {
	var groups []int
	switch {
	case r.counted != nil:
		groups = []int{r.counted.node}
	case r.set != nil:
		groups = r.set.Groups
	}
	if len(groups) == 0 {
		return
	}
	for t, target := range sys.Targets {
		if g := slices.Index(groups, sys.StandbyOf(target)); g >= 0 {
			if r.standbys == nil {
				r.standbys = make([][]int32, len(groups))
			}
			r.standbys[g] = append(r.standbys[g], int32(t))
		}
	}
}

// takeover returns the index of the group that completed a failover, or model.None. s and next are the states before
// and after clock fired.
func (r *rule) takeover(s, next model.Joint, clock int) int {
	if r.counted == nil {
		return r.set.Takeover(s, next, clock)
	}
	if r.counted.completesFailover(s, next, clock) {
		return 0
	}
	return model.None
}

// findFirstFailure sets r.clocks, r.laws and r.first to the competing failures of an independent component that is
// fully operational.
func (r *rule) findFirstFailure() {
	start := r.set.Start()
	for _, c := range r.set.Running(start, nil) {
		for _, h := range r.set.Hits(start, c.Clock) { // count only the strikes of a shock that hit the component
			// Hitting with the probability P makes the mean time between hits 1/P times as long.
			c.Law = dist.Exponential{MeanTime: c.Law.Mean() / h.Chance.P}
		}
		r.laws = append(r.laws, c.Law)
		r.clocks = append(r.clocks, int32(c.Clock))
	}
	r.first = dist.Race(r.laws)
}

// hazard returns the rate of one failure mode of an independent component whose age is unknown. number is the clock of
// that failure mode. All that is known is that the component was working at a random moment of the steady state, and
// has worked since. elapsed is the number of seconds since that moment.
//
// The rate is a ratio. The numerator is the probability that a life lasts longer than elapsed and ends by this clock.
// The denominator is the integral of the survival function from elapsed on.
func (r *rule) hazard(number int32, elapsed float64) float64 {
	clock := slices.Index(r.clocks, number)
	const noClock = -1
	// survival returns the probability that no clock other than except has fired by age.
	survival := func(age float64, except int) float64 {
		s := 1.0
		for i, l := range r.laws {
			if i != except {
				s *= l.Survival(age)
			}
		}
		return s
	}
	// The integral of the survival function from 0 to elapsed, by Simpson's rule.
	passed := elapsed / 6 * (1 + 4*survival(elapsed/2, noClock) + survival(elapsed, noClock))
	if passed >= r.first.Mean {
		return 0
	}
	// Win is the probability that this clock ends a life at any age. Subtract the approximate probability that it does
	// so before the age elapsed.
	return max(0, r.first.Win[clock]-r.laws[clock].CDF(elapsed)*survival(elapsed/2, clock)) / (r.first.Mean - passed)
}

// memoryless reports whether l is an exponential distribution with a positive mean.
func memoryless(l dist.Law) bool { return dist.Memoryless(l) && l.Mean() > 0 }

// anyHasMemory reports whether any of laws is neither nil nor exponential.
func anyHasMemory(laws ...dist.Law) bool {
	return slices.ContainsFunc(laws, func(l dist.Law) bool { return l != nil && !memoryless(l) })
}

// hasMemory reports whether the rule needs timers. It does if some distribution is not exponential, or if it depends on
// a maintenance calendar or on the time of the week.
func (r *rule) hasMemory() bool {
	if anyHasMemory(r.everyLaw()...) {
		return true
	}
	weekly := func(part int) bool { return r.set.System.Parts[part].Weekly() }
	return r.set != nil && (len(r.set.Maintenances) > 0 || slices.ContainsFunc(r.set.Parts, weekly))
}

// everyLaw lists the distributions of the rule's clocks in all states. Some entries may be nil.
func (r *rule) everyLaw() (all []dist.Law) {
	if r.counted != nil {
		return r.counted.laws()
	}
	if r.set == nil {
		return []dist.Law{r.deploys.Detect, r.deploys.Rollback}
	}
	sys := r.set.System
	parts := sys.Parts
	if sys.Behaviour != nil { // sys describes the data of a store, and Behaviour holds the real components
		parts = sys.Behaviour
	}
	for _, part := range r.set.Parts {
		for _, s := range parts[part].Automaton.States {
			all = append(all, s.Laws()...)
		}
	}
	for _, node := range r.set.Groups {
		// Collect the times of an election, and then those of the steps of a standby's failover.
		all = append(all, sys.Nodes[node].Elect)
		if w := sys.Nodes[node].Waiting; w != nil {
			all = append(all, w.Detect, w.Switch, w.Else)
		}
	}
	for _, k := range r.set.Shocks {
		for _, strike := range sys.Shocks[k].Strikes {
			all = append(all, strike.Every)
		}
	}
	return all
}

// start returns the initial state of the rule, in which nothing has failed. It is empty for deploys and for a rule that
// only holds timers.
func (r *rule) start() model.Joint {
	if r.counted != nil {
		return r.counted.start()
	}
	if r.set != nil {
		return r.set.Start()
	}
	return model.Joint{}
}

// onlyTimers reports whether the rule has a single state and exists only to hold timers. Such timers track a tolerated
// outage (see buffers.go) or the periods of the week.
func (r *rule) onlyTimers() bool { return r.set == nil && r.deploys == nil && r.counted == nil }

// running returns the clocks that run in state s, sorted by number. It reuses the storage of dst. A set's clocks
// include the next date of its maintenance calendar. For deploys, they are the next bad deploy, and the detection or
// rollback of each live deploy. A rule that only holds timers has none.
func (r *rule) running(s model.Joint, dst []model.Running) []model.Running {
	if r.set != nil {
		return r.appendCalendarClock(r.set.Running(s, dst), s)
	}
	if r.counted != nil {
		return r.counted.running(s, dst)
	}
	if r.onlyTimers() {
		return dst[:0]
	}
	dst = append(dst[:0], model.Running{Clock: 0, Law: dist.Exponential{MeanTime: 1 / r.deploys.Rate}, Speed: 1})
	for i, phase := range s {
		law := r.deploys.Detect
		if phase == deployRollingBack {
			law = r.deploys.Rollback
		}
		if phase > 0 { // the slot is not empty
			dst = append(dst, model.Running{Clock: 1 + i, Law: law, Speed: 1})
		}
	}
	return dst
}

// appendCalendarClock appends to dst the clock for the next date of the maintenance calendar of r.set, if it has one.
func (r *rule) appendCalendarClock(dst []model.Running, s model.Joint) []model.Running {
	if due, some := r.set.NextDue(s); some {
		dst = append(dst, due)
	}
	return dst
}

// isFailure reports whether a clock that runs in state s begins trouble, rather than being a step of a recovery. Such
// clocks are the failure of a fully operational component, a shock, a calendar date, a false positive of a detector,
// and a new bad deploy.
func (r *rule) isFailure(s model.Joint, clock int) bool {
	if r.counted != nil {
		return r.counted.isFailure(s, clock)
	}
	if r.set == nil {
		return clock == 0
	}
	part, group, shock := r.set.Owner(clock)
	if group != model.None {
		return r.set.Mistaken(s, clock)
	}
	// The calendar's clock belongs to no part. State 0 of a part is fully operational.
	return shock != model.None || part == model.None || s[part] == 0
}

// isSharedClock reports whether clock belongs to a shared failure domain. The domain's own module fires such a clock.
func (r *rule) isSharedClock(clock int) bool {
	if r.shared == nil {
		return false
	}
	part, _, _ := r.set.Owner(clock)
	return part != model.None && r.shared[part]
}

// next returns the state that follows s when clock fires. It calls occurs to decide each random outcome. s is not
// changed. For deploys, clock 0 adds an undetected bad deploy. Any other clock moves the deploy in its slot from
// undetected to being rolled back, or from there to gone.
func (r *rule) next(s model.Joint, clock int, occurs func(model.Prob) bool) model.Joint {
	if r.set != nil {
		return r.set.Draw(s, clock, occurs)
	}
	if r.counted != nil {
		return r.counted.next(s, clock, occurs)
	}
	next := slices.Clone(s)
	switch {
	case clock == 0: // a new bad deploy takes the first empty slot
		if free := slices.Index(next, 0); free >= 0 {
			next[free] = deployUndetected
		} else {
			next = append(next, deployUndetected)
		}
	case next[clock-1] == deployRollingBack:
		next[clock-1] = 0
	default: // the deploy enters its next phase
		next[clock-1]++
	}
	// Without timers the slots are interchangeable. Sort them, with the empty ones last.
	if !r.timed {
		slices.Sort(next)
		slices.Reverse(next)
	}
	// Drop the empty slots at the end, so that equal states have equal lengths.
	for len(next) > 0 && next[len(next)-1] == 0 {
		next = next[:len(next)-1]
	}
	return next
}

// continues reports whether a clock keeps its timer when the state changes from s to next. The clock must run in both
// states, and must not have fired in between. If the result is false, the clock starts again.
func (r *rule) continues(s, next model.Joint, clock int) bool {
	switch {
	case r.set != nil:
		return r.set.Continues(s, next, clock)
	case r.counted != nil:
		return r.counted.continues(s, next, clock)
	case clock == 0: // the next bad deploy
		return true
	}
	// The timer of a deploy continues if its slot exists in both states and has not changed.
	return clock <= len(s) && clock <= len(next) && s[clock-1] == next[clock-1]
}

// live returns the number of live bad deploys in s, a state of a rule for deploys.
func (r *rule) live(s model.Joint) (n int) {
	for _, x := range s {
		if x > 0 {
			n++
		}
	}
	return n
}

// key returns a hash of everything in state s that the targets can depend on: the conditions of the parts, the outcomes
// of the groups, and their active members where these matter. For deploys it is the number that are live, and for a
// counted standby it is the standby's outcome.
func (r *rule) key(s model.Joint) uint64 {
	if r.counted != nil {
		return uint64(r.counted.outcome(s))
	}
	if r.set == nil {
		return uint64(r.live(s))
	}
	h := uint64(0)
	add := func(x int) { h = mix(h ^ uint64(x+1)) }
	for i := range r.set.Parts {
		// Own is the condition of the part itself, regardless of its failure domains.
		if c := r.set.Own(s, i); c != model.Up {
			add(i)
			add(int(c))
		}
	}
	add(len(r.set.Parts)) // marks the end of the parts
	addGroups := func(s model.Joint) {
		for g, node := range r.set.Groups {
			if r.graph.nodes[node].selects { // the standby delivers whatever its active members deliver
				for _, a := range r.set.Active(s, g) {
					add(a)
				}
				add(-2 - int(r.set.Agreement(s, g))) // negative, so that it differs from any member
			} else {
				add(int(r.set.Outcome(s, g)))
				if r.graph.nodes[node].rule.CapacityVaries() {
					for _, a := range r.set.Active(s, g) {
						add(-8 - a) // so low that it differs from any outcome or agreement
					}
				}
			}
		}
	}
	addGroups(s)
	if r.planned {
		addGroups(r.set.PutBack(s)) // the same groups without announced maintenance
	}
	return h
}

// appendFailedParts appends to dst the indexes in the system of the parts that are not fully operational in state s.
// For a counted standby, it repeats one representative part for each failed member. For deploys it appends nothing.
func (r *rule) appendFailedParts(dst []int32, s model.Joint) []int32 {
	if r.counted != nil {
		for range r.counted.failed(s) {
			dst = append(dst, r.counted.failedPart())
		}
	} else if r.set != nil {
		for i, part := range r.set.Parts {
			if s[i] != 0 {
				dst = append(dst, int32(part))
			}
		}
	}
	return dst
}

// maxHazardSpread limits how much a hazard rate may vary with age if branches are to force failures by it.
const maxHazardSpread = 16

// hasUsableHazard reports whether the hazard rate h of the lifetime distribution l is even enough for branches to force
// failures by it. For a lifetime T, it measures the unevenness as E(h(T))·E(T), which is 1 for a constant hazard. The
// unevenness must lie between 0.5 and maxHazardSpread. The hazard must also stay moderate at very old age, and the mean
// of l must be positive and finite.
func hasUsableHazard(l dist.Law) bool {
	if !(l.Mean() > 0) || math.IsInf(l.Mean(), 1) {
		return false
	}
	const n = 64
	meanHazard := 0.0 // E(h(T)), averaged over n evenly spaced quantiles
	for i := range n {
		meanHazard += l.Hazard(l.Quantile((float64(i)+0.5)/n)) / n
	}
	oldAgeHazard := l.Hazard(l.SurvivalQuantile(1e-9)) * l.Mean() // relative hazard at an age that few lives reach
	// A smooth distribution has an unevenness of about 1 or more. A lower value means that it has jumps, not a hazard.
	unevenness := meanHazard * l.Mean()
	return unevenness > 0.5 && unevenness < maxHazardSpread && oldAgeHazard < 100*maxHazardSpread
}
