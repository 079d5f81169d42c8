package write

import (
	"slices"

	"nines/dsl/syntax"
	"nines/model"
)

// crewList returns the references for the `repairs` list of a crew. It keeps the order of c.Parts, because that order
// breaks ties between simultaneous failures. If the crew repairs a whole service, the name of the service appears once
// in place of all its parts.
func (w *writer) crewList(c *model.Crew) []*syntax.Ref {
	serviceOf := w.repairedServices(c)
	var list []*syntax.Ref
	var pending []int        // parts not yet in list; they are written together, because they may form an array
	listed := map[int]bool{} // by node: the services that are in list
	for _, part := range c.Parts {
		service, inService := serviceOf[part]
		if !inService {
			pending = append(pending, part)
		} else if !listed[service] {
			list = append(list, w.partRefs(pending)...)
			pending = nil
			list = append(list, reference(w.nodeLabels[service].name))
			listed[service] = true
		}
	}
	return append(list, w.partRefs(pending)...)
}

// repairedServices finds the services that the crew c repairs. The result maps each part of such a service to the
// service. Its keys are indexes in w.system.Parts, and its values are indexes in w.system.Nodes.
//
// In a `repairs` list, the name of a service means both its own failures and all its instances. A crew that repairs a
// service but not all of its instances therefore cannot be written, and repairedServices records an error for it.
func (w *writer) repairedServices(c *model.Crew) map[int]int {
	serviceOf := map[int]int{}
	for _, part := range c.Parts {
		p := &w.system.Parts[part]
		// A part of the kind ServiceItself holds the failures of a whole service.
		if p.Kind != model.ServiceItself {
			continue
		}
		members := []int{part}
		// p.Owner is the node of the service. Add the parts of its instances, which are the first children of its pool.
		if pool := w.instancePool(&w.system.Nodes[p.Owner]); pool != model.None {
			members = append(members, w.leadingParts(w.system.Nodes[pool].Children)...)
		}
		hasOtherCrew := func(member int) bool { return !slices.Contains(c.Parts, member) }
		if slices.ContainsFunc(members, hasOtherCrew) {
			w.reportUnwritable(c.Pos,
				"cannot write crew %s: it repairs service %s but not all of its instances, "+
					"which a model cannot express", c.Name, p.Name)
		}
		for _, member := range members {
			serviceOf[member] = p.Owner
		}
	}
	return serviceOf
}
