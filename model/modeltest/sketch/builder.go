// Package sketch builds systems for tests node by node, also such as the language cannot say.
package sketch

import (
	"fmt"

	"nines/model"
	"nines/model/dist"
)

const (
	minute = 60.0
	hour   = 60 * minute
	day    = 24 * hour
)

// A Builder builds a system by hand.
type Builder struct{ model.System }

func Exp(mean float64) dist.Law { return dist.Exponential{MeanTime: mean} }

func Stop(every, repair float64) model.Mode {
	return model.Mode{Kind: model.FailStop, Every: Exp(every), Repair: Exp(repair)}
}

func Silent(every, detect, repair float64) model.Mode {
	return model.Mode{Kind: model.FailSilent, Every: Exp(every), Detect: Exp(detect), Repair: Exp(repair)}
}

func Byzantine(every, detect, repair float64) model.Mode {
	return model.Mode{Kind: model.FailByzantine, Every: Exp(every), Detect: Exp(detect), Repair: Exp(repair)}
}

func Restart(every, repair, resync float64) model.Mode {
	return model.Mode{Kind: model.FailRestart, Every: Exp(every), Repair: Exp(repair), Resync: Exp(resync)}
}

// Part adds a part and gives its index.
func (s *Builder) Part(name string, modes ...model.Mode) int {
	return s.In(model.None, name, modes...)
}

// In adds a part in a place.
func (s *Builder) In(place int, name string, modes ...model.Mode) int {
	p := model.NewPart(name, modes...)
	if p.Place = place; place != model.None {
		s.Parts[place].Kind = model.Domain
	}
	s.Parts = append(s.Parts, p)
	return len(s.Parts) - 1
}

func (s *Builder) Static(name string, unavailability float64) int {
	s.Parts = append(s.Parts, model.NewStaticPart(name, model.Prob{P: 1 - unavailability, Q: unavailability}))
	return len(s.Parts) - 1
}

// Copies adds n parts alike and gives their leaves.
func (s *Builder) Copies(n int, name string, modes ...model.Mode) []int {
	leaves := make([]int, n)
	for i := range leaves {
		leaves[i] = s.Leaf(s.Part(fmt.Sprintf("%s[%d]", name, i+1), modes...))
	}
	return leaves
}

// Add adds a node and gives its index.
func (s *Builder) Add(n model.Node) int {
	if n.Kind != model.Service {
		n.Deploys = model.None
	}
	s.Nodes = append(s.Nodes, n)
	return len(s.Nodes) - 1
}

func (s *Builder) Leaf(part int) int { return s.Add(model.Node{Kind: model.Leaf, Part: part}) }

func (s *Builder) Leaves(parts ...int) []int {
	var all []int
	for _, p := range parts {
		all = append(all, s.Leaf(p))
	}
	return all
}

func (s *Builder) Series(children ...int) int {
	return s.Add(model.Node{Kind: model.Series, Children: children})
}

func (s *Builder) AtLeast(k int, children ...int) int {
	return s.Add(model.Node{Kind: model.AtLeast, K: k, Children: children})
}

func (s *Builder) Group(kind model.NodeKind, k int, children ...int) int {
	return s.Add(model.Node{Kind: kind, K: k, Children: children})
}

func (s *Builder) Fallback(first, second int, covers float64) int {
	return s.Add(model.Node{Kind: model.Else, Children: []int{first, second}, Covers: model.ProbOf(covers)})
}

// Service adds one without deploys.
func (s *Builder) Service(name string, upAt float64, needs ...int) int {
	return s.Add(model.Node{Kind: model.Service, Name: name, Children: needs, UpAt: upAt, Deploys: model.None})
}

// OwnFailures gives a service its own failures and returns the leaf.
func (s *Builder) OwnFailures(service int, m model.Mode) int {
	p := s.Part(s.Nodes[service].Name+" itself", m)
	s.Parts[p].Kind, s.Parts[p].Owner = model.ServiceItself, service
	leaf := s.Leaf(p)
	s.Nodes[service].Children = append([]int{leaf}, s.Nodes[service].Children...)
	return leaf
}

func (s *Builder) AddDeploys(service int, d model.Deploys) {
	d.Service = service
	s.Nodes[service].Deploys = len(s.Deploys)
	s.Deploys = append(s.Deploys, d)
}

// Target reports an expression, or a service under another name.
func (s *Builder) Target(name string, node int) {
	s.Targets = append(s.Targets, model.Target{Name: name, Kind: "system", Node: node})
}

func (s *Builder) Report(service int) {
	s.Targets = append(s.Targets, model.Target{Name: s.Nodes[service].Name, Kind: "service", Node: service, UpAt: s.Nodes[service].UpAt})
}
