// Package resolve finds the parts and nodes that a reference means, and holds the system under construction.
package resolve

import (
	"nines/dsl/internal/eval"
	"nines/dsl/internal/lower"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// A Resolver holds the state of this stage for one load.
type Resolver struct {
	*eval.Evaluator

	Graph           *lower.Graph
	Sys             *model.System             // the system under construction
	Root            *symbols.Namespace        // the top level of the main file
	Statements      []symbols.ScopedStatement // the statements of all namespaces
	Replications    []Replication             // every `P x n` (n replicas of the component P), in file order
	CreatesReplicas map[*syntax.Members]bool  // the member lists that create new parts
	NodeNamespaces  []*symbols.Namespace      // by node: the namespace in which it was created
	TargetOfNode    map[int]int               // by node: its index in sys.Targets
	TargetsByKind   map[TargetKey][]int       // by namespace and kind: indexes into sys.Targets
	listItems       int                       // the total length of all lists of parts and nodes built so far
	TooLarge        bool                      // a size limit was exceeded and reported
}

// New returns a Resolver that builds on the stage below it.
func New(v *eval.Evaluator, sys *model.System, graph *lower.Graph) *Resolver {
	return &Resolver{
		Evaluator:       v,
		Sys:             sys,
		Graph:           graph,
		Root:            v.Here,
		CreatesReplicas: map[*syntax.Members]bool{},
		TargetOfNode:    map[int]int{},
		TargetsByKind:   map[TargetKey][]int{},
	}
}
