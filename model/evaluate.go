package model

import (
	"errors"
	"maps"
	"slices"
)

// ErrUnsettled reports that the outcomes on a dependency cycle reach no fixed point.
var ErrUnsettled = errors.New("a dependency cycle has no stable state")

// A Snapshot is the state of a whole system at one moment.
type Snapshot struct {
	Conditions []Condition // by part: its own condition, without that of its domains
	Live       []int       // bad deploys live, for each of System.Deploys
	Groups     []Outcome   // of the nodes that have a state of their own (System.Timed), by node; may be nil without any
	Active     [][]int     // by node of a standby over stacks: its active members; Groups then holds its Coupled.Agreement. Also where Node.CapacityVaries.

	// Lasted holds, by Tolerant node, the least share of requests that its child has failed throughout the tolerated
	// time, not counting lost calls. For a node that is not in the map, every failure has outlasted the tolerance.
	Lasted map[int]float64
}

// An Evaluation is what the nodes of a system answer in one state. It works
// out what is asked of it and remembers it.
//
// Shares of nodes with no coin in common are combined as independent. Where
// two branches meet the same coin, its values are taken in turn (conditioning),
// so the answer is exact for any sharing; the cost doubles with each coin that
// is shared and open in the state at hand.
type Evaluation struct {
	st         *Structure
	live       []int
	groups     []Outcome
	active     [][]int
	lasted     map[int]float64 // set in the base evaluation only
	effective  []Condition
	drawnCoins map[int]int // coins already drawn: node -> value
	base       *Evaluation // the evaluation of the same state with no coin drawn
	lossless   *Evaluation // the evaluation of the same state with no call lost; nil until it is needed
	values     map[int]value
	full       map[int]bool
	err        error
}

// A value is the distribution of a node's outcome, with the sorted nodes of the coins that it depends on.
type value struct {
	Shares
	coins []int
}

// Evaluate returns the evaluation of the structure in state s.
func (st *Structure) Evaluate(s Snapshot) *Evaluation {
	e := &Evaluation{
		st: st, live: s.Live, groups: s.Groups, active: s.Active, lasted: s.Lasted, effective: st.System.Effective(s.Conditions, nil), values: map[int]value{}, full: map[int]bool{},
	}
	e.base = e
	return e
}

// Shares of the requests to a node that get ok, wrong and none.
func (e *Evaluation) Shares(node int) (Shares, error) {
	v := e.value(node)
	return v.Shares, e.err
}

// Up reports whether target t counts as up. Messages lost at random never count
// against it.
func (e *Evaluation) Up(t Target) (bool, error) {
	d := e.allDelivered()
	return d.value(t.Node).Up(t.UpAt), d.err
}

// allDelivered evaluates the same state as if no call were lost on its way.
func (e *Evaluation) allDelivered() *Evaluation {
	if e.lossless != nil {
		return e.lossless
	}
	e.lossless = e
	for node := range e.st.System.Nodes {
		switch {
		case e.st.System.Nodes[node].Kind != Called || !e.hasCoin(node):
		case e.lossless == e:
			e.lossless = e.withCoin(node, 1)
			e.lossless.full = map[int]bool{}
		default:
			e.lossless.drawnCoins[node] = 1
		}
	}
	return e.lossless
}

// withCoin returns a fresh evaluation of the same state with one more coin drawn.
func (e *Evaluation) withCoin(coin, drawn int) *Evaluation {
	g := &Evaluation{
		st: e.st, live: e.live, groups: e.groups, active: e.active, effective: e.effective, drawnCoins: map[int]int{coin: drawn}, base: e.base, values: map[int]value{},
	}
	maps.Copy(g.drawnCoins, e.drawnCoins)
	return g
}

// conditionOn evaluates a node by the law of total probability over the values of a coin.
func (e *Evaluation) conditionOn(node, coin int) value {
	var total Shares
	coins := []int{coin}
	for drawn, p := range e.coin(coin) {
		if p == 0 {
			continue
		}
		g := e.withCoin(coin, drawn)
		v := g.value(node)
		total = total.plus(v.scaled(p))
		coins = union(coins, v.coins)
		e.err = errors.Join(e.err, g.err)
	}
	return value{total, coins}
}

func (e *Evaluation) value(node int) value {
	if v, ok := e.values[node]; ok {
		return v
	}
	var v value
	if c := e.st.Component[node]; e.st.Cyclic(c) {
		v = e.cycle(c, node)
	} else {
		v = e.node(node, e.value)
	}
	e.values[node] = v
	return v
}

// union merges two sorted sets.
func union(a, b []int) []int {
	if len(b) == 0 {
		return a
	}
	all := slices.Concat(a, b)
	slices.Sort(all)
	return slices.Compact(all)
}

// firstCommon finds an element of both sorted sets.
func firstCommon(a, b []int) (int, bool) {
	for _, x := range a {
		if _, shared := slices.BinarySearch(b, x); shared {
			return x, true
		}
	}
	return 0, false
}

// Outcome is what a request gets.
type Outcome uint8

const (
	NoAnswer Outcome = iota
	WrongAnswer
	OK
)

var outcomeNames = [...]string{"none", "wrong", "ok"}

func (o Outcome) String() string { return outcomeNames[o] }

// Shares is the distribution of the outcome of a random request; the three
// add up to 1. Each is computed as a sum of positive terms.
type Shares struct {
	OK, Wrong, None float64
}

// Always gives all requests the same outcome.
func Always(o Outcome) Shares {
	switch o {
	case OK:
		return Shares{OK: 1}
	case WrongAnswer:
		return Shares{Wrong: 1}
	}
	return Shares{None: 1}
}

// Outcome returns the outcome that all requests get, and false if they do not all get the same.
func (s Shares) Outcome() (Outcome, bool) {
	switch {
	case s.OK == 1:
		return OK, true
	case s.Wrong == 1:
		return WrongAnswer, true
	case s.None == 1:
		return NoAnswer, true
	}
	return NoAnswer, false
}

// UpTolerance is allowed when a share of requests is held against `up at`.
const UpTolerance = 1e-12

// Up reports whether a target with these shares counts as up: at least the share upAt of the answers is right. If upAt
// is 0, all must be.
func (s Shares) Up(upAt float64) bool {
	if upAt == 0 || upAt == 1 {
		return s.Wrong == 0 && s.None == 0
	}
	return s.OK > 0 && s.OK >= upAt-UpTolerance
}

func (s Shares) scaled(by float64) Shares {
	return Shares{s.OK * by, s.Wrong * by, s.None * by}
}

func (s Shares) plus(t Shares) Shares {
	return Shares{s.OK + t.OK, s.Wrong + t.Wrong, s.None + t.None}
}

// Tally counts the members of a group by their condition.
type Tally struct {
	Up, Stale, Wrong, Lost, Down int
}

// Add counts n more members in condition c; n may be negative.
func (t *Tally) Add(c Condition, n int) {
	switch c {
	case Up:
		t.Up += n
	case Stale:
		t.Stale += n
	case Wrong:
		t.Wrong += n
	case Lost:
		t.Lost += n
	default:
		t.Down += n
	}
}

// Answering is the number of members that answer, right or wrong.
func (t Tally) Answering() int { return t.Up + t.Stale + t.Wrong }

// Members is the number of all members.
func (t Tally) Members() int { return t.Answering() + t.Lost + t.Down }
