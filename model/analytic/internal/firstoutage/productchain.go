package firstoutage

import (
	"encoding/binary"
	"math"
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model/analytic/coupled"
	"nines/model/analytic/internal/method"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/internal/value"
	"nines/model/analytic/mdd"
	"nines/model/analytic/renewal"
	"nines/model/markov"
)

// A productChain is the joint Markov chain of independent components until a target is first down. Components move one
// at a time, so its generator is the Kronecker sum of theirs (Plateau, ACM SIGMETRICS 1985). A state is named by the
// components that are not in state 0, as pairs of index and state of four bytes each.
//
// A chain that is too large is truncated to few simultaneous failures; METHODS.md derives the bounds.
type productChain struct {
	components       []*process.Chain
	symmetry         coupled.Symmetry
	firstModuleClass int     // the classes from this index on are of modules, the earlier ones of parts and domains
	stateCost        int     // the work charged for a state, beside its transitions
	classes          [][]int // by component: the classes of symmetry that it is in, inner ones first
	allClasses       []int   // 0, 1, ... for all classes
	structure        *mdd.Diagram
	singlePointRate  float64 // the failure rate of the single points of failure, which have no components
	failureLimit     int     // the most simultaneous failures that are followed, counting live bad deploys; 0: any number
	workAllowed      int     // the work that may be spent
	opts             markov.Options
	missionEnd       float64
	failureIsRare    bool // see Solver.Rare

	space     *markov.Space[string] // the states of the last exploration
	absorbing markov.Set            // the absorbing states of space
	passage   *markov.Passage       // the first passage from the initial state to the absorbing states
	absorbed  absorption            // the summary of passage

	currentState []int   // the current state, by component
	multiplicity []int   // by component: how many interchangeable components in the same state it stands for
	failureCount int     // the failures in the current state
	workSpent    int     // the work so far
	neededWork   int     // the work that narrower bounds would have needed, if that was beyond the allowance
	repairTime   float64 // a bound on the mean time to repair everything in the current state

	repairs          []*process.Repairs // by component; nil where there are no bounds
	maxFailureRate   float64            // a bound on the total failure rate in any state
	regenerationTime float64            // a bound on the mean time until everything is fully operational, from any state; 0: not computed yet
	repairsHarmless  bool               // a repair never takes the target down
	nameBuffer       []byte
	unsorted         []int // scratch
}

// Names of the absorbing states.
const (
	stateDown        = "down"
	stateTruncated   = "truncated" // there are more simultaneous failures than failureLimit
	stateRegenerated = "back"      // like stateTruncated, but everything is repaired before anything else fails
)

func isAbsorbing(name string) bool {
	return name == stateDown || name == stateTruncated || name == stateRegenerated
}

// newProductChain prepares the joint chain of the processes of t, in series with single points of failure whose total failure rate is
// singleRate.
func (s *Solver) newProductChain(t *Target, singleRate float64) (*productChain, error) {
	n := len(t.Processes)
	p := &productChain{singlePointRate: singleRate, opts: markov.Options{Context: s.Context}, missionEnd: s.At, failureIsRare: s.Rare, structure: t.Diagram, currentState: make([]int, n), multiplicity: make([]int, n), classes: make([][]int, n)}
	for _, of := range t.Processes {
		c, err := of.Chain(s.Context)
		if err == nil && (c == nil || c.Chain == nil) {
			err = markov.ErrSize
		}
		if err != nil {
			return nil, err
		}
		p.components = append(p.components, c)
	}
	repairs := lists.Map(p.components, func(c *process.Chain) []renewal.Move {
		return c.Moves(func(from, to int) bool { return !c.Fails(from, to) })
	})
	for _, c := range p.components {
		r, err := c.Repairs(p.opts)
		if err != nil {
			return nil, err
		}
		if r == nil {
			p.repairs, p.maxFailureRate = nil, 0
			break
		}
		p.repairs, p.maxFailureRate = append(p.repairs, r), p.maxFailureRate+r.Failing
	}
	p.maxFailureRate += singleRate
	p.repairsHarmless = t.Preserved(func(i int) []renewal.Move { return repairs[i] })
	p.symmetry = t.Alike(t.Processes)
	p.firstModuleClass, p.stateCost = len(p.symmetry), workPerState
	if pools := s.alikeModules(t); len(pools) > 0 && !method.Off(s.Context)["modules"] { // fewer states, each of which takes more time to solve
		p.symmetry, p.stateCost = append(p.symmetry, pools...), 2*workPerState
	}
	p.allClasses = lists.Range(len(p.symmetry))
	for k, units := range p.symmetry {
		for _, i := range slices.Concat(units...) {
			p.classes[i] = append(p.classes[i], k)
		}
	}
	return p, nil
}

