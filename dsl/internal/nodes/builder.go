// Package nodes combines parts into groups, services and systems.
package nodes

import (
	"nines/dsl/internal/latency"
	"nines/dsl/internal/lower"
	"nines/dsl/internal/parts"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// A Builder holds the state of this stage for one load.
type Builder struct {
	*parts.Builder

	FailoverGroups map[int]*symbols.Symbol // by part: its standby, or its quorum with a leader
	Protected      []protectedGroup        // in the order of sys.Protections
	ServiceHours   map[int]*model.Hours    // by service node: the hours in which downtime counts

	// alternativeIn holds, for an entry such as `a x 2` in `2 of (a x 2, b, c)`, the list around it.
	alternativeIn map[*syntax.Members]*syntax.Members

	Traffic          *lower.Traffic
	Demands          []syntax.Quantity  // every `demand` that was read
	cachedNeeds      map[int]cachedNeed // by node of kind model.Cached
	RetriedNeeds     []RetriedNeed
	balancedClauses  []*syntax.Runs     // by balanced group of the graph; nil for a dependency
	percents         *percentCapacities // see percentages
	unlimitedGroups  []unlimitedGroup   // the groups in which the percentage capacity of a member has no effect
	inheritedWaits   []startWait
	inheritedTraffic map[int]inheritedTraffic // by node of a target
	Latency          *latency.Analysis
}

// New returns a Builder that builds on the stage below it.
func New(p *parts.Builder, traffic *lower.Traffic) *Builder {
	return &Builder{
		Builder:        p,
		Traffic:        traffic,
		Latency:        latency.New(p.Sys, p.Graph),
		FailoverGroups: map[int]*symbols.Symbol{},
		ServiceHours:   map[int]*model.Hours{},
		alternativeIn:  map[*syntax.Members]*syntax.Members{},
		cachedNeeds:    map[int]cachedNeed{},
	}
}
