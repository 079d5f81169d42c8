package latency

import (
	"math"
	"slices"

	"nines/model"
)

// This file finds how long a request takes to fail, before a fallback or a retry. A dependency that is down refuses at
// once. A timeout takes its whole time, and an error as long as an answer, unless a load balancer retries it. The
// dependencies that a service has called before the one that fails add their latency. Any other time is unknown.

// A failureKey identifies the requests to a node whose errors a load balancer retries, or the others.
type failureKey struct {
	node      int
	isRetried bool
}

// failuresOf lists the ways in which a plain request to node fails. The step of node must be known.
func (f *stepFinder) failuresOf(node int, isRetried bool) []way {
	if f.refusal != nil {
		return nil
	}
	return f.withLosses(node, f.step(node), isRetried)
}

// withLosses is failuresOf for a node whose errors take as long as the step answer.
func (f *stepFinder) withLosses(node, answer int, isRetried bool) []way {
	outages := f.outagesOf(node, isRetried)
	call := f.lossyCallTo(node)
	if call == model.None {
		return outages
	}
	return f.firstOf(f.fails(call), slices.Concat(outages, f.lossesOf(call, f.sys.Nodes[call].Call, answer, isRetried)))
}

// lossyCallTo returns the node that adds the random errors and late answers of node to its other failures, or
// model.None. See PropagateErrors.
func (f *stepFinder) lossyCallTo(node int) int {
	if f.withoutLosses(node) != node {
		return f.sys.Nodes[node].Children[0]
	}
	for added := len(f.written.Nodes); added < len(f.sys.Nodes); added++ {
		if n := &f.sys.Nodes[added]; n.Kind == model.Called && n.Children[0] == node {
			return added
		}
	}
	return model.None
}

// withoutLosses returns the inner node of a service that splitService has split, and otherwise node.
func (f *stepFinder) withoutLosses(node int) int {
	n := &f.sys.Nodes[node]
	if n.Kind != model.Service || len(n.Children) != 1 || f.sys.Nodes[n.Children[0]].Kind != model.Called {
		return node
	}
	inner := f.sys.Nodes[n.Children[0]].Children[0]
	if inner >= len(f.written.Nodes) && f.sys.Nodes[inner].Name == n.Name {
		return inner
	}
	return node
}

// outagesOf is like failuresOf, but leaves out the random errors and late answers that a caller of node could retry.
func (f *stepFinder) outagesOf(node int, isRetried bool) []way {
	key := failureKey{node: node, isRetried: isRetried}
	if _, known := f.outages[key]; !known {
		f.outages[key] = f.firstOf(f.fails(f.withoutLosses(node)), f.innerFailuresOf(node, isRetried))
	}
	return f.outages[key]
}

// innerFailuresOf lists for firstOf the ways in which node fails because of its children.
func (f *stepFinder) innerFailuresOf(node int, isRetried bool) (failures []way) {
	n := &f.written.Nodes[node]
	if service, ok := f.Services[node]; ok {
		return f.serviceFailures(node, service, isRetried)
	}
	switch n.Kind {
	case model.Leaf, model.Pool:
		return f.silentFailures(node)
	case model.Standby:
		if !f.written.Stacked(node) {
			return f.silentFailures(node)
		}
		for position, member := range n.Children {
			failures = append(failures, f.given(f.isActive(node, position), f.memberFailures(member, isRetried))...)
		}
	case model.Series, model.Service:
		called := calledChildren(f.written, node)
		return slices.Concat(f.ownFailures(node, called), f.sequenceFailures(called, isRetried))
	case model.Tolerant:
		return f.failuresOf(n.Children[0], isRetried)
	case model.Called:
		return f.callFailures(node, isRetried)
	case model.Mix:
		for position, child := range n.Children {
			failures = append(failures, f.given(f.draws(node, position), f.failuresOf(child, isRetried))...)
		}
	case model.Else:
		covered := f.always()
		if n.Covers.Q > 0 {
			covered = f.draws(node, 1)
		}
		both := f.product(f.failuresOf(n.Children[0], false), f.failuresOf(n.Children[1], isRetried))
		return slices.Concat(f.given(covered, f.merged(both)), f.given(f.not(covered), f.failuresOf(n.Children[0], isRetried)))
	default:
		return []way{{when: f.always(), steps: []int{f.unknown(node, helpWithLatency)}}}
	}
	return failures
}

