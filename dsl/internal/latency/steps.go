package latency

import (
	"cmp"
	"fmt"
	"slices"

	"nines/dsl/internal/lower"
	"nines/dsl/internal/walk"
	"nines/model"
	"nines/model/dist"
)

// This file finds the steps that make up the latency of a target, for a requirement with `answers within`.

// maxTimedRetries limits the retries of a call whose latency is needed. Each takes a convolution.
const maxTimedRetries = 100

// A stepFinder holds the state of Analysis.Steps.
type stepFinder struct {
	*Analysis
	written *model.System
	steps   []model.LatencyStep
	stepOf  map[int]int    // by node; model.None while its step is being found
	shapes  []int          // by step: a number that is the same for steps with the same latency
	shapeOf map[string]int // by a description of a step without its names
	caller  string         // the innermost service on the way to the current node; "" if there is none
	refusal *Refusal       // the first one; the steps are meaningless after it

	failures   map[int][]timedFailure // by node: the results of outagesOf
	hangShares map[int]float64        // by node: the results of hangShare
	includers  map[int]*Includer      // by node of a service
	stalls     []float64              // by step: the sum of its Stalls and those of its steps
}

// add appends a step, and returns its index.
func (f *stepFinder) add(s model.LatencyStep) int {
	var inner []int
	stalls := s.Stalls
	for _, step := range s.Steps {
		inner = append(inner, f.shapes[step])
		stalls += f.stalls[step]
	}
	key := fmt.Sprint(inner, s.Branch, s.Shares)
	if s.Law != nil {
		key = lower.TimeoutKey(0, []dist.Law{s.Law})
	}
	if s.Tries != nil {
		tries := *s.Tries
		tries.Members = nil
		key += fmt.Sprint(tries)
	}
	if _, known := f.shapeOf[key]; !known {
		f.shapeOf[key] = len(f.shapeOf)
	}
	f.steps = append(f.steps, s)
	f.stalls = append(f.stalls, stalls)
	f.shapes = append(f.shapes, f.shapeOf[key])
	return len(f.steps) - 1
}

// sequence returns a step that takes the given steps in sequence.
func (f *stepFinder) sequence(steps ...int) int {
	if len(steps) == 1 {
		return steps[0]
	}
	return f.add(model.LatencyStep{Steps: steps})
}

// refuse records that the latency of node cannot be calculated, and suggests `answers in` for the calling service. It
// returns a step, so that the search can go on and find all latencies that the requirement would use.
func (f *stepFinder) refuse(node int, format string, args ...any) int {
	help := "Put it in a service, and give that service its latency, such as `answers in 80ms`."
	if f.caller != "" {
		help = fmt.Sprintf("Give `%s` its measured latency, such as `answers in lognormal(median 80ms, p99 400ms)`.", f.caller)
	}
	help += " That latency must include its dependencies."
	return f.refuseWith(node, fmt.Sprintf(format, args...), help)
}

func (f *stepFinder) refuseWith(node int, cause, help string) int {
	if f.refusal == nil {
		n := &f.written.Nodes[node]
		f.refusal = &Refusal{Cause: cause, Help: help, At: n.Pos}
		if n.Kind == model.Leaf {
			f.refusal.At = f.written.Parts[n.Part].Pos
		}
	}
	return f.sequence()
}

// refuseUnknown records that the named component or service lacks a latency.
func (f *stepFinder) refuseUnknown(node int, name, cause string) int {
	help := fmt.Sprintf("Give `%s` its latency, such as `answers in lognormal(median 80ms, p99 400ms)`.", name)
	if f.caller != "" && f.caller != name {
		help += fmt.Sprintf(" Or add `answers in` to `%s`.", f.caller)
	}
	help += " The latency of a service or its replicas must include its dependencies."
	return f.refuseWith(node, cause, help)
}

// step returns the step for a successful request to node.
func (f *stepFinder) step(node int) int {
	if known, ok := f.stepOf[node]; ok {
		if known == model.None {
			return f.refuse(node, "`%s` is in a dependency cycle", f.written.NameOf(node))
		}
		return known
	}
	f.stepOf[node] = model.None
	f.stepOf[node] = f.newStep(node)
	return f.stepOf[node]
}

func (f *stepFinder) stepsOf(nodes []int) []int {
	var steps []int
	for _, node := range nodes {
		steps = append(steps, f.step(node))
	}
	return steps
}

