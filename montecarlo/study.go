package montecarlo

import (
	"context"
	"math"
	"slices"

	"nines/model"
)

// kind is what a run of a study is.
type kind uint8

const (
	branched kind = iota // a time of the long run in which everything is as new, and what may follow failures in it
	longRun              // a time of the long run
	lifetime             // from as-new until every target has failed once
	mission              // from as-new to a given time
	windows              // some times of the long run of the same length, each with its own figures
)

// method is the name of a way to simulate the long run, "" of what is none.
func (k kind) method() string {
	return map[kind]string{branched: "excursions", longRun: "plain"}[k]
}

// long says whether a study tells of the long run.
func (k kind) long() bool { return k == branched || k == longRun }

// A study is a number of runs of one program that are alike. What comes of it
// depends on the seed and the number of runs and not on who did which.
type study struct {
	kind             kind
	program          *program
	number           uint64     // among the studies of a simulation, chooses the streams
	end              float64    // s: of a plain run of the long run, or a mission
	anyLength        bool       // nobody has asked for that of the long run
	most             int64      // events after which a life is cut short
	processes        []*process // of the workers, shared with other studies of the program
	runs             int
	events           int64
	stage            stage     // the present one, or the last
	fault            error     // of a worker
	batchSums        batchSums // sums of the batches
	totals           []moments // of the targets, as sum has left them
	counts           []bool    // of the targets: the outages of a mission are wanted
	abandoned        []bool    // of the targets: given up
	records          []record  // of the targets; nil if nobody wants them
	distributionOnly bool      // nobody wants anything else
	renews           bool      // of branches: they begin from the same state, and so tell lives
	lives            *study    // of branches: those of the same program; nil: none
	fallback         bool      // of lives: branches tell of those that are given up
	long             *study    // of missions: that of the long run
	each             float64   // s, length of each of the windows
	perRun           int       // windows
	limits           [][]limit // of the targets: what the windows are held against
	looks            int       // at whether it decides
	done             bool
	wanted           []model.Measure // nil: all
}

// abandon leaves out the targets of which no life has ended by itself so far, so
// that they do not hold up the others; where branches tell as well, those of
// which some has not. It is false if none are left.
func (s *study) abandon() bool {
	some := false
	for t := range s.totals {
		if history := s.program.scopes[t].history; history {
			found := &s.totals[t]
			ended := found.hits[failures] + found.hits[endless]
			long := s.effort() > longLives*found.runs && s.program.forgets() < soonForgotten*found.mean[span]
			s.abandoned[t] = ended == 0 || s.fallback && (ended < int(found.runs) || long)
			some = some || !s.abandoned[t]
		}
	}
	return some
}

func (s *study) run(x *process) {
	clear(x.sums)
	switch s.kind {
	case branched:
		x.explore()
	case longRun:
		x.begin(true)
		x.runFor(s.end)
		x.finish()
		weigh(x.sums, x.weight)
	case mission:
		x.begin(false)
		end := s.end
		if slices.ContainsFunc(s.program.sets, func(set *model.Coupled) bool { return len(set.Maintenances) > 0 }) {
			end *= 1 - 2*instant // a round that begins then is not part of it
		}
		x.runFor(end)
		x.finish()
	case lifetime:
		x.begin(false)
		most := s.most
		if s.fallback && s.stage.first == 0 && s.stage.runs == trialLives {
			most = min(most, trialEvents) // it takes few to see that lives are long
		}
		x.untilFailure(most)
	case windows:
		x.runWindows(s.each, s.perRun)
	}
}

// meanStays says whether each state of a life, or of a long run of no given length, lasts for its mean time: nothing has a memory, and
// nobody wants to know how times are spread.
func (s *study) meanStays() bool {
	means := s.kind == lifetime && s.records == nil || s.kind == longRun && s.anyLength
	return means && s.program.sys.Timeless() && !slices.ContainsFunc(s.program.rules, func(r *rule) bool { return r.timed })
}

