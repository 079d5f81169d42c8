package coupled

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/model"
	"nines/model/dist"
)

// A phaseType is a Coxian law: a sequence of exponential phases, each of which may be the last. It replaces a general
// law in a Markov chain (Cox, "A use of complex probabilities in the theory of stochastic processes", Proc. Cambridge
// Phil. Soc. 51, 1955).
type phaseType struct {
	rate         []float64 // by phase: the rate at which it ends
	continueProb []float64 // by phase: the probability that another phase follows
	exact        bool      // the phases reproduce the original law exactly
}

// maxPhases limits the number of phases of a law with little variance.
const maxPhases = 10

// newPhaseType returns a phase-type law with the mean and variance of l, except that the variance is never below that of maxPhases equal
// phases. The fit is exact for Erlang laws of up to maxPhases stages and for hyperexponential laws of two branches.
//
// Let c be the coefficient of variation. For c < 1 the fit is a mixture of k-1 and k equal phases, where 1/k <= c^2 <= 1/(k-1) (Tijms,
// Stochastic Models, 1994, app. B). For c > 1 it is two phases with the rates 2/mean and 1/(mean c^2) (Marie, SIGMETRICS 1980).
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
			return equalPhases(l.Stages, l.Mean(), 0, true)
		}
	}
	mean := l.Mean()
	square := min(l.Variance()/mean/mean, 1e100) // the variance and the square of the mean can overflow
	if square > 1 {
		return &phaseType{rate: []float64{2 / mean, 1 / (mean * square)}, continueProb: []float64{1 / (2 * square), 0}}
	}
	k := min(math.Ceil(1/square), maxPhases)
	less := max(0, (k*square-math.Sqrt(max(0, k*(1+square)-k*k*square)))/(1+square))
	return equalPhases(int(k), mean, less, false)
}

// equalPhases returns a law with the given mean that has k phases of equal rate. The last phase is skipped with probability skip. exact is
// stored in the result.
func equalPhases(k int, mean, skip float64, exact bool) *phaseType {
	s := &phaseType{rate: slices.Repeat([]float64{(float64(k) - skip) / mean}, k), continueProb: slices.Repeat([]float64{1}, k), exact: exact}
	if s.continueProb[k-1] = 0; k > 1 {
		s.continueProb[k-2] = 1 - skip
	}
	return s
}

// A phaseLayout describes the extra elements ("words") that a Chain appends to a model.Joint. Each holds the current phase of one
// non-exponential clock. It is 0 in the first phase and while the clock is stopped.
type phaseLayout struct {
	clocks     []clockInfo
	stateWords int
	offsets    []int // the first word of each owner, and finally the end of all words
	phaseTypes map[any]*phaseType
}

