package engine

import (
	"math"
	"slices"
	"sort"

	"nines/model"
	"nines/montecarlo/internal/graph"
	"nines/montecarlo/internal/random"
	"nines/montecarlo/internal/stats"
)

// This file caches how well the targets serve requests in each state of the system. A simulation meets the same states
// again and again, so it evaluates the dependency graph only for a state whose hash is not in the cache.
//
// The result for a state is a row (an [AnswerRow]), and states with the same result share a row. A run only adds up
// the time in each row and counts the passages from one row to another. At the end of the run, FlushInto converts these
// sums to statistics for each target. If draws are biased, the times and counts are weighted by the likelihood ratio.

// answers caches the rows of the states that a [Process] has met, and accumulates the time spent in each row.
type answers struct {
	Evaluators []*graph.Evaluator // indexed by MainEvaluator and, if it is present, unannouncedEvaluator
	observers  []observer         // by target: reads its TargetAnswer from the evaluators
	buffers    []buffer           // the dependencies whose short outages are tolerated
	Ledgers    []Ledger           // for the targets that count only certain hours or only long outages
	Causes     *causeLog          // nil unless this run charges downtime to causes

	rowCache  []knownAnswer // a direct-mapped cache from the key of a state to its row
	Rows      []AnswerRow
	rowByHash map[uint64]int32 // the indexes of the rows, by a hash of their contents
	hashes    []uint64         // by target: the hash of what its observer last read, or 0 if it is healthy
	unhealthy []TargetAnswer   // scratch
	hash      uint64           // the sum of hashes
	row       int32            // the row of the state that was evaluated last

	bytes     int  // the approximate memory of the rows and passages
	maxBytes  int  // this subsystem's share of maxCheapBytes
	hasShares bool // in some row, only a share of the requests to a target fails

	passages     []Passage                    // the transitions between rows that have occurred
	passageIndex map[rowPair]int32            // the indexes of the passages
	passageCache [1 << passageCacheBits]int32 // a direct-mapped cache for passageIndex: each index plus 1, or 0
	targetLists  arena[int32]                 // holds the lists of the passages
	worsened     Passage                      // scratch

	visitedRows     []int32 // the rows with time in this run
	countedPassages []int32 // the passages with a count in this run
}

// The indexes of answers.Evaluators.
const (
	MainEvaluator        = 0 // evaluates the system as it is
	unannouncedEvaluator = 1 // ignores announced maintenance; present only when measuring its downtime
)

// passageCacheBits is the number of bits in an index of answers.passageCache.
const passageCacheBits = 10

// A rowPair identifies the passage from one row to another.
type rowPair struct{ from, to int32 }

// A knownAnswer is an entry of the cache from states to rows.
type knownAnswer struct {
	key        uint64 // the hash of the state
	rowPlusOne int32  // 0 if the entry is empty
}

// An AnswerRow records how well each target serves requests in a state.
type AnswerRow struct {
	Targets    []TargetAnswer // only those that are down, degraded or lose requests, sorted by index
	unanswered []float64      // by buffer: the share of requests that its dependency does not answer
	time       float64        // seconds spent in this row during the current run
}

// A TargetAnswer records how well one target serves requests in a state.
type TargetAnswer struct {
	Target       int32
	Up           bool
	allFail      bool      // all requests fail
	FailingShare float64   // the share of requests that fail, apart from calls that fail at random
	Rates        timeRates // what each second in this state adds to the statistics, such as downtime
}

// A Passage is a transition from one row to another.
type Passage struct {
	from, To       int32
	GoDown         []int32 // the targets that go down
	FailCompletely []int32 // the targets for which all requests begin to fail
	count          float64 // its weighted count in the current run
}

// rowCacheSize is the size of the cache from states to rows. It must be a power of 2.
const rowCacheSize = 1 << 15

