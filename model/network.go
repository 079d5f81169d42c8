package model

import (
	"math"
	"slices"

	"nines/model/dist"
)

// A Network joins parts by links that fail by themselves.
type Network struct {
	Name       string
	Nodes      []int // leaves
	Links      []Link
	Partitions []Cutoff
	Delay      dist.Law // of a message; nil: none
	Loss       Prob     // share of the messages that are lost
	Timing     Timing
	Bound      float64 // of the delay, s; 0: none is known
	Pos        Pos
}

// Timing is what is known of the delays of a network.
type Timing uint8

const (
	Asynchronous Timing = iota // their law alone
	Synchronous                // never above the bound
	Partial                    // never above a bound that is not known to those who send
)

var timingNames = [...]string{"asynchronous", "synchronous", "partial"}

func (t Timing) String() string { return timingNames[t] }

// A Cutoff is a part that takes down all links between a node and the rest.
type Cutoff struct {
	Part int
	Node int // index of Nodes
}

// A Link joins two nodes of a Network while it answers.
type Link struct {
	Leaf     int
	From, To int // indexes of Nodes
}

// Over restricts a node to the children that a network connects: at least K of them must be in one connected component.
type Over struct {
	Network int   // index of System.Networks
	At      []int // the node of the network, an index of its Nodes, that each child is, or is in
}

// Pieces returns the connected component of each node of the network, or None for a node that has failed. works reports
// whether a leaf does.
func (n *Network) Pieces(works func(leaf int) bool) []int {
	u := NewDisjointSets(len(n.Nodes))
	up := make([]bool, len(n.Nodes))
	for i, leaf := range n.Nodes {
		up[i] = works(leaf)
	}
	for _, l := range n.Links {
		if up[l.From] && up[l.To] && works(l.Leaf) {
			u.Join(l.From, l.To)
		}
	}
	pieces := make([]int, len(n.Nodes))
	for i := range pieces {
		if pieces[i] = None; up[i] {
			pieces[i] = u.Find(i)
		}
	}
	return pieces
}

// joined lists, by position, the counting children of n in the connected component that has the most of them; on a tie,
// the first such component.
func (s *System) joined(n *Node, condition func(part int) Condition) []int {
	net := &s.Networks[n.Over.Network]
	pieces := net.Pieces(func(leaf int) bool { return condition(s.Nodes[leaf].Part).Answers() })
	most := None
	members := map[int][]int{}
	for i, child := range n.Children {
		piece := pieces[n.Over.At[i]]
		if piece == None || !n.counts(condition(s.Nodes[child].Part)) {
			continue
		}
		members[piece] = append(members[piece], i)
		if most == None || len(members[piece]) > len(members[most]) {
			most = piece
		}
	}
	return members[most]
}

// counts reports whether a child in that condition counts for a node over a
// network: of a quorum its members with a fresh state, else all that answer.
func (n *Node) counts(c Condition) bool {
	return c.Answers() && (n.Kind != Quorum || c != Stale)
}

// Tally counts the members of a group by their conditions. Over a network, members outside the largest component count
// as down.
func (s *System) Tally(n *Node, condition func(part int) Condition) Tally {
	var t Tally
	if n.Over == nil {
		for _, child := range n.Children {
			t.Add(condition(s.Nodes[child].Part), 1)
		}
		return t
	}
	joined := s.joined(n, condition)
	for _, i := range joined {
		t.Add(condition(s.Nodes[n.Children[i]].Part), 1)
	}
	t.Add(Down, len(n.Children)-len(joined))
	return t
}

// Dependencies lists all nodes that must be evaluated before a node: its children, soft dependencies, caches, network,
// and what its switches need.
func (s *System) Dependencies(node int) []int {
	n := &s.Nodes[node]
	all := n.Children
	if len(n.Uses) > 0 || len(n.Loads) > 0 {
		all = slices.Concat(all, n.Uses, n.Caches())
	}
	if n.Over != nil {
		all = slices.Concat(all, s.Networks[n.Over.Network].Leaves())
	}
	if n.Waiting != nil && n.Waiting.Needs != nil {
		all = slices.Concat(all, n.Waiting.Needs)
	}
	return all
}

// Leaves lists the leaves of the network's nodes and links.
func (n *Network) Leaves() []int {
	all := slices.Clone(n.Nodes)
	for _, l := range n.Links {
		all = append(all, l.Leaf)
	}
	return all
}

// A Detector tells by heartbeats whether something is up: one is sent every
// Heartbeat, and what has not come Timeout after it was sent is missed.
type Detector struct {
	Name      string
	Heartbeat float64 // s
	Timeout   float64 // s
	Network   int     // index of System.Networks
	Quality   Quality
	Pos       Pos
}

