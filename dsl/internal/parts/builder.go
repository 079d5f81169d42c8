// Package parts creates the things that fail, and places them in failure domains and networks.
package parts

import (
	"nines/dsl/internal/resolve"
	"nines/dsl/internal/symbols"
)

// A Builder holds the state of this stage for one load.
type Builder struct {
	*resolve.Resolver

	ReplicaParts      map[ReplicaKey]symbols.PartRange // the parts that each `P x n` created
	hasPlacementError bool                             // some part has an invalid failure domain
	leafOfPart        []int                            // by part: its leaf node, or model.None
	Networks          map[*symbols.Symbol]*Network
	detectors         map[*symbols.Symbol]int     // by detector: its index in sys.Detectors
	CapacityShares    map[string][]*CapacityShare // by declared name, which may occur in several domains
}

// New returns a Builder that builds on the stage below it.
func New(r *resolve.Resolver) *Builder {
	return &Builder{
		Resolver:       r,
		ReplicaParts:   map[ReplicaKey]symbols.PartRange{},
		Networks:       map[*symbols.Symbol]*Network{},
		detectors:      map[*symbols.Symbol]int{},
		CapacityShares: map[string][]*CapacityShare{},
	}
}