// newAnswers returns a cache for the targets of p. Its evaluators are in the initial state, and it has one row for
// that state. It has a second evaluator if p has a graph without announced maintenance.
func newAnswers(p *Program) *answers {
	a := &answers{
		Evaluators:   []*graph.Evaluator{p.initialEvaluator(p.Graph)},
		observers:    p.newObservers(),
		buffers:      p.Buffers,
		Ledgers:      newLedgers(p.Sys),
		rowCache:     make([]knownAnswer, rowCacheSize),
		rowByHash:    map[uint64]int32{},
		passageIndex: map[rowPair]int32{},
		maxBytes:     maxCheapBytes / min(max(1, p.Subsystems), fewClusters),
	}
	if p.unannounced != nil {
		a.Evaluators = append(a.Evaluators, p.initialEvaluator(p.unannounced))
	}
	a.hashes = make([]uint64, len(a.observers))
	for t := range a.observers {
		a.read(int32(t))
	}
	a.clearCaches()
	return a
}

// newEvaluator returns an evaluator of g in which the groups have failed over from the parts that are always down, although
// it shows all parts as up.
func (p *Program) newEvaluator(g *graph.Graph) *graph.Evaluator {
	ev := graph.NewEvaluator(g)
	for _, set := range p.Sets {
		if slices.ContainsFunc(set.Parts, func(part int) bool { return p.Sys.Parts[part].IsAlwaysDown() }) {
			ev.PublishGroups(set, set.Start())
			ev.Propagate()
		}
	}
	return ev
}

// initialEvaluator returns an evaluator of g in the state at time 0, before the static parts are drawn.
func (p *Program) initialEvaluator(g *graph.Graph) *graph.Evaluator {
	ev := p.newEvaluator(g)
	for part := range p.Parts {
		if p.Parts[part].Static && p.Sys.Parts[part].IsAlwaysDown() {
			ev.SetPart(part, model.Down)
		}
	}
	ev.Propagate()
	return ev
}

// hash returns a hash of all fields of w. It returns 0 for a healthy target.
func (w *TargetAnswer) hash() uint64 {
	// Fold each field into h. The multipliers are arbitrary odd constants that scatter the bits.
	h := uint64(0)
	for i, rate := range w.Rates {
		if rate != 0 {
			h = (h ^ math.Float64bits(rate) ^ uint64(i)) * 0x9e3779b97f4a7c15
		}
	}
	if w.Up && !w.allFail && h == 0 { // h is still 0 if all rates are 0
		return 0
	}
	h ^= math.Float64bits(w.FailingShare) * 0xd1342543de82ef95
	// The two flags add different amounts, so that their four combinations get different hashes.
	if w.Up {
		h++
	}
	if w.allFail {
		h += 2
	}
	return random.Mix(h ^ random.Mix(uint64(w.Target)))
}

// clearCaches empties all caches of a. Afterward, the only row is for the state that was evaluated last.
func (a *answers) clearCaches() {
	clear(a.rowCache)
	clear(a.passageCache[:])
	clear(a.Rows)
	a.Rows = a.Rows[:0]
	a.bytes = 0
	clear(a.rowByHash)
	clear(a.passages)
	a.passages = a.passages[:0]
	clear(a.passageIndex)
	a.visitedRows = nil
	a.countedPassages = nil
	a.row = a.findOrAddRow()
}

// maxRows limits the size of the cache that is kept between runs. The size is the number of rows times the number of
// targets.
const maxRows = 1 << 21

// maxCheapBytes limits the memory of the caches in which every target fails all of its requests or none. Such rows are
// quick to calculate again, so up to fewClusters subsystems share this limit.
const maxCheapBytes = 1 << 25

// The approximate sizes of the entries of the caches, with their indexes.
const (
	rowBytes          = 100
	targetAnswerBytes = 56
	passageBytes      = 120
)

// isFull reports whether the caches have grown so large that they should be emptied before the next run.
func (a *answers) isFull() bool {
	const maxPassages = maxRows / 16
	if !a.hasShares && a.bytes > a.maxBytes {
		return true
	}
	return len(a.Rows)*(1+len(a.observers)) > maxRows || len(a.passages) > maxPassages
}

