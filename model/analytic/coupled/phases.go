package coupled

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/model"
	"nines/model/dist"
)

// A phaseType is a Coxian distribution: a sequence of exponential phases, each of which may be the last. It replaces a
// general distribution in a Markov chain (Cox, "A use of complex probabilities in the theory of stochastic processes",
// Proc. Cambridge Phil. Soc. 51, 1955).
type phaseType struct {
	rate         []float64 // by phase: the rate at which it ends
	continueProb []float64 // by phase: the probability that another phase follows
	exact        bool      // the phases reproduce the original distribution exactly
}

// maxPhases limits the number of phases of a distribution with little variance.
const maxPhases = 10

// newPhaseType returns a phase-type distribution with the mean and variance of l, except that the variance is never
// below the variance of maxPhases equal phases. The fit is exact for Erlang distributions of up to maxPhases stages and
// for hyperexponential distributions of two branches.
//
// Let c be the coefficient of variation. For c < 1 the fit is a mixture of k-1 and k equal phases, where
// 1/k <= c^2 <= 1/(k-1) (Tijms, Stochastic Models, 1994, app. B). For c > 1 it is two phases with the rates 2/mean and
// 1/(mean c^2) (Marie, SIGMETRICS 1980).
func newPhaseType(l dist.Law) *phaseType {
	switch l := l.(type) {
	case dist.Hyperexponential:
		if len(l.Branches) == 2 {
			// The faster phase comes first. With rates a > b, the Laplace transform p a/(s+a) + q b/(s+b) is that of
			// phase a followed by phase b with probability q (a-b)/a.
			x, y := l.Branches[0], l.Branches[1]
			if x.MeanTime > y.MeanTime {
				x, y = y, x
			}
			return &phaseType{
				rate:         []float64{1 / x.MeanTime, 1 / y.MeanTime},
				continueProb: []float64{y.P * (y.MeanTime - x.MeanTime) / y.MeanTime, 0},
				exact:        true,
			}
		}
	case dist.Erlang:
		if l.Stages <= maxPhases {
			return equalPhases(l.Stages, l.Mean(), 0, true) // no phase is skipped, and the fit is exact
		}
	}
	mean := l.Mean()
	// c2 is the squared coefficient of variation.
	c2 := min(l.Variance()/mean/mean, 1e100) // the variance and the square of the mean can overflow
	if c2 > 1 {
		return &phaseType{rate: []float64{2 / mean, 1 / (mean * c2)}, continueProb: []float64{1 / (2 * c2), 0}}
	}
	k := min(math.Ceil(1/c2), maxPhases)
	// Tijms's formula for the probability of k-1 phases. The calls of max guard against rounding and a capped k.
	skip := max(0, (k*c2-math.Sqrt(max(0, k*(1+c2)-k*k*c2)))/(1+c2))
	return equalPhases(int(k), mean, skip, false)
}

// equalPhases returns a distribution with the given mean that has k phases of equal rate. The last phase is skipped
// with probability skip. exact is stored in the result.
func equalPhases(k int, mean, skip float64, exact bool) *phaseType {
	p := &phaseType{
		rate:         slices.Repeat([]float64{(float64(k) - skip) / mean}, k),
		continueProb: slices.Repeat([]float64{1}, k),
		exact:        exact,
	}
	p.continueProb[k-1] = 0
	if k > 1 {
		p.continueProb[k-2] = 1 - skip
	}
	return p
}

// reachablePhases returns the number of phases that have a positive probability of being entered.
func (p *phaseType) reachablePhases() int {
	n := 1
	for p.rate[n-1]*p.continueProb[n-1] > 0 {
		n++
	}
	return n
}

// A phaseLayout describes the extra elements ("words") that a Chain appends to a model.Joint, the vector that holds
// its state. Each word holds the current phase of one non-exponential clock, which is a timer such as a time to
// repair. The word is 0 in the first phase and while the clock is stopped.
//
// The owner of a clock is a component, a group (a standby or an electing quorum), or a shock (an event that can fail
// several components at once). Each owner has consecutive words.
type phaseLayout struct {
	clocks     []clockInfo
	stateWords int                // the number of extra words
	offsets    []int              // the first word of each owner of clocks, and finally the end of all words
	phaseTypes map[any]*phaseType // the results of fit

	firstPhaseOnly bool // every clock fires at the end of its first phase; see Chain.skeleton
}

