package model

import (
	"math"
	"reflect"
	"slices"
	"strings"

	"nines/model/dist"
)

// A Call is what a service asks for by messages that may get lost, or whose
// answer may come too late.
type Call struct {
	Network int     // index of System.Networks, or None where none is named
	Retry   int     // further tries
	Timeout float64 // of each try, s; 0: it waits for any time
	Late    Prob    // with a Timeout, the share of the answers that come after it
	Errors  Prob    // the share of the tries that get an error from what is asked, each by itself; zero: none
}

// arrives is the probability that a message of a call arrives.
func (s *System) arrives(c *Call) Prob {
	if c.Network == None {
		return Prob{P: 1}
	}
	loss := s.Networks[c.Network].Loss
	return Prob{P: loss.Q, Q: loss.P}
}

// Lost is the probability that one try of a call is lost: its request or the
// answer, 1 - (1-loss)^2, or that the answer is an error or comes too late. late is the share
// of the lost ones with an answer that does.
func (s *System) Lost(c *Call) (lost Prob, late float64) {
	message := s.arrives(c)
	lost = Prob{P: message.Q * (1 + message.P), Q: message.P * message.P}
	if c.Errors.P > 0 {
		lost = lost.Not().And(c.Errors.Not()).Not()
	}
	if c.Timeout > 0 && c.Late.P > 0 {
		after := lost.Q * c.Late.P
		lost = Prob{P: lost.P + after, Q: lost.Q * c.Late.Q}
		late = after / lost.P
	}
	return lost, late
}

// valid says whether c is lost in a way that is known.
func (c *Call) valid(s *System) bool {
	return c != nil && (indexes(len(s.Networks), c.Network) || c.Network == None && (c.Timeout > 0 || c.Errors.P > 0)) && (c.Errors.P == 0 || c.Errors.valid()) && (c.Timeout == 0 || c.Late.valid())
}

// A TryLoss is what loses tries of a call, and the share of the lost ones that
// it has.
type TryLoss struct {
	Event
	Share float64
}

// TryLosses tells what loses the tries of a call: the messages of its network,
// errors, and the answers that come too late.
func (s *System) TryLosses(node int) []TryLoss {
	n := &s.Nodes[node]
	lost, late := s.Lost(n.Call)
	asked := &s.Nodes[n.Children[0]]
	pos, errors := asked.Pos, 0.0
	if asked.Kind == Leaf {
		pos = s.Parts[asked.Part].Pos
	}
	if message := s.arrives(n.Call); n.Call.Errors.P > 0 {
		errors = message.P * message.P * n.Call.Errors.P / lost.P
	}
	var all []TryLoss
	if n.Call.Network != None && late < 1 && (errors == 0 || s.arrives(n.Call).Q > 0) {
		net := &s.Networks[n.Call.Network]
		all = append(all, TryLoss{Event{Name: net.Name, Cause: "messages", Pos: net.Pos}, max(0, 1-late-errors)})
	}
	if errors > 0 {
		all = append(all, TryLoss{Event{Name: s.NameOf(n.Children[0]), Cause: "errors", Pos: pos}, errors})
	}
	if late > 0 {
		all = append(all, TryLoss{Event{Name: s.NameOf(n.Children[0]), Cause: "timeout", Pos: pos}, late})
	}
	return all
}

// AnswersIn is the law of the time that a node takes to answer, nil where
// nothing says it: that of a part or service, and of a pool or standby the one
// that all its members have, since one of them answers.
func (s *System) AnswersIn(node int) dist.Law {
	switch n := &s.Nodes[node]; n.Kind {
	case Leaf:
		return s.Answers[s.Parts[n.Part].Template]
	case Pool, Standby:
		law := s.AnswersIn(n.Children[0])
		if n.Kind == Standby && n.K > 1 || slices.ContainsFunc(n.Children, func(child int) bool { return !reflect.DeepEqual(s.AnswersIn(child), law) }) {
			return nil
		}
		return law
	default:
		return s.Answers[n.Name]
	}
}

// RoundTrip lists what a try of a call takes in turn: the delay of the request,
// the answer of what it asks, and the delay of that; without what nothing is
// known of.
func (s *System) RoundTrip(node int) []dist.Law {
	n := &s.Nodes[node]
	var laws []dist.Law
	if law := s.AnswersIn(n.Children[0]); law != nil {
		laws = append(laws, law)
	}
	if n.Call.Network != None && s.Networks[n.Call.Network].Delay != nil {
		delay := s.Networks[n.Call.Network].Delay
		laws = append(laws, delay, delay)
	}
	return laws
}

