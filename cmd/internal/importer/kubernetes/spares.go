package kubernetes

import (
	"cmp"
	"fmt"
	"slices"

	"nines/cmd/internal/importer/topology"
	"nines/cmd/internal/importer/yaml"
)

// This file finds the pods of a pool that cannot take the place of the others.

// countOnly lowers the number of instances of p, and asks about that. why is a clause that gives the reason.
func (d *decoder) countOnly(p *pool, pods int, why string) {
	if pods < 1 || pods >= p.Instances || p.leftOut {
		return
	}
	claim := fmt.Sprintf("%s is as available as %d of its %d pods, because %s", p.Name, pods, p.Instances+p.Uncounted, why)
	d.topology.Assume(p.Name, claim, fmt.Sprintf("change its `x %d` to the number of pods that can replace each other.", pods))
	p.Uncounted += p.Instances - pods
	p.Instances = pods
	if pods == 1 {
		p.Spread = topology.Anywhere
		p.OwnDisks = false
		p.Recreated = p.Recreated || p.StopsFirst
	}
}

// readNodeRoles counts only the nodes of an Elasticsearch cluster that its roles make redundant.
func (d *decoder) readNodeRoles() {
	for _, resource := range d.operatedResources {
		if resource.kind == "Elasticsearch" {
			d.countOnly(resource.pools[0], elasticsearchVoters(resource.object), "they have different `node.roles`")
		}
	}
}

// readLocalTraffic counts the pods of a Service with `internalTrafficPolicy: Local` as one, unless only users call them.
func (d *decoder) readLocalTraffic() {
	for _, o := range d.objectsOf("Service") {
		if o.group != "" || o.Get("spec", "internalTrafficPolicy").Text() != "Local" {
			continue
		}
		for _, p := range poolsOf(d.selectWorkloads(o.Get("spec", "selector"), o.namespace)) {
			if p.Entry == "" || p.called && !slices.ContainsFunc(p.workloads, (*workload).isGateway) {
				d.countOnly(p, 1, "`internalTrafficPolicy: Local` keeps each call on its node")
			}
		}
	}
}

// readSubsets counts only the pods of the subset to which a VirtualService of Istio sends requests. Istio does not fail
// over to another subset. If several routes lead to a pool, the smallest subset counts.
func (d *decoder) readSubsets() {
	fewest := map[*pool]int{}
	subsets := d.subsetSizes()
	for _, o := range d.objectsOf("VirtualService") {
		for _, protocol := range []string{"http", "tls", "tcp"} {
			for _, route := range mainRoutes(tryGet(o.Node, "spec", protocol).Items()) {
				for _, to := range mainDestinations(route) {
					for _, p := range d.resolve(tryGet(to, "host").Text(), o.namespace) {
						if pods := subsets[subset{pool: p, name: tryGet(to, "subset").Text()}]; pods > 0 {
							fewest[p] = min(pods, cmp.Or(fewest[p], pods))
						}
					}
				}
			}
		}
	}
	for _, p := range d.pools {
		d.countOnly(p, fewest[p], "a VirtualService sends requests to one subset")
	}
}

// A subset is a part of a pool that a DestinationRule names.
type subset struct {
	pool *pool
	name string
}

// subsetSizes returns the number of pods in each subset.
func (d *decoder) subsetSizes() map[subset]int {
	sizes := map[subset]int{}
	for _, o := range d.objectsOf("DestinationRule") {
		for _, s := range tryGet(o.Node, "spec", "subsets").Items() {
			for _, p := range d.resolve(tryGet(o.Node, "spec", "host").Text(), o.namespace) {
				pods := 0
				for _, w := range p.workloads {
					if d.chargeWork(o.Pos(), 1) && d.hasLabels(w, tryGet(s, "labels")) {
						pods += w.podCount()
					}
				}
				sizes[subset{pool: p, name: tryGet(s, "name").Text()}] = pods
			}
		}
	}
	return sizes
}

// mainRoutes leaves out the routes that only match certain headers, queries or callers, because they lead to canaries. If
// all routes are like that, the requests must take one of them.
func mainRoutes(routes []*yaml.Node) []*yaml.Node {
	isGeneral := func(m *yaml.Node) bool {
		return cmp.Or(tryGet(m, "headers"), tryGet(m, "queryParams"), tryGet(m, "sourceLabels"), tryGet(m, "sourceNamespace")) == nil
	}
	isCanary := func(route *yaml.Node) bool {
		matches := tryGet(route, "match").Items()
		return len(matches) > 0 && !slices.ContainsFunc(matches, isGeneral)
	}
	if general := slices.DeleteFunc(slices.Clone(routes), isCanary); len(general) > 0 {
		return general
	}
	return routes
}

// mainDestinations returns the destinations with the highest weight in a route. The others are canaries.
func mainDestinations(route *yaml.Node) (destinations []*yaml.Node) {
	highest := 0
	for _, item := range tryGet(route, "route").Items() {
		weight := tryGet(item, "weight").Int(0)
		if weight > highest {
			highest = weight
			destinations = nil
		}
		if weight == highest {
			destinations = append(destinations, tryGet(item, "destination"))
		}
	}
	return destinations
}
