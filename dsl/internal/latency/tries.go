package latency

import (
	"fmt"
	"slices"

	"nines/dsl/internal/lower"
	"nines/model"
)

// This file makes the steps for the tries of pools and calls.

// maxTimedRetries limits the retries of a call whose latency is needed. Each takes a convolution.
const maxTimedRetries = 100

// poolStep returns the step for a pool. Its timeout and deadline act as in poolTimer.outcome.
func (f *stepFinder) poolStep(node int) int {
	n := &f.written.Nodes[node]
	members := f.stepsOf(n.Children)
	timeout := n.Health.Wait()
	first := &model.Tries{Retry: min(n.Retry, len(members)-1), Timeout: timeout}
	stalls := 0.0
	if timeout == 0 || f.refusal != nil {
		if first.Retry > 0 {
			stalls = f.hangShare(node)
		}
		return f.withStalls(f.oneOf(members, len(members)), stalls)
	}
	if first.Retry == 0 || f.canHang(node) && f.onlyRetriesHangs(node) {
		first.Pauses = f.pausesOf(n.Children, n.Health, f.steps[members[0]].Law, timeout)
	}
	if first.Pauses != nil {
		first.Members = n.Children
		members = members[:1] // they are all alike
	} else if first.Retry > 0 || f.canHang(node) {
		stalls = f.hangShare(node)
	}
	for i, member := range members {
		tries := first
		if tries.Retry > 0 {
			tries = f.poolTries(node, member, f.graph.TriesOf(node))
			tries.Members = n.Children
			tries.Needed = max(tries.Needed, tries.Retry+1)
		}
		if tries.Retry > 0 && first.Pauses != nil {
			tries.Pauses = first.Pauses
			addLongHangs(tries)
			stalls = f.unansweredAtPool(n, false) + f.hangShare(node)*errorsAfterRetries(tries)
		}
		members[i] = f.repeated(node, tries, member)
	}
	step := f.oneOf(members, len(members))
	if n.Health.Deadline > timeout && first.Pauses == nil { // with pauses and a deadline, there is only one try
		step = f.repeated(node, &model.Tries{Timeout: n.Health.Deadline}, step)
	}
	return f.withStalls(step, stalls)
}

// poolTries describes a number of tries at a pool that has a timeout. It takes all members to be like the step member.
func (f *stepFinder) poolTries(pool, member, count int) *model.Tries {
	law := f.steps[member].Law
	tries := &model.Tries{Retry: count - 1, Timeout: f.written.Nodes[pool].Health.Wait()}
	tries.Rejected = f.graph.ErrorRates[f.steps[member].Name].P
	tries.TimesOut = (1 - tries.Rejected) * law.Survival(tries.Timeout)
	tries.Succeeds = (1 - tries.Rejected) * law.CDF(tries.Timeout)
	if count > 1 {
		tries.Members = f.graph.MisroutedMembers(pool)
		tries.Needed = len(tries.Members)
	}
	return tries
}

// longestAtPool returns the seconds after which a pool with a timeout has given up at the latest.
func (f *stepFinder) longestAtPool(pool int) float64 {
	h := f.sys.Nodes[pool].Health
	longest := float64(f.graph.TriesOf(pool)) * h.Wait()
	if h.Deadline > 0 {
		return min(longest, h.Deadline)
	}
	return longest
}

// givingUp returns the step for a request that a pool with a timeout fails at random.
func (f *stepFinder) givingUp(reach lower.Reach, isRetried bool) int {
	n := &f.written.Nodes[reach.Pool]
	longest := f.longestAtPool(reach.Pool)
	unknown := f.unknown(reach.Pool, helpWithLatency, f.timeouts(reach.Pool, longest, 1))
	var steps []int
	for _, member := range n.Children {
		if f.written.AnswersIn(member) == nil {
			return unknown
		}
		tries := f.poolTries(reach.Pool, f.step(member), reach.Members)
		if longest < float64(reach.Members)*tries.Timeout { // the deadline comes first
			if tries.Rejected > 0 {
				return unknown
			}
			tries = &model.Tries{Timeout: longest, TimesOut: 1}
		}
		if canFail(tries) {
			tries.Exhausted = true
			tries.Retried = isRetried && tries.Rejected > 0
			steps = append(steps, f.repeated(reach.Pool, tries, f.step(member)))
		}
	}
	if steps == nil {
		return unknown
	}
	return f.oneOf(steps, len(steps))
}

