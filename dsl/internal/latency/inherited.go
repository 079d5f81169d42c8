package latency

import (
	"maps"
	"reflect"
	"slices"

	"nines/dsl/internal/lower"
	"nines/dsl/internal/walk"
	"nines/model"
	"nines/model/dist"
)

// Inherit gives each service that is called with a timeout the latency of its replicas, unless it declares its own. If
// the latency of a service depends on the tries or the state of its only group of replicas, the timeout applies to that
// group instead.
func (a *Analysis) Inherit() {
	for i := range a.graph.TimedCalls {
		c := &a.graph.TimedCalls[i]
		replicas := a.Services[c.Callee].Replicas
		if a.inherit(c.Callee) != nil && a.Inherited[c.Callee] == nil || len(replicas) != 1 {
			continue
		}
		group := replicas[0]
		runsPool := a.graph.InstancePools[lower.Edge{Service: c.Callee, Callee: group}]
		if runsPool && (a.graph.WaitsForLatency(group) || a.graph.HasMixedLatency(group)) || a.graph.IsMixedStandby(group) {
			if law := a.sys.AnswersIn(group); law != nil {
				a.sys.Answers[a.sys.Nodes[c.Callee].Name] = law
			}
			a.Inherited[c.Callee] = replicas
			c.Callee = group
		}
	}
	for i := range a.graph.TimedCalls {
		if c := &a.graph.TimedCalls[i]; a.sys.AnswersIn(c.Callee) == nil {
			c.Members = a.answerers(c.Callee)
		}
	}
}

// answerers returns the nodes with a single latency of which one answers each request to node. It returns nil if the
// latency of some request is unknown.
func (a *Analysis) answerers(node int) (found []int) {
	isKnown := true
	replicasOf := map[int][]int{}
	walk.Reachable([]int{node}, func(member int) []int {
		n := &a.sys.Nodes[member]
		switch clauses := a.Services[member].Replicas; {
		case a.graph.WaitsForLatency(member):
			isKnown = false
		case a.inherit(member) != nil:
			found = append(found, member)
		case n.Kind == model.Pool || n.Kind == model.Standby && lower.ActiveCount(n) == 1:
			return n.Children
		case len(clauses) > 0:
			for _, clause := range clauses {
				replicasOf[member] = append(replicasOf[member], replicasAt(a.sys, clause)...)
			}
		default:
			isKnown = false
		}
		return replicasOf[member]
	})
	if !isKnown {
		return nil
	}
	maps.Copy(a.Inherited, replicasOf)
	return found
}

// inherit returns the latency of node, or nil if it has no single distribution. On the way, it gives each
// service without a latency the one that all its replicas have.
func (a *Analysis) inherit(node int) dist.Law {
	n := &a.sys.Nodes[node]
	if n.Kind == model.Standby {
		for _, member := range n.Children {
			a.inherit(member)
		}
	}
	_, isVisited := a.Inherited[node]
	service, isService := a.Services[node]
	if !isService || isVisited || a.sys.AnswersIn(node) != nil || len(service.Replicas) == 0 {
		return a.sys.AnswersIn(node)
	}
	a.Inherited[node] = nil // in case of a dependency cycle
	var replicas []int
	for _, clause := range service.Replicas {
		replicas = append(replicas, replicasAt(a.sys, clause)...)
	}
	law := a.inherit(replicas[0])
	differs := func(replica int) bool {
		return !reflect.DeepEqual(a.inherit(replica), law) || a.graph.WaitsForLatency(replica)
	}
	if law == nil || slices.ContainsFunc(replicas, differs) {
		return nil
	}
	a.Inherited[node] = replicas
	a.sys.Answers[n.Name] = law
	return law
}
