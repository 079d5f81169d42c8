package coupled

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"nines/model/analytic/internal/lists"
	"nines/model/analytic/internal/memo"

	"nines/model"
	"nines/model/internal/fields"
	"nines/model/markov"
)

// A Symmetry lists the classes of interchangeable parts, inner classes first. States that differ only by an exchange
// within a class are lumped into one (Kemeny and Snell, Finite Markov Chains, 1960, sec. 6.3: the exchanges are
// automorphisms of the chain).
type Symmetry []Class

// A Class is a list of interchangeable units. A unit is a single part, or a domain with everything inside it. Each unit lists its parts by
// local index (the index in model.Coupled.Parts), so that corresponding parts have the same position in every unit.
type Class [][]int

// References returns, for each part, sorted labels of the places where the nodes below roots refer to it. Only parts with equal labels can be
// interchangeable. A node that is symmetric in its children gives them all the same label. Members of standbys and electing quorums are left
// out, and so are optional dependencies unless uses is set.
func References(sys *model.System, roots []int, uses bool) map[int][]string {
	found := map[int][]string{}
	seen := map[int]bool{}
	var visit func(node int, from string)
	visit = func(node int, from string) {
		n := &sys.Nodes[node]
		if n.Kind == model.Leaf {
			found[n.Part] = append(found[n.Part], from)
		}
		if seen[node] {
			return
		}
		seen[node] = true
		for i, cache := range n.Caches() {
			visit(cache, fmt.Sprintf("%d loads %d", node, i))
		}
		if sys.Timed(node) && !sys.Selects(node) {
			return
		}
		for i, child := range n.Children {
			from := fmt.Sprint(node)
			if n.Over != nil || !slices.Contains(symmetricKinds, n.Kind) {
				from = fmt.Sprintf("%d.%d", node, i)
			}
			visit(child, from)
		}
		if n.Over != nil {
			for i, leaf := range sys.Networks[n.Over.Network].Leaves() {
				visit(leaf, fmt.Sprintf("%d.%d", node, i))
			}
		}
		for _, child := range n.Uses {
			if uses {
				visit(child, fmt.Sprintf("%d uses", node))
			}
		}
	}
	for i, root := range roots {
		visit(root, fmt.Sprintf("root %d", i))
	}
	for _, from := range found {
		slices.Sort(from)
	}
	return found
}

// symmetricKinds are the kinds of nodes for which the order of the children does not matter.
var symmetricKinds = []model.NodeKind{
	model.Series, model.AtLeast, model.Pool, model.Quorum, model.Vote, model.BFT, model.Service,
}

// A symmetryFinder classifies parts by their signatures. A signature holds a part's behaviour, its coupling in time,
// the places that refer to it, and the signatures of the parts inside it.
type symmetryFinder struct {
	sys         *model.System
	localIndex  map[int]int           // the candidates, with their local indexes
	coupling    func(part int) string // describes how a part is coupled to others in time
	references  map[int][]string
	partsInside [][]int               // parts by their domain
	isCause     []bool                // by part: whether it takes others down
	signature   func(part int) string // remembers describe
	found       Symmetry
}

// NewSymmetry finds the classes of interchangeable parts. local maps each part to consider to its local index. tie describes how a part is
// coupled to other parts, and references is the result of References. Two parts are interchangeable only if they agree in both.
//
// No parts are interchangeable if sys uses a field that has not been reviewed, because it might tell them apart.
func NewSymmetry(sys *model.System, local map[int]int, tie func(part int) string, references map[int][]string) Symmetry {
	if fields.Unknown(sys) != "" {
		return nil
	}
	f := &symmetryFinder{sys: sys, localIndex: local, coupling: tie, references: references, partsInside: make([][]int, len(sys.Parts)), isCause: make([]bool, len(sys.Parts))}
	f.signature = memo.Func(f.describe)
	for i := range sys.Parts {
		place := sys.Parts[i].Place
		if place != model.None {
			f.partsInside[place] = append(f.partsInside[place], i)
		}
		for _, cause := range sys.Parts[i].Causes {
			f.isCause[cause] = true
		}
		for _, cause := range f.causesOfBehaviour(i) {
			f.isCause[cause] = true
		}
	}
	f.classify(lists.Where(len(sys.Parts), func(i int) bool { return f.isCandidate(i) && !f.isCandidate(sys.Parts[i].Place) }))
	return f.found
}

