package graph

import (
	"math"
	"slices"

	"nines/model"
)

// This file calculates how likely a request is to succeed when the children of a node are correlated. For example, two
// services may depend on one fallback that covers only some requests. Their probabilities cannot simply be multiplied.
//
// Each random choice that is made per request, such as whether the fallback covers it, is called a coin. The outcome
// of a node (no answer, a wrong answer or success) is a function of the coins. That function is kept as a decision
// diagram whose leaves are outcomes (Bahar et al. 1993). The diagrams are reused as the state of the system changes.

// A coinFunction identifies a decision diagram. The values 0 to 2 are the three constant outcomes. Larger values are
// indexes of coinFunctions.branches. The value unknownFunction means that there is no diagram.
type coinFunction = int32

const (
	numOutcomes     = 3 // the number of constant functions
	unknownFunction = coinFunction(-1)
	noAnswer        = coinFunction(model.NoAnswer)
	wrongAnswer     = coinFunction(model.WrongAnswer)
	rightAnswer     = coinFunction(model.OK)
	coinsPerNode    = 1 << 16 // the positions that are reserved for each node in the order of the coins

	// Limits on the number of results that pick has cached.
	picksKept = 1 << 18 // above this, all diagrams are discarded before the next evaluation
	maxPicks  = 1 << 21 // at this, pick gives up, and the slower model.Structure evaluates the state
)

// A coinBranch is a node of a decision diagram. It leads to yes with the probability p.P, and to no with the
// probability p.Q.
type coinBranch struct {
	coin    int64 // the coin that it tests, as returned by node.coin; a diagram tests higher coins first
	p       model.Prob
	yes, no coinFunction
}

// coinFunctions holds the decision diagrams of one evaluator.
type coinFunctions struct {
	branches []coinBranch
	shares   []model.Shares              // by coinFunction: the probability of each outcome
	numbers  map[coinBranch]coinFunction // finds an existing branch
	picks    map[pickArgs]coinFunction   // the cached results of pick
	epoch    int                         // the number of calls of forget
	full     bool                        // pick has reached maxPicks, so its results are invalid
}

// pickArgs holds the arguments of pick, in their order.
type pickArgs [4]coinFunction

// newCoinFunctions returns a store that holds only the constant functions.
func newCoinFunctions() *coinFunctions {
	c := &coinFunctions{}
	c.forget()
	return c
}

// forget discards all decision diagrams in c but the three constant outcomes, and empties the caches. It increments
// c.epoch, which counts these resets.
func (c *coinFunctions) forget() {
	c.branches = c.branches[:0]
	c.shares = c.shares[:0]
	for o := range model.Outcome(numOutcomes) {
		c.branches = append(c.branches, coinBranch{coin: math.MinInt64}) // a constant sorts below every coin
		c.shares = append(c.shares, model.Always(o))
	}
	c.numbers = map[coinBranch]coinFunction{}
	c.picks = map[pickArgs]coinFunction{}
	c.epoch++
	c.full = false
}

// branch returns the function that equals yes if the given coin is true, which has the probability p, and equals no
// otherwise.
func (c *coinFunctions) branch(coin int64, p model.Prob, yes, no coinFunction) coinFunction {
	switch {
	case yes == no, p.Q == 0:
		return yes
	case p.P == 0:
		return no
	case max(c.branches[yes].coin, c.branches[no].coin) >= coin:
		// In a dependency cycle, yes or no may test a coin that must be tested before this one. So build a diagram of
		// this coin alone, and let pick combine the three in the right order.
		alone := c.branch(coin, p, rightAnswer, noAnswer)
		return c.pick(alone, no, no, yes)
	}
	b := coinBranch{coin: coin, p: p, yes: yes, no: no}
	f, known := c.numbers[b]
	if !known {
		f = coinFunction(len(c.branches))
		c.branches = append(c.branches, b)
		c.numbers[b] = f
		x, y := &c.shares[yes], &c.shares[no]
		c.shares = append(c.shares, model.Shares{
			OK:    p.P*x.OK + p.Q*y.OK,
			Wrong: p.P*x.Wrong + p.Q*y.Wrong,
			None:  p.P*x.None + p.Q*y.None,
		})
	}
	return f
}

