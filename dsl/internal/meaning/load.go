package meaning

import (
	"errors"
	"math"

	"nines/dsl/syntax"
)

// A demand is a stream of requests.
type demand struct {
	rate      float64       // in requests per second
	hours     *syntax.Hours // when rate applies; nil means always
	otherwise float64       // the rate outside hours
}

func (d *demand) at(time float64) float64 {
	if d.hours == nil || d.hours.Week.Open(time) {
		return d.rate
	}
	return d.otherwise
}

// A capacity limits the requests per second that a service or a group of components serves.
type capacity struct {
	name  string
	limit func(*State) float64
}

func capacitiesOf(nodes []node) []*capacity {
	var all []*capacity
	for _, n := range nodes {
		var c *capacity
		switch n := n.(type) {
		case *service:
			c = n.capacity
		case *pool:
			c = n.capacity
		case *componentStandby:
			c = n.capacity
		}
		if c != nil {
			all = append(all, c)
		}
	}
	return all
}

// admit lets a try use a capacity, which may be nil. An overloaded capacity rejects the excess at random.
func (t try) admit(c *capacity) outcome {
	if c == nil {
		return succeeded
	}
	isCounted := t.isLoad && t.watched == c
	if isCounted {
		t.arrived++
	}
	if t.happens(c, t.rejects[c]) {
		return rejected
	}
	if isCounted {
		t.admitted++
	}
	return succeeded
}

// A Flow is the traffic of a model in one state.
type Flow struct {
	model   *Model
	state   State
	inUse   []node                // all nodes except those that only idle members of standby groups reach
	rejects map[*capacity]float64 // the share of the arriving requests that each capacity rejects
	givenUp map[node]bool         // caches the results of knownDown
}

// unlimited returns the flow in which no capacity rejects anything.
func (m *Model) unlimited(s State) *Flow {
	return &Flow{model: m, state: s, rejects: map[*capacity]float64{}, givenUp: map[node]bool{}}
}

// nextInUse is like n.next, but leaves out idle members. They send nothing, even if they declare a `demand`.
func (f *Flow) nextInUse(n node) []node {
	if s, ok := n.(*serviceStandby); ok {
		return s.activeMembers(&f.state)
	}
	return n.next()
}

// measure returns the tries per second that arrive at a capacity or node, and that the capacity admits.
func (f *Flow) measure(watched any) (arrived, admitted float64) {
	add := func(d *demand, send func(try) outcome) {
		rate := d.at(f.state.At)
		f.follow(send, watched, func(r *request, _ outcome, probability float64) {
			arrived += rate * probability * float64(r.arrived)
			admitted += rate * probability * float64(r.admitted)
		})
	}
	for _, n := range f.inUse {
		switch n := n.(type) {
		case *service:
			if n.demand != nil {
				add(n.demand, n.handle)
			}
		case *statedLoad:
			add(n.demand, n.dependency.serve)
		}
	}
	return arrived, admitted
}

// excess returns the share of its load that c cannot serve. A request that c rejects has one outcome there, and does
// not load c again in a fallback. So the load is measured while c admits everything.
func (f *Flow) excess(c *capacity) float64 {
	current := f.rejects[c]
	f.rejects[c] = 0
	load, _ := f.measure(c)
	f.rejects[c] = current

	limit := c.limit(&f.state)
	if load <= limit*(1+rounding) {
		return 0
	}
	return 1 - limit/load
}

const (
	rounding       = 1e-12 // a relative difference up to this size comes from floating-point arithmetic
	fullStepRounds = 200   // later rounds take half steps, which damps an oscillation
	mostRounds     = 20000
)

// settle finds the share that each capacity rejects. Loads can depend on each other, and can have several stable
// states. The one that counts is reached by starting with nothing rejected, and recalculating until nothing changes.
func (f *Flow) settle() error {
	capacities := capacitiesOf(f.inUse)
	for round := range mostRounds {
		rejects := map[*capacity]float64{}
		change := 0.0
		for _, c := range capacities {
			rejects[c] = f.excess(c)
			change = max(change, math.Abs(rejects[c]-f.rejects[c]))
			if round >= fullStepRounds {
				rejects[c] = (rejects[c] + f.rejects[c]) / 2
			}
		}
		f.rejects = rejects
		if change <= rounding {
			return nil
		}
	}
	return errors.New("the loads do not settle")
}
