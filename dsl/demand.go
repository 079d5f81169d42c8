package dsl

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"nines/dsl/syntax"
	"nines/model"
)

// An edge leads from a service to a node that it sends requests to.
type edge struct{ service, asked int }

// traffic holds the demands and capacities of a model.
type traffic struct {
	demand   map[int]float64        // of services, by their nodes
	needs    map[edge][]float64     // of each use of the edge; 0: the demand of the service
	capacity map[int]float64        // of services, by their nodes
	weekly   map[int]*model.Traffic // of services whose demand goes by the week
	whole    map[int]bool           // nodes of which all requests go to each branch
	inflow   [][]model.Load         // of each node
	first    syntax.Node            // the first demand of the file
}

// capacity reads the capacity among the clauses of a component or service, 0
// for none.
func (b *builder) capacity(s subject, clauses []syntax.Clause) float64 {
	said := syntax.OfType[*syntax.Capacity](clauses)
	if len(said) == 0 {
		return 0
	}
	c := said[0]
	if n, literal := c.Rate.(*syntax.Number); literal && strings.HasSuffix(n.Text, "%") && s.kind == componentKind {
		b.capacityShares[s.name] = &capacityShare{c.Rate, b.probability(c.Rate, "`capacity`"), false}
		return 0
	}
	if s.kind == domainKind {
		b.report("E043", c.Span,
			"Domain `%s` cannot have a `capacity`: a failure domain does not serve requests.", s.name).
			help("Move `capacity` to the components in it.")
		return 0
	}
	return b.positive(c.Rate, "`capacity`", requestRate)
}

// demand reads a demand, 0 for none.
func (b *builder) demand(q syntax.Quantity) float64 {
	if q == nil {
		return 0
	}
	if b.traffic.first == nil {
		b.traffic.first = q
	}
	return b.positive(q, "`demand`", requestRate)
}

// serviceDemand reads the demand of a service. A weekly demand weights the downtime, so it matters even without
// capacities.
func (b *builder) serviceDemand(service int, d *syntax.Demand) {
	b.traffic.demand[service] = b.demand(d.Rate)
	if hours := hoursOf(d.Hours); hours != nil {
		b.traffic.weekly[service] = &model.Traffic{Hours: hours, Within: b.traffic.demand[service], Outside: b.demand(d.Else)}
	}
}

// own returns the loads that a service declares itself.
func (t *traffic) own(service int) []model.Load {
	if w := t.weekly[service]; w != nil {
		return []model.Load{{Demand: w.Within, Hours: w.Hours}, {Demand: w.Outside, Hours: w.Hours.Others()}}
	}
	return []model.Load{{Demand: t.demand[service]}}
}

// move transfers the demands of one edge to another.
func (t *traffic) move(from, to edge) {
	if rates, said := t.needs[from]; said {
		t.needs[to] = rates
		delete(t.needs, from)
	}
}

// add adds loads to a node, merging those that pass the same fronts.
func (t *traffic) add(node int, loads []model.Load) {
	have := t.inflow[node]
	for _, l := range loads {
		i := slices.IndexFunc(have, func(h model.Load) bool {
			return slices.Equal(h.Fronts, l.Fronts) && reflect.DeepEqual(h.Hours, l.Hours)
		})
		if i < 0 {
			have = append(have, l)
		} else {
			have[i].Demand += l.Demand
		}
	}
	t.inflow[node] = have
}

// scaled returns loads multiplied by a share, with further fronts before them.
func scaled(loads []model.Load, share float64, fronts ...model.Front) []model.Load {
	loads = slices.Clone(loads)
	for i := range loads {
		loads[i].Demand *= share
		loads[i].Fronts = slices.Concat(loads[i].Fronts, fronts)
	}
	return loads
}

