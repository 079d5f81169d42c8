package latency

import (
	"maps"
	"slices"

	"nines/dsl/internal/lower"
	"nines/dsl/internal/walk"
	"nines/model"
	"nines/model/dist"
)

// This file finds how long the first choice of an `else` takes to fail. A dependency that is down refuses at once. An
// error takes as long as an answer, and a timeout takes its whole time. The dependencies that a service has called
// before the one that fails add their latency.

// maxFailures limits the ways in which one first choice can fail.
const maxFailures = 256

// A timedFailure is a way in which a request fails. In a list of them, the first one that applies counts.
type timedFailure struct {
	nodes []int       // as in model.Failure; these are nodes of the system after PropagateErrors
	draws map[int]int // as in model.Failure
	steps []int       // the time until the failure is their sum
}

// failsAtOnce returns the failure of a node that takes no time.
func failsAtOnce(node int) timedFailure { return timedFailure{nodes: []int{node}} }

// then returns the failure in which both x and next happen, one after the other.
func (x timedFailure) then(next timedFailure) timedFailure {
	draws := map[int]int{}
	maps.Copy(draws, x.draws)
	maps.Copy(draws, next.draws)
	return timedFailure{nodes: slices.Concat(x.nodes, next.nodes), draws: draws, steps: slices.Concat(x.steps, next.steps)}
}

// addFailures adds to the step s of an Else a branch for each time that its first choice can take to fail.
func (f *stepFinder) addFailures(s *model.LatencyStep, first int) {
	failures := f.failuresOf(first)
	for len(failures) > 0 && len(failures[len(failures)-1].steps) == 0 { // that is the default
		failures = failures[:len(failures)-1]
	}
	fallback := s.Steps[1]
	for _, x := range failures {
		position := 1
		if len(x.steps) > 0 {
			// The step of a fallback with branches has a shape of its own, so equal shapes are equal times.
			step := f.sequence(append(slices.Clone(x.steps), fallback)...)
			position = 2 + slices.IndexFunc(s.Steps[2:], func(other int) bool { return f.shapes[other] == f.shapes[step] })
			if position < 2 {
				position = len(s.Steps)
				s.Steps = append(s.Steps, step)
			}
		}
		s.Branch.Failures = append(s.Branch.Failures, model.Failure{Nodes: x.nodes, Draws: x.draws, Position: position})
	}
}

// failuresOf lists the ways in which a plain request to node fails. The step of node must be known.
func (f *stepFinder) failuresOf(node int) []timedFailure {
	failures := f.outagesOf(node)
	if lossy := f.lossyNodeFor(node); lossy != model.None {
		failures = append(slices.Clone(failures), timedFailure{nodes: []int{lossy}, steps: []int{f.lossStep(node)}})
	}
	return failures
}