// alikeModules finds the interchangeable modules of a target: subsystems that are independent given the domains that
// they share, such as the instance pools of several services.
func (s *Solver) alikeModules(t *Target) coupled.Symmetry {
	domains := slices.IndexFunc(t.Processes, func(p process.Process) bool { return !t.Domain(p) })
	modules := lists.Group(t.Modules(max(domains, 0)), func(m mdd.Module) string {
		return m.Key + s.chainsKey(t.Processes[m.From:m.To])
	})
	return lists.Map(lists.Filter(modules, func(alike []mdd.Module) bool { return len(alike) > 1 }), func(alike []mdd.Module) coupled.Class {
		return lists.Map(alike, func(m mdd.Module) []int { return lists.Range(m.To)[m.From:] })
	})
}

func (p *productChain) value(i int) int { return p.components[i].Values[p.currentState[i]] }

// start resets the current state so that every component is new, and returns the name of that state.
func (p *productChain) start() string {
	p.setState("")
	return p.stateName()
}

// stateName returns the name of the current state, or stateDown if the target is down in it.
func (p *productChain) stateName() string {
	if !p.structure.Holds(p.value) {
		return stateDown
	}
	return p.lumpedName(p.allClasses)
}

// explore builds the states with at most limit simultaneous failures and solves the first passage to the absorbing states. It stores the
// results in p, and returns markov.ErrWork if the allowed work is exceeded.
func (p *productChain) explore(limit int) error {
	p.failureLimit = limit
	space, err := markov.Explore(p.start(), p.transitions, p.opts)
	if err == nil && p.workSpent > p.workAllowed {
		err = markov.ErrWork
	}
	if err != nil {
		return err
	}
	end := space.Where(isAbsorbing)
	passage, err := space.Passage(nil, end, p.opts)
	if err == nil {
		p.space, p.absorbing, p.passage, p.absorbed = space, end, passage, absorbedBy(space, passage)
	}
	return err
}

// transitions emits the transitions out of a state.
func (p *productChain) transitions(name string, emit func(string, float64)) {
	if isAbsorbing(name) || p.workSpent > p.workAllowed {
		return
	}
	p.setState(name)
	p.structure.Holds(p.value)
	p.workSpent += p.stateCost
	for i := range p.multiplicity {
		p.multiplicity[i] = 1
	}
	p.mergeAlike(p.symmetry[p.firstModuleClass:])
	for i, c := range p.components {
		if p.multiplicity[i] > 0 {
			to, _ := c.Row(p.currentState[i])
			p.workSpent += len(to)
		}
	}
	p.mergeAlike(p.symmetry[:p.firstModuleClass])
	down, truncated, regenerated := p.singlePointRate, 0.0, 0.0 // rates
	for i, c := range p.components {
		if p.multiplicity[i] == 0 {
			continue
		}
		for j, rate := range c.From(p.currentState[i]) {
			rate *= float64(p.multiplicity[i])
			switch next := p.move(i, j); next {
			case stateDown:
				down += rate
			case stateTruncated:
				back := 0.0 // a lower bound on the probability that everything is repaired before anything else fails
				if p.repairs != nil && p.repairsHarmless {
					due := p.repairs[i].Times
					back = max(0, 1-p.maxFailureRate*(p.repairTime+due[j]-due[p.currentState[i]]))
				}
				regenerated, truncated = regenerated+rate*back, truncated+rate*(1-back)
			default:
				emit(next, rate)
			}
		}
	}
	emit(stateDown, down)
	emit(stateRegenerated, regenerated)
	emit(stateTruncated, truncated)
}

