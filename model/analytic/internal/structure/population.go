package structure

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/internal/memo"
	"nines/model/analytic/internal/method"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/renewal"
	"nines/model/bdd"
	"nines/model/internal/fields"
)

// A Population is a set of independent, identical parts of which gates only ask how many work. One block stands for all of them.
//
// The gates ask for a row of thresholds, "at least j of m", each of which implies the next. Which one is asked can depend on the rest of the state,
// such as the domains that are up. Value v of the block means that the first v thresholds are not met and all others are.
type Population struct {
	Parts      []int
	Sections   []Section
	Thresholds []process.Threshold
	One        *Block // of one member; it has no variables

	block *Block
}

// A Section holds the members of a population that are in the same domain and have the same causes.
type Section struct {
	Parts  []int
	Spared bdd.Ref // neither the domain nor a cause takes them down
}

// A countingGate is a k-out-of-n gate whose children are the members of a population and the nodes in otherChildren.
type countingGate struct {
	*Population
	k             int
	otherChildren []int
}

// FromMember returns the distribution of the values of b, given one, the distribution of b.Member().
func (b *Block) FromMember(one []float64) []float64 {
	if b.Population != nil {
		return b.Population.ValuesGiven(0, 0, one)
	}
	return one
}

// ValuesGiven returns the distribution of the values of the population's block, given the state of known members, of which working are
// up. Each remaining member has the distribution one.
func (p *Population) ValuesGiven(known, working int, one []float64) []float64 {
	values := make([]float64, len(p.Thresholds)+1)
	harder := bdd.Prob{Q: 1} // that the threshold before is met
	for v, t := range p.Thresholds {
		below, at, above := binomial(t.Of-known, bdd.Prob{P: one[0], Q: Failed(one)}, t.Least-working)
		met := bdd.Prob{P: at + above, Q: below}
		if met.P+harder.P <= met.Q+harder.Q { // subtract the smaller pair
			values[v] = max(0, met.P-harder.P)
		} else {
			values[v] = max(0, harder.Q-met.Q)
		}
		harder = met
	}
	values[len(p.Thresholds)] = harder.Q
	return values
}

// FailuresFor returns the least number of members that must fail for the block to reach value, while no domain is down. The value must be at least 1.
func (p *Population) FailuresFor(value int) int {
	return p.Thresholds[value-1].Of - p.Thresholds[value-1].Least + 1
}

// criticalProbs returns, for each threshold, the probability that a given member is critical: it decides whether the threshold is met.
// Each member has the distribution one.
func (p *Population) criticalProbs(one []float64) []float64 {
	return lists.Map(p.Thresholds, func(t process.Threshold) float64 {
		_, at, _ := binomial(t.Of-1, bdd.Prob{P: one[0], Q: Failed(one)}, t.Least-1)
		return at
	})
}

// Swings returns the probabilities, under w, that the failure of a given member of population b turns f from true to false (loses) and
// from false to true (gains). Each member has the distribution one.
func (s *Structure) Swings(w *bdd.Weights, f bdd.Ref, b *Block, one []float64) (loses, gains float64) {
	pivotal := b.Population.criticalProbs(one)
	var given []bdd.Ref
	w.Entries(f, func(x bdd.Entry) {
		if s.BlockOf[x.Group] != b {
			return
		}
		given = s.Cases(x.Func, b, given)
		for v, p := range pivotal {
			loses += x.Reach * p * w.Diff(given[v], given[v+1])
			gains += x.Reach * p * w.Diff(given[v+1], given[v])
		}
	})
	return loses, gains
}

