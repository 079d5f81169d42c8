package meaning

import (
	"fmt"

	"nines/dsl/syntax"
)

// A scope holds the declarations of the file, of one domain, or of one replica of a service. It builds each of them
// when it is first used.
type scope struct {
	model      *Model
	parent     *scope
	prefix     string // of the names that it declares, such as "region[1]."
	domain     *part  // the domain that takes down everything in it, or nil
	statements []syntax.Statement
	built      map[string][]*thing // a nil entry is being built
}

// A thing is the meaning of a name, or of one element of an array.
type thing struct {
	node   node
	part   *part  // for a component or domain
	inside *scope // for a domain
	pooled bool   // a group has it as a member
	direct bool   // an expression uses it
}

func newFileScope(m *Model, statements []syntax.Statement) *scope {
	return &scope{model: m, statements: statements, built: map[string][]*thing{}}
}

func (s *scope) inner(name string, domain *part, statements []syntax.Statement) *scope {
	inner := newFileScope(s.model, statements)
	inner.parent = s
	inner.prefix = name + "."
	inner.domain = domain
	return inner
}

// buildAll builds the services, systems and standby groups of the scope and its domains, and returns them. It skips
// those that exist only as replicas.
func (s *scope) buildAll() []node {
	var nodes []node
	templates := s.templates()
	for _, statement := range s.statements {
		switch statement := statement.(type) {
		case *syntax.Service, *syntax.System, *syntax.Standby:
			if name := namesOf(statement)[0]; !templates[name] {
				nodes = append(nodes, s.build(name, statement)[0].node)
			}
		case *syntax.Component:
			if statement.Inside != nil {
				for _, name := range namesOf(statement) {
					for _, domain := range s.build(name, statement) {
						nodes = append(nodes, domain.inside.buildAll()...)
					}
				}
			}
		case *syntax.Pool, *syntax.Cache, *syntax.Let: // these matter only where they are used
		case *syntax.Model, *syntax.Require: // these change no request
		default:
			panic(refusalOf(statement, "this statement"))
		}
	}
	return nodes
}

func namesOf(statement syntax.Statement) []string {
	_, name := syntax.Declares(statement)
	if name == nil {
		return nil
	}
	names := []string{name.Text}
	if c, ok := statement.(*syntax.Component); ok {
		for _, more := range c.More {
			names = append(names, more.Text)
		}
	}
	return names
}

// find returns the innermost declaration of the first name in a path, and the scope that has it.
func (s *scope) find(ref *syntax.Ref) (syntax.Statement, *scope) {
	statement, home := s.lookUp(ref.Path[0].Text)
	if statement == nil {
		panic(refusalOf(ref, "an unknown name"))
	}
	return statement, home
}

func (s *scope) lookUp(name string) (syntax.Statement, *scope) {
	for home := s; home != nil; home = home.parent {
		if statement := home.declaration(name); statement != nil {
			return statement, home
		}
	}
	return nil, nil
}

func (s *scope) declaration(name string) syntax.Statement {
	for _, statement := range s.statements {
		for _, declared := range namesOf(statement) {
			if declared == name {
				return statement
			}
		}
	}
	return nil
}

// resolve returns what a path refers to, such as all shops for "region.shop".
func (s *scope) resolve(ref *syntax.Ref) []*thing {
	_, home := s.find(ref)
	found := []*thing{{inside: home}}
	for _, segment := range ref.Path {
		var next []*thing
		for _, outer := range found {
			if outer.inside == nil || outer.inside.declaration(segment.Text) == nil {
				panic(refusalOf(ref, "this path"))
			}
			elements := outer.inside.build(segment.Text, outer.inside.declaration(segment.Text))
			if segment.Index != nil {
				i := count(segment.Index, 0)
				if i < 1 || i > len(elements) {
					panic(refusalOf(ref, "an index outside the array"))
				}
				elements = elements[i-1 : i]
			}
			if len(found) > 1 && len(elements) > 1 {
				panic(refusalOf(ref, "an array of arrays"))
			}
			next = append(next, elements...)
		}
		found = next
	}
	return found
}

// single is like resolve, for a place that cannot take an array.
func (s *scope) single(ref *syntax.Ref) *thing {
	found := s.resolve(ref)
	if len(found) != 1 {
		panic(refusalOf(ref, "an array here"))
	}
	return found[0]
}

// build returns the meaning of a name that s declares. A name refers to the same thing wherever it is used.
func (s *scope) build(name string, statement syntax.Statement) []*thing {
	things, begun := s.built[name]
	if !begun {
		s.built[name] = nil
		things = s.declare(s.prefix+name, statement)
		s.built[name] = things
	}
	if things == nil {
		panic(refusalOf(statement, "a dependency cycle"))
	}
	return things
}

func indexed(name string, position int) string { return fmt.Sprintf("%s[%d]", name, position+1) }
