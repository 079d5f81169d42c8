// Package conditional evaluates functions of modules that are independent given a few shared variables, such as
// services whose instances stand in the same zones.
//
// It is a two-level decision diagram. A module is a function of many variables in the full diagram, and a single
// variable in the upper one, with a probability for each state of the shared variables. The full diagram would repeat a
// module in every context in which it occurs; the upper one has one node there. The result is the mean over the states
// of the shared variables, by the law of total probability.
package conditional

import (
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model/bdd"
)

// MostShared limits the shared variables, since all their states are enumerated.
const MostShared = 5

// A Diagram is the upper level: each of its variables is a module.
type Diagram struct {
	*bdd.Manager
	Modules     []bdd.Ref // by variable: the module's function in the full diagram
	Shared      []int     // the variables of the full diagram that several modules depend on; set by Share
	fullDiagram *bdd.Manager
	moduleIndex map[bdd.Ref]int // inverse of Modules
	privateVars [][]int         // by module: the variables that only it depends on
}

// New returns an empty Diagram whose modules will be functions in the manager of, the full diagram. opts configures the new
// upper level.
func New(of *bdd.Manager, opts bdd.Options) *Diagram {
	return &Diagram{Manager: bdd.New(opts), fullDiagram: of, moduleIndex: map[bdd.Ref]int{}}
}

// Module returns the upper-level variable that stands for f, a function of the full diagram, and creates it if needed. A
// constant f is returned as is.
func (d *Diagram) Module(f bdd.Ref) bdd.Ref {
	if f == bdd.True || f == bdd.False {
		return f
	}
	k, known := d.moduleIndex[f]
	if !known {
		k = len(d.Modules)
		d.moduleIndex[f], d.Modules = k, append(d.Modules, f)
		d.Var()
	}
	return d.Literal(k)
}

// Share sets d.Shared to the variables that several modules depend on, and reports whether there are at most MostShared. Call
// it once, after the last call of Module.
func (d *Diagram) Share() bool {
	met := make([]int, d.fullDiagram.Vars())
	for _, f := range d.Modules {
		d.privateVars = append(d.privateVars, d.fullDiagram.Support(f))
		for _, v := range d.privateVars[len(d.privateVars)-1] {
			met[v]++
		}
	}
	d.Shared = lists.Where(len(met), func(v int) bool { return met[v] > 1 })
	for k, vars := range d.privateVars {
		d.privateVars[k] = slices.DeleteFunc(vars, func(v int) bool { return met[v] > 1 })
	}
	return len(d.Shared) <= MostShared
}

// Slopes computes derivatives of the probabilities of functions of modules. It works on cases: a case is one assignment
// of probabilities to the variables, with the shared variables fixed in one state.
type Slopes struct {
	*Diagram
	Vars            [][]bdd.Prob // by case: the probabilities of the variables of the full diagram
	assignment      []int        // by case: the index of the assignment
	sharedState     []int        // by case: bit k is set if the k-th shared variable is false
	sharedStateProb []float64    // by case: the probability of that state
	moduleProbs     [][]bdd.Prob // by case and module
	functionProbs   [][]bdd.Prob // by case and function
	weights         []*bdd.Weights
}

// conditionOnShared returns a Slopes with one case for each assignment in under and each state of the shared variables that has
// positive probability. It computes the probabilities of the modules in each case.
func (d *Diagram) conditionOnShared(under [][]bdd.Prob) *Slopes {
	s := &Slopes{Diagram: d}
	for i, vars := range under {
		for state := range 1 << len(d.Shared) {
			chance, own := 1.0, slices.Clone(vars)
			for k, v := range d.Shared {
				if state>>k&1 == 0 {
					chance, own[v] = chance*vars[v].P, bdd.Prob{P: 1}
				} else {
					chance, own[v] = chance*vars[v].Q, bdd.Prob{Q: 1}
				}
			}
			if chance > 0 {
				s.Vars, s.assignment, s.sharedState, s.sharedStateProb = append(s.Vars, own), append(s.assignment, i), append(s.sharedState, state), append(s.sharedStateProb, chance)
			}
		}
	}
	s.moduleProbs = d.fullDiagram.Probs(d.Modules, s.Vars)
	for _, found := range s.moduleProbs {
		for i := range found {
			if found[i] == (bdd.Prob{}) { // the context has ended; any valid probability will do, as the result is discarded
				found[i] = bdd.Prob{P: 1}
			}
		}
	}
	return s
}

