// Package structure translates a system into a binary decision diagram. Whether a request gets a right answer becomes a
// Boolean function of independent variables of two kinds: blocks, which make up the state of the system, and coins, which are
// tossed for each request. The packages longrun, attime, firstoutage and explain give these variables probabilities.
//
// METHODS.md in this folder has the construction and its sources.
package structure

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"

	"nines/model/analytic/internal/lists"

	"nines/model"
	"nines/model/analytic/conditional"
	"nines/model/analytic/faulttree"
	"nines/model/analytic/internal/cells"
	"nines/model/analytic/internal/memo"
	"nines/model/analytic/internal/process"
	"nines/model/analytic/internal/value"
	"nines/model/analytic/network"
	"nines/model/bdd"
)

// A Plan holds the options for one attempt to build a Structure. All fields but Limits are optional.
type Plan struct {
	Limits
	Nodes       int              // tighter limit on diagram nodes for this attempt; 0: MaxNodes
	EnoughNodes int              // once the diagram has more nodes, the remaining targets are dropped; 0: never
	LastFirst   bool             // the variables of the last target come first
	ByModules   bool             // right answers are functions of modules, see modules.go
	Division    *cells.Division  // the division into cells that produced the system; nil: the system is the user's own
	SmallChains bool             // refuse large chains, since the caller can split them into cells
	GroupStates int              // tighter limit on the states of a dependence group; 0: see Limits.StatesOfGroup
	Refused     map[string]error // dependence groups that earlier attempts found too large; may be nil
	EveryMember bool             // parts that can fail form no Population
	EveryDomain bool             // each shared domain gets a block, so that an explanation can name it
	SameDraws   bool             // a request draws the same numbers in every state, so that states can be compared
	Spare       *bdd.Manager     // a diagram to use again; nil: a new one

	// Instead is called if the targets are a fault tree whose diagram is hard to build. It reports whether the caller can do
	// without the diagram; Build then returns ErrReplaced. Instead may be nil.
	Instead func() bool
}

// ErrReplaced means that no diagram was built because Plan.Instead returned true.
var ErrReplaced = errors.New("no diagram is needed")

// A Structure holds, in the binary decision diagram M, the Boolean functions of the targets in Roots and of all nodes that they depend on.
type Structure struct {
	Plan
	Ctx   context.Context
	Sys   *model.System
	Roots []model.Target // the targets that have a function, see Plan.EnoughNodes
	M     *bdd.Manager

	Blocks   []*Block                // in the order of their variables
	BlockOf  []*Block                // by variable; nil for a coin
	Coins    []bdd.Prob              // by variable; zero for those of blocks
	Lossy    []LossyCall             // calls that may be lost on their way
	Losses   value.Sums[model.Event] // Keys: the causes of these losses
	Domains  []int                   // parts: the domains that several cells share
	HasCells bool                    // some groups share domains or shocks
	Reached  []bool                  // by node: the targets depend on it
	Admitted []bdd.Ref               // by node: neither a bad deploy nor an overload of the node itself fails the request
	Shedding []bdd.Ref               // by node: it sheds requests

	Average []bdd.Prob   // long-run probabilities of all variables
	Weights *bdd.Weights // of Average
	Chance  *bdd.Chance  // over all coins

	ProcessOf func(*Block) process.Process // returns the stochastic process behind a block, which says how it behaves over time

	Modules        *conditional.Diagram   // has the right answers if Plan.ByModules; else nil
	rightByModules func(node int) bdd.Ref // in Modules

	nodeGraph            *model.Structure
	err                  error                 // the first error in creating variables
	lowestUpAt           float64               // the smallest `up at` below 100 %; 0: there is none
	partReferences       map[int][]string      // by part: how the structure refers to it, see coupled.References
	groupOf              []*Group              // by part; nil if it interacts with no other
	observedDomains      map[int]bool          // shared domains that also hold something outside of the cells
	exponentialSystem    func() *model.System  // see withExponentialTimes
	countingGates        map[int]*countingGate // by node
	faultTree            *faultTreePart
	hasVariables         []bool                     // by part: whether its variables exist yet
	observableConditions []Observable               // by part: which of its conditions the gates distinguish
	partConditions       []partCondition            // by part: when it looks up, stale, wrong or lost
	badDeploy            map[int]bdd.Ref            // by node: a bad deploy of the service is live
	networkOrder         func(*model.Network) []int // the order of its nodes
	nodeCoins            [][]bdd.Ref                // by node
	answers              []answer                   // by node, but for the conjunctions in right
	right                *conjunctions              // when each node gives a right answer
	full                 *conjunctions              // when each node is up and not degraded; nil until FindFull is called
	callChance           *bdd.Chance                // over the coins of lossy calls
	noCallLost           bdd.Ref                    // no call is lost
	up                   func(upKey) bdd.Ref        // remembers findUp
	processKinds         *process.Kinds
}

