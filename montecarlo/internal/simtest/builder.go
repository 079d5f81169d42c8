// Package simtest builds systems for the tests of the simulator. It imports none of the simulator's packages, so that
// the tests inside each of them can use it.
package simtest

import (
	"fmt"
	"testing"

	"nines/dsl"
	"nines/model"
	"nines/model/dist"
)

// Lengths of time in seconds.
const (
	Minute = 60.0
	Hour   = 60 * Minute
	Day    = 24 * Hour
)

// A Builder constructs a system node by node. Its methods return the index of the new node, unless their comment says
// otherwise. All times are in seconds.
type Builder struct{ Sys model.System }

// NewBuilder returns a builder for an empty system with a mission of one day. Tests add parts, nodes and targets to
// it.
func NewBuilder() *Builder { return &Builder{model.System{Mission: Day}} }

// Part adds a part and returns its index. place is the index of the part's domain, or model.None.
func (b *Builder) Part(place int, modes ...model.Mode) int {
	p := model.NewPart(fmt.Sprintf("p%d", len(b.Sys.Parts)), modes...)
	p.Place = place
	if place != model.None {
		b.Sys.Parts[place].Kind = model.Domain
	}
	b.Sys.Parts = append(b.Sys.Parts, p)
	return len(b.Sys.Parts) - 1
}

// Static adds a part that is up with a fixed probability, and returns the part's index.
func (b *Builder) Static(up model.Prob) int {
	p := b.Part(model.None)
	b.Sys.Parts[p].Static = &up
	b.Sys.Parts[p].Automaton = model.StaticAutomaton()
	return p
}

// Node adds n to the system and returns its index.
func (b *Builder) Node(n model.Node) int {
	if n.Kind != model.Service {
		n.Deploys = model.None
	}
	b.Sys.Nodes = append(b.Sys.Nodes, n)
	return len(b.Sys.Nodes) - 1
}

// Leaf adds a node that represents a part.
func (b *Builder) Leaf(part int) int { return b.Node(model.Node{Kind: model.Leaf, Part: part}) }

// Fresh adds n parts with the given modes outside any domain, and returns their leaf nodes.
func (b *Builder) Fresh(n int, modes ...model.Mode) []int {
	var leaves []int
	for range n {
		leaves = append(leaves, b.Leaf(b.Part(model.None, modes...)))
	}
	return leaves
}

// One adds one part with the given modes, and returns its leaf node.
func (b *Builder) One(modes ...model.Mode) int { return b.Fresh(1, modes...)[0] }

// Series adds a node that needs all of nodes.
func (b *Builder) Series(nodes ...int) int {
	return b.Node(model.Node{Kind: model.Series, Children: nodes})
}

// AtLeast adds a node that needs k of nodes.
func (b *Builder) AtLeast(k int, nodes ...int) int {
	return b.Node(model.Node{Kind: model.AtLeast, K: k, Children: nodes})
}

// Group adds a group of the given kind that needs k of the leaves and retries a failed request retry times.
func (b *Builder) Group(kind model.NodeKind, k, retry int, leaves []int) int {
	return b.Node(model.Node{Kind: kind, K: k, Retry: retry, Children: leaves})
}

// Fallback adds the node "first else second", where second covers the given share of requests.
func (b *Builder) Fallback(first, second int, covers float64) int {
	return b.Node(model.Node{Kind: model.Else, Children: []int{first, second}, Covers: model.ProbOf(covers)})
}

// Service adds a service with the hard dependencies needs and the soft dependencies uses.
func (b *Builder) Service(needs []int, uses ...int) int {
	return b.Node(model.Node{Kind: model.Service, Children: needs, Uses: uses, Deploys: model.None})
}

// Deploys gives a service bad deploys at the rate perSecond. Each one fails the share hits of the requests.
func (b *Builder) Deploys(service int, perSecond float64, detect, rollback dist.Law, hits float64) {
	b.Sys.Nodes[service].Deploys = len(b.Sys.Deploys)
	b.Sys.Deploys = append(b.Sys.Deploys, model.Deploys{
		Service: service, Rate: perSecond, Detect: detect, Rollback: rollback, Hits: model.ProbOf(hits),
	})
}

// Standby adds a standby with the members leaves, which fails over as how describes.
func (b *Builder) Standby(how *model.Waiting, leaves []int) int {
	return b.Node(model.Node{Kind: model.Standby, Waiting: how, Children: leaves})
}

// Crew adds a crew of size repairers for the given parts.
func (b *Builder) Crew(size int, parts ...int) {
	b.Sys.Crews = append(b.Sys.Crews, model.Crew{Size: size, Parts: parts})
}

// Target makes a node a named target and returns the system, ready for use.
func (b *Builder) Target(name string, node int) *model.System {
	b.Sys.Nodes[node].Name = name
	b.Sys.Targets = append(b.Sys.Targets, model.Target{Name: name, Kind: model.SystemTarget, Node: node})
	return &b.Sys
}

// Load parses a model and fails the test if the model has errors.
func Load(t testing.TB, text string) *model.System {
	t.Helper()
	sys, mistakes := dsl.Load("test.nines", []byte(text), dsl.Options{})
	if sys == nil {
		t.Fatalf("%v in\n%s", mistakes, text)
	}
	return sys
}

// Shock adds a shock with the mean interval every. It fails each of the parts with the probability each.
func (b *Builder) Shock(every, repair, each float64, parts ...int) {
	k := model.Shock{Parts: parts, Each: model.ProbOf(each), Strikes: []model.Strike{{Every: Exponential(every)}}}
	for _, i := range parts {
		p := &b.Sys.Parts[i]
		k.Strikes[0].Modes = append(k.Strikes[0].Modes, len(p.Modes))
		p.Modes = append(p.Modes, Stop(every/each, repair))
		p.Automaton = model.NewAutomaton(p.Modes)
	}
	b.Sys.Shocks = append(b.Sys.Shocks, k)
}