// propagateDemand propagates demands down to the nodes that have a capacity. Every request to a service makes one to each
// of its dependencies, and every request to a structure one to each of its branches. A mix, a cache and a fallback
// pass on only some of their requests.
func (b *builder) propagateDemand() {
	t := &b.traffic
	if t.first == nil {
		b.warnUnusedCapacity()
		return
	}
	t.inflow = make([][]model.Load, len(b.sys.Nodes))
	// First come the requests of which the file says how many there are: those of
	// services that say their own demand, and of needs that do. What is left asks as
	// often as it is asked.
	left := hardNeeds(b.sys, func(n *model.Node) bool {
		return !n.Kind.IsGroup() || slices.ContainsFunc(n.Children, func(child int) bool { return b.sys.Nodes[child].Kind != model.Leaf })
	})
	for service := range b.sys.Nodes {
		n := &b.sys.Nodes[service]
		if n.Kind != model.Service {
			continue
		}
		left.Nodes[service].Children = nil
		for _, child := range slices.Concat(n.Children, n.Uses) {
			rate, e := 0.0, edge{service, child}
			if rates := t.needs[e]; len(rates) > 0 {
				rate, t.needs[e] = rates[0], rates[1:]
			}
			if rate > 0 {
				t.add(child, []model.Load{{Demand: rate}})
			} else if t.demand[service] > 0 {
				t.add(child, t.own(service))
			} else {
				left.Nodes[service].Children = append(left.Nodes[service].Children, child)
			}
		}
	}
	st := model.NewStructure(left)
	bounded := make([]bool, len(st.Components)) // has a capacity or asks one that has
	for c, nodes := range st.Components {
		bounded[c] = slices.ContainsFunc(nodes, func(node int) bool {
			return b.limit(node) > 0 || slices.ContainsFunc(left.Nodes[node].Children, func(child int) bool { return bounded[st.Component[child]] })
		})
	}
	for c, nodes := range slices.Backward(st.Components) {
		asked := slices.ContainsFunc(nodes, func(node int) bool { return t.inflow[node] != nil })
		if asked && bounded[c] && st.Cyclic(c) {
			path := cycleThrough(st, slices.Min(nodes))
			b.reportAt("E086", b.sys.Nodes[path[0]].Pos,
				"The load cannot be calculated, because requests flow in a cycle: %s.", b.cycleText(path)).
				help("Remove a dependency from the cycle, or give one of its services its total request rate, such as `demand 300 rps`.")
			return
		}
		for _, node := range nodes {
			n, loads := &left.Nodes[node], t.inflow[node]
			for i, child := range n.Children {
				switch {
				case n.Kind == model.Connected: // asks nobody
				case n.Kind == model.Mix && !t.whole[node]:
					t.add(child, scaled(loads, n.Shares[i].P))
				case n.Kind == model.Called:
					t.add(child, scaled(loads, b.sys.Arrivals(n.Call)))
				case n.Kind == model.Cached && i == 1:
					t.add(child, scaled(loads, 1, model.Front{Cache: n.Children[0], Hit: n.Hit}))
				case n.Kind == model.Else && i == 1 && bounded[st.Component[child]]:
					t.add(child, b.overflow(node, loads))
				default:
					t.add(child, loads)
				}
			}
		}
	}
	b.loadNodes()
	b.resolveOverflows()
	b.warnUnusedCapacity()
}

// loadNodes stores the loads in the nodes that have a capacity. A single part is wrapped in a pool of one.
func (b *builder) loadNodes() {
	for service := range b.traffic.demand {
		b.traffic.inflow[service] = b.traffic.own(service)
	}
	pools := map[int]int{} // of such parts
	for node, loads := range b.traffic.inflow {
		n, limit := &b.sys.Nodes[node], b.limit(node)
		switch {
		case len(loads) == 0 || limit == 0:
		case n.Kind == model.Leaf:
			pool := model.NewNode(model.Pool, node)
			pool.K, pool.Loads, pool.Pos = 1, loads, n.Pos
			pools[node] = len(b.sys.Nodes)
			b.sys.Nodes = append(b.sys.Nodes, pool)
		case n.Kind == model.Pool: // carries as much as its members that answer
			n.Loads = loads
		case n.Kind == model.Standby:
			n.Loads, n.Capacity = loads, b.fixedCapacity(n)
		default:
			n.Loads, n.Capacity = loads, limit
		}
	}
	for i := range b.sys.Nodes {
		n := &b.sys.Nodes[i]
		for _, load := range n.Loads {
			for k, front := range load.Fronts {
				if pool, ok := pools[front.Cache]; ok {
					load.Fronts[k].Cache = pool
				}
			}
		}
		if n.Kind.IsGroup() && !b.sys.Stacked(i) {
			continue
		}
		for _, nodes := range [][]int{n.Children, n.Uses} {
			for k, node := range nodes {
				if pool, ok := pools[node]; ok && (n.Kind != model.Standby || b.canBeWrapped(node)) {
					nodes[k] = pool
				}
			}
		}
	}
}

