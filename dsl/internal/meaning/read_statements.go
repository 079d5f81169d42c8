package meaning

import (
	"math"
	"slices"

	"nines/dsl/syntax"
)

// declare builds a declaration under its full name.
func (s *scope) declare(name string, statement syntax.Statement) []*thing {
	var n node
	switch statement := statement.(type) {
	case *syntax.Component:
		return s.components(name, statement)
	case *syntax.Service:
		n = s.service(name, statement)
	case *syntax.Pool:
		allowOnly(statement, "Name", "Title", "Members", "Retry")
		s.refuseOutsiders(statement.Members)
		n = newPool(name, statement.Members, s.members(statement.Members, name), count(statement.Retry, 0))
	case *syntax.Standby:
		n = s.standby(name, statement)
	case *syntax.Cache:
		n = s.cache(name, statement)
	case *syntax.System:
		allowOnly(statement, "Name", "Title", "Value", "UpAt")
		n = s.expression(statement.Value, name)
	case *syntax.Let:
		n = s.expression(statement.Value, name)
	default:
		panic(refusalOf(statement, "this statement"))
	}
	s.model.named[name] = n
	return []*thing{{node: n}}
}

// components builds a component or a domain, or an array of them.
func (s *scope) components(name string, c *syntax.Component) []*thing {
	if c.Size == nil {
		return []*thing{s.component(name, c, s.placement(c.Place, 0))}
	}
	var things []*thing
	for i := range count(c.Size, 0) {
		things = append(things, s.component(indexed(name, i), c, s.placement(c.Place, i)))
	}
	return things
}

func (s *scope) component(name string, c *syntax.Component, domains []*part) *thing {
	allowOnly(c, "Kind", "Name", "More", "Title", "Size", "Place", "Clauses", "Inside")
	p := &part{name: name, domains: domains, capacity: math.Inf(1)}
	for _, clause := range c.Clauses {
		if limit, ok := clause.(*syntax.Capacity); ok {
			p.capacity = rate(limit.Rate)
		} else {
			s.model.readFailure(name, clause)
		}
	}
	alone := &pool{members: []*part{p}, needed: 1}
	alone.capacity = groupCapacity(name, alone.members, alone.limit)
	return &thing{node: alone, part: p, inside: s.inner(name, p, c.Inside)}
}

// readFailure records how a clause lets a part fail.
func (m *Model) readFailure(name string, clause syntax.Clause) {
	switch clause := clause.(type) {
	case *syntax.NeverFails:
	case *syntax.Availability:
		m.addFailure(name, Down)
	case *syntax.Fails:
		allowOnly(clause, "Label", "Mode", "Every", "At", "Detect", "Repair", "Shift")
		if !slices.Contains([]syntax.ModeName{"", "stop", "restart", "silent"}, clause.Mode) {
			panic(refusalOf(clause, "this failure mode"))
		}
		m.addFailure(name, Down)
		if clause.Detect != nil {
			m.addFailure(name, Undetected)
		}
	default:
		panic(refusalOf(clause, "this clause"))
	}
}

func (m *Model) addFailure(name string, kind Kind) {
	if f := (Failure{Name: name, Kind: kind}); !slices.Contains(m.Failures, f) {
		m.Failures = append(m.Failures, f)
	}
}

// groupCapacity returns the capacity of a group of components, or nil if none of them has a limit.
func groupCapacity(name string, members []*part, limit func(*State) float64) *capacity {
	if !slices.ContainsFunc(members, func(p *part) bool { return !math.IsInf(p.capacity, 1) }) {
		return nil
	}
	return &capacity{name: name, limit: limit}
}

func newPool(name string, m *syntax.Members, members []*thing, retries int) *pool {
	p := &pool{members: partsOf(m, members), needed: needed(m, len(members)), retries: retries}
	p.capacity = groupCapacity(name, p.members, p.limit)
	return p
}

// partsOf returns the components of a group.
func partsOf(m *syntax.Members, members []*thing) []*part {
	var parts []*part
	for _, member := range members {
		if member.part == nil {
			panic(refusalOf(m, "a group of components with other members"))
		}
		member.use(m, true)
		parts = append(parts, member.part)
	}
	return parts
}

// use records that a group or an expression sends requests to t. The capacity of a group is the sum of its members, so
// it has no meaning if a member also serves requests from elsewhere.
func (t *thing) use(where syntax.Node, pooled bool) {
	isLimited := t.part != nil && !math.IsInf(t.part.capacity, 1)
	if isLimited && (t.pooled || pooled && t.direct) {
		panic(refusalOf(where, "a capacity that a group shares with other callers"))
	}
	t.pooled = t.pooled || pooled
	t.direct = t.direct || !pooled
}

// refuseOutsiders refuses a group in a domain, unless it creates its members, which then fail with that domain.
func (s *scope) refuseOutsiders(m *syntax.Members) {
	if s.domain != nil && m.Size == nil {
		panic(refusalOf(m, "a group of existing members inside a domain"))
	}
}

func (s *scope) standby(name string, g *syntax.Standby) node {
	allowOnly(g, "Name", "Title", "Members", "Detect", "Switch", "Returns", "Serves")
	s.refuseOutsiders(g.Members)
	members := s.members(g.Members, name)
	description := Standby{Name: name, Members: len(members), Active: needed(g.Members, len(members))}
	s.model.Standbys = append(s.model.Standbys, description)
	if members[0].part != nil {
		allowOnly(g, "Name", "Title", "Members", "Detect", "Switch", "Returns")
		group := &componentStandby{Standby: description, members: partsOf(g.Members, members)}
		group.capacity = groupCapacity(name, group.members, group.limit)
		return group
	}
	group := &serviceStandby{Standby: description, members: servicesOf(g.Members, members)}
	if g.Serves != nil {
		group.serves = share(g.Serves.Share)
		s.model.addFailure(name, Reduced)
	}
	return group
}

// servicesOf returns the members of a group of services.
func servicesOf(m *syntax.Members, members []*thing) []node {
	var nodes []node
	for _, member := range members {
		if s, ok := member.node.(*service); !ok || s.hasUpAt {
			panic(refusalOf(m, "members other than services without `up at`"))
		}
		nodes = append(nodes, member.node)
	}
	return nodes
}

func (s *scope) cache(name string, c *syntax.Cache) *cache {
	allowOnly(c, "Name", "Title", "Members", "Hit", "Before")
	s.refuseOutsiders(c.Members)
	servers := newPool(name, c.Members, s.members(c.Members, name), 0)
	if servers.capacity != nil {
		panic(refusalOf(c, "a cache with a capacity"))
	}
	backend := s.single(c.Before)
	backend.use(c, false)
	return &cache{servers: servers, backend: backend.node, hit: share(c.Hit)}
}