// lossyNodeFor returns the node that adds the random errors and late answers of node to its other failures, or
// model.None. See PropagateErrors.
func (f *stepFinder) lossyNodeFor(node int) int {
	if f.withoutLosses(node) != node {
		return node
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

// lossStep returns the time of a request that node fails at random.
func (f *stepFinder) lossStep(node int) int {
	pool := node
	if replicas := f.Services[node].Replicas; len(replicas) == 1 && !f.declaresLatency(node) {
		pool = replicasAt(f.written, replicas[0])[0]
	}
	n := &f.written.Nodes[pool]
	if n.Kind != model.Pool || n.Health.Wait() == 0 {
		return f.step(node)
	}
	var steps []int
	for _, member := range f.stepsOf(n.Children) {
		tries := f.poolTries(pool, member)
		if deadline := n.Health.Deadline; deadline > 0 && deadline < float64(tries.Retry+1)*tries.Timeout {
			tries = &model.Tries{Timeout: deadline, TimesOut: 1}
		}
		if canFail(tries) {
			tries.Exhausted = true
			steps = append(steps, f.repeated(pool, member, tries))
		}
	}
	if steps == nil { // the errors are those of the service
		return f.step(node)
	}
	return f.oneOf(steps, len(steps))
}

// outagesOf is like failuresOf, but leaves out the random errors and late answers that a caller of node could retry.
func (f *stepFinder) outagesOf(node int) []timedFailure {
	if known, ok := f.failures[node]; ok || f.refusal != nil {
		return known
	}
	failures := append(f.innerFailuresOf(node), failsAtOnce(f.withoutLosses(node)))
	if len(failures) > maxFailures {
		f.refuse(node, "`%s` can fail in too many ways before its fallback answers", f.written.NameOf(node))
		return nil
	}
	// Keep only the last failure if none takes time.
	if !slices.ContainsFunc(failures, func(x timedFailure) bool { return len(x.steps) > 0 }) {
		failures = failures[len(failures)-1:]
	}
	f.failures[node] = failures
	return failures
}

// innerFailuresOf lists the ways in which node fails because of its children.
func (f *stepFinder) innerFailuresOf(node int) []timedFailure {
	n := &f.written.Nodes[node]
	if service, ok := f.Services[node]; ok {
		return f.serviceFailures(node, service)
	}
	switch n.Kind {
	case model.Series, model.Service:
		return f.sequenceFailures(calledChildren(f.written, node))
	case model.Tolerant:
		return slices.Clone(f.failuresOf(n.Children[0]))
	case model.Called:
		failures := slices.Clone(f.outagesOf(n.Children[0]))
		roundTrip := f.roundTrip(node)
		var steps []int
		for _, tries := range f.callTries(node) {
			if canFail(tries) {
				tries.Exhausted = true
				steps = append(steps, f.repeated(node, roundTrip, tries))
			}
		}
		if steps != nil {
			failures = append(failures, timedFailure{nodes: []int{node}, steps: []int{f.oneOf(steps, 1)}})
		}
		return failures
	case model.Mix:
		var failures []timedFailure
		for position, child := range n.Children {
			drawn := timedFailure{draws: map[int]int{node: position}}
			for _, x := range f.failuresOf(child) {
				failures = append(failures, drawn.then(x))
			}
		}
		return failures
	case model.Else:
		var failures []timedFailure
		covered := timedFailure{}
		if n.Covers.Q > 0 {
			covered.draws = map[int]int{node: 1}
		}
		for _, x := range f.failuresOf(n.Children[0]) {
			for _, y := range f.failuresOf(n.Children[1]) {
				failures = append(failures, x.then(covered).then(y))
			}
			failures = append(failures, x.then(failsAtOnce(node)))
		}
		return failures
	}
	return nil
}

// serviceFailures is innerFailuresOf for a service. A service with its own latency hides the time of its dependencies.
func (f *stepFinder) serviceFailures(node int, service Service) []timedFailure {
	var failures []timedFailure
	for _, child := range f.written.Nodes[node].Children {
		if n := &f.written.Nodes[child]; n.Kind == model.Leaf && f.written.Parts[n.Part].Kind == model.ServiceItself {
			failures = append(failures, failsAtOnce(child))
		}
	}
	switch {
	case f.declaresLatency(node):
	case len(service.Replicas) == 0:
		failures = append(failures, f.sequenceFailures(service.Dependencies)...)
	case f.withoutLosses(node) == node: // otherwise the losses of its pools are its own
		for _, clause := range service.Replicas {
			if replicas := replicasAt(f.written, clause); len(replicas) == 1 {
				failures = append(failures, f.failuresOf(replicas[0])...)
			}
		}
	}
	return failures
}

// sequenceFailures lists the ways in which a request fails that calls the nodes one after the other.
func (f *stepFinder) sequenceFailures(nodes []int) []timedFailure {
	var failures []timedFailure
	var before timedFailure
	for _, node := range f.withoutRepeats(nodes) {
		for _, x := range f.failuresOf(node) {
			failures = append(failures, before.then(x))
		}
		before.steps = append(before.steps, f.step(node))
	}
	return failures
}

// hangShare returns an upper bound on the share of requests to node that meet a hang or a silent failure.
func (f *stepFinder) hangShare(node int) float64 {
	if known, ok := f.hangShares[node]; ok {
		return known
	}
	f.hangShares[node] = 0 // in case of a dependency cycle
	n := &f.written.Nodes[node]
	share := 0.0
	switch n.Kind {
	case model.Leaf:
		share = f.unansweredShare(n.Part, nil)
	case model.Pool:
		for _, member := range n.Children {
			share = max(share, f.unansweredShare(f.written.Nodes[member].Part, n.Health))
		}
		share *= float64(min(n.Retry+1, len(n.Children)))
	default:
		for _, child := range n.Children {
			share += f.hangShare(child)
		}
	}
	f.hangShares[node] = min(1, share)
	return f.hangShares[node]
}

// unansweredShare returns an upper bound on the share of time in which a part gets requests, but answers nothing. h
// holds the settings of its pool, or is nil.
func (f *stepFinder) unansweredShare(part int, h *model.Health) float64 {
	share := 0.0
	for _, around := range f.written.WithEnclosing(part) {
		p := &f.written.Parts[around]
		for _, m := range p.DeclaredModes() {
			if m.Kind.Info().First != model.Lost {
				continue
			}
			if m.Detect == nil || m.Inspection != nil {
				return 1
			}
			length := m.Detect.Mean()
			if h != nil && h.Check.Every > 0 {
				length = min(length, lower.DetectionDelay(h, p))
			}
			share += length / m.Every.Mean()
		}
	}
	return share
}

// hasTimeout reports whether a request to node passes a call or a pool with a timeout.
func (f *stepFinder) hasTimeout(node int) bool {
	for inner := range walk.Reachable([]int{node}, func(node int) []int { return f.written.Nodes[node].Children }) {
		if f.timeouts[inner] > 0 || f.written.Nodes[inner].Health.Wait() > 0 {
			return true
		}
	}
	return false
}

// addPauses makes tries wait for the hangs of the given replicas, which have one latency. It returns false if that is
// not all that hangs do to the request: they must be the replicas' own hangs, and must not cause a retry or a removal.
func (f *stepFinder) addPauses(tries *model.Tries, replicas []int, h *model.Health, latency dist.Law, wait float64) bool {
	first := &f.written.Nodes[replicas[0]]
	if first.Kind != model.Leaf || tries.Retry > 0 || h.Removes() {
		return false
	}
	p := &f.written.Parts[first.Part]
	for _, replica := range replicas {
		part := f.written.Nodes[replica].Part
		hangs := func(domain int) bool { return lower.HasHangs(&f.written.Parts[domain]) }
		if f.written.Parts[part].Template != p.Template || slices.ContainsFunc(f.written.Enclosing(part), hangs) {
			return false
		}
	}
	for _, m := range lower.HangsOf(p) {
		longest := lower.LongestOutwaited(lower.HangsOf(p), latency, wait)
		tries.Pauses = append(tries.Pauses, model.Pause{Every: m.Every.Mean(), Lasts: m.Detect, Longest: longest})
	}
	return true
}