// A clockInfo holds the law of a clock and the part, group or shock that owns it. activity and ownerName describe the clock in messages, for
// example as the "repair" of "db".
type clockInfo struct {
	law                 dist.Law
	activity, ownerName string
	owner               int // owners are numbered parts first, then groups, then shocks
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

func newPhases(c *model.Coupled, fixedEnds bool) phaseLayout {
	p := phaseLayout{phaseTypes: map[any]*phaseType{}}
	add := func(law dist.Law, what, of string, owner, rank int) {
		if law != nil {
			p.clocks = append(p.clocks, clockInfo{law, what, of, owner, rank})
		}
	}
	for i, part := range c.Parts {
		if fixedEnds && c.System.Parts[part].Kind == model.PlannedWork {
			continue
		}
		for k, s := range c.System.Parts[part].Automaton.States {
			what := [...]string{model.Up: "failure", model.Stale: "resync", model.Lost: "detection", model.Wrong: "detection", model.Down: "repair"}[s.Condition]
			if k == 0 {
				what = "failure"
			}
			if s.Condition.Hidden() && c.System.Parts[part].Modes[s.Mode].Inspection != nil {
				continue
			}
			if k > 0 && WorkIn(&c.System.Parts[part], k) != nil {
				what = plannedWork
			}
			for rank, clock := range s.Clocks {
				add(clock.Law, what, c.System.Parts[part].Name, i, rank)
			}
		}
	}
	for k, shock := range c.Shocks {
		s := &c.System.Shocks[shock]
		for _, strike := range s.Strikes {
			add(strike.Every, "time", model.Event{Name: s.Name, Cause: s.Kind()}.String(), len(c.Parts)+len(c.Groups)+k, 0)
		}
	}
	for g, node := range c.Groups {
		n := &c.System.Nodes[node]
		add(n.Elect, "election", n.Name, len(c.Parts)+g, 0)
		if w := n.Waiting; w != nil {
			last := max(n.K, 1) - 1 // each active member has a clock of its own
			add(w.Detect, "detection", n.Name, len(c.Parts)+g, last)
			add(w.Switch, "switch", n.Name, len(c.Parts)+g, last)
			add(w.Else, "else", n.Name, len(c.Parts)+g, last)
		}
	}
	words := make([]int, len(c.Parts)+len(c.Groups)+len(c.Shocks))
	for _, t := range p.clocks {
		if !dist.Memoryless(t.law) {
			words[t.owner] = max(words[t.owner], t.indexInOwner+1)
		}
	}
	begin := len(c.Start())
	for _, n := range append(words, 0) {
		p.offsets = append(p.offsets, begin+p.stateWords)
		p.stateWords += n
	}
	return p
}

// phasesOf returns the subslice of s that holds the phases of the clocks of part, which is an index into c.Parts.
func (c *Chain) phasesOf(s model.Joint, part int) model.Joint {
	return s[c.phases.offsets[part]:c.phases.offsets[part+1]]
}

// phaseIndex returns the index, within a state, of the element that holds the phase of clock.
func (c *Chain) phaseIndex(clock int) int {
	owner, group, shock := c.Owner(clock)
	switch {
	case group != model.None:
		owner = len(c.Parts) + group
	case shock != model.None:
		owner = len(c.Parts) + len(c.Groups) + shock
	}
	return c.phases.offsets[owner] + c.Rank(clock)
}

// fit returns the phase-type law that newPhaseType fits to l, and caches it.
func (p *phaseLayout) fit(l dist.Law) *phaseType {
	var key any = l
	switch l := l.(type) { // these laws hold slices and cannot be map keys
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

// Approximated returns descriptions of the clocks whose phase-type law matches only the mean and variance of the true law. lives reports
// whether a time to failure is among them. Planned work at random times is not listed; see Coincides.
func (c *Chain) Approximated() (names []string, lives bool) {
	for _, t := range c.phases.clocks {
		if dist.Memoryless(t.law) || c.phases.fit(t.law).exact || t.activity == plannedWork {
			continue
		}
		if name := t.description(); !slices.Contains(names, name) {
			names = append(names, name)
		}
		lives = lives || t.activity == "failure" || t.activity == "time"
	}
	return names, lives
}

// plannedWork is the activity of a clock that ends planned work done at random times.
const plannedWork = "planned work"

// WorkIn returns the mode of planned work at random times that keeps p out of service in the given state of its automaton. It returns nil if
// the state is not due to such work.
func WorkIn(p *model.Part, state int) *model.Mode {
	if mode := p.Automaton.States[state].Mode; mode != model.None && mode < len(p.Modes) && p.Modes[mode].Round != nil {
		return &p.Modes[mode]
	}
	return nil
}

// Coincides reports whether in s a failure overlaps planned work whose duration is approximated by phases. The
// probability of such states is proportional to the second moment of that duration, which phases overstate by a tenth
// for a fixed time.
func (c *Chain) Coincides(s model.Joint) bool {
	for i, part := range c.Parts {
		if work := WorkIn(&c.System.Parts[part], int(s[i])); work != nil && !dist.Memoryless(work.Repair) && !c.phases.fit(work.Repair).exact {
			return c.Failed(s) > 1
		}
	}
	return false
}
