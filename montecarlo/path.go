package montecarlo

import (
	"math"
	"slices"

	"nines/model"
)

// A plain path is what happens to some modules one thing after the other, at random times.

// A pool is the stream of the failures of some modules at the rates that they have with everything as new. What is
// drawn of a module that fails more seldom now is passed over as often (thinning).
type pool struct {
	modules []int32
	pick    alias
	rate    float64
}

func (x *process) newPool(modules []int32) pool {
	p := pool{modules: modules}
	odds := make([]float64, len(modules))
	for i, module := range modules {
		odds[i] = x.states[x.modules[module].home].fail
	}
	if p.rate = sum(odds); p.rate > 0 {
		p.pick = newAlias(odds)
	}
	return p
}

// step goes to the next event among the modules of a pool, and is false if there is none within a time. Only these
// may be away.
func (x *process) step(p *pool, most float64) bool {
	if x.kept >= x.room {
		x.trim()
	}
	back, fail := x.rates(p)
	stay := x.nextStay(fail + back)
	if x.passed = stay; len(x.timed) > 0 {
		x.passed = min(stay, x.next-x.now, max(0, x.nextWear()-x.now))
	}
	switch {
	case x.passed > most || x.passed > math.MaxFloat64:
		if x.passed = most; math.IsInf(most, 1) {
			x.passed = 0
		}
		x.now += x.passed
		return false
	case len(x.timed) > 0 && x.passed == x.next-x.now:
		x.ring()
	case x.passed < stay:
		x.now += x.passed
		x.wearOut()
	default:
		x.now += stay
		x.jump(p, back, fail)
	}
	if len(x.timed) > 0 {
		x.settle()
	}
	return x.events < x.check || x.goesOn()
}

// nextStay is the time to the next event that has no memory, all of which come at a rate.
func (x *process) nextStay(rate float64) float64 {
	stay := x.ahead
	if x.ahead = 1; !x.meanStays {
		stay = x.stream.laws.ExpFloat64()
	}
	return stay / rate
}

// jump draws that event, a recovery or a failure in a pool, and lets it happen.
func (x *process) jump(p *pool, back, fail float64) {
	var module, way int32
	if u := x.stream.Float64() * (fail + back); u < back {
		module = x.drawAway(u)
		s := &x.states[x.modules[module].state]
		way = x.drawWay(s.first+s.failures, s.others)
	} else if module, way = x.drawFailure(p, fail); x.ways[way].wears { // which comes at its time
		return
	}
	if to := x.ways[way].to; to >= 0 && x.modules[module].simple && x.states[to].open && x.log == nil { // all that take would do
		x.events++
		x.put(module, to)
	} else {
		x.take(module, way)
	}
}

// rates are those of all recoveries and of all failures in a pool. What is away outside of it must be held.
func (x *process) rates(p *pool) (back, fail float64) {
	fail, x.more = p.rate, 0
	for i := range x.away {
		a := &x.away[i]
		if back, fail = back+a.back, fail-a.lost; a.lost < 0 {
			x.more -= a.lost
		}
	}
	if fail <= 1e-3*p.rate { // what is left is too little beside it to be a difference
		fail = 0
		for _, module := range p.modules {
			fail += x.states[x.modules[module].state].fail
		}
	}
	return back, fail
}

// hold takes some modules out of the rates, until they are released.
func (x *process) hold(modules []int32) {
	for _, module := range modules {
		if i := x.modules[module].place; i >= 0 {
			x.away[i].back, x.away[i].lost = 0, 0
		}
	}
}

func (x *process) release(modules []int32) {
	for _, module := range modules {
		x.put(module, x.modules[module].state)
	}
}

// drawFailure draws what fails next in a pool, after its rates have been found.
func (x *process) drawFailure(p *pool, rate float64) (module, way int32) {
	for module = -1; module < 0; {
		switch {
		case rate <= p.rate/16: // most draws would be passed over
			module = p.modules[drawBy(len(p.modules), x.stream.Float64()*rate, func(i int) float64 { return x.states[x.modules[p.modules[i]].state].fail })]
		case x.more > 0 && x.stream.Float64()*(p.rate+x.more) < x.more:
			module = x.away[drawBy(len(x.away), x.stream.Float64()*x.more, func(i int) float64 { return -x.away[i].lost })].module
		default:
			module = p.modules[p.pick.draw(&x.stream)]
			if s := &x.states[x.modules[module].state]; s.lost > 0 && x.stream.Float64()*(s.fail+s.lost) >= s.fail {
				module = -1
			}
		}
	}
	s := &x.states[x.modules[module].state]
	return module, x.drawWay(s.first, s.failures)
}

