package model

import (
	"errors"
	"fmt"
	"slices"

	"nines/model/dist"
)

// NodeKind is the rule by which a Node answers. For each kind this file defines when a node is valid, what it answers,
// when it is full and which coins it has. Each engine has its own rules in its gates.go; montecarlo/gates_test.go
// checks all three against each other.
type NodeKind uint8

const (
	Leaf      NodeKind = iota // a part
	Series                    // all children
	AtLeast                   // K of the children
	Else                      // children[0], else children[1] for the share Covers
	Mix                       // one child, drawn by Shares
	Not                       // ok and none swapped
	Pool                      // members behind a balancer
	Quorum                    // members of which K must count
	Vote                      // the majority masks wrong members
	BFT                       // byzantine agreement
	Standby                   // one active member, the others wait
	Service                   // series of its children, with soft dependencies and deploys
	Cached                    // children[0], a cache, for the share Hit while it is ok; else children[1]
	Connected                 // all children answer and Over joins them
	Called                    // children[0], unless every try is lost on the way
	Tolerant                  // children[0], ignoring failures that are younger than Tolerates
	Missing                   // declared but not built, because its statement has a mistake; must stay last
)

// IsGroup reports whether a node of the kind is a group of parts.
func (k NodeKind) IsGroup() bool {
	switch k {
	case Pool, Quorum, Vote, BFT, Standby:
		return true
	}
	return false
}

// A Node is one place of the structure. The children of a group (Pool, Quorum, Vote, BFT, Standby) are leaves, except
// that the members of a standby may be stacks: whole structures, of which one is active.
type Node struct {
	Kind     NodeKind
	Name     string // of a group, service or system; "" for a part of an expression
	Title    string
	Children []int
	Part     int      // Leaf
	K        int      // AtLeast, Pool, Quorum, Vote; members that must answer. Standby: those that are active; 0: one
	Covers   Prob     // Else
	Shares   []Prob   // Mix, one a child
	Retry    int      // Pool: further members that are tried
	Elect    dist.Law // Quorum with a leader: how long an election takes; nil without
	Over     *Over    // Quorum, Connected
	Waiting  *Waiting // Standby
	Uses     []int    // Service: soft dependencies
	Deploys  int      // Service: index into System.Deploys, or None
	UpAt     float64  // of what is reported: it counts as up from this share of right answers on; 0: all requests must get one
	Hit      Prob     // Cached
	Call     *Call    // Called
	Loads    []Load   // of groups and services: the requests that reach them; nil: they carry any number
	Capacity float64  // with Loads: requests per second; 0: that of the members of a pool, or the active members of a standby

	// Tolerates is the time in seconds, above 0, for which a Tolerant node hides failures of its child. The node fails
	// only the least share of requests that the child has failed throughout that time; an outage of exactly this length
	// does no harm. A coin decides which requests are spared. Wrong answers pass at once.
	//
	// Shares are computed as if no call were lost, so a lost call is never spared while nothing else fails. The node is
	// full while all its requests get a right answer. It must not lie on a cycle, below a Standby or below what a
	// switch needs. The state at time 0 is taken to have held for ever.
	Tolerates float64

	Pos Pos
}

// Waiting says how a standby group waits and takes over.
type Waiting struct {
	Rate     float64  // speed of the clocks of members that wait: 1 hot, 0 cold
	Detect   dist.Law // from the visible failure of the active member until the group notices it
	Switch   dist.Law // a promotion
	Succeeds Prob
	Else     dist.Law // the manual promotion after a failed one; nil: the other members are tried, then the group waits for the failed member
	By       string   // the Detector that notices, "" for none
	Fenced   bool     // a member that is replaced stops at once, even if it is up
	Needs    []int    // nodes: a switch begins, and goes on, only while they are up
	Returns  bool     // the group switches back to its first member as soon as that is up
}