// pick is a three-way if-then-else on the outcome of f. It returns a function that equals one of the other arguments:
//
//   - none, where f gives no answer;
//   - wrong, where f gives a wrong answer;
//   - ok, where f succeeds.
//
// If the cache has reached maxPicks, pick sets c.full and the result is invalid.
func (c *coinFunctions) pick(f, none, wrong, ok coinFunction) coinFunction {
	switch {
	case f < numOutcomes: // f is a constant, and its value selects the argument
		return [...]coinFunction{none, wrong, ok}[f]
	case none == wrong && wrong == ok:
		return none
	case none == noAnswer && wrong == wrongAnswer && ok == rightAnswer: // each outcome maps to itself
		return f
	}
	args := pickArgs{f, none, wrong, ok}
	if found, known := c.picks[args]; known {
		return found
	}
	if c.full || len(c.picks) >= maxPicks {
		c.full = true
		return noAnswer
	}

	// Split all arguments on the highest coin that any of them tests (Shannon expansion).
	top := f
	for _, g := range args {
		if c.branches[g].coin > c.branches[top].coin {
			top = g
		}
	}
	b := c.branches[top]
	yes, no := args, args // an argument that does not test the coin is the same on both sides
	for i, g := range args {
		if at := &c.branches[g]; at.coin == b.coin {
			yes[i], no[i] = at.yes, at.no
		}
	}
	ifYes := c.pick(yes[0], yes[1], yes[2], yes[3])
	ifNo := c.pick(no[0], no[1], no[2], no[3])
	found := c.branch(b.coin, b.p, ifYes, ifNo)
	c.picks[args] = found
	return found
}

// series returns the function of f and g in series. It gives no answer if either gives none, and otherwise a wrong
// answer if either is wrong.
func (c *coinFunctions) series(f, g coinFunction) coinFunction {
	if f > g { // one order for both, so that the cached results are shared
		f, g = g, f
	}
	if f == rightAnswer { // the common case
		return g
	}
	ifWrong := c.pick(g, noAnswer, wrongAnswer, wrongAnswer) // the result where f gives a wrong answer
	return c.pick(f, noAnswer, ifWrong, g)
}

// function returns the outcome of node n as a function of the coins. The result is unknownFunction if that outcome
// depends on a dependency cycle whose function is not stored. Only model.Structure can evaluate the node then.
func (ev *Evaluator) function(n int32) coinFunction {
	s := &ev.Nodes[n]
	if s.Value.common != mixed { // all requests have the same outcome
		return coinFunction(s.Value.common)
	}
	if s.epoch != ev.coins.epoch { // the stored function is out of date
		if ev.G.cycles[ev.G.Nodes[n].Component] != nil { // the node is in a dependency cycle
			return unknownFunction
		}
		s.function = ev.compose(n)
		s.epoch = ev.coins.epoch
	}
	return s.function
}

// compose builds the outcome of node n as a function of the coins. It combines the functions of the children, and
// returns unknownFunction if one of them is unknown.
//
// A network or a group, such as a pool or quorum, is not composed from its children. It gets coins of its own that
// reproduce its current probabilities. The exception is a standby of whole services, which is composed from its active
// members.
func (ev *Evaluator) compose(n int32) coinFunction {
	c := ev.coins
	node := &ev.G.Nodes[n]
	isGroupOrNetwork := node.hasOwnState || node.kind.IsGroup() || node.kind == model.Connected
	if node.AnswersAsActive {
		return ev.oneOfActive(n)
	}
	if isGroupOrNetwork {
		return c.independent(node, ev.Nodes[n].Value.Shares)
	}
	// Collect the functions of the children. If the node needs all of them, also combine them in series.
	var buffer [16]coinFunction // avoids an allocation for up to 16 children
	children := append(buffer[:0], make([]coinFunction, len(node.Def.Children))...)
	needsAll := node.kind == model.Series || node.kind == model.Service
	all := rightAnswer
	for i, child := range node.Def.Children {
		children[i] = ev.function(int32(child))
		if children[i] == unknownFunction {
			return unknownFunction
		}
		if needsAll {
			all = c.series(all, children[i])
		}
	}
	switch node.kind {
	case model.Series:
		return all
	case model.Service: // a request must get past bad deploys and the capacity limit
		admitted := ev.admitted(n)
		return c.branch(node.coin(0), model.Prob{P: admitted.OK, Q: admitted.None}, all, noAnswer)
	case model.AtLeast:
		return c.atLeast(node.Def.K, children)
	case model.Else: // the fallback gets the unanswered requests that it covers
		primary, fallback := children[0], children[1]
		covered := c.branch(node.coin(0), node.Def.Covers, fallback, noAnswer)
		return c.ifUnanswered(primary, covered)
	case model.Cached: // the origin gets every request that the cache does not serve correctly
		cache, origin := children[0], children[1]
		hit := c.branch(node.coin(0), node.Def.Hit, cache, noAnswer)
		return c.pick(hit, origin, origin, rightAnswer)
	case model.Called: // the call may be lost in transit
		return c.branch(node.coin(0), node.GetsThrough, children[0], noAnswer)
	case model.Tolerant:
		if node.Def.HasTail() { // an answered request fails if the caller has not recovered
			return c.branch(node.coin(0), ev.passesTail(n), children[0], noAnswer)
		}
		// An unanswered request succeeds if the node tolerates it.
		tolerated := c.branch(node.coin(0), ev.toleratedShare(n), rightAnswer, noAnswer)
		return c.ifUnanswered(children[0], tolerated)
	case model.Not: // swaps success and no answer
		return c.pick(children[0], rightAnswer, wrongAnswer, noAnswer)
	case model.Mix:
		return c.mixture(node, children)
	}
	return unknownFunction
}

