package terraform

import (
	"slices"

	"nines/cmd/internal/tfconfig"
)

// addOriginGroups adds a router for each origin group of CloudFront, which tries its second origin if the first fails.
// A router is a node (an element of the generated model) that sends each request along one of several routes. The
// distribution then forwards to the router instead of the origins in the group.
func (im *importer) addOriginGroups() {
	for _, r := range im.ofTypes("aws_cloudfront_distribution") {
		distribution := im.nodeOf[r]
		for _, group := range r.Get("origin_group").Items() {
			routes, origins := im.routesOfGroup(r, group)
			if len(routes) < 2 {
				continue
			}
			n := im.newNode(r, kind{role: router, noun: "site"})
			im.nodeOf[r] = distribution // undo newNode's change: r must still map to the distribution, not to the router
			n.Region = ""               // a router belongs to no region
			n.routes = routes
			for _, route := range routes {
				for _, target := range route.targets {
					target.called = true // keeps the target in the model
				}
			}
			// The graph im.forwards connects resources, not nodes, so make up a resource for the router.
			standIn := im.config.Outside("origin group")
			im.nodeOf[standIn] = n
			isInGroup := func(origin *tfconfig.Resource) bool { return slices.Contains(origins, origin) }
			im.forwards[r] = append(slices.DeleteFunc(im.forwards[r], isInGroup), standIn)
		}
	}
}

// routesOfGroup returns a route for each member of an origin group that leads to something in the files. It also
// returns the resources that those members refer to.
func (im *importer) routesOfGroup(distribution *tfconfig.Resource, group tfconfig.Value) ([]route, []*tfconfig.Resource) {
	var routes []route
	var all []*tfconfig.Resource
	for rank, member := range group.Get("member.origin_id").Items() {
		var resources []*tfconfig.Resource
		for _, origin := range distribution.Get("origin").Items() {
			// Spend counts the comparison against the work limit of the import.
			if im.config.Spend(1) && isSameText(origin.Get("origin_id"), member) {
				for _, ref := range origin.Get("domain_name").Refs() {
					resources = append(resources, ref.Resource)
				}
			}
		}
		// Follow the requests to this origin through any gateways, to the nodes that finally serve them.
		if targets := im.behind(im.reach(im.forwards, resources...)); len(targets) > 0 {
			routes = append(routes, route{rank: rank, targets: targets})
			all = append(all, resources...)
		}
	}
	return routes, all
}

// isSameText reports whether two texts have the same known parts and the same unknown parts, so that they are equal
// whatever the unknown parts turn out to be.
func isSameText(a, b tfconfig.Value) bool {
	return a.Spell(placeholder) == b.Spell(placeholder) && slices.Equal(a.Unknowns(), b.Unknowns())
}
