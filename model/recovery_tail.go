package model

// A recovery tail keeps a caller failing for a fixed time after its dependency is back, as while it clears a backlog.
// It is a node of the kind Tolerant. Node.Recovers is that time in seconds, and the node's child is the dependency.
//
// An Evaluation e calculates, for one state of the system, the shares of requests that succeed (OK) or get no answer
// (None). In a Prob, P is a probability and Q is 1 - P.

// RecoveryCause is the Cause of the downtime in a recovery tail.
const RecoveryCause = "recovery"

// HasTail reports whether n has a recovery tail: it keeps failing requests for a while after its child has recovered.
// That is so for a Tolerant node with a positive Recovers.
func (n *Node) HasTail() bool { return n.Kind == Tolerant && n.Recovers > 0 }

// RecoveryEvent returns the event that the recovery tail at node is under way. It is named after the dependency and has
// the position of the dependency, so all tails of one dependency are the same event.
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
// it. now is the share of requests that the dependency fails at present. held is the largest share that it has failed
// within the recovery time. The caller keeps failing that larger share.
func PassesTail(held, now float64) Prob {
	if held <= now {
		return Prob{P: 1}
	}
	// The share 1-now of the requests is answered, and only the share 1-held may succeed.
	return Prob{P: (1 - held) / (1 - now), Q: (held - now) / (1 - now)}
}

// passesTail returns the probability that a request to node succeeds in the state of e, given that its dependency
// answers it. The node has a recovery tail: it keeps failing the largest share of requests that the dependency has
// failed recently. Calls that are lost at random do not count. See PassesTail.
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
	// Whether a request passes is a per-request random variable, called a coin. If the child answers some requests,
	// that coin is added to those that the outcome depends on.
	childAnswers := child.None < 1
	passes, coins := e.coinChance(node, e.passesTail(node), childAnswers, child.coins)
	if passes.P == 0 {
		return value{Shares: Always(NoAnswer)}
	}
	return value{Shares: inSeries(child.Shares, Shares{OK: passes.P, None: passes.Q}), coins: coins}
}