// causesOfBehaviour lists, in the data view of a store, the candidates that take a part down. They may leave its data
// intact and still cause a failover.
func (f *symmetryFinder) causesOfBehaviour(part int) []int {
	if f.sys.Behaviour == nil || part >= len(f.sys.Behaviour) {
		return nil
	}
	return lists.Filter(f.sys.Behaviour[part].Causes, f.isCandidate)
}

func (f *symmetryFinder) isCandidate(part int) bool {
	_, ok := f.localIndex[part]
	return ok
}

// classify groups parts, which are candidates in the same domain, by signature, and adds each class of two or more to f.found. It first
// classifies the candidates inside each part.
func (f *symmetryFinder) classify(parts []int) {
	for _, p := range parts {
		f.classify(f.candidatesIn(p))
	}
	for _, alike := range lists.Group(parts, f.signature) {
		if len(alike) > 1 {
			f.found = append(f.found, lists.Map(alike, f.exchangeableUnit))
		}
	}
}

// candidatesIn lists the candidates directly inside a domain, ordered by signature.
func (f *symmetryFinder) candidatesIn(part int) []int {
	parts := lists.Filter(f.partsInside[part], f.isCandidate)
	slices.SortStableFunc(parts, func(p, q int) int { return cmp.Compare(f.signature(p), f.signature(q)) })
	return parts
}

// exchangeableUnit returns the local indexes of a part and of all candidates inside it.
func (f *symmetryFinder) exchangeableUnit(part int) []int {
	return append([]int{f.localIndex[part]}, lists.FlatMap(f.candidatesIn(part), f.exchangeableUnit)...)
}

// describe returns the signature of a part.
func (f *symmetryFinder) describe(part int) string {
	p := &f.sys.Parts[part]
	place := p.Place
	if f.isCandidate(place) {
		place = model.None // only siblings are compared
	}
	causes := slices.DeleteFunc(slices.Clone(p.Causes), func(cause int) bool { // causes that are never down
		c := &f.sys.Parts[cause]
		return c.Modes == nil && c.Static == nil && c.Place == model.None && len(c.Causes) == 0
	})
	var b strings.Builder
	fmt.Fprintf(&b, "%#v for %v at %d of %v %s from %q", p.Automaton, p.Capacity, place, causes, f.coupling(part), f.references[part])
	if p.Static != nil {
		fmt.Fprintf(&b, " static %v", *p.Static)
	}
	if p.Kind == model.Domain {
		b.WriteString(" domain")
	}
	if causes := f.causesOfBehaviour(part); len(causes) > 0 {
		fmt.Fprintf(&b, " stopped by %v", causes)
	}
	for i := range p.Modes {
		if by := p.Modes[i].Inspection; by != nil {
			fmt.Fprintf(&b, " inspected %v", *by)
		}
		if round := p.Modes[i].Round; round != nil {
			fmt.Fprintf(&b, " mode %d in round %p", i, round)
		}
	}
	if len(p.Risks) > 0 {
		for i := range p.Modes {
			fmt.Fprintf(&b, " loses %v", p.Modes[i].Loses)
		}
	}
	others := func(p int) bool { // relevant, but no candidate
		return !f.isCandidate(p) && (f.references[p] != nil || f.isCause[p] || f.containsRelevant(p))
	}
	if f.isCause[part] || slices.ContainsFunc(f.partsInside[part], others) {
		fmt.Fprintf(&b, " only %d", part)
	}
	for _, inside := range f.candidatesIn(part) {
		fmt.Fprintf(&b, " {%s}", f.signature(inside))
	}
	return b.String()
}

// containsRelevant reports whether a domain contains, at any depth, a candidate, a cause or a part that the structure
// refers to.
func (f *symmetryFinder) containsRelevant(part int) bool {
	return slices.ContainsFunc(f.partsInside[part], func(p int) bool {
		return f.references[p] != nil || f.isCandidate(p) || f.isCause[p] || f.containsRelevant(p)
	})
}

// Lump builds the lumped chain of c. If it is too large and mayTruncate is set, it builds the truncated chain instead.
// references is the result of References.
//
// A crew repairs simultaneous failures in the order of its list, which tells otherwise interchangeable parts apart. The
// full chain respects this order wherever it can be observed; the truncated chain does not.
func Lump(c *model.Coupled, references map[int][]string, opts markov.Options, mayTruncate bool) (*Chain, error) {
	symmetry, strict := symmetries(c, references)
	chain, err := New(c, strict, opts)
	if mayTruncate && errors.Is(err, markov.ErrSize) {
		return Truncate(c, symmetry, opts)
	}
	return chain, err
}

