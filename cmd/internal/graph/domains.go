package graph

import (
	"fmt"

	"nines/model"
)

// Domains shows what stands in which failure domain. Alike parts of one owner
// in the same domain are one node.
func Domains(s *Subject) (*Graph, error) {
	b, err := newBuilder(s)
	if err != nil {
		return nil, err
	}
	b.g.Nested = true
	for i := range s.System.Parts {
		if s.System.Parts[i].Kind == model.Domain {
			b.domain(i)
		}
	}
	alike := map[int][]int{} // parts by their node
	for i := range s.System.Parts {
		p := &s.System.Parts[i]
		if p.Kind != model.Component {
			continue
		}
		home := b.domain(p.Place)
		node, fresh := b.node(fmt.Sprintf("%s in %s", model.Array(p.Name), b.g.Nodes[home].ID), Part)
		if fresh {
			b.g.Nodes[node].Parent = home
		}
		alike[node] = append(alike[node], i)
	}
	for node, parts := range alike {
		g, p, n := &b.g.Nodes[node], &s.System.Parts[parts[0]], len(parts)
		b.describe(g, parts)
		switch {
		case p.Group != "":
			g.Name = p.Group
			g.Lines = []string{members(p.Template, 0, n)}
		case n > 1:
			g.Name = members(model.Array(p.Name), 0, n)
		default:
			g.Name = p.Name
		}
	}
	for i := range s.System.Networks {
		home := b.domain(model.None)
		node, _ := b.node("network "+s.System.Networks[i].Name, Part)
		b.describeNetwork(&b.g.Nodes[node], i)
		b.g.Nodes[node].Parent = home
	}
	const most = 8 // things that stand nowhere, such as deploys
	nowhere, _ := b.hidden(b.g)
	for k, c := range nowhere {
		if k == most || c.Share < minShare {
			break
		}
		home := b.domain(model.None)
		node, _ := b.node(model.Event{Name: c.Name, Cause: c.Cause}.String(), Part)
		b.g.Nodes[node].Name = causeName(c.Name, c.Cause)
		b.g.Nodes[node].Parent = home
		b.attribute(&b.g.Nodes[node], event{c.Name, c.Cause})
	}
	b.noteHidden(b.g)
	b.g.fold()
	b.addShareLines(b.g)
	return b.g, nil
}

// domain adds a domain, and those around it. What stands in none has a box, too.
func (b *builder) domain(part int) int {
	if part == model.None {
		i, _ := b.node("in no domain", Domain)
		b.g.Nodes[i].Name = "not in any failure domain"
		return i
	}
	p := &b.System.Parts[part]
	i, fresh := b.node(p.Name, Domain)
	if fresh {
		b.describe(&b.g.Nodes[i], []int{part})
		if p.Place != model.None {
			around := b.domain(p.Place)
			b.g.Nodes[i].Parent = around
		}
	}
	return i
}