// timeoutOf returns the `timeout` of a Called node, and 0 for other nodes.
func (f *stepFinder) timeoutOf(node int) float64 {
	if call := f.written.Nodes[node].Call; call != nil {
		return f.graph.OwnTimeout(call)
	}
	return 0
}

// callStep returns the step for a Called node.
func (f *stepFinder) callStep(node int) int {
	n := &f.written.Nodes[node]
	callee := n.Children[0]
	name := f.written.NameOf(callee)
	roundTrip := f.roundTrip(node)
	timeout := f.timeoutOf(node)
	switch {
	case f.refusal != nil:
		return roundTrip
	case timeout > 0 && f.written.AnswersIn(callee) == nil && !f.graph.TimesMembers(node):
		return f.refuse(node, "the call has a `timeout`, but `%s` has no `answers in`", name)
	case timeout == 0 && n.Call.Retry > 0 && f.sys.ArrivalChance(n.Call).Q > 0:
		return f.refuseWith(node, fmt.Sprintf("the call to `%s` can be lost and retried, but has no `timeout`", name),
			fmt.Sprintf("Add the `timeout` of the call, or add `answers in` to `%s`.", f.caller))
	case timeout == 0 && n.Call.Retry == 0:
		return roundTrip
	}
	var pauses []model.Pause
	if timeout > 0 {
		pauses = f.pausesOf(n.Children, nil, f.written.AnswersIn(callee), lower.WaitAtCallee(f.sys, n.Call))
	}
	stalls := 0.0
	if n.Call.Retry > 0 && f.graph.MisroutedMembers(callee) != nil || timeout > 0 && pauses == nil && f.canHang(callee) {
		stalls = f.hangShare(callee)
	}
	var ways []way
	if n.Call.Retry == 0 { // the losses do not change the time of a success
		once := &model.Tries{Timeout: timeout, Pauses: pauses}
		if pauses != nil {
			once.Members = n.Children
		}
		ways = []way{{when: f.always(), steps: []int{f.repeated(node, once, roundTrip)}}}
	} else {
		ways = f.retriedCall(node, roundTrip, pauses)
	}
	step := f.stepFor(ways)
	if answer := f.step(callee); timeout > 0 && f.branches[answer] { // roundTrip has only the usual way
		unusual := way{when: f.not(f.branchesOf(answer)[0].when), steps: []int{step, f.unknown(callee, helpWithLatency)}}
		step = f.stepFor([]way{{when: f.always(), steps: []int{step}}, unusual})
	}
	return f.withStalls(step, stalls)
}

// retriedCall returns the ways in which a call with retries succeeds, one for each state of the pools behind it.
func (f *stepFinder) retriedCall(node, roundTrip int, pauses []model.Pause) (ways []way) {
	n := &f.written.Nodes[node]
	for _, state := range f.graph.CallStates(node, n.Call) {
		var steps []int
		for _, tries := range f.callTries(n.Call, state) {
			if tries.Timeout == 0 && !canFail(tries) {
				steps = append(steps, roundTrip)
				continue
			}
			tries.Members = f.graph.MisroutedMembers(n.Children[0])
			tries.Needed = len(tries.Members)
			stalls := 0.0
			if pauses != nil {
				tries.Pauses = pauses
				tries.Members = n.Children
				stalls = f.hangShare(node) * errorsAfterRetries(tries)
			}
			step := f.repeated(node, tries, roundTrip, f.calleeGivingUp(n.Call, state, false))
			steps = append(steps, f.withStalls(step, stalls))
		}
		ways = append(ways, way{when: f.isIn(state), steps: []int{f.oneOf(steps, 1)}})
	}
	return ways
}

// isIn returns the predicate for a state of a call.
func (f *stepFinder) isIn(state lower.CallState) int {
	var all []int
	for _, r := range state.Reaches {
		if !r.IsFewest {
			all = append(all, f.predicate(model.Predicate{Kind: model.Answering, Node: r.Pool, N: r.Members}))
		}
		if !r.IsMost {
			all = append(all, f.not(f.predicate(model.Predicate{Kind: model.Answering, Node: r.Pool, N: r.Members + 1})))
		}
	}
	return f.all(all...)
}

// calleeGivingUp returns the step for a try of a call that a pool with a timeout fails by itself.
func (f *stepFinder) calleeGivingUp(call *model.Call, state lower.CallState, isRetried bool) int {
	var steps []int
	for _, reach := range state.Reaches {
		if f.graph.WaitsForLatency(reach.Pool) {
			steps = append(steps, f.givingUp(reach, isRetried))
		}
	}
	if steps == nil {
		return f.sequence()
	}
	return f.withDelays(call, f.oneOf(steps, len(steps)))
}