// branching is how the runs of branches of a program are.
type branching struct {
	begin    initiatorSampler // of branches
	all      pool
	path     pool    // of what remembers something while everything is as new: its age, who leads, the calendar
	clusters []pool  // of those, the modules of each set
	sets     []int   // which that is
	gap      float64 // s of everything as new from one branch to the next
	count    int     // of branches in a run
	warm     float64 // about how many events it takes to warm up for a run
	events   float64 // of a branch, in the mean
	aims     []aim   // of the branches
	strata   strata  // of sets that are not on the path
}

// How many branches begin for each event of the plain path, and in a run.
const (
	branchesPerEvent = 8
	leastBranches    = 16 // where there is much to simulate
	fewBranches      = 256
	mostBranches     = 2048
	firstRuns        = 16 // that the effort for the first figures must pay for
	leastEvents      = 8  // of a branch, about
)

func (p *program) planBranching(x *process) {
	b := &p.branching
	b.clusters, b.sets, b.warm = nil, nil, 0
	var all, path []int32
	events := 0.0 // of the plain path, per second
	onPath := make([]bool, len(p.modules))
	for i := range p.modules {
		m, s := &p.modules[i], &x.known[x.modules[i].home]
		all = append(all, int32(i))
		if m.set == model.None || slices.Contains(b.strata.sets, int(m.set)) {
			continue // what it remembers then concerns nobody else
		}
		onPath[i] = len(s.timers) > 0 || p.rules[m.rule].set != nil && len(p.rules[m.rule].set.Groups) > 0
		for _, t := range s.timers {
			if !p.rules[m.rule].calendar(int(t.clock)) {
				events += t.speed / t.Mean()
			}
		}
		if set := p.rules[m.rule].set; set != nil && len(set.Maintenances) > 0 {
			if c := set.Calendar(); c.Period > 0 {
				events += float64(len(c.Dues)) / c.Period
			}
		}
	}
	for i := range p.modules {
		for _, f := range p.modules[i].followers {
			onPath[i] = onPath[i] || onPath[f.module]
		}
	}
	bySet := map[int32][]int32{}
	for i := range p.modules {
		if onPath[i] {
			path = append(path, int32(i))
		}
		if set := p.modules[i].set; set != model.None {
			bySet[set] = append(bySet[set], int32(i))
		}
	}
	for set := range p.sets {
		modules := bySet[int32(set)]
		b.clusters = append(b.clusters, x.newPool(modules))
		if slices.ContainsFunc(modules, func(i int32) bool { return onPath[i] }) {
			b.sets = append(b.sets, set)
		}
	}
	b.all, b.path = x.newPool(all), x.newPool(path)
	if events += b.path.rate; events > 0 {
		b.gap = 1 / events / branchesPerEvent
	} else {
		b.gap = 1 / b.all.rate
	}
	for _, set := range b.sets {
		b.warm += p.warmUps[set].events
	}
	affordable := max(leastBranches, p.effort/firstRuns/b.events/p.cost)
	b.count = int(min(max(fewBranches, float64(len(p.initiators)), b.warm/4), mostBranches, affordable))
	if len(p.statics) > 0 {
		b.count = min(b.count, 2*leastBranches)
	}
}

// findSoon finds the time after which time is counted anew, so that the shortest stays are not lost beside it.
func (p *program) findSoon() {
	p.soon = math.Inf(1)
	for _, r := range p.rules {
		for _, l := range r.everyLaw() {
			if l != nil && l.Mean() > 0 {
				p.soon = min(p.soon, 1e5*l.Mean())
			}
		}
	}
}