const (
	smallCellStates       = 1000   // a cell with up to this many states keeps all of them
	largeCellStates       = 10_000 // from this many states on, the cap on failures is not raised further
	negligibleProbability = 1e-9   // of the states beyond the cap
)

// Cell builds the lumped chain of c, a redundancy group that shares domains with other groups. It returns the chain and its steady-state
// probabilities, which it gets from solve. references is the result of References.
//
// A large chain is capped: it leaves out the states with more simultaneous failures than matter. Chain.Beyond estimates their probability.
func Cell(c *model.Coupled, references map[int][]string, opts markov.Options, solve func(*Chain) ([]float64, error)) (chain *Chain, steady []float64, err error) {
	_, strict := symmetries(c, references)
	small := opts
	small.MaxStates = min(opts.MaxStates, smallCellStates)
	if chain, err = New(c, strict, small); err == nil {
		steady, err = solve(chain)
		return chain, steady, err
	}
	// One strike may take down so many parts, which is not rare as independent failures of as many are.
	struck := len(lists.Where(len(c.Parts), func(i int) bool { return len(c.StruckBy(i)) > 0 }))
	for limit := max(3, struck+1); errors.Is(err, markov.ErrSize) || err == nil && chain.Beyond(steady) > negligibleProbability && chain.Len() < largeCellStates; limit++ {
		if chain, err = exploreStates(c, strict, limit, opts); err != nil {
			break
		}
		steady, err = solve(chain)
	}
	return chain, steady, err
}

// Beyond estimates the total probability of the states that Cell left out for having too many simultaneous failures. p holds the steady-state
// probabilities of c. The estimate assumes that the probability of n failures falls geometrically with n.
func (c *Chain) Beyond(p []float64) float64 {
	if !c.exceededCap {
		return 0
	}
	by := make([]float64, c.failureCap+1)
	for i := range p {
		by[c.Failed(c.State(i))] += p[i]
	}
	return by[c.failureCap] * by[c.failureCap] / by[c.failureCap-1]
}

// Distribute spreads the long-run probabilities p of the lumped chain c over the states of apart, the chain of the same
// parts without lumping. The states of one lump are equally likely, because exchanges preserve the unique stationary
// distribution.
//
// It returns nil where this does not hold: the initial state is transient, the chain is truncated or lumped by more
// than exchanges, or a crew orders simultaneous failures.
func (c *Chain) Distribute(p []float64, apart *Chain) []float64 {
	if p[0] == 0 || c.MaxFailed > 0 || c.Rivals() != nil || c.symmetricStandbys != nil {
		return nil
	}
	index := c.Index()
	lumped, count := make([]int, apart.Len()), make([]float64, c.Len())
	for i := range lumped {
		k, found := index[c.encodeState(apart.State(i))]
		if !found { // sorting class by class does not always reach the same representative
			return nil
		}
		lumped[i] = k
		count[k]++
	}
	return lists.Map(lumped, func(k int) float64 { return p[k] / count[k] })
}

// symmetries returns two symmetries of c. symmetry ignores the order in which crews repair simultaneous failures; strict respects it.
func symmetries(c *model.Coupled, references map[int][]string) (symmetry, strict Symmetry) {
	symmetry = symmetryOf(c, references, nil)
	if order := repairOrder(c, symmetry); order != nil {
		return symmetry, symmetryOf(c, references, order)
	}
	return symmetry, symmetry
}

// symmetryOf finds the interchangeable parts of c. order, which may be nil, holds the labels from repairOrder; parts with different labels are
// not interchangeable. The order of the members of a standby is ignored only if all of them turn out to be interchangeable.
func symmetryOf(c *model.Coupled, references map[int][]string, order map[int]string) Symmetry {
	ordered := lists.Tabulate(len(c.Groups), func(g int) bool { return c.Ordered(g) && !c.AnyTakesOver(g) })
	for {
		symmetry, again := symmetryGivenOrdered(ordered, c, references, order), false
		for g := range ordered {
			if !ordered[g] && c.AnyTakesOver(g) && !symmetry.coversGroup(c, g) {
				ordered[g], again = true, true
			}
		}
		if !again {
			return symmetry
		}
	}
}

// coversGroup reports whether all members of group g are in one class.
func (s Symmetry) coversGroup(c *model.Coupled, g int) bool {
	return slices.ContainsFunc(s, func(units Class) bool {
		members := lists.Filter(units, func(u []int) bool {
			return len(u) == 1 && slices.ContainsFunc(c.Ties[u[0]].Roles, func(r model.Membership) bool { return r.Group == g })
		})
		return len(members) == len(c.System.Nodes[c.Groups[g]].Children)
	})
}