// A clockInfo holds the distribution of a clock and the component, group or shock that owns it. activity and ownerName
// describe the clock in messages, for example as the "repair" of "db".
type clockInfo struct {
	law                 dist.Law
	activity, ownerName string
	owner               int // owners are numbered components first, then groups, then shocks
	indexInOwner        int // position among the clocks of its owner that run together
}

// description names the clock for a note, as in "the repair time of db".
func (c clockInfo) description() string {
	if member, isRouting := strings.CutPrefix(c.ownerName, model.RoutingPrefix); isRouting {
		return "the time to move requests away from " + member
	}
	switch c.activity {
	case "failure", "time":
		return "the time to failure of " + c.ownerName
	case "switch":
		return "the failover time of " + c.ownerName
	case "else":
		return "the manual failover time of " + c.ownerName
	}
	return fmt.Sprintf("the %s time of %s", c.activity, c.ownerName)
}

// newPhaseLayout lists the clocks of c and reserves a word of the state for each non-exponential one. Clocks of one
// owner that never run together share a word. If fixedEnds is true, scheduled maintenance gets no clocks.
func newPhaseLayout(c *model.Coupled, fixedEnds bool) phaseLayout {
	p := phaseLayout{phaseTypes: map[any]*phaseType{}}
	add := func(law dist.Law, activity, ownerName string, owner, index int) {
		if law == nil {
			return
		}
		p.clocks = append(p.clocks, clockInfo{
			law:          law,
			activity:     activity,
			ownerName:    ownerName,
			owner:        owner,
			indexInOwner: index,
		})
	}
	for i, index := range c.Parts {
		part := &c.System.Parts[index]
		if fixedEnds && part.Kind == model.PlannedWork {
			continue
		}
		for k, s := range part.Automaton.States {
			if s.Condition.Hidden() && part.Modes[s.Mode].Inspection != nil {
				continue // an inspection ends this state, not a clock
			}
			for rank, clock := range s.Clocks {
				add(clock.Law, activityIn(part, k), part.Name, i, rank)
			}
		}
	}
	// A strike is one way in which a shock occurs. The activity "time" is the time between its occurrences.
	for k, shock := range c.Shocks {
		s := &c.System.Shocks[shock]
		name := model.Event{Name: s.Name, Cause: s.Kind()}.String()
		for _, strike := range s.Strikes {
			add(strike.Every, "time", name, len(c.Parts)+len(c.Groups)+k, 0)
		}
	}
	for g, node := range c.Groups {
		n := &c.System.Nodes[node]
		owner := len(c.Parts) + g
		add(n.Elect, "election", n.Name, owner, 0)
		if w := n.Waiting; w != nil { // a standby
			// Each of the K active members has its own clock. Adding only the last is enough, because reserveWords
			// reserves words up to the highest index.
			last := max(n.K, 1) - 1
			add(w.Detect, "detection", n.Name, owner, last)
			add(w.Switch, "switch", n.Name, owner, last)
			add(w.Else, "else", n.Name, owner, last) // the manual failover
		}
	}
	p.reserveWords(len(c.Start()), len(c.Parts)+len(c.Groups)+len(c.Shocks))
	return p
}

// reserveWords reserves elements (words) of the state vector for the phases of the non-exponential clocks in p.clocks,
// starting at the index begin. owners is the number of components, groups and shocks that can own clocks. It sets
// p.offsets to the first word of each owner, and p.stateWords to the number of words.
func (p *phaseLayout) reserveWords(begin, owners int) {
	words := make([]int, owners) // by owner
	for _, t := range p.clocks {
		if !dist.Memoryless(t.law) {
			words[t.owner] = max(words[t.owner], t.indexInOwner+1)
		}
	}
	for _, n := range words {
		p.offsets = append(p.offsets, begin+p.stateWords)
		p.stateWords += n
	}
	p.offsets = append(p.offsets, begin+p.stateWords) // the end of all words
}

