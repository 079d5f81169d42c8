// Package parts creates the things that fail: components, failure domains, replicas and network links. It reads their
// failure modes, places them in domains, and gives each a leaf node on request. Package nodes combines these leaves.
package parts

import (
	"nines/dsl/internal/resolve"
	"nines/dsl/internal/symbols"
)

// A Builder records which replicas, leaves, networks and detectors the declarations have become, and which capacities
// are percentages.
type Builder struct {
	*resolve.Resolver

	ReplicaParts      map[ReplicaKey]symbols.PartRange // the parts that each `P x n` created
	hasPlacementError bool                             // some part has an invalid failure domain
	leafOfPart        []int                            // by part: its leaf node, or model.None
	Networks          map[*symbols.Symbol]*Network
	detectors         map[*symbols.Symbol]int     // by detector: its index in Sys.Detectors
	CapacityShares    map[string][]*CapacityShare // by declared name, which may occur in several domains
	longFaults        []longFault
}

// New returns a Builder that adds parts to the system of r.
func New(r *resolve.Resolver) *Builder {
	return &Builder{
		Resolver:       r,
		ReplicaParts:   map[ReplicaKey]symbols.PartRange{},
		Networks:       map[*symbols.Symbol]*Network{},
		detectors:      map[*symbols.Symbol]int{},
		CapacityShares: map[string][]*CapacityShare{},
	}
}
