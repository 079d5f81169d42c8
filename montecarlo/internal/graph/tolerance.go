package graph

import "nines/model"

// This file evaluates the nodes that hide short outages (`tolerates`) or prolong them (`recovers in`). The engine
// keeps their clocks, and sets the share of failures that each of them passes on.

// UnansweredShare returns the share of requests that the dependency of the Tolerant node n does not answer, not
// counting calls that are lost in transit.
func (ev *Evaluator) UnansweredShare(n int32) float64 {
	dependency := ev.G.Nodes[n].Def.Children[0]
	return ev.Nodes[ev.G.Lossless[dependency]].Value.None
}

// SetPassedShare sets the largest share of failing requests that the Tolerant node n passes on.
func (ev *Evaluator) SetPassedShare(n int32, share float64) {
	losslessCopy := ev.G.Lossless[n] // a copy of the node in which no call is lost in transit, or else n itself
	for _, node := range [...]int32{n, losslessCopy} {
		if old, known := ev.passedShares[int(node)]; !known || old != share {
			ev.passedShares[int(node)] = share
			ev.MarkDirty(ev.G.Nodes[node].Component) // schedule the node for evaluation
		}
	}
}

// toleratedShare returns the probability that the Tolerant node n hides a failed request to its dependency. For
// example, if the dependency fails 40% of requests and the node passes on 10%, the probability is 3/4. It is 0 if the
// node passes on all failures, or if SetPassedShare has not been called for the node.
func (ev *Evaluator) toleratedShare(n int32) model.Prob {
	unanswered := ev.UnansweredShare(n)
	if passed, known := ev.passedShares[int(n)]; known && passed < unanswered {
		return model.Prob{P: (unanswered - passed) / unanswered, Q: passed / unanswered}
	}
	return model.Prob{Q: 1}
}

// passesTail returns the probability that a request succeeds at node n, given that the node's dependency answers it. n
// must have a recovery tail.
func (ev *Evaluator) passesTail(n int32) model.Prob {
	return model.PassesTail(ev.passedShares[int(n)], ev.UnansweredShare(n))
}