// withDelays adds the delay of the network that a call crosses, in both directions.
func (f *stepFinder) withDelays(call *model.Call, step int) int {
	if call.Network == model.None || f.sys.Networks[call.Network].Delay == nil {
		return step
	}
	f.UsedDelays[call.Network] = true
	network := &f.sys.Networks[call.Network]
	delay := f.add(model.LatencyStep{Name: network.Name, Pos: network.Pos, Law: network.Delay})
	return f.sequence(delay, step, delay)
}

// roundTrip returns the step for one try of a Called node. Under a timeout, it has only the usual way of the callee.
func (f *stepFinder) roundTrip(node int) int {
	n := &f.written.Nodes[node]
	callee := f.step(n.Children[0])
	timeout := f.timeoutOf(node)
	if timeout > 0 && f.refusal == nil {
		callee = f.branchesOf(callee)[0].steps[0]
	}
	if timeout == 0 || f.steps[callee].Shares == nil {
		return f.withDelays(n.Call, callee)
	}
	// The bounds are closer if each member loses its own late answers.
	return f.eachMember(callee, func(member int) int {
		return f.repeated(node, &model.Tries{Timeout: timeout}, f.withDelays(n.Call, member))
	})
}

// callTries describes the usual tries of a call in a state, followed by the extremes if the members of its callee differ.
func (f *stepFinder) callTries(call *model.Call, state lower.CallState) (all []*model.Tries) {
	arrives := f.sys.ArrivalChance(call)
	arrives = arrives.And(arrives)
	timeout := f.graph.OwnTimeout(call)
	hasTimedPool := slices.ContainsFunc(state.Reaches, func(r lower.Reach) bool { return f.graph.WaitsForLatency(r.Pool) })
	add := func(late, givenUp, errors float64) {
		tries := &model.Tries{Retry: call.Retry, Timeout: timeout}
		tries.TimesOut = arrives.Q + arrives.P*(late-givenUp)
		tries.GivesUp = arrives.P * givenUp
		tries.Fails = arrives.P * (1 - late) * errors
		tries.Succeeds = arrives.P * (1 - late) * (1 - errors)
		all = append(all, tries)
	}
	for i, c := range state.Calls {
		if !hasTimedPool {
			add(c.Late.P, 0, c.Errors.P)
			continue
		}
		// A try without an answer in time has failed in the pool, or else has met the caller's timeout.
		errors := state.OtherErrors.P
		unanswered := c.Late.P
		if errors < 1 {
			unanswered += (1 - c.Late.P) * max(0, c.Errors.P-errors) / (1 - errors)
		}
		switch {
		case timeout == 0:
			add(unanswered, unanswered, errors)
		case i == 0:
			add(unanswered, min(unanswered, state.GivenUp.P), errors)
		default:
			add(unanswered, unanswered, errors)
			add(unanswered, 0, errors)
		}
	}
	return all
}

// callFailures lists for firstOf the ways in which a Called node fails.
func (f *stepFinder) callFailures(node int, isRetried bool) (failures []way) {
	n := &f.written.Nodes[node]
	for _, failure := range f.outagesOf(n.Children[0], isRetried) {
		if failure.takesTime() {
			failure.steps = f.overCall(node, failure.steps)
		}
		failures = append(failures, failure)
	}
	return append(failures, f.lossesOf(node, n.Call, f.roundTrip(node), isRetried)...)
}

// overCall returns the time after which a Called node fails, if its callee takes the given steps to fail.
func (f *stepFinder) overCall(node int, steps []int) []int {
	n := &f.written.Nodes[node]
	timeout := f.timeoutOf(node)
	arrives := f.sys.ArrivalChance(n.Call)
	arrives = arrives.And(arrives)
	isSilent := slices.ContainsFunc(steps, func(step int) bool { return f.steps[step].Unknown == helpWithSilence })
	switch {
	case timeout == 0 && isSilent:
		return steps
	case timeout == 0 && arrives.Q > 0:
		return []int{f.unknown(node, helpWithTimeout)}
	case isSilent && f.graph.MisroutedMembers(n.Children[0]) == nil:
		return []int{f.timeouts(node, timeout, n.Call.Retry+1)}
	}
	first := f.withDelays(n.Call, f.sequence(steps...))
	if isSilent {
		first = f.timeouts(node, timeout, 1)
	} else if timeout > 0 {
		tries := &model.Tries{Timeout: timeout, TimesOut: arrives.Q, GivesUp: arrives.P, Exhausted: true}
		first = f.repeated(node, tries, f.sequence(), first)
	}
	if n.Call.Retry == 0 || f.hangShare(n.Children[0]) == 0 {
		return []int{first}
	}
	var limit []int // of the further attempts, which may meet the silent replica again
	if timeout > 0 {
		limit = []int{f.timeouts(node, timeout, n.Call.Retry)}
	}
	return []int{first, f.unknown(node, helpWithLatency, limit...)}
}