// validateNode checks the children and fields of a node against its kind.
func (s *System) validateNode(node int) error {
	n := &s.Nodes[node]
	size := len(n.Children)
	if !inRange(len(s.Nodes), n.Children...) || !inRange(len(s.Nodes), n.Uses...) {
		return errors.New("it depends on a node that does not exist")
	}
	if (n.Kind.IsGroup() || n.Kind == Connected) && !s.Stacked(node) {
		if size == 0 || slices.ContainsFunc(n.Children, func(child int) bool { return s.Nodes[child].Kind != Leaf }) {
			return errors.New("a group needs at least one member, and all members must be components")
		}
	}
	if over := n.Over; n.Kind == Connected || over != nil {
		if over == nil || !inRange(len(s.Networks), over.Network) || len(over.At) != size || !inRange(len(s.Networks[over.Network].Nodes), over.At...) {
			return errors.New("it must refer to a network, and to one node of that network for each child")
		}
	}
	if slices.ContainsFunc(n.Loads, func(l Load) bool { return !l.Hours.valid() }) {
		return errors.New("the hours of a load are not valid time ranges within a week")
	}
	switch n.Kind {
	case Leaf:
		if !inRange(len(s.Parts), n.Part) || size > 0 {
			return fmt.Errorf("a leaf must have no children and refer to an existing component (it refers to %d)", n.Part)
		}
	case AtLeast, Pool, Quorum, Vote:
		if n.K < 1 || n.K > size {
			return fmt.Errorf("it requires %d of its %d children, but K must be between 1 and the number of children", n.K, size)
		}
	case Else, Cached:
		if p := map[NodeKind]Prob{Else: n.Covers, Cached: n.Hit}[n.Kind]; size != 2 || !p.valid() {
			return fmt.Errorf("expected two children and a valid probability, got %d children and probability %g", size, p.P)
		}
	case Mix:
		sum := Prob{Q: 1}
		for _, p := range n.Shares {
			sum.P, sum.Q = sum.P+p.P, sum.Q-p.P
		}
		if len(n.Shares) != size || slices.ContainsFunc(n.Shares, func(p Prob) bool { return !p.valid() }) || !(Prob{P: sum.P}).valid() {
			return fmt.Errorf("each of its %d children needs a share, and the shares must add up to 1", size)
		}
	case Not, Called:
		if size != 1 || n.Kind == Called && !n.Call.valid(s) {
			return errors.New("it must have one child, and a call also needs a network, a timeout or an error rate")
		}
	case Tolerant:
		if size != 1 || !(n.Tolerates > 0) {
			return errors.New("it must have one child and tolerate a time above 0")
		}
	case Standby:
		w := n.Waiting
		switch {
		case w == nil || w.Detect == nil || w.Switch == nil || !w.Succeeds.valid() || w.Succeeds.Q > 0 && w.Else == nil && (n.K > 1 || w.By != ""):
			return errors.New("a standby needs Waiting with valid Detect, Switch and Succeeds, and Else if failover can fail")
		case n.K < 0 || n.K > size || !inRange(len(s.Nodes), w.Needs...):
			return errors.New("the number of active members is out of range, or failover depends on a node that does not exist")
		case s.Stacked(node) && (w.Rate < 1 || n.Loads != nil):
			return errors.New("a standby of services must be a hot standby and cannot have its own load")
		}
	case Service:
		if n.Deploys != None && (!inRange(len(s.Deploys), n.Deploys) || s.Deploys[n.Deploys].Service != node) {
			return fmt.Errorf("Deploys is %d, which does not belong to this service (use None for no deploys)", n.Deploys)
		}
	case Series, BFT, Connected:
	default:
		return errors.New("it was declared but never defined")
	}
	return nil
}

