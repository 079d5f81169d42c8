package model

// This file implements `recovers in`. A caller with that option keeps failing for a fixed time after its dependency is
// back, for example while it clears a backlog. That time is called a recovery tail.

// RecoveryCause is the Cause of the downtime in a recovery tail.
const RecoveryCause = "recovery"

// HasTail reports whether n has a recovery tail: it keeps failing requests for a while after its child has recovered.
// Such a node is of the kind Tolerant. Its child is the dependency, and n.Recovers is the tail's length in seconds.
func (n *Node) HasTail() bool { return n.Kind == Tolerant && n.Recovers > 0 }

// RecoveryEvent returns the Event that is blamed for downtime during the recovery tail of node. It has the name and the
// source position of the dependency, so all callers of one dependency share the same event.
func (s *System) RecoveryEvent(node int) Event {
	n := &s.Nodes[node]
	for n.Name == "" && len(n.Children) == 1 { // look through unnamed wrappers, such as calls
		n = &s.Nodes[n.Children[0]]
	}
	event := Event{Name: s.NameOf(node), Cause: RecoveryCause, Pos: n.Pos}
	if n.Kind == Leaf {
		event.Pos = s.Parts[n.Part].Pos
	}
	return event
}

// PassesTail returns the probability that a request succeeds during a recovery tail, given that the dependency answers
// it. now is the share of requests that the dependency fails at present. held is the peak of that share within the
// recovery time. Until the recovery time has passed, the caller keeps failing as many requests as it did at the peak.
//
// For example, if held is 60% and now is 20%, the dependency answers 80% of the requests, but only 40% may succeed. The
// result is then 50%.
func PassesTail(held, now float64) Prob {
	if held <= now {
		return Prob{P: 1}
	}
	return Prob{P: (1 - held) / (1 - now), Q: (held - now) / (1 - now)}
}

// passesTail returns PassesTail for a node with a recovery tail, in the state of e. Calls that are lost at random do
// not count as failures of the dependency.
func (e *Evaluation) passesTail(node int) Prob {
	held := e.base.lasted[node] // the largest share that the dependency has failed recently
	if held == 0 {
		return Prob{P: 1}
	}
	dependency := e.structure.System.Nodes[node].Children[0]
	now := e.base.withoutCallFailures().nodeValue(dependency).None // the share that gets no answer at present
	return PassesTail(held, now)
}

// recoveryTailValue returns the outcome distribution of a recovery tail. It is the distribution of the child, except
// that some answered requests fail because the child has failed recently.
func (e *Evaluation) recoveryTailValue(node int, valueOf func(int) value) value {
	child := valueOf(e.structure.System.Nodes[node].Children[0])
	// Whether a request passes the tail is a random variable of that request, called a coin. This coin affects the
	// outcome only if the child answers some requests.
	childAnswers := child.None < 1
	passes, coins := e.coinChance(node, e.passesTail(node), childAnswers, child.coins)
	if passes.P == 0 {
		return value{Shares: Always(NoAnswer)}
	}
	return value{Shares: inSeries(child.Shares, Shares{OK: passes.P, None: passes.Q}), coins: coins}
}