// binomial returns the probabilities of fewer than k, exactly k and more than k successes in n trials. Each weight follows from its neighbour's,
// from the mode outwards, and all are divided by their sum. Nothing is subtracted, so each result keeps its digits however small it is.
func binomial(n int, p bdd.Prob, k int) (below, at, above float64) {
	const negligible = 0x1p-60
	switch {
	case k < 0 || p.Q == 0 && k < n:
		return 0, 0, 1
	case k > n || p.P == 0 && k > 0:
		return 1, 0, 0
	}
	var sums [3]float64 // below, at, above
	mode := min(int(float64(n+1)*p.P), n)
	sums[1+cmp.Compare(mode, k)] = 1
	for i, w := mode, 1.0; i < n && w > 0 && !(i > k && w*float64(n-i) < negligible*sums[2]); i++ {
		w *= float64(n-i) * p.P / (float64(i+1) * p.Q)
		sums[1+cmp.Compare(i+1, k)] += w
	}
	for i, w := mode, 1.0; i > 0 && w > 0 && !(i < k && w*float64(i) < negligible*sums[0]); i-- {
		w *= float64(i) * p.Q / (float64(n-i+1) * p.P)
		sums[1+cmp.Compare(i-1, k)] += w
	}
	all := sums[0] + sums[1] + sums[2]
	return sums[0] / all, sums[1] / all, sums[2] / all
}

// addPopulationVariables makes the block of a population, after the domains around its members.
func (s *Structure) addPopulationVariables(p *Population) {
	if p.block != nil {
		return
	}
	for i, section := range p.Sections {
		p.Sections[i].Spared = s.addDomainVariables(section.Parts[0], s.Sys.Parts[section.Parts[0]].Place)
	}
	b := &Block{Part: model.None, Deploys: model.None, Population: p, Process: renewal.Process{Pi: p.One.Pi}}
	if len(p.One.Pi) > 1 { // else members never fail
		b.Pi = b.FromMember(p.One.Pi)
		failures, repairs := p.One.Leaving(0), p.One.Entering(0)
		for v, pivotal := range p.criticalProbs(p.One.Pi) { // a threshold is lost when a pivotal member fails
			if members := pivotal * float64(p.Thresholds[v].Of); failures+repairs > 0 {
				b.Moves = append(b.Moves, renewal.Move{From: v, To: v + 1, Rate: members * failures}, renewal.Move{From: v + 1, To: v, Rate: members * repairs})
			}
		}
	}
	p.block = b
	s.addBlock(b)
}

// enoughChildrenUp returns the Boolean function "at least gate.k children of gate are up". The slice others has the function of each of
// gate.otherChildren.
func (s *Structure) enoughChildrenUp(gate *countingGate, others []bdd.Ref) bdd.Ref {
	type state struct{ step, members, needed int } // others and sections passed, members spared so far, children still needed
	var from func(state) bdd.Ref
	from = memo.Func(func(at state) bdd.Ref {
		switch section := at.step - len(others); {
		case at.needed <= 0:
			return bdd.True
		case section < 0:
			return s.M.Ite(others[at.step], from(state{at.step + 1, 0, at.needed - 1}), from(state{at.step + 1, 0, at.needed}))
		case section < len(gate.Sections):
			next := gate.Sections[section]
			return s.M.Ite(next.Spared, from(state{at.step + 1, at.members + len(next.Parts), at.needed}), from(state{at.step + 1, at.members, at.needed}))
		case at.members < at.needed:
			return bdd.False
		}
		threshold := slices.Index(gate.Thresholds, process.Threshold{Of: at.members, Least: at.needed})
		return s.When(gate.block, func(v int) bool { return v <= threshold })
	})
	return from(state{needed: gate.k})
}

// Size limits for populations. The members of a small gate keep their own variables and form no population. Each then appears
// in cut sets, and first outages can be computed even if the members are in several domains.
const (
	smallGateNodes       = 5_000     // nodes of the diagram of a gate with a variable for each member
	smallSpreadGateNodes = 50_000    // the same with several sections
	maxThresholds        = 5_000     // of one population
	maxSectionCounts     = 1_000_000 // sections, times the numbers of members that they may leave
)

