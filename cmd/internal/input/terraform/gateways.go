package terraform

import (
	"slices"

	"nines/cmd/internal/input/tfconfig"
)

// This file models how requests reach the services. They pass through gateways, such as load balancers. Where a request
// has several alternative destinations, called origins, the import adds a router node that chooses among them.

// A route is one of the places to which a router can send a request.
type route struct {
	rank    int     // lower ranks are preferred
	targets []*node // a request needs all of them
}

// addRouters adds a router for each group of origins that can replace each other, such as the regions behind a DNS
// name with failover. The gateway of a group with a single origin just forwards to that origin.
func (im *importer) addRouters() {
	for _, p := range providers() {
		for _, o := range p.origins {
			for _, group := range im.originGroups(o) {
				im.addRouter(o, group)
			}
		}
	}
}

// originGroups returns the resources of a type of origin, in groups whose members can replace each other. It omits
// resources that belong to no group.
func (im *importer) originGroups(o origin) [][]*tfconfig.Resource {
	var groups [][]*tfconfig.Resource
	index := map[any]int{} // by the key of a group: its index in groups
	for _, r := range im.ofTypes(o.types) {
		key := originGroupKey(o, r)
		if key == nil {
			continue
		}
		if _, known := index[key]; !known {
			index[key] = len(groups)
			groups = append(groups, nil)
		}
		groups[index[key]] = append(groups[index[key]], r)
	}
	return groups
}

// originGroupKey returns a key for the group of the origin r, or nil if r is in no group. Origins with the same key
// can replace each other.
func originGroupKey(o origin, r *tfconfig.Resource) any {
	// Most origins refer to a resource that represents their group, in the argument at o.groupPath. DNS records have no
	// such resource.
	if isDNSRecord := o.groupPath == ""; !isDNSRecord {
		if groups := referenced(r, o.groupPath); len(groups) > 0 {
			return groups[0]
		}
		return nil
	}
	// DNS records are alternatives if they have a routing policy, and the same name and type.
	if hasRoutingPolicy := isSet(r, "set_identifier"); hasRoutingPolicy {
		return recordName(r) + " " + r.Get("type").Spell(placeholder)
	}
	return nil
}

// addRouter adds a router node for a group of origins. The router has a route for each origin that is switched on and
// leads to a node. With fewer than two routes, it adds no router, and lets the group's gateways forward to the origin.
func (im *importer) addRouter(o origin, group []*tfconfig.Resource) {
	owner := group[0] // the resource that represents the group; for DNS records, it is the first record
	var gateways []*tfconfig.Resource
	if o.groupPath != "" {
		owner = referenced(group[0], o.groupPath)[0]
		gateways = referenced(owner, o.gatewayPath)
	}
	routes, origins := im.usableRoutes(o, group)
	if len(routes) < 2 {
		for _, r := range origins {
			for _, g := range gateways {
				im.forwards[g] = append(im.forwards[g], referenced(r, o.targetPath)...)
			}
		}
		return
	}
	n := im.newRouter(owner)
	n.setRoutes(routes)
	for _, r := range origins {
		im.nodeOf[r] = n
		if rank := r.Get(o.rankPath); !rank.IsKnown() {
			n.assume(rank.Unknowns(), "the origins of %s have the same priority")
		}
	}
	gatewayNodes := im.reach(graph{}, gateways...) // With no edges to follow, reach just looks up the nodes.
	for _, g := range gatewayNodes {
		n.needGateway(g)
	}
}

// usableRoutes returns the origins in a group that are switched on and lead to a node, and a route for each of them.
func (im *importer) usableRoutes(o origin, group []*tfconfig.Resource) (routes []route, origins []*tfconfig.Resource) {
	for _, r := range group {
		enabled, _ := r.Get("enabled").Text()
		weight, _ := r.Get("weighted_routing_policy.weight").Text()
		targets := im.servingNodes(referenced(r, o.targetPath))
		if enabled != "false" && weight != "0" && len(targets) > 0 {
			origins = append(origins, r)
			routes = append(routes, route{rank: rankOf(r.Get(o.rankPath)), targets: targets})
		}
	}
	return routes, origins
}

