package openpsa

import (
	"maps"
	"slices"
	"strconv"

	"nines/model"
)

// define makes the part or node of a definition, after those of what it uses.
func (r *decoder) define(d *definition) {
	switch d.kind {
	case parameter:
		if e := r.single(d, "expression"); e != nil {
			d.value = r.evaluate(e)
		}
	case group:
		r.commonCauses(d)
	case basicEvent:
		switch {
		case d.group != nil && d.used:
			n := series(d.causes...)
			n.Name, n.Title, n.Pos = d.unique, d.title, d.pos
			d.node = r.add(n)
		case d.group != nil || len(d.body) == 0 && !d.used:
		case len(d.body) == 0:
			r.errorf("E109", d.pos, "The basic event %s has no probability.", quoted(d.name)).
				Help = `Add one inside its definition, such as <float value="0.001"/>.`
		default:
			if e := r.single(d, "expression"); e != nil {
				if q := r.evaluate(e); r.probability(d.pos, q, "value of basic event "+quoted(d.name)) && d.used {
					d.node = r.leaf(model.NewStaticPart(d.unique, model.Prob{P: q.c, Q: q.v}), d.title, d.pos)
				}
			}
		}
	case houseEvent:
		value := false // unless it says otherwise
		if len(d.body) > 0 {
			e := r.single(d, "constant")
			if e == nil {
				return
			}
			if e.name != "constant" {
				r.strange(e, []string{"constant"})
				return
			}
			value = r.boolean(e).v == 1
		}
		if d.used {
			d.node = r.house(d.unique, d.title, d.pos, value)
		}
	case gate:
		if e := r.single(d, "formula"); e != nil {
			n := r.formula(e)
			n.Name, n.Title, n.Pos = d.unique, d.title, d.pos
			d.node = r.add(n)
		}
	}
}

// single gives the one element of a definition.
func (r *decoder) single(d *definition, want string) *element {
	if len(d.body) != 1 {
		r.errorf("E107", d.pos, "The %s %s must contain exactly one %s, but it has %d elements.",
			d, quoted(d.name), want, len(d.body))
		return nil
	}
	return d.body[0]
}

// probability checks that q is one. That there is none has been reported.
func (r *decoder) probability(pos model.Pos, q number, what string) bool {
	if q.v >= 0 && q.v <= 1 {
		return true
	}
	if !q.isNone() || !r.failed {
		r.errorf("E108", pos, "The %s must be a probability from 0 to 1, but it is %v.", what, q.v)
	}
	return false
}

// house is the node of an event that never or always happens: a part that never
// fails, or that this does not hold. So it is part of no cut set.
func (r *decoder) house(name, title string, pos model.Pos, value bool) int {
	leaf := r.leaf(model.NewPart(name), title, pos)
	if value {
		return r.add(not(leaf))
	}
	return leaf
}

// constant is the node of the event that always or never happens.
func (r *decoder) constant(value bool, pos model.Pos) int {
	node, known := r.constants[value]
	if !known {
		name := "impossible"
		if value {
			name = "certain"
		}
		node = r.house(r.names.unique(name), "", pos, value)
		r.constants[value] = node
	}
	return node
}

// leaf adds a part, and gives its leaf.
func (r *decoder) leaf(p model.Part, title string, pos model.Pos) int {
	p.Template, p.Title, p.Pos = p.Name, title, pos
	n := model.NewNode(model.Leaf)
	n.Title, n.Part, n.Pos = title, len(r.system.Parts), pos
	r.system.Parts = append(r.system.Parts, p)
	return r.add(n)
}

// add appends a node.
func (r *decoder) add(n model.Node) int {
	r.system.Nodes = append(r.system.Nodes, n)
	return len(r.system.Nodes) - 1
}

// index gives the node of a formula, a new one unless it is an event.
func (r *decoder) index(e *element) int {
	if space, refers := references[e.name]; refers && space == events {
		if d := r.refers[e]; d != nil {
			return d.node
		}
		return 0 // what is missing has been reported
	}
	if e.name == "constant" {
		return r.constant(r.boolean(e).v == 1, e.pos)
	}
	n := r.formula(e)
	n.Pos = e.pos
	return r.add(n)
}