// mergeAlike updates p.multiplicity so that, in each of classes, one unit represents all units in the same state. The others get
// multiplicity 0.
func (p *productChain) mergeAlike(classes coupled.Symmetry) {
	for _, units := range classes {
		for k, unit := range units[1:] {
			if before := units[k]; p.compare(before, unit) == 0 {
				for x, i := range before {
					p.multiplicity[unit[x]], p.multiplicity[i] = p.multiplicity[unit[x]]+p.multiplicity[i], 0
				}
			}
		}
	}
}

// setState decodes a name into the current state.
func (p *productChain) setState(name string) {
	clear(p.currentState)
	p.failureCount, p.repairTime = 0, 0
	for k := 0; k < len(name); k += 8 {
		pair := binary.LittleEndian.Uint64([]byte(name[k : k+8]))
		i, state := int(uint32(pair)), int(pair>>32)
		p.currentState[i] = state
		p.failureCount += p.components[i].Levels[state]
		if p.repairs != nil {
			p.repairTime += p.repairs[i].Times[state]
		}
	}
}

// move returns the name of the state reached if component i moves to its state to, which may be stateDown or stateTruncated. The current
// state is left unchanged.
func (p *productChain) move(i, to int) string {
	c, from := p.components[i], p.currentState[i]
	switch {
	case c.Values[to] != c.Values[from] && !p.structure.HoldsAfter(i, c.Values[to], p.value):
		return stateDown
	case p.failureLimit > 0 && p.failureCount+c.Levels[to]-c.Levels[from] > p.failureLimit:
		return stateTruncated
	}
	p.currentState[i] = to
	name := p.lumpedName(p.classes[i])
	p.currentState[i] = from
	return name
}

// sort permutes the current states of the interchangeable units so that they are in ascending order.
func (p *productChain) sort(units coupled.Class) {
	for i := 1; i < len(units); i++ { // by insertion, because they are almost sorted
		for j := i; j > 0 && p.compare(units[j], units[j-1]) < 0; j-- {
			for k, a := range units[j] {
				b := units[j-1][k]
				p.currentState[a], p.currentState[b] = p.currentState[b], p.currentState[a]
			}
		}
	}
}

// compare compares the current states of units a and b lexicographically, and returns a negative number, 0 or a positive number. A unit is
// a list of component indices.
func (p *productChain) compare(a, b []int) int {
	for k := range a {
		if x, y := p.currentState[a[k]], p.currentState[b[k]]; x != y {
			return x - y
		}
	}
	return 0
}

// lumpedName returns the name that the current state has after sorting the units of each of classes, which are indices into p.symmetry.
// Symmetric states thus get the same name. The current state is left unchanged.
func (p *productChain) lumpedName(classes []int) string {
	if len(classes) > 0 {
		p.unsorted = append(p.unsorted[:0], p.currentState...)
		defer copy(p.currentState, p.unsorted)
	}
	for _, k := range classes {
		p.sort(p.symmetry[k])
	}
	p.nameBuffer = p.nameBuffer[:0]
	for i, state := range p.currentState {
		if state != 0 {
			p.nameBuffer = binary.LittleEndian.AppendUint64(p.nameBuffer, uint64(state)<<32|uint64(i))
		}
	}
	return string(p.nameBuffer)
}