// effort is what the runs have cost, in events of a small system: setting up a run counts as
// one for each part.
func (s *study) effort() float64 {
	return float64(s.events)*s.program.cost + float64(s.runs)*float64(1+len(s.program.parts))
}

func (s *study) sample(target int, confidence float64) sample {
	found := sample{moments: &s.totals[target], kind: s.kind, confidence: confidence}
	if s.meanStays() && s.runs > 0 {
		// What comes in none of the lives comes in few, and leaves about as much of a life as there was. So it is with the events of the long run.
		trials := found.runs
		if s.kind == longRun {
			trials += float64(s.events)
		}
		found.least = rounding + unseen(trials, confidence)
	}
	switch s.kind {
	case branched:
		found.asNew = found.mean[asNew]
		// The branches are spread so evenly that as many may begin with a failure in each run, but for one in a few.
		found.least = rounding + unseen(found.runs*float64(s.program.branching.count), confidence)
	case longRun, mission:
		// What is away for a time x of a second up is so for the share x/(1+x) of what is left.
		m := found.moments
		more := s.program.unobserved(target, m.runs*m.mean[length], confidence)
		for f := range more {
			if f == outages || f == completeOutages {
				more[f] *= m.mean[length]
			} else {
				more[f] *= (m.mean[length] - m.mean[f]) / (1 + more[f])
			}
		}
		more[ending], more[endingEnRoute] = more[unserved], more[enRoute]
		found.unobserved = more
	}
	return found
}

// Lives of more than longLives events are left to branches where all is forgotten of the start within the share
// soonForgotten of one: then it hardly matters that they begin as new.
const (
	longLives     = 64
	soonForgotten = 0.005
)

// tellsLives says whether branches must tell the mean time to the first
// failure, since no life has met one.
func (s *study) tellsLives(target int) bool { return s.lives != nil && s.lives.abandoned[target] }

// patience is how much less is spent on a study than on one of the long run.
func (s *study) patience() float64 {
	if s.kind.long() {
		return 1
	}
	return 4
}

// leads says whether the simulation has converged only when the study has.
func (s *study) leads() bool {
	if !s.fallback {
		return s.kind != mission && !s.distributionOnly
	}
	for t := range s.abandoned {
		if s.program.scopes[t].history && !s.abandoned[t] {
			return true
		}
	}
	return false
}

// precision is the largest relative half-width among the intervals that the
// goal is held against, but for targets that were given up. Those of a mission
// and of distributions are held against 1.
func (s *study) precision(confidence float64) float64 {
	if s.runs < enough {
		return math.Inf(1)
	}
	s.sum()
	worst := 0.0
	for t := range s.totals {
		if !s.abandoned[t] {
			worst = max(worst, s.precisionOf(t, confidence))
		}
	}
	return worst
}

func (s *study) precisionOf(t int, confidence float64) float64 {
	if s.wanted != nil {
		return s.precisionOfWanted(t, confidence)
	}
	found, worst := s.sample(t, confidence), 0.0
	if s.kind.long() && !s.program.data {
		down, refused := found.odds(downTime), found.failing()
		worst = max(found.precision(downTime, down.rising(shareOfOdds)), found.precision(unserved, refused.rising(shareOfOdds)))
	}
	switch {
	case s.kind == windows:
		r := &s.records[t]
		worst = halfWidth(r.downtimes.count, confidence)
		for i := range r.met {
			worst = max(worst, r.within(i, confidence).width())
		}
	case s.kind == mission && s.program.scopes[t].changes():
		if s.counts[t] {
			number := found.number(outages)
			worst = number.width() / max(1, number.value)
		}
		return max(worst, found.chance(failures).width(), found.failingAtEnd().width())
	case !s.program.scopes[t].history:
		return worst
	case s.distributionOnly:
		return halfWidth(int64(s.runs), confidence)
	case s.kind == branched && s.tellsLives(t):
		return max(worst, found.precision(failures, found.rate(failures, length)))
	case s.kind == lifetime || s.renews:
		return max(worst, found.precision(failures, found.life()))
	}
	return worst
}