// oneOfActive returns the function of a standby of services, which divides its requests equally among its active
// members. Coin i decides between the active member i and all later ones.
func (ev *Evaluator) oneOfActive(n int32) (f coinFunction) {
	node := &ev.G.Nodes[n]
	for i, member := range slices.Backward(ev.active[n]) {
		picked := ev.function(int32(node.Def.Children[member]))
		if picked == unknownFunction {
			return unknownFunction
		}
		left := float64(len(ev.active[n]) - i)
		f = ev.coins.branch(node.coin(i), model.Prob{P: 1 / left, Q: (left - 1) / left}, picked, f)
	}
	return f
}

// coin returns the position of n's coin with the given number in the order of all coins. A diagram tests higher
// positions first.
//
// Each node has a block of coinsPerNode positions. The blocks are ordered by rank, which puts a node above its
// dependencies, except in a dependency cycle. Within a block, coin 0 has the highest position.
func (n *node) coin(number int) int64 { return int64(n.rank)*coinsPerNode - int64(number) }

// ifUnanswered returns the function that equals f where f answers, rightly or wrongly, and equals fallback elsewhere.
func (c *coinFunctions) ifUnanswered(f, fallback coinFunction) coinFunction {
	return c.pick(f, fallback, wrongAnswer, rightAnswer)
}

// independent returns a function with the shares s that depends only on two coins of n. Coin 0 decides whether a
// request succeeds. If it does not, coin 1 decides between a wrong answer and no answer.
func (c *coinFunctions) independent(n *node, s model.Shares) coinFunction {
	failing := s.Wrong + s.None
	wrongIfFailing := model.Prob{P: s.Wrong / failing, Q: s.None / failing}
	failed := c.branch(n.coin(1), wrongIfFailing, wrongAnswer, noAnswer)
	return c.branch(n.coin(0), model.Prob{P: s.OK, Q: failing}, rightAnswer, failed)
}

// atLeast returns the function of a node that needs answers from the given number of its children.
func (c *coinFunctions) atLeast(needed int, children []coinFunction) coinFunction {
	// Add one child at a time. enough[k] is the outcome if k answers are needed from the children added so far. With no
	// children, that is success for k = 0, and otherwise noAnswer, the zero value.
	enough := make([]coinFunction, needed+1)
	enough[0] = rightAnswer
	for _, child := range children {
		for k := needed; k >= 0; k-- { // downward, so that enough[k-1] does not include this child yet
			ifUnanswered := enough[k]              // the earlier children must give all k answers
			ifOK := enough[max(k-1, 0)]            // they must give only k-1
			ifWrong := c.series(ifOK, wrongAnswer) // the child counts, but spoils the answer
			enough[k] = c.pick(child, ifUnanswered, ifWrong, ifOK)
		}
	}
	return enough[needed]
}

// mixture returns the function of n, a node that sends a fixed share of its requests to each child. Coin i decides
// between child i and all later children.
func (c *coinFunctions) mixture(n *node, children []coinFunction) coinFunction {
	last := len(children) - 1
	f := children[last]
	rest := n.Def.Shares[last].P // the share of the children after i
	for i := last - 1; i >= 0; i-- {
		share := n.Def.Shares[i].P
		if total := share + rest; total > 0 {
			f = c.branch(n.coin(i), model.Prob{P: share / total, Q: rest / total}, children[i], f)
			rest = total
		}
	}
	return f
}

// valueByCoins returns the value of node n from its function of the coins, and stores that function. If there is no
// such function, or building it exceeds maxPicks, it asks model.Structure instead. It discards all stored functions
// when they have grown too large.
func (ev *Evaluator) valueByCoins(n int32) value {
	if len(ev.coins.picks) > picksKept {
		ev.coins.forget()
	}
	f := ev.compose(n)
	if ev.coins.full {
		ev.coins.forget()
		f = unknownFunction
	}
	if f == unknownFunction {
		return valueOf(ev.evaluateExactly(int(n))[0])
	}
	ev.Nodes[n].function = f
	ev.Nodes[n].epoch = ev.coins.epoch
	return valueOf(ev.coins.shares[f])
}
