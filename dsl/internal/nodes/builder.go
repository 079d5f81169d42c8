// Package nodes combines parts into the dependency graph of groups, services and systems, as the model wrote it. Start
// reading at [Builder.BuildNodes]. The other passes complete these nodes once package lower has transformed them.
package nodes

import (
	"nines/dsl/internal/latency"
	"nines/dsl/internal/lower"
	"nines/dsl/internal/parts"
	"nines/dsl/internal/resolve"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// A Builder holds what later passes must know about the nodes, but the model.System has no place for: their demand and
// latency, and the clauses that can be applied or checked only when the graph is complete.
type Builder struct {
	*resolve.Resolver
	parts *parts.Builder

	FailoverGroups map[int]*symbols.Symbol // by part: its standby, or its quorum with a leader
	Protected      []ProtectedGroup        // in the order of Sys.Protections
	UntimedDeploys map[int][]model.Pos     // by service node: the `deploys` that may all fall in some service hours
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
	namedPools       []namedPool
	inheritedWaits   []startWait
	spareTriggers    map[int]trigger          // by leaf of a part with `fails to start`; see BoundStarts
	inheritedTraffic map[int]inheritedTraffic // by node of a target
	Latency          *latency.Analysis
}

// New returns a Builder that combines the parts of p, and records demands and priorities in traffic.
func New(p *parts.Builder, traffic *lower.Traffic) *Builder {
	return &Builder{
		Resolver:       p.Resolver,
		parts:          p,
		Traffic:        traffic,
		Latency:        latency.New(p.Sys, p.Graph),
		FailoverGroups: map[int]*symbols.Symbol{},
		UntimedDeploys: map[int][]model.Pos{},
		ServiceHours:   map[int]*model.Hours{},
		alternativeIn:  map[*syntax.Members]*syntax.Members{},
		spareTriggers:  map[int]trigger{},
		cachedNeeds:    map[int]cachedNeed{},
	}
}
