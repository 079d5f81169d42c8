package terraform

import (
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/importer/tfconfig"
)

// This file reads the number and the kind of the nodes of a Kubernetes cluster.

// A nodePool is a resource that declares nodes, or a block in such a resource.
type nodePool struct {
	tfconfig.Value
	owner *tfconfig.Resource
}

func poolsOf(resources ...*tfconfig.Resource) []nodePool {
	var pools []nodePool
	for _, r := range resources {
		pools = append(pools, nodePool{Value: r.Arguments(), owner: r})
	}
	return pools
}

func (p nodePool) has(path string) bool { return isGiven(p.owner, p.Get(path)) }

// poolSize returns the size at the first of the paths that the pool has, or false if it has none. An unknown size is 1.
func (n *node) poolSize(pool nodePool, paths ...string) (int, bool) {
	i := slices.IndexFunc(paths, pool.has)
	if i < 0 {
		return 0, false
	}
	size := pool.Get(paths[i])
	if _, known := size.Number(); !known {
		n.assume(size.Unknowns(), "`"+paths[i]+"` of %s is 1")
		return 1, true
	}
	return positiveOr(size, 0), true
}

// setNodes gives the cluster n a spare node if it has one, and lowers its number of zones to its number of nodes. If
// sizeOf finds no size for a pool, nothing changes.
func (n *node) setNodes(pools []nodePool, sizeOf func(nodePool) (int, bool)) {
	nodes := 0
	for _, pool := range pools {
		size, found := sizeOf(pool)
		if !found {
			return
		}
		nodes += size
	}
	nodes = max(nodes, 1)
	n.Instances = min(nodes, 2) // further spares hardly change the result
	hasEnough := condition{met: nodes >= n.Zones, missing: "it has fewer nodes than zones"}
	if !n.proves(fmt.Sprintf("%%s uses %d of its zones", nodes), hasEnough) {
		n.Zones = nodes
	}
}

// spotPaths lists where the pools of EKS, AKS and GKE ask for spot capacity, with the word "spot" or with true.
var spotPaths = []string{"capacity_type", "priority", "node_config.spot", "node_config.preemptible"}

// setSpotNodes marks the cluster n as spot capacity if any of its pools may be. The Terraform files do not show which
// pool a workload selects. Call it after setNodes.
func (n *node) setSpotNodes(pools []nodePool) {
	var causes []tfconfig.Ref
	spotPools := 0
	for _, pool := range pools {
		isSpot := false
		for _, path := range spotPaths {
			text, known := pool.Get(path).Text()
			isUnknown := !known && pool.has(path)
			if isUnknown {
				causes = append(causes, pool.Get(path).Unknowns()...)
			}
			isSpot = isSpot || isUnknown || text == "true" || strings.EqualFold(text, "spot")
		}
		if isSpot {
			spotPools++
		}
	}
	n.Spot = spotPools > 0
	switch {
	case !n.Spot:
	case causes != nil:
		n.assume(causes, "the workloads of %s run on spot nodes")
	case spotPools < len(pools):
		n.simplify("the workloads of %s run on its spot nodes, although it also has other nodes")
	case max(n.Instances, n.Zones) > 1:
		n.simplify(takenSingly)
	}
}