// serviceFailures is innerFailuresOf for a service. Its bad deploys and its capacity fail a request at once.
func (f *stepFinder) serviceFailures(node int, service Service, isRetried bool) []way {
	failures := f.ownFailures(node, slices.Concat(service.Replicas, service.Dependencies))
	if !f.declaresLatency(node) && len(service.Replicas) == 0 {
		return append(failures, f.sequenceFailures(service.Dependencies, isRetried)...)
	}
	for _, dependency := range service.Dependencies {
		failures = append(failures, f.hiddenFailures(node, dependency, isRetried)...)
	}
	for _, clause := range service.Replicas {
		failures = append(failures, f.replicaFailures(node, clause, isRetried)...)
	}
	return failures
}

// ownFailures lists for firstOf the failures of the children of node that are not among called.
func (f *stepFinder) ownFailures(node int, called []int) (failures []way) {
	for _, child := range f.written.Nodes[node].Children {
		switch {
		case slices.Contains(called, child):
		case f.written.Nodes[child].Kind == model.Leaf:
			failures = append(failures, f.outagesOf(child, false)...)
		case f.hangShare(child) > 0:
			failures = append(failures, way{when: f.fails(child), steps: []int{f.unknown(node, helpWithLatency)}})
		default:
			failures = append(failures, way{when: f.fails(child)})
		}
	}
	return failures
}

// sequenceFailures lists for firstOf the ways in which a request fails that calls the nodes one after the other.
func (f *stepFinder) sequenceFailures(nodes []int, isRetried bool) (failures []way) {
	before := way{when: f.always()}
	for _, node := range f.withoutRepeats(nodes) {
		failures = append(failures, f.product([]way{before}, f.failuresOf(node, isRetried))...)
		before.steps = append(before.steps, f.step(node))
	}
	return failures
}

// hiddenFailures lists the ways in which a service fails because of node, whose time is a part of the service's latency.
// It refuses at once if node is down. Otherwise the request may have waited for an answer and for each timeout below.
func (f *stepFinder) hiddenFailures(service, node int, isRetried bool) []way {
	failed := node
	if call := f.lossyCallTo(node); call != model.None {
		failed = call
	}
	wait := f.hiddenWaitAt(failed, isRetried)
	var limit []int
	if answer := f.step(service); !math.IsInf(wait.longest, 1) && !f.branches[answer] {
		limit = []int{f.sequence(answer, f.timeouts(node, wait.longest, 1))}
	}
	slow := way{when: wait.when, steps: []int{f.unknown(service, helpWithLatency, limit...)}}
	return f.firstOf(f.fails(failed), []way{slow})
}

// A hiddenWait describes the requests that may wait for an error or a timeout at or below a node.
type hiddenWait struct {
	when    int     // a predicate
	longest float64 // the seconds of all their timeouts; infinite if there is no limit
}

// hiddenWaitAt returns the hiddenWait of a node of the system after PropagateErrors.
func (f *stepFinder) hiddenWaitAt(node int, isRetried bool) hiddenWait {
	key := failureKey{node: node, isRetried: isRetried}
	if known, ok := f.waits[key]; ok {
		return known
	}
	f.waits[key] = hiddenWait{when: f.never()} // in case of a dependency cycle
	n := &f.sys.Nodes[node]
	var whens []int
	longest := 0.0
	for _, child := range n.Children {
		below := f.hiddenWaitAt(child, isRetried)
		whens = append(whens, below.when)
		longest += below.longest
	}
	switch {
	case n.Kind == model.Leaf && f.unansweredShare(n.Part, nil, true) > 0:
		whens = append(whens, f.predicate(model.Predicate{Kind: model.IsSilent, Node: node}))
		longest = math.Inf(1)
	case n.Kind == model.Pool && n.Health.Wait() > 0:
		longest = f.longestAtPool(node)
	case n.Kind == model.Called:
		isLost := f.sys.ArrivalChance(n.Call).Q > 0
		if isLost || n.Call.Late.P > 0 || !isRetried && f.graph.HasLossyCallee(n.Call) {
			whens = append(whens, f.all(f.fails(node), f.not(f.fails(n.Children[0]))))
		}
		if timeout := f.graph.OwnTimeout(n.Call); timeout > 0 {
			longest = timeout
		} else if isLost || n.Call.Retry > 0 && !isRetried {
			longest = math.Inf(1)
		}
		longest *= float64(n.Call.Retry + 1)
	}
	f.waits[key] = hiddenWait{when: f.any(whens...), longest: longest}
	return f.waits[key]
}