// lossesOf lists the ways in which all tries of the call at a node fail at random. An error takes the step roundTrip.
func (f *stepFinder) lossesOf(node int, call *model.Call, roundTrip int, isRetried bool) (losses []way) {
	named := node
	if node >= len(f.written.Nodes) { // PropagateErrors has added the call
		named = f.graph.DeclaredNode(node)
	}
	if f.graph.OwnTimeout(call) == 0 && f.sys.ArrivalChance(call).Q > 0 {
		return []way{{when: f.always(), steps: []int{f.unknown(named, helpWithTimeout)}}}
	}
	for _, state := range f.graph.CallStates(node, call) {
		exhausted := func(count int, isRetried bool) []int {
			var steps []int
			takesTime := false
			for _, tries := range f.callTries(call, state) {
				failed := tries.TimesOut + tries.Fails + tries.GivesUp
				if failed == 0 {
					continue
				}
				takesTime = takesTime || !isRetried || tries.Fails < failed
				// Only the ratios count, so that equal times get equal shapes.
				tries = &model.Tries{
					Retry:     count - 1,
					Timeout:   tries.Timeout,
					TimesOut:  tries.TimesOut / failed,
					Fails:     tries.Fails / failed,
					GivesUp:   tries.GivesUp / failed,
					Exhausted: true,
					Retried:   isRetried && tries.Fails > 0,
				}
				givesUp := f.calleeGivingUp(call, state, isRetried)
				switch {
				case tries.Timeout == 0 && count == 1 && tries.GivesUp == 1:
					steps = append(steps, givesUp)
				case tries.Timeout == 0 && count == 1 && tries.Fails == 1 && !isRetried:
					steps = append(steps, roundTrip)
				default:
					steps = append(steps, f.repeated(named, tries, roundTrip, givesUp))
				}
			}
			if !takesTime {
				return nil
			}
			return []int{f.oneOf(steps, 1)}
		}
		steps := exhausted(call.Retry+1, false)
		if isRetried {
			steps = exhausted(1, true)
		}
		if isRetried && call.Retry > 0 {
			steps = append(steps, exhausted(call.Retry, false)...)
		}
		losses = append(losses, way{when: f.isIn(state), steps: steps})
	}
	return losses
}

func canFail(tries *model.Tries) bool {
	return tries.TimesOut+tries.Fails+tries.Rejected+tries.GivesUp > 0
}

// timeouts returns the step for a number of tries at node that each take the given seconds.
func (f *stepFinder) timeouts(node int, seconds float64, count int) int {
	return f.repeated(node, &model.Tries{Retry: count - 1, Timeout: seconds, TimesOut: 1, Exhausted: true}, f.sequence())
}

// repeated returns a step with the given tries at the call or pool at node.
func (f *stepFinder) repeated(node int, tries *model.Tries, steps ...int) int {
	if tries.Retry > maxTimedRetries {
		return f.refuse(node, "requests to `%s` have more than %d retries", f.nameOf(node), maxTimedRetries)
	}
	if tries.GivesUp == 0 {
		steps = steps[:1]
	}
	return f.add(model.LatencyStep{Name: f.nameOf(node), Pos: f.written.Nodes[node].Pos, Steps: steps, Tries: tries})
}

// nameOf returns the name of a node. An unnamed pool has that of its component, and another group that of its first member.
func (f *stepFinder) nameOf(node int) string {
	switch n := &f.written.Nodes[node]; {
	case n.Name != "" || len(n.Children) == 0:
		return f.written.NameOf(node)
	case n.Kind == model.Pool:
		return f.written.Parts[f.written.Nodes[n.Children[0]].Part].Template
	default:
		return f.nameOf(n.Children[0])
	}
}
