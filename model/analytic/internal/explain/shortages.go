package explain

import (
	"slices"

	"nines/model"
	"nines/model/analytic/internal/lists"
	"nines/model/analytic/internal/structure"
	"nines/model/bdd"
)

// A shortageFinder finds what takes a service down while one failure domain is down. It follows the failed requests from
// the service to its dependencies, so it never reaches a group that survives, or whose failure is hidden from the service.
type shortageFinder struct {
	s       *structure.Structure
	domain  int          // an index of the parts
	vars    []bdd.Prob   // while only the domain is down
	without *bdd.Weights // of vars
	allUp   *bdd.Weights
	visited map[int]bool
	found   []model.Shortage
}

// shortagesWithout returns the components and groups that make requests to node fail while only the given domain is down.
// In the diagram s, only failure domains can fail. allUp has its weights while none does.
func shortagesWithout(s *structure.Structure, node int, domain *structure.Block, allUp *bdd.Weights) []model.Shortage {
	failed := func(b *structure.Block) []float64 { return b.Always(blockDown) }
	f := shortageFinder{s: s, domain: domain.Part, allUp: allUp, visited: map[int]bool{}}
	f.vars = s.Vars(s.Coins, structure.Override([]*structure.Block{domain}, failed, structure.Perfect))
	f.without = s.M.Weigh(f.vars)
	f.visit(node)
	// A group whose members have a share of the capacity is found once for each portion of the requests.
	found := lists.Group(f.found, func(s model.Shortage) string { return s.Name })
	var short []model.Shortage
	for _, same := range found {
		isGroup := func(s model.Shortage) bool { return s.Size > 1 && s.Name == model.Array(same[0].Name) }
		if same[0].Size > 1 || !slices.ContainsFunc(f.found, isGroup) {
			short = append(short, same[len(same)-1])
		}
	}
	return short
}

// withTriggers completes the shortages of a loss. A group that has enough members is overloaded, perhaps because of another
// failure in the domain, such as that of a cache. So the single points of failure in the domain are added, unless they
// are its own members. If all requests fail and something else explains that, an overload is left out.
func withTriggers(loss model.Loss, singles []model.Single) []model.Shortage {
	isOverload := func(s model.Shortage) bool { return s.Needed == 0 }
	if !slices.ContainsFunc(loss.Short, isOverload) {
		return loss.Short
	}
	others := slices.DeleteFunc(slices.Clone(loss.Short), isOverload)
	if len(others) > 0 && loss.Answered <= model.UpTolerance {
		return others
	}
	short := loss.Short
	for _, single := range singles {
		isNamed := func(s model.Shortage) bool { return s.Name == single.Name || s.Name == model.Array(single.Name) }
		if single.How == "" && slices.Contains(loss.Inside, single.Name) && !slices.ContainsFunc(short, isNamed) {
			short = append(short, model.Shortage{Name: single.Name, Size: 1, Needed: 1})
		}
	}
	return short
}

// suffers reports whether more requests to node fail without the domain.
func (f *shortageFinder) suffers(node int) bool {
	if node == model.None {
		return false
	}
	// The diagram may only count the members of a group, or apply their common domain to the group as a whole.
	if n := &f.s.Sys.Nodes[node]; n.Kind == model.Leaf && slices.Contains(f.s.Sys.Enclosing(n.Part), f.domain) {
		return true
	}
	if !f.s.Reached[node] {
		return false
	}
	ok := f.s.OK(node)
	return f.s.LowestShare(ok, f.vars, f.without).Q > f.allUp.Prob(ok).Q+model.UpTolerance
}

// visit records the shortages at or below node, which suffers.
func (f *shortageFinder) visit(node int) {
	if f.visited[node] {
		return
	}
	f.visited[node] = true
	sys := f.s.Sys
	n := &sys.Nodes[node]
	failing := slices.DeleteFunc(slices.Clone(n.Children), func(child int) bool { return !f.suffers(child) })
	isComposite := func(child int) bool { return sys.Nodes[child].Kind != model.Leaf }
	isRedundant := (n.Kind.IsGroup() || n.Kind == model.AtLeast) && len(n.Children) > 1
	switch {
	case n.Kind == model.Leaf && sys.Parts[n.Part].Kind == model.Domain: // The service needs the domain itself.
	case n.Kind == model.Leaf:
		f.found = append(f.found, model.Shortage{Name: structure.PartEvent(sys, n.Part).Name, Size: 1, Needed: 1})
	case failing == nil: // It gets more load because of a failure elsewhere.
		f.found = append(f.found, model.Shortage{Name: sys.NameOf(sys.Original(node)), Left: 1, Size: 1})
	case isRedundant && !slices.ContainsFunc(n.Children, isComposite):
		short := model.Shortage{Name: groupName(sys, node), Left: len(n.Children) - len(failing), Size: len(n.Children)}
		if needed := max(n.K, 1); short.Left < needed {
			short.Needed = needed
		} else if n.Kind == model.Standby { // Its spares add no capacity, so their number says nothing.
			short = model.Shortage{Name: sys.NameOf(sys.Original(node)), Left: 1, Size: 1}
		}
		f.found = append(f.found, short)
	default:
		for _, child := range failing {
			f.visit(child)
		}
	}
}

// groupName returns the name of the array of replicas that are the members of node, such as "job.worker". For other
// nodes, it returns their own name.
func groupName(sys *model.System, node int) string {
	n := &sys.Nodes[sys.Original(node)]
	var arrays []string
	for _, child := range n.Children {
		arrays = append(arrays, model.Array(sys.NameOf(child)))
	}
	if arrays = lists.Unique(arrays); len(arrays) == 1 && len(n.Children) > 1 {
		return arrays[0]
	}
	return sys.NameOf(sys.Original(node))
}