// TrimAnswers empties the caches of x.Answers if they are full. All their statistics must have been flushed.
func (x *Process) TrimAnswers() {
	if x.Answers.isFull() {
		// Bring the evaluators up to date before their cached results are dropped.
		x.syncStructure()
		x.Answers.refresh()
		x.Answers.clearCaches()
		x.Row = x.Answers.row
		if x.Causes != nil && x.Causes.Origins != nil {
			clear(x.Causes.Origins.divisions)
		}
	}
}

// findOrAddRow returns the index in a.Rows of the row for the state that was evaluated last, and adds that row if it is
// new. It compares rows only by their hashes.
func (a *answers) findOrAddRow() int32 {
	hash := a.hash
	for i, b := range a.buffers { // rows also differ in the share that each buffer's dependency does not answer
		hash += random.Mix(math.Float64bits(a.Evaluators[b.evaluator].UnansweredShare(b.Node)) ^ random.Mix(uint64(i)))
	}
	if row, known := a.rowByHash[hash]; known {
		return row
	}
	r := AnswerRow{}
	for _, b := range a.buffers {
		r.unanswered = append(r.unanswered, a.Evaluators[b.evaluator].UnansweredShare(b.Node))
	}
	a.unhealthy = a.unhealthy[:0]
	for t, hash := range a.hashes {
		if hash != 0 {
			answer := &a.observers[t].TargetAnswer
			a.unhealthy = append(a.unhealthy, *answer)
			a.hasShares = a.hasShares || !answer.allFail && answer.FailingWithLostCalls() > 0
		}
	}
	r.Targets = slices.Clone(a.unhealthy) // without spare capacity, because a large system has many long rows
	a.bytes += rowBytes + targetAnswerBytes*len(r.Targets)
	a.Rows = append(withRoom(a.Rows, 1), r)
	a.rowByHash[hash] = int32(len(a.Rows) - 1)
	return int32(len(a.Rows) - 1)
}

// refresh propagates the pending changes through the evaluators of the dependency graph, and rereads the targets that
// have changed. It stores the index of the resulting row in a.row, and returns it.
func (a *answers) refresh() int32 {
	// A row also holds the state of each buffer's dependency, which can change while no target does.
	changed := a.buffers != nil
	for _, ev := range a.Evaluators {
		ev.Propagate()
	}
	for _, ev := range a.Evaluators {
		for _, t := range ev.ChangedTargets {
			a.read(t)
		}
		changed = changed || len(ev.ChangedTargets) > 0
		ev.ChangedTargets = ev.ChangedTargets[:0]
	}
	if changed {
		a.row = a.findOrAddRow()
	}
	return a.row
}

// read updates a.observers[t] from the evaluators, and adjusts a.hashes[t] and a.hash to match.
func (a *answers) read(t int32) {
	a.observers[t].read(a.Evaluators)
	hash := a.observers[t].hash()
	a.hash += hash - a.hashes[t] // replace this target's term in the sum
	a.hashes[t] = hash
}

// CurrentRow returns the index of the row for the current state.
func (x *Process) CurrentRow() int32 {
	if x.timeDependent { // buffers or the time of the week matter too, and the hash does not cover them
		return x.currentRowInTime()
	}
	return x.rowOf(x.stateHash)
}

// cacheEntry returns the cache entry for the state with the given key. The entry may be empty or hold another state.
func (a *answers) cacheEntry(key uint64) *knownAnswer {
	folded := key ^ key>>32 // so that the high half of the key affects the index too
	return &a.rowCache[folded%rowCacheSize]
}

// rowOf returns the index of the row for the current state, which has the given key. It evaluates the state unless the
// row is cached.
func (x *Process) rowOf(key uint64) int32 {
	a := x.Answers
	e := a.cacheEntry(key)
	if e.key != key || e.rowPlusOne == 0 {
		x.syncStructure()
		*e = knownAnswer{key: key, rowPlusOne: a.refresh() + 1}
	}
	return e.rowPlusOne - 1
}