// newRouter adds and returns a router without routes, as the node of r. A router belongs to no region.
func (im *importer) newRouter(r *tfconfig.Resource) *node {
	n := im.newNode(r, kind{role: router, noun: "site"})
	n.Region = ""
	return n
}

// newRouterBehind adds and returns a router that shares its resource with the gateway g. In im.nodeOf, that resource
// still maps to g.
func (im *importer) newRouterBehind(g *node) *node {
	n := im.newRouter(g.resource)
	im.nodeOf[g.resource] = g
	return n
}

// setRoutes gives the router n its routes, and marks their targets as called, which keeps them in the model.
func (n *node) setRoutes(routes []route) {
	n.routes = routes
	for _, route := range routes {
		for _, target := range route.targets {
			target.called = true
		}
	}
}

// rankOf converts the priority of an origin, or the failover role of a DNS record, to a rank. SECONDARY is 2. PRIMARY
// and a missing or unknown priority are 1.
func rankOf(priority tfconfig.Value) int {
	if text, _ := priority.Text(); text == "SECONDARY" {
		return 2
	}
	return positiveOr(priority, 1)
}

// servingNodes returns the nodes that finally serve a request to any of the resources. It looks past gateways.
func (im *importer) servingNodes(resources []*tfconfig.Resource) []*node {
	return im.pastGateways(im.reach(im.forwards, resources...))
}

// pastGateways returns the nodes with each gateway replaced by the nodes that it finally leads to.
func (im *importer) pastGateways(nodes []*node) []*node {
	var targets []*node
	seen := map[*node]bool{}
	queue := slices.Clone(nodes)
	for i := 0; i < len(queue) && im.config.Spend(1); i++ { // Spend enforces the work limit of the import
		n := queue[i]
		if seen[n] {
			continue
		}
		seen[n] = true
		if n.kind.role == gateway {
			next := im.forwards[n.resource] // the resources to which the gateway passes requests
			queue = append(queue, im.reach(im.forwards, next...)...)
		} else {
			targets = append(targets, n)
		}
	}
	return targets
}

// runsCode reports whether n runs the team's own code.
func (n *node) runsCode() bool { return n.kind.role == workload || n.kind.role == function }

// connectGateways makes each service depend on the gateways in front of it. If a gateway leads to something other than
// a service, such as a bucket with a website, it adds a router for that.
func (im *importer) connectGateways() {
	for _, n := range slices.Clone(im.nodes) { // connectGateway can add nodes
		if n.kind.role == gateway {
			im.connectGateway(n)
		}
	}
}

// connectGateway makes the services and routers behind the gateway g depend on g.
//
// Other targets cannot have dependencies. An example is a bucket with a website behind a CDN. For such targets,
// connectGateway uses one router to represent the whole site. That router depends on g and on all of those targets.
func (im *importer) connectGateway(g *node) {
	targets := im.pastGateways([]*node{g})
	var site *node // the router that represents the site; it is added below if it is needed and does not exist yet
	for _, target := range targets {
		if target.resource == g.resource { // g already has a router, for one of its origin groups
			site = target
			break
		}
	}
	for _, target := range targets {
		if target.runsCode() || target.kind.role == router {
			target.needGateway(g)
			continue
		}
		if site == nil {
			site = im.newRouterBehind(g)
			site.needGateway(g)
		}
		site.addCall(target, noDoubt)
	}
}

// needGateway makes n depend on a gateway in front of it. The first gateway that is not internal becomes the entry
// through which users reach n.
func (n *node) needGateway(g *node) {
	n.addCall(g, noDoubt)
	if internal, _ := g.resource.Get("internal").Text(); internal != "true" && n.entry == nil {
		n.entry = g
	}
}