// reset puts everything back to the start, and time to 0.
func (x *process) reset() {
	x.logging = false
	x.undos, x.saved = x.undos[:0], x.saved[:0]
	for i := range x.modules {
		if m := &x.modules[i]; m.state != m.home {
			x.put(int32(i), m.home)
		}
	}
	if x.kept >= x.room {
		x.trim()
	}
	if x.answers.full() {
		x.tell()
		x.answers.settle()
		x.answers.forget()
	}
	x.now, x.origin, x.week, x.blur, x.next, x.ahead = 0, 0, 0, x.p.blur, math.Inf(1), 1
	x.timers, x.worn = x.timers[:0], x.worn[:0]
	for _, module := range x.timed {
		m := &x.modules[module]
		m.timers, m.listed, m.wear = m.timers[:0], false, math.Inf(1)
	}
}

// evenStatics is the share of the runs of the long run in which parts known by a probability alone are down more often.
const evenStatics = 0.25

// drawStatics draws the parts known by a probability alone, and gives the weight of the run. If it may have one, then in some
// runs about one of them is down, however seldom that is.
func (x *process) drawStatics(weighted bool) float64 {
	if len(x.p.statics) == 0 {
		return 1
	}
	share, least, ratio := 0.0, 1/float64(1+len(x.p.statics)), 1.0
	if weighted {
		share = evenStatics
	}
	even := x.stream.Float64() < share
	for _, i := range x.p.statics {
		up := *x.p.sys.Parts[i].Static
		other, own := up, model.Up
		if weighted && 0 < up.Q && up.Q < least {
			other = model.Prob{P: 1 - least, Q: least}
		}
		if !x.stream.comesBy(up, other, even, &ratio) {
			own = model.Down
		}
		x.key += (uint64(own) - uint64(x.answers.evs[0].own[i])) * (mix(uint64(i)+1<<40) | 1)
		for _, ev := range x.answers.evs {
			ev.setPart(i, own)
		}
	}
	return 1 / (1 - share + share*ratio)
}

// warmUp lets sets of modules start as new and warm up by themselves, since some take a million times as long as others; if
// they are to be idle, until they are.
func (x *process) warmUp(sets []int, idle bool) {
	for _, set := range sets {
		cluster := &x.p.branching.clusters[set]
		for _, module := range cluster.modules {
			x.startTimers(module, true)
		}
		for more := true; more; more = idle && x.busy > 0 && x.goesOn() {
			x.rebase()
			for left := x.p.warmUps[set].time * (1 + x.stream.Float64()); x.step(cluster, left); left -= x.passed {
			}
		}
		x.rebase()
		for _, module := range cluster.modules {
			m := &x.modules[module]
			for k := range m.timers {
				if t := &m.timers[k]; t.wears {
					t.since, t.ring = t.since-x.origin, t.ring-x.origin
				}
			}
			m.wear, m.listed = math.Inf(1), false
		}
		if len(x.p.sets[set].Maintenances) > 0 {
			x.week += x.origin
		}
		x.origin, x.next, x.timers, x.worn = 0, math.Inf(1), x.timers[:0], x.worn[:0]
		x.hold(cluster.modules)
	}
	for _, set := range sets {
		x.release(x.p.branching.clusters[set].modules)
	}
}

// startTogether lets the clocks of all modules go on together.
func (x *process) startTogether() {
	if len(x.timed) == 0 {
		return
	}
	x.timers, x.worn = x.timers[:0], x.worn[:0]
	for _, module := range x.timed {
		if m := &x.modules[module]; len(m.timers) > 0 {
			m.listed, m.wear = false, math.Inf(1)
			x.list(module)
			x.expectWear(module)
		}
	}
	x.findNext()
}

// startTimers starts the clocks with a memory of a module that is as new, at a random moment of its calendar if it is
// not to be at the start.
func (x *process) startTimers(module int32, anywhere bool) {
	m := &x.modules[module]
	if !m.timed {
		return
	}
	set := x.tables[m.rule].set
	left := -1.0
	if anywhere && set != nil && set.Calendar().Dues != nil {
		var s model.Joint
		at := x.stream.Float64() * set.Calendar().Period
		if s, left = set.StartAt(at); x.p.weekly { // in any of its periods
			x.week = math.Mod(float64(x.stream.laws.IntN(1<<20))*set.Calendar().Period, model.Week) + at
		}
		x.goTo(module, x.state(m.rule, s))
	}
	x.reclock(module, m.state, m.state, -1)
	if left >= 0 {
		m.timers[len(m.timers)-1].ring = x.now + left
		x.findNext()
	}
}