// An absorption holds the probabilities that the chain is in a transient state or in each absorbing state, at a given time or in the limit.
type absorption struct {
	up, down, truncated, regenerated float64 // probabilities: still in a followed state, or in each absorbing one

	mean        float64 // s; the mean time to absorption
	mayNeverEnd bool    // the chain may never be absorbed
	absError    float64 // absolute error of each probability
	relError    float64 // further relative error of down, truncated and regenerated
}

func absorbedBy(space *markov.Space[string], p *markov.Passage) absorption {
	a := absorbedIn(space, p.Hit)
	a.mean, a.mayNeverEnd = p.Mean, p.Miss > 0
	return a
}

func absorbedIn(space *markov.Space[string], prob []float64) (a absorption) {
	for i, name := range space.States {
		switch p := prob[i]; name {
		case stateDown:
			a.down += p
		case stateTruncated:
			a.truncated += p
		case stateRegenerated:
			a.regenerated += p
		default:
			a.up += p
		}
	}
	return a
}

// unresolved returns the probability that the chain has exceeded the limit on simultaneous failures before any outage.
func (a absorption) unresolved() float64 { return a.truncated + a.regenerated }

// Limits for computing the reliability at a given time. The reliability comes from the chain's slowest exponential decay (its dominant
// eigenvalue) if that is accurate enough, and otherwise from a transient solution within the limits of package process.
const (
	tinyChain       = 20                     // a chain this small always gets a transient solution
	maxRareSteps    = 10 * process.MostSteps // the limit on a transient solution if a rare outage is wanted
	asymptoticError = 1e-12                  // an error of the slowest decay that counts as exact
	maxUsefulError  = 0.5                    // the largest relative error that is still worth reporting
	oscillation     = 10                     // a safety factor for all decays but the slowest
	rareChance      = 3e-7                   // above it, 1 - survival has enough digits
)

// survival bounds the probability of no outage until the mission ends, and reports whether it found bounds. A path that ends in
// stateRegenerated counts as starting anew, provided there is only one fully operational state. A path that ends in stateTruncated may go
// down at once, or never.
func (p *productChain) survival() (value.Chance, bool) {
	// Try the slowest decay first, then a transient solution if it is needed and affordable.
	var e absorption
	ok := false
	good := func(off float64) bool {
		return ok && e.absError <= off*e.up && (!p.failureIsRare || e.absError+e.relError*e.down <= off*e.down)
	}
	if p.space.Len() > tinyChain {
		e, ok = p.asymptotic()
	}
	if !good(asymptoticError) || e.absError > value.OneNumber*e.down {
		if work := process.Steps(p.space.Chain, p.missionEnd); p.space.Len() <= process.MostFollowed || work <= process.MostSteps || p.failureIsRare && work <= maxRareSteps {
			_, err := p.space.Transient(nil, []float64{p.missionEnd}, p.opts, func(m markov.Moment) { e = absorbedIn(p.space, m.Prob) })
			ok = err == nil
		} else {
			ok = good(maxUsefulError)
		}
	}
	if !ok {
		return value.Chance{}, false
	}
	left := e.unresolved()
	if left == 0 && e.absError <= asymptoticError*e.up && (!p.failureIsRare || e.absError <= asymptoticError*e.down) {
		return value.Chance{Up: value.Exactly(e.up), Down: value.Bracket(max(0, e.down-e.absError), e.down, e.down+e.absError)}, true
	}
	low := max(e.down*(1-e.relError)-e.absError, -math.Expm1(-p.singlePointRate*p.missionEnd))
	high := min((e.down+left)*(1+e.relError)+e.absError, 1)
	if states, ok := p.regenerationStates(); ok && len(states) == 1 {
		high = min(high, ((e.down+e.truncated)*(1+e.relError)+e.absError)/(1-e.regenerated))
	}
	s := value.Chance{Up: value.Bracket(max(e.up*(1-value.Rounding)-e.absError, 1-high-value.Rounding, 0), math.Pow(e.up, 1-p.absorbed.unresolved()), min(e.up*(1+value.Rounding)+left+e.absError, math.Exp(-p.singlePointRate*p.missionEnd)))}
	s.Down = value.Bracket(low, 1-s.Up.Best, high)
	if high < rareChance {
		s.Down = value.Bracket(low, e.down, high)
		s.Up = value.Bracket(1-s.Down.High, 1-s.Down.Best, 1-s.Down.Low) // avoids the rounding error of a sum
	}
	return s, true
}

