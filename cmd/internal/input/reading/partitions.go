package reading

import (
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/words/written"
	"nines/dsl/syntax"
	"nines/model"
)

// partitionedCall finds a call between two places of a network. It ignores links and partitions.
func (f *finder) partitionedCall() {
	for s, call := range clauses[*syntax.Calls](f) {
		ref, isName := call.X.(*syntax.Ref)
		if !isName || call.Over == nil || written.All[*syntax.Reaches](s) != nil {
			continue
		}
		from, to := placeOf(s), placeOf(f.declaration(ref))
		if from == nil || to == nil {
			continue
		}
		path := fmt.Sprintf("needs %s reaches %s over %s", syntax.Written(from), syntax.Written(to), call.Over.Text)
		f.add(call, f.extend(s, "\n"+path)).
			means("`calls` ignores the links and partitions of `%s`.", call.Over.Text).
			otherwise("If they stop the call").
			help("To count them, add `%s`.", path).
			confirm("")
	}
}

// partitionedQuorum finds a service that needs a quorum over a network, and has a place in that network itself. The
// quorum serves it even on the side of the minority.
func (f *finder) partitionedQuorum() {
	for i := range f.sys.Nodes {
		quorum := &f.sys.Nodes[i]
		if quorum.Kind != model.Quorum || quorum.Over == nil {
			continue
		}
		network := &f.sys.Networks[quorum.Over.Network]
		for _, t := range f.sys.Targets {
			s := f.declaredAt[t.Pos]
			places, isCaller := f.placesOfCaller(t.Node, i, network)
			if s == nil || t.Kind != model.ServiceTarget || !isCaller || len(places) == 0 || written.All[*syntax.Reaches](s) != nil {
				continue
			}
			var branches []string
			var condition string
			for _, place := range places {
				var paths []string
				for _, member := range quorum.Children {
					paths = append(paths, fmt.Sprintf("%s reaches %s over %s", place, f.partOf(member).Name, network.Name))
				}
				condition = fmt.Sprintf("%d of (%s)", quorum.K, strings.Join(paths, ", "))
				branches = append(branches, fmt.Sprintf("1 parallel(not(%s), %s)", place, condition))
			}
			action := fmt.Sprintf("add `needs %s`", condition)
			if len(places) > 1 { // Each place gets an equal share of the requests, unless it is down.
				condition = "mix(" + strings.Join(branches, ", ") + ")"
				action = fmt.Sprintf("let it need a `mix` with a branch for each of %s, such as `%s`",
					model.JoinNames(places), branches[0])
			}
			f.add(namesOf(s)[0], f.extend(s, "\nneeds "+condition)).
				means("`%s` is assumed to reach `%s` even on the minority side of a partition.", t.Name, f.sys.NameOf(i)).
				otherwise("If the partition cuts it off").
				help("To count that, %s.", action).
				confirm("")
		}
	}
}

// placesOfCaller returns the names of the nodes of a network that hold a service or its own components. isCaller says
// whether it needs the quorum without another service in between.
func (f *finder) placesOfCaller(service, quorum int, network *model.Network) (places []string, isCaller bool) {
	var parts []int
	seen := map[int]bool{}
	for queue := []int{service}; len(queue) > 0; queue = queue[1:] {
		switch n := &f.sys.Nodes[queue[0]]; {
		case seen[queue[0]]:
		case queue[0] == quorum:
			isCaller = true
		case n.Kind == model.Leaf:
			parts = append(parts, f.sys.WithEnclosing(n.Part)...)
		case n.Kind == model.Pool, n.Kind == model.Series, n.Kind == model.Called, n.Kind == model.Mix,
			n.Kind == model.Service && n.Name == f.sys.Nodes[service].Name:
			seen[queue[0]] = true
			queue = append(queue, n.Children...)
		}
	}
	for _, node := range network.Nodes {
		if slices.Contains(parts, f.sys.Nodes[node].Part) {
			places = append(places, f.partOf(node).Name)
		}
	}
	return places, isCaller
}
