// Package graph builds and lays out architecture diagrams: dependencies, reliability block diagrams and failure
// domains. Package diagram draws them.
//
// A view (Depends, Blocks, Domains) turns a Subject into a Graph. To add a view, write another such function. The rest
// of the code works with any Graph.
package graph

import (
	"strings"

	"nines/model"
)

// A Subject is a system and what is known of it.
type Subject struct {
	System       *model.System
	Targets      []model.Target                            // that are shown, with what they need
	Results      []model.Result                            // of all targets
	Explanations []model.Explanation                       // of those whose downtime gives the colours
	Down         []int                                     // parts that have failed
	Own          func(part int) (down float64, known bool) // of a part by itself
}

// Kind of a Node.
type Kind uint8

const (
	System Kind = iota
	Service
	Part
	Group
	Domain
	Junction // where ways part and meet again
)

// State of a Node while something has failed.
type State uint8

const (
	Up       State = iota
	Degraded       // it works with less than all it has
	Down
)

// A Node is one thing of a graph.
type Node struct {
	ID     string // unique
	Name   string
	Lines  []string // what is known of it
	Kind   Kind
	Share  float64 // of the downtime of what is explained, 0 to 1; the largest where that is several
	Single bool    // it is a single point of failure of what is explained
	State  State
	Parent int     // the node that it stands in, or -1
	down   float64 // unavailability of a service or system, or 0
	events []event // that its share is of
}

// Relation is how one node needs another.
type Relation uint8

const (
	Needs    Relation = iota
	SomeOf            // one of several, of which some will do
	Fallback          // where another gives no answer
	Uses              // without it, it is only degraded
)

// An Edge leads from a node to one that it needs.
type Edge struct {
	From, To int
	Relation Relation
	Label    string
	Weighted bool // the label is a share of the requests
}

// A Graph is what is drawn.
type Graph struct {
	Nodes        []Node
	Edges        []Edge
	Note         string // sentences for the subtitle
	Sideways     bool   // it reads from left to right
	Nested       bool   // nodes stand in each other
	Failed       bool   // something has failed: colours show what is down
	Heat         bool   // colours show shares of the downtime
	AtMissionEnd bool   // or of the failures by the end of a mission
}

// addNote appends a sentence to the graph's note.
func (g *Graph) addNote(sentence string) { g.Note = strings.TrimSpace(g.Note + " " + sentence) }

// Caused names what the nodes' shares are shares of.
func (g *Graph) Caused() string {
	if g.AtMissionEnd {
		return "failures"
	}
	return "downtime"
}

// Inside lists the nodes that stand in each node, and last those that stand in
// none.
func (g *Graph) Inside() [][]int {
	lists := make([][]int, len(g.Nodes)+1)
	for i, n := range g.Nodes {
		parent := n.Parent
		if parent < 0 {
			parent = len(g.Nodes)
		}
		lists[parent] = append(lists[parent], i)
	}
	return lists
}

// Alarming reports whether a node is outlined as one to look at.
func (g *Graph) Alarming(n *Node) bool { return n.State == Degraded || n.Single && !g.Failed }
