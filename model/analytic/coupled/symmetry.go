package coupled

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"nines/model"
	"nines/model/markov"
)

// A Symmetry lists parts that can change places without a difference to anyone. States
// that differ by such an exchange are lumped into one (Kemeny and Snell, Finite Markov
// Chains, 1960, sec. 6.3: the exchanges are automorphisms of the chain). Inner classes
// come first.
type Symmetry []Class

// A Class is made of units that are alike: single parts, or domains with all
// that is in them, in corresponding order; local indexes.
type Class [][]int

// Sort puts the units in order by exchanging their parts, by insertion since they mostly
// are.
func (c Class) Sort(less func(a, b []int) bool, swap func(a, b int)) {
	for i := 1; i < len(c); i++ {
		for j := i; j > 0 && less(c[j], c[j-1]); j-- {
			for k, a := range c[j] {
				swap(a, c[j-1][k])
			}
		}
	}
}

// References gives for each part the places where the structure below some nodes
// refers to it. A node that treats its children alike is one place for all of
// them. Members of groups with a state of their own do not count. Soft dependencies
// count if uses says so.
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
		for _, cache := range n.Caches() {
			visit(cache, fmt.Sprintf("%d loads", node))
		}
		if sys.Timed(node) && !sys.Selects(node) {
			return
		}
		for i, child := range n.Children {
			from := fmt.Sprint(node)
			switch n.Kind {
			case model.Else, model.Mix, model.Not, model.Cached, model.Connected, model.Standby: // children differ by their position
				from = fmt.Sprintf("%d.%d", node, i)
			}
			if n.Over != nil {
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

// A finder of symmetries compares parts by their signatures: behaviour, ties, where the
// structure refers to them, and the signatures of what is inside.
type finder struct {
	sys        *model.System
	local      map[int]int           // the parts in question, with their local indexes
	tie        func(part int) string // what couples a part in time
	references map[int][]string
	inside     [][]int // parts by their domain
	causes     []bool  // parts that take others down
	signatures map[int]string
	found      Symmetry
}

// NewSymmetry finds which of some parts, given with their local indexes, can change
// places, where tie says what couples a part in time.
func NewSymmetry(sys *model.System, local map[int]int, tie func(part int) string, references map[int][]string) Symmetry {
	f := &finder{sys: sys, local: local, tie: tie, references: references, inside: make([][]int, len(sys.Parts)), causes: make([]bool, len(sys.Parts)), signatures: map[int]string{}}
	var outermost []int
	for i := range sys.Parts {
		place := sys.Parts[i].Place
		if place != model.None {
			f.inside[place] = append(f.inside[place], i)
		}
		for _, cause := range sys.Parts[i].Causes {
			f.causes[cause] = true
		}
		if f.has(i) && !f.has(place) {
			outermost = append(outermost, i)
		}
	}
	f.classify(outermost)
	return f.found
}

func (f *finder) has(part int) bool {
	_, ok := f.local[part]
	return ok
}

// classify puts parts, all that are at one place or within none of those in
// question, into classes.
func (f *finder) classify(parts []int) {
	var classes []Class
	index := map[string]int{} // by signature
	for _, p := range parts {
		f.classify(f.within(p))
		i, known := index[f.signature(p)]
		if !known {
			i = len(classes)
			index[f.signature(p)], classes = i, append(classes, nil)
		}
		classes[i] = append(classes[i], f.unit(p))
	}
	for _, c := range classes {
		if len(c) > 1 {
			f.found = append(f.found, c)
		}
	}
}

// within lists the parts inside a part, those alike side by side.
func (f *finder) within(part int) []int {
	parts := slices.DeleteFunc(slices.Clone(f.inside[part]), func(p int) bool { return !f.has(p) })
	slices.SortStableFunc(parts, func(p, q int) int { return cmp.Compare(f.signature(p), f.signature(q)) })
	return parts
}

// unit lists a part and all that is in it.
func (f *finder) unit(part int) []int {
	all := []int{f.local[part]}
	for _, p := range f.within(part) {
		all = append(all, f.unit(p)...)
	}
	return all
}

func (f *finder) signature(part int) string {
	if s, known := f.signatures[part]; known {
		return s
	}
	p := &f.sys.Parts[part]
	place := p.Place
	if f.has(place) {
		place = model.None // only parts of one place are compared
	}
	causes := slices.DeleteFunc(slices.Clone(p.Causes), func(cause int) bool { return f.sys.Parts[cause].Modes == nil && f.sys.Parts[cause].Static == nil }) // that never are
	var b strings.Builder
	fmt.Fprintf(&b, "%#v for %v at %d of %v %s from %q", p.Automaton, p.Capacity, place, causes, f.tie(part), f.references[part])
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
	others := func(p int) bool { return !f.has(p) && (f.references[p] != nil || f.holdsAny(p)) } // that matter and are not in question
	if f.causes[part] || slices.ContainsFunc(f.inside[part], others) {
		fmt.Fprintf(&b, " only %d", part)
	}
	for _, inside := range f.within(part) {
		fmt.Fprintf(&b, " {%s}", f.signature(inside))
	}
	f.signatures[part] = b.String()
	return f.signatures[part]
}

// holdsAny says whether anything that matters lies within a part.
func (f *finder) holdsAny(part int) bool {
	return slices.ContainsFunc(f.inside[part], func(p int) bool {
		return f.references[p] != nil || f.has(p) || f.holdsAny(p)
	})
}

// Lump finds the chain of c, lumped by the symmetry of its parts: all states if the limits
// allow, else those with few failures at once, if these will do. The structure refers to the parts as
// References says.
//
// What fails at one moment a crew takes in the order of its list. So parts that are alike
// in all else are told apart by it, unless nobody would notice if they changed places or
// the chain is truncated.
func Lump(c *model.Coupled, references map[int][]string, opts markov.Options, fewWillDo bool) (*Chain, error) {
	symmetry, strict := symmetries(c, references)
	chain, err := New(c, strict, opts)
	if fewWillDo && errors.Is(err, markov.ErrSize) {
		return Truncate(c, symmetry, opts)
	}
	return chain, err
}

const (
	fewInCell   = 1000   // states of a cell that are all followed
	manyInCell  = 10_000 // from which on no more failures at once are
	leastBeyond = 1e-9   // probability of more failures at once that is small enough
)

// Cell is Lump of a group that stands in domains with others, with the long-run probabilities that solve gives. Where it has many
// states it follows only so many failures at once as matter: what would lead to more does not happen, see Chain.Beyond.
func Cell(c *model.Coupled, references map[int][]string, opts markov.Options, solve func(*Chain) ([]float64, error)) (chain *Chain, steady []float64, err error) {
	_, strict := symmetries(c, references)
	all := opts
	all.MaxStates = min(opts.MaxStates, fewInCell)
	if chain, err = New(c, strict, all); err == nil {
		steady, err = solve(chain)
		return chain, steady, err
	}
	for most := 3; errors.Is(err, markov.ErrSize) || err == nil && chain.Beyond(steady) > leastBeyond && chain.Len() < manyInCell; most++ {
		if chain, err = newChain(c, strict, false, opts.Context); err != nil {
			break
		}
		chain.mostAtOnce = most
		if chain.Space, err = markov.Explore(chain.startName, chain.next, opts); err != nil {
			break
		}
		steady, err = solve(chain)
	}
	return chain, steady, err
}

// Beyond estimates the probability of the states with more failures at once than a cell follows, from the long-run probabilities p of
// those that it has: each failure more is as much less likely as the one before.
func (c *Chain) Beyond(p []float64) float64 {
	if !c.capped {
		return 0
	}
	by := make([]float64, c.mostAtOnce+1)
	for i := range p {
		by[c.Failed(c.State(i))] += p[i]
	}
	return by[c.mostAtOnce] * by[c.mostAtOnce] / by[c.mostAtOnce-1]
}

// Distribute gives the states of a chain of the same parts, in which none are lumped, the
// long-run probabilities p of the states of c that they are lumped into. Those of one such
// state are equally likely, since exchanges leave the only stationary distribution as it
// is. It is nil where there may be others, the start being left for good, where states are
// left out, or lumped by more than exchanges, and where a crew tells apart what fails at one
// moment.
func (c *Chain) Distribute(p []float64, apart *Chain) []float64 {
	if p[0] == 0 || c.MaxFailed > 0 || c.Rivals() != nil || c.anyTakesOver != nil {
		return nil
	}
	index := make(map[string]int, c.Len())
	for i, name := range c.States {
		index[name] = i
	}
	lumped, count := make([]int, apart.Len()), make([]float64, c.Len())
	for i := range lumped {
		k, found := index[c.encode(apart.State(i))]
		if !found { // it goes by another name there: to sort units one by one does not always lead to the same one
			return nil
		}
		lumped[i] = k
		count[k]++
	}
	all := make([]float64, apart.Len())
	for i, k := range lumped {
		all[i] = p[k] / count[k]
	}
	return all
}

// symmetries finds which parts of c can change places, and which can although crews take what
// fails at one moment in the order of their lists.
func symmetries(c *model.Coupled, references map[int][]string) (symmetry, strict Symmetry) {
	symmetry = symmetryOf(c, references, nil)
	if order := repairOrder(c, symmetry); order != nil {
		return symmetry, symmetryOf(c, references, order)
	}
	return symmetry, symmetry
}

// symmetryOf finds which parts of c can change places, where order tells parts apart, by
// local index.
func symmetryOf(c *model.Coupled, references map[int][]string, order map[int]string) Symmetry {
	ordered := make([]bool, len(c.Groups))
	for g := range ordered {
		ordered[g] = c.Ordered(g) && !c.AnyTakesOver(g)
	}
	for {
		symmetry, again := symmetryIf(ordered, c, references, order), false
		for g := range ordered {
			if !ordered[g] && c.AnyTakesOver(g) && !symmetry.all(c, g) {
				ordered[g], again = true, true
			}
		}
		if !again {
			return symmetry
		}
	}
}

// all says whether any two members of group g can change places.
func (s Symmetry) all(c *model.Coupled, g int) bool {
	return slices.ContainsFunc(s, func(units Class) bool {
		members := 0
		for _, u := range units {
			if len(u) == 1 && slices.ContainsFunc(c.Ties[u[0]].Roles, func(r model.Membership) bool { return r.Group == g }) {
				members++
			}
		}
		return members == len(c.System.Nodes[c.Groups[g]].Children)
	})
}

// symmetryIf is symmetryOf where it is known in which groups it matters which member is which.
func symmetryIf(ordered []bool, c *model.Coupled, references map[int][]string, order map[int]string) Symmetry {
	local := map[int]int{}
	for i, p := range c.Parts {
		local[p] = i
	}
	wired := map[int]bool{} // parts of the networks that groups are over: each has its place
	for _, node := range c.Groups {
		if over := c.System.Nodes[node].Over; over != nil {
			for _, leaf := range c.System.Networks[over.Network].Leaves() {
				wired[c.System.Nodes[leaf].Part] = true
			}
		}
	}
	var stacks []int
	for _, node := range c.Groups {
		n := &c.System.Nodes[node]
		if c.System.Stacked(node) {
			stacks = append(stacks, n.Children...)
		}
		if n.Waiting != nil {
			stacks = append(stacks, n.Waiting.Needs...)
		}
	}
	below := References(c.System, stacks, false)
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
		tie += fmt.Sprint(below[part])
		if wired[part] {
			tie += fmt.Sprintf(" only %d", part)
		}
		return tie
	}, references)
}