// precisionOfWanted is the largest relative half-width among the measures that are wanted of a target.
func (s *study) precisionOfWanted(t int, confidence float64) float64 {
	f, worst := &finding{Result: model.Result{Target: s.program.sys.Targets[t]}}, 0.0
	f.addStudy(s, t, confidence, s.end)
	for _, v := range f.Values {
		if v.Method == model.Simulated && slices.ContainsFunc(s.wanted, func(m model.Measure) bool { return m.Basis() == v.Measure }) {
			if !v.Bounded || v.Note != "" && (v.Low == 0 || math.IsInf(v.High, 1)) {
				return math.Inf(1)
			}
			least := v.Value
			if v.Measure.NearOne() { // then what is left to 1 counts
				least = min(least, v.Complement.Value)
			}
			worst = max(worst, (v.High-v.Low)/2/least)
		}
	}
	return worst
}

// A stage is a number of runs after which the results are looked at. It is cut
// into batches, pieces of work for the workers. What it is cut into depends on
// the model and on the runs, not on the workers; and so do the sums.
type stage struct {
	first, runs   int // runs before it and in it
	base, batches int // batches before it and in it
	next          int // the batch of it to be added next
}

// A stage has fewBatches at least, if it has as many runs; down to leastBatches where there are many targets, since each batch has
// sums of each. A batch has mostRuns at most, fewer if they take more than mostEvents, so that it takes about a second.
const (
	leastBatches = 16
	fewBatches   = 256
	mostRuns     = 1 << 12
	mostEvents   = 1 << 21
)

// underWay says whether a stage has been begun and is not over.
func (s *study) underWay() bool { return s.stage.next < s.stage.batches }

// expected is about how many events a run takes, setting it up included.
func (s *study) expected() float64 {
	p := s.program
	events := 0.0
	switch s.kind {
	case longRun, mission:
		events = p.eventRate() * s.end
	case windows:
		events = p.eventRate() * s.each * float64(s.perRun)
	case branched:
		events = (p.branching.warm + p.branching.events*float64(p.branching.count)) * float64(max(1, len(p.branching.strata.states)))
	case lifetime:
		events = float64(min(s.most, trialEvents)) // most take less
	}
	if s.kind == longRun || s.kind == windows {
		events += p.warmUpEvents
	}
	return events*p.cost + float64(1+len(p.parts))
}

// beginStage begins a stage.
func (s *study) beginStage(runs int) {
	last := &s.stage
	size := min(mostRuns, max(1, int(mostEvents/s.expected())))
	s.stage = stage{first: s.runs, runs: runs, base: last.base + last.batches, batches: min(runs, max(fewBatches/len(s.totals), leastBatches, (runs+size-1)/size))}
}

// bound is the first run of a batch.
func (g *stage) bound(chunk int) int {
	return g.first + int(int64(g.runs)*int64(chunk)/int64(g.batches))
}

// A batch is a piece of a stage and what came of it.
type batch struct {
	index   int // in its stage
	moments []moments
	records []record
	events  int64
	cut     bool // by the context
	fault   error
	done    chan struct{} // closed when it is
}

// ahead is how many batches for each worker may be done before an earlier one is.
const ahead = 16