// formula gives the node that is ok while the formula is false. Nodes of
// formulas in it are added, it is not.
func (r *decoder) formula(e *element) model.Node {
	simple := []string{"constant", "gate", "basic-event", "house-event", "event"}
	if slices.Contains(simple, e.name) {
		return series(r.index(e))
	}
	c, known := connectives[e.name]
	if !known {
		r.strange(e, append(slices.Sorted(maps.Keys(connectives)), simple...))
		return model.Node{}
	}
	if !r.arity(e, c.least, c.most) {
		return model.Node{}
	}
	children := make([]int, len(e.children))
	for i, child := range e.children {
		children[i] = r.index(child)
	}
	return c.node(r, e, children)
}

// Connectives of formulas: how many arguments they take, most -1 for any number,
// and the node for the nodes of these.
var connectives = map[string]struct {
	least, most int
	node        func(r *decoder, e *element, c []int) model.Node
}{
	"and":  {1, -1, func(_ *decoder, _ *element, c []int) model.Node { return atLeast(1, c...) }},
	"or":   {1, -1, func(_ *decoder, _ *element, c []int) model.Node { return series(c...) }},
	"not":  {1, 1, func(_ *decoder, _ *element, c []int) model.Node { return not(c[0]) }},
	"nand": {1, -1, func(r *decoder, _ *element, c []int) model.Node { return not(r.add(atLeast(1, c...))) }},
	"nor":  {1, -1, func(r *decoder, _ *element, c []int) model.Node { return not(r.add(series(c...))) }},
	"xor":  {1, -1, func(r *decoder, _ *element, c []int) model.Node { return r.parity(c) }},
	"iff": {2, 2, func(r *decoder, _ *element, c []int) model.Node {
		return series(r.add(atLeast(1, c...)), r.add(not(r.add(series(c...)))))
	}},
	"imply": {2, 2, func(r *decoder, _ *element, c []int) model.Node { return series(r.add(not(c[0])), c[1]) }},
	"atleast": {1, -1, func(r *decoder, e *element, c []int) model.Node {
		return atLeast(len(c)-r.count(e, "min", 1, len(c))+1, c...)
	}},
	"cardinality": {1, -1, (*decoder).cardinality},
}

func series(children ...int) model.Node { return model.NewNode(model.Series, children...) }

func atLeast(k int, children ...int) model.Node {
	n := model.NewNode(model.AtLeast, children...)
	n.K = k
	return n
}

func not(child int) model.Node { return model.NewNode(model.Not, child) }

// parity is ok while an even number of children have failed, by halves.
func (r *decoder) parity(children []int) model.Node {
	switch n := len(children); n {
	case 1:
		return series(children[0])
	case 2:
		neither := r.add(series(children...))
		both := r.add(not(r.add(atLeast(1, children...))))
		return atLeast(1, neither, both)
	case 3:
		return r.parity([]int{children[0], r.add(r.parity(children[1:]))})
	default:
		return r.parity([]int{r.add(r.parity(children[:n/2])), r.add(r.parity(children[n/2:]))})
	}
}

// cardinality is ok while fewer than min children have failed, or more than max.
// Both together leave something out.
func (r *decoder) cardinality(e *element, children []int) model.Node {
	n := len(children)
	low := r.count(e, "min", 0, n)
	high := r.count(e, "max", low, n)
	fewer := atLeast(n-low+1, children...)
	switch {
	case low == 0 && high == n:
		return series(r.constant(true, e.pos))
	case high == n:
		return fewer
	}
	more := not(r.add(atLeast(n-high, children...)))
	if low == 0 {
		return more
	}
	return atLeast(1, r.add(fewer), r.add(more))
}

// count reads an attribute that is a number from least to most.
func (r *decoder) count(e *element, name string, least, most int) int {
	text, _ := e.attr(name)
	k, err := strconv.Atoi(text)
	if err != nil || k < least || k > most {
		r.errorf("E103", e.pos, "`%s` of <%s> must be a whole number from %d to %d, but it is %s.",
			name, e.name, least, most, quoted(text))
		return least
	}
	return k
}