// Build returns the structure of the given targets of sys. The error is one for which IsLimit holds (such as ErrTimed), that of ctx,
// model.ErrUnsettled, ErrReplaced or ErrDependent.
func Build(ctx context.Context, sys *model.System, targets []model.Target, plan Plan) (*Structure, error) {
	if !sys.Timeless() {
		return nil, ErrTimed
	}
	parts, nodes := len(sys.Parts), len(sys.Nodes)
	plan.GroupStates = cmp.Or(plan.GroupStates, plan.StatesOfGroup())
	s := &Structure{
		Plan: plan, Ctx: ctx, Sys: sys, Roots: targets, nodeGraph: model.NewStructure(sys),
		hasVariables: make([]bool, parts), groupOf: make([]*Group, parts), observableConditions: make([]Observable, parts), partConditions: make([]partCondition, parts),
		Reached: make([]bool, nodes), nodeCoins: make([][]bdd.Ref, nodes), answers: make([]answer, nodes),
		Shedding: make([]bdd.Ref, nodes), Admitted: slices.Repeat([]bdd.Ref{bdd.True}, nodes),
		badDeploy: map[int]bdd.Ref{}, networkOrder: memo.Func(network.Order),
		observedDomains: map[int]bool{}, processKinds: process.NewKinds(),
		exponentialSystem: sync.OnceValue(func() *model.System { return withExponentialTimes(sys) }),
	}
	s.ProcessOf, s.up = memo.Func(s.newProcess), memo.Func(s.findUp)
	for _, t := range targets {
		s.trackLowestUpAt(t.UpAt)
		s.markReached(t.Node)
	}
	s.findGroups()
	s.findPopulations()
	if err := s.buildFunctions(); err != nil {
		return nil, err
	}
	s.setLongRunWeights()
	if s.Modules != nil && !s.modulesIndependent() {
		return nil, ErrDependent
	}
	return s, s.M.Err()
}

// buildFunctions creates the variables and composes the functions. If all targets lie in s.faultTree, the diagram of that tree determines
// the variable order.
func (s *Structure) buildFunctions() (err error) {
	s.faultTree = s.newFaultTreePart()
	limits := bdd.Options{MaxNodes: cmp.Or(s.Nodes, s.MaxNodes), Context: s.Ctx}
	var diagram *faulttree.Diagram
	var order []int
	if s.faultTree.hasAllTargets {
		if s.ByModules {
			return ErrDependent
		}
		instead := func() bool { return s.Instead != nil && s.Instead() }
		if diagram, err = s.faultTree.Diagram(s.Ctx, s.faultTree.roots, len(s.Sys.Parts)+len(s.Sys.Nodes), limits.MaxNodes, instead); diagram == nil || err != nil {
			return cmp.Or(err, ErrReplaced)
		}
		order = diagram.Order()
	}
	if s.M = s.Spare; s.M != nil {
		s.M.Renew(limits)
	} else {
		s.M = bdd.New(limits)
	}
	s.right = newConjunctions(s.M, func(node int) bdd.Ref { return s.answers[node].ok })
	switch s.addAllVariables(order); {
	case s.err != nil:
		return s.err
	case s.ByModules:
		return s.composeModules(limits)
	}
	return s.composeFunctions(diagram)
}

// setLongRunWeights gives the variables their long-run probabilities.
func (s *Structure) setLongRunWeights() {
	s.Average = s.Vars(s.Coins, LongRun)
	s.Weights, s.noCallLost = s.M.Weigh(s.Average), bdd.True
	var calls []int
	for _, c := range s.Lossy {
		calls, s.noCallLost = append(calls, c.Coin), s.M.And(s.noCallLost, s.M.Literal(c.Coin))
	}
	s.Chance, s.callChance = s.Weights.Chance(s.coinVars()), s.Weights.Chance(calls)
	s.BlockOf = make([]*Block, s.M.Vars())
	for _, b := range s.Blocks {
		for i := range b.bits {
			s.BlockOf[b.First+i] = b
		}
	}
}

// Err returns the error of the diagram if it has reached a limit, or else the error of the context, if any.
func (s *Structure) Err() error { return cmp.Or(s.M.Err(), s.Ctx.Err()) }

func (s *Structure) trackLowestUpAt(share float64) {
	if share > 0 && share < 1 && (s.lowestUpAt == 0 || share < s.lowestUpAt) {
		s.lowestUpAt = share
	}
}

// markReached marks the nodes below a node. It also notes which conditions of parts can be observed: a quorum distinguishes
// stale members from others, a pool lost members from those that are known to be down.
func (s *Structure) markReached(node int) {
	if s.Reached[node] {
		return
	}
	s.Reached[node] = true
	n := &s.Sys.Nodes[node]
	s.trackLowestUpAt(n.UpAt)
	below := n.Caches()
	if n.Over != nil {
		below = slices.Concat(below, s.Sys.Networks[n.Over.Network].Leaves())
	}
	if !s.answeredByChainAlone(node) {
		below = slices.Concat(below, n.Children, n.Uses)
		for _, child := range n.Children {
			switch part := s.Sys.Nodes[child].Part; n.Kind {
			case model.Quorum:
				s.observableConditions[part] |= ObservesStale
			case model.Pool:
				for _, p := range s.Sys.WithEnclosing(part) {
					s.observableConditions[p] |= ObservesLost
				}
			}
		}
	}
	for _, child := range below {
		s.markReached(child)
	}
}

// answeredByChainAlone reports whether the answer of a node comes from a Markov chain alone, as that of a standby of parts or an electing quorum does.
func (s *Structure) answeredByChainAlone(node int) bool {
	return s.Sys.Timed(node) && !s.Sys.Selects(node)
}

// HasNot reports whether the targets depend on a `not`.
func (s *Structure) HasNot() bool {
	return lists.Where(len(s.Reached), func(node int) bool { return s.Reached[node] && s.Sys.Nodes[node].Kind == model.Not }) != nil
}

// Below lists root and all nodes that it depends on, in ascending order. It does not look below the nodes for which stop holds; stop may be nil.
func Below(sys *model.System, root int, stop func(node int) bool) []int {
	all := map[int]bool{}
	for open := []int{root}; len(open) > 0; open = open[1:] {
		if node := open[0]; !all[node] {
			if all[node] = true; stop == nil || !stop(node) {
				open = append(open, sys.Dependencies(node)...)
			}
		}
	}
	return slices.Sorted(maps.Keys(all))
}

// Enclosing lists the domains around a part. See model.System.Enclosing.
func Enclosing(sys *model.System, part int) []int { return sys.Enclosing(part) }
