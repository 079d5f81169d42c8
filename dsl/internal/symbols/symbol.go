// Package symbols is the symbol table of the compiler. A [Symbol] maps a declared name to the parts and nodes that it
// creates, which are identified by their indexes in the model.System. A [Namespace] holds the symbols of a file or
// domain, and a [Scope] looks them up and reports undeclared names.
//
// Package declare creates the symbols. Packages eval, parts and nodes each fill in their own results.
package symbols

import (
	"reflect"
	"strings"

	"nines/dsl/syntax"
	"nines/model"
)

// A Symbol is a declared name. A declaration inside an array of domains has one symbol for each domain.
type Symbol struct {
	Kind     Kind
	Name     *syntax.Name
	Decl     syntax.Statement
	Space    *Namespace // where it is declared
	FullName string     // the name with the enclosing domains, such as "region[1].shop"
	Valid    bool       // the declaration is complete enough to check references to it
	Param    *Param     // nil unless it is a param
	*Usage

	// For components, domains and used files.
	IsArray        bool
	Contents       []*Namespace    // the declarations inside it, one namespace for each copy
	Prototype      *model.Part     // the prototype of its parts
	RequestedSizes []RequestedSize // array sizes requested by clauses such as `in 3 zones`
	Parts          PartRange       // the parts that the declaration creates; empty for a template (see IsTemplate)
	Replicas       []PartRange     // its replicas, one range for each use such as `pod x 3`
	StandsFor      int             // for a template: the domains whose replicas it holds, such as all zones after `zone.vm x 6`
	Place          *Place          // the failure domains that it is in; nil for none
	PlacedByNeeds  bool            // it has no `in`, so Place is its first dependency in `needs`
	ExtraPlaces    []*Place        // its other dependencies in `needs`, whose failures also take it down

	// For groups, services, systems and `let` expressions.
	Node           int            // model.None for other kinds
	OuterNode      int            // for a group with clauses such as `fails`: the service node around it; else model.None
	Built          bool           // package nodes has started to build its node
	MayBeForgotten bool           // a group with results that nothing refers to, although the model has services or systems
	Members        []int          // the parts of a group or service
	StackedMembers []int          // for a standby with a member that is not a component: the nodes of all members, as declared
	ReplicaSets    []ReplicaSet   // the replicas that it creates
	Operations     map[string]int // for a store: the nodes of "read" and "write"
	HitRate        model.Prob     // for a cache
	Origin         int            // for a cache: the node that it is in front of (`before`), or model.None
}

// A Usage records how the model refers to a declaration. The symbols of all its copies share one Usage.
type Usage struct {
	Used       bool // something refers to it
	Ambiguous  bool // the name is declared twice, with different kinds
	Replicated bool // it appears with a number of replicas, like pod in `pod x 3`
	Referenced bool // it appears in a dependency or expression without being replicated
	Occupied   bool // something is placed in it, or it is a node of a network
	IsDomain   bool // it appears after `in` or in the `needs` of a component, which makes it a failure domain
}

// A PartRange is the parts First, First+1, ..., First+Count-1.
type PartRange struct{ First, Count int }

// Contains reports whether part is in r.
func (r PartRange) Contains(part int) bool { return r.First <= part && part < r.First+r.Count }

// AppendTo appends the parts of r to list, and returns the result.
func (r PartRange) AppendTo(list []int) []int {
	for i := range r.Count {
		list = append(list, r.First+i)
	}
	return list
}

// A ReplicaSet holds the parts that an expression such as `pod x 3` creates. Here, pod is the template.
type ReplicaSet struct {
	Template *Symbol
	PartRange
}

// RequestedSize is the size that a reference such as `in 3 zones` requests for an array of domains.
type RequestedSize struct {
	Size syntax.Count
	In   *Namespace // where the reference is written, and so where Size is evaluated
}