// Quality is how fast a detector is, and how often it is wrong about something
// that is up (Chen, Toueg, Aguilera, On the quality of service of failure
// detectors, IEEE Transactions on Computers 51, 2002).
type Quality struct {
	Detection dist.Law // from a failure to its notice
	Rate      float64  // mistakes that begin, per second
	Lasting   float64  // mean duration of one, s; 0 without any
	Wrong     float64  // share of the time with a mistake: 1 - query accuracy
	Error     float64  // of Lasting and Wrong, relative, by quadrature
}

// MostHeartbeats limits the time-out of a detector, in heartbeats.
const MostHeartbeats = 1000

// Bounded returns the longest possible delay of n, or +Inf.
func (n *Network) Bounded() float64 {
	switch {
	case n.Bound > 0:
		return n.Bound
	case n.Delay == nil:
		return 0
	}
	return n.Delay.SurvivalQuantile(0)
}

// Judge computes the quality of a detector over n. Over a synchronous network the time-out is at least the bound, and
// there are no mistakes. Over a partially synchronous one the time-out doubles after each mistake until it reaches the
// bound, so there are none in the long run. Otherwise the detector is NFD-S of Chen, Toueg and Aguilera, with
// independent losses and delays.
func (d *Detector) Judge(n *Network) Quality {
	wait := d.Timeout
	if bound := n.Bounded(); n.Timing == Partial && wait < bound && !math.IsInf(bound, 1) {
		wait = math.Ldexp(wait, int(math.Ceil(math.Log2(bound/wait)-1e-12)))
	}
	q := Quality{Detection: dist.Uniform{Low: wait, High: wait + d.Heartbeat}}
	if n.Timing == Asynchronous {
		heartbeats{d.Heartbeat, d.Timeout, n}.mistakes(&q)
	}
	return q
}

// heartbeats are sent every eta seconds, and count as missed delta after they were sent.
type heartbeats struct {
	eta, delta float64
	*Network
}

// Heard returns the probability that a heartbeat arrives before the next one is missed. If it is 0, everything is
// always suspected.
func (d *Detector) Heard(n *Network) float64 {
	if n.Delay == nil {
		return n.Loss.Q
	}
	return n.Loss.Q * n.Delay.CDF(math.Nextafter(d.Timeout+d.Heartbeat, 0))
}

// mistakes fills in the rate and duration of false suspicions. With
//
//	p(j, x) = loss + (1 - loss) P(delay > delta + x - j eta)
//	u(x) = p(0, x) p(1, x) ... p(k, x)    k = ceil(delta / eta)
//
// u(x) is the probability that, x after a heartbeat was missed, neither it nor a later one has arrived. A mistake
// begins at a heartbeat with probability p(S) = Heard u(0). So mistakes begin at the rate p(S) / eta, and last the
// integral of u over one period divided by p(S).
func (h heartbeats) mistakes(q *Quality) {
	d := Detector{Heartbeat: h.eta, Timeout: h.delta}
	log, heard := h.logU(0), d.Heard(h.Network)
	if math.IsInf(log, -1) || heard == 0 {
		return
	}
	relative := func(x float64) float64 { return math.Exp(h.logU(x) - log) }
	sum, err := dist.Integrate(relative, 0, h.eta, h.breaks())
	const leastRate = 1e-300 // per second; lower rates count as 0
	if q.Rate = heard * math.Exp(log) / h.eta; q.Rate < leastRate {
		q.Rate = 0
		return
	}
	q.Lasting, q.Wrong, q.Error = sum/heard, math.Exp(log)*sum/h.eta, err/sum
}

// logU is the logarithm of u(x).
func (h heartbeats) logU(x float64) float64 {
	sum := 0.0
	for j := range int(math.Ceil(h.delta/h.eta)) + 1 {
		sum += h.logNotArrived(h.delta + x - float64(j)*h.eta)
	}
	return sum
}

// logNotArrived is the logarithm of the chance that a heartbeat has not come t
// after it was sent.
func (h heartbeats) logNotArrived(t float64) float64 {
	switch {
	case t < 0:
		return 0
	case h.Delay == nil:
		return math.Log(h.Loss.P)
	case h.Loss.P == 0:
		return h.Delay.LogSurvival(t)
	}
	if late := h.Delay.Survival(t); late < 0.5 {
		return math.Log(h.Loss.P + h.Loss.Q*late)
	}
	return math.Log1p(-h.Loss.Q * h.Delay.CDF(t))
}

// breaks returns the break points for integrating u over one period.
func (h heartbeats) breaks() []float64 {
	ends := []float64{0}
	if h.Delay != nil {
		ends = append(ends, dist.Breaks(h.Delay)...)
	}
	var all []float64
	for _, end := range ends {
		if x := end - h.delta + h.eta*max(0, math.Ceil((h.delta-end)/h.eta)); x > 0 && x < h.eta {
			all = append(all, x)
		}
	}
	return all
}