// activityIn returns what the clocks of component p are timing in the given state of its automaton. That is
// plannedWork during maintenance, "failure" while p is up, "resync" while it is stale, "detection" while its failure
// is undetected, and otherwise "repair". See clockInfo.
func activityIn(p *model.Part, state int) string {
	// State 0 is the fully operational state.
	if state == 0 {
		return "failure"
	}
	if WorkIn(p, state) != nil {
		return plannedWork
	}
	switch p.Automaton.States[state].Condition {
	case model.Up:
		return "failure"
	case model.Stale:
		return "resync"
	case model.Lost, model.Wrong: // failures that are not yet detected
		return "detection"
	}
	return "repair"
}

// phasesOf returns the subslice of s that holds the phases of the clocks of part, which is an index into c.Parts.
func (c *Chain) phasesOf(s model.Joint, part int) model.Joint {
	return s[c.phases.offsets[part]:c.phases.offsets[part+1]]
}

// phaseIndex returns the index, within a state, of the element that holds the phase of clock.
// Rank is the position of the clock among those of its owner.
func (c *Chain) phaseIndex(clock int) int { return c.phases.offsets[c.ownerOf(clock)] + c.Rank(clock) }

// ownerOf returns the number of the component, group or shock that owns clock. Components are numbered first, then
// groups, then shocks.
func (c *Chain) ownerOf(clock int) int {
	owner, group, shock := c.Owner(clock)
	switch {
	case group != model.None:
		owner = len(c.Parts) + group
	case shock != model.None:
		owner = len(c.Parts) + len(c.Groups) + shock
	}
	return owner
}

// fit returns the phase-type distribution that newPhaseType fits to l, and caches it.
func (p *phaseLayout) fit(l dist.Law) *phaseType {
	var key any = l
	switch l := l.(type) { // these distributions hold slices and cannot be map keys
	case dist.Empirical:
		key = &l.Samples[0]
	case dist.Hyperexponential:
		key = &l.Branches[0]
	}
	if p.phaseTypes[key] == nil {
		p.phaseTypes[key] = newPhaseType(l)
	}
	return p.phaseTypes[key]
}

// HasPhases reports whether any clock is not exponential.
func (c *Chain) HasPhases() bool { return c.phases.stateWords > 0 }

// Approximated returns descriptions of the clocks whose phase-type distribution matches only the mean and variance of
// the true distribution. hasLifetime reports whether a time to failure is among them. Maintenance at random times is
// not listed (see Coincides).
func (c *Chain) Approximated() (names []string, hasLifetime bool) {
	for _, t := range c.phases.clocks {
		if dist.Memoryless(t.law) || c.phases.fit(t.law).exact || t.activity == plannedWork {
			continue
		}
		if name := t.description(); !slices.Contains(names, name) {
			names = append(names, name)
		}
		hasLifetime = hasLifetime || t.activity == "failure" || t.activity == "time"
	}
	return names, hasLifetime
}

// ApproximatedTimes returns the descriptions that Chain.Approximated would return for the chain of c, without building
// that chain. c must have no scheduled maintenance or inspections.
func ApproximatedTimes(c *model.Coupled) []string {
	unexplored := Chain{Coupled: c, phases: newPhaseLayout(c, false)}
	names, _ := unexplored.Approximated()
	return names
}

// plannedWork is the activity of a clock that ends maintenance done at random times.
const plannedWork = "planned work"

// WorkIn returns the mode of maintenance at random times that keeps p out of service in the given state of its
// automaton. It returns nil if the state is not due to such maintenance.
func WorkIn(p *model.Part, state int) *model.Mode {
	return p.MaintenanceIn(state)
}

// Coincides reports whether in s a failure overlaps maintenance whose duration is approximated by phases. The
// probability of such states is proportional to the second moment of that duration, which phases overstate by a tenth
// for a fixed time.
func (c *Chain) Coincides(s model.Joint) bool {
	for i, part := range c.Parts {
		// s[i] is the state of the automaton of component i.
		work := WorkIn(&c.System.Parts[part], int(s[i]))
		if work != nil && !dist.Memoryless(work.Repair) && !c.phases.fit(work.Repair).exact {
			return c.Failed(s) > 1
		}
	}
	return false
}
