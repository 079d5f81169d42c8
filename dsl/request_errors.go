package dsl

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model"
)

// Errors at random are modelled as calls that get lost.

// readErrors records the share of the answers of a component or service that are errors.
func (b *builder) readErrors(sym *symbol) {
	if c := atMostOne[*syntax.Errors](b, sym, "errors"); c != nil {
		if share := b.probability(c.Share, "`errors`"); share.P > 0 {
			b.errors[sym.full] = share
		}
	}
}

// errorsOf returns the share of the requests to a part, or to a pool or standby of parts, that get an error after all its retries.
func (b *builder) errorsOf(node int) (share model.Prob) {
	n := &b.sys.Nodes[node]
	if n.Kind == model.Leaf && b.sys.Parts[n.Part].Kind != model.ServiceItself {
		return b.errors[b.sys.Parts[n.Part].Template]
	}
	if !n.Kind.IsGroup() && n.Kind != model.Connected || b.sys.Stacked(node) {
		return share
	}
	share = b.errorsOf(n.Children[0])
	unlike := slices.ContainsFunc(n.Children, func(child int) bool { return b.errorsOf(child) != share })
	cache := slices.ContainsFunc(b.symbols, func(sym *symbol) bool { return sym.kind == cacheKind && sym.node == node })
	if unlike || share.P > 0 && (cache || n.Kind != model.Pool && (n.Kind != model.Standby || n.K > 1)) {
		if waits, made := strings.CutPrefix(n.Name, startOf); made {
			b.reportAt("E094", n.Pos,
				"`errors` is not supported here: `%s` starts on demand, "+
					"and nines cannot combine that with different error rates among the alternatives.", waits).
				help("Give every alternative the same `errors`, or remove `errors` from this one.")
			return model.Prob{}
		}
		b.reportAt("E094", n.Pos,
			"`errors` is not supported for the members of `%s`. "+
				"It works only in a pool or single-active standby whose members all have the same error rate.",
			b.sys.NameOf(node)).
			help("Move `errors` to a service that depends on the group.")
		return model.Prob{}
	}
	if tries := float64(min(n.Retry+1, len(n.Children))); share.P > 0 && tries > 1 {
		return model.ProbOf(math.Pow(share.P, tries))
	}
	return share
}

// either returns the probability of one of two independent things; the zero Prob is none.
func either(a, b model.Prob) model.Prob {
	if a.P == 0 || b.P == 0 {
		return cmp.Or(a, b)
	}
	return a.Not().And(b.Not()).Not()
}

// propagateErrors wraps each dependency on something with errors in a call. An existing call retries the errors too.
func (b *builder) propagateErrors() {
	if len(b.errors) == 0 {
		return
	}
	count := len(b.sys.Nodes)
	shares, behind := make([]model.Prob, count), map[int]int{} // of the nodes with errors; of a service, itself without them
	for node := range count {
		shares[node] = b.errorsOf(node)
	}
	asked := map[int]int{} // the call that all share who make none of their own
	ask := func(node int, share model.Prob) int {
		if _, made := asked[node]; !made {
			n := model.NewNode(model.Called, node)
			n.Call, n.Pos = &model.Call{Network: model.None, Errors: share}, b.sys.Nodes[node].Pos
			asked[node] = b.addBeside(n, node)
		}
		return asked[node]
	}
	for sym := range b.all() {
		if sym.kind != serviceKind {
			continue
		}
		retried := slices.ContainsFunc(b.sys.Nodes, func(n model.Node) bool {
			return n.Kind == model.Called && n.Call.Retry > 0 && n.Children[0] == sym.node
		})
		share := b.errors[sym.full]
		if share.P == 0 && !retried {
			continue
		}
		for _, child := range b.sys.Nodes[sym.node].Children {
			if c := &b.sys.Nodes[child]; c.Kind == model.Pool && c.Name == "" {
				share, shares[child] = either(share, shares[child]), model.Prob{}
			}
		}
		if share.P > 0 {
			inner := b.moveToNewNode(sym.node)
			call := ask(inner, share)
			behind[sym.node], shares[sym.node], b.sys.Nodes[sym.node].Children = inner, share, []int{call}
		}
	}
	for node := range b.sys.Nodes {
		n := b.sys.Nodes[node]
		if n.Kind.IsGroup() && !b.sys.Stacked(node) || n.Kind == model.Called && node >= count || b.watched[node] {
			continue
		}
		for _, list := range [][]int{n.Children, n.Uses} {
			for i, child := range list {
				inner, service := behind[child]
				switch {
				case child >= count || shares[child].P == 0:
				case n.Kind == model.Called:
					if n.Call.Errors = shares[child]; service {
						list[i] = inner
					}
				case !service:
					list[i] = ask(child, shares[child])
					b.traffic.move(edge{node, child}, edge{node, list[i]})
				}
			}
		}
	}
	for i := range b.sys.Targets {
		if t := &b.sys.Targets[i]; b.sys.Nodes[t.Node].Kind == model.Standby && shares[t.Node].P > 0 {
			t.Node = ask(t.Node, shares[t.Node])
		}
	}
}

// checkCalls reports calls whose tries can never fail.
func (b *builder) checkCalls() {
	if len(b.errors) > 0 && b.failed() { // nobody has looked for errors
		return
	}
	for _, node := range b.bareCalls {
		if n := &b.sys.Nodes[node]; n.Call.Errors.P == 0 {
			b.reportAt("E056", n.Pos,
				"`calls` has no `timeout` and no network (`over`), so it has no lost or late requests to model.").
				help("Write `needs` for a plain dependency, or add a timeout such as `timeout 500ms`.")
		}
	}
}

// addBeside appends a node that is declared in the same space as the node other.
func (b *builder) addBeside(n model.Node, other int) int {
	b.sys.Nodes, b.spaces = append(b.sys.Nodes, n), append(b.spaces, b.spaces[other])
	return len(b.sys.Nodes) - 1
}

// moveToNewNode moves the contents of a service node into a new node and returns that.
func (b *builder) moveToNewNode(service int) int {
	inner := b.addBeside(b.sys.Nodes[service], service)
	n, t := &b.sys.Nodes[service], &b.traffic
	if n.Deploys != model.None {
		b.sys.Deploys[n.Deploys].Service = inner
	}
	for _, child := range slices.Concat(n.Children, n.Uses) {
		t.move(edge{service, child}, edge{inner, child})
	}
	for _, rates := range []map[int]float64{t.demand, t.capacity} {
		if rate, said := rates[service]; said {
			rates[inner] = rate
			delete(rates, service)
		}
	}
	if t.weekly[service] != nil {
		t.weekly[inner] = t.weekly[service]
	}
	n.Children, n.Uses, n.Deploys = nil, nil, model.None
	return inner
}