func (f *stepFinder) newStep(node int) int {
	n := &f.written.Nodes[node]
	name := f.written.NameOf(node)
	if service, ok := f.Services[node]; ok {
		step := f.serviceStep(node, service)
		f.recordIncluded(node, step)
		return step
	}
	switch n.Kind {
	case model.Leaf:
		p := &f.written.Parts[n.Part]
		if p.Kind != model.Component {
			return f.refuse(node, "`%s` is not a component or service, so it has no latency", name)
		}
		if f.sys.Answers[p.Template] == nil {
			return f.refuseUnknown(node, p.Template, fmt.Sprintf("`%s` has no `answers in`", p.Template))
		}
		return f.declared(p.Template, p.Pos)
	case model.Series, model.Service:
		return f.seriesStep(node)
	case model.Else, model.Mix:
		return f.branchStep(node)
	case model.Pool:
		return f.poolStep(node)
	case model.Standby:
		if lower.ActiveCount(n) > 1 {
			return f.refuse(node, "`%s` has several active members, which work in parallel", name)
		}
		if spare := model.ParseName(n.Name); spare.Role == model.StartRole {
			return f.refuse(node, "the alternative `%s` starts on demand", spare.Declared)
		}
		return f.common(node, f.stepsOf(n.Children), len(lower.UsualMembers(n)))
	case model.Called:
		return f.callStep(node)
	case model.Tolerant:
		if n.HasTail() {
			return f.step(n.Children[0])
		}
		return f.refuse(node, "with `tolerates`, requests to `%s` may wait or be answered from a buffer", name)
	case model.Cached:
		return f.refuse(node, "some requests are answered by the cache `%s`", f.written.NameOf(n.Children[0]))
	case model.Not, model.Connected:
		return f.refuse(node, "the condition on `%s` is not a call", name)
	}
	return f.refuse(node, "the members of `%s` work in parallel", name)
}

// declared returns the step for the `answers in` of a component or service.
func (f *stepFinder) declared(name string, pos model.Pos) int {
	f.UsedAnswers[name] = true
	return f.add(model.LatencyStep{Name: name, Pos: pos, Law: f.sys.Answers[name]})
}

// serviceStep uses the first of these that a service has: its own latency, its replicas and its hard dependencies.
func (f *stepFinder) serviceStep(node int, service Service) int {
	n := &f.written.Nodes[node]
	if f.declaresLatency(node) {
		return f.declared(n.Name, n.Pos)
	}
	if len(service.Replicas)+len(service.Dependencies) == 0 {
		return f.refuseUnknown(node, n.Name, fmt.Sprintf("`%s` has no `answers in`", n.Name))
	}
	outer := f.caller
	f.caller = n.Name
	defer func() { f.caller = outer }()
	if len(service.Replicas) == 0 {
		return f.sequence(f.stepsOf(f.withoutRepeats(service.Dependencies))...)
	}
	var steps []int
	for _, replicas := range service.Replicas {
		steps = append(steps, f.stepsOf(replicasAt(f.written, replicas))...)
	}
	return f.common(node, steps, len(steps))
}

// declaresLatency reports whether a service has an `answers in` of its own.
func (f *stepFinder) declaresLatency(service int) bool {
	return f.sys.Answers[f.written.Nodes[service].Name] != nil && f.Inherited[service] == nil
}

// withoutRepeats drops each dependency that the list has already, because a request calls it only once. `recovers in`
// makes no difference. `hits` adds nothing to a dependency that all requests have.
func (f *stepFinder) withoutRepeats(dependencies []int) []int {
	called := func(node int) int {
		if n := &f.written.Nodes[node]; n.Kind == model.Tolerant && n.HasTail() {
			return n.Children[0]
		}
		return node
	}
	var distinct []int
	for i, node := range dependencies {
		others := dependencies[:i]
		callee := called(node)
		if n := &f.written.Nodes[node]; n.Kind == model.Mix && len(n.Children) == 2 && isAlwaysUp(f.written, n.Children[1]) {
			others = dependencies
			callee = called(n.Children[0])
		}
		if !slices.ContainsFunc(others, func(other int) bool { return called(other) == callee }) {
			distinct = append(distinct, node)
		}
	}
	return distinct
}

// isAlwaysUp reports whether node was made by addAlwaysUp.
func isAlwaysUp(sys *model.System, node int) bool {
	return sys.Nodes[node].Kind == model.Series && len(sys.Nodes[node].Children) == 0
}

// replicasAt returns the pools, standbys and services that answer for a `runs` clause.
func replicasAt(sys *model.System, node int) []int {
	n := &sys.Nodes[node]
	called := calledChildren(sys, node)
	switch {
	case n.Name != "":
	case n.Kind == model.Mix || n.Kind == model.Series && len(called) == 1: // a capacity, or a failover time
		return replicasAt(sys, called[0])
	case n.Kind == model.AtLeast || n.Kind == model.Series:
		return called
	}
	return []int{node}
}