// AnswerIn returns the entry for target in row, or &healthy if the row does not list it. The caller must not modify
// the result.
func (a *answers) AnswerIn(row, target int32) *TargetAnswer {
	all := a.Rows[row].Targets
	i := sort.Search(len(all), func(i int) bool { return all[i].Target >= target })
	if i < len(all) && all[i].Target == target {
		return &all[i]
	}
	return &healthy
}

// syncStructure passes all changes of modules, buffers and loads since the last call to the evaluators, and clears
// x.unsynced. The changes take effect in the next call of answers.refresh.
func (x *Process) syncStructure() {
	for _, b := range x.P.Buffers { // each buffer passes on only the failures that have outlasted its tolerated time
		x.Answers.Evaluators[b.evaluator].SetPassedShare(b.Node, x.bufferedShare(&b))
	}
	for i, ev := range x.Answers.Evaluators {
		ev.SetPeriod(x.Period) // the period of the week sets the loads
		for _, module := range x.unsynced {
			m := &x.Modules[module]
			if m.State == m.syncedState { // it is back in the state that the evaluators know
				continue
			}
			spec := &x.P.Modules[module]
			joint := x.Details[m.State].Joint // the module's current state
			r := x.Tables[m.Rule].Rule
			// Tell the evaluator about the module. There are four kinds of module.
			isCountedStandby := r.Counted != nil // a large standby, whose state only counts its members
			isDeploys := r.Set == nil            // the bad deploys of a service
			isSingleComponent := spec.Part != model.None
			switch {
			case isCountedStandby:
				ev.SetGroup(r.Counted.node, r.Counted.outcome(joint))
			case isDeploys:
				ev.SetLiveDeploys(int(spec.Deploys), r.countLiveDeploys(joint))
			case isSingleComponent:
				// Identical components share r, so only spec says which component this is.
				ev.PublishPart(int(spec.Part), r.Set, joint, 0)
			default: // interacting components, with their groups, such as standbys
				groupState := joint
				if i == unannouncedEvaluator { // it sees the groups as they would be without announced maintenance
					groupState = r.Set.PutBack(joint)
				}
				ev.PublishParts(r.Set, x.Details[m.syncedState].Joint, joint)
				ev.PublishGroups(r.Set, groupState)
			}
		}
	}
	for _, module := range x.unsynced {
		m := &x.Modules[module]
		m.inUnsynced = false
		m.syncedState = m.State
	}
	x.unsynced = x.unsynced[:0]
}

// spend adds time, in weighted seconds, to a.Rows[row]. When a row first gets time in a run, spend appends it to
// a.visitedRows.
func (a *answers) spend(row int32, time float64) {
	r := &a.Rows[row]
	if r.time == 0 && time != 0 {
		a.visitedRows = append(a.visitedRows, row)
	}
	r.time += time
}

// fullRecovery stands for all passages after which every target is healthy. They need no count.
var fullRecovery Passage

// CountPassage adds weight to the count of the passage between two different rows, and returns that passage. It
// creates the passage on first use. The caller must not modify the result.
func (a *answers) CountPassage(from, to int32, weight float64) *Passage {
	if len(a.Rows[to].Targets) == 0 {
		return &fullRecovery
	}
	hash := uint32(from)*0x9e3779b1 ^ uint32(to)*0x85ebca6b // arbitrary odd multipliers, which scatter the bits
	slot := &a.passageCache[hash>>(32-passageCacheBits)]
	index := *slot - 1 // negative if the slot is empty
	isCached := index >= 0 && a.passages[index].from == from && a.passages[index].To == to
	if !isCached {
		index = a.findOrAddPassage(from, to)
		*slot = index + 1
	}
	p := &a.passages[index]
	if p.count == 0 && weight != 0 {
		a.countedPassages = append(a.countedPassages, index)
	}
	p.count += weight
	if a.Causes != nil && a.Causes.Presence != nil && p.GoDown != nil {
		a.Causes.Presence.startOutage(to, weight)
	}
	return p
}