// repairOrder tells parts apart by when a crew takes them if they fail at the same
// moment, by local index. Those next to each other in its list that can change
// places have the same turn; nil if all do.
func repairOrder(c *model.Coupled, symmetry Symmetry) map[int]string {
	class := map[int]int{} // 0: an exchange would show in its role, its domain or what is left of its copy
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

// orderMatters says whether a crew has got several parts at once between the state at
// hand and s, in an order that may be another one for the states that are lumped
// with it. It is not if these are one state, before or but for the order.
func (c *Chain) orderMatters(s model.Joint) bool {
	parts := len(c.Parts)
	came, crews := slices.Clone(s), map[int]int{}
	for i := range parts {
		if s[parts+i] > 0 && c.here[parts+i] == 0 {
			came[parts+i] = 0
			crews[c.Ties[i].Crew]++
		}
	}
	alone := func(s model.Joint) bool { // no other state is lumped with it: parts that are alike are in the same state
		return !slices.ContainsFunc(c.Symmetry, func(units Class) bool {
			for i, u := range units[1:] {
				if c.less(s, u, units[i]) || c.less(s, units[i], u) {
					return true
				}
			}
			return false
		})
	}
	for _, n := range crews {
		if n > 1 {
			return !alone(c.here) && !alone(came)
		}
	}
	return false
}