// A suspicion describes how a standby wrongly takes its active member for dead. The mistakes of several detectors add
// up.
type suspicion struct {
	every   dist.Law // between mistakes, while it is active; nil: never
	lasting dist.Law // of the split brain, until the old member steps down
}

// newSuspicions returns the suspicion of each member of a standby, from the group's detector and those of the member's
// failure modes, each counted once. Mistakes are taken to be a Poisson stream. The split brain after one is
// exponential, with the mean of Quality.Lasting plus a switch.
func (c *Coupled) newSuspicions(n *Node) []suspicion {
	list := make([]suspicion, len(n.Children))
	for m, child := range n.Children {
		names := []string{n.Waiting.By}
		if part := c.System.Nodes[child].Part; c.System.Nodes[child].Kind == Leaf {
			for _, mode := range c.System.Parts[part].Modes {
				names = append(names, mode.By)
			}
		}
		list[m] = c.System.suspicion(names, n.Waiting.Switch.Mean())
	}
	return list
}

func (s *System) suspicion(names []string, change float64) suspicion {
	rate, lasting := 0.0, 0.0
	for _, d := range s.Detectors {
		if slices.Contains(names, d.Name) {
			rate += d.Quality.Rate
			lasting += d.Quality.Rate * d.Quality.Lasting
		}
	}
	if rate == 0 {
		return suspicion{}
	}
	return suspicion{dist.Exponential{MeanTime: 1 / rate}, dist.Exponential{MeanTime: lasting/rate + change}}
}

// suspicionOf returns the law of the time until the active member of slot p is wrongly suspected. It is nil if the
// member does not answer, or no other could replace it.
func (c *Coupled) suspicionOf(s Joint, p int) dist.Law {
	active := c.slotState(s, p)[memberWord]
	every := c.suspicions[c.slots[p].group][active].every
	if every == nil || !c.condition(s, p, active).Answers() || !c.canSwitch(s, p) {
		return nil
	}
	for m := range c.members[c.slots[p].group] {
		if m != int(active) && c.eligible(s, p, uint16(m)) {
			return every
		}
	}
	return nil
}

// suspectActive replaces the active member of a slot although it is up. If it is fenced it stops; otherwise it goes on
// beside the next one.
func (c *Coupled) suspectActive(s Joint, p int) {
	w := c.slotState(s, p)
	active := w[memberWord]
	if c.promote(s, p); !c.slotNode(p).Waiting.Fenced {
		w[phaseWord], w[memberWord], w[formerWord] = splitBrain, active, 0
	}
}

// Doubled reports whether two members of group g are active and answer where one should.
func (c *Coupled) Doubled(s Joint, g int) bool {
	return c.slotNode(c.slotsOf[g][0]).Kind == Standby && slices.ContainsFunc(c.slotsOf[g], func(p int) bool {
		w := c.slotState(s, p)
		return w[phaseWord] == splitBrain && c.condition(s, p, w[memberWord]).Answers() && c.condition(s, p, w[candidateWord]).Answers()
	})
}

// Agreement is WrongAnswer while two members of group g are active where one should be, else OK.
func (c *Coupled) Agreement(s Joint, g int) Outcome {
	if c.Doubled(s, g) {
		return WrongAnswer
	}
	return OK
}

// Mistaken reports whether a clock that runs in s is the false suspicion of an active member.
func (c *Coupled) Mistaken(s Joint, clock int) bool {
	p := clock - c.slotClockNumber(0)
	return p >= 0 && p < len(c.slots) && c.slotNode(p).Kind == Standby && c.slotState(s, p)[phaseWord] == running
}

// Mistakes bounds, over all members of group g, the rate of false suspicions and the mean duration of the split brain
// after one. The duration is 0 with fencing.
func (c *Coupled) Mistakes(g int) (rate, lasting float64) {
	for _, d := range c.suspicions[g] {
		if d.every == nil {
			continue
		}
		rate = max(rate, float64(len(c.slotsOf[g]))/d.every.Mean())
		if !c.slotNode(c.slotsOf[g][0]).Waiting.Fenced {
			lasting = max(lasting, d.lasting.Mean())
		}
	}
	return rate, lasting
}

// Doubted returns the laws of the false suspicions of part i, a local index: for each of its standbys the time between
// two and their duration, both nil if there are none.
func (c *Coupled) Doubted(i int) []dist.Law {
	var laws []dist.Law
	for _, r := range c.Ties[i].Roles {
		if c.suspicions[r.Group] != nil {
			d := c.suspicions[r.Group][r.Member]
			laws = append(laws, d.every, d.lasting)
		}
	}
	return laws
}
