package reading

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/cmd/internal/words/lists"
	"nines/dsl/syntax"
	"nines/model"
)

// A partialNeed is a named dependency with `hits` or `via`.
type partialNeed struct {
	*syntax.Need
	service syntax.Statement
	keyword string
	share   float64 // of the requests that reach the dependency

	node, dependency int
	cache            int // model.None for `hits`
	isPaired         bool
}

// partialNeeds returns the named dependencies with `hits` or `via`, by node.
func (f *finder) partialNeeds() map[int]partialNeed {
	written := map[model.Pos]partialNeed{}
	for s, needs := range clauses[*syntax.Needs](f) {
		for _, need := range needs.Items {
			switch _, isName := need.X.(*syntax.Ref); {
			case isName && need.Via != nil:
				written[posOf(need)] = partialNeed{Need: need, service: s, keyword: "via"}
			case isName && need.Hits != nil:
				written[posOf(need.Hits)] = partialNeed{Need: need, service: s, keyword: "hits"}
			}
		}
	}
	all := map[int]partialNeed{}
	for node := range f.sys.Nodes {
		n := &f.sys.Nodes[f.sys.Original(node)]
		need, isWritten := written[n.Pos]
		switch {
		case isWritten && n.Kind == model.Mix:
			need.share = n.Shares[0].P
			need.dependency = n.Children[0]
			need.cache = model.None
		case isWritten && n.Kind == model.Cached:
			need.share = n.Hit.Q
			need.dependency = n.Children[1]
			need.cache = n.Children[0]
		default:
			continue
		}
		need.node = node
		need.isPaired = f.sys.Nodes[node].Kind != n.Kind
		// The draw of paired clauses has their kind too, and a dependency that is never up.
		if f.sys.Nodes[need.dependency].Kind != model.Not {
			all[node] = need
		}
	}
	return all
}

// alternativeNeeds yields the partial needs of two alternatives, without those that both reach.
func (f *finder) alternativeNeeds(yield func(first, second []partialNeed) bool) {
	needs := f.partialNeeds()
	if len(needs) < 2 {
		return
	}
	below := map[int][]partialNeed{}
	var reach func(node int) []partialNeed
	reach = func(node int) []partialNeed {
		found, isKnown := below[node]
		if isKnown {
			return found
		}
		below[node] = nil // in case of a dependency cycle
		if need, ok := needs[node]; ok {
			found = []partialNeed{need}
		}
		for _, child := range f.sys.Nodes[node].Children {
			found = append(found, reach(child)...)
		}
		below[node] = lists.Unique(found)
		return below[node]
	}
	onlyBelow := func(node, other int) []partialNeed {
		return lists.Filter(reach(node), func(need partialNeed) bool { return !slices.Contains(reach(other), need) })
	}
	for _, n := range f.sys.Nodes {
		if n.Kind != model.Else && n.Kind != model.AtLeast {
			continue
		}
		for _, alternative := range n.Children[1:] {
			if !yield(onlyBelow(n.Children[0], alternative), onlyBelow(alternative, n.Children[0])) {
				return
			}
		}
	}
}

// unpairedSelections finds clauses in two alternatives that select their requests independently, because their
// dependencies have different names. It tries each with the clause that has the nearest share.
func (f *finder) unpairedSelections() {
	tried := map[*syntax.Need]bool{}
	for first, second := range f.alternativeNeeds {
		for _, need := range second {
			candidates := lists.Filter(first, func(other partialNeed) bool {
				return other.keyword == need.keyword && other.name() != need.name() && other.likeliest(second) == nil
			})
			if tried[need.Need] || need.isPaired || len(candidates) == 0 {
				continue
			}
			distance := func(other partialNeed) float64 { return math.Abs(other.share - need.share) }
			nearest := slices.MinFunc(candidates, func(a, b partialNeed) int { return cmp.Compare(distance(a), distance(b)) })
			tried[need.Need] = true
			tried[nearest.Need] = true
			if nearest.service != need.service {
				f.addPairing(need, nearest.name())
			}
		}
	}
}

