package model

import (
	"math"
	"reflect"
	"slices"
	"strings"

	"nines/model/dist"
)

// A Call is a request from a service whose messages may get lost, or whose answer may be an error or come too late.
type Call struct {
	Network int     // index of System.Networks, or None where none is named
	Retry   int     // further tries
	Timeout float64 // of each try, s; 0: it waits for any time
	Late    Prob    // with a Timeout, the share of the answers that come after it
	Errors  Prob    // the share of tries that independently get an error; zero: none
}

// arrivalChance is the probability that a message of a call arrives.
func (s *System) arrivalChance(c *Call) Prob {
	if c.Network == None {
		return Prob{P: 1}
	}
	loss := s.Networks[c.Network].Loss
	return Prob{P: loss.Q, Q: loss.P}
}

// Lost returns the probability that one try of a call fails: the request or the answer is lost, which has the
// probability 1 - (1-loss)^2, or the answer is an error or comes too late. late is the share of these failures that are
// time-outs.
func (s *System) Lost(c *Call) (lost Prob, late float64) {
	message := s.arrivalChance(c)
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

// valid reports whether c has a way to fail, and valid probabilities for it.
func (c *Call) valid(s *System) bool {
	return c != nil && (inRange(len(s.Networks), c.Network) || c.Network == None && (c.Timeout > 0 || c.Errors.P > 0)) && (c.Errors.P == 0 || c.Errors.valid()) && (c.Timeout == 0 || c.Late.valid())
}

// A TryLoss is one reason why tries of a call fail, with its share of the failed tries.
type TryLoss struct {
	Event
	Share float64
}

// TryLosses lists why the tries of a call fail: lost messages, errors, and time-outs.
func (s *System) TryLosses(node int) []TryLoss {
	n := &s.Nodes[node]
	lost, late := s.Lost(n.Call)
	asked := &s.Nodes[n.Children[0]]
	pos, errors := asked.Pos, 0.0
	if asked.Kind == Leaf {
		pos = s.Parts[asked.Part].Pos
	}
	if message := s.arrivalChance(n.Call); n.Call.Errors.P > 0 {
		errors = message.P * message.P * n.Call.Errors.P / lost.P
	}
	var all []TryLoss
	if n.Call.Network != None && late < 1 && (errors == 0 || s.arrivalChance(n.Call).Q > 0) {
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

// AnswersIn returns the law of a node's response time, or nil if it is unknown. A pool or standby has one if all its
// members have the same.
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

// RoundTrip lists the known times that add up to one try of a call: the response time and the network delay in both
// directions.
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

// Through returns the probability that at least one of the independent tries of a call succeeds.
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

// tries returns the expected number of tries of a call while the callee answers.
func (s *System) tries(c *Call) float64 {
	lost, _ := s.Lost(c)
	if lost.Q == 0 {
		return float64(c.Retry + 1)
	}
	return s.Through(c).P / lost.Q
}

// Arrivals returns the expected number of tries that reach the callee while it answers.
func (s *System) Arrivals(c *Call) float64 {
	return s.tries(c) * s.arrivalChance(c).P
}

// A Chain is a call together with the chain of earlier calls whose retries amplify it most.
type Chain struct {
	Call     int     // node
	Service  int     // node of the caller
	Before   int     // the chain that leads to the caller, an index of the same list; None without
	Expected float64 // tries of the call for one request to the first service of the chain, while all answer
	Most     int     // the same while the callee gives no answer: the product of 1 + retries
	Retrying int     // calls of the chain with retries
}

// Chains returns, for each call in the order of the nodes, the chain that amplifies it most. Chains start anew inside a
// dependency cycle.
func (s *System) Chains() []Chain {
	if !slices.ContainsFunc(s.Nodes, func(n Node) bool { return n.Kind == Called }) {
		return nil
	}
	c := callChains{s, NewStructure(s), make([]Chain, len(s.Nodes))}
	for node := range s.Nodes {
		c.worst[node] = Chain{Call: None, Service: None, Before: None, Expected: 1, Most: 1}
	}
	for node := range s.Nodes {
		for _, child := range s.Nodes[node].Children {
			if s.Nodes[child].Kind == Called {
				c.worst[child].Service = node
			}
		}
	}
	for k := len(c.st.Components) - 1; k >= 0; k-- {
		for _, node := range c.st.Components[k] {
			c.propagate(node)
		}
	}
	return c.list()
}

// callChains holds, for each node, the chain of calls that amplifies the requests to it most.
type callChains struct {
	*System
	st    *Structure
	worst []Chain
}

// propagate extends the chain of a node to its dependencies.
func (c *callChains) propagate(node int) {
	n := &c.Nodes[node]
	on := c.worst[node]
	switch n.Kind {
	case Service:
		on.Service = node
	case Called:
		on.Before, on.Call = on.Call, node
		on.Expected *= c.tries(n.Call)
		on.Most = saturatingProduct(on.Most, n.Call.Retry+1)
		if n.Call.Retry > 0 {
			on.Retrying++
		}
		c.worst[node] = on
		on.Expected *= c.arrivalChance(n.Call).P
	}
	for _, child := range c.Dependencies(node) {
		first := c.worst[child].Service == None || c.Nodes[child].Kind == Called
		if c.st.Component[child] != c.st.Component[node] && (first || on.Most > c.worst[child].Most) {
			c.worst[child] = on
		}
	}
}

// list collects the chains of all calls, with Before turned into an index of the list.
func (c *callChains) list() []Chain {
	var list []Chain
	at := map[int]int{None: None}
	for node := range c.Nodes {
		if c.Nodes[node].Kind == Called && c.worst[node].Call == node {
			at[node] = len(list)
			list = append(list, c.worst[node])
		}
	}
	for i := range list {
		list[i].Before = at[list[i].Before]
	}
	return list
}

// saturatingProduct returns a times b, or the largest int if that overflows.
func saturatingProduct(a, b int) int {
	if a > math.MaxInt/b {
		return math.MaxInt
	}
	return a * b
}

// Route names the services along chain i of a list, and the final callee.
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