// node applies the rule of one node to the values of its children, which of returns.
func (e *Evaluation) node(node int, of func(int) value) value {
	n := &e.st.System.Nodes[node]
	if e.st.System.Timed(node) && e.st.System.Stacked(node) { // it answers what its active members do
		if e.groups[node] == WrongAnswer { // split brain
			return value{Shares: Always(WrongAnswer)}
		}
		var active []int
		for _, m := range e.active[node] {
			active = append(active, n.Children[m])
		}
		if active == nil {
			return value{Shares: Always(NoAnswer)}
		}
		return e.series(node, active, of)
	}
	if e.st.System.Timed(node) {
		return e.group(node)
	}
	switch n.Kind {
	case Leaf:
		return value{Shares: Always(e.effective[n.Part].Outcome())}
	case Series, Service:
		return e.series(node, n.Children, of)
	case AtLeast:
		return e.atLeast(node, of)
	case Standby:
		return e.settledStandby(node, of)
	case Else:
		return e.fallback(node, of)
	case Mix:
		return e.mix(node, of)
	case Cached:
		return e.cached(node, of)
	case Called:
		v := of(n.Children[0])
		through, coins := e.draw(node, e.st.System.Through(n.Call), v.None < 1, v.coins)
		return value{inSeries(v.Shares, Shares{OK: through.P, None: through.Q}), coins}
	case Tolerant:
		return e.tolerated(node, of)
	case Not:
		v := of(n.Children[0])
		v.OK, v.None = v.None, v.OK
		return v
	case Pool, Quorum, Vote, BFT, Connected:
		return e.group(node)
	}
	panic(fmt.Sprintf("model: node kind %d has no rule", n.Kind))
}

// fullOf applies the rule of one node.
func (e *Evaluation) fullOf(node int) bool {
	n := &e.st.System.Nodes[node]
	switch n.Kind {
	case Series, Mix, Cached, Called:
		return e.countFull(n.Children) == len(n.Children)
	case AtLeast:
		return e.countFull(n.Children) >= n.K
	case Else:
		return e.isFull(n.Children[0])
	case Service:
		return (n.Deploys == None || e.live[n.Deploys] == 0) && e.value(node).Up(n.UpAt) &&
			e.countFull(n.Children) == len(n.Children) && e.countFull(n.Uses) == len(n.Uses) && !e.overloaded(node)
	}
	return e.value(node).Up(0) && !e.overloaded(node)
}

// coin returns the distribution of a node's coin, or nil if its kind has none. The value of the coin is the Outcome for
// a group and the child for a mix. Otherwise 1 means: covered by the fallback, a cache hit, a call that gets through, a
// request that a service neither sheds nor fails by a bad deploy, a request that a Tolerant node spares.
func (e *Evaluation) coin(node int) []float64 {
	n := &e.st.System.Nodes[node]
	switch n.Kind {
	case Pool, Quorum, Vote, BFT, Standby, Connected:
		s := e.shares(node)
		return []float64{NoAnswer: s.None, WrongAnswer: s.Wrong, OK: s.OK}
	case Else:
		return []float64{n.Covers.Q, n.Covers.P}
	case Tolerant:
		spared := e.spared(node)
		return []float64{spared.Q, spared.P}
	case Cached:
		return []float64{n.Hit.Q, n.Hit.P}
	case Called:
		through := e.st.System.Through(n.Call)
		return []float64{through.Q, through.P}
	case Mix:
		p := make([]float64, len(n.Shares))
		for i, share := range n.Shares {
			p[i] = share.P
		}
		return p
	case Service:
		kept := e.shares(node)
		return []float64{kept.None, kept.OK}
	}
	return nil
}

// hasCoin reports whether a node leaves something to chance in the state at hand.
func (e *Evaluation) hasCoin(node int) bool {
	return slices.ContainsFunc(e.coin(node), func(p float64) bool { return p > 0 && p < 1 })
}

func (e *Evaluation) series(node int, children []int, of func(int) value) value {
	total := value{Shares: Always(OK)}
	for _, child := range children {
		v := of(child)
		if coin, shared := firstCommon(total.coins, v.coins); shared {
			return e.conditionOn(node, coin)
		}
		total = value{inSeries(total.Shares, v.Shares), union(total.coins, v.coins)}
		if total.None == 1 {
			return value{Shares: total.Shares}
		}
	}
	if e.st.System.Nodes[node].Kind == Service {
		return e.afterDeploysAndShedding(node, total)
	}
	return total
}

