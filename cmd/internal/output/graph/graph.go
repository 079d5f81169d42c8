// Package graph builds and lays out architecture diagrams: dependencies, reliability block diagrams and failure
// domains. Package diagram draws them.
//
// A view ([Depends], [Blocks] or [Domains]) turns a [Subject], which is a model with its results, into a [Graph] of
// nodes and edges. [Graph.Place] then computes a [Layout] with the position of every node and edge. To add a view,
// write another function from Subject to Graph. The layout code works with any Graph.
package graph

import (
	"slices"
	"strings"

	"nines/cmd/internal/judge"
	"nines/model"
)

// A Subject is the input of a view: a system and the results that were calculated for it.
type Subject struct {
	System       *model.System
	Targets      []model.Target      // the services and systems to show, along with their dependencies
	Results      []model.Result      // for all targets of the system
	Explanations []model.Explanation // all colors and shares refer to the first
	Down         []int               // indexes of the parts to show as failed
	Impacts      []model.Verdict     // what the failures in Down do to the services that the caption names

	// Focus names the loss that the first explanation divides.
	Focus judge.Focus

	// Mission is the period in seconds over which the boxes show their reliability. If it is 0, they show availabilities.
	Mission float64

	// Own returns the unavailability of a part from its own failures alone, or else its chance of failing within the
	// Mission, and whether that is known.
	Own func(part int) (down float64, known bool)
}

// Refocus makes the colors and shares of s refer to the loss that x explains, in place of the first explanation.
// mission is the new s.Mission, and own the new s.Own if that is not 0.
func (s *Subject) Refocus(x *judge.Focused, mission float64, own func(part int) (float64, bool)) {
	first := s.Explanations[0]
	first.Budget = x.Budget
	first.Waits = nil
	first.At = 0
	s.Explanations = slices.Concat([]model.Explanation{first}, s.Explanations[1:])
	s.Focus = x.Focus
	s.Mission = mission
	if mission > 0 {
		s.Own = own
	}
}

// A Kind says what a Node represents, which determines its shape.
type Kind uint8

const (
	System Kind = iota
	Service
	Part     // a component, or another single cause of downtime
	Group    // a redundant group or a network
	Domain   // a failure domain
	Junction // a point where the branches of a block diagram split or join
)

// A State is the condition of a Node when the parts in Subject.Down have failed.
type State uint8

const (
	Up       State = iota
	Degraded       // working, but with a failed member or dependency
	Down
)

// A Node is one box of a graph.
type Node struct {
	ID       string // unique within the graph
	Name     string
	Heading  []string // Name, broken into lines; nil for one line
	Lines    []string // details that are written below the name
	Loss     string   // the one of Lines that names a failed member, or ""
	Kind     Kind
	Share    float64 // share of the downtime that the node causes, from 0 to 1
	Marked   bool    // the node is one of the few largest causes, so it gets a color and shows its share
	State    State
	Partial  bool // some of its requests fail, and others succeed
	Promoted bool // it is a spare that a standby fails over to
	Parent   int  // index of the enclosing node, or -1

	unavailability float64  // unavailability of a service or system, or 0
	events         []event  // the causes of downtime that Share covers
	holds          []string // the names of the declarations and components that the node represents

	values    []model.Value // the availabilities in the first Lines; only simulated ones need to be filled in
	findings  []string      // what a box without details still says, such as its share of the downtime
	shareLine string        // the one of Lines that has its share of the downtime, or ""
	shareOf   string        // the service whose downtime that is, if the graph has others too
	alsoIn    []string      // the failure domains that it is in, apart from its frames

	names       []string // what it is named after, in the first copy of its frame; nil if Name is final
	inAllCopies []string // the same in all copies
	scope       string   // the failure domain in which it is declared, or ""
	local       string   // see Graph.localName
	isSpread    bool     // other boxes show its replicas in their failure domains
	isApart     bool     // none of those boxes is inside its frame
	byComponent bool     // its title is the component, because its owner has other boxes that are no copies of it
	indexVaries bool     // each copy of its frame has other members of the array
	original    string   // the same for copies that are drawn apart; "" if it has no copies
}

// NameLines returns the name as it is drawn.
func (n *Node) NameLines() []string {
	if n.Heading != nil {
		return n.Heading
	}
	return []string{n.Name}
}

// UncaptionedLines returns the details for a format without a caption, in which a share must name its service.
func (n *Node) UncaptionedLines() []string {
	if n.shareOf == "" {
		return n.Lines
	}
	return slices.Insert(slices.Clone(n.Lines), slices.Index(n.Lines, n.shareLine)+1, "of "+n.shareOf)
}

// Fails reports whether some or all requests to the node fail.
func (n *Node) Fails() bool { return n.State == Down || n.Partial }

// addFinding adds a line that the box keeps when its details are left out.
func (n *Node) addFinding(line string) {
	n.Lines = append(slices.Clip(n.Lines), line)
	n.findings = append(slices.Clip(n.findings), line)
}

// noParent is the Parent of a top-level node.
const noParent = -1

// A Relation is the kind of dependency that an Edge represents. A greater one is weaker.
type Relation uint8

const (
	Needs    Relation = iota // a hard dependency
	SomeOf                   // one of several alternatives
	Fallback                 // used when the first choice fails
	Uses                     // a soft dependency
	Starts                   // needed only to come back after an outage
)

// An Edge leads from a node to one of its dependencies.
type Edge struct {
	From, To int // indexes into Graph.Nodes
	Relation Relation
	Label    string
	Weighted bool // the label is a share of the requests
	ToCause  bool // it leads to a cause of downtime that is not a dependency, such as maintenance
	Covered  bool // the dependency is one of some alternatives, which together withstand the failures
	ToCache  bool // it is a soft dependency on a cache
}

// isPlain reports whether e is a hard dependency without any condition.
func (e Edge) isPlain() bool { return e.Relation == Needs && e.Label == "" }

// isChoice reports whether e leads to one of several alternatives, as with "2 of 3".
func (e Edge) isChoice() bool { return e.Relation == SomeOf && !e.Weighted && !e.ToCause }

// A Graph is the content of a diagram, without positions.
type Graph struct {
	Nodes    []Node
	Edges    []Edge
	Note     string // sentences for the footnotes
	Finding  string // names the largest cause, if the colors cannot show it
	Sideways bool   // the graph is a block diagram, which reads from left to right
	Nested   bool   // the graph has only boxes within boxes, and no edges
	Failed   bool   // some parts have failed, and the colors show which nodes are down
	Caused   string // what the shares are of, such as "downtime" or "failures"

	Blames  []Blame // for each of Subject.Impacts
	Outline *Graph  // the block diagram with one block less opened, or nil
	AsText  *Graph  // replaces the graph in DOT and Mermaid, whose nodes must stay the same between versions; may be nil
}

// addNote appends a sentence to the graph's note.
func (g *Graph) addNote(sentence string) { g.Note = strings.TrimSpace(g.Note + " " + sentence) }

// Inside returns the indexes of the children of each node. An extra last element lists the top-level nodes.
func (g *Graph) Inside() [][]int {
	children := make([][]int, len(g.Nodes)+1)
	for i, n := range g.Nodes {
		parent := n.Parent
		if parent == noParent {
			parent = len(g.Nodes)
		}
		children[parent] = append(children[parent], i)
	}
	return children
}

// HasMarks reports whether any node is marked as one of the largest causes.
func (g *Graph) HasMarks() bool {
	return slices.ContainsFunc(g.Nodes, func(n Node) bool { return n.Marked })
}