// symmetryGivenOrdered finds the interchangeable parts of c, given that the order of the members of group g matters exactly if ordered[g] is
// set. The other parameters are those of symmetryOf.
func symmetryGivenOrdered(ordered []bool, c *model.Coupled, references map[int][]string, order map[int]string) Symmetry {
	wired := map[int]bool{} // nodes and links of networks, which are never interchangeable
	var stacks []int
	for _, node := range c.Groups {
		n := &c.System.Nodes[node]
		if n.Over != nil {
			for _, leaf := range c.System.Networks[n.Over.Network].Leaves() {
				wired[c.System.Nodes[leaf].Part] = true
			}
		}
		if c.System.Stacked(node) {
			stacks = append(stacks, n.Children...)
		}
		if n.Waiting != nil {
			stacks = append(stacks, n.Waiting.Needs...)
		}
	}
	below, local := References(c.System, stacks, false), lists.Positions(c.Parts)
	return NewSymmetry(c.System, local, func(part int) string {
		i := local[part]
		t := c.Ties[i]
		roles := slices.Clone(t.Roles)
		for k, r := range roles {
			if !ordered[r.Group] {
				roles[k].Member = 0
			}
		}
		tie := fmt.Sprintf("crew %d roles %v struck by %v as %v doubted %v", t.Crew, roles, c.StruckBy(i), c.Conditions(i), c.Doubted(i)) + order[i]
		tie += fmt.Sprint(below[part], describeModes(c, i))
		if wired[part] {
			tie += fmt.Sprintf(" only %d", part)
		}
		return tie
	}, references)
}

// describeModes tells which failure modes of the part with local index i wait for its crew, and which a shock triggers.
// The part's automaton shows neither.
func describeModes(c *model.Coupled, i int) string {
	part := c.Parts[i]
	modes := c.System.Parts[part].Modes
	var b strings.Builder
	for k := range modes {
		if c.Ties[i].Crew != model.None && modes[k].NeedsRepairer() {
			fmt.Fprintf(&b, " mode %d waits", k)
		}
	}
	for _, k := range c.Shocks {
		shock := &c.System.Shocks[k]
		if n := slices.Index(shock.Parts, part); n >= 0 {
			for _, strike := range shock.Strikes {
				fmt.Fprintf(&b, " mode %d by shock %d", strike.Modes[n], k)
			}
		}
	}
	return b.String()
}

// repairOrder labels the parts, by local index, with the turn in which a crew repairs them when they fail together.
// Interchangeable neighbours in the crew's list share a turn. It returns nil if the order never matters.
func repairOrder(c *model.Coupled, symmetry Symmetry) map[int]string {
	class := map[int]int{} // 0: an exchange would show in the part's role, its domain or the state of its data
	for k, units := range symmetry {
		for _, u := range units {
			waits := slices.ContainsFunc(c.Ties[u[0]].Roles, func(r model.Membership) bool { return c.System.Nodes[c.Groups[r.Group]].Kind == model.Standby })
			if len(u) == 1 && !c.Risky && !waits {
				class[u[0]] = k + 1
			}
		}
	}
	order, differ := map[int]string{}, false
	for _, set := range c.Rivals() {
		turn := 0
		for k, i := range set {
			if k > 0 && (class[i] == 0 || class[i] != class[set[k-1]]) {
				turn, differ = k, true
			}
			order[i] += fmt.Sprintf(" turn %d", turn)
		}
	}
	if !differ {
		return nil
	}
	return order
}

// repairOrderMatters reports whether the transition from c.currentState to s gives a crew several failed parts at once, in an order that may
// differ between lumped states. The order cannot differ if c.currentState, or s without its new queue positions, is lumped with no other
// state.
func (c *Chain) repairOrderMatters(s model.Joint) bool {
	parts := len(c.Parts)
	came, crews := slices.Clone(s), map[int]int{}
	for i := range parts {
		if s[parts+i] > 0 && c.currentState[parts+i] == 0 {
			came[parts+i] = 0
			crews[c.Ties[i].Crew]++
		}
	}
	alone := func(s model.Joint) bool { // in its lump: interchangeable parts are all in the same state
		return !slices.ContainsFunc(c.Symmetry, func(units Class) bool {
			return slices.ContainsFunc(units[1:], func(u []int) bool { return c.compareStates(s, u, units[0]) != 0 })
		})
	}
	for _, n := range crews {
		if n > 1 {
			return !alone(c.currentState) && !alone(came)
		}
	}
	return false
}