// inSeries: none if any is none, else wrong if any is wrong.
func inSeries(a, b Shares) Shares {
	return Shares{
		OK:    a.OK * b.OK,
		Wrong: a.Wrong*(b.OK+b.Wrong) + a.OK*b.Wrong,
		None:  a.None + (a.OK+a.Wrong)*b.None,
	}
}

// afterDeploysAndShedding applies the live bad deploys and the capacity of a service to v.
func (e *Evaluation) afterDeploysAndShedding(node int, v value) value {
	kept := e.shares(node)
	if kept.OK == 1 || v.None == 1 {
		return v
	}
	if drawn, ok := e.drawnCoins[node]; ok {
		kept = Shares{OK: float64(drawn), None: float64(1 - drawn)}
	} else {
		v.coins = union(v.coins, []int{node})
	}
	v.Shares = inSeries(v.Shares, kept)
	return v
}

// atLeast counts the children that answer, up to K, with and without a wrong
// one among them.
func (e *Evaluation) atLeast(node int, of func(int) value) value {
	n := &e.st.System.Nodes[node]
	right, wrong := make([]float64, len(n.Children)+1), make([]float64, len(n.Children)+1)
	right[0] = 1
	var coins []int
	for seen, child := range n.Children {
		v := of(child)
		if coin, shared := firstCommon(coins, v.coins); shared {
			return e.conditionOn(node, coin)
		}
		coins = union(coins, v.coins)
		for i := seen; i >= 0; i-- {
			r, w := right[i], wrong[i]
			right[i+1] += r * v.OK
			wrong[i+1] += r*v.Wrong + w*(v.OK+v.Wrong)
			right[i], wrong[i] = r*v.None, w*v.None
		}
	}
	var total Shares
	for i := range right {
		if i < n.K {
			total.None += right[i] + wrong[i]
		} else {
			total.OK, total.Wrong = total.OK+right[i], total.Wrong+wrong[i]
		}
	}
	return value{total, coins}
}

// draw returns the probability of a node's coin: p, or 0 or 1 if it is drawn already. A coin that is open and matters
// is added to coins.
func (e *Evaluation) draw(node int, p Prob, matters bool, coins []int) (Prob, []int) {
	if drawn, ok := e.drawnCoins[node]; ok {
		return Prob{P: float64(drawn), Q: float64(1 - drawn)}, coins
	}
	if matters && p.P > 0 && p.Q > 0 {
		coins = union(coins, []int{node})
	}
	return p, coins
}

func (e *Evaluation) fallback(node int, of func(int) value) value {
	n := &e.st.System.Nodes[node]
	first := of(n.Children[0])
	if first.None == 0 {
		return first
	}
	second := of(n.Children[1])
	if coin, shared := firstCommon(first.coins, second.coins); shared {
		return e.conditionOn(node, coin)
	}
	covered, coins := e.draw(node, n.Covers, second.None < 1, union(first.coins, second.coins))
	rest := second.scaled(first.None * covered.P)
	return value{Shares{first.OK + rest.OK, first.Wrong + rest.Wrong, rest.None + first.None*covered.Q}, coins}
}

// cached returns what a cache answers for the share of hits, and what stands
// behind it for all other requests.
func (e *Evaluation) cached(node int, of func(int) value) value {
	n := &e.st.System.Nodes[node]
	cache, behind := of(n.Children[0]), of(n.Children[1])
	if coin, shared := firstCommon(cache.coins, behind.coins); shared {
		return e.conditionOn(node, coin)
	}
	hit, coins := e.draw(node, n.Hit, cache.OK > 0 && behind.OK < 1, union(cache.coins, behind.coins))
	rest := behind.scaled(hit.Q + hit.P*(cache.Wrong+cache.None))
	return value{Shares{rest.OK + hit.P*cache.OK, rest.Wrong, rest.None}, coins}
}