// IsTemplate reports whether s is a component that is used only to create replicas, as in `pod x 3`. A template has no
// part of its own.
func (s *Symbol) IsTemplate() bool {
	return s.Kind == ComponentKind && !s.IsArray && s.Replicated && !s.Referenced
}

// AllParts returns the parts and replicas of the component s.
func (s *Symbol) AllParts() []int {
	parts := s.Parts.AppendTo(nil)
	for _, replicas := range s.Replicas {
		parts = replicas.AppendTo(parts)
	}
	return parts
}

// IsDomainArray reports whether s, which may be nil, was declared as an array of domains.
func (s *Symbol) IsDomainArray() bool {
	if s == nil {
		return false
	}
	c, ok := s.Decl.(*syntax.Component)
	return ok && c.Kind == "domain" && c.Size != nil && c.Copies == ""
}

// AsDependency returns the text to write after `needs` to depend on the component s. It returns name, or "all of " and
// name if s is an array.
func (s *Symbol) AsDependency(name string) string {
	if s.IsArray {
		return "all of " + name
	}
	return name
}

// ServingNode returns the node to use wherever the model refers to s. That is s.Node, unless s is a group with clauses
// such as `fails`. Such a group is wrapped in a service node, which ServingNode returns instead.
func (s *Symbol) ServingNode() int {
	if s.OuterNode != model.None {
		return s.OuterNode
	}
	return s.Node
}

// Title returns the title of a group, service, system or `let`. It is "" if there is none, and for other symbols.
func (s *Symbol) Title() string {
	switch d := s.Decl.(type) {
	case *syntax.Pool:
		return d.Title.Value()
	case *syntax.Quorum:
		return d.Title.Value()
	case *syntax.Vote:
		return d.Title.Value()
	case *syntax.BFT:
		return d.Title.Value()
	case *syntax.Standby:
		return d.Title.Value()
	case *syntax.Store:
		return d.Title.Value()
	case *syntax.Cache:
		return d.Title.Value()
	case *syntax.Service:
		return d.Title.Value()
	case *syntax.System:
		return d.Title.Value()
	case *syntax.Let:
		return d.Title.Value()
	}
	return ""
}

// Clauses returns the clauses of a component or service, nil for other symbols.
func (s *Symbol) Clauses() []syntax.Clause {
	switch d := s.Decl.(type) {
	case *syntax.Component:
		return d.Clauses
	case *syntax.Service:
		return d.Clauses
	}
	return nil
}

// CopiedName returns the name of the service or group whose copies s holds, or "" if s holds none. For `shop x 2`, the
// compiler generates a domain to hold the two copies, and CopiedName of that domain is "shop".
func (s *Symbol) CopiedName() string {
	if c, ok := s.Decl.(*syntax.Component); ok {
		return c.Copies
	}
	return ""
}

// ReplicatedComponents returns the components that the declaration of s replicates: the P of each `P x n`.
func (s *Symbol) ReplicatedComponents() (list []*Symbol) {
	syntax.Structures(s.Decl, func(e syntax.Expr) {
		if m, ok := e.(*syntax.Members); ok && m.Size != nil {
			if sym := s.Space.LookupExact(m.Part.Path); sym != nil {
				list = append(list, sym)
			}
		}
	})
	return list
}

// BehavesUnlike reports whether two instances of one component declaration differ, as after `set zone[2].life = 1y`.
func (s *Symbol) BehavesUnlike(other *Symbol) bool {
	a, b := s.Prototype, other.Prototype
	if a == nil || b == nil {
		return false
	}
	return !reflect.DeepEqual(a.Modes, b.Modes) || !reflect.DeepEqual(a.Static, b.Static) || a.Capacity != b.Capacity
}

// JoinNames returns the names of the symbols, separated by between.
func JoinNames(symbols []*Symbol, between string) string {
	names := make([]string, len(symbols))
	for i, sym := range symbols {
		names[i] = sym.Name.Text
	}
	return strings.Join(names, between)
}