// findOrAddPassage returns the index in a.passages of the passage between two rows, and adds the passage if it is new.
func (a *answers) findOrAddPassage(from, to int32) int32 {
	rows := rowPair{from: from, to: to}
	index, known := a.passageIndex[rows]
	if !known {
		index = int32(len(a.passages))
		a.passageIndex[rows] = index
		a.bytes += passageBytes
		a.passages = append(withRoom(a.passages, 1), a.NewPassage(from, to))
	}
	return index
}

// NewPassage returns the passage between two rows, with a count of 0.
func (a *answers) NewPassage(from, to int32) Passage {
	p := &a.worsened
	p.GoDown = p.GoDown[:0]
	p.FailCompletely = p.FailCompletely[:0]
	a.visitTargets(from, to, func(t int32, was, now *TargetAnswer) {
		if was.Up && !now.Up {
			p.GoDown = append(p.GoDown, t)
		}
		if !was.allFail && now.allFail {
			p.FailCompletely = append(p.FailCompletely, t)
		}
	})
	goDown := a.targetLists.clone(p.GoDown)
	failCompletely := goDown
	if !slices.Equal(p.GoDown, p.FailCompletely) {
		failCompletely = a.targetLists.clone(p.FailCompletely)
	}
	return Passage{from: from, To: to, GoDown: goDown, FailCompletely: failCompletely}
}

// healthy is the answer of a target that a row does not list.
var healthy = TargetAnswer{Up: true}

// visitTargets calls visit for each target, with its entries in the rows from and to. It skips the targets that are
// healthy in both rows, and does nothing if the rows are the same.
func (a *answers) visitTargets(from, to int32, visit func(target int32, was, now *TargetAnswer)) {
	if from == to {
		return
	}
	before, after := a.Rows[from].Targets, a.Rows[to].Targets
	rest := answerCursor(after)
	for i := range before {
		was := &before[i]
		visit(was.Target, was, rest.seek(was.Target))
	}
	rest = before
	for i := range after {
		if now := &after[i]; rest.seek(now.Target) == &healthy { // the first loop has not visited it
			visit(now.Target, &healthy, now)
		}
	}
}

// An answerCursor holds the entries of a row that are still ahead, while the targets are looked up in increasing order.
type answerCursor []TargetAnswer

// seek moves on to target, and returns its entry, or &healthy if there is none.
func (c *answerCursor) seek(target int32) *TargetAnswer {
	for len(*c) > 0 && (*c)[0].Target < target {
		*c = (*c)[1:]
	}
	if len(*c) > 0 && (*c)[0].Target == target {
		return &(*c)[0]
	}
	return &healthy
}

// FlushInto adds the time and the outages that were recorded since the last call to sums, which is indexed by target.
// It then clears these records. A target that counts only certain hours or only long outages keeps its statistics in a
// ledger. The ledger's statistics overwrite those in sums.
func (a *answers) FlushInto(sums []stats.Vector) {
	total := 0.0
	for _, row := range a.visitedRows {
		r := &a.Rows[row]
		total += r.time
		for i := range r.Targets {
			t := &r.Targets[i]
			for f := range t.Rates { // the statistics that grow with time, such as downtime
				sums[t.Target][f] += r.time * t.Rates[f]
			}
		}
		r.time = 0
	}
	for _, number := range a.countedPassages {
		p := &a.passages[number]
		for _, t := range p.GoDown {
			sums[t][stats.OutageCount] += p.count
		}
		for _, t := range p.FailCompletely {
			sums[t][stats.CompleteOutageCount] += p.count
		}
		p.count = 0
	}
	for t := range sums {
		sums[t][stats.SimulatedTime] += total
	}
	a.Causes.flush()
	for i := range a.Ledgers {
		a.Ledgers[i].Close(&sums[a.Ledgers[i].TargetIndex], a.Causes)
	}
	a.visitedRows = a.visitedRows[:0]
	a.countedPassages = a.countedPassages[:0]
}

// DiscardRecorded clears the time and the outages that x.Answers has recorded, so that they do not count in x.Sums. It
// overwrites x.WindowSums.
func (x *Process) DiscardRecorded() { x.Answers.FlushInto(x.WindowSums) }