// mostStalled returns the first of the steps in which hangs may delay the most requests.
func (f *stepFinder) mostStalled(steps []int) int {
	return slices.MaxFunc(steps, func(a, b int) int { return cmp.Compare(f.stalls[a], f.stalls[b]) })
}

func (f *stepFinder) haveSameLatency(steps []int) bool {
	return !slices.ContainsFunc(steps, func(step int) bool { return f.shapes[step] != f.shapes[steps[0]] })
}

// hasBranch reports whether a step has a Branch, or consists of a step that does.
func (f *stepFinder) hasBranch(step int) bool {
	for inner := range walk.Reachable([]int{step}, func(step int) []int { return f.steps[step].Steps }) {
		if f.steps[inner].Branch != nil {
			return true
		}
	}
	return false
}

// calledChildren returns the children of a node without those that only model failures: the failures of a group as a
// whole, and the routes of a failover.
func calledChildren(sys *model.System, node int) []int {
	return slices.DeleteFunc(slices.Clone(sys.Nodes[node].Children), func(child int) bool {
		n := &sys.Nodes[child]
		if n.Kind == model.Leaf {
			return sys.Parts[n.Part].Kind == model.ServiceItself
		}
		if n.Kind != model.Mix {
			return false
		}
		route := &sys.Nodes[n.Children[0]]
		return route.IsRoute() || len(route.Children) > 0 && sys.Nodes[route.Children[0]].IsRoute()
	})
}

func (f *stepFinder) seriesStep(node int) int {
	called := calledChildren(f.written, node)
	if len(called) > 1 && !f.Sequences[f.written.Nodes[node].Pos] {
		return f.refuse(node, "the members of `%s` work in parallel", f.written.NameOf(node))
	}
	return f.sequence(f.stepsOf(f.withoutRepeats(called))...)
}

// branchStep returns the step for an Else or a Mix.
func (f *stepFinder) branchStep(node int) int {
	n := &f.written.Nodes[node]
	if n.Kind == model.Else && isAlwaysUp(f.written, n.Children[1]) {
		return f.refuse(n.Children[1], "the fallback `cache` is not declared, so it has no `answers in`")
	}
	s := model.LatencyStep{Steps: f.stepsOf(n.Children), Branch: &model.Branch{Node: node, Shares: n.Shares}}
	if first := n.Children[0]; n.Kind == model.Else && f.refusal == nil {
		f.addFailures(&s, first)
		if f.hasTimeout(first) { // a hang makes it fail only when that time is up
			s.Stalls = f.hangShare(first)
		}
	}
	if f.haveSameLatency(s.Steps) {
		return f.withStalls(f.mostStalled(s.Steps), s.Stalls)
	}
	return f.add(s)
}

// withStalls returns a step that takes as long as the given one, except for a share of requests that hangs may delay.
func (f *stepFinder) withStalls(step int, share float64) int {
	if share == 0 {
		return step
	}
	stalled := f.add(model.LatencyStep{Steps: []int{step}, Stalls: share})
	f.shapes[stalled] = f.shapes[step]
	return stalled
}

// poolStep returns the step for a pool. Its timeout and deadline act as in poolTimer.outcome.
func (f *stepFinder) poolStep(node int) int {
	n := &f.written.Nodes[node]
	members := f.stepsOf(n.Children)
	timeout := n.Health.Wait()
	if timeout == 0 || f.refusal != nil {
		return f.common(node, members, len(members))
	}
	first := &model.Tries{Retry: min(n.Retry, len(members)-1), Timeout: timeout}
	stalls := 0.0
	if !f.addPauses(first, n.Children, n.Health, f.steps[members[0]].Law, timeout) {
		stalls = f.hangShare(node)
	}
	for i, member := range members {
		tries := first
		if tries.Retry > 0 {
			tries = f.poolTries(node, member)
		}
		members[i] = f.repeated(node, member, tries)
	}
	step := f.oneOf(members, len(members))
	if n.Health.Deadline > timeout && first.Pauses == nil { // with pauses there is one try, which ends in time
		step = f.repeated(node, step, &model.Tries{Timeout: n.Health.Deadline})
	}
	return f.withStalls(step, stalls)
}

