package reading

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"nines/cmd/internal/words/lists"
	"nines/dsl/syntax"
	"nines/model"
)

// A partialNeed is a named dependency with `hits`.
type partialNeed struct {
	*syntax.Need
	service syntax.Statement
	share   float64
}

// partialNeeds returns the named dependencies with `hits`, by node.
func (f *finder) partialNeeds() map[int]partialNeed {
	written := map[model.Pos]partialNeed{}
	for s, needs := range clauses[*syntax.Needs](f) {
		for _, need := range needs.Items {
			if _, isName := need.X.(*syntax.Ref); isName && need.Hits != nil && need.Via == nil {
				written[posOf(need.Hits)] = partialNeed{Need: need, service: s}
			}
		}
	}
	all := map[int]partialNeed{}
	for node := range f.sys.Nodes {
		n := &f.sys.Nodes[node]
		// The draw of paired clauses is a Mix too, whose first branch is never up.
		if need, ok := written[n.Pos]; ok && n.Kind == model.Mix && f.sys.Nodes[n.Children[0]].Kind != model.Not {
			need.share = n.Shares[0].P
			all[node] = need
		}
	}
	return all
}

// unpairedHits finds `hits` clauses in two alternatives that select their requests independently, because their
// dependencies have different names. It tries each with the clause that has the nearest share.
func (f *finder) unpairedHits() {
	needs := f.partialNeeds()
	if len(needs) < 2 {
		return
	}
	below := map[int][]int{} // by node: the keys of needs that it reaches
	var reach func(node int) []int
	reach = func(node int) []int {
		found, isKnown := below[node]
		if isKnown {
			return found
		}
		below[node] = nil // in case of a dependency cycle
		if _, ok := needs[node]; ok {
			found = []int{node}
		}
		for _, child := range f.sys.Nodes[node].Children {
			found = append(found, reach(child)...)
		}
		below[node] = lists.Unique(found)
		return below[node]
	}
	tried := map[*syntax.Need]bool{}
	for _, n := range f.sys.Nodes {
		if n.Kind != model.Else && n.Kind != model.AtLeast {
			continue
		}
		first := reach(n.Children[0])
		for _, alternative := range n.Children[1:] {
			for _, node := range reach(alternative) {
				need := needs[node]
				candidates := lists.Filter(first, func(other int) bool {
					return !slices.Contains(reach(alternative), other) && needs[other].name() != need.name()
				})
				if tried[need.Need] || slices.Contains(first, node) || len(candidates) == 0 {
					continue
				}
				distance := func(other int) float64 { return math.Abs(needs[other].share - need.share) }
				nearest := needs[slices.MinFunc(candidates, func(a, b int) int { return cmp.Compare(distance(a), distance(b)) })]
				tried[need.Need] = true
				tried[nearest.Need] = true
				if nearest.service != need.service {
					f.addPairing(need, nearest.name())
				}
			}
		}
	}
}

func (p partialNeed) name() string { return lastName(p.X.(*syntax.Ref)) }

// addPairing adds the reading in which need selects the same requests as a dependency with the given name.
func (f *finder) addPairing(need partialNeed, name string) {
	scope := "as-" + name
	alias := fmt.Sprintf("domain %s { never fails let %s = %s }", scope, name, syntax.Written(need.X))
	f.add(need.Need, replace(need.X, scope+"."+name), before(need.service, alias+"\n")).
		means("The `hits` of `%s` and `%s` select unrelated requests, because their names differ.", name, need.name()).
		otherwise("If the same requests need both").
		help("To pair them, give them the same last name: add `%s`, and write `%s.%s` here.", alias, scope, name).
		confirm("")
}