// canBeWrapped reports whether a component in a standby of services behaves the same inside a pool of one. It does not
// if it starts on demand or is a shared spare.
func (b *builder) canBeWrapped(leaf int) bool {
	part := &b.sys.Parts[b.sys.Nodes[leaf].Part]
	standbys := 0
	for i := range b.sys.Nodes {
		if n := &b.sys.Nodes[i]; n.Kind == model.Standby && slices.Contains(n.Children, leaf) {
			standbys++
		}
	}
	return standbys == 1 && part.Start() == model.None && (part.Static == nil || part.Static.Q == 0)
}

// fixedCapacity returns the capacity of a standby of components, or 0 if it depends on which members are active.
func (b *builder) fixedCapacity(n *model.Node) float64 {
	for _, member := range n.Children {
		if b.limit(member) != b.limit(n.Children[0]) {
			return 0
		}
	}
	return b.sys.ActiveCapacity(n, nil)
}

// limit returns the capacity of a service or part, of a group the smallest of its
// members; 0 without.
func (b *builder) limit(node int) float64 {
	n, least := &b.sys.Nodes[node], 0.0
	switch {
	case n.Kind == model.Service:
		return b.traffic.capacity[node]
	case n.Kind == model.Leaf:
		return b.sys.Parts[n.Part].Capacity
	case n.Kind.IsGroup() && !b.sys.Stacked(node):
		for _, child := range n.Children {
			if c := b.limit(child); c > 0 && (least == 0 || c < least) {
				least = c
			}
		}
	}
	return least
}

// warnUnusedCapacity warns of capacities that never bound anything.
func (b *builder) warnUnusedCapacity() {
	loaded := map[string]bool{}
	needed := b.sys.Needed()
	for i := range b.sys.Nodes {
		n := &b.sys.Nodes[i]
		if n.Loads == nil || n.Name == "" && !needed[i] {
			continue
		}
		loaded[n.Name] = true
		for _, child := range n.Children {
			if leaf := &b.sys.Nodes[child]; leaf.Kind == model.Leaf {
				loaded[b.sys.Parts[leaf.Part].Template] = true
			}
		}
	}
	bounded := false
	for sym := range b.all() {
		where := "a service that depends on it"
		switch {
		case sym.part != nil && sym.part.Capacity > 0:
		case sym.kind == serviceKind && b.traffic.capacity[sym.node] > 0:
			where = "this service"
		default:
			continue
		}
		if bounded = true; !loaded[sym.full] {
			b.report("W128", sym.name.Span,
				"The `capacity` of %s `%s` has no effect on the results: no `demand` reaches it.",
				sym.kind, sym.name.Text).
				help("Add the request rate to %s, such as `demand 300 rps`.", where)
		}
	}
	if b.traffic.first != nil && !bounded && len(b.traffic.weekly) == 0 {
		b.report("W129", b.traffic.first.Extent(),
			"`demand` has no effect on the results: no component or service has a `capacity`.").
			help("Add a limit to the components that serve these requests, such as `capacity 100 rps`.")
	}
}

// capacityName returns the name of a node with a load. An unnamed pool is named after its service or component.
func (b *builder) capacityName(n *model.Node) string {
	if n.Name != "" {
		return n.Name
	}
	part := &b.sys.Parts[b.sys.Nodes[n.Children[0]].Part]
	return cmp.Or(part.Group, part.Name)
}

