package meaning

import (
	"fmt"
	"slices"

	"nines/dsl/syntax"
)

// A Model is a model file as the interpreter understands it. Names are those that reports use, such as
// "region[1].web.pod[2]".
type Model struct {
	Failures []Failure // everything that can go wrong
	Standbys []Standby

	named   map[string]node // the services, systems and groups
	entries []node          // those that nothing calls
}

// A Standby describes a standby group.
type Standby struct {
	Name            string
	Members, Active int // how many members it has, and how many of them are active
}

// Read interprets a model file. It returns an error for any construct that it does not interpret. It does not look for
// all the mistakes that the compiler reports.
func Read(text string) (m *Model, err error) {
	file, errs := syntax.Parse("model.nines", []byte(text))
	if len(errs) > 0 {
		return nil, errs[0]
	}
	defer func() {
		switch r := recover().(type) {
		case nil:
		case refusal:
			m, err = nil, r
		default:
			panic(r)
		}
	}()
	m = &Model{named: map[string]node{}}
	declared := newFileScope(m, file.Statements).buildAll()
	nodes := below(node.next, declared...)
	var called []node
	for _, n := range nodes {
		called = append(called, n.next()...)
	}
	m.entries = slices.DeleteFunc(declared, func(n node) bool { return slices.Contains(called, n) })
	relateAlternatives(nodes)
	return m, nil
}

// Flow returns the traffic in a state, or an error if the loads do not settle.
func (m *Model) Flow(s State) (*Flow, error) {
	f := m.unlimited(s)
	f.inUse = below(f.nextInUse, m.entries...)
	return f, f.settle()
}

// Success returns the share of successful requests to a service, system or group. ok is false if there is none with
// that name, or if it is idle in a standby group.
func (f *Flow) Success(name string) (share float64, ok bool) {
	n := f.model.named[name]
	if !slices.Contains(f.inUse, n) {
		return 0, false
	}
	return f.success(n), true
}

// A Usage says what happens at one capacity, in requests per second.
type Usage struct {
	Name                     string
	Limit, Arrived, Admitted float64
}

// Usages returns the usage of each capacity that is not idle in a standby group.
func (f *Flow) Usages() []Usage {
	var usages []Usage
	for _, c := range capacitiesOf(f.inUse) {
		arrived, admitted := f.measure(c)
		usages = append(usages, Usage{Name: c.name, Limit: c.limit(&f.state), Arrived: arrived, Admitted: admitted})
	}
	return usages
}

// Weight returns how much a time of the week counts in the availability of a service, system or group. That is the rate
// of its requests while nothing fails, whatever kind of thing it is. It is 0 if no demand reaches it then.
func (m *Model) Weight(name string, at float64) (float64, error) {
	n, ok := m.named[name]
	if !ok {
		return 0, fmt.Errorf("%s is not a service, system or group", name)
	}
	if s, ok := n.(*service); ok && s.demand != nil {
		return s.demand.at(at), nil
	}
	f := m.unlimited(State{At: at})
	f.inUse = below(f.nextInUse, m.entries...)
	arrived, _ := f.measure(n)
	return arrived, nil
}

// LacksActiveMember reports whether an active member of the named standby group of services is known to be down.
func (m *Model) LacksActiveMember(name string, s State) bool {
	group, ok := m.named[name].(*serviceStandby)
	return ok && slices.ContainsFunc(group.activeMembers(&s), m.unlimited(s).knownDown)
}