// runStage goes on with the stage to before a batch, or until ctx is done: then its first
// batches have been added, without gaps. It calls told after each.
func (s *study) runStage(ctx context.Context, end int, seed uint64, told func()) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	todo, inOrder := make(chan *batch, ahead*len(s.processes)), make(chan *batch, ahead*len(s.processes))
	go func(index int) {
		for ; index < end && ctx.Err() == nil; index++ {
			c := &batch{index: index, done: make(chan struct{})}
			inOrder <- c
			todo <- c
		}
		close(todo)
		close(inOrder)
	}(s.stage.next)
	for worker := range s.processes {
		go func() {
			for c := range todo {
				s.runBatch(ctx, worker, c, seed)
				close(c.done)
			}
		}()
	}
	for c := range inOrder {
		if <-c.done; c.index != s.stage.next { // an earlier one was cut
			continue
		}
		if s.fault = c.fault; c.cut || c.fault != nil {
			stop()
			continue
		}
		s.events += c.events
		s.batchSums.push(block{first: s.stage.base + c.index, sums: c.moments})
		for t := range c.records {
			s.records[t].merge(&c.records[t])
		}
		s.stage.next = c.index + 1
		s.runs = s.stage.bound(s.stage.next)
		told()
	}
	s.sum()
}

// failure is the error that an engine has met.
func (s *study) failure() error {
	if s.fault != nil {
		return s.fault
	}
	for _, x := range s.processes {
		if x != nil && x.err() != nil {
			return x.err()
		}
	}
	return nil
}

// runBatch does the runs of a batch.
func (s *study) runBatch(ctx context.Context, worker int, c *batch, seed uint64) {
	defer model.Catch(&c.fault)
	if s.processes[worker] == nil {
		s.processes[worker] = newProcess(s.program)
	}
	x := s.processes[worker]
	if s.kind != windows {
		x.log = nil
	} else if x.log == nil {
		x.log = newEventLog(s.program)
	}
	x.meanStays, x.weighted = s.meanStays(), s.kind == longRun
	x.ctx, x.check, x.stopped = ctx, 0, ctx.Err() != nil
	for t := range x.lives {
		can := s.program.scopes[t]
		x.lives[t].mortal = (can.history || can.drawn && s.kind == mission) && !s.abandoned[t]
	}
	before := x.events
	c.moments = make([]moments, len(x.sums))
	if s.records != nil {
		c.records = make([]record, len(x.sums))
	}
	for run := s.stage.bound(c.index); run < s.stage.bound(c.index+1) && !x.stopped; run++ {
		x.stream.start(seed, s.number, uint64(run))
		if s.run(x); s.kind == windows && !x.stopped {
			x.finishOutages(s.most)
		}
		for t := range x.sums { // of a batch that is cut nothing counts
			if !s.abandoned[t] {
				c.moments[t].add(&x.sums[t])
			}
			if s.kind == windows {
				c.records[t].addWindows(x.log, t, s.limits[t])
			} else if s.records != nil && x.lives[t].mortal {
				c.records[t].addLife(&x.lives[t], x.sums[t][endless] > 0)
			}
		}
	}
	c.events, c.cut = x.events-before, x.stopped
}

// sum brings the totals up to date.
func (s *study) sum() {
	for t := range s.totals {
		s.totals[t] = moments{}
		for _, b := range s.batchSums {
			s.totals[t].merge(&b.sums[t])
		}
	}
}

// batchSums adds the moments of batches up in pairs, pairs of pairs, and so on, as
// their numbers say. So the same sums come of all of them whichever of them were
// added up before, as long as no batch is added to others than its neighbours.
type batchSums []block

// A block is the sum of 2^level batches, the first of which has a number that
// is divisible by that.
type block struct {
	first, level int
	sums         []moments // of the targets
}

// push adds a block that follows after those that there are.
func (p *batchSums) push(b block) {
	for n := len(*p); n > 0; n-- {
		last := &(*p)[n-1]
		if last.level != b.level || b.first>>b.level&1 == 0 || last.first+1<<last.level != b.first {
			break
		}
		for t := range b.sums {
			last.sums[t].merge(&b.sums[t])
		}
		b = block{last.first, last.level + 1, last.sums}
		*p = (*p)[:n-1]
	}
	*p = append(*p, b)
}