// tiedSelections finds a clause whose name fits several clauses of another alternative equally well. It tries the
// partners that come later in the alphabet.
func (f *finder) tiedSelections() {
	byPath := func(a, b partialNeed) int { return slices.Compare(a.path(), b.path()) }
	tried := map[string]bool{} // by last name
	try := func(own, others []partialNeed) {
		for _, need := range slices.SortedStableFunc(slices.Values(own), byPath) {
			tied := lists.Filter(need.likeliest(others), func(other partialNeed) bool {
				return need.likeness(other) != certain && slices.Contains(other.likeliest(own), need)
			})
			if tried[need.name()] || len(tied) < 2 {
				continue
			}
			tried[need.name()] = true
			slices.SortStableFunc(tied, byPath)
			for _, other := range tied[1:] {
				if byPath(other, tied[0]) != 0 {
					f.addOtherPartner(need, tied[0], other)
				}
			}
		}
	}
	for first, second := range f.alternativeNeeds {
		try(second, first)
		try(first, second)
	}
}

func (p partialNeed) name() string { return lastName(p.X.(*syntax.Ref)) }

func (p partialNeed) path() []string { return strings.Split(syntax.Written(p.X), ".") }

// certain is the likeness of clauses whose pairing is no guess.
const certain = math.MaxInt

// likeness rates how well two clauses fit together. It is 0 if they are never paired.
func (p partialNeed) likeness(other partialNeed) int {
	switch {
	case p.keyword != other.keyword:
		return 0
	case p.Need == other.Need, p.dependency == other.dependency, p.cache != model.None && p.cache == other.cache:
		return certain
	case p.name() != other.name():
		return 0
	}
	return len(lists.Filter(p.path(), func(name string) bool { return slices.Contains(other.path(), name) }))
}

// likeliest returns those of others that have the highest likeness to p, unless that is 0.
func (p partialNeed) likeliest(others []partialNeed) (best []partialNeed) {
	highest := 1
	for _, other := range others {
		switch likeness := p.likeness(other); {
		case likeness > highest:
			highest = likeness
			best = []partialNeed{other}
		case likeness == highest:
			best = append(best, other)
		}
	}
	return best
}

// alias returns the edits that refer to the dependency as scope.name.
func (p partialNeed) alias(scope, name string) []model.Edit {
	declaration := fmt.Sprintf("domain %s { never fails let %s = %s }", scope, name, syntax.Written(p.X))
	return []model.Edit{replace(p.X, scope+"."+name), before(p.service, declaration+"\n")}
}

// addPairing adds the reading in which need selects the same requests as a dependency with the given name.
func (f *finder) addPairing(need partialNeed, name string) {
	f.add(need.Need, need.alias("as-"+name, name)...).
		means("The `%s` of `%s` and `%s` select unrelated requests, because their names differ.", need.keyword, name, need.name()).
		otherwise("If the same requests need both").
		help("To pair them, give them the same last name in two domains, as in `east.%s` and `west.%[1]s`.", name).
		confirm("")
}

// addOtherPartner adds the reading in which need selects the same requests as other, instead of its present partner.
func (f *finder) addOtherPartner(need, partner, other partialNeed) {
	name := "paired-" + need.name()
	edits := need.alias("one-"+name, name)
	otherEdits := other.alias("other-"+name, name)
	written, otherWritten := syntax.Written(need.X), syntax.Written(other.X)
	f.add(need.Need, append(edits, otherEdits...)...).
		means("The `%s` of `%s` could be paired with `%s` or `%s`, so the alphabetical order decides.",
			need.keyword, written, syntax.Written(partner.X), otherWritten).
		otherwise("If the same requests need `%s` and `%s`", written, otherWritten).
		help("To pair `%s` and `%s`, give both a last name of their own, such as `%s`.", written, otherWritten, name).
		confirm("")
}