// Probs returns the probabilities of the upper-level functions fs, indexed by assignment and then by function. Each element of
// under is an assignment: a probability for every variable of the full diagram.
func (d *Diagram) Probs(fs []bdd.Ref, under [][]bdd.Prob) [][]bdd.Prob {
	all := lists.Map(under, func([]bdd.Prob) []bdd.Prob { return make([]bdd.Prob, len(fs)) })
	const atOnce = 8 // bounds the memory
	for first := 0; first < len(under); first += atOnce {
		s := d.conditionOnShared(under[first:min(first+atOnce, len(under))])
		for c, found := range d.Manager.Probs(fs, s.moduleProbs) {
			for i, p := range found {
				to := &all[first+s.assignment[c]][i]
				to.P, to.Q = to.P+float64(s.sharedStateProb[c]*p.P), to.Q+float64(s.sharedStateProb[c]*p.Q)
			}
		}
	}
	return all
}

// Slopes prepares the derivatives of the upper-level functions fs. Each element of under assigns a probability to every
// variable of the full diagram.
func (d *Diagram) Slopes(fs []bdd.Ref, under [][]bdd.Prob) *Slopes {
	s := d.conditionOnShared(under)
	s.functionProbs, s.weights = d.Manager.Probs(fs, s.moduleProbs), lists.Map(s.moduleProbs, d.Weigh)
	return s
}

// Of returns the derivatives of the probability of f, which must be fs[i] of the call to Diagram.Slopes. modules[c][k] is the
// derivative with respect to module k in case c, times the probability of that case. shared[a][k] is the derivative with
// respect to the variable Shared[k] under assignment a.
func (s *Slopes) Of(i int, f bdd.Ref) (modules, shared [][]float64) {
	modules, _ = s.Manager.Birnbaum([]bdd.Ref{f}, s.weights...)
	for c, slopes := range modules {
		for k := range slopes {
			slopes[k] *= s.sharedStateProb[c]
		}
		if c == 0 || s.assignment[c] != s.assignment[c-1] {
			shared = append(shared, make([]float64, len(s.Shared)))
		}
		for other := c - 1; other >= 0 && s.assignment[other] == s.assignment[c]; other-- {
			for k := range s.Shared {
				if s.sharedState[c]-s.sharedState[other] == 1<<k && s.sharedState[other]>>k&1 == 0 { // the two cases differ only in variable k
					shared[s.assignment[c]][k] += (s.sharedStateProb[other] + s.sharedStateProb[c]) * bdd.Rise(s.functionProbs[c][i], s.functionProbs[other][i])
				}
			}
		}
	}
	return modules, shared
}

// Birnbaum computes the Birnbaum importances for the upper-level functions fs, like bdd.Manager.Birnbaum. The returned function
// gives the derivatives of the probability of fs[i], indexed by assignment in under and then by variable of the full diagram.
func (d *Diagram) Birnbaum(fs []bdd.Ref, under [][]bdd.Prob) func(i int) [][]float64 {
	s := d.Slopes(fs, under)
	inside := lists.Map(s.Vars, d.fullDiagram.Weigh)
	within, _ := d.fullDiagram.Birnbaum(d.Modules, inside...) // a private variable matters to one module only
	return func(i int) [][]float64 {
		slopes := make([][]float64, len(under))
		modules, shared := s.Of(i, fs[i])
		for i := range slopes {
			slopes[i] = make([]float64, d.fullDiagram.Vars())
			for k, v := range d.Shared {
				slopes[i][v] = shared[i][k]
			}
		}
		for c, by := range modules {
			for k, slope := range by {
				if slope != 0 {
					for _, v := range d.privateVars[k] {
						slopes[s.assignment[c]][v] += float64(slope * within[c][v])
					}
				}
			}
		}
		return slopes
	}
}
