package graph

import (
	"slices"
	"strings"

	"nines/cmd/internal/words/lists"
	"nines/model"
)

// This file finds what each cause of downtime acts on. Causes and boxes meet by name: a cause has the names of the
// components and declarations that it acts on, and a box has the names that it represents.

// indexSubjects fills b.actsOn, b.contents and b.storeOf.
func (b *builder) indexSubjects() {
	sys := b.System
	b.actsOn = map[event][]string{}
	b.contents = map[string][]string{}
	b.storeOf = map[string]string{}
	for node, operation := range b.operations {
		store := b.nodes[node].Name
		b.storeOf[store+"."+operation] = store
	}
	add := func(e model.Event, names ...string) {
		b.actsOn[eventOf(e)] = append(b.actsOn[eventOf(e)], names...)
	}
	for i := range sys.Parts {
		p := &sys.Parts[i]
		for _, cause := range p.Causes {
			if sys.Parts[cause].Kind != model.Domain {
				add(sys.PartEvent(cause), p.Name)
			}
		}
		for _, node := range p.StartNeeds {
			add(sys.WaitingEvent(i, node), p.Name)
		}
		for _, outer := range sys.WithEnclosing(i) {
			if domain := &sys.Parts[outer]; outer != i && domain.Kind == model.Domain {
				b.contents[domain.Name] = append(b.contents[domain.Name], p.Name)
			}
		}
		if p.Group != "" {
			b.contents[p.Group] = append(b.contents[p.Group], p.Name)
		}
	}
	for i := range sys.Shocks {
		add(sys.Shocks[i].Event(), b.partNames(sys.Shocks[i].Parts)...)
	}
	for i := range sys.Crews {
		add(sys.Crews[i].Event(), b.partNames(sys.Crews[i].Parts)...)
	}
	for _, m := range sys.Maintenances {
		add(model.MaintenanceEvent(m.Name, m.Pos), b.partNames(m.Takes)...)
		add(model.Event{Name: model.Name{Declared: m.Name, Drops: true}.String(), Cause: model.DeploysCause}, b.partNames(m.Takes)...)
	}
	for node := range sys.Nodes {
		if n := &sys.Nodes[node]; n.Kind == model.Called && n.Call.Network != model.None {
			lost := model.Event{Name: sys.Networks[n.Call.Network].Name, Cause: model.MessagesCause}
			add(lost, b.declaredNames(sys.NameOf(n.Children[0]))...)
		}
	}
	for e, names := range b.actsOn {
		b.actsOn[e] = lists.Unique(names)
	}
}

// subjectsOf returns the names of the components, failure domains and declarations that a cause acts on.
func (b *builder) subjectsOf(e event) []string {
	if names := b.actsOn[e]; names != nil {
		return names
	}
	name, _ := model.Event{Name: e.name, Cause: e.cause}.NameAndKind()
	if e.cause == model.RecoveryCause {
		name = e.name
	}
	if b.isComponent(name) {
		return []string{name} // in a fault tree, it may contain any character
	}
	return b.declaredNames(name)
}

func (b *builder) isComponent(name string) bool {
	return b.arrays[arrayKey{name: model.Array(name), kind: model.Component}] != nil
}

// declaredNames returns the declarations in a result of model.System.NameOf, such as "shop: drops" or "(a, db.read)".
func (b *builder) declaredNames(text string) []string {
	var names []string
	for _, name := range strings.Split(text, ", ") {
		name = model.ParseName(strings.Trim(name, "()")).Owner()
		if store, isOperation := b.storeOf[name]; isOperation {
			name = store
		}
		names = append(names, name)
	}
	return names
}

// withAllCopies adds to some causes the other copies of the failure domains among them.
func (b *builder) withAllCopies(events []event) []event {
	var all []event
	for _, e := range events {
		for _, part := range b.arrays[arrayKey{name: model.Array(b.subjectsOf(e)[0]), kind: model.Domain}] {
			all = append(all, eventOf(b.System.PartEvent(part)))
		}
	}
	return lists.Unique(append(all, events...))
}

// affectedBy returns the subjects of the causes, together with their replicas and the contents of failure domains.
func (b *builder) affectedBy(events []event) []string {
	var names []string
	for _, e := range events {
		for _, name := range b.subjectsOf(e) {
			names = append(names, name)
			names = append(names, b.contents[name]...)
		}
	}
	return names
}

// behindFailovers returns the names of the components in each group whose failover is among the causes.
func (b *builder) behindFailovers(events []event) (names []string) {
	for _, e := range events {
		if e.cause == model.TakeoverCause && b.contents[e.name] == nil { // Otherwise the group declares them, and affectedBy has them.
			names = append(names, b.partNames(b.System.PartsBehind(b.declared[e.name]...))...)
		}
	}
	return lists.Filter(names, b.isComponent)
}

// hasOwnDeclaration reports whether a cause is declared with a name of its own, apart from the components that it acts
// on.
func hasOwnDeclaration(c model.Cost) bool {
	if c.Cause == model.MaintenanceCause {
		name := model.MaintenanceOfSlot(c.Name)
		return name[strings.LastIndexByte(name, '.')+1:] != "maintenance"
	}
	return c.Cause == model.CrewCause || c.Cause == model.MessagesCause
}

// holders has the boxes of a graph that represent each name.
type holders map[string][]int

func holdersIn(g *Graph) holders {
	h := holders{}
	for i := range g.Nodes {
		for _, name := range g.Nodes[i].holds {
			h[name] = append(h[name], i)
		}
	}
	return h
}

// of returns the boxes that represent any of the names, in ascending order.
func (h holders) of(names []string) []int {
	var boxes []int
	for _, name := range names {
		boxes = append(boxes, h[name]...)
	}
	slices.Sort(boxes)
	return lists.Unique(boxes)
}
