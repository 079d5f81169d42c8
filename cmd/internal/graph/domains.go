package graph

import (
	"fmt"

	"nines/model"
)

// Domains returns a graph of boxes within boxes that shows which components are in which failure domain. Members of an
// array, such as web[1] and web[2], become one node if they are in the same domain. It returns an error if the system
// cannot be evaluated with the failures in s.Down.
func Domains(s *Subject) (*Graph, error) {
	b, err := newBuilder(s)
	if err != nil {
		return nil, err
	}
	b.g.Nested = true
	for i := range s.System.Parts { // A part is anything that can fail, including a failure domain.
		if s.System.Parts[i].Kind == model.Domain {
			b.addDomain(i)
		}
	}
	b.addComponentsToDomains()
	for i := range s.System.Networks {
		parent := b.addDomain(model.None) // the box for everything outside all domains
		node, _ := b.node("network "+s.System.Networks[i].Name, Part)
		b.describeNetwork(&b.g.Nodes[node], i)
		b.g.Nodes[node].Parent = parent
	}
	b.addOtherCauses()
	b.noteHidden(b.g)    // names the causes of downtime that still have no node
	b.g.fold()           // merges large sets of identical nodes
	b.addShareLines(b.g) // writes each node's share of the downtime into it
	return b.g, nil
}

// addComponentsToDomains adds every component inside its failure domain, with one node for the members of each array.
func (b *builder) addComponentsToDomains() {
	partsOf := map[int][]int{} // by graph node
	for i := range b.System.Parts {
		p := &b.System.Parts[i]
		if p.Kind != model.Component {
			continue
		}
		parent := b.addDomain(p.Place) // Place is the innermost failure domain of a part
		node, created := b.node(fmt.Sprintf("%s in %s", model.Array(p.Name), b.g.Nodes[parent].ID), Part)
		if created {
			b.g.Nodes[node].Parent = parent
		}
		partsOf[node] = append(partsOf[node], i)
	}
	for node, parts := range partsOf {
		g := &b.g.Nodes[node]
		first := &b.System.Parts[parts[0]]
		b.describeParts(g, parts)
		switch {
		case first.Group != "": // the group or service that created the components gives the name
			g.Name = first.Group
			// The text reads "vm × 3". The 0 leaves out how many are needed.
			g.Lines = []string{membersText(first.Template, 0, len(parts))}
		case len(parts) > 1:
			g.Name = membersText(model.Array(first.Name), 0, len(parts))
		default:
			g.Name = first.Name
		}
	}
}

// addOtherCauses adds nodes outside all failure domains for the largest causes of downtime that have no node yet, such
// as deploys. It adds at most eight, and none whose share is below minShare.
func (b *builder) addOtherCauses() {
	const maxCauses = 8
	causes, _ := b.hiddenCauses(b.g) // the largest first
	for k, c := range causes {
		if k == maxCauses || c.Share < minShare {
			break
		}
		parent := b.addDomain(model.None)
		node, _ := b.node(model.Event{Name: c.Name, Cause: c.Cause}.String(), Part)
		b.g.Nodes[node].Name = causeName(c.Name, c.Cause)
		b.g.Nodes[node].Parent = parent
		b.attribute(&b.g.Nodes[node], event{name: c.Name, cause: c.Cause})
	}
}

// addDomain returns the index of the graph node for a failure domain, adding it and the domains around it if necessary.
// For model.None, it returns the box that holds everything outside all domains.
func (b *builder) addDomain(part int) int {
	if part == model.None {
		i, _ := b.node("in no domain", Domain)
		b.g.Nodes[i].Name = "not in any failure domain"
		return i
	}
	p := &b.System.Parts[part]
	i, created := b.node(p.Name, Domain)
	if created {
		b.describeParts(&b.g.Nodes[i], []int{part})
		if p.Place != model.None {
			parent := b.addDomain(p.Place)
			b.g.Nodes[i].Parent = parent
		}
	}
	return i
}