// findPopulations finds the populations and fills in s.countingGates. It clears s.Reached for the leaves of their members.
func (s *Structure) findPopulations() {
	s.countingGates = map[int]*countingGate{}
	if fields.Unknown(s.Sys) != "" {
		return
	}
	type kind struct {
		gates    int // index of sets
		template string
	}
	setOf, sets := s.gatesCountingParts()
	candidates := map[kind][]int{}
	for p, set := range setOf {
		part := &s.Sys.Parts[p]
		if set <= 0 || part.Kind != model.Component || s.groupOf[p] != nil || len(s.nodeGraph.Inside[p]) > 0 {
			continue
		}
		if k := (kind{set, part.Template}); candidates[k] == nil || behaveAlike(part, &s.Sys.Parts[candidates[k][0]]) {
			candidates[k] = append(candidates[k], p)
		}
	}
	member := make([]bool, len(s.Sys.Parts))
	for _, parts := range slices.SortedFunc(maps.Values(candidates), func(a, b []int) int { return cmp.Or(len(b)-len(a), a[0]-b[0]) }) {
		mark := func(is bool) {
			for _, p := range parts {
				member[p] = is
			}
		}
		mark(true)
		mark(len(parts) > 1 && s.makePopulation(parts, sets[setOf[parts[0]]], member))
	}
	for i := range s.Sys.Nodes {
		if n := &s.Sys.Nodes[i]; n.Kind == model.Leaf && member[n.Part] {
			s.Reached[i] = false
		}
	}
}

func behaveAlike(a, b *model.Part) bool {
	copies := a.Static == b.Static && &a.Automaton.States[0] == &b.Automaton.States[0]
	return copies || reflect.DeepEqual(a.Static, b.Static) && reflect.DeepEqual(a.Automaton, b.Automaton)
}

// gatesCountingParts finds the gates that depend on each part only through the number of working children. The gates of part p are the
// nodes sets[setOf[p]]. The index setOf[p] is 0 if there are none, and -1 if anything depends on p individually.
func (s *Structure) gatesCountingParts() (setOf []int, sets [][]int) {
	setOf, sets = make([]int, len(s.Sys.Parts)), [][]int{nil}
	singleOut := func(nodes ...int) {
		for _, node := range nodes {
			if n := &s.Sys.Nodes[node]; n.Kind == model.Leaf {
				setOf[n.Part] = -1
			}
		}
	}
	for _, t := range s.Roots {
		singleOut(t.Node)
	}
	isCache := lists.Set(lists.FlatMap(s.Sys.Nodes, func(n model.Node) []int { return n.Caches() }))
	extended := map[[2]int]int{} // by set and node: the set with that node added
	for node := range s.Sys.Nodes {
		n := &s.Sys.Nodes[node]
		if !s.Reached[node] {
			continue
		}
		if singleOut(n.Uses...); n.Over != nil {
			singleOut(s.Sys.Networks[n.Over.Network].Leaves()...)
		}
		if isCache[node] || !dependsOnlyOnCount(n) {
			singleOut(n.Children...)
		}
		for _, child := range n.Children {
			c := &s.Sys.Nodes[child]
			if c.Kind != model.Leaf || setOf[c.Part] < 0 {
				continue
			}
			before := setOf[c.Part]
			next, known := extended[[2]int{before, node}]
			if set := sets[before]; len(set) > 0 && set[len(set)-1] == node { // it is a child twice
				next = -1
			} else if !known {
				next, sets = len(sets), append(sets, append(slices.Clone(set), node))
				extended[[2]int{before, node}] = next
			}
			setOf[c.Part] = next
		}
	}
	return setOf, sets
}

// dependsOnlyOnCount reports whether only the number of its children that answer matters to a node.
func dependsOnlyOnCount(n *model.Node) bool {
	switch n.Kind {
	case model.Series, model.AtLeast, model.Vote, model.BFT:
		return true
	case model.Quorum:
		return n.Over == nil && n.Elect == nil
	}
	return n.Kind == model.Pool && n.Loads == nil
}