// poolTries describes the tries of a pool that has a timeout. It takes all members to be like the step member.
func (f *stepFinder) poolTries(pool, member int) *model.Tries {
	n := &f.written.Nodes[pool]
	law := f.steps[member].Law
	tries := &model.Tries{Retry: min(n.Retry, len(n.Children)-1), Timeout: n.Health.Wait()}
	tries.Rejected = f.graph.ErrorRates[f.steps[member].Name].P
	tries.TimesOut = (1 - tries.Rejected) * law.Survival(tries.Timeout)
	tries.Succeeds = (1 - tries.Rejected) * law.CDF(tries.Timeout)
	if tries.Retry > 0 {
		tries.Members = n.Children
	}
	return tries
}

// callStep returns the step for a Called node.
func (f *stepFinder) callStep(node int) int {
	n := &f.written.Nodes[node]
	callee := n.Children[0]
	name := f.written.NameOf(callee)
	roundTrip := f.roundTrip(node)
	all := f.callTries(node)
	tries := all[0]
	switch {
	case tries.Timeout > 0 && f.written.AnswersIn(callee) == nil && !f.graph.TimesMembers(node):
		return f.refuse(node, "the call has a `timeout`, but `%s` has no `answers in`", name)
	case tries.Timeout == 0 && tries.Retry > 0 && tries.TimesOut > 0:
		return f.refuseWith(node, fmt.Sprintf("the call to `%s` can be lost and retried, but has no `timeout`", name),
			fmt.Sprintf("Add the `timeout` of the call, or add `answers in` to `%s`.", f.caller))
	case tries.Timeout == 0 && (tries.Retry == 0 || !slices.ContainsFunc(all, canFail)):
		return roundTrip
	}
	stalls := 0.0
	if tries.Timeout > 0 && !f.addPauses(tries, []int{callee}, nil, f.written.AnswersIn(callee), lower.WaitAtCallee(f.sys, n.Call)) {
		stalls = f.hangShare(callee)
	}
	if tries.Retry == 0 { // the losses do not change the time of a success
		all = all[:1]
	}
	var steps []int
	for _, tries := range all {
		steps = append(steps, f.repeated(node, roundTrip, tries))
	}
	return f.withStalls(f.oneOf(steps, 1), stalls)
}

// roundTrip returns the step for one try of a Called node.
func (f *stepFinder) roundTrip(node int) int {
	n := &f.written.Nodes[node]
	withDelays := func(step int) int {
		if n.Call.Network == model.None || f.sys.Networks[n.Call.Network].Delay == nil {
			return step
		}
		f.UsedDelays[n.Call.Network] = true
		network := &f.sys.Networks[n.Call.Network]
		delay := f.add(model.LatencyStep{Name: network.Name, Pos: network.Pos, Law: network.Delay})
		return f.sequence(delay, step, delay)
	}
	callee := f.step(n.Children[0])
	if f.timeouts[node] == 0 || f.steps[callee].Shares == nil {
		return withDelays(callee)
	}
	// The bounds are closer if each member loses its own late answers.
	return f.eachMember(callee, func(member int) int {
		return f.repeated(node, withDelays(member), &model.Tries{Timeout: f.timeouts[node]})
	})
}

// callTries describes the usual tries of a Called node, followed by the extremes if the members of its callee differ.
func (f *stepFinder) callTries(node int) (all []*model.Tries) {
	usual := f.written.Nodes[node].Call
	for _, call := range append([]model.Call{*usual}, f.graph.ExtremeCalls(node, usual)...) {
		answered := model.Prob{P: 1} // the answer to a try arrives in time, even if it is an error
		if call.Network != model.None && f.sys.Networks[call.Network].Loss.P > 0 {
			arrives := f.sys.Networks[call.Network].Loss.Not()
			answered = arrives.And(arrives)
		}
		if call.Late.P > 0 {
			answered = answered.And(call.Late.Not())
		}
		tries := &model.Tries{Retry: usual.Retry, Timeout: f.timeouts[node]}
		tries.TimesOut = answered.Q
		tries.Fails = answered.P * call.Errors.P
		tries.Succeeds = answered.P - tries.Fails
		all = append(all, tries)
	}
	return all
}

func canFail(tries *model.Tries) bool { return tries.TimesOut+tries.Fails+tries.Rejected > 0 }

// repeated returns a step that tries the given step as the call or pool at node does.
func (f *stepFinder) repeated(node, step int, tries *model.Tries) int {
	name := f.written.NameOf(node)
	if n := &f.written.Nodes[node]; n.Kind == model.Pool && n.Name == "" {
		name = f.written.Parts[f.written.Nodes[n.Children[0]].Part].Template
	}
	if tries.Retry > maxTimedRetries {
		return f.refuse(node, "requests to `%s` have more than %d retries", name, maxTimedRetries)
	}
	return f.add(model.LatencyStep{Name: name, Pos: f.written.Nodes[node].Pos, Steps: []int{step}, Tries: tries})
}
