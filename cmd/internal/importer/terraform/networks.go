package terraform

import (
	"slices"

	"nines/cmd/internal/importer/tfconfig"
)

// Several private DNS zones or namespaces can declare the same host name. A caller sees only one of them.

// hostZonePaths lists where a resource that declares a host name refers to its DNS zone, namespace or environment.
const hostZonePaths = `zone_id namespace_id dns_config.namespace_id managed_zone
	service_connect_configuration.namespace container_app_environment_id`

// networkPaths lists where a resource refers to its network, or to another resource in that network.
const networkPaths = launchPaths + " " + securityGroupPaths + ` network_configuration.subnets vpc_config.subnet_ids
	vpc_zone_identifier subnet_id vpc_id vpc version.instance_template network_interface.network
	network_interface.subnetwork network private_visibility_config.networks`

// hostZoneOf returns the DNS zone, namespace or environment of r, or r itself if the files do not show one.
func hostZoneOf(r *tfconfig.Resource) *tfconfig.Resource {
	return append(referenced(r, hostZonePaths), r)[0]
}

// isPrivateZone reports whether r is a DNS zone or a namespace of AWS that only its own networks can see.
func isPrivateZone(r *tfconfig.Resource) bool { return isSet(r, "vpc") }

// withNetworks returns r and the resources that networkPaths lead to, such as its subnets and their VPC.
func withNetworks(r *tfconfig.Resource) []*tfconfig.Resource {
	all := []*tfconfig.Resource{r}
	seen := map[*tfconfig.Resource]bool{r: true}
	for i := 0; i < len(all); i++ {
		for _, next := range referenced(all[i], networkPaths) {
			if !seen[next] {
				seen[next] = true
				all = append(all, next)
			}
		}
	}
	return all
}

// visible returns the resources that n finds under a host name which all of declared have. Those are the ones in its own
// namespace, or else in its network, or else, if all are private, in its region. Failing that, it may find any of them.
func (n *node) visible(declared []*tfconfig.Resource) []*tfconfig.Resource {
	const stepsPerZone = 20 // the cost of following networkPaths, for the work limit
	if len(declared) < 2 || !n.config.Spend(stepsPerZone*len(declared)) {
		return declared
	}
	ownZone := hostZoneOf(n.resource)
	networks := withNetworks(n.resource)
	var inZone, inNetwork, inRegion []*tfconfig.Resource
	allPrivate := true
	for _, r := range declared {
		zone := hostZoneOf(r)
		if zone == ownZone && zone != n.resource {
			inZone = append(inZone, r)
		}
		isShared := func(network *tfconfig.Resource) bool { return slices.Contains(networks, network) }
		if zone != r && slices.ContainsFunc(withNetworks(zone), isShared) {
			inNetwork = append(inNetwork, r)
		}
		if region := regionOf(zone); region == n.Region || region == "" || n.Region == "" {
			inRegion = append(inRegion, r)
		}
		isService := kindOf(r.Type).role == workload // it has its name from Service Connect or Container Apps
		allPrivate = allPrivate && (isService || isPrivateZone(zone))
	}
	switch {
	case inZone != nil:
		return inZone
	case inNetwork != nil:
		return inNetwork
	case inRegion != nil && allPrivate:
		return inRegion
	}
	return declared
}