// everythingUp returns the state of a system in which nothing has failed yet.
func everythingUp(sys *model.System) model.Snapshot {
	s := model.Snapshot{
		Conditions: make([]model.Condition, len(sys.Parts)),
		Live:       make([]int, len(sys.Deploys)),
		Groups:     slices.Repeat([]model.Outcome{model.OK}, len(sys.Nodes)),
		Active:     make([][]int, len(sys.Nodes)),
	}
	for node := range sys.Nodes {
		if n := &sys.Nodes[node]; n.Kind == model.Standby {
			for member := range max(n.K, 1) {
				s.Active[node] = append(s.Active[node], member)
			}
		}
	}
	return s
}

// maxOverloadNames limits the names listed in an overload warning.
const maxOverloadNames = 3

// warnOverload warns of nodes that are overloaded even when everything is up, unless that loses no
// request. Of several on the path of the same requests it reports the one that rejects the most, and names the others.
func (b *builder) warnOverload() {
	if b.traffic.first == nil {
		return
	}
	type overload struct {
		node                   int
		demand, capacity, away float64
		others                 []string // on the way
	}
	var all []overload
	busiest := b.sys.Busiest()
	up := model.NewStructure(busiest).Evaluate(everythingUp(b.sys))
	askers := make([][]int, len(b.sys.Nodes))
	for i := range busiest.Nodes {
		n := &busiest.Nodes[i]
		for _, child := range slices.Concat(n.Children, n.Uses) {
			askers[child] = append(askers[child], i)
		}
		if n.Loads == nil {
			continue
		}
		demand := n.Load(func(cache int) model.Shares {
			shares, _ := up.Shares(cache) // the engines report a cycle that does not settle
			return shares
		})
		capacity := b.sys.Carries(n, func(int) model.Condition { return model.Up })
		if away := model.Always(model.OK).Shed(capacity, demand).None; away > 0 {
			all = append(all, overload{node: i, demand: demand, capacity: capacity, away: away})
		}
	}
	harmless := b.harmlessOverloads()
	all = slices.DeleteFunc(all, func(o overload) bool { return harmless[o.node] })
	slices.SortStableFunc(all, func(a, b overload) int { return cmp.Compare(b.away, a.away) })
	for work := 0; len(all) > 0 && work < maxGroupWork; {
		worst := all[0]
		// Up to the services that say the demand, and from these down to all that it reaches.
		above := reachable([]int{worst.node}, func(node int) []int {
			if b.traffic.demand[node] > 0 {
				return nil
			}
			return askers[node]
		})
		met := reachable(slices.Collect(maps.Keys(above)), func(node int) []int {
			n := &b.sys.Nodes[node]
			return slices.DeleteFunc(slices.Concat(n.Children, n.Uses), func(child int) bool { return b.traffic.demand[child] > 0 })
		})
		work += len(above) + len(met)
		all = slices.DeleteFunc(all, func(o overload) bool {
			if n := &b.sys.Nodes[o.node]; met[o.node] && o.node != worst.node {
				name := b.capacityName(n)
				if !slices.Contains(worst.others, name) && len(worst.others) <= maxOverloadNames {
					worst.others = append(worst.others, name)
				}
			}
			return met[o.node]
		})
		also := ""
		if len(worst.others) > maxOverloadNames {
			also = fmt.Sprintf(" The same requests also overload `%s` and others.",
				strings.Join(worst.others[:maxOverloadNames], "`, `"))
		} else if len(worst.others) > 0 {
			also = fmt.Sprintf(" The same requests also overload %s.", quotedList(worst.others, maxOverloadNames))
		}
		requests := "requests"
		if b.sys.Nodes[worst.node].TakesOverflow() {
			requests = "the requests that reach this fallback"
		}
		at := b.sys.Nodes[worst.node].Pos
		when := "Even with everything up"
		if slices.ContainsFunc(b.list, func(d *diagnostic) bool { return d.Code == "W140" && d.Pos == at }) {
			when = "When this fallback gets its full load"
		}
		b.reportAt("W135", at,
			"%s, %.3g%% of %s are rejected: "+
				"the demand is %.4g rps, but the capacity is only %.4g rps.%s",
			when, 100*worst.away, requests, worst.demand, worst.capacity, also).
			help("Add capacity, or lower `demand` if it is too high. The demands of all callers add up.")
	}
}