// Through is the probability that at least one try is not lost, each lost by
// itself.
func (s *System) Through(c *Call) Prob {
	lost, _ := s.Lost(c)
	tries := float64(c.Retry + 1)
	if lost.P == 0 {
		return Prob{P: 1}
	}
	log := math.Log(lost.P)
	if lost.P > 0.5 {
		log = math.Log1p(-lost.Q)
	}
	return Prob{P: -math.Expm1(tries * log), Q: math.Exp(tries * log)}
}

// tries is the expected number of tries of a call, while what it asks answers.
func (s *System) tries(c *Call) float64 {
	lost, _ := s.Lost(c)
	if lost.Q == 0 {
		return float64(c.Retry + 1)
	}
	return s.Through(c).P / lost.Q
}

// Arrivals is the expected number of tries that reach what is called, while it
// answers.
func (s *System) Arrivals(c *Call) float64 {
	return s.tries(c) * s.arrives(c).P
}

// A Chain is a call with the calls before it that make the most of it.
type Chain struct {
	Call     int     // node
	Service  int     // node of the caller
	Before   int     // the chain that leads to the caller, an index of the same list; None without
	Expected float64 // tries of the call for one request to the first service of the chain, while all answer
	Most     int     // the same while what is called gives no answer: the product of 1 + retries
	Retrying int     // calls of the chain with retries
}

// Chains gives for each call of s, in the order of the system, the chain that
// multiplies it most. Within a dependency cycle they begin anew.
func (s *System) Chains() []Chain {
	if !slices.ContainsFunc(s.Nodes, func(n Node) bool { return n.Kind == Called }) {
		return nil
	}
	c := chains{s, NewStructure(s), make([]Chain, len(s.Nodes))}
	for node := range s.Nodes {
		c.into[node] = Chain{Call: None, Service: None, Before: None, Expected: 1, Most: 1}
	}
	for node := range s.Nodes {
		for _, child := range s.Nodes[node].Children {
			if s.Nodes[child].Kind == Called {
				c.into[child].Service = node
			}
		}
	}
	for k := len(c.st.Components) - 1; k >= 0; k-- {
		for _, node := range c.st.Components[k] {
			c.pass(node)
		}
	}
	return c.list()
}

// chains says of each node which call multiplies the requests to it most, and
// which service makes them.
type chains struct {
	*System
	st   *Structure
	into []Chain
}

// pass brings the requests to a node on to what it needs.
func (c *chains) pass(node int) {
	n := &c.Nodes[node]
	on := c.into[node]
	switch n.Kind {
	case Service:
		on.Service = node
	case Called:
		on.Before, on.Call = on.Call, node
		on.Expected *= c.tries(n.Call)
		on.Most = times(on.Most, n.Call.Retry+1)
		if n.Call.Retry > 0 {
			on.Retrying++
		}
		c.into[node] = on
		on.Expected *= c.arrives(n.Call).P
	}
	for _, child := range c.Dependencies(node) {
		first := c.into[child].Service == None || c.Nodes[child].Kind == Called
		if c.st.Component[child] != c.st.Component[node] && (first || on.Most > c.into[child].Most) {
			c.into[child] = on
		}
	}
}

// list gathers the calls.
func (c *chains) list() []Chain {
	var list []Chain
	at := map[int]int{None: None}
	for node := range c.Nodes {
		if c.Nodes[node].Kind == Called && c.into[node].Call == node {
			at[node] = len(list)
			list = append(list, c.into[node])
		}
	}
	for i := range list {
		list[i].Before = at[list[i].Before]
	}
	return list
}

// times is a product, as large as a number can be at most.
func times(a, b int) int {
	if a > math.MaxInt/b {
		return math.MaxInt
	}
	return a * b
}

// Route names the services of chain i of a list and what is called last.
func (s *System) Route(list []Chain, i int) string {
	const most = 12
	names := []string{s.NameOf(s.Nodes[list[i].Call].Children[0])}
	for ; i != None && len(names) <= most; i = list[i].Before {
		caller, errors := list[i].Service, s.Nodes[list[i].Call].Call.Errors.P > 0
		if caller != None && !(errors && s.NameOf(caller) == names[len(names)-1]) { // nobody calls a service for its own errors
			names = append(names, s.NameOf(caller))
		}
	}
	if i != None {
		names = append(names, "...")
	}
	slices.Reverse(names)
	return strings.Join(names, " -> ")
}

// NameOf names a node: by its own name, that of its part, or those of what it
// is made of.
func (s *System) NameOf(node int) string {
	n := &s.Nodes[node]
	switch {
	case n.Name != "":
		return n.Name
	case n.Kind == Leaf:
		return s.Parts[n.Part].Name
	case len(n.Children) == 1:
		return s.NameOf(n.Children[0])
	}
	const most = 4
	var names []string
	for _, child := range n.Children[:min(most, len(n.Children))] {
		names = append(names, s.NameOf(child))
	}
	if len(n.Children) > most {
		names = append(names, "...")
	}
	return "(" + strings.Join(names, ", ") + ")"
}
