// Package resolve finds the parts and nodes that a reference such as `region[1].web.pod` means. It also holds the
// system under construction, and limits its size.
package resolve

import (
	"nines/dsl/internal/eval"
	"nines/dsl/internal/lower"
	"nines/dsl/internal/symbols"
	"nines/dsl/syntax"
	"nines/model"
)

// A Resolver holds what all stages of one load share: the system under construction, and the tables that lead from the
// model text to its nodes and targets. Every later stage embeds it, and so also has the methods of eval.Evaluator,
// symbols.Scope and diag.Reporter.
type Resolver struct {
	*eval.Evaluator

	Graph           *lower.Graph
	Sys             *model.System             // the system under construction
	Root            *symbols.Namespace        // the top level of the main file
	Statements      []symbols.ScopedStatement // the statements of all namespaces
	Replications    []Replication             // every `P x n` (n replicas of the component P), in file order
	CreatesReplicas map[*syntax.Members]bool  // the member lists that create new parts
	NodeNamespaces  []*symbols.Namespace      // by node: the namespace in which it was created
	TargetOfNode    map[int]int               // by node: its index in Sys.Targets
	TargetOfPart    map[int]int               // by component with a requirement and no `backup`: its index in Sys.Targets
	TargetsByKind   map[TargetKey][]int       // by namespace and kind: indexes into Sys.Targets
	listItems       int                       // the total length of all lists of parts and nodes built so far
	TooLarge        bool                      // a size limit was exceeded and reported
}

// New returns a Resolver that builds sys. The graph must belong to sys, and v must be at the top level of the main
// file.
func New(v *eval.Evaluator, sys *model.System, graph *lower.Graph) *Resolver {
	return &Resolver{
		Evaluator:       v,
		Sys:             sys,
		Graph:           graph,
		Root:            v.Here,
		CreatesReplicas: map[*syntax.Members]bool{},
		TargetOfNode:    map[int]int{},
		TargetOfPart:    map[int]int{},
		TargetsByKind:   map[TargetKey][]int{},
	}
}