// makePopulation makes a population of the identical parts, and a counting gate for each of nodes. It returns false and makes nothing if
// that is impossible or the gates are too small to gain from it. The slice member, indexed by part, marks the members of populations,
// including parts.
func (s *Structure) makePopulation(parts, nodes []int, member []bool) bool {
	p := &Population{Parts: parts}
	size, gates := 0, make([]*countingGate, len(nodes))
	for i, node := range nodes {
		n := &s.Sys.Nodes[node]
		gate := &countingGate{Population: p, k: max(n.K, 1)}
		switch n.Kind {
		case model.Series:
			gate.k = len(n.Children)
		case model.BFT:
			gate.k = len(n.Children) - model.MaxFaulty(len(n.Children))
		}
		gate.otherChildren = slices.DeleteFunc(slices.Clone(n.Children), func(child int) bool {
			return s.Sys.Nodes[child].Kind == model.Leaf && member[s.Sys.Nodes[child].Part]
		})
		if s.countingGates[node] != nil || len(gate.otherChildren) > 0 && n.Kind != model.Series && n.Kind != model.AtLeast {
			return false
		}
		gates[i], size = gate, max(size, gate.k*(len(n.Children)-gate.k+1))
	}
	off := method.Off(s.Ctx)
	isSmall := func(limit int) bool { return off["counting"] || size <= limit && !(off["listing"] && size > 1) }
	if isSmall(smallGateNodes) {
		return false
	}
	if p.Sections = s.sectionsOf(parts); len(p.Sections) > 1 && isSmall(smallSpreadGateNodes) {
		return false
	}
	p.One = NewBlock(s.Sys, parts[0], s.observableConditions[parts[0]])
	if s.EveryMember && len(p.One.Pi) > 1 || !s.onlyUpOrDown(p) || !p.findThresholds(gates) {
		return false
	}
	for i, node := range nodes {
		s.countingGates[node] = gates[i]
	}
	return true
}

func (s *Structure) sectionsOf(parts []int) []Section {
	alike := lists.Group(parts, func(part int) string { return fmt.Sprint(s.Sys.Parts[part].Place, s.Sys.Parts[part].Causes) })
	return lists.Map(alike, func(parts []int) Section { return Section{Parts: parts} })
}

// onlyUpOrDown reports whether the members of a population never look wrong, stale or lost.
func (s *Structure) onlyUpOrDown(p *Population) bool {
	lost := func(s model.State) bool { return s.Condition == model.Lost }
	for _, section := range p.Sections {
		for _, at := range s.Sys.WithEnclosing(section.Parts[0]) {
			if s.observableConditions[p.Parts[0]]&ObservesLost != 0 && slices.ContainsFunc(s.Sys.Parts[at].Automaton.States, lost) {
				return false
			}
		}
	}
	return !slices.Contains(p.One.Conditions, model.Wrong) && !slices.Contains(p.One.Conditions, model.Stale)
}

// findThresholds sets p.Thresholds to the thresholds that gates may test. It returns false if there are none or too many, or if they
// cannot be ordered so that each implies the next.
func (p *Population) findThresholds(gates []*countingGate) bool {
	spared := []int{0} // the numbers of members that the domains may leave
	for _, section := range p.Sections {
		spared = append(spared, lists.Map(spared, func(n int) int { return n + len(section.Parts) })...)
		slices.Sort(spared)
		if spared = slices.Compact(spared); len(spared)*len(p.Sections) > maxSectionCounts {
			return false
		}
	}
	asked := map[process.Threshold]bool{}
	for _, gate := range gates {
		for _, of := range spared {
			for least := max(gate.k-len(gate.otherChildren), 1); least <= min(gate.k, of); least++ {
				if asked[process.Threshold{Of: of, Least: least}] = true; len(asked) > maxThresholds {
					return false
				}
			}
		}
	}
	p.Thresholds = slices.SortedFunc(maps.Keys(asked), func(a, b process.Threshold) int { return cmp.Or(a.Of-b.Of, b.Least-a.Least) })
	return len(asked) > 0 && slices.IsSortedFunc(p.Thresholds, func(a, b process.Threshold) int { return b.Least - a.Least })
}