// asymptotic approximates the absorption at the end of the mission by the chain's slowest exponential decay, and reports whether it could.
// The approximation is accurate once the initial state no longer matters. The survival probability is then w exp(-r t), for the weight w
// and rate r of the decay. Later absorptions are divided among the absorbing states as if the chain started in its quasi-stationary
// distribution.
func (p *productChain) asymptotic() (absorption, bool) {
	d, err := p.passage.Decay()
	if err != nil {
		return absorption{}, false
	}
	// For a rare outage 1 - w is tiny and needs its own formula. Let T be the time until the chain is back in its initial
	// state. The eigenvector of r has the mean 1 over the quasi-stationary distribution, and in any state it is its
	// initial value times E(exp(r T); not absorbed before T). So, from the quasi-stationary distribution,
	//
	//	1/w = 1 - P(absorbed before T) + r E(T) + r² E(T²)/2 + ...
	//
	// in which every term is small and has its digits.
	log, ok := math.Log(d.Weight), true
	if d.Rate*p.missionEnd <= rareChance {
		over := slices.Clone(p.absorbing)
		over[0] = true
		passage, err := p.space.Passage(d.Settled, over, p.opts)
		if ok = err == nil && passage.Miss == 0; ok {
			ends, _ := p.absorbing.Split(passage.Hit)
			first := d.Rate * passage.Mean
			second := d.Rate * d.Rate * (passage.Variance + passage.Mean*passage.Mean) / 2
			log, ok = -math.Log1p(first+second-ends), math.Sqrt(second) <= d.Rate*p.missionEnd
		}
	}
	if log -= d.Rate * p.missionEnd; !ok || log >= 0 {
		if p.absorbed.unresolved() > 0 || p.failureIsRare {
			return absorption{}, false
		}
		up, off := d.Survival(p.missionEnd)
		return absorption{up: min(up, 1), down: max(1-up, 0), absError: off + 0x1p-52}, true
	}
	// The chain forgets its start at the rate of the second decay, or at least at that of the slowest repair of an
	// independent component.
	forgetting := d.Next
	if p.repairs != nil {
		forgetting = max(forgetting, 1/p.longestRepair())
	}
	left := -math.Expm1(log)
	e := absorption{up: math.Exp(log), down: left, absError: oscillation * math.Abs(math.Expm1(log+d.Rate*p.missionEnd)) * math.Exp(-forgetting*p.missionEnd)}
	switch {
	case p.absorbed.unresolved() == 0:
	case !p.failureIsRare && d.Rate*p.missionEnd > 1: // most paths have been absorbed by now
		e.down, e.truncated = max(0, left-p.absorbed.unresolved()), min(left, p.absorbed.unresolved())
	default:
		passage, err := p.passage.From(d.Settled)
		if err != nil {
			return absorption{}, false
		}
		later := absorbedBy(p.space, passage)
		e.down = later.down*left + p.absorbed.down - later.down
		e.truncated = max(0, later.truncated*left+p.absorbed.truncated-later.truncated)
		e.regenerated = max(0, later.regenerated*left+p.absorbed.regenerated-later.regenerated)
		e.relError = 0x1p-50 / left
	}
	return e, e.down > 0
}

// longestRepair returns the longest mean time that any component takes to become operational if nothing else fails.
func (p *productChain) longestRepair() float64 {
	return lists.Max(p.repairs, func(r *process.Repairs) float64 { return slices.Max(r.Times) })
}