func (e *Evaluation) mix(node int, of func(int) value) value {
	n := &e.st.System.Nodes[node]
	if drawn, ok := e.drawnCoins[node]; ok {
		return of(n.Children[drawn])
	}
	total, open := value{}, false
	var first Shares
	for i, child := range n.Children {
		v := of(child)
		if i == 0 {
			first = v.Shares
		}
		_, certain := v.Outcome()
		open = open || !certain || v.Shares != first
		total = value{total.plus(v.scaled(n.Shares[i].P)), union(total.coins, v.coins)}
	}
	if !open {
		return value{Shares: first}
	}
	total.coins = union(total.coins, []int{node})
	return total
}

func (e *Evaluation) group(node int) value {
	shares := e.shares(node)
	if _, certain := shares.Outcome(); certain {
		return value{Shares: shares}
	}
	if drawn, ok := e.drawnCoins[node]; ok {
		return value{Shares: Always(Outcome(drawn))}
	}
	return value{shares, []int{node}}
}

// seen is the condition of a part as its users see it.
func (e *Evaluation) seen(part int) Condition { return e.effective[part] }

// Group returns the shares of the requests that node n, a Pool, Quorum without
// election, Vote, BFT or Connected, answers with when its members are as t
// counts them.
// Only a pool leaves anything to chance.
func (n *Node) Group(t Tally) Shares {
	switch n.Kind {
	case Pool:
		return n.pool(t)
	case Quorum:
		return Always(kOfN(t.Up+t.Wrong, t.Wrong, n.K))
	case Vote:
		return Always(n.vote(t))
	case BFT:
		return Always(byzantineAgreement(t))
	case Connected:
		return Always(kOfN(t.Answering(), 0, len(n.Children)))
	}
	panic("model: not a group")
}

// kOfN is the outcome of k of n members that cannot tell a wrong answer from a right one.
func kOfN(answering, wrong, k int) Outcome {
	switch {
	case answering < k:
		return NoAnswer
	case wrong > 0:
		return WrongAnswer
	}
	return OK
}

func (n *Node) vote(t Tally) Outcome {
	switch {
	case t.Up+t.Stale >= n.K:
		return OK
	case t.Wrong >= n.K:
		return WrongAnswer
	}
	return NoAnswer
}

// MaxFaulty is the number of wrong members that byzantine agreement among n
// masks, floor((n-1)/3) (Lamport, Shostak, Pease 1982).
func MaxFaulty(n int) int { return (n - 1) / 3 }

func byzantineAgreement(t Tally) Outcome {
	n := t.Members()
	f := MaxFaulty(n)
	switch {
	case t.Wrong > f:
		return WrongAnswer
	case t.Up+t.Stale >= n-f:
		return OK
	}
	return NoAnswer
}

// pool deals requests in rotation to the members that answer and to those
// that are lost. A request tries Retry+1 different members at most and takes
// the first answer, so it gets none with the chance that all of them are lost,
// a draw without replacement (hypergeometric).
func (n *Node) pool(t Tally) Shares {
	answering := t.Answering()
	if answering < n.K || answering == 0 {
		return Shares{None: 1}
	}
	none := 1.0
	for i := range n.Retry + 1 {
		if none *= float64(t.Lost-i) / float64(answering+t.Lost-i); none == 0 {
			break
		}
	}
	// Every answering member is equally likely to be the one that is reached.
	some := answerChance(answering, t.Lost, n.Retry)
	right, wrong := float64(t.Up+t.Stale)/float64(answering), float64(t.Wrong)/float64(answering)
	return Shares{OK: some * right, Wrong: some * wrong, None: none}
}

// answerChance is 1 - P(all of retry+1 members drawn are lost) as a sum of
// positive terms: the i-th try is the first that meets one that answers.
func answerChance(answering, lost, retry int) float64 {
	if lost <= retry {
		return 1
	}
	sum, allLost := 0.0, 1.0
	for i := range retry + 1 {
		rest := float64(answering + lost - i)
		sum += allLost * float64(answering) / rest
		allLost *= float64(lost-i) / rest
	}
	return sum
}
