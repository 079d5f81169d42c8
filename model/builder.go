package model

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"nines/model/dist"
)

// NewPart is a part that fails in some modes, or never without any. It stands
// alone: in no domain and no service.
func NewPart(name string, modes ...Mode) Part {
	return Part{Name: name, Owner: None, Place: None, Modes: modes, Automaton: NewAutomaton(modes)}
}

// NewStaticPart is a part of which nothing is known but the probability that it is
// up.
func NewStaticPart(name string, up Prob) Part {
	p := NewPart(name)
	p.Static, p.Automaton = &up, StaticAutomaton()
	return p
}

// NewNode returns a node of a kind with these children and nothing else set.
func NewNode(kind NodeKind, children ...int) Node {
	return Node{Kind: kind, Children: children, Part: None, Deploys: None}
}

// A Builder makes a System in Go code: the parts, the structure over them, and the targets. The zero Builder is empty.
// Its methods take and return Elements, so nothing is referred to by number. Mistakes are collected and returned by
// System.
//
// Networks, stores, shocks and capacities have no methods. Write such a model in
// the language, for dsl.Load.
type Builder struct {
	Title   string
	Mission float64 // s, the horizon of reliability; 0: a year

	system System
	names  map[string]bool
	errs   []error
}

// An Element is a part or a gate. It belongs to the Builder that made it.
type Element struct {
	builder *Builder
	node    int
}

func (b *Builder) fail(format string, args ...any) {
	b.errs = append(b.errs, fmt.Errorf(format, args...))
}

// part adds a part, whose name must be unique.
func (b *Builder) part(p Part) Element {
	if p.Name == "" || b.names[p.Name] {
		b.fail("%q: the name is empty or already in use", p.Name)
	}
	if b.names == nil {
		b.names = map[string]bool{}
	}
	b.names[p.Name] = true
	p.Template = p.Name
	n := NewNode(Leaf)
	n.Part = len(b.system.Parts)
	b.system.Parts = append(b.system.Parts, p)
	return b.add(n)
}

func (b *Builder) add(n Node) Element {
	b.system.Nodes = append(b.system.Nodes, n)
	return Element{b, len(b.system.Nodes) - 1}
}

// Component adds a part that fails in some modes; without any it never does.
func (b *Builder) Component(name string, modes ...Mode) Element {
	for _, m := range modes {
		if m.Every == nil || m.Kind.Hidden() && m.Detect == nil {
			b.fail("%q: a failure mode must set Every, and also Detect if the failure is hidden", name)
			return Element{}
		}
	}
	return b.part(NewPart(name, modes...))
}

// Static adds a part that is up with a probability.
func (b *Builder) Static(name string, up Prob) Element { return b.part(NewStaticPart(name, up)) }

// Domain adds a place: while it is down, so is what stands in it.
func (b *Builder) Domain(name string, modes ...Mode) Element {
	domain := b.Component(name, modes...)
	if domain.builder != nil {
		b.system.Parts[b.system.Nodes[domain.node].Part].Kind = Domain
	}
	return domain
}

// Place puts parts into a domain, domains too.
func (b *Builder) Place(domain Element, holds ...Element) {
	for _, at := range b.parts("a domain", []Element{domain}) {
		for _, part := range b.parts(b.system.Parts[at].Name, holds) {
			b.system.Parts[part].Place = at
		}
	}
}

// nodes returns the nodes of some elements; what names their user in errors.
func (b *Builder) nodes(what string, elements []Element) []int {
	var nodes []int
	for _, e := range elements {
		if e.builder != b {
			b.fail("%q: an element was not created by this builder", what)
			continue
		}
		nodes = append(nodes, e.node)
	}
	return nodes
}

// parts returns the parts of some elements, which must all be leaves.
func (b *Builder) parts(what string, elements []Element) []int {
	var parts []int
	for _, node := range b.nodes(what, elements) {
		if n := &b.system.Nodes[node]; n.Kind == Leaf {
			parts = append(parts, n.Part)
		} else {
			b.fail("%q: only components and domains are allowed here", what)
		}
	}
	return parts
}

// Series adds a gate that answers while all its elements do.
func (b *Builder) Series(all ...Element) Element { return b.Gate(Node{Kind: Series}, all...) }

// AtLeast adds a gate that answers while k of its elements do.
func (b *Builder) AtLeast(k int, of ...Element) Element {
	return b.Gate(Node{Kind: AtLeast, K: k}, of...)
}

// Gate adds a gate with the rule of a node. Set Kind and the fields that this kind uses: K, Retry, Elect, Covers,
// Shares, Waiting, UpAt. By default a fallback covers all requests, and a standby detects and switches instantly and
// always succeeds.
func (b *Builder) Gate(rule Node, children ...Element) Element {
	n := rule
	n.Children, n.Uses, n.Part, n.Deploys = b.nodes(rule.Name, children), nil, None, None
	if n.Kind == Else {
		n.Covers = cmp.Or(n.Covers, Prob{P: 1})
	}
	if n.Kind == Standby {
		w := Waiting{}
		if n.Waiting != nil {
			w = *n.Waiting
		}
		w.Detect, w.Switch = cmp.Or[dist.Law](w.Detect, dist.Fixed{}), cmp.Or[dist.Law](w.Switch, dist.Fixed{})
		w.Succeeds = cmp.Or(w.Succeeds, Prob{P: 1})
		n.Waiting = &w
	}
	return b.add(n)
}

// Needs adds hard dependencies to a service made by Gate. They may form cycles.
func (b *Builder) Needs(service Element, on ...Element) { b.depend(service, on, false) }

// Uses adds soft dependencies to a service: without them it is degraded, not down.
func (b *Builder) Uses(service Element, on ...Element) { b.depend(service, on, true) }

func (b *Builder) depend(service Element, on []Element, soft bool) {
	for _, node := range b.nodes("a service", []Element{service}) {
		n := &b.system.Nodes[node]
		switch more := b.nodes(n.Name, on); {
		case n.Kind != Service:
			b.fail("%q: dependencies can only be added to a service", n.Name)
		case soft:
			n.Uses = append(n.Uses, more...)
		default:
			n.Children = append(n.Children, more...)
		}
	}
}

// Crew lets parts share so many repairers.
func (b *Builder) Crew(name string, size int, repairs ...Element) {
	b.system.Crews = append(b.system.Crews, Crew{Name: name, Size: size, Parts: b.parts(name, repairs)})
}

// Report asks for the measures of an element, under a name.
func (b *Builder) Report(name string, of Element) {
	for _, node := range b.nodes(name, []Element{of}) {
		b.system.Targets = append(b.system.Targets, Target{Name: name, Kind: "system", Node: node})
	}
}

// System returns the system that was built, or all the mistakes in it.
func (b *Builder) System() (*System, error) {
	s := b.system
	s.Parts, s.Nodes = slices.Clone(s.Parts), slices.Clone(s.Nodes)
	s.Title, s.Mission = b.Title, cmp.Or(b.Mission, Year)
	if len(b.errs) > 0 {
		return nil, errors.Join(b.errs...)
	}
	if err := s.Validate(); err != nil {
		return nil, err
	}
	return &s, nil
}
